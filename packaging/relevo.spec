# SPDX-License-Identifier: GPL-2.0-or-later
# For Fedora, RHEL and SUSE. `make rpm` builds it; the version is put in by `make dist`.
%{!?_unitdir:%global _unitdir %{_prefix}/lib/systemd/system}
%global places sbin=%{_sbindir} libexec=%{_libexecdir}/relevo man=%{_mandir}

Name: relevo
Version: 0
Release: 1%{?dist}
Summary: Cluster agents for virtual machines at two sites
License: GPL-2.0-or-later
Source0: %{name}-%{version}.tar.xz

BuildRequires: binutils
BuildRequires: gcc
BuildRequires: make
BuildRequires: pkgconfig(hwloc)
BuildRequires: pkgconfig(jansson)
BuildRequires: pkgconfig(libcmap)
BuildRequires: pkgconfig(libcpg)
BuildRequires: pkgconfig(libfreeipmi)
BuildRequires: pkgconfig(libmnl)
BuildRequires: pkgconfig(libqb)
BuildRequires: pkgconfig(libquorum)
BuildRequires: pkgconfig(libvirt)
BuildRequires: pkgconfig(libvotequorum)
BuildRequires: pkgconfig(libxml-2.0)
BuildRequires: pkgconfig(nettle)
BuildRequires: systemd-rpm-macros
Recommends: pacemaker
Recommends: relevo-libvirt = %{version}-%{release}
Suggests: curl
Suggests: drbd-utils
Suggests: haproxy
Suggests: relevo-ringd = %{version}-%{release}
Suggests: sbd
%{?systemd_requires}

%description
Resource and fence agents, and a handler for DRBD, with which pacemaker
or heartbeat runs virtual machines on a mirror at two sites, behind a virtual
IP and a load balancer. They take the parameters of IPaddr2, VirtualDomain,
linbit:drbd, fence_ipmilan and others, and replace them one by one.

%package libvirt
Summary: Cluster agents for virtual machines at two sites: guests
Requires: relevo = %{version}-%{release}
Recommends: lvm2
Recommends: openssh-clients
Recommends: qemu-img
Recommends: swtpm-tools
Recommends: virt-install

%description libvirt
What relevo needs to start, stop, move, fence and back up the guests of
libvirt. Nodes without guests work without it.

%package ringd
Summary: Cluster agents for virtual machines at two sites: fencing of guests
Requires: relevo-libvirt = %{version}-%{release}
%{?systemd_requires}

%description ringd
ringd runs on each host of a corosync ring that has guests. It fences them for
fence_ring, and for fence_xvm in the guests, wherever they run. Live moves of
guests on mirrors need it, too.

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
mkdir examples
cp -r $(cat packaging/debian/relevo.examples) examples
rm -r docs/examples
# Renamed pages keep their former names as links.
while read -r page link; do
	ln -s "$(basename "$page")" "docs/$(basename "$link")"
done <packaging/debian/relevo.links
for package in relevo relevo-libvirt relevo-ringd; do
	# The manual's pages are compressed later.
	packaging/files %{buildroot} $package %{_libexecdir}/relevo | sed 's|^|/|; s|^%{_mandir}/.*|&*|' >$package.files
done

%post
%{?systemd_post:%systemd_post relevo-metrics.socket relevo-quorumd.service relevo-notify.timer relevo-verify.timer}

%preun
%{?systemd_preun:%systemd_preun relevo-metrics.socket relevo-quorumd.service relevo-notify.timer relevo-verify.timer}

%postun
%{?systemd_postun_with_restart:%systemd_postun_with_restart relevo-metrics.socket relevo-quorumd.service}

%post ringd
%{?systemd_post:%systemd_post ringd.service}

%preun ringd
%{?systemd_preun:%systemd_preun ringd.service}

%postun ringd
%{?systemd_postun_with_restart:%systemd_postun_with_restart ringd.service}

%files -f relevo.files
%license LICENSE
%doc README.md CHANGES.md docs examples
%dir %{_prefix}/lib/ocf/resource.d/relevo
%dir %{_libexecdir}/relevo
%dir %{_datadir}/relevo
%dir %{_unitdir}/pacemaker.service.d
%dir %{_unitdir}/pacemaker_remote.service.d

%files libvirt -f relevo-libvirt.files

%files ringd -f relevo-ringd.files
