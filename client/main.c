/* SPDX-License-Identifier: Apache-2.0 */
/*
 * etcdctl: a command line client of etcd's v3 API.
 *
 * command.h defines a command, root.c lists them all, and command/ has their code. session.h has
 * their shared setup, rpc.h the calls to a server, and print/printer.h the output formats.
 */
#include <openssl/crypto.h>
#include <stdlib.h>
#include <string.h>

#include "client/advice.h"
#include "client/command.h"

int main(int argc, char **argv)
{
	const char *api = getenv("ETCDCTL_API");

	if (api && *api && strcmp(api, "3") != 0) {
		fprintf(stderr, "unsupported API version %s\n", api);
		return CTL_ERROR;
	}
	/* Threads of libgrpc outlive grpc_shutdown, and may be in a TLS handshake at exit. So
	 * OpenSSL must not free its state in an atexit handler. */
	OPENSSL_init_crypto(OPENSSL_INIT_NO_ATEXIT, NULL);
	int code = ctl_main(&command_root, argc, argv);
	if (code != CTL_OK)
		advice_print();
	return code;
}
