#!/usr/bin/env bash
# mount(8) runs this as mount.spillway, for the type "spillway". It starts the mount in the background, waits until
# it answers, and sends its later output to syslog.
#   mount.spillway BUCKET[/PREFIX] DIR [-sfnv] -o endpoint=URL,credentials=FILE[,OPTION]...
set -euo pipefail
export PATH

if (($# < 2)); then
    echo "usage: mount -t spillway -o endpoint=URL,credentials=FILE BUCKET[/PREFIX] DIR" >&2
    exit 1
fi
command=("$(dirname "$(readlink -f "$0")")/spillway" bucket mount "$1" "$(realpath -ms "$2")")
shift 2
options=()
while getopts sfnvo:t: flag; do
    case $flag in
        o) IFS=, read -ra options <<<"$OPTARG" ;;
        f) exit 0 ;;
        s | n | v | t) ;;
        *) exit 1 ;;
    esac
done
for option in "${options[@]}"; do
    case $option in
        credentials=* | certificate=* | cache=*) command+=("--${option%%=*}=$(realpath -ms "${option#*=}")") ;;
        endpoint=* | cache-size=* | timeout=*) command+=("--$option") ;;
        defaults | auto | noauto | user | nouser | users | user=* | nofail | _netdev | relatime | x-* | comment=*) ;;
        *) command+=(-o "$option") ;;
    esac
done

cd /
exec 3< <(exec setsid "${command[@]}" </dev/null 2>&1)
while IFS= read -r line <&3; do
    if [[ $line == "Mounted "* ]]; then
        setsid logger --tag spillway-mount <&3 >/dev/null 2>&1 &
        exit 0
    fi
    echo "$line" >&2
done
# The code of mount(8) for a failed mount.
exit 32
