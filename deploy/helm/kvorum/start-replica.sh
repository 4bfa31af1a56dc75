# Starts a pod's read replica. Peers dial its address. Clients need a name that the certificate covers.

case $POD_IP in
  *:*) address="[$POD_IP]" ;;
  *) address=$POD_IP ;;
esac
name=$(echo "$POD_IP" | sed 's/[.:]/-/g').$POD_DOMAIN
exec kvorum start --replica --advertise "$name" --advertise-peer "$address"
