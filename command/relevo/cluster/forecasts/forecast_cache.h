/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Keeps the scheduler's answers for as long as nothing changes that the scheduler reads. */
#ifndef RELEVO_FORECAST_CACHE_H
#define RELEVO_FORECAST_CACHE_H

#include <jansson.h>

#include "cli/common.h"

struct forecast_cache {
	char digest[65]; /* of the scheduler's program, and of the relevant parts of the CIB */
	bool is_timed;   /* the answers also depend on the time */
	long lifetime_s; /* of such an answer, and of a failure */
	json_t *answers;
	bool has_news; /* an answer is not in the file yet */
};

/* Reads the cache for a CIB. `work_ms` is how long all simulations of this CIB may take. */
void forecast_cache_open(struct forecast_cache *ret, const xmlNode *cib, long work_ms);
void forecast_cache_close(struct forecast_cache *cache);

/* Adds what other processes have stored meanwhile. */
void forecast_cache_reload(struct forecast_cache *cache);

/* The answer to a question about that CIB; "" if the scheduler has failed; NULL if none is known.
 */
const char *forecast_cache_find(const struct forecast_cache *cache, const char *question);
void forecast_cache_add(struct forecast_cache *cache, const char *question, const char *answer);

/* False if this user may not write the cache, or if there is no room. */
bool forecast_cache_save(struct forecast_cache *cache);

#endif
