// SPDX-License-Identifier: GPL-2.0-or-later
/* domain_settings: the parameters, and the checks that one row cannot express. */
#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "base/cleanup.h"
#include "base/state.h"
#include "base/value.h"
#include "domain_mirrors.h"
#include "domain_service.h"
#include "domain_settings.h"
#include "domain_tuning.h"
#include "guest/guest_claim.h"
#include "guest/guest_migrate.h"
#include "guest/hypervisor_uri.h"
#include "guest/qemu.h"
#include "guest/shared_volumes.h"
#include "ocf/ocf.h"
#include "ocf/param.h"

/* With VirtualDomain these keep a guest from writing to its own disk: they must not be ignored. */
#define REFUSED(its_name, where)                                                                   \
	{                                                                                          \
		.name = its_name, .str = &guest.refused.where, .fallback = "",                     \
		.summary = "Refused: a new overlay disk at each start.",                           \
		.text = "Refused. ocf:heartbeat:VirtualDomain uses it to put an overlay over the " \
			"guest's disk at each start. Give the guest a <transient/> disk in its "   \
			"XML instead.",                                                            \
	}

#define UNSET(attribute)                                                                           \
	{                                                                                          \
		.name = "unset_utilization_" #attribute,                                           \
		.flag = &guest.utilization.unset_##attribute, .fallback = "false",                 \
		.reloadable = true, .summary = "Remove the utilization attribute " #attribute ".", \
		.text = "Remove the resource's utilization attribute " #attribute                  \
			" where autoset_utilization_" #attribute " is false.",                     \
	}

#define MIN_MEMORY (4LL << 20)

static const char *const on_io_error[] = {
	[DOMAIN_IO_FAIL] = "fail",
	[DOMAIN_IO_DEGRADE] = "degrade",
	[DOMAIN_IO_RESUME] = "resume",
	NULL,
};

static const char *const probe_modes[] = {
	[DOMAIN_PROBE_WAIT] = "wait",
	[DOMAIN_PROBE_WATCH] = "watch",
	NULL,
};

/* -1: shutdown_timeout is not given, which differs from 0; see domain_settings_check(). */
struct domain_settings guest = { .shutdown_timeout = -1 };

