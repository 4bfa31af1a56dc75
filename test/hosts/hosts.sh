#!/bin/bash
# Debian hosts with the real systemd as process 1, and an operator's machine, in namespaces of their own. No machine has
# a route to the outside. Needs root, debootstrap, util-linux, iproute2 and a mounted cgroup2.
#
#   export HOSTS=/some/empty/folder
#   hosts.sh run COUNT        boots node1 to nodeCOUNT, prints "ready", and removes everything when its input ends
#   hosts.sh on NAME SCRIPT   runs a script as root on a host, or on `operator`
#   hosts.sh cut NAME         a loss of power
#   hosts.sh wipe NAME        a loss of power and of the disk
#   hosts.sh boot NAME        switches a host on again, and waits for SSH
#
# $HOSTS/meminfo, if it exists, is /proc/meminfo there. $HOSTS/share is /share on every machine. The operator reaches ubuntu@nodeN.example and root@nodeN.example over SSH.
set -eu
: "${HOSTS:?set HOSTS to a folder}"
self=$(readlink -f "$0")
packages=systemd,systemd-sysv,dbus,openssh-server,sudo,libatomic1,iproute2,procps,curl,haproxy,caddy,tcpdump
# Later runs reuse this, because debootstrap takes a minute or more.
debian=${DEBIAN:-${TMPDIR:-/tmp}/kvorum-ci-debian-$(cksum <<< "$packages" | cut -d ' ' -f 1)}
export DEBIAN=$debian
id=kv$(cksum <<< "$HOSTS" | cut -c 1-6)
export CGROUPS=${CGROUPS:-$(findmnt -n -t cgroup2 -o TARGET | head -n 1)$(sed -n 's/^0:://p' /proc/self/cgroup)/$id}

install_debian() {
  [ ! -e "$debian/.complete" ] || return 0
  rm -rf --one-file-system "$debian"
  # The mounts of an interrupted debootstrap end with its namespace.
  unshare --mount debootstrap --variant=minbase --include=$packages bookworm "$debian" >&2
  # Inside a container, debootstrap makes proc a link.
  [ ! -L "$debian/proc" ] || { rm "$debian/proc" && mkdir "$debian/proc"; }
  touch "$debian/.complete"
}

# Fills the layer that all machines share. Sudo has the strictest umask, and, as on Red Hat, does not search /usr/local/bin.
configure() {
  mkdir -p "$HOSTS"/common/{upper,work,root}
  mount -t overlay overlay -o "lowerdir=$debian,upperdir=$HOSTS/common/upper,workdir=$HOSTS/common/work" "$HOSTS/common/root"
  chroot "$HOSTS/common/root" /bin/sh -e << 'END'
PATH=/usr/sbin:/usr/bin
useradd --create-home --password '*' ubuntu
printf '%s\n' 'Defaults umask=0077, secure_path=/usr/sbin:/usr/bin' 'ubuntu ALL=(ALL) NOPASSWD:ALL' > /etc/sudoers.d/ubuntu
mkdir -p /share /root/.ssh /home/ubuntu/.ssh /etc/systemd/system.conf.d /etc/systemd/system/ssh.service.d
printf '[Service]\nUMask=0077\n' > /etc/systemd/system/ssh.service.d/umask.conf
printf '[Manager]\nDefaultEnvironment=AWS_EC2_METADATA_DISABLED=true\n' > /etc/systemd/system.conf.d/aws.conf
ssh-keygen -q -t ed25519 -N '' -f /root/.ssh/id_ed25519
tee /root/.ssh/authorized_keys < /root/.ssh/id_ed25519.pub > /home/ubuntu/.ssh/authorized_keys
echo "* $(cat /etc/ssh/ssh_host_ed25519_key.pub)" > /etc/ssh/ssh_known_hosts
printf 'BatchMode yes\nKexAlgorithms curve25519-sha256\n' > /root/.ssh/config
printf '127.0.0.1 localhost\n10.77.0.100 operator\n' > /etc/hosts
for n in $(seq 9); do echo "10.77.0.$n node$n.example node$n"; done >> /etc/hosts
: > /etc/resolv.conf
rm /etc/systemd/system/multi-user.target.wants/caddy.service
: > /etc/machine-id
rm -f /etc/hostname /var/lib/dbus/machine-id
for unit in console-getty.service getty@.service haproxy.service e2scrub_reap.service \
  apt-daily.timer apt-daily-upgrade.timer fstrim.timer e2scrub_all.timer; do
  ln -s /dev/null "/etc/systemd/system/$unit"
done
END
}

switch_on() {
  mkdir -p "$HOSTS/$1"/{upper,work,root} "$CGROUPS/$1"
  [ "$1" = operator ] || ip -n "$id-operator" link set "$1" up
  setsid "$self" power "$1" < /dev/null >> "$HOSTS/$1/boot.log" 2>&1 &
}

