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

if members=$(kvorum members --timeout 2s 2> /dev/null) &&
  ! echo "$members" | grep -v ' learner ' | grep -q "^$KVORUM_NAME "; then
  others=$(echo "$MEMBERS" | tr , '\n' | grep -v "^$KVORUM_NAME=" | cut -d = -f 2 | paste -s -d ,)
  exec kvorum start --join "$others" "$@"
fi
exec kvorum start --initial-cluster "$MEMBERS" "$@"
