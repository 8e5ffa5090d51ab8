/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * A helper that calls libvirt takes a request of these fields: a verb, the connection's URI, the
 * guest's UUID (or nothing) and name, and the verb's arguments. For helpers only, as it links
 * libvirt.
 */
#ifndef RELEVO_VIRT_HELPER_H
#define RELEVO_VIRT_HELPER_H

#include <libvirt/libvirt.h>
#include <stdbool.h>
#include <stddef.h>

#include "base/deadline.h"
#include "base/helper.h"
#include "cpu/cpu.h"

struct virt_request {
	const char *verb, *uri, *uuid, *name, *argument;
	const char *const *rest; /* the fields after `argument`, HELPER_FIELDS - 5 */
	virConnectPtr connection;
};

/* A row sets `run` if libvirt must know the guest, else `connected`. Both return the exit code. */
struct virt_verb {
	const char *verb;
	int (*run)(virDomainPtr domain, const struct virt_request *request);
	int (*connected)(const struct virt_request *request);
};

/*
 * Serves the request on standard input by a table that ends with an empty row. Returns the exit
 * code. If libvirt does not know the guest, the answer is "absent".
 */
int virt_serve(const struct virt_verb *verbs);

/*
 * Finds the guest of the request, by its UUID if that is given. 1; 0 if libvirt does not know it,
 * also if another guest has its UUID; or -1 with libvirt's error.
 */
int virt_find_guest(const struct virt_request *request, virDomainPtr *ret);

/*
 * True if the last call failed because the connection broke: nobody knows how it ended. False if
 * libvirtd answered with an error.
 */
bool virt_connection_broke(void);

/* Answers with libvirt's last error: as ECONNRESET if the connection broke, else EIO. */
int virt_answer_error(void);

/*
 * Tags a running VM as that of `resource` (guest_tag.h), unless that is empty. A failure only goes
 * to standard error, because the agent has weaker ways to recognise the VM.
 */
void virt_set_tag(virDomainPtr domain, const char *resource);
void virt_remove_tag(virDomainPtr domain);

/* True if libvirt's driver for Xen answers there. */
bool virt_connects_to_xen(virConnectPtr connection);

/* True for a guest of Xen. */
bool virt_is_xen(virDomainPtr domain);

/*
 * Can this guest be migrated while it runs? 0, or -ENOTSUP and the reason: a paravirtual one cannot
 * if Xen has no shadow paging. Guests of other hypervisors can.
 */
int virt_xen_check_live(virDomainPtr domain, const struct deadline *deadline, struct answer *ret);

/*
 * True unless this host's Xen was booted with dom0_mem: libvirt then takes memory from dom0 for a
 * guest that finds too little (autoballoon in libxl.conf).
 */
bool virt_xen_shrinks_dom0(const struct deadline *deadline);

/*
 * If a migration to a Xen host breaks off before its last step, libvirt (9.0) keeps a domain that
 * neither runs nor is defined, and refuses each later start and migration of the guest there ("is
 * already being started"). Removes such a domain: true if it is gone now. Call it only when the
 * guest is known not to be on its way there.
 */
bool virt_xen_remove_leftover(virConnectPtr connection, virDomainPtr domain);

/*
 * The XML in the file that describes a guest; for an xl configuration (xl_config.h) the XML that
 * libvirt makes of it, which must be of the guest in the request. For free(), or NULL after the
 * answer with the reason.
 */
char *virt_xml_read(const struct virt_request *request, const char *path);

/*
 * Would libvirt define and start such a domain? It does all that it does for a start up to qemu's
 * command line, and leaves nothing behind. The networks that the domain needs must be there, too.
 * Its disks need not. Answers "fine", or libvirt's reason.
 */
int virt_check_start(virConnectPtr connection, const char *xml);

/*
 * Would libvirt define it, whether it can start or not? It is defined for a moment, so that its
 * name and UUID must be nobody's, nor what belongs to it. Answers "fine", or libvirt's reason.
 */
int virt_check_definition(virConnectPtr connection, const char *xml);

/*
 * A job is what libvirt does with a guest for some time: it migrates or saves it. Aborts it, which
 * may take a while: 0 or -1.
 */
int virt_job_abort(virDomainPtr domain);

/*
 * The verb "end": aborts a migration to another node and waits until it has ended, for the ms in
 * the request; one in post-copy is only waited for. Answers "over"; "failed" after a post-copy that
 * failed, which leaves the domain paused for good, as a part of its memory is on the other node;
 * EINPROGRESS if it is still in post-copy, or EBUSY.
 */
int virt_job_end(virDomainPtr domain, const struct virt_request *request);

/* How a backup has ended: libvirt allows no migration or save beside it. */
enum virt_backup {
	VIRT_BACKUP_NONE,  /* there was none */
	VIRT_BACKUP_ENDED, /* it has been ended now */
	VIRT_BACKUP_STUCK, /* it goes on, or libvirt does not say */
};

/* Ends the domain's backup, whoever takes it, and waits until it has ended. */
enum virt_backup virt_job_end_backup(virDomainPtr domain, const struct deadline *deadline);

/* True unless the domain's last backup has failed; `why` is then libvirt's reason, or "". */
bool virt_job_backup_was_whole(virDomainPtr domain, char *why, size_t size);

/*
 * What the administrator of a guest that is being started should know: the words after "guest
 * 'NAME'", each with a tab before it.
 */
struct virt_notes {
	char text[4096];
	bool has_firmware_store; /* other nodes get its UEFI variables and TPM state from there */
};

/*
 * Before the start of a guest that does not run: takes its managed save (virsh managedsave) away
 * from libvirt, which would restore it. Nobody knows whether the guest has run elsewhere since, and
 * then its memory would be of another time than its disks. The file is kept beside its old place,
 * and noted. 0, or -1 after an answer.
 */
int virt_set_save_aside(
	virDomainPtr domain, const struct virt_request *request, struct virt_notes *notes);

/* After the start: notes that libvirt starts the guest by itself, and what other nodes lack. */
void virt_note_start(
	virDomainPtr domain, const struct virt_request *request, struct virt_notes *notes);

/*
 * Reads the XML of an image, for free(). That is the file to which libvirt's driver for Xen saves a
 * guest: a header of 64 bytes (libxlSavefileHeader of its libxl_domain.h, version 2), the guest's
 * XML, and what libxl writes. NULL with errno: EBADMSG if the file is not an image.
 */
char *xen_image_xml(const char *path, size_t most);

#endif
