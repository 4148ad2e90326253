/* SPDX-License-Identifier: Apache-2.0 */
#include "server/etcdserver/members/question.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

#include "server/etcdserver/members/peers.h"

enum { ANSWER_MAX = 4096 };

/* The request to one member. */
struct part {
	struct rafthttp_request asked;
	struct question *question;
	raft_id member;
};

static void end_one(struct question *q)
{
	if (--q->waiting == 0 && q->done)
		q->done(q);
}

static void on_answer(struct rafthttp_request *asked)
{
	struct part *part = container_of(asked, struct part, asked);
	struct question *q = part->question;

	q->answered(q, part->member, asked->status, &asked->answer);
	free(part);
	end_one(q);
}

static void ask(void *arg, const Etcdserverpb__Member *m)
{
	struct question *q = arg;
	struct part *part = xmalloc(sizeof *part);

	*part = (struct part){{.path = q->path,
				      .body = (const uint8_t *)q->body,
				      .len = q->body ? strlen(q->body) : 0,
				      .max = ANSWER_MAX,
				      .timeout_ns = q->timeout_ns,
				      .answered = on_answer},
		q, m->id};
	q->waiting++;
	if (!q->peers->t || !rafthttp_ask(q->peers->t, m->id, &part->asked))
		on_answer(&part->asked);
}

void question_ask(void *question)
{
	struct question *q = question;

	assert(!q->waiting);
	q->begin_ns = util_mono_ns();
	q->waiting = 1; /* keeps done() back until all members are asked */
	peers_each(q->peers, ask, q);
	end_one(q);
}
