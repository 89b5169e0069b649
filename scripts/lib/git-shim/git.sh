#!/usr/bin/env bash
# Runs this machine's git for a program under wine or qemu. platform-story.sh sets the SHIM_ variables.
set -euo pipefail

# Converts an absolute Windows path. Prints any other text unchanged.
unix_path() {
  local drive=${1:0:2} rest=${1:2}
  if [[ $1 = [A-Z]:\\* ]]; then realpath -m "$WINEPREFIX/dosdevices/${drive,}${rest//\\//}"; else printf '%s' "$1"; fi
}

# Linux can't start the hook in the folder $1, so replace it with a script that starts the emulator.
wrap_hook() {
  mv "$1" "$1.emulated"
  mkdir "$1"
  printf '#!/usr/bin/env bash\nexec %s %q\n' "$SHIM_EMULATOR" "$1.emulated"/pre-receive* >"$1/pre-receive"
  chmod +x "$1/pre-receive"
}

# git.c expects four connections: the three standard streams, then the exit status.
if [ "$1" = --port ]; then
  address=/dev/tcp/127.0.0.1/$2
  shift 2
  # shellcheck disable=SC2094 # Each redirection opens its own connection.
  exec <"$address" >"$address" 2>"$address" 3>"$address"
  trap 'echo $? >&3' EXIT
fi

arguments=()
for argument; do arguments+=("$(unix_path "$argument")"); done
for name in GIT_DIR GIT_WORK_TREE; do
  [ -z "${!name:-}" ] || export "$name=$(unix_path "${!name}")"
done
[ "$1" != receive-pack ] || wrap_hook "${arguments[1]}/hooks"
"$SHIM_GIT" "${arguments[@]}" 3>&-