const struct param domain_params[] = {
	{
		.name = "config",
		.aliases = { "xmfile" },
		.path = &guest.claim.config,
		.unique_group = "config",
		.summary = "Path of the guest's XML or xl file, the same on every node.",
		.text = "Absolute path of the guest's definition: libvirt XML, or for Xen an xl "
			"configuration, which libvirt converts to XML at each start. Every node "
			"that may run the guest needs the file for a start or an incoming "
			"migration, but not for a stop, "
			"because the name and UUID of a running guest are recorded in " STATE_DIR
			". Without config, libvirt must define the guest, and "
			"name or uuid must be given.",
	},
	{
		.name = "name",
		.str = &guest.claim.name,
		.fallback = "",
		.unique_group = "name",
		.summary = "Name of the guest, if libvirt defines it on every node.",
		.text = "Name of a guest that is defined in libvirt on every node, as an "
			"alternative to config. Disable autostart (virsh autostart --disable), "
			"because the guest could otherwise run on a node that the cluster did not "
			"choose; the start logs a warning about this. Ignored with an XML file. "
			"With an xl configuration, this name overrides the name in the file, and "
			"the default is the name of the resource.",
	},
	{
		.name = "uuid",
		.str = &guest.claim.uuid,
		.unique_group = "uuid",
		.summary = "UUID of the guest, if libvirt defines it on every node.",
		.text = "UUID of a guest that is defined in libvirt on every node, as an "
			"alternative to config. It can be combined with name.",
	},
	{
		.name = "hypervisor",
		.str = &guest.hypervisor,
		.fallback = HYPERVISOR_KVM_URI,
		.summary = "Connection URI of libvirt.",
		.text = "Connection URI of libvirt. If the guest's file is given as xmfile, the "
			"default is xen:///.",
	},
	{
		.name = "force_stop",
		.flag = &guest.force_stop,
		.fallback = "false",
		.reloadable = true,
		.summary = "Stop without asking the guest to shut down.",
		.text = "Stop powers the guest off at once, without asking it to "
			"shut down first.",
	},
	{
		.name = "shutdown_mode",
		.str = &guest.shutdown_mode,
		.fallback = "",
		.reloadable = true,
		.summary = "How the guest is asked to shut down.",
		.text = "Shutdown methods, as for virsh shutdown --mode: a comma-separated list "
			"of acpi, agent, initctl, signal and paravirt. libvirt tries them in its "
			"own order. By default, libvirt chooses a method that the guest supports.",
	},
	{
		.name = "shutdown_acpi",
		.flag = &guest.shutdown_acpi,
		.fallback = "false",
		.reloadable = true,
		.summary = "The same as shutdown_mode=acpi.",
		.text = "The same as shutdown_mode=acpi, if shutdown_mode is not given. By "
			"default, libvirt shuts a Xen guest down with paravirt, and falls back to "
			"acpi if the guest has no such driver.",
	},
	{
		.name = "shutdown_timeout",
		.ms = &guest.shutdown_timeout,
		.fallback = "",
		.reloadable = true,
		.summary = "How long the guest may take to shut down.",
		.text = "How long the guest may take to shut down before stop forces it off. 0 is "
			"the same as force_stop. The default, and the maximum, is slightly less "
			"than the timeout of the stop operation.",
	},
	{
		.name = "on_io_error",
		.choice = &guest.on_io_error,
		.choices = on_io_error,
		.fallback = "fail",
		.reloadable = true,
		.summary = "What to do with a guest that is paused because its disk failed.",
		.text = "What to do with a guest that is paused because a disk has failed or is "
			"full (see error_policy and rerror_policy in the XML). With fail, the "
			"monitor fails, and the cluster restarts the guest on this or another "
			"node. With degrade, the guest stays paused and is reported as degraded. "
			"With resume, each monitor resumes the guest.",
	},
	{
		.name = "io_timeout",
		.ms = &guest.io_timeout,
		.fallback = "0",
		.reloadable = true,
		.summary = "How long the guest's storage may hang before the guest is moved.",
		.text = "If this is not 0, each recurring monitor checks the guest's disks, and "
			"reports the guest as degraded while one does not complete its requests. "
			"The monitor never fails for that. relevo health moves the guest after "
			"this time, if another host reaches the storage. Choose a time that "
			"outlasts a path failover.",
	},
	{
		.name = "memory",
		.bytes = &guest.tuning.memory,
		.fallback = "0",
		.reloadable = true,
		.summary = "Memory of the guest, such as 512M.",
		.text = "Memory of the guest, such as 512M. A number without a unit is in bytes, "
			"and less than 4M is refused. The guest starts with this value, and 0 "
			"uses the value in the XML. A reload resizes the running guest: with the "
			"balloon driver up to the maximum at boot, and beyond that with a memory "
			"device if the XML has <maxMemory slots>. The reload waits until the "
			"guest has the memory. If the resize fails, Pacemaker restarts the guest. "
			"A guest without a balloon is started with exactly this amount.",
	},
	{
		.name = "reserved_dom0_memory",
		.aliases = { "reserved_Dom0_memory" },
		.bytes = &guest.tuning.dom0_memory,
		.bare = 1 << 20,
		.fallback = "0",
		.reloadable = true,
		.summary = "Memory reserved for dom0 on a Xen host, by default in MiB.",
		.text = "Memory reserved for dom0 on a Xen host. A number without a unit is in "
			"MiB. The guest is neither started nor given more memory if the sum of "
			"dom0's memory and the host's free memory would fall below this value. 0 "
			"disables the check. Ignored with other hypervisors.",
	},
	{
		.name = "vcpus",
		.num = &guest.tuning.vcpus,
		.max = 512,
		.fallback = "0",
		.reloadable = true,
		.summary = "Number of the guest's vCPUs.",
		.text = "Number of the guest's vCPUs. The guest starts with this value, and 0 "
			"uses the value in the XML. A reload changes the running guest, up to the "
			"maximum in the XML: <vcpu current='2'>4</vcpu> allows 4. If the guest "
			"does not release a vCPU, the reload fails, and Pacemaker restarts the "
			"guest.",
	},
	{
		.name = "cpus",
		.str = &guest.tuning.cpus,
		.fallback = "",
		.reloadable = true,
		.summary = "CPU pinning of the guest's vCPUs: auto, spread, off or a list.",
		.text = "Host CPUs to which the guest's vCPUs are pinned. With auto, each vCPU "
			"gets a core that no other guest is pinned to and that, if possible, "
			"handles no network interrupts. All cores share a cache or a NUMA node. "
			"If there are too few such cores, the guest is not pinned. spread is like auto, "
			"but then takes the cores with the fewest pinned vCPUs. A list such as "
			"2-5,8 assigns a CPU to each vCPU in order, and repeats if there are more "
			"vCPUs. The start fails with code 5 on a node that lacks a listed CPU. "
			"off allows any CPU, and an empty value keeps the pinning in the XML. The "
			"guest's other threads run on neighbouring CPUs.",
	},
	{
		.name = "probe",
		.str = &guest.service.probe,
		.reloadable = true,
		.summary = "Address of a service in the guest that must answer.",
		.text = "Address of a service in the guest that must answer: tcp://ADDRESS:PORT, "
			"which must accept a connection, or http://ADDRESS[:PORT][/PATH]. An IPv6 "
			"address is in brackets; host names and https are not allowed. Unless "
			"probe_mode is watch, the start waits until the service responds, and "
			"fails at the timeout. A monitor with OCF_CHECK_LEVEL=20 repeats the check.",
	},
	{
		.name = "probe_mode",
		.choice = &guest.service.mode,
		.choices = probe_modes,
		.fallback = "wait",
		.reloadable = true,
		.summary = "Whether the start waits for the service, or only monitors watch it.",
		.text = "How probe and monitor_scripts are used. With wait, a start or migration "
			"waits for the service, and only a monitor with OCF_CHECK_LEVEL=20 checks "
			"it. With watch, nothing waits, and every recurring monitor checks the "
			"service. Failures then count only after the service has answered once "
			"since the guest's start, so a wrong address or a service that stays dead "
			"causes no restart loop. Such a guest is reported as degraded, after 5 "
			"minutes if it is booting. Failures do not count while the guest is "
			"paused, its storage hangs, or relevo health has found a fault of the "
			"host.",
	},
	{
		.name = "probe_status",
		.num = &guest.service.status,
		.min = 200,
		.max = 599,
		.fallback = "200",
		.reloadable = true,
		.summary = "Expected HTTP status of the service.",
		.text = "Expected HTTP status of the service at the address in probe.",
	},
	{
		.name = "probe_text",
		.str = &guest.service.text,
		.reloadable = true,
		.summary = "Text that the service's response must contain.",
		.text = "Text that the first 64 KiB of the HTTP response from the address in "
			"probe must contain.",
	},
	{
		.name = "probe_failures",
		.num = &guest.service.failures,
		.min = 1,
		.max = 1000,
		.fallback = "3",
		.reloadable = true,
		.summary = "Number of consecutive failed service checks after which the monitor "
			   "fails.",
		.text = "A monitor that checks the service (see probe_mode) fails after this many "
			"consecutive failures of probe or monitor_scripts. Until then, the guest "
			"is reported as degraded.",
	},
	{
		.name = "probe_timeout",
		.ms = &guest.service.timeout,
		.max = 600000,
		.fallback = "5s",
		.reloadable = true,
		.summary = "Timeout for each attempt to reach the service.",
		.text = "Timeout for each attempt to reach the service at the address in probe.",
	},
	{
		.name = "monitor_scripts",
		.str = &guest.service.scripts,
		.fallback = "",
		.reloadable = true,
		.summary = "Programs that check the guest's service.",
		.text = "Programs that check the guest's service, separated by spaces; each must "
			"exit with 0. They are run without arguments and without a shell, in the "
			"agent's environment. The start waits until they succeed, and a monitor "
			"with OCF_CHECK_LEVEL=20 runs them again (ocf:heartbeat:VirtualDomain "
			"runs them at every level).",
	},
	{
		.name = "snapshot",
		.path = &guest.snapshot,
		.summary = "Directory for the guest's memory while it is stopped.",
		.text = "Directory in which a stop saves the guest's memory, as NAME.state. The "
			"next start restores the guest from this file and removes the file. If "
			"the restore fails, every start fails until an administrator removes the "
			"file. Under Pacemaker, the restore also fails if the guest has booted "
			"since the save. All nodes must see the same directory, without an older "
			"file of the guest. A start fails on a node where the directory's file system of "
			"/etc/fstab is not mounted. A save that takes more than half of the stop "
			"timeout is aborted, and the guest is shut down. Cannot be used with force_stop.",
	},
	{
		.name = "save_config_on_stop",
		.flag = &guest.save_config,
		.fallback = "false",
		.reloadable = true,
		.summary = "Write the running guest's XML back to config.",
		.text = "Write the running guest's XML, including any changes made at runtime, to "
			"the file in config. This happens before a stop and after a reload. A "
			"file that was modified since the guest's start is not overwritten. A "
			"failure to write is only logged.",
	},
	{
		.name = "sync_config_on_stop",
		.flag = &guest.sync_config,
		.fallback = "false",
		.reloadable = true,
		.summary = "As save_config_on_stop, and copy the file to the other nodes.",
		.text = "Write the running guest's XML to the file in config, as "
			"save_config_on_stop does, and if it has changed copy it to the other "
			"nodes by csync2 -xv. csync2 must be set up for that.",
	},
	{
		.name = "mirrors",
		.str = &guest.mirrors.text,
		.fallback = "",
		.reloadable = true,
		.summary = "Names of the DRBD resources that hold the guest's disks.",
		.text = "Names of the DRBD resources that hold the guest's disks, separated by "
			"spaces. A start promotes them with the same checks as the mirror agent, "
			"and a stop demotes them. During a live migration both nodes are primary, "
			"which requires ringd on both nodes. Each DRBD resource must be a "
			"non-promotable clone with role_by=consumer, and must be started before "
			"the guest. A change takes effect immediately: added resources are "
			"promoted, and removed resources are demoted. If this is empty, the agent "
			"does not change DRBD roles.",
	},
	{
		.name = "volume_group",
		.str = &guest.volume_group,
		.fallback = "",
		.reloadable = true,
		.summary = "Shared LVM volume group that holds the guest's disks.",
		.text = "An LVM volume group on storage that the nodes share. A start activates its "
			"volumes with the tag relevo:vm=UUID, where UUID is the guest's in lower "
			"case, and a stop deactivates them. The stop fails if a volume stays open. "
			"A start is refused if ringd sees the guest on another host. A live "
			"migration needs the libvirt hook that relevo add and relevo join install. "
			"If this is empty, the agent activates no volumes.",
	},
	{
		.name = "firmware_store",
		.path = &guest.firmware_store,
		.reloadable = true,
		.summary =
			"Device or file to which the UEFI variables and TPM state are replicated.",
		.text = "A block device or file of 4 MiB, initially filled with zeroes, that all "
			"nodes can read. Each change of the guest's UEFI variables and TPM state "
			"is copied to this store, and a start restores both. For a DRBD device, "
			"add the DRBD resource to the parameter mirrors. Requires config and a "
			"local QEMU. If this is empty, the files stay on the node that wrote them.",
	},
	{
		.name = "drbdconf",
		.path = &guest.mirrors.config,
		.fallback = "/etc/drbd.conf",
		.scope = OCF_ERR_INSTALLED,
		.summary = "Path of DRBD's configuration file.",
		.text = "Path of DRBD's configuration. Used only with the parameter mirrors.",
	},
	{
		.name = "start_resources",
		.flag = &guest.start_resources,
		.fallback = "false",
		.reloadable = true,
		.summary = "Start the storage pools and networks of the guest first.",
		.text = "Before starting the guest, start the storage pools and networks named in "
			"its XML, if they are defined in libvirt and inactive.",
	},
	{
		.name = "autoset_utilization_cpu",
		.flag = &guest.utilization.cpu,
		.fallback = "true",
		.reloadable = true,
		.summary = "Set the utilization attribute cpu to the guest's vCPUs.",
		.text = "Set the resource's utilization attribute cpu to the number of the guest's "
			"vCPUs: after start, and when a monitor sees that the guest has changed.",
	},
	{
		.name = "autoset_utilization_host_memory",
		.flag = &guest.utilization.host_memory,
		.fallback = "true",
		.reloadable = true,
		.summary = "Set the utilization attribute host_memory to the memory in MiB.",
		.text = "Set the resource's utilization attribute host_memory to the guest's "
			"memory in MiB, at the same times as for autoset_utilization_cpu.",
	},
	{
		.name = "autoset_utilization_hv_memory",
		.flag = &guest.utilization.hv_memory,
		.fallback = "true",
		.reloadable = true,
		.summary = "Set the utilization attribute hv_memory to the memory in MiB.",
		.text = "Set the resource's utilization attribute hv_memory to the guest's memory "
			"in MiB, at the same times as for autoset_utilization_cpu.",
	},
	UNSET(cpu),
	UNSET(host_memory),
	UNSET(hv_memory),
	REFUSED("backingfile", overlay),
	REFUSED("stateless", stateless),
	REFUSED("copyindirs", copies),
	{
		.name = "allow_mem_management",
		.str = &guest.refused.sharing,
		.fallback = "",
		.summary = "Refused: equal shares of the host's memory for all guests.",
		.text = "Refused. ocf:heartbeat:Xen uses it to give all guests equal shares of the "
			"host's memory at each start and stop. Set memory instead, which a reload "
			"can change.",
	},
	{
		.name = "migration_transport",
		.str = &guest.migration.transport,
		.fallback = "",
		.reloadable = true,
		.summary = "How libvirt on the target of a migration is reached.",
		.text = "How libvirt on the target of a migration is reached: ssh, tls, tcp, "
			"libssh, libssh2 or ext. The default is the transport of the URI in "
			"hypervisor, or else tls.",
	},
	{
		.name = "migration_user",
		.str = &guest.migration.user,
		.fallback = "",
		.reloadable = true,
		.summary = "User in the URI of libvirt on the target of a migration.",
	},
	{
		.name = "migration_network_suffix",
		.str = &guest.migration.suffix,
		.fallback = "",
		.reloadable = true,
		.summary = "Suffix of the host names in the migration network.",
		.text = "Suffix of the host names in the migration network. The suffix is "
			"inserted before the first dot of the target's name, in both URIs: with "
			"-mig the node web1.example.org is reached as web1-mig.example.org.",
	},
	{
		.name = "node_ip_attribute",
		.str = &guest.migration.attribute,
		.fallback = "",
		.reloadable = true,
		.summary = "Node attribute with the address for migrations to that node.",
		.text = "Name of a node attribute with the address for migrations to that node. "
			"The address is used in both URIs, and for %n. A node without the "
			"attribute is reached by its name.",
	},
	{
		.name = "migration_address_attribute",
		.str = &guest.migration.data_attribute,
		.fallback = "",
		.reloadable = true,
		.summary = "Node attribute with the preferred address for the guest's memory.",
		.text = "Name of a node attribute with the address to which a migration sends the "
			"guest's memory. Unlike with node_ip_attribute, libvirt on the target is "
			"still reached by the node's name, which its certificate has. If the node "
			"lacks the attribute, or the address does not answer within 2.5 s, the "
			"memory is sent as without this parameter. Ignored if migrateuri or "
			"--migrateuri is set, and with --tunnelled.",
	},
	{
		.name = "remoteuri",
		.str = &guest.migration.remote_uri,
		.fallback = "",
		.reloadable = true,
		.summary = "URI of libvirt on the target, with %n for the target's name.",
		.text = "URI of libvirt on the target of a migration, with %n for the target's "
			"name. By default, the URI is built from hypervisor, migration_transport, "
			"migration_user and migration_network_suffix.",
	},
	{
		.name = "migrateuri",
		.str = &guest.migration.uri,
		.fallback = "",
		.reloadable = true,
		.summary = "URI to which the guest's data is sent, with %n for the target's name.",
		.text = "URI to which a migration sends the guest's data, with %n for the "
			"target's name. libvirt on the target chooses the URI unless this "
			"parameter, migration_network_suffix, migrateport or --migrateuri in "
			"migrate_options is set.",
	},
	{
		.name = "migrateport",
		.num = &guest.migration.port,
		.min = 1,
		.max = 65535,
		.reloadable = true,
		.summary = "Port to which the guest's data is sent.",
		.text = "Port to which a migration sends the guest's data. By default, libvirt on "
			"the target uses a free port from 49152 up. Before a migration, the agent "
			"checks that port 49152 is reachable. The check is skipped if the local "
			"qemu.conf sets the address or ports for incoming migrations "
			"(migration_host, migration_port_min ...), because the target probably "
			"does the same.",
	},
	{
		.name = "migrate_options",
		.str = &guest.migration.options,
		.fallback = "",
		.reloadable = true,
		.summary = "Options of virsh migrate: --p2p --tunnelled ...",
		.text = "Options of virsh migrate, such as --p2p --tunnelled, without quotes. "
			"--offline, --suspend and --dname are refused, because the guest would "
			"then not run on the target under its name. libvirt refuses to migrate a "
			"guest with a disk that it considers not shared, or cached, unless "
			"--unsafe is given. A disk on DRBD is not copied by --copy-storage-all, "
			"because the copy would overwrite the guest's concurrent writes.",
	},
	{
		.name = "migration_speed",
		.num = &guest.migration.speed,
		.max = 1048576,
		.fallback = "0",
		.reloadable = true,
		.summary = "Bandwidth limit of a migration, in MiB per second. 0 means no limit.",
	},
	{
		.name = "migration_downtime",
		.num = &guest.migration.downtime,
		.max = 2000000,
		.fallback = "0",
		.reloadable = true,
		.summary = "Maximum downtime of a live migration, in ms. 0 selects the default.",
		.text = "Maximum downtime of a live migration, in ms. The default is 20, which is raised to qemu's default of 300 if the migration has not converged after three passes.",
	},
	{
		.name = "migration_downtime_max",
		.num = &guest.migration.max_downtime,
		.max = 2000000,
		.reloadable = true,
		.summary = "Upper limit to which the allowed downtime is raised, in ms.",
		.text = "Upper limit to which migration_downtime is raised, in ms. A migration "
			"does not converge if the guest changes its memory faster than the memory "
			"can be sent, so the allowed downtime is doubled repeatedly, up to this "
			"limit. The default is migration_downtime if that is set, and otherwise "
			"2000.",
	},
	{
		.name = "migration_auto_converge",
		.flag = &guest.migration.auto_converge,
		.fallback = "false",
		.reloadable = true,
		.summary = "Throttle the guest if its migration does not converge.",
	},
	{
		.name = "migration_post_copy",
		.flag = &guest.migration.post_copy,
		.fallback = "false",
		.reloadable = true,
		.summary = "Allow post-copy if a migration does not converge.",
		.text = "Allow post-copy: the guest runs on the target before all of its memory "
			"has arrived. Post-copy is the last resort for a migration that does not "
			"converge, and is used only if the remaining memory can be sent in time. "
			"If the network or a node fails meanwhile, the guest is lost. Both hosts "
			"must allow post-copy (sysctl vm.unprivileged_userfaultfd, if qemu does "
			"not run as root).",
	},
	{ 0 },
};

