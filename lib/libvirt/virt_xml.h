/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * What the XML of a guest says (libvirt.org/formatdomain.html): its name, its size, its disks, and
 * what it has beside them. Links libxml2: for helpers, and the command relevo. All of this is pure.
 */
#ifndef RELEVO_VIRT_XML_H
#define RELEVO_VIRT_XML_H

#include <limits.h>
#include <stdbool.h>
#include <stddef.h>

#include "guest/guest_status.h"

#define DOMAIN_XML_MAX (1024 * 1024)

struct domain_xml {
	char name[256];
	char uuid[37]; /* lower case with hyphens; empty when the XML has none */
};

/*
 * Entities are not expanded, and nothing is loaded from elsewhere. 0; -EBADMSG if `text` is
 * not XML; -EINVAL if it is not a <domain>, does not have exactly one name, or has a name or UUID
 * that libvirt would refuse. `ret_why` is then the reason.
 */
int domain_xml_parse(const char *text, size_t size, struct domain_xml *ret, const char **ret_why);

struct domain_size {
	long long cpus;   /* that it has now */
	long long memory; /* MiB at most, without what is over whole ones */
};

/*
 * Reads the size of a <domain>, alone or in libvirt's <domstatus>. 0; -EBADMSG if the text is
 * neither, -EINVAL if its size is not written as libvirt would.
 */
int domain_size_parse(const char *text, size_t size, struct domain_size *ret);

/* The functions below return 0, or -EBADMSG or -EINVAL and in `ret_why` what is wrong. */

/*
 * Changes the XML so that the domain starts with `memory` KiB and `vcpus` vCPUs; 0: as it says
 * itself. What it says becomes the maximum, unless that is too small or the guest has no balloon
 * that could take the difference. All vCPUs but the first can be unplugged. `ret` is for free().
 */
int domain_size_change(const char *text, size_t size, long long memory, long vcpus, char **ret,
	const char **ret_why);

/* The KiB with which the domain starts. */
int domain_size_current(const char *text, size_t size, long long *ret, const char **ret_why);

/* The KiB up to which memory devices can be added (<maxMemory>), or 0. */
int domain_size_limit(const char *text, size_t size, long long *ret, const char **ret_why);

/*
 * Writes the paths below /dev/ in the text, with tabs between: in libvirt's XML those of each
 * <source> in a <disk>, in an xl configuration (xl.cfg(5)) those of its setting `disk`. A
 * path with a control character is left out. 0; -EBADMSG if `text` is neither; -E2BIG if the paths
 * do not fit.
 */
int domain_disks_parse(const char *text, size_t size, char *paths, size_t room);

/*
 * The same for the disks in libvirt's XML that it copies during a migration with
 * VIR_MIGRATE_NON_SHARED_DISK: those with a <target dev> in `names` (commas between); if that is
 * empty, all but those that are <readonly/> or <shareable/>.
 */
int domain_disks_copied(const char *xml, const char *names, char *paths, size_t room);

/*
 * A disk of a running guest is diverted if the next start would open another one in its place, as
 * after an external snapshot, a block copy, or the merge of an overlay that the definition names.
 */
struct domain_overlay {
	char accepted[ACCEPTED_DISKS_MAX]; /* the other disks, for the next comparison */
	char sentence[8192];               /* names each diverted disk */
};

/*
 * Compares the XML or the status (guest_status.h) of a running guest with its definition. A disk is
 * diverted if the defined one lies below it, or if it is another than the defined one and is not
 * among the `accepted` disks of the last comparison. So an edit of the definition for the next
 * start diverts nothing. Without an earlier comparison, `accepted` is "", which accepts all. 1 if a
 * disk is diverted, 0, or -EBADMSG if a text is not XML.
 */
int domain_overlay_find(
	const char *running, const char *file, const char *accepted, struct domain_overlay *ret);

/* A helper's answer (helper.h): the accepted disks, a tab and the sentence. A text may be NULL. */
int domain_overlay_answer(const char *running, const char *file, const char *accepted);

/*
 * Which disks of a domain a backup takes, and the XML by which libvirt lets others read them while
 * the domain runs (mode "pull" of libvirt.org/formatbackup.html).
 */
struct domain_backup {
	char disks[1024];  /* the names in the domain, "vda", each with a tab before it */
	char shared[1024]; /* the same of those to which other domains may write, too */
	char refused[32];  /* a disk that must not be copied */
};

