/* SPDX-License-Identifier: Apache-2.0 */
/* How processes enter and leave the simulation, their signals, and what they learn of the machine.
 * The functions simulation_...() are for simulation.py. */
#include <assert.h>
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <poll.h>
#include <signal.h>
#include <spawn.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/random.h>
#include <sys/time.h>
#include <sys/wait.h>
#include <unistd.h>

#include "server/simulation/simulation.h"

enum { PROCESSORS = 2, SPIN_SECONDS = 5, NOT_STARTED = 127 };

thread_local bool process_is_looking_up;

void *process_find_real(const char *name)
{
	process_is_looking_up = true;
	/* Before glibc 2.36, dlsym() finds the oldest version of pthread_cond_wait() and its kin.
	 * A failed lookup calls malloc(), so other names must not try this version: ASan's malloc()
	 * reads the clock while it holds its lock. */
	void *found = strstr(name, "pthread_cond_") ? dlvsym(RTLD_NEXT, name, "GLIBC_2.3.2") : NULL;

	if (!found)
		found = dlsym(RTLD_NEXT, name);
	process_is_looking_up = false;
	return found;
}

void process_fatal(const char *reason)
{
	self = NULL;
	fprintf(stderr, "the simulation cannot go on: %s\n", reason);
	if (sim)
		kill(sim->hosts[DRIVER].pid, SIGKILL);
	abort();
}

static void map_simulation(const char *path)
{
	int fd = open(path, O_RDWR | O_CREAT | O_CLOEXEC, 0600);
	void *p = fd < 0 || ftruncate(fd, sizeof *sim) != 0
			  ? MAP_FAILED
			  : mmap(NULL, sizeof *sim, PROT_READ | PROT_WRITE, MAP_SHARED, fd, 0);

	if (p == MAP_FAILED)
		process_fatal("its file cannot be mapped");
	close(fd);
	sim = p;
}

/* --- the driver ------------------------------------------------------------------------------- */

/* simulation_begin makes the caller the first thread. Requires: there is no file at path. */
EXPORT void simulation_begin(const char *path, uint64_t seed)
{
	assert(!sim);
	map_simulation(path);
	sim->rng.state = seed;
	sim->hosts[DRIVER].pid = getpid();
	self = scheduler_add(DRIVER);
}

/* Unlike a sleep, this wait ends when sim->interrupted is set. */
EXPORT void simulation_wait_for_interrupt(uint64_t duration_ns)
{
	assert(self == &sim->threads[0]);
	scheduler_wait(0, clock_now() + duration_ns);
}

EXPORT uint64_t simulation_digest(void)
{
	return sim->digest;
}

EXPORT struct faults *simulation_faults(int host)
{
	return &sim->hosts[host].faults;
}

EXPORT pid_t simulation_pid(int host)
{
	return sim->hosts[host].pid;
}

EXPORT int simulation_status(int host)
{
	return sim->hosts[host].status;
}

EXPORT uint64_t simulation_ended_ns(int host)
{
	return sim->hosts[host].ended_ns;
}

struct command {
	int host;
	char **argv, **envp;
	const char *log;
};

/* The process gets a group of its own, so that Ctrl-C reaches only the driver.
 * Returns: its id, or 0. */
static pid_t spawn(const struct command *c)
{
	posix_spawn_file_actions_t files;
	posix_spawnattr_t attributes;
	pid_t pid;

	posix_spawn_file_actions_init(&files);
	posix_spawn_file_actions_addopen(&files, 0, "/dev/null", O_RDONLY, 0);
	posix_spawn_file_actions_addopen(&files, 1, c->log, O_WRONLY | O_CREAT | O_APPEND, 0644);
	posix_spawn_file_actions_adddup2(&files, 1, 2);
	posix_spawn_file_actions_addclosefrom_np(&files, 3);
	posix_spawnattr_init(&attributes);
	posix_spawnattr_setflags(&attributes, POSIX_SPAWN_SETPGROUP);
	int rc = posix_spawn(&pid, c->argv[0], &files, &attributes, c->argv, c->envp);
	posix_spawn_file_actions_destroy(&files);
	posix_spawnattr_destroy(&attributes);
	return rc ? 0 : pid;
}

/* This thread of the driver is outside the simulation. It starts one process, and waits for its
 * end. A process ends only while it has the turn, so this thread inherits the turn. */
static void *reap(void *command)
{
	int host = ((const struct command *)command)->host;
	int status = W_EXITCODE(NOT_STARTED, 0);
	pid_t pid = spawn(command);

	if (pid)
		(void)TEMP_FAILURE_RETRY(waitpid(pid, &status, 0));
	if (sim->threads[sim->running].host != host)
		process_fatal("one of its processes was killed from outside");
	for (int i = 0; i < sim->threads_len; i++)
		if (sim->threads[i].host == host)
			sim->threads[i].state = THREAD_FREE;
	tcp_close_all(host);

	struct host *h = &sim->hosts[host];
	h->pid = h->signal = 0;
	h->faults.paused = false;
	h->status = status;
	h->ended_ns = sim->now_ns;
	scheduler_wake(DRIVER, shared_channel(h), INT_MAX);
	scheduler_give_turn(scheduler_pick());
	return NULL;
}

