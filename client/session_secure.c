/* SPDX-License-Identifier: Apache-2.0 */
/* The flags for TLS and authentication. */
#include <errno.h>
#include <string.h>

#include "client/prompt.h"
#include "client/session.h"
#include "client/system_roots.h"
#include "server/net/tls_files.h"

/* --- the user ------------------------------------------------------------------ */

void session_user(struct ctl *ctl, const char *user, const char *given, const char *prompt,
	const char **name, const char **password)
{
	const char *colon = strchr(user, ':');

	*name = *password = NULL;
	if (!*user)
		return;
	*name = user;
	*password = given;
	if (*given)
		return;
	if (colon) {
		*name = pool_strndup(ctl->pool, user, (size_t)(colon - user));
		*password = colon + 1;
	} else {
		*password = prompt_password(ctl, prompt);
	}
}

/* --- TLS --------------------------------------------------------------------------- */

/* session_tls_flag reads a flag that names a file. An empty name is an error. */
static int session_tls_flag(struct ctl *ctl, const char *name, const char **path)
{
	const struct flag *f = flagset_find(&ctl->flags, name);

	*path = f->string;
	if (f->changed && !*f->string)
		return ctl_fail(ctl, CTL_BAD_ARGS, "empty string is passed to --%s option", name);
	return CTL_OK;
}

static int session_tls_read(struct ctl *ctl, const char *path, const char **text)
{
	FILE *f = fopen(path, "re");
	bool bad;

	if (!f) /* Go's errors begin with a small letter */
		return ctl_fail(ctl, CTL_BAD_ARGS, "open %s: %s", path,
			errno == ENOENT   ? "no such file or directory"
			: errno == EACCES ? "permission denied"
					  : strerror(errno));
	*text = pool_read(ctl->pool, f)->data;
	bad = ferror(f);
	fclose(f);
	return bad ? ctl_fail(ctl, CTL_BAD_ARGS, "read %s: %s", path, strerror(errno)) : CTL_OK;
}

static int session_tls_pair(struct ctl *ctl, const char *cert, const char *key, struct rpc_tls *tls)
{
	const char *bad;
	int code;

	if (!*cert || !*key)
		return ctl_fail(ctl, CTL_BAD_ARGS,
			"KeyFile and CertFile must both be present[key: %s, cert: %s]", key, cert);
	code = session_tls_read(ctl, cert, &tls->cert);
	if (!code)
		code = session_tls_read(ctl, key, &tls->key);
	if (code)
		return code;
	bad = tls_pair_fault(tls->cert, tls->key);
	return bad ? ctl_fail(ctl, CTL_BAD_ARGS, "%s (cert: %s, key: %s)", bad, cert, key) : CTL_OK;
}

static int session_tls_root(struct ctl *ctl, const char *path, const char **root)
{
	const char *text;
	int code = session_tls_read(ctl, path, &text);

	if (code)
		return code;
	struct strbuf *roots = pool_text(ctl->pool);
	if (!system_roots_add(roots, text, path))
		return ctl_fail(ctl, CTL_BAD_ARGS,
			"there is no certificate in %s: --cacert needs CA certificates in PEM",
			path);
	*root = roots->data;
	return CTL_OK;
}

int session_tls(
	struct ctl *ctl, const char *cert, const char *key, const char *root, struct rpc_tls *tls)
{
	int code = CTL_OK;

	*tls = (struct rpc_tls){.on = *cert || *key || *root, .flags = "--"};
	if (*cert || *key)
		code = session_tls_pair(ctl, cert, key, tls);
	if (!code && *root)
		code = session_tls_root(ctl, root, &tls->root);
	return code;
}

int session_secure(struct ctl *ctl, struct session *s)
{
	const char *cert, *key, *root;
	const char *domain = flag_string(&ctl->flags, "discovery-srv");
	int code = session_tls_flag(ctl, "cert", &cert);

	*s = (struct session){0};
	if (!code)
		code = session_tls_flag(ctl, "key", &key);
	if (!code)
		code = session_tls_flag(ctl, "cacert", &root);
	if (code)
		return code;
	session_user(ctl, flag_string(&ctl->flags, "user"), flag_string(&ctl->flags, "password"),
		"Password: ", &s->user, &s->password);
	code = session_tls(ctl, cert, key, root, &s->tls);
	s->tls.skip_verify = flag_bool(&ctl->flags, "insecure-skip-tls-verify");
	/* --insecure-skip-tls-verify implies TLS */
	s->tls.on |= !flag_bool(&ctl->flags, "insecure-transport") || s->tls.skip_verify;
	if (*domain && !flag_bool(&ctl->flags, "insecure-discovery")) {
		s->tls.on = true;
		s->tls.server_name = domain;
	}
	return code;
}
