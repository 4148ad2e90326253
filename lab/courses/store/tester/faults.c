/* SPDX-License-Identifier: Apache-2.0 */
#include "faults.h"

#include "sizes.h"

/* Ticks of servers cost processor time. So one seed in 20 waits MAX_WAIT_SECONDS, and the others
 * draw a shorter time. It is none of the first seeds, which run twice. */
#define HAS_LONGEST_FAULTS (run_seed % 20 == 4)
#define USUAL_SECONDS 100

#define MAX_BACKLOG 2000         /* calls of clients during one fault */
#define MAX_RAFT_CALLS 200000    /* network.c allows at least 300,000 */
#define MAX_TIME (1500 * SECOND) /* in a web page, the clock ends at 2,147 seconds */

static long recovered_at;

bool can_go_on(void)
{
	for (const struct cluster *c = clusters; c; c = c->next)
		if (c->calls > MAX_RAFT_CALLS)
			return false;
	return clock_now() < MAX_TIME;
}

void pass_long_time(void)
{
	long time = HAS_LONGEST_FAULTS ? scale_cut(SCALE_SECONDS, MAX_WAIT_SECONDS) * SECOND
				       : any_duration(USUAL_SECONDS);
	int before = calls_arrived;

	for (long t = 0; t < time && can_go_on(); t += SECOND) {
		pass_time(SECOND);
		if (calls_arrived - before > MAX_BACKLOG) {
			before = calls_arrived - MAX_BACKLOG;
			break;
		}
	}
	recovered_at = clock_now() + (calls_arrived - before) * TIME_PER_ENTRY;
}

long time_waited(long since)
{
	return clock_now() - (since > recovered_at ? since : recovered_at);
}

void cut_one_way(int id, bool is_inbound)
{
	if (is_inbound)
		narrate("Server %d can send, but receives nothing from the others",
			"服务器 %d 可以发送，但收不到其他服务器的消息", id);
	else
		narrate("Server %d can receive, but reaches none of the others",
			"服务器 %d 可以接收，但发往其他服务器的消息都会丢失", id);
	for (int i = 1; i < cluster->count; i++)
		if (is_inbound)
			cluster->net.cut[after(id, i)][id] = true;
		else
			cluster->net.cut[id][after(id, i)] = true;
}

void heal_links(void)
{
	static const int together[MAX_SERVERS + 1];

	cluster_divide(cluster, together);
}