/* Notes a fault of the parameter called `name`. */
static void blame_parameter(
	struct param_fault *fault, const char *name, const char *value, const char *words)
{
	param_blame(fault, param_find(domain_params, name), value, "%s", words);
}

/* True if the name can be in a URI before the '@'. */
static bool is_user(const char *name)
{
	return !name[strcspn(name, "@:/?#% \t")];
}

static bool is_transport(const char *name)
{
	static const char *const names[] = { "", "ssh", "tls", "tcp", "libssh", "libssh2", "ext" };

	for (size_t i = 0; i < ARRAY_SIZE(names); i++)
		if (strcmp(name, names[i]) == 0)
			return true;
	return false;
}

static void check_migration(struct param_fault *fault)
{
	const struct domain_migration *migration = &guest.migration;
	struct domain_migrate_options options;
	const char *bad;
	int r;

	if (!is_transport(migration->transport))
		blame_parameter(fault, "migration_transport", migration->transport,
			"is none of ssh, tls, tcp, libssh, libssh2 and ext");
	if (!is_user(migration->user))
		blame_parameter(fault, "migration_user", migration->user, "cannot be in a URI");
	if (*migration->suffix && !migrate_uri_is_node(migration->suffix))
		blame_parameter(fault, "migration_network_suffix", migration->suffix,
			"cannot be in a node's name");
	if (*migration->suffix && *migration->attribute)
		param_blame_conflict(fault, param_find(domain_params, "node_ip_attribute"),
			migration->attribute, "migration_network_suffix");
	r = domain_migrate_options_parse(migration->options, &options, &bad);
	if (r < 0)
		param_blame(fault, param_find(domain_params, "migrate_options"), migration->options,
			r == -EOPNOTSUPP ? "has '%s', for which this libvirt is too old"
					 : "has '%s', which is not allowed here",
			bad);
}

