#!/bin/sh
# Boots systemd as the first process of new namespaces. It sees /usr and /etc of the host, has
# only a loopback network, and writes only to memory and to SHARED, which is its /root.
#
#   boot.sh EMPTY_DIR SHARED
set -eu
[ $$ = 1 ] || { echo "boot.sh needs namespaces of its own" >&2; exit 1; }
mount --make-rprivate /
mount -t tmpfs -o mode=755,size=4g tmpfs "$1"
cd "$1"
mkdir -p proc sys dev run root opt host var/log var/lib/pawl var/lib/dpkg/info var/lib/dpkg/updates
mkdir -m 1777 tmp var/tmp
ln -s /run var/run
touch var/lib/dpkg/status
for dir in usr etc; do
  mkdir -p $dir .layers/$dir .layers/$dir.work
  mount -t overlay -o lowerdir=/$dir,upperdir=.layers/$dir,workdir=.layers/$dir.work overlay $dir
done
ln -s usr/bin usr/sbin usr/lib usr/lib64 .
# The Python of the distribution may be too old for the SDK, so the machine gets the one on the host's PATH.
python=$(python3 -c 'import sys; print(sys.base_prefix)')
if [ "$python" != /usr ]; then
  mkdir -p opt/python
  mount --bind -o ro "$python" opt/python
  ln -sf /opt/python/bin/python3 usr/bin/python3
fi
mount --bind "$2" root
mount -t tmpfs -o mode=755,size=4g tmpfs var/lib/pawl
mount -t proc proc proc
mount --bind -o ro proc/sys proc/sys
mount -t sysfs -o ro sysfs sys
mount -t cgroup2 cgroup2 sys/fs/cgroup
mount -t tmpfs -o mode=755 tmpfs dev
cp -a /dev/null /dev/zero /dev/full /dev/random /dev/urandom /dev/tty dev
mkdir dev/pts
mount -t devpts -o newinstance devpts dev/pts
ln -s pts/ptmx dev/ptmx
pivot_root . host
umount -l /host
mount --make-rshared /

# From here on the files of the host are out of reach. None of its services is to start.
rm -rf /etc/pawl /etc/fstab /etc/machine-id /etc/systemd/system/* /usr/lib/systemd/system/*.wants /usr/lib/systemd/system-generators
systemd-id128 new >/etc/machine-id
printf '[Journal]\nReadKMsg=no\nAudit=\n' >/etc/systemd/journald.conf
systemctl --quiet --root / add-wants sysinit.target systemd-journald.service
exec env -i container=pawl-test setpriv --bounding-set -sys_time,-sys_module,-sys_boot,-sys_rawio,-audit_control,-audit_read,-syslog \
  /usr/lib/systemd/systemd --unit=multi-user.target