/* simulation_start runs a program on a host. Its output is appended to the file `log`.
 * The call returns before main() begins, so a debugger can attach.
 * Requires: envp preloads this library, and has SIMULATION=path. */
EXPORT void simulation_start(int host, char **argv, char **envp, const char *log)
{
	struct command c = {host, argv, envp, log};
	pthread_t reaper;

	assert(host != DRIVER && !sim->hosts[host].pid);
	sim->starter = sim->running;
	scheduler_give_turn(scheduler_add(host));
	if (REAL(pthread_create)(&reaper, NULL, reap, &c) != 0)
		process_fatal("the system refuses to start a thread");
	pthread_detach(reaper);
	scheduler_take_turn();
}

static struct thread *first_thread(int host)
{
	struct thread *t = sim->threads;

	while (t->state == THREAD_FREE || t->host != host)
		t++;
	assert(t < sim->threads + sim->threads_len);
	return t;
}

/* simulation_signal sends a signal to the process of a host. After SIGKILL the process is gone. */
EXPORT void simulation_signal(int host, int sig)
{
	struct host *h = &sim->hosts[host];

	assert(host != DRIVER && h->pid);
	if (sig == SIGKILL) {
		sim->running = (int)(first_thread(host) - sim->threads);
		REAL(kill)(h->pid, SIGKILL);
		scheduler_take_turn();
	} else {
		h->signal = sig;
		first_thread(host)->state = THREAD_READY;
	}
}

/* --- the other processes ---------------------------------------------------------------------- */

/* A thread in an endless loop would keep the turn for ever. */
static void check_for_spinning(int sig)
{
	static const char text[] = "a thread has used the processor for seconds without waiting\n";
	static uint64_t last_switches;

	(void)sig;
	if (sim->switches == last_switches) {
		(void)!REAL(write)(STDERR_FILENO, text, sizeof text - 1);
		abort();
	}
	last_switches = sim->switches;
}

__attribute__((constructor)) static void join(void)
{
	const char *path = getenv("SIMULATION"), *journal = getenv("SIMULATION_JOURNAL");
	const struct sigaction action = {.sa_handler = check_for_spinning, .sa_flags = SA_RESTART};

	if (!path) { /* this is the driver; only simulation_start() passes the library on */
		unsetenv("LD_PRELOAD");
		return;
	}
	map_simulation(path);
	if (prctl(PR_SET_PDEATHSIG, SIGKILL) != 0 || getppid() != sim->hosts[DRIVER].pid)
		_exit(NOT_STARTED);
	if (getenv("SIMULATION_PTRACE")) /* gdb may attach, although it is not our parent */
		prctl(PR_SET_PTRACER, PR_SET_PTRACER_ANY);
	debugger_init();
	sigaction(SIGPROF, &action, NULL);
	setitimer(ITIMER_PROF, &(struct itimerval){{SPIN_SECONDS, 0}, {SPIN_SECONDS, 0}}, NULL);
	/* Jansson would read /dev/urandom, and the layout of the heap depends on its hash tables. */
	void (*seed_json)(size_t) = (void (*)(size_t))dlsym(RTLD_DEFAULT, "json_object_seed");
	if (seed_json)
		seed_json(1);
	if (journal)
		disk_open_journal(journal);
	self = &sim->threads[sim->running];
	if (sim->hosts[self->host].pid) /* a script has called exec(), and has the turn */
		return;
	scheduler_take_turn();
	sim->hosts[self->host].pid = getpid();
	scheduler_give_turn(&sim->threads[sim->starter]);
	scheduler_take_turn();
	debugger_stop_if_due();
}

EXPORT int kill(pid_t pid, int sig)
{
	int rc = REAL(kill)(pid, sig);

	if (self && self->host != DRIVER)
		scheduler_wake(self->host, shared_channel(&sim->hosts[self->host]), INT_MAX);
	return rc;
}

/* Without descriptors, ppoll() waits for a signal. */
EXPORT int ppoll(struct pollfd *fds, nfds_t n, const struct timespec *timeout, const sigset_t *mask)
{
	if (!self || n)
		return REAL(ppoll)(fds, n, timeout, mask);

	uint64_t deadline_ns = clock_after(timeout);
	for (bool in_time = true;;) {
		int rc = REAL(ppoll)(fds, 0, &(struct timespec){0}, mask);

		if (rc || !in_time)
			return rc;
		in_time = scheduler_wait(shared_channel(&sim->hosts[self->host]), deadline_ns);
	}
}

EXPORT long sysconf(int name)
{
	return self && name == _SC_NPROCESSORS_ONLN ? PROCESSORS : REAL(sysconf)(name);
}

EXPORT ssize_t getrandom(void *data, size_t len, unsigned flags)
{
	if (!self || self->host == DRIVER)
		return REAL(getrandom)(data, len, flags);
	for (size_t i = 0; i < len; i++)
		((uint8_t *)data)[i] = (uint8_t)rng_next(&sim->rng);
	return (ssize_t)len;
}

EXPORT int getentropy(void *data, size_t len)
{
	return getrandom(data, len, 0) < 0 ? -1 : 0;
}

/* libcrypt draws its salts here. The function of glibc would bypass getrandom(). */
EXPORT void arc4random_buf(void *data, size_t len)
{
	if (getrandom(data, len, 0) != (ssize_t)len)
		abort();
}
