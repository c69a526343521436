#!/usr/bin/env bash
# Runs one program on a mount, for MountProgramsIT. It starts in an empty local folder.
#   mount.sh PROGRAM MOUNT_POINT FREE_PORT
# shellcheck source=common.sh
. "$(dirname "$0")/common.sh"
target=$2/$1
prefix=$PWD/installed
mkdir "$target"
export PATH=$PATH:$prefix/usr/bin:$prefix/usr/sbin
libraries=$prefix/usr/lib/$(uname -m)-linux-gnu
export LD_LIBRARY_PATH=$libraries:$libraries/samba:$libraries/ceph:$prefix/lib/${libraries##*/}

mkdir -p source/deep/er source/empty
for i in {1..20}; do head -c $((i * i * 100)) /dev/urandom >"source/deep/file $i"; done
head -c 9M /dev/urandom >source/large
ln -s deep/er source/link
chmod 750 source/deep
touch -d 2015-03-04T05:06:07.123456789Z source/large source/deep

if [[ $1 != samba ]] && ! command -v "$1" >/dev/null; then from_debian "$1"; fi
case $1 in
    rsync)
        rsync -a source/ "$target"
        [[ -z $(rsync -a --checksum --itemize-changes --dry-run --delete source/ "$target" | tee /dev/stderr) ]]
        ;;
    tar)
        tar -C source -cf source.tar .
        tar -C "$target" -xpf source.tar
        tar -C "$target" --compare -f source.tar
        tar -C "$target" --sparse -c large | tar -xO | cmp - source/large
        ;;
    git)
        git init -q source
        git -C source add .
        git -C source -c user.name=test -c user.email=test@example.com commit -qm first
        git clone -q --no-local source "$target"
        git -C "$target" gc -q
        git -C "$target" fsck --full --strict
        [[ -z $(git -C "$target" status --porcelain) ]]
        ;;
    sqlite3)
        for journal in delete wal; do
            sqlite3 "$target/$journal.db" "pragma journal_mode = $journal; create table t (id integer primary key, b);
                insert into t select value, randomblob(1000) from generate_series(1, 10000);
                delete from t where id % 2; begin; delete from t; rollback; vacuum;"
            [[ $(sqlite3 "$target/$journal.db" 'pragma integrity_check; select count(*) from t') == $'ok\n5000' ]]
        done
        ;;
    fio)
        jobs=("--directory=$target" --verify=crc32c --verify_fatal=1 --name=sequential --rw=write --bs=1m --size=40m
            --name=random --stonewall --rw=randwrite --bs=16k --size=12m
            --name=mapped --stonewall --ioengine=mmap --rw=randwrite --bs=4k --size=2m)
        fio "${jobs[@]}"
        fio --verify_only "${jobs[@]}"
        ;;
    samba)
        from_debian samba smbclient
        mkdir state
        {
            printf '%s\n' '[global]' 'interfaces = 127.0.0.1' 'bind interfaces only = yes' "smb ports = $3" \
                'disable netbios = yes' 'multicast dns register = no' 'load printers = no' 'map to guest = bad user' \
                "guest account = $(id -un)" "log file = $PWD/state/log"
            printf "%s = $PWD/state\n" {lock,state,cache,pid}' directory' 'private dir'
            printf '%s\n' "ncalrpc dir = $PWD/state/rpc" '[share]' "path = $target" 'guest ok = yes' 'read only = no'
        } >smb.conf
        timeout 120 smbd --foreground --no-process-group --debug-stdout --configfile="$PWD/smb.conf" &
        trap 'kill $!' EXIT
        client=(smbclient //127.0.0.1/share --port "$3" --user % --configfile smb.conf --command)
        until "${client[@]}" ls; do
            kill -0 $!
            sleep 1
        done
        "${client[@]}" 'mkdir old; put source/large old/large; rename old new; get new/large back'
        cmp source/large back
        cmp source/large "$target/new/large"
        ;;
    *) exit 2 ;;
esac
rm -r "$target"
