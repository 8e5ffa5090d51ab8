/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The parameters of a fence agent, as a list of words of the form NAME=VALUE. */
#ifndef RELEVO_FENCE_PARAMS_H
#define RELEVO_FENCE_PARAMS_H

#include "cli/common.h"

/* The length of a text up to its first semicolon outside of quotes. */
size_t fence_params_length(const char *text);

/* Splits a text such as "ip=192.0.2.9 login='a b'". NULL if it has a word of another form. */
struct words *fence_params_parse(const char *text);

const char *fence_param_name(const char *param);
const char *fence_param_value(const char *param);

/* True for a password, which must not be printed. */
bool fence_param_is_secret(const char *param);

/* The value of a parameter, or "". */
const char *fence_params_get(const struct words *params, const char *name);

/* True if a parameter has the password, or says where it is. */
bool fence_params_have_password(const struct words *params);

/*
 * Replaces the parameter "password" by one with which `agent` reads it from `file`, and returns the
 * password. Returns NULL and changes nothing if there is none, or if the agent cannot do that.
 */
const char *fence_params_move_password(struct words *params, const char *agent, const char *file);

#endif
