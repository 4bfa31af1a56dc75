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