/* A number alone counts bytes. Somebody who means MiB or KiB would get a guest that cannot run. */
static void check_memory(struct param_fault *fault)
{
	char value[32];

	if (guest.tuning.memory <= 0 || guest.tuning.memory >= MIN_MEMORY)
		return;
	snprintf(value, sizeof(value), "%lld", guest.tuning.memory);
	blame_parameter(fault, "memory", value,
		"is less than 4M, because a number without a unit is in bytes");
	guest.tuning.memory = 0;
}

static void check_volume_group(struct param_fault *fault)
{
	if (!*guest.volume_group || shared_volumes_is_group(guest.volume_group))
		return;
	blame_parameter(
		fault, "volume_group", guest.volume_group, "is not the name of a volume group");
	guest.volume_group = "";
}

/* False for an empty text and for each spelling of "false". */
static bool may_be_true(const char *text)
{
	bool flag = *text;

	return flag && (value_bool(text, &flag) < 0 || flag);
}

static void check_refused(struct param_fault *fault)
{
	static const char words[] = "is refused: use a <transient/> disk in the XML";

	if (*guest.refused.overlay)
		blame_parameter(fault, "backingfile", guest.refused.overlay, words);
	if (may_be_true(guest.refused.stateless))
		blame_parameter(fault, "stateless", guest.refused.stateless, words);
	if (*guest.refused.copies)
		blame_parameter(fault, "copyindirs", guest.refused.copies, words);
	if (may_be_true(guest.refused.sharing))
		blame_parameter(fault, "allow_mem_management", guest.refused.sharing,
			"is refused: set memory of each guest, which a reload changes");
}

