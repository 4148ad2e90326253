/* SPDX-License-Identifier: Apache-2.0 */
/* mails: the messages between the raft, WAL and apply threads. */
#ifndef SERVER_ETCDSERVER_MAILS_H
#define SERVER_ETCDSERVER_MAILS_H

#include <semaphore.h>
#include <stdlib.h>

#include "raft/raft.h"
#include "server/etcdserver/mail_list.h"
#include "server/wal/wal.h"

enum mail_kind {
	/* to the raft thread */
	MAIL_PROPOSAL,  /* struct proposal */
	MAIL_READ,      /* struct rpc_call: linearizable */
	MAIL_SAVED,     /* struct work, back from the WAL thread */
	MAIL_NOT_SAVED, /* the same, if saving failed */
	MAIL_APPLIED,   /* struct work, back from the apply thread */
	MAIL_PEER,      /* struct peers_letter, from another member */
	MAIL_SENT,      /* struct peers_letter, after it was sent */
	MAIL_SILENCE,   /* struct notice: send nothing more to other members */
	MAIL_TRANSFER,  /* struct rpc_call: transfer leadership to its id */
	MAIL_PROMOTE,   /* struct rpc_call: make the member with its id a voter */
	/* to the WAL thread */
	MAIL_SAVE,     /* struct work: a MsgStorageAppend */
	MAIL_SNAPSHOT, /* struct snapshot_mark: the store is durable up to here */
	MAIL_LAST,     /* struct notice: nothing more is to be saved */
	/* to the apply thread */
	MAIL_APPLY,    /* struct work: a MsgStorageApply */
	MAIL_READ_AT,  /* struct read_batch */
	MAIL_READ_NOW, /* struct rpc_call: serializable */
	MAIL_VIEW,     /* struct etcdserver_view: of everything applied so far */
	MAIL_INSTALL,  /* struct install: replace the state with a snapshot */
	/* to any of them */
	MAIL_WAKE, /* struct mail: check the server's state again */
	MAIL_STOP, /* struct mail: finish the earlier mails, then stop */
};

/* A mail whose sender waits until it is read. */
struct notice {
	struct mail mail;
	sem_t read;
};

/* mails_notify sends a notice, and waits until the receiver has handled all earlier mails. */
static inline void mails_notify(struct mailbox *to, struct notice *n, enum mail_kind kind)
{
	n->mail.kind = (int)kind;
	sem_init(&n->read, 0, 0);
	mailbox_send(to, &n->mail);
	while (sem_wait(&n->read) != 0)
		;
	sem_destroy(&n->read);
}

/* A message from raft to one of its storage threads. The same struct is sent back. */
struct work {
	struct mail mail;
	struct raft_message m;
	bool sync; /* it must be on disk before any response is sent */
	/* Calls whose membership change is applied by this work. They are answered when raft has
	 * applied the change too, and accepts the next one. */
	struct mail_list answers;
};

static inline void work_free(struct work *w)
{
	raft_message_free(&w->m);
	free(w);
}

/* A snapshot from the leader. The log continues after it. */
struct install {
	struct notice notice;
	struct wal_snapshot at;
};

struct snapshot_mark {
	struct mail mail;
	struct wal_snapshot at;
};

#endif
