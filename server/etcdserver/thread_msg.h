/* SPDX-License-Identifier: Apache-2.0 */
/* thread_msg: the messages between the raft, WAL and apply threads. */
#ifndef SERVER_ETCDSERVER_THREAD_MSG_H
#define SERVER_ETCDSERVER_THREAD_MSG_H

#include <assert.h>
#include <semaphore.h>
#include <stdlib.h>

#include "raft/raft.h"
#include "server/etcdserver/msg_queue.h"
#include "server/etcdserver/thread_role.h"
#include "server/wal/wal.h"

enum thread_msg_kind {
	/* to the raft thread */
	THREAD_MSG_PROPOSAL,     /* struct proposal */
	THREAD_MSG_READ,         /* struct rpc_call: linearizable */
	THREAD_MSG_SAVED,        /* struct storage_msg, back from the WAL thread */
	THREAD_MSG_NOT_SAVED,    /* the same, if saving failed */
	THREAD_MSG_APPLIED,      /* struct storage_msg, back from the apply thread */
	THREAD_MSG_PEER,         /* struct peer_event, from another member */
	THREAD_MSG_SENT,         /* struct peer_event, after it was sent */
	THREAD_MSG_STOP_SENDING, /* struct barrier: send nothing more to other members */
	THREAD_MSG_PING,         /* struct barrier: show that raft does not hang */
	THREAD_MSG_TRANSFER,     /* struct rpc_call: transfer leadership to its id */
	THREAD_MSG_PROMOTE,      /* struct rpc_call: make the member with its id a voter */
	THREAD_MSG_CHECKED,      /* struct change_check, back from net's thread */
	/* to the WAL thread */
	THREAD_MSG_SAVE,     /* struct storage_msg: a MsgStorageAppend */
	THREAD_MSG_SNAPSHOT, /* struct snapshot_mark: the store is durable up to here */
	THREAD_MSG_LAST,     /* struct barrier: nothing more is to be saved */
	/* to the apply thread */
	THREAD_MSG_APPLY,    /* struct storage_msg: a MsgStorageApply */
	THREAD_MSG_READ_AT,  /* struct read_batch */
	THREAD_MSG_READ_NOW, /* struct rpc_call: serializable */
	THREAD_MSG_VIEW,     /* struct etcdserver_view: of everything applied so far */
	THREAD_MSG_INSTALL,  /* struct install_msg: replace the state with a snapshot */
	/* to any of them */
	THREAD_MSG_WAKE, /* struct mail: check the server's state again */
	THREAD_MSG_STOP, /* struct mail: handle the earlier messages, then stop */
};

/* A message whose sender blocks until the receiver has handled it. */
struct barrier {
	struct mail mail;
	sem_t read;
};

/* barrier_send sends n, and waits until the receiver has handled it and all earlier messages. */
static inline void barrier_send(struct mailbox *to, struct barrier *n, enum thread_msg_kind kind)
{
	assert(this_thread != THREAD_RAFT); /* the raft thread never blocks */
	n->mail.kind = (int)kind;
	sem_init(&n->read, 0, 0);
	mailbox_send(to, &n->mail);
	while (sem_wait(&n->read) != 0)
		;
	sem_destroy(&n->read);
}

/* A message from raft to one of its storage threads. The same struct is sent back. */
struct storage_msg {
	struct mail mail;
	struct raft_message m;
	bool sync; /* it must be on disk before any response is sent */
	/* Later messages are held back until it is on disk (raft_thread.h). */
	bool is_barrier;
	/* Calls whose membership change is applied by this message. They are answered when raft has
	 * applied the change too, and accepts the next one. */
	struct msg_queue answers;
};

static inline void storage_msg_free(struct storage_msg *w)
{
	/* Reference counts of payloads are not atomic. The main thread frees the leftovers. */
	assert(this_thread == THREAD_RAFT || this_thread == THREAD_OTHER);
	assert(!w->answers.first);
	raft_message_free(&w->m);
	free(w);
}

/* A snapshot from the leader. The log continues after it. */
struct install_msg {
	struct barrier barrier;
	struct wal_snapshot at;
	char *error; /* the answer: NULL, or why nothing has changed; the sender frees it */
};

struct snapshot_mark {
	struct mail mail;
	struct wal_snapshot at;
};

#endif
