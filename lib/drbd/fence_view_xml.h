/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The part of fence_view.h for a caller that has parsed the CIB itself. */
#ifndef RELEVO_FENCE_VIEW_XML_H
#define RELEVO_FENCE_VIEW_XML_H

#include "base/xml.h"
#include "fence_view.h"

/* As fence_view_read(). `cib` is the root element, or NULL if the text was not XML. */
enum fence_found fence_view_read_cib(const xmlNode *cib, const struct fence_question *question,
	struct fence_view *ret, struct fence_names *ret_names, const char **ret_why);

#endif
