/**
 * The steps that install.sh and `kvorum setup` run on a host, as root. They are sent in single quotes, so they have none.
 * A step's last line of output is its result.
 */
import { hostDirectory as config } from '../config/settings.ts';
import { releasedUnitHashes } from './released-units.ts';

const markers = '/var/lib/kvorum-marker';
export const restoringFile = `${markers}/restoring`;
/** This file in the node's settings says that `kvorum setup` manages the node. */
export const serverFile = 'single-node';

/** The settings of a unit that decide what its process can read and write. None runs a command or removes a file. */
const accessSettings = [
  'User|Group|SupplementaryGroups|UMask|WorkingDirectory|StateDirectory(Mode)?|LimitNOFILE',
  '(Pass|Unset)?Environment(File)?|(Load|Set|Import)Credential(Encrypted)?',
  'Protect(System|Home)|PrivateTmp|TemporaryFileSystem|(Bind|BindReadOnly|ReadWrite|ReadOnly|Inaccessible)Paths',
  'AmbientCapabilities|CapabilityBoundingSet|NoNewPrivileges',
].join('|');

/** `as_unit` lets systemd run the command, because only systemd knows the whole syntax of units and environment files. */
const unitFunctions = `unit=/etc/systemd/system/kvorum.service
read_unit() { systemctl show -p $1 kvorum | cut -d = -f 2-; }
hash_of() { sha256sum < $1 | cut -d " " -f 1; }
# Sets $shipped to the unit of the release in $folder, and $next to the unit with which that release will run.
choose_unit() {
  shipped=$folder/deploy/systemd/kvorum.service
  present=$(read_unit FragmentPath)
  next=\${present:-$unit}
  is_edited=
  if [ ! -f $shipped ] || [ $(hash_of $next) = $(hash_of $shipped) ]; then return; fi
  released="${releasedUnitHashes().join(' ')} $(sha256sum /opt/kvorum-*/deploy/systemd/kvorum.service)"
  if [ $next = $unit ] && [ ! -L $unit ] && echo "$released" | grep -q $(hash_of $unit); then next=$shipped; else is_edited=yes; fi
}
replace_unit() {
  [ $next = $shipped ] || return 0
  install -m 644 $shipped $unit.new
  sync $unit.new
  mv -f $unit.new $unit
  systemctl daemon-reload
  echo "$node: replaced $unit, which was not edited" >&2
}
# Makes $work, a folder in memory that the node can read.
prepare_task() {
  work=$(mktemp -d /run/kvorum-task-XXXXXX)
  task=\${work##*/}.service
  trap "systemctl stop $task 2> /dev/null || true; rm -rf $work /run/systemd/system/$task; systemctl reset-failed $task 2> /dev/null || true" EXIT
  trap "exit 1" HUP INT PIPE TERM
  chgrp kvorum $work
  chmod 751 $work
  systemctl daemon-reload
  choose_unit
}
# Runs a command with the user, environment and sandbox of the unit $next and its drop-ins. The output goes to $work/out.
as_unit() {
  printf "%s\\0" "$@" > $work/command
  install -m 600 /dev/null $work/out
  install -m 600 /dev/null $work/errors
  lines=$(sed "/^\\s*[#;]/d" $next $(read_unit DropInPaths) | sed -e :a -e "/[\\]$/{N;s/[\\]\\n/ /;ba}")
  (umask 077; cat > /run/systemd/system/$task) << END
[Unit]
$(printf "%s\\n" "$lines" | grep -E "^\\s*RequiresMountsFor\\s*=")
[Service]
$(printf "%s\\n" "$lines" | grep -E "^\\s*(${accessSettings})\\s*=")
Type=oneshot
ExecStart=/usr/bin/env xargs -0 -a $work/command env
StandardOutput=file:$work/out
StandardError=file:$work/errors
END
  systemctl start $task 2> /dev/null &
  tail -n +1 -f -s 0.1 --pid $! $work/errors >&2 || exit
  if wait $!; then return; fi
  [ -s $work/errors ] || journalctl -u $task -o cat -n 5 --no-pager >&2
  return 1
}
read_settings() { as_unit $folder/bin/kvorum start --config ${config}/kvorum.yaml --print-config; }
setting() { sed -n "s/^$1  *\\([^ (].*[^ ]\\)  *(.*)$/\\1/p" $work/out; }`;

