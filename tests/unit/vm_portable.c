// SPDX-License-Identifier: GPL-2.0-or-later
/* Which definitions tie a VM to its hosts. */
#include "guest/vm_portable.h"

#include <stdio.h>
#include <string.h>

#include "base/cleanup.h"
#include "base/xml.h"
#include "tap.h"

#define DEVICES(text) "<devices>" text "</devices>"

static const char *const portable[] = {
	"<name/><uuid/><metadata><any/></metadata><memory/><currentMemory/><os/><features/><cpu/>"
	"<vcpu placement='static'/><clock/><on_crash/><pm/><resource/><seclabel/>",
	"<cputune><shares/></cputune><numatune><memory placement='auto'/></numatune>",
	DEVICES("<emulator/><disk/><controller/><interface/><input type='tablet'/><sound/><video/>"
		"<audio type='spice'/><watchdog/><memballoon/><redirdev type='spicevmc'/>"),
	DEVICES("<serial type='pty'/><console/><channel type='unix'/>"
		"<channel type='unix'><source mode='bind' path='/run/agent'/></channel>"),
	DEVICES("<graphics type='vnc' listen='0.0.0.0'><listen address='0.0.0.0'/></graphics>"
		"<graphics type='spice' listen='127.0.0.1'><gl enable='no'/></graphics>"),
	DEVICES("<rng><backend model='random'>/dev/urandom</backend></rng>"
		"<tpm><backend type='emulator'/></tpm><memory model='dimm'/>"),
};

static const char *const bound[] = {
	"<vcpu cpuset='4-7'/>",
	"<cputune><vcpupin vcpu='0' cpuset='46'/></cputune>",
	"<numatune><memory nodeset='1'/></numatune>",
	"<q:commandline xmlns:q='http://libvirt.org/schemas/domain/qemu/1.0'/>",
	DEVICES("<graphics type='vnc' listen='192.0.2.1'/>"),
	DEVICES("<graphics type='vnc'><listen address='2001:db8::1'/></graphics>"),
	DEVICES("<memory model='nvdimm'/>"),
	DEVICES("<serial type='dev'/>"),
	DEVICES("<channel type='unix'><source mode='connect'/></channel>"),
	DEVICES("<input type='evdev'><source dev='/dev/input/event1'/></input>"),
	DEVICES("<tpm><backend type='passthrough'/></tpm>"),
	DEVICES("<hostdev/>"),
	DEVICES("<unheard-of/>"),
};

static bool is_portable(const char *content)
{
	char text[1024];
	xmlDoc *document;
	bool result;

	snprintf(text, sizeof(text), "<domain>%s</domain>", content);
	document = xml_read_bare(text, strlen(text));
	result = vm_is_portable(xmlDocGetRootElement(document));
	xmlFreeDoc(document);
	return result;
}

int main(void)
{
	for (size_t i = 0; i < ARRAY_SIZE(portable); i++)
		ok(is_portable(portable[i]), "portable: %s", portable[i]);
	for (size_t i = 0; i < ARRAY_SIZE(bound); i++)
		ok(!is_portable(bound[i]), "bound: %s", bound[i]);
	return done();
}
