/* SPDX-License-Identifier: Apache-2.0 */
/* simulation: runs unchanged programs on one simulated clock, so that a seed repeats a run exactly.
 *
 * This library is preloaded into a driver (simulation.py) and into the programs that it starts. It
 * replaces the functions of libc that wait, read a clock, or use the network or the disk.
 *
 * 1. All processes map one struct simulation.
 * 2. Exactly one thread of all processes has the turn. Only this thread runs, so nothing is locked.
 * 3. A thread that would block passes the turn to a thread that the seed chooses.
 * 4. When no thread can run, the clock jumps to the next deadline or packet.
 *
 * A thread that is not part of the simulation has `self` NULL, and gets the functions of libc. */
#ifndef SERVER_SIMULATION_SIMULATION_H
#define SERVER_SIMULATION_SIMULATION_H

#include <pthread.h>
#include <stdatomic.h>
#include <stdint.h>
#include <sys/types.h>
#include <time.h>

#include "raft/simulation/rng.h"
#include "server/simulation/tcp.h"

#define EXPORT __attribute__((visibility("default")))
/* REAL(f) is libc's f. */
#define REAL(f)                                                                                    \
	__extension__({                                                                            \
		static typeof(f) *real;                                                            \
		real ? real : (real = (typeof(f) *)process_find_real(#f));                         \
	})

#define NEVER UINT64_MAX
#define MICROSECOND_NS UINT64_C(1000)
#define MILLISECOND_NS UINT64_C(1000000)
#define SECOND_NS UINT64_C(1000000000)

enum { DRIVER = 0, HOSTS = 8, THREADS = 1024 };

/* The driver writes these two structs; simulation.py has the same fields. */
struct link {
	int64_t cut;          /* packets are lost */
	int64_t refused;      /* packets are answered by RST */
	int64_t loss_percent; /* of the packets */
	int64_t delay_ns;     /* added to the usual latency */
	int64_t lag_ns;       /* the same, but only on half of the connections */
};

struct faults {
	int64_t paused;
	int64_t powered_off; /* packets to the host are lost, and its process sends no FIN */
	int64_t closed_port; /* connections to this port are refused */
	int64_t wall_offset_ns;
	int64_t preempt_per_mille; /* at each unlock and wakeup */
	int64_t preempt_max_ns;    /* a few preempted threads sleep, for up to this time */
	int64_t disk_full;
	int64_t copy_on_write;      /* overwriting, syncing and naming a file need space, too */
	int64_t disk_error_percent; /* of the writes and syncs */
	int64_t sync_delay_ns;
	int64_t disk_hung; /* no sync ends */
	/* An aimed power cut: Host.aim() in simulation.py describes it. */
	char aim_pattern[64]; /* the disk removes each pattern at its match */
	int64_t aim_steps;    /* counts down from the last match on; the process dies at 0 */
	int64_t aim_fails;
	struct link from[HOSTS]; /* by sender */
};

/* A machine with at most one process. */
struct host {
	struct faults faults;
	pid_t pid;         /* 0: no process runs */
	int status;        /* of the last process, as from waitpid() */
	uint64_t ended_ns; /* when the last process ended */
	int signal;        /* the next thread of the process that runs will raise it */
	/* By the host's clocks, anchor_local_ns had passed when the simulation showed anchor_ns. */
	uint64_t anchor_ns, anchor_local_ns;
	int64_t drift_ppm;
};

struct thread {
	enum { THREAD_FREE, THREAD_READY, THREAD_WAITING } state;
	int host;
	uintptr_t channel;    /* THREAD_WAITING: scheduler_wake() with this channel ends the wait */
	uint64_t deadline_ns; /* THREAD_WAITING: by the simulation's clock */
	pthread_t id;
	atomic_int has_turn; /* a futex; the thread clears it when it takes the turn */
};

struct simulation {
	/* A debugger maps the first two fields: Observer in simulation.py. */
	uint64_t now_ns;
	int64_t interrupted; /* the driver's first thread gets the next turn */
	uint64_t digest;     /* of all switches and packets so far */
	_Atomic uint64_t switches;
	struct rng rng;
	atomic_int running; /* the thread that has the turn */
	int starter;        /* the thread that is in simulation_start() */
	int threads_len;    /* all later threads are free */
	struct host hosts[HOSTS];
	struct thread threads[THREADS];
	struct tcp tcp;
};

extern struct simulation *sim;
extern thread_local struct thread *self;

static inline struct faults *own_faults(void)
{
	return &sim->hosts[self->host].faults;
}

static inline bool percent_chance(int64_t percent)
{
	return percent > 0 && rng_below(&sim->rng, 100) < percent;
}

static inline uint64_t random_between(uint64_t low, uint64_t high)
{
	return low + rng_mod(&sim->rng, high - low + 1);
}

static inline void add_to_digest(uint64_t value)
{
	sim->digest = splitmix_spread(sim->digest ^ value);
}

/* A channel is the address of a lock, or the like. A part of *sim has another address in each
 * process, so its channel is its offset. */
static inline uintptr_t shared_channel(const void *part)
{
	return (uintptr_t)part - (uintptr_t)sim;
}

/* --- scheduler.c ------------------------------------------------------------------------------ */

/* scheduler_add reserves a thread that is ready to run. */
struct thread *scheduler_add(int host);

/* scheduler_wait passes the turn on, until the channel is woken or the host's monotonic clock
 * reaches the deadline. It may also return for no reason. Returns: false after the deadline. */
bool scheduler_wait(uintptr_t channel, uint64_t deadline_ns);

/* scheduler_wake makes up to `most` threads of a host ready that wait on the channel. */
void scheduler_wake(int host, uintptr_t channel, int most);

/* scheduler_preempt lets other threads run, if the seed says so. */
void scheduler_preempt(void);
extern thread_local int scheduler_preemption_off;

/* These are the parts of a switch. After scheduler_give_turn(), the caller must not touch *sim. */
struct thread *scheduler_pick(void);
void scheduler_give_turn(struct thread *t);
void scheduler_take_turn(void);

/* --- clock.c: deadlines are times of the own host's monotonic clock --------------------------- */

uint64_t clock_now(void);
uint64_t clock_to_simulation(uint64_t deadline_ns);
uint64_t clock_after(const struct timespec *duration); /* NULL: NEVER */
uint64_t clock_after_ms(int ms);                       /* negative: NEVER */
uint64_t clock_at(const struct timespec *time);        /* of the wall clock, or the monotonic one */
void clock_sleep(uint64_t duration_ns);

/* --- disk.c ----------------------------------------------------------------------------------- */

/* disk_open_journal makes the process record what a power cut would undo. */
void disk_open_journal(const char *folder);

/* disk_before_write is called before len bytes are written at an offset; -1 is the position of fd.
 * Returns: false, and sets errno, if the write fails. */
bool disk_before_write(int fd, const void *data, size_t len, off_t offset);

/* disk_note_sent records data that the process has sent to a host other than the driver. */
void disk_note_sent(const void *data, size_t len);

/* --- debugger.c ------------------------------------------------------------------------------- */

void debugger_init(void);

/* debugger_stop_if_due waits for a debugger, at most once. Requires: the caller has the turn. */
void debugger_stop_if_due(void);

/* --- process.c -------------------------------------------------------------------------------- */

void *process_find_real(const char *name);
extern thread_local bool process_is_looking_up; /* this thread is in process_find_real() */

/* process_fatal ends the whole run, because the simulation cannot go on. */
[[noreturn]] void process_fatal(const char *reason);

#endif