/** While the file `restoring` names a restore, the data on the host is from that restore, which may be repeated. */
const restoreSteps = `  (before-restore)
    folder=$3 id=$4
    prepare_task
    read_settings || exit
    data=$(setting data)
    content=empty
    if [ -d "$data" ] && ls -A "$data" | grep -Fxvq -e lost+found -e lock -e seeding; then content=restored; fi
    if [ "$content $(read_unit MainPID)" != "empty 0" ] && [ "$(cat $restoring 2> /dev/null)" != $id ]; then
      echo "used $data"
      exit
    fi
    mkdir -p \${restoring%/*}
    echo $id > $restoring
    sync $restoring
    if [ "$(setting replica) $(setting learner)" != "false false" ]; then echo "$content follows"
    elif [ -n "$(setting join)" ] || [ "$(setting auto-heal)" = true ]; then echo "$content joins"
    else echo "$content bootstraps"; fi ;;
  (receive)
    install -d -m 750 -g kvorum \${received%/*}
    cat > $received || { rm -f $received; exit 1; } ;;
  (restore)
    folder=$3
    shift 3
    prepare_task
    install -m 640 -g kvorum /dev/null $work/identity
    cat > $work/identity
    [ ! -s $work/identity ] || set -- --identity $work/identity "$@"
    read_settings || exit
    code=0
    as_unit $folder/bin/kvorum backup restore --data "$(setting data)" "$@" || code=1
    cat $work/out
    rm -rf \${received%/*}
    exit $code ;;
  (start)
    folder=$3
    if grep -q ^replace: ${config}/kvorum.yaml; then
      sed -i /^replace:/d ${config}/kvorum.yaml
      echo "$node: removed the setting replace, which named a member of the old cluster"
    fi
    choose_unit
    replace_unit
    activate $folder
    systemctl enable --quiet --now kvorum
    install_timers ;;
  (after-restore)
    rm -f $restoring ;;`;

/** The steps by which the node of `kvorum setup` becomes the first of a cluster. */
const growSteps = `  (show)
    # The mark tells these lines from those of a login script.
    [ ! -f ${config}/$3 ] || sed "s/^/=/" ${config}/$3 ;;
  (grow)
    new=$(mktemp -d)
    trap "rm -rf $new" EXIT
    tar -xof - -C $new
    own=$new/nodes/$node
    [ -f $old_settings ] || cp -p ${config}/kvorum.yaml $old_settings
    # The node keeps its data directory, and each setting that the cluster does not change.
    grep -Ev "^(#|data:)" $own/kvorum.yaml > $new/added
    sed -n "s/^\\([a-z-]*\\):.*/^\\1:/p" $new/added > $new/keys
    { grep -vf $new/keys $old_settings; cat $new/added; } > $new/kvorum.yaml
    rm $own/kvorum.yaml
    for file in $new/ca.pem $own/* $new/kvorum.yaml; do put $file; done
    systemctl restart kvorum
    rm ${config}/${serverFile} $old_settings ;;`;

/** Where a host keeps a backup file from the operator's machine during its restore. */
export const receivedBackup = '/var/lib/kvorum-restore/backup';

/** The files by which a host is known to belong to a cluster. */
export const clusterFiles = 'cluster-secret admin-token metrics-token ca.pem cert.pem';
/** This file in a node's folder says that the node has been a member. */
export const memberFile = '.member';

