/* SPDX-License-Identifier: Apache-2.0 */
#include "client/advice.h"

#include <pthread.h>
#include <stdio.h>

#include "server/base/language.h"
#include "server/base/util.h"

static pthread_mutex_t advice_lock = PTHREAD_MUTEX_INITIALIZER;
static char *line; /* NULL: none */

static char *line_for(enum advice advice, const char *endpoints)
{
	switch (advice) {
	case ADVICE_NO_LISTENER:
		return xasprintf(
			TRANSLATED(
				"Nothing listens at %s. Start the server, or correct --endpoints.",
				"%s 上没有程序在监听。请启动服务器，或改正 --endpoints。"),
			endpoints);
	case ADVICE_NOT_SENT:
		return xasprintf(
			TRANSLATED("%s does not answer, so the request was not sent. Is it paused?",
				"%s 没有响应，所以请求没有发出。服务器是不是被暂停了？"),
			endpoints);
	case ADVICE_NO_ANSWER:
		return xasprintf(
			TRANSLATED("%s does not answer in time. The server's log may say why.",
				"%s 没有及时响应。服务器的日志可能会说明原因。"),
			endpoints);
	case ADVICE_WRITE_UNKNOWN:
		return xasprintf(
			TRANSLATED("%s does not answer in time. The write may still happen.",
				"%s 没有及时响应。这次写入仍有可能生效。"),
			endpoints);
	default:
		return NULL;
	}
}

void advice_set(enum advice advice, const char *endpoints)
{
	pthread_mutex_lock(&advice_lock);
	free(line);
	line = line_for(advice, endpoints);
	pthread_mutex_unlock(&advice_lock);
}

void advice_print(void)
{
	pthread_mutex_lock(&advice_lock);
	if (line)
		fprintf(stderr, "%s\n", line);
	pthread_mutex_unlock(&advice_lock);
}
