# SPDX-License-Identifier: GPL-2.0-or-later
# For Fedora, RHEL and SUSE. `make rpm` builds it; the version is put in by `make dist`.
%{!?_unitdir:%global _unitdir %{_prefix}/lib/systemd/system}
%global places sbin=%{_sbindir} libexec=%{_libexecdir}/relevo man=%{_mandir}
# The first line of each package's script before a removal. $1 is 0 unless it is an upgrade.
%global check_removal [ "$1" != 0 ] || [ ! -x %{_libexecdir}/relevo/check-removal ] || %{_libexecdir}/relevo/check-removal
# rpmbuild --with check runs the tests. They need bats, which RHEL has only in EPEL.
%bcond_with check

Name: relevo
Version: 0
Release: 1%{?dist}
Summary: High availability for virtual machines at two sites
License: GPL-2.0-or-later
Source0: %{name}-%{version}.tar.xz

BuildRequires: binutils
BuildRequires: gcc
BuildRequires: make
BuildRequires: pkgconfig(hwloc)
BuildRequires: pkgconfig(jansson)
BuildRequires: pkgconfig(libcmap)
BuildRequires: pkgconfig(libcpg)
BuildRequires: pkgconfig(libcurl)
BuildRequires: pkgconfig(libfreeipmi)
BuildRequires: pkgconfig(libmnl)
BuildRequires: pkgconfig(libqb)
BuildRequires: pkgconfig(libquorum)
BuildRequires: pkgconfig(libvirt)
BuildRequires: pkgconfig(libvotequorum)
BuildRequires: pkgconfig(libxml-2.0)
BuildRequires: pkgconfig(nettle)
BuildRequires: systemd-rpm-macros
%if %{with check}
BuildRequires: bats
BuildRequires: diffutils
BuildRequires: python3
BuildRequires: /usr/bin/groff
BuildRequires: /usr/bin/script
BuildRequires: /usr/bin/xmllint
%endif
Recommends: pacemaker
Recommends: relevo-libvirt = %{version}-%{release}
Suggests: curl
Suggests: drbd-utils
Suggests: haproxy
Suggests: relevo-ringd = %{version}-%{release}
Suggests: sbd
%{?systemd_requires}

%description
relevo provides high availability for KVM and Xen virtual machines on two
servers without shared storage. DRBD replicates the disks. When a server
fails, Pacemaker fences it (STONITH) and restarts its VMs on the other one.

This package contains the relevo command for cluster setup, rolling upgrades
and failover tests, a DRBD fence-peer handler, and resource and fence agents
for Pacemaker or Heartbeat. The agents are drop-in replacements for IPaddr2,
VirtualDomain, ocf:linbit:drbd, fence_ipmilan and others.

%package agents
Summary: High availability for virtual machines: agents only
Conflicts: relevo
Recommends: pacemaker
Suggests: drbd-utils
Suggests: haproxy
Suggests: relevo-libvirt = %{version}-%{release}
Suggests: relevo-ringd = %{version}-%{release}
Suggests: sbd
%{?systemd_requires}

%description agents
relevo provides high availability for KVM and Xen virtual machines with
Pacemaker and DRBD.

This package contains the resource agents, the fence agents and the DRBD
fence-peer handler, for a cluster that is configured by hand. It is an
alternative to the package relevo, which also has the relevo command.

%package libvirt
Summary: High availability for virtual machines: libvirt support
Requires: (relevo = %{version}-%{release} or relevo-agents = %{version}-%{release})
Recommends: lvm2
Recommends: openssh-clients
Recommends: qemu-img
Recommends: swtpm-tools
Recommends: virt-install
Suggests: libnbd
Suggests: restic

%description libvirt
relevo provides high availability for KVM and Xen virtual machines with
Pacemaker and DRBD.

This package contains the helpers that start, stop, live-migrate, fence and
back up VMs through libvirt. Install it on every node that runs VMs. A quorum
node does not need it.

%package ringd
Summary: High availability for virtual machines: VM fencing daemon
Requires: relevo-libvirt = %{version}-%{release}
%{?systemd_requires}

%description ringd
relevo provides high availability for KVM and Xen virtual machines with
Pacemaker and DRBD.

This package contains ringd, which runs on every Corosync node that hosts VMs.
It fences a VM on whichever host runs it, for fence_ring and for fence_xvm in
the guests. It also coordinates DRBD's dual-primary phase, and is therefore
required for the live migration of VMs on DRBD.

%prep
%setup -q

%build
%{?set_build_flags}
export CFLAGS="${CFLAGS:-%{optflags}}" LDFLAGS="${LDFLAGS:-%{?build_ldflags}}"
make %{?_smp_mflags} programs %{places}