export const hostProgram = `set -eu
step=$1 node=$2
umask 022
cd /
sudo_path=$PATH
PATH=/usr/local/bin:$PATH:/usr/sbin:/sbin
markers=${markers}
restoring=${restoringFile}
old_settings=${config}/kvorum.yaml.single
received=${receivedBackup}
${unitFunctions}
is_installed() { [ -f ${config}/kvorum.yaml ] && command -v kvorum > /dev/null; }
activate() {
  ln -sf $1/bin/kvorum /usr/local/bin/.kvorum
  mv -f /usr/local/bin/.kvorum /usr/local/bin/kvorum
}
# The timers follow the active release, and an older release has none. A timer that was masked or disabled stays so.
install_timers() {
  from=$(readlink -f $(command -v kvorum))
  from=\${from%/bin/*}/deploy/systemd
  added= is_changed=
  for name in kvorum-doctor.service kvorum-doctor.timer kvorum-verify.service kvorum-verify.timer; do
    to=/etc/systemd/system/$name
    if [ -L $to ] || cmp -s $from/$name $to || [ ! -f $from/$name -a ! -f $to ]; then continue; fi
    is_changed=yes
    if [ -f $from/$name ]; then
      [ -f $to ] || [ \${name#*.} = service ] || added="$added $name"
      install -m 644 $from/$name $to
    else
      systemctl disable --quiet --now $name
      rm $to
    fi
  done
  [ -z "$is_changed" ] || systemctl daemon-reload
  [ -z "$added" ] || systemctl enable --quiet --now $added
}
# Renamed into place, because a running node watches these files.
put() { install -m 640 -g kvorum $1 ${config}/.new; mv -f ${config}/.new ${config}/\${1##*/}; }
case $step in
  (check)
    # The input has the checksums of the files of this cluster. One match is enough, because the others may be in rotation.
    if [ -f ${config}/kvorum.yaml ]; then
      sums=$(cat) match=
      for file in ${clusterFiles}; do
        if [ -s ${config}/$file ] && echo "$sums" | grep -Fxq "$(cksum < ${config}/$file)"; then match=yes; fi
      done
      name=$(sed -n "s/^name:[^A-Za-z0-9#]*\\([A-Za-z0-9-]*\\).*/\\1/p" ${config}/kvorum.yaml)
      if [ -z "$match" ] && [ ! -f ${config}/${serverFile} ]; then echo "foreign cluster"; exit; fi
      if [ "\${name:-$node}" != $node ]; then echo "other $name"; exit; fi
      if [ -f ${config}/${serverFile} ]; then echo "single $(uname -m)"; exit; fi
    fi
    if is_installed; then echo "installed $(uname -m)"; else echo "empty $(uname -m)"; fi ;;
  (unpack)
    release=$3 gzip=\${4-z}
    mkdir -p /opt /usr/local/bin
    # A broken connection must leave nothing that looks like a release.
    new=$(mktemp -d /opt/.kvorum.XXXXXX)
    trap "rm -rf $new" EXIT
    tar -x\${gzip}of - -C $new
    chmod -R u=rwX,go=rX $new/$release
    $new/$release/bin/kvorum --version > /dev/null ||
      { echo "$node: the archive does not run here; if a library is missing, install its package, such as libatomic1" >&2; exit 1; }
    # Archives of one name may differ, such as in their Node.js, and the files of a running node must not change.
    (cd $new/$release && find . -type f -exec sha256sum {} +) | LC_ALL=C sort > $new/sums
    folder=/opt/$release
    if [ -e $folder ] && ! (cd $folder && sha256sum -c $new/sums) > /dev/null 2>&1; then
      folder=$folder-$(sha256sum < $new/sums | cut -c 1-8)
    fi
    if [ ! -e $folder ]; then mv $new/$release $folder; sync -f /opt; fi
    is_installed || activate $folder
    echo $folder ;;
  (files)
    mode=$3
    new=$(mktemp -d)
    trap "rm -rf $new" EXIT
    tar -xof - -C $new
    own=$new/nodes/$node
    [ ! -f $new/ca.pem ] || cp $new/ca.pem $own/
    id kvorum > /dev/null 2>&1 || useradd --system --user-group kvorum
    if [ ! -f ${config}/kvorum.yaml ]; then
      install -d -m 750 -g kvorum ${config}
      install -m 644 $new/kvorum.service /etc/systemd/system/
      if [ -f $new/environment ]; then install -m 600 $new/environment ${config}/; fi
      # The new disk of a member must not begin an empty cluster.
      if [ -f $own/${memberFile} ]; then
        install -d -m 700 -o kvorum -g kvorum $markers
        install -m 644 /dev/null $markers/bootstrapped
      fi
      # kvorum.yaml comes last, because it marks the host as installed.
      mv $own/kvorum.yaml $new/
      for file in $own/* $new/kvorum.yaml; do put $file; done
    elif [ $mode = certificates ]; then
      for file in ca.pem key.pem cert.pem; do put $own/$file; done
    else
      [ $mode = upgrade ] || echo "$node: keeping the files in ${config}"
      [ -f ${config}/ca.pem ] || put $own/ca.pem
    fi
    # On Red Hat and its relatives, sudo does not search /usr/local/bin.
    if [ -x /usr/local/bin/kvorum ] && ! (PATH=$sudo_path; command -v kvorum > /dev/null); then
      ln -sf /usr/local/bin/kvorum /usr/bin/kvorum || echo "$node: sudo will need the path /usr/local/bin/kvorum"
    fi
    if [ $mode = install ]; then rm -f $restoring; systemctl enable --quiet --now kvorum; install_timers; fi ;;
  (compare-unit)
    folder=$3
    choose_unit
    [ -n "$is_edited" ] || exit 0
    echo "$node: keeping $next, which was edited. It differs from the unit of the archive:"
    diff -u $next $shipped || true ;;
  (state)
    folder=\${3-}
    pid=$(read_unit MainPID)
    choose_unit
    if [ "$pid" = 0 ]; then echo stopped
    elif [ /proc/$pid/exe -ef $folder/runtime/bin/node ] && [ /usr/local/bin/kvorum -ef $folder/bin/kvorum ] && [ $next != $shipped ]; then echo current
    else echo other; fi ;;
  (check-release | restart)
    folder=$3 version=$4
    # If no leader has reported the version, a release before 0.6.0 on this host shows that the version is too low.
    if [ $version = unknown ]; then version=$(kvorum --version 2> /dev/null | sed -n "s/^0[.]\\([1-5]\\)[.].*/\\1/p"); fi
    if [ "\${version:-any}" != any ] && ! $folder/bin/kvorum start --name $node --max-cluster-version $version --data /var/lib/kvorum --print-config > /dev/null; then
      echo unsupported
      exit
    fi
    prepare_task
    if ! read_settings; then
      echo bad-settings
      exit
    fi
    if [ $step = check-release ]; then echo accepted; exit; fi
    replace_unit
    activate $folder
    systemctl restart kvorum
    install_timers
    echo restarted ;;
  (stop)
    systemctl stop kvorum ;;
  (pid)
    read_unit MainPID ;;
  (make-directory)
    if [ ! -e "$3" ] || { [ -d "$3" ] && ! ls -A "$3" | grep -Fxvq lost+found; }; then
      install -d -m 700 -o kvorum -g kvorum "$3"
    elif ! runuser -u kvorum -- test -w "$3"; then
      echo "the user kvorum cannot write to $3; choose a new directory in it, or run chown -R kvorum: on it" >&2
      exit 1
    fi ;;
${restoreSteps}
${growSteps}
  (log)
    journalctl -u kvorum -o cat -n 10 --no-pager ;;
esac`;
