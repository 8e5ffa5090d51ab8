# SPDX-License-Identifier: GPL-2.0-or-later
# packages: this tree's packages, and those of an older commit, for the suites that install them.

PACKAGES=(relevo relevo-libvirt relevo-ringd)
HERE=$TESTS/..
VERSION=$(sed -n 's/^VERSION := //p' "$HERE/Makefile")

# The build runs its tests only if asked to.
make_packages() { # FOLDER [tested]
	local options
	options="noautodbgsym parallel=$(nproc)"
	[ "${2-}" = tested ] || options+=" nocheck"
	"$HERE/packaging/dist" "$VERSION" "$1"
	DEB_BUILD_OPTIONS=$options "$HERE/packaging/deb" "$1/relevo-$VERSION.tar.xz" "$1/deb" >&2
}

# The packages of a released commit, by its own rules.
make_released_packages() { # COMMIT FOLDER
	mkdir -p "$2/source"
	git -C "$HERE" archive "$1" | tar -x -C "$2/source"
	HERE=$2/source VERSION=$(sed -n 's/^VERSION := //p' "$2/source/Makefile") make_packages "$2"
}

package() { # NAME FOLDER
	local folder=$2/deb
	[ "$1" != relevo-agents ] || folder+=/agents
	echo "$folder/$1_${VERSION}_$(dpkg --print-architecture).deb"
}

packages() { # FOLDER
	for name in "${PACKAGES[@]}"; do
		package "$name" "$1"
	done
}

# What a commit from before there were packages installs, in packages as in this tree's FOLDER.
make_older_packages() { # COMMIT FOLDER OLDER-FOLDER
	local name tree=$3/tree
	mkdir -p "$3/source" "$3/deb"
	git -C "$HERE" archive "$1" | tar -x -C "$3/source"
	env -u MAKEFLAGS make -C "$3/source" "${JOBS--j2}" CFLAGS=-O0 programs >"$3/log" 2>&1
	make -C "$3/source" CFLAGS=-O0 DESTDIR="$tree" install >>"$3/log"
	for name in "${PACKAGES[@]}"; do
		mkdir "$3/$name"
		dpkg-deb --control "$(package "$name" "$2")" "$3/$name/DEBIAN"
		rm "$3/$name/DEBIAN/md5sums"
		sed -i "s/\b$VERSION\b/0.0.1/" "$3/$name/DEBIAN/control"
		"$HERE/packaging/files" "$tree" "$name" | tar -c -C "$tree" -T - | tar -x -C "$3/$name"
		dpkg-deb --root-owner-group -b "$3/$name" "$(package "$name" "$3")" >>"$3/log"
	done
}

# A node has its own /usr from here on, and dpkg does not index all manual pages after each package.
WRITABLE_USR='mkdir -p /run/usr/upper /run/usr/work &&
	mount -t overlay -o lowerdir=/usr,upperdir=/run/usr/upper,workdir=/run/usr/work overlay /usr &&
	printf "no-triggers\nforce-unsafe-io\n" >/etc/dpkg/dpkg.cfg.d/quick'
