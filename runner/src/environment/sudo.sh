#!/bin/sh
# Stands in for sudo in a sandbox, whose programs already run as root. It grants nothing.
user='' shell=''
while [ $# -gt 0 ]; do
    case $1 in
    --) shift && break ;;
    -u | --user | -[EHnS]u) user=$2 && shift ;;
    -u*) user=${1#-u} ;;
    --user=*) user=${1#--user=} ;;
    -g | --group | -p | --prompt) shift ;;
    -i | -s | --login | --shell) shell=${SHELL:-/bin/sh} ;;
    -*) ;;
    *) break ;;
    esac
    shift
done
[ $# -gt 0 ] || set -- "${shell:-true}"
if [ -z "$user" ] || [ "$user" = root ]; then
    exec env "$@"
fi
uid=$(id -u "$user") && gid=$(id -g "$user") || exit 1
home=$(getent passwd "$user" | cut -d: -f6)
exec setpriv --reuid "$uid" --regid "$gid" --init-groups env HOME="$home" USER="$user" LOGNAME="$user" "$@"
