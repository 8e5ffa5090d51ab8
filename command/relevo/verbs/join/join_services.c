// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * join_ground: what a site needs to run guests, and to take them live from the other one: libvirt's
 * certificates and ringd. A host that comes back empty gets all files of the one that lives.
 */
#include "verbs/join/join_services.h"

#include <stdbool.h>

#include "base/cleanup.h"
#include "remote/plan.h"
#include "remote/watchdog_plan.h"
#include "verbs/join/join_context.h"

#define PKI "/etc/pki/libvirt"

/* One certificate for all sites, by all names that they are called by. */
static void plan_certificate(struct join *join)
{
	const char *names = "", *list = "";
	struct plan_step *step;

	for (int i = 0; i < join->count; i++) {
		const struct join_host *host = &join->host[i];
		const char *const each[] = { host->name, host->uname, host->canonical };

		for (size_t j = 0; j < ARRAY_SIZE(each) && host->is_site; j++) {
			names = plan_text(&join->plan, "%s %s", names, each[j]);
			list = plan_text(
				&join->plan, "%s%sDNS:%s", list, *list ? "," : "", each[j]);
		}
	}
	step = plan_type(&join->plan, join->self,
		"cd /etc/pki 2>/dev/null || { mkdir /etc/pki; cd /etc/pki; }\n"
		"mkdir -p CA/private libvirt/private\nchmod 700 CA/private\n"
		"key=/root/cakey.pem\n[ -e $key ] || key=CA/private/cakey.pem\n"
		"[ -e CA/cacert.pem ] || openssl req -x509 -newkey rsa:3072 -nodes -days 3650 "
		"-subj /CN=sites-ca -keyout $key -out CA/cacert.pem\n"
		"[ -e $key ] || {\n"
		"echo 'the key of its authority is not here, as /etc/pki/CA/private/cakey.pem' >&2; exit 1; }\n"
		"openssl req -x509 -newkey rsa:3072 -nodes -days 3650 -subj /CN=sites "
		"-CA CA/cacert.pem -CAkey $key -extensions usr_cert -addext subjectAltName=%s "
		"-keyout libvirt/private/serverkey.pem -out libvirt/servercert.pem\n"
		"cp libvirt/servercert.pem libvirt/clientcert.pem\n"
		"cp libvirt/private/serverkey.pem libvirt/private/clientkey.pem\n"
		"! systemctl is-active --quiet libvirtd || systemctl restart libvirtd",
		list);
	step->title = "libvirt gets a certificate for live migrations";
	step->done = plan_text(&join->plan,
		"for name in%s; do openssl x509 -in " PKI
		"/clientcert.pem -noout -checkhost $name | "
		"grep -q 'does match' || exit 1; done; [ -e " PKI "/private/clientkey.pem ]",
		names);
}

/* Files of the guests that lie beside the mirrors: the seed of a first boot, a UEFI's variables. */
static const char guest_files[] =
	"grep -ohsE \"/var/lib/libvirt/[^'\\\"<]*\" /etc/relevo/*.xml | sort -u | "
	"while read -r file; do [ ! -f \"$file\" ] || echo \"$file\"; done | "
	"tar --create --file=- --absolute-names --files-from=-";

static void plan_copies(struct join *join)
{
	struct plan *plan = &join->plan;

	for (int i = 0; i < join->count; i++) {
		const char *name = join->host[i].name;

		if (!join->host[i].is_site || &join->host[i] == join->here)
			continue;
		plan_type(plan, name, "mkdir -p /etc/pki");
		plan_type(plan, join->self, "scp -rpq /etc/pki/CA " PKI " %s:/etc/pki/", name);
		if (!join->lacks_files || &join->host[i] != join->there)
			continue;
		plan_type(plan, join->self,
			"scp -rpq $(ls -d /etc/relevo /etc/drbd.d /etc/drbd.conf /etc/pacemaker "
			"2>/dev/null) %s:/etc/\n"
			"%s | ssh %s tar --extract --file=- --absolute-names --skip-old-files",
			name, guest_files, name)
			->title =
			plan_text(plan, "%s gets the files of the mirrors and guests", name);
	}
}

