/** The functions of install.sh that make the node of `kvorum setup` the first of a cluster. */
import { defaultPorts as ports, hostDirectory as config } from '../config/settings.ts';

export const startSecondsMax = 120;

/** The slow step comes first, so that the programs of the first host are cut off only briefly. */
export const growFunctions = `# Copies a file of the chosen node's host to $fetched.
fetch_file() {
  fetched=$here/$1.tmp
  lines=$(on_host show $1 < /dev/null) || fail "cannot read ${config}/$1 on $host; no host was changed"
  printf '%s\\n' "$lines" | sed -n 's/^=//p' > "$fetched"
}
is_voter() { has_row 'leader|follower' 'ok|disk slow'; }
grow_cluster() {
  first=\${all_nodes%% *}
  [ "$single" = $first ] || has_word "$installed" $first ||
    fail "kvorum setup has installed no node on the first host; nothing was changed. Name that server first in kvorum init"
  if [ -n "$single" ]; then
    choose "$single"
    umask 077
    for file in admin-token metrics-token; do
      fetch_file $file
      if [ -s "$fetched" ]; then mv -f "$fetched" "$here/$file"; else rm "$fetched"; fi
      for each in $nodes; do cp "$here/$file" "$here/nodes/$each/"; done
    done
    # The new hosts need the store's credentials. Without the URLs of the alarms, nobody would send a message.
    fetch_file environment
    touch "$here/environment"
    awk -F = 'own { has[$1] } own || !($1 in has)' own=1 "$here/environment" own=0 "$fetched" > "$fetched.all"
    mv -f "$fetched.all" "$here/environment"
    rm "$fetched"
  fi
  # Then no new node can begin an empty cluster.
  record_members
  mode=install
  advice="Correct the cause, and run the same command again"
  others=
  for each in $nodes; do
    choose "$each"
    if [ $node = $first ]; then continue; fi
    others="$others $node"
    echo "$node: unpacking $release on $host"
    has_word "$installed" $node || ask_host unpack "$release" < "$archive" || fail "no node was changed. $advice"
  done
  choose $first
  if [ -n "$single" ]; then
    echo "$node: restarting with TLS on $host"
    send_files grow || fail "$node did not restart on $host. $advice"
  fi
  # A node that joined now would look for its leader on loopback, and never learn better.
  address=\${endpoint#https://}
  start_waiting ${startSecondsMax}
  until report=$(kvorum cluster add "\${address%:*}:${ports.peer}" --endpoint "$endpoint" 2>&1); do
    if is_time_to_look; then require_running "$advice"; fi
    [ "$now" -le $deadline ] || fail "$report
Check that ports ${ports.grpc} and ${ports.peer} of $host are open, and run the same command again"
    sleep 1
  done
  for each in $others; do
    choose "$each"
    echo "$node: starting on $host"
    send_files || fail "$node was not started. $advice"
  done
  for each in $others; do choose "$each"; await_node is_voter; done
  await_cluster
  kvorum doctor || true
  echo "The nodes now need TLS. For each project, run kvorum connect again, and restart its program."
}`;
