/** The template of install.sh, which installs the archive and a node's files on each host over SSH. */
import { shellWord } from '../../base/format.ts';
import { defaultPorts } from '../config/settings.ts';
import type { NodeHost } from './hosts.ts';
import { configDirectory as config } from './templates.ts';

const waitSecondsMax = 120;

export function installScript(nodes: readonly NodeHost[]): string {
  const cases = nodes.map(({ name, host }) => `    (${name}) echo ${shellWord(`root@${host}`)} ;;`);
  return `#!/bin/sh
# Installs Kvorum on the hosts of the given nodes, or of all nodes, and starts it there. You can run this again:
# a host keeps its release, data, settings and unit, and no node is restarted. \`kvorum init --add\` rewrites this file.
set -eu
fail() { echo "error: $*" >&2; exit 1; }
login_of() {
  case $1 in
${cases.join('\n')}
    (*) fail "there is no node $1; add its host with kvorum init --add" ;;
  esac
}

[ $# -gt 0 ] || fail "usage: sh $0 ARCHIVE [NODE...]"
archive=$1
shift
[ -f "$archive" ] || fail "there is no file $archive"
release=$(tar -tzf - < "$archive" 2> /dev/null | head -n 1 | grep -Ex 'kvorum-[A-Za-z0-9.-]+/') ||
  fail "$archive is not an archive of Kvorum; give kvorum-VERSION-linux-ARCH.tar.gz"
release=\${release%/}
here=$(dirname -- "$0")
nodes=\${*:-$(ls -- "$here/nodes")}
for node in $nodes; do
  login_of "$node" > /dev/null
  [ -f "$here/nodes/$node/kvorum.yaml" ] || fail "$here/nodes/$node/kvorum.yaml is missing"
done
[ $# -gt 0 ] || command -v kvorum > /dev/null || fail "kvorum is not in your PATH; add $release/bin"
environment=
if [ -f "$here/environment" ]; then environment=environment; fi

# These two run on a host. They unpack into a temporary folder, so that a broken connection installs nothing.
install_program='set -eu
  # Another release would take effect at the next restart, which may be a crash.
  if [ -f ${config}/kvorum.yaml ] && command -v kvorum > /dev/null; then
    echo "$node: keeping the installed release; to change it, see docs/operations/upgrade.md"
    exit
  fi
  mkdir -p /opt /usr/local/bin
  if [ ! -d /opt/$release ]; then
    new=$(mktemp -d /opt/.kvorum.XXXXXX)
    trap "rm -rf $new" EXIT
    tar -xzf - -C $new
    $new/$release/bin/kvorum --version > /dev/null
    mv $new/$release /opt/
  fi
  ln -sf /opt/$release/bin/kvorum /usr/local/bin/kvorum'
start_node='set -eu
  new=$(mktemp -d)
  trap "rm -rf $new" EXIT
  tar -xof - -C $new
  id kvorum > /dev/null 2>&1 || useradd --system --user-group kvorum
  if [ -f ${config}/kvorum.yaml ]; then
    echo "$node: keeping the files in ${config}"
  else
    install -d -m 750 -g kvorum ${config}
    install -m 644 $new/kvorum.service /etc/systemd/system/
    if [ -f $new/environment ]; then install -m 600 $new/environment ${config}/; fi
    # kvorum.yaml comes last, because it marks the host as installed.
    mv $new/nodes/$node/kvorum.yaml $new/
    install -m 640 -g kvorum $new/nodes/$node/* $new/kvorum.yaml ${config}/
  fi
  systemctl enable --now kvorum'

for node in $nodes; do
  login=$(login_of "$node")
  echo "$node: installing $release on \${login#*@}"
  ssh "$login" "node=$node; release=$release; $install_program" < "$archive" &&
    tar -chf - -C "$here" kvorum.service $environment "nodes/$node" | ssh "$login" "node=$node; $start_node" ||
    fail "$node was not started; correct the error above, and run this script again"
done

# If nodes were named, the cluster may still lack others, so there is nothing to wait for.
[ $# = 0 ] || exit 0
. "$here/env.sh"
is_healthy() {
  report=$(kvorum status 2> /dev/null) || return 1
  printf '%s\\n' "$report" | grep '^cluster' | tail -n 1 | grep -qw healthy || return 1
  # The first group is healthy by itself, before the other groups have joined.
  for node in $nodes; do printf '%s\\n' "$report" | grep -q "^$node " || return 1; done
}
deadline=$(($(date +%s) + ${waitSecondsMax}))
until is_healthy; do
  if [ "$(date +%s)" -gt $deadline ]; then
    kvorum status || true
    fail "the cluster is not healthy, or a node has not joined; check that ports ${defaultPorts.grpc} and ${defaultPorts.peer} are open, and run journalctl -u kvorum on the hosts"
  fi
  sleep 1
done
echo "The cluster is healthy."
`;
}