%install
%{?set_build_flags}
export CFLAGS="${CFLAGS:-%{optflags}}" LDFLAGS="${LDFLAGS:-%{?build_ldflags}}"
make install DESTDIR=%{buildroot} %{places}
make install-agents DESTDIR=build/agents-only %{places}
# For Debian's initramfs. dracut assembles only the arrays that the root file system needs.
rm -r %{buildroot}%{_datadir}/initramfs-tools build/agents-only%{_datadir}/initramfs-tools
mkdir examples
cp -r $(cat packaging/debian/relevo.examples) examples
rm -r docs/examples
# Renamed pages keep their former names as links.
while read -r page link; do
	ln -s "$(basename "$page")" "docs/$(basename "$link")"
done <packaging/debian/relevo.links
# The manual's pages are compressed later.
list_files() { packaging/files "$1" "$2" %{_libexecdir}/relevo | sed 's|^|/|; s|^%{_mandir}/.*|&*|'; }
for package in relevo relevo-libvirt relevo-ringd; do
	list_files %{buildroot} $package >$package.files
done
list_files build/agents-only relevo >relevo-agents.files

%check
%if %{with check}
%{?set_build_flags}
export CFLAGS="${CFLAGS:-%{optflags}}" LDFLAGS="${LDFLAGS:-%{?build_ldflags}}"
make %{?_smp_mflags} check-unprivileged %{places}
%endif

%post
%{?systemd_post:%systemd_post relevo-metrics.socket relevo-health.timer relevo-notify.timer relevo-verify.timer}
%{_libexecdir}/relevo/watchdog-host upgrade || :
# In a swap with the other package, the preset would disable these units.
[ ! -d %{_datadir}/licenses/relevo-agents ] || exit 0
%{?systemd_post:%systemd_post relevo-quorumd.service relevo-tiebreak.service}

%preun
%{check_removal} relevo || exit 1
%{?systemd_preun:%systemd_preun relevo-metrics.socket relevo-health.timer relevo-notify.timer relevo-verify.timer}
# In a swap, the other package is installed first, and these units are now its own.
[ ! -d %{_datadir}/licenses/relevo-agents ] || exit 0
%{?systemd_preun:%systemd_preun relevo-quorumd.service relevo-tiebreak.service}

%postun
%{?systemd_postun_with_restart:%systemd_postun_with_restart relevo-metrics.socket relevo-quorumd.service relevo-tiebreak.service}
[ -e %{_libexecdir}/relevo/shared-volumes ] ||
	grep -ls '^# Written by relevo: ' /etc/libvirt/hooks/*.d/relevo | xargs -r rm -f

%post agents
%{_libexecdir}/relevo/watchdog-host upgrade || :
[ ! -e %{_sbindir}/relevo ] || exit 0
%{?systemd_post:%systemd_post relevo-quorumd.service relevo-tiebreak.service}

%preun agents
%{check_removal} relevo-agents || exit 1
[ ! -e %{_sbindir}/relevo ] || exit 0
%{?systemd_preun:%systemd_preun relevo-quorumd.service relevo-tiebreak.service}

%postun agents
%{?systemd_postun_with_restart:%systemd_postun_with_restart relevo-quorumd.service relevo-tiebreak.service}

%preun libvirt
%{check_removal} relevo-libvirt || exit 1

%post ringd
%{?systemd_post:%systemd_post ringd.service}

%preun ringd
%{check_removal} relevo-ringd || exit 1
%{?systemd_preun:%systemd_preun ringd.service}

%postun ringd
%{?systemd_postun_with_restart:%systemd_postun_with_restart ringd.service}

%files -f relevo.files
%license LICENSE
%doc README.md CHANGES.md docs examples
%dir %{_prefix}/lib/ocf/resource.d/relevo
%dir %{_libexecdir}/relevo
%dir %{_datadir}/relevo
%dir %{_unitdir}/corosync-qdevice.service.d
%dir %{_unitdir}/pacemaker.service.d
%dir %{_unitdir}/pacemaker_remote.service.d

%files agents -f relevo-agents.files
%license LICENSE
%doc README.md CHANGES.md docs examples
%dir %{_prefix}/lib/ocf/resource.d/relevo
%dir %{_libexecdir}/relevo
%dir %{_unitdir}/corosync-qdevice.service.d
%dir %{_unitdir}/pacemaker.service.d
%dir %{_unitdir}/pacemaker_remote.service.d

%files libvirt -f relevo-libvirt.files

%files ringd -f relevo-ringd.files
