/** The functions of install.sh that restore a backup onto empty hosts. */
import { defaultPorts as ports, hostDirectory as config } from '../config/settings.ts';
import { receivedBackup } from './host-program.ts';

/** One node of each group gets the data. The others join that node, as they do after the loss of a disk. */
export const restoreFunctions = `quote() { printf "'%s'" "$(printf %s "$1" | sed "s/'/'\\\\\\\\''/g")"; }
add_restore_option() {
  [ $# -gt 1 ] && [ -n "$2" ] || fail "$1 needs a value"
  case $1 in
    (--restore) source=$2 ;;
    (--identity) identities="$identities$(cat -- "$2")
" || fail "cannot read the key file $2" ;;
    (*) restore_options="$restore_options $1=$(quote "$2")" ;;
  esac
}
check_restore() {
  case $source in
    (s3://* | /*) ;;
    (*) [ -f "$source" ] || fail "there is no file $source; give a file on this machine, s3://BUCKET/PREFIX, or an absolute path on the hosts" ;;
  esac
  restored_groups=
  for each in $nodes; do choose "$each"; restored_groups="$restored_groups $group"; done
  # In the order in which they were added, because a node knows only the addresses of earlier nodes.
  ordered=
  for each in $all_nodes; do
    choose "$each"
    if [ ! -d "$here/nodes/$node" ] || ! has_word "$restored_groups" $group; then continue; fi
    has_word "$nodes" $node || fail "a restore replaces a whole group; name $node too, or delete $here/nodes/$node"
    ordered="$ordered $node"
  done
  nodes=$ordered
}
endpoints_of() (
  list=
  for each in $all_nodes; do
    choose "$each"
    if [ "$group" = "$1" ] && [ -d "$here/nodes/$node" ]; then list="$list,$endpoint"; fi
  done
  echo "\${list#,}"
)
# One of several groups stays detached until the operator reconnects it.
has_joined() {
  roles='leader|follower'
  has_word "$voters" $node || roles='learner|replica'
  has_row "$roles" 'ok|disk slow|detached'
}
choose_for_restore() {
  choose_unpacked "$1"
  # A detached group knows no other group.
  KVORUM_ENDPOINT=$(endpoints_of $group)
  advice="Correct the cause, and run the same command again"
}
# Sets $seeds to the first voter of each group, $empty_seeds to those without the data, and $voters.
prepare_restore() {
  id=$(echo "$source $restore_options" | cksum | cut -d ' ' -f 1)
  seeds= empty_seeds= seeded_groups= voters=
  for each in $nodes; do
    choose_for_restore "$each"
    ask_host before-restore "$folder" "$id" < /dev/null || fail "nothing was restored: $node could not start on $host. $advice"
    case $result in
      (used*) fail "nothing was restored: $node runs on $host, or has files in \${result#* }. If you no longer need that node, stop it, move its files elsewhere, and run the same command again" ;;
      (*follows) continue ;;
    esac
    voters="$voters $node"
    if ! has_word "$seeded_groups" $group; then
      seeds="$seeds $node" seeded_groups="$seeded_groups $group"
      [ "\${result% *}" = restored ] || empty_seeds="$empty_seeds $node"
    elif [ "\${result#* }" = bootstraps ]; then
      fail "nothing was restored: $node would not join the restored node. Add \\"auto-heal: true\\" to ${config}/kvorum.yaml on $host, and run the same command again"
    fi
  done
  for each in $restored_groups; do has_word "$seeded_groups" $each || fail "nothing was restored: no node of $each may vote"; done
}
restore_node() {
  from=$source options=$restore_options
  [ "$groups" = g1 ] || options="$options --group=$group"
  if [ -f "$source" ]; then
    echo "$node: copying $source to $host"
    on_host receive < "$source" || fail "no node was started. $advice"
    from=${receivedBackup}
  fi
  echo "$node: restoring $source on $host"
  printf %s "$identities" | on_host restore "$folder" "$options" "$(quote "$from")" || fail "no node was started. $advice"
}
restore_cluster() {
  unpack_everywhere
  prepare_restore
  for each in $seeds; do
    choose_for_restore "$each"
    if has_word "$empty_seeds" $node; then restore_node; else echo "$node: keeping the data that an earlier run has restored"; fi
  done
  joiners=
  for each in $nodes; do has_word "$seeds" $each || joiners="$joiners $each"; done
  for batch in "$seeds" "$joiners"; do
    for each in $batch; do
      choose_for_restore "$each"
      echo "$node: starting on $host"
      on_host start "$folder" < /dev/null || fail "$node did not start on $host. $advice"
    done
    for each in $batch; do
      choose_for_restore "$each"
      await_node has_joined
    done
  done
  addresses=
  for each in $nodes; do
    choose "$each"
    on_host after-restore < /dev/null
    if [ $group != g1 ] && has_word "$seeds" $node; then
      address=\${endpoint#https://}
      addresses="$addresses $(quote "$group=\${address%:*}:${ports.peer}")"
    fi
  done
  echo "The backup is restored. Next:"
  echo "  . $(quote "$here/env.sh")"
  [ "$groups" = g1 ] || echo "  kvorum group reconnect$addresses --endpoint $(quote "$(endpoints_of g1)")"
  ! has_word "$restored_groups" g1 || echo "  kvorum backup start TARGET  # continuous backup is off"
  echo "Restart all clients."
}`;
