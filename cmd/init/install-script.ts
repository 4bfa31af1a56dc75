/**
 * The template of install.sh, which installs, upgrades and restores the nodes over SSH. Its local part may run on macOS,
 * so it uses no flag that only GNU has.
 */
import { oldestClusterVersion } from '../../api/model/index.ts';
import { shellWord } from '../../base/format.ts';
import { defaultPorts as ports, hostDirectory as config } from '../config/settings.ts';
import { exitCodes } from '../exit-codes.ts';
import { growFunctions, startSecondsMax } from './grow-script.ts';
import { clusterFiles, hostProgram, memberFile } from './host-program.ts';
import type { NodeHost } from './hosts.ts';
import { restoreFunctions } from './restore-script.ts';
import { endpointOf } from './templates.ts';

/** How long an upgrade waits for a node that makes no progress. */
const upgradeSecondsMax = 600;
/** Some firewalls refuse a client that opens SSH connections more often. */
const lookSeconds = 10;

export function installScript(nodes: readonly NodeHost[]): string {
  const cases = nodes.map((node) => {
    const { name, host, user = 'root', group = 'g1' } = node;
    const words = Object.entries({ user, host, group, endpoint: endpointOf(node) });
    return `    (${name}) ${words.map(([key, word]) => `${key}=${shellWord(word)}`).join(' ')} ;;`;
  });
  const groups = new Set(nodes.map(({ group = 'g1' }) => group));
  return `#!/bin/sh
# Installs, upgrades or restores Kvorum over SSH. You can always run this again. \`kvorum init --add\` and \`--refresh\` rewrite this file.
set -eu
usage="usage: sh $0 ARCHIVE [NODE...]
         installs and starts the given nodes, or all; an installed host keeps its release, data and settings
       sh $0 --upgrade [--force] ARCHIVE [NODE...]
         restarts one node at a time with the archive; --force does so even if other nodes are down
       sh $0 --upgrade --stop-all ARCHIVE [NODE...]
         stops all nodes, and then starts them with the archive; the cluster is unavailable meanwhile
       sh $0 --restore SOURCE [--at POINT] [--identity FILE] ARCHIVE [NODE...]
         installs empty hosts with the data of a backup; also takes --cluster, --history and --expiries of kvorum backup restore
       sh $0 --grow ARCHIVE
         makes the node of kvorum setup the first of this cluster, with its data, tokens and backup, and installs the others
       sh $0 --certificates [NODE...]
         copies the nodes' certificates and the CA's"
fail() { echo "error: $*" >&2; exit 1; }
has_word() { printf '%s\\n' $1 | grep -Fxq -- "$2"; }
groups='${[...groups].join(' ')}'
all_nodes='${nodes.map(({ name }) => name).join(' ')}'
choose() {
  node=$1
  case $node in
${cases.join('\n')}
    (*) fail "there is no node $node; add its host with kvorum init --add" ;;
  esac
}

host_program='${hostProgram}'

# Runs a step on the host of the chosen node.
on_host() {
  step=$1
  shift
  sudo='sudo -n '
  [ "$user" != root ] || sudo=
  ssh "$user@$host" "\${sudo}sh -c '$host_program' kvorum-install $step $node \${*-}"
}
# Also sets $result. A login script may print lines before it.
ask_host() {
  result=$(on_host "$@") || return
  result=$(printf '%s\\n' "$result" | tail -n 1)
}
send_files() {
  environment=
  if [ -f "$here/environment" ]; then environment=environment; fi
  # Without the variable, the tar of macOS adds files of its own.
  COPYFILE_DISABLE=1 tar -chf - -C "$here" kvorum.service ca.pem $environment "nodes/$node" | on_host \${1-files $mode}
}

read_status() { report=$(kvorum status --no-color "$@" 2>&1); }
# Whether $report shows the chosen node with this role and state. A region may come before them.
has_row() { printf '%s\\n' "$report" | grep -Eq "^$node +([^ ]+ +)?($1)  +($2)  "; }
is_caught_up() { has_row 'leader|follower|learner|replica' 'ok|disk slow'; }
# Fails if the chosen node's process has ended, with this advice.
require_running() {
  ask_host state < /dev/null || return 0
  [ "$result" = stopped ] || return 0
  on_host log < /dev/null >&2 || true
  fail "$node has stopped on $host; see journalctl -u kvorum there. $1"
}
start_waiting() { now=$(date +%s); deadline=$((now + $1)); next_look=$((now + ${lookSeconds})); }
is_time_to_look() { now=$(date +%s); [ "$now" -ge $next_look ] && next_look=$((now + ${lookSeconds})); }

read_checksums() {
  for file in ${clusterFiles}; do
    for path in "$here/$file" "$here/nodes/$node/$file"; do [ ! -f "$path" ] || cksum < "$path"; done
  done
}
# A secret that was replaced in only one place would be valid again on the new host, or keep the host out.
require_current_secrets() {
  for file in cluster-secret admin-token metrics-token; do
    [ ! -f "$here/$file" ] || [ ! -f "$here/nodes/$node/$file" ] || cmp -s "$here/$file" "$here/nodes/$node/$file" ||
      fail "$here/nodes/$node/$file differs from $here/$file; nothing was changed. Copy the current file over the other"
  done
}
record_members() { for each in $nodes; do touch "$here/nodes/$each/${memberFile}" || true; done; }
refuse_empty_cluster() {
  [ -z "$named$installed" ] || return 0
  for each in $nodes; do
    [ ! -f "$here/nodes/$each/${memberFile}" ] ||
      fail "this cluster has run before, but all its hosts are empty; nothing was changed. To get its data back, use --restore. To begin a new, empty cluster, delete $here/nodes/*/${memberFile}"
  done
}

check_host() {
  echo "$node: checking $user@$host"
  change="To log in as another user, run kvorum init --refresh USER@$host"
  code=0
  ask_host check << END || code=$?
$(read_checksums)
END
  to_reuse="If that node is no longer needed, stop it, and move ${config}, its data and /var/lib/kvorum-marker elsewhere"
  case $user:$code:$result in
    (*:0:installed\\ *) ;;
    (*:0:single\\ *) [ $mode = grow ] || fail "$host has the node of kvorum setup; nothing was changed. To make it the first node of this cluster, use --grow. To upgrade it alone, run kvorum setup there" ;;
    (*:0:empty\\ *) require_current_secrets ;;
    (*:0:foreign\\ *) fail "$host has a node of another cluster: no secret or certificate in ${config} is one of $here; nothing was changed. Check the host's name. $to_reuse" ;;
    (*:0:other\\ *) fail "$host has the node \${result#* }, not $node; nothing was changed. Check the host's name. $to_reuse" ;;
    (root:* | *:255:*) fail "cannot log in as $user@$host; nothing was changed. $change" ;;
    (*) fail "$user cannot use sudo without a password on $host; nothing was changed. Add the line \\"$user ALL=(ALL) NOPASSWD:ALL\\" with visudo there. $change" ;;
  esac
  case $mode:$result in
    (install:installed* | certificates:installed* | grow:installed*) installed="$installed $node "; return ;;
    (grow:single*) single=$node; return ;;
    (install:* | restore:* | grow:* | upgrade:installed*) ;;
    (*) fail "$node is not installed on $host; nothing was changed. Install it with sh $0 ARCHIVE $node, or name the other nodes" ;;
  esac
  cpu=$(echo "\${result#* }" | sed 's/^x86_64$/x64/; s/^aarch64$/arm64/')
  case $release in
    (*-linux-"$cpu") ;;
    (*-linux-*) fail "$host needs \${release%-linux-*}-linux-$cpu.tar.gz, but $archive is for \${release##*-linux-}; nothing was changed. If the hosts differ, name the nodes for each archive" ;;
  esac
}

install_node() {
  echo "$node: installing $release on $host"
  case $installed in
    (*" $node "*) echo "$node: keeping the installed release; to change it, run this script with --upgrade" ;;
    (*) ask_host unpack "$release" < "$archive" ;;
  esac && send_files || fail "$node was not started; correct the error above, and run this script again"
}

is_healthy() {
  read_status || return 1
  printf '%s\\n' "$report" | grep '^cluster' | tail -n 1 | grep -qw healthy || return 1
  # The first group is healthy by itself, before the other groups have joined.
  for each in $nodes; do printf '%s\\n' "$report" | grep -q "^$each " || return 1; done
}
await_cluster() {
  start_waiting ${startSecondsMax}
  noted=
  until is_healthy; do
    if is_time_to_look; then
      late= silent=
      for each in $nodes; do
        choose "$each"
        if is_caught_up; then continue; fi
        require_running "Correct the cause, and run this script again"
        late="$late, $node on $host"
        # A new group waits for all its nodes, so the one that does not respond holds up the others.
        if kvorum status --endpoint "$endpoint" --timeout 2s 2>&1 | grep -q 'no node responded'; then
          silent="$silent, $node on $host"
        fi
      done
      late=\${silent:-\${late:-, the cluster}}
      [ "$late" = "$noted" ] || echo "waiting for \${late#, }"
      noted=$late
      if [ "$now" -gt $deadline ]; then
        printf '%s\\n' "$report"
        fail "gave up waiting for \${late#, }; check that ports ${ports.grpc} and ${ports.peer} are open, and run journalctl -u kvorum there"
      fi
    fi
    sleep 1
  done
  echo "The cluster is healthy."
}

await_safety() {
  if [ -n "$force" ] || has_row replica '.*'; then return; fi
  voters=$(kvorum members --group "$group" --output json 2> /dev/null | tr , '\\n' | grep -Ec '"role":"(leader|voter)"') || true
  if [ "$voters" = 1 ] || [ "$voters" = 2 ]; then
    has_row learner '.*' || fail "$node was not restarted: with fewer than three voters, that pauses writes. To accept this, add --force"
  fi
  echo "$node: waiting until the other nodes can do without $host"
  kvorum cluster safe-to-stop "$node" --group "$group" --wait ${upgradeSecondsMax}s > /dev/null ||
    fail "$node was not restarted, because the other nodes may lack a majority; see kvorum doctor, and run this script again. To restart it anyway, add --force"
}
# Prints how far the chosen node has come with the log and with a snapshot.
read_progress() {
  kvorum status --group "$group" --output json 2> /dev/null | sed "s/.*{\\"name\\":\\"$node\\",\\"grpcAddress\\"//; s/\\"problem\\":.*//" |
    grep -Eo '"(appliedIndex|receivedBytes)":[0-9]+'
}
unpack_everywhere() {
  folders=
  for each in $nodes; do
    choose "$each"
    echo "$node: unpacking $release on $host"
    ask_host unpack "$release" < "$archive" && send_files && on_host compare-unit "$result" < /dev/null ||
      fail "no node was restarted; correct the error above on $host, and run this script again"
    folders="$folders
$node $result"
  done
}
choose_unpacked() {
  choose "$1"
  folder=$(printf '%s\\n' "$folders" | sed -n "s/^$node //p")
}
choose_for_upgrade() {
  choose_unpacked "$1"
  advice="No further node was restarted. Correct the cause and run this script again, or go back with: sh $0 --upgrade OLD_ARCHIVE $node"
}
read_state() { ask_host state "$folder" < /dev/null || fail "cannot ask systemd on $host. $advice"; }
read_version() {
  version=$(kvorum status --group "$group" --output json 2> /dev/null | tr , '\\n' | sed -n 's/^"clusterVersion":\\([1-9][0-9]*\\)$/\\1/p' | head -n 1)
  is_below_oldest=
  [ "\${version:-0}" -ge ${oldestClusterVersion} ] || is_below_oldest=yes
  # Nodes that start together need not work with the old release.
  if [ -n "$stop_all" ] && [ -n "$is_below_oldest" ]; then version=any; fi
}
# Sets $refusal to the reason in $result, if any, why the chosen node cannot run the release.
read_refusal() {
  case $result in
    (bad-settings) refusal="$release refuses ${config}/kvorum.yaml on $host, with the user and the environment of the unit; correct the error above, and run this script again" ;;
    (unsupported)
      [ -z "$is_below_oldest" ] || fail "$node was not restarted: group $group is below cluster version ${oldestClusterVersion}, so its nodes cannot work with nodes of $release. Either take a backup with the old release and stop all nodes, which pauses the cluster and cannot be rolled back:
  sh $0 --upgrade --stop-all $archive
Or first finish a rolling upgrade to release 0.6.0, without a max-cluster-version"
      refusal="$release does not support cluster version $version, which never decreases" ;;
    (*) refusal= ;;
  esac
}
restart_node() {
  read_version
  [ -n "$version" ] || echo "$node: no leader responds, so it is not checked that $release supports the cluster version"
  echo "$node: restarting with $folder on $host"
  ask_host restart "$folder" "\${version:-unknown}" < /dev/null || fail "$node did not restart on $host. $advice"
  read_refusal
  [ -z "$refusal" ] || fail "$node was not restarted: $refusal"
}
# Takes the condition, which is is_caught_up by default.
await_node() {
  echo "$node: waiting for $host to catch up"
  start_waiting ${upgradeSecondsMax}
  progress=
  until read_status --group "$group" && \${1-is_caught_up}; do
    if is_time_to_look; then
      require_running "$advice"
      if latest=$(read_progress) && [ "$latest" != "$progress" ]; then
        progress=$latest
        start_waiting ${upgradeSecondsMax}
      fi
    fi
    if [ "$now" -gt $deadline ]; then
      printf '%s\\n' "$report"
      fail "gave up waiting for $node on $host, which makes no progress. $advice"
    fi
    sleep 1
  done
}
await_upgraded() {
  await_node
  read_state
  [ "$result" = current ] || fail "$node does not run $folder; check that the unit on $host starts /usr/local/bin/kvorum. $advice"
}
upgrade_group() {
  read_status --group "$1" || true
  members= stopped= ailing= followers= leader=
  for each in $nodes; do
    choose_for_upgrade "$each"
    if [ "$group" != "$1" ]; then continue; fi
    members="$members $node"
    read_state
    if [ "$result" = stopped ]; then stopped="$stopped $node"
    elif ! is_caught_up; then ailing="$ailing $node"
    elif has_row leader '.*'; then leader="$leader $node"
    else followers="$followers $node"; fi
  done
  # Nodes that are out come first, and together, because each may need the others for a majority.
  for each in $stopped; do choose_for_upgrade "$each"; restart_node; done
  for each in $ailing; do
    choose_for_upgrade "$each"
    read_state
    if [ "$result" = other ]; then await_safety; fi
    if [ "$result" != current ]; then restart_node; fi
  done
  for each in $stopped $ailing; do choose_for_upgrade "$each"; await_upgraded; done
  # The leader comes last, so that leadership moves only once.
  for next in $followers $leader; do
    choose_for_upgrade "$next"
    read_state
    if [ "$result" = current ]; then continue; fi
    read_status --group "$1" || true
    for each in $members; do
      choose_for_upgrade "$each"
      [ -n "$force" ] || [ "$each" = "$next" ] || is_caught_up || await_node
    done
    choose_for_upgrade "$next"
    await_safety
    restart_node
    await_upgraded
  done
}
# The new release would refuse the programs that such a node admits.
refuse_open_port() {
  KVORUM_TOKEN_FILE= DENO_KV_ACCESS_TOKEN= kvorum db list --endpoint "$endpoint" --timeout 5s 2> /dev/null | grep -q '^default ' || return 0
  fail "$node admits gRPC calls without a token, which $release refuses; nothing was changed. First give every program a token for its database:
  . $(quote "$here/env.sh")
  KVORUM_TOKEN_FILE= kvorum token create --db NAME
Then close the port with an admin token, and run this script again:
  KVORUM_TOKEN_FILE= kvorum token create --admin --from-file $(quote "$here/admin-token")"
}
# Otherwise a refusal on a later host would leave the cluster between two releases.
check_everywhere() {
  refusals=
  for each in $nodes; do
    choose_unpacked "$each"
    read_version
    ask_host check-release "$folder" "\${version:-unknown}" < /dev/null || fail "no node was restarted; correct the error above on $host, and run this script again"
    read_refusal
    refusals="$refusals\${refusal:+
  $node: $refusal}"
  done
  [ -z "$refusals" ] || fail "no node was restarted:$refusals"
}
# Starts the nodes of all groups together, because a node of the new release refuses its old peers.
upgrade_stopped() {
  stopped=
  for each in $nodes; do
    choose_unpacked "$each"
    advice="Correct the cause, and run this script again"
    read_state
    if [ "$result" = current ]; then continue; fi
    echo "$node: stopping on $host"
    on_host stop < /dev/null || fail "$node did not stop on $host. $advice"
    stopped="$stopped $node"
  done
  for each in $stopped; do choose_unpacked "$each"; restart_node; done
  for each in $nodes; do choose_unpacked "$each"; await_upgraded; done
}
upgrade_cluster() {
  for each in $nodes; do choose "$each"; refuse_open_port; done
  # Nodes that are down may come back, and old nodes may not understand the command. A wrong token stays wrong.
  read_status || case $stop_all:$? in
    (*:${exitCodes.unavailable} | yes:[!${exitCodes.notAllowed}]) ;;
    (*) fail "kvorum status failed, so nothing was changed: $report" ;;
  esac
  unpack_everywhere
  check_everywhere
  if [ -n "$stop_all" ]; then upgrade_stopped
  else for next_group in $groups; do upgrade_group "$next_group"; done; fi
  echo "These nodes run $release:" $nodes
}

${restoreFunctions}

${growFunctions}

mode=install single= force= stop_all= archive= nodes= installed= result= source= identities= restore_options=
while [ $# -gt 0 ]; do
  case $mode:$1 in
    (*:--help | *:-h) echo "$usage"; exit ;;
    (install:--upgrade | install:--certificates | install:--grow) mode=\${1#--} ;;
    (install:--restore) mode=restore; add_restore_option "$@"; shift ;;
    (*:--at | *:--identity | *:--cluster | *:--history | *:--expiries) add_restore_option "$@"; shift ;;
    (*:--force) force=yes ;;
    (*:--stop-all) stop_all=yes ;;
    (*:--*) fail "unexpected option $1
$usage" ;;
    (certificates:*) nodes="$nodes $1" ;;
    (*) if [ -z "$archive" ]; then archive=$1; else nodes="$nodes $1"; fi ;;
  esac
  shift
done
[ -z "$force$stop_all" ] || [ $mode = upgrade ] || fail "--force and --stop-all require --upgrade"
[ -z "$identities$restore_options" ] || [ $mode = restore ] || fail "these options require --restore
$usage"
if [ $mode != certificates ]; then
  [ -n "$archive" ] || fail "$usage"
  [ -f "$archive" ] || fail "there is no file $archive"
  release=$(tar -tzf - < "$archive" 2> /dev/null | head -n 1 | grep -Ex 'kvorum-[A-Za-z0-9.-]+/') ||
    fail "$archive is not an archive of Kvorum; give kvorum-VERSION-linux-ARCH.tar.gz"
  release=\${release%/}
fi
here=$(dirname -- "$0")
named=$nodes
nodes=\${named:-$(ls -- "$here/nodes")}
for each in $nodes; do
  choose "$each"
  [ -f "$here/nodes/$node/kvorum.yaml" ] || fail "$here/nodes/$node/kvorum.yaml is missing"
done
[ -f "$here/ca.pem" ] || fail "$here/ca.pem is missing"
if [ $mode = restore ]; then check_restore; fi
[ $mode != grow ] || [ "$named$groups" = g1 ] || fail "--grow takes no node names, and a cluster of one group"
# If nodes are installed by name, the cluster may still lack others, so there is nothing to wait for.
if [ $mode != certificates ] && [ "$mode\${named:+ by name}" != "install by name" ]; then
  command -v kvorum > /dev/null || fail "kvorum is not in your PATH; add $release/bin"
  . "$here/env.sh"
fi

for each in $nodes; do choose "$each"; check_host; done
case $mode in
  (install)
    refuse_empty_cluster
    for each in $nodes; do choose "$each"; install_node; done
    if [ -z "$named" ]; then await_cluster; record_members; fi ;;
  (upgrade) upgrade_cluster; record_members ;;
  (restore) restore_cluster; record_members ;;
  (grow) grow_cluster ;;
  (certificates)
    for each in $nodes; do
      choose "$each"
      echo "$node: copying the certificates to $host"
      send_files || fail "$node may lack its certificate; correct the error above, and run this script again"
    done ;;
esac
`;
}