await_ssh() {
  for _ in $(seq 240); do
    if "$self" on operator "ssh $1.example true" < /dev/null 2> /dev/null; then return; fi
    sleep 0.5
  done
  echo "error: $1 did not boot: $(cat "$HOSTS/operator/boot.log" "$HOSTS/$1/boot.log")" >&2
  exit 1
}

# The link goes down first, so that no peer or client is notified.
cut_power() {
  [ "$1" = operator ] || ip -n "$id-operator" link set "$1" down
  echo 1 > "$CGROUPS/$1/cgroup.kill"
  while grep -q 'populated 1' "$CGROUPS/$1/cgroup.events"; do sleep 0.1; done
  find "$CGROUPS/$1" -depth -type d -delete
  # Another process may get the number.
  rm -f "$HOSTS/$1/pid"
}

remove_all() {
  # The shell reports each killed machine, and its reader may be gone.
  trap '' PIPE
  for name in "${hosts[@]}" operator; do
    [ ! -d "$CGROUPS/$name" ] || cut_power "$name"
    ip netns delete "$id-$name" || true
    rm -rf "${HOSTS:?}/$name"
  done
  [ ! -d "$CGROUPS" ] || rmdir "$CGROUPS"
  rm -rf "${HOSTS:?}"/{common,share}
}

case $1 in
  (run)
    mapfile -t hosts < <(seq -f node%g "$2")
    install_debian
    trap remove_all EXIT
    mkdir -p "$HOSTS/share"
    unshare --mount "$self" configure
    ip netns add "$id-operator"
    ip -n "$id-operator" -batch - <<< $'link set lo up\nlink add name br0 up type bridge\naddress add 10.77.0.100/24 dev br0'
    for name in "${hosts[@]}"; do
      ip netns add "$id-$name"
      ip -n "$id-operator" link add name "$name" master br0 type veth peer name eth0 netns "$id-$name"
      ip -n "$id-$name" -batch - <<< $'link set lo up\nlink set eth0 up\n'"address add 10.77.0.${name#node}/24 dev eth0"
    done
    for name in operator "${hosts[@]}"; do switch_on "$name"; done
    for name in "${hosts[@]}"; do await_ssh "$name"; done
    echo ready
    read -r || true ;;
  (configure) configure ;;
  (boot) switch_on "$2"; await_ssh "$2" ;;
  (cut) cut_power "$2" ;;
  (wipe) cut_power "$2"; rm -rf "${HOSTS:?}/$2" ;;
  (on)
    exec nsenter --target "$(cat "$HOSTS/$2/pid")" --mount --uts --ipc --net --pid --root --wd \
      env -i HOME=/root PATH=/usr/local/bin:/usr/sbin:/usr/bin sh -ec "cd; $3" ;;
  (power)
    echo $$ > "$CGROUPS/$2/cgroup.procs"
    exec nsenter --net="/run/netns/$id-$2" unshare --mount --pid --uts --ipc --cgroup --fork --kill-child "$self" init "$2" ;;
  (init)
    name=$2 at=$HOSTS/$2
    read -r pid _ < /proc/self/stat
    mount -t overlay overlay -o "lowerdir=$HOSTS/common/upper:$debian,upperdir=$at/upper,workdir=$at/work" "$at/root"
    cd "$at/root"
    hostname "$name"
    mount -t proc proc proc
    # Read-only, so that systemd changes no setting of the real machine.
    mount -o bind,ro proc/sys proc/sys
    [ ! -e proc/sysrq-trigger ] || mount -o bind,ro proc/sysrq-trigger proc/sysrq-trigger
    [ ! -f "$HOSTS/meminfo" ] || mount --bind "$HOSTS/meminfo" proc/meminfo
    mount -t sysfs -o ro sysfs sys
    mount -t cgroup2 cgroup2 sys/fs/cgroup
    mount -t tmpfs -o mode=755 tmpfs dev
    cp -a /dev/{null,zero,full,random,urandom,tty} dev/
    mkdir dev/pts dev/shm
    mount -t devpts -o newinstance,ptmxmode=666,gid=5 devpts dev/pts
    ln -s pts/ptmx dev/ptmx
    ln -s /proc/self/fd dev/fd
    mount --bind "$HOSTS/share" share
    # Written after the change of root, so that `on` never enters the real machine's files.
    exec 3> "$at/pid"
    pivot_root . mnt
    umount -l /mnt
    echo "$pid" >&3
    exec 3>&-
    # The shell collects the processes that lose their parent.
    [ "$name" != operator ] || exec sh -c 'sleep infinity & wait'
    exec env -i container=other setpriv --bounding-set -sys_time,-sys_module,-sys_rawio,-syslog,-mac_admin,-wake_alarm,-audit_read,-audit_control /lib/systemd/systemd ;;
esac
