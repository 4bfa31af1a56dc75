# Starts a pod's node. A member ignores both --join and --initial-cluster; this chooses for a node with an empty volume.
#
# It joins if the cluster is running and has no voter of this name: the pod was added, or its member was removed.
# Otherwise it takes part in the bootstrap, which is safe, because a node refuses that if its peers have a cluster.
# With auto-heal it then joins that cluster, in the place of its old member.

# Process 1 ignores a signal that has no handler.
trap 'exit 0' TERM

export KVORUM_AUTO_HEAL="${KVORUM_AUTO_HEAL:-true}"
# A pod on the claim of a removed member fails. It must not rejoin, because the StatefulSet may be about to shrink.
export KVORUM_EXIT_IF_REMOVED="${KVORUM_EXIT_IF_REMOVED:-true}"

# Programs read the key `token`, so the old token of a rotation has a key of its own. The node takes both in one file.
copy_tokens() {
  token=$(cat /etc/kvorum/auth/token) || return
  old=
  if [ -e /etc/kvorum/auth/old-token ]; then old=$(cat /etc/kvorum/auth/old-token) || return; fi
  [ "$old" != "$token" ] || old=
  printf '%s\n' "$token" "$old" > /run/kvorum/token.new && mv /run/kvorum/token.new /run/kvorum/token
}
copy_tokens || exit
while sleep 2; do copy_tokens; done &

if members=$(kvorum members --timeout 2s 2> /dev/null) &&
  ! echo "$members" | grep -v ' learner ' | grep -q "^$KVORUM_NAME "; then
  others=$(echo "$MEMBERS" | tr , '\n' | grep -v "^$KVORUM_NAME=" | cut -d = -f 2 | paste -s -d ,)
  exec kvorum start --join "$others" "$@"
fi
exec kvorum start --initial-cluster "$MEMBERS" "$@"
