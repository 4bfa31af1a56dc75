#!/bin/sh
# Makes a base for deploy/Dockerfile without an image registry: a minimal Debian, with the given Node.js and its npm.
# Usage, as root:  make-base.sh DIRECTORY/bin/node IMAGE
set -eu

node=$(realpath -e "$1")
runtime=${node%/bin/node}
if [ "$runtime" = /usr ] || [ ! -d "$runtime/lib/node_modules/npm" ]; then
  echo "error: $1 must be the bin/node of a directory that holds only Node.js, its libraries and npm" >&2
  exit 2
fi

root=$(mktemp -d)
trap 'rm -rf --one-file-system "$root"' EXIT
chmod 755 "$root"
# --foreign only unpacks the essential packages, which is enough, and mounts nothing.
debootstrap --foreign --variant=minbase --include=libatomic1 bookworm "$root"
for library in libstdc++6 libatomic1; do
  dpkg-deb --extract "$root/var/cache/apt/archives/$library"_*.deb "$root"
done
# Inside a container, debootstrap makes proc a link.
rm -rf "${root:?}/proc" "$root/debootstrap" "$root/var/cache/apt" "$root/var/lib/apt"
mkdir -p "$root/proc" "$root/usr/local"
cp "$root/usr/share/base-passwd/passwd.master" "$root/etc/passwd"
cp "$root/usr/share/base-passwd/group.master" "$root/etc/group"
cp -a "$runtime/bin" "$runtime/lib" "$root/usr/local"
tar -C "$root" -c . | podman import --change 'ENV PATH=/usr/local/bin:/usr/bin:/bin' - "$2"