/* A host that comes into a cluster whose hosts are ended by sbd: it has it as the one here. */
static void plan_same_sbd(struct join *join)
{
	for (int i = 0; i < join->count; i++) {
		const char *name = join->host[i].name;

		if (!join_needs_sbd(join, &join->host[i]))
			continue;
		plan_type(&join->plan, join->self,
			"for file in /etc/default/sbd /etc/sysconfig/sbd; do "
			"[ ! -e $file ] || scp -pq $file %s:$file; done",
			name);
		watchdog_plan_names(&join->plan, name);
		plan_type(&join->plan, name, WATCHDOG_HOST " enable")->waits = true;
	}
}

/* Before the ring starts: sbd begins and ends with corosync. */
static void plan_sbd(struct join *join)
{
	struct plan *plan = &join->plan;
	const char *disks = plan_word(plan, join_options.disk);

	plan_type(plan, join->self, "fence_pill -d %s create", disks)->done =
		plan_text(plan, "fence_pill -d %s dump", disks);
	plan_type(plan, join->there->name,
		"fence_pill -d %s dump >/dev/null 2>&1 || {\n"
		"echo 'it has another disk there, or none (/dev/disk/by-id has names that hold on both)' >&2; exit 1; }",
		disks)
		->title = "both sites see the same disks";
	watchdog_plan_names(plan, join_names(join, JOIN_SITES));
	plan_type(plan, join_names(join, JOIN_SITES),
		"printf 'SBD_DEVICE=\"%%s\"\\nSBD_DELAY_START=yes\\n' \"$(echo %s | tr , ';')\" "
		">>/etc/default/sbd\n" WATCHDOG_HOST " enable",
		disks)
		->done = "grep -q '^SBD_DEVICE=.*/' /etc/default/sbd && "
			 "systemctl is-enabled --quiet sbd";
}

/* Each host may have to fence any other one. */
static void plan_passwords(struct join *join)
{
	for (int i = 0; i < join->count; i++) {
		const char *name = join->host[i].name;

		if (!join->host[i].in_ring || &join->host[i] == join->here)
			continue;
		plan_type(&join->plan, name, "mkdir -p /etc/relevo");
		plan_type(&join->plan, join->self,
			"for file in /etc/relevo/bmc-*; do [ ! -e $file ] || scp -pq $file "
			"%s:/etc/relevo/; done",
			name);
	}
}

void join_plan_services(struct join *join)
{
	struct plan *plan = &join->plan;
	const char *sites = join_names(join, JOIN_SITES);
	struct plan_step *step;

	if (join_options.disk)
		plan_sbd(join);
	else if (!join->watchdog.is_chosen)
		plan_same_sbd(join);
	plan_passwords(join);
	plan_certificate(join);
	plan_copies(join);
	step = plan_type(plan, sites,
		"systemctl enable --quiet libvirtd-tls.socket\n"
		"systemctl stop libvirtd.socket libvirtd\n"
		"systemctl start libvirtd-tls.socket libvirtd");
	step->done = "systemctl is-active --quiet libvirtd-tls.socket";
	if (join->there->is_site && join->there->is_new) /* it may have had another certificate */
		plan_type(plan, join->there->name,
			"timeout 60 virsh -c qemu+tls://%s/system hostname >/dev/null || systemctl restart libvirtd",
			join->there->name);
	plan_type(plan, sites,
		"for host in %s; do timeout 60 virsh -c qemu+tls://$host/system hostname >/dev/null || {\n"
		"echo \"libvirt on $host does not answer: is TCP port 16514 open, and are the clocks "
		"right?\" >&2; exit 1; }; done",
		sites);
	plan_type(plan, sites,
		"mkdir -p /etc/relevo\n"
		"[ -e /etc/relevo/ringd.conf ] || echo multicast=false >/etc/relevo/ringd.conf\n"
		"modprobe --quiet drbd || :\nsystemctl enable --quiet --now ringd");
}
