#!/usr/bin/env bash
# Applies the configuration folder at the start and after each change, and retries until that succeeds.
#   apply.sh LIST [OPTION...]     LIST has a line "PATH BASE64" for each file
set -uo pipefail
trap 'exit 0' TERM
list=$1
shift
folder=${TMPDIR:-/tmp}/appliance
applied=

apply() {
  local path text
  rm -rf "$folder" || return
  while read -r path text; do
    mkdir -p "$(dirname "$folder/$path")" && base64 -d <<<"$text" >"$folder/$path" || return
  done <<<"$wanted"
  # The rest of the output may hold a new recovery key, which must not reach a log.
  spillway config apply "$folder" --yes "$@" | awk '/^(applied|removed) /'
}

while :; do
  if [[ $POD_NAME == *-0 ]] && wanted=$(cat "$list") && [[ $wanted != "$applied" ]]; then
    if apply "$@"; then
      applied=$wanted
      echo "The folder is applied."
    else
      echo "The folder is NOT applied; retrying in 30 seconds." >&2
    fi
  fi
  sleep 30 &
  wait $!
done
