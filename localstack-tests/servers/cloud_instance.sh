#!/usr/bin/env bash
# A machine as EC2 would start it: with a file system and a network of its own, and user data that run as root once.
#   cloud_instance.sh FOLDER GATEWAY ADDRESSES
# All ADDRESSES, such as 54.214.0.0/16, lead to it, since LocalStack gives its instances one at random. It reaches this
# machine at GATEWAY, and nothing else. It says "network" when that is so, and reads the name of a file with user data from
# its standard input. When these have run, it runs each further line there as a command. All of it is gone when the process ends.
set -euo pipefail
if [[ ${4:-} != inside ]]; then
    # Whoever started this stays in the network of this machine.
    exec unshare --net --fork --kill-child "${BASH_SOURCE[0]}" "$1" "$2" "$3" inside "$PPID"
fi
folder=$1 gateway=$2 addresses=$3 outside=$5
link=site$$
there() { nsenter --net --target "$outside" ip "$@"; }

ip link set lo up
ip link add eth0 type veth peer name "$link" netns "$outside"
ip link set eth0 up
there address add "$gateway/32" dev "$link"
there link set "$link" up
there route add "$addresses" dev "$link" src "$gateway"
ip route add local "$addresses" dev lo
ip route add "$gateway" dev eth0 src "${addresses%/*}"
echo network
read -r data

mkdir -p "$folder/changes/usr/bin"
cp "$data" "$folder/changes/user-data"
# No service manager runs there. This starts what a unit says, as the user that it names.
cat >"$folder/changes/usr/bin/systemctl" <<'SYSTEMCTL'
#!/usr/bin/env bash
set -euo pipefail
if [[ $1 == is-active ]]; then
    kill -0 "$(</var/log/unit.pid)"
fi
[[ $1 == enable ]] || exit 0
unit=/etc/systemd/system/${!#}
value() { sed -n "s/^$1=//p" "$unit"; }
install -d -m "$(value StateDirectoryMode)" -o "$(value User)" -g "$(value Group)" "/var/lib/$(value StateDirectory)"
umask "$(value UMask)"
read -ra command <<<"$(value ExecStart)"
setsid setpriv --reuid "$(value User)" --regid "$(value Group)" --clear-groups "${command[@]}" </dev/null >/var/log/unit.log 2>&1 &
echo $! >/var/log/unit.pid
SYSTEMCTL
chmod 755 "$folder/changes/usr/bin/systemctl" "$folder/changes/user-data"
exec env -i PATH=/usr/sbin:/usr/bin:/sbin:/bin "$(dirname "${BASH_SOURCE[0]}")/throwaway_machine.sh" "$folder" \
    bash -c '/user-data </dev/null; echo "ended with $?"; while read -r line; do $line </dev/null; echo "ended with $?"; done'
