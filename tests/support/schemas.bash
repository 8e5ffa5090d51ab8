# SPDX-License-Identifier: GPL-2.0-or-later
# schemas: Pacemaker's tools use the form of their schemas that loads faster (tests/runner/cib_schemas.py),
# if the runner has provided it.
[ ! -d /usr/libexec/lab/schemas ] || export PCMK_schema_directory=/usr/libexec/lab/schemas