/* Applies what parameters of ocf:heartbeat:Xen imply for others. */
static void apply_xen_parameters(void)
{
	const char *file = param_given(param_find(domain_params, "config"));

	if (guest.claim.name && !*guest.claim.name)
		guest.claim.name = NULL;
	if (file && strcmp(file, "xmfile") == 0 &&
		!param_given(param_find(domain_params, "hypervisor")))
		guest.hypervisor = "xen:///";
	if (guest.shutdown_acpi && !*guest.shutdown_mode)
		guest.shutdown_mode = "acpi";
}

/* In domain_params 0 means at once, and -1 not given. */
static void apply_shutdown_timeout(void)
{
	if (guest.shutdown_timeout == 0)
		guest.force_stop = true;
	if (guest.shutdown_timeout < 0)
		guest.shutdown_timeout = 0;
}

void domain_settings_check(struct param_fault *fault)
{
	const struct domain_claim *claim = &guest.claim;

	apply_xen_parameters();
	guest.mirrors.file = claim->config;
	guest.mirrors.store = guest.firmware_store;
	if (!domain_is_claimed(claim))
		blame_parameter(fault, "config", NULL, "is missing, and so are name and uuid");
	if (!domain_is_uri(guest.hypervisor)) {
		blame_parameter(fault, "hypervisor", guest.hypervisor,
			"is not a connection URI such as " HYPERVISOR_KVM_URI);
		guest.hypervisor = param_find(domain_params, "hypervisor")->fallback;
	}
	if (claim->name && !domain_is_name(claim->name))
		blame_parameter(fault, "name", claim->name, "cannot be the name of a guest");
	if (claim->uuid && !domain_is_uuid(claim->uuid))
		blame_parameter(fault, "uuid", claim->uuid, "is not a UUID");
	if (*guest.shutdown_mode && domain_mode_parse(guest.shutdown_mode) < 0)
		blame_parameter(fault, "shutdown_mode", guest.shutdown_mode,
			"is not a list of acpi, agent, initctl, signal and paravirt");
	check_memory(fault);
	if (domain_pinning_fault(guest.tuning.cpus))
		blame_parameter(
			fault, "cpus", guest.tuning.cpus, domain_pinning_fault(guest.tuning.cpus));
	if (guest.snapshot && guest.force_stop)
		param_blame_conflict(
			fault, param_find(domain_params, "snapshot"), guest.snapshot, "force_stop");
	if (domain_service_fault(&guest.service))
		blame_parameter(
			fault, "probe", guest.service.probe, domain_service_fault(&guest.service));
	if (domain_mirrors_parse(&guest.mirrors)) {
		blame_parameter(
			fault, "mirrors", guest.mirrors.text, domain_mirrors_parse(&guest.mirrors));
		guest.mirrors.count = 0;
	}
	if (guest.firmware_store && (!claim->config || !qemu_is_here(guest.hypervisor)))
		blame_parameter(fault, "firmware_store", guest.firmware_store,
			"needs the parameter config, and qemu on this node");
	check_volume_group(fault);
	check_migration(fault);
	check_refused(fault);
	apply_shutdown_timeout();
}
