/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Imports a VM that libvirt already has (--from, --adopt). */
#ifndef RELEVO_ADD_SOURCE_H
#define RELEVO_ADD_SOURCE_H

#include "cli/common.h"
#include "remote/shell.h"
#include "verbs/add/add_context.h"

/* Reads the source VM, and refuses one that cannot be imported. */
enum exit_code add_read_source(struct add *add);

/* Plans the shutdown of an adopted VM. */
void add_plan_shutdown(struct add *add);

/*
 * Plans the steps that make a disk's source readable, and returns the arguments for qemu-img.
 * `ret_close` gets the commands to run after the copy, if there are any.
 */
const struct words *add_plan_source(
	struct add *add, const struct add_disk *disk, struct commands *ret_close);

/* The command that prints a file of the host that has the source VM. */
const struct words *add_read_command(const char *path);

/*
 * Leaves out, with a note, the source's firmware files that do not exist: a VM that has never run
 * has none. Any other failure to read one is an error.
 */
enum exit_code add_check_firmware_files(struct add *add);

/* Plans the step that undefines an adopted VM, once the new one runs. */
void add_plan_release(struct add *add);

#endif