/*
 * CDs, floppies and disks that are read-only are no part of it. qemu serves the disks at `socket`,
 * and keeps what the domain overwrites meanwhile in files in the folder `scratch`.
 *
 * The XML for free(), or NULL and errno: EBADMSG, it is no domain; ENOENT, it has no disk to
 * take; ENOKEY, qemu encrypts one, and the copy would not be encrypted; EMEDIUMTYPE, one is a LUN,
 * whose domain would get errors meanwhile; E2BIG, it has too many.
 */
char *domain_backup_xml(
	const char *domain, const char *socket, const char *scratch, struct domain_backup *ret);

/* What a domain uses of its host beside the disks that a backup takes. */
struct domain_rest {
	char what[64];    /* "kernel", "CD sda" */
	const char *path; /* "" if it is no file of the host */
	bool held;        /* the domain would miss what is in it; else any host has it */
	bool needed;      /* without that path the domain does not start */
};

/* Tells `found` of each. */
void domain_backup_rest(const char *domain, size_t size,
	void (*found)(const struct domain_rest *rest, void *data), void *data);

/* Where libvirt keeps an emulated TPM, in a folder named by the domain's UUID. */
#define DOMAIN_TPM_FOLDER "/var/lib/libvirt/swtpm"

/* What an emulated TPM has at its path. */
enum domain_tpm {
	DOMAIN_TPM_LIBVIRTS, /* libvirt's folder for the domain, with one for the TPM's version */
	DOMAIN_TPM_DIR,      /* a folder that the XML names, since libvirt 10.10 */
	DOMAIN_TPM_FILE,     /* the same for a file */
};

struct domain_firmware {
	char tpm[512], variables[512]; /* paths; empty if it has none, or no file of the host */
	enum domain_tpm kind;
	bool has_variables;         /* also if their path is libvirt's to choose */
	bool variables_are_no_file; /* they are on a block device or on the network */
	bool has_varstore;          /* they are in libvirt 12.1's JSON file instead */
	bool is_tpm_1_2;
};

/* Finds the paths in the XML of a domain that runs. 0, or -EBADMSG if it is none. */
int domain_firmware_parse(const char *text, size_t size, struct domain_firmware *ret);

/*
 * The file of its TPM, for each `index` from 0 on: the name that it has in a backup, and its path
 * on the host. There is one of them, or none of a new TPM. False after the last.
 */
bool domain_firmware_tpm_file(const struct domain_firmware *firmware, int index,
	const char **ret_name, char ret_path[PATH_MAX]);

/* The same for the file of the TPM's version. Returns its name, or NULL if there is no TPM. */
const char *domain_firmware_tpm_state(
	const struct domain_firmware *firmware, char ret_path[PATH_MAX]);

/*
 * Writes the path of the UEFI variables into a definition that leaves it to libvirt; before 9.2
 * libvirt chooses it at each start, and only the XML of the domain that runs has it. The new text
 * is for free(); NULL if nothing has to be changed.
 */
char *domain_firmware_place_variables(const char *text, size_t size, const char *path);

/*
 * Makes the XML of a running domain fit for another start. libvirt 9.0 prints the features by which
 * it has chosen the firmware beside that firmware's path, and refuses such a definition. Takes over
 * `text`, which may be NULL, and returns a text for free().
 */
char *domain_firmware_drop_features(char *text);

/*
 * Changes the XML of a domain so that libvirt keeps its emulated TPM when the domain ends, which it
 * else does only for a domain that it defines. The new text is for free(); NULL if nothing has to
 * be changed, as the XML itself says whether to keep it.
 */
char *domain_firmware_keep_tpm(const char *text, size_t size);

#define DOMAIN_RESOURCES_MAX 64

/* What a guest needs of libvirt: <source pool='...'> or <source network='...'>. */
struct domain_resource {
	bool pool; /* else a network */
	char name[256];
};

/*
 * Lists each of them once, in the order of the XML. Their number; -EBADMSG if `text` is not
 * the XML of a domain; -E2BIG if there are too many, or a name is too long.
 */
int domain_resources_parse(
	const char *text, size_t size, struct domain_resource ret[DOMAIN_RESOURCES_MAX]);

#endif
