# shellcheck shell=bash
# Shared by the scripts, which source it: where things are, building, checks of this machine, messages.
#
# Packages install some scripts beside the programs. There nothing is built, and what runs is kept in the user's state folder.

set -euo pipefail

ROOT=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd -P)
# Cargo's own default, so that `cargo build` and the scripts share a build.
export CARGO_TARGET_DIR=${CARGO_TARGET_DIR:-$ROOT/target}
[[ $CARGO_TARGET_DIR = /* ]] || CARGO_TARGET_DIR=$PWD/$CARGO_TARGET_DIR
# `dev` compiles quickly, for the demo and the tests. `dist` makes fast programs, for packages and benchmarks.
# `tune` is optimised too, and rebuilds quickly.
BUILD_PROFILE=${BUILD_PROFILE:-dev}
# The features of the server that we ship. The demo does without them.
SHIPPED_FEATURES=lectern-server/jemalloc
BUILD_FEATURES=''
[ "$BUILD_PROFILE" = dev ] || BUILD_FEATURES=$SHIPPED_FEATURES
if [ -f "$ROOT/Cargo.toml" ]; then
  BIN=$CARGO_TARGET_DIR/${BUILD_PROFILE/#dev/debug}
  RUN=$ROOT/data/run
  # How messages name this script.
  SCRIPT=scripts/${0##*/}
  # shellcheck source=scripts/lib/rocksdb.sh
  . "$ROOT/scripts/lib/rocksdb.sh"
  # shellcheck source=scripts/lib/progress.sh
  . "$ROOT/scripts/lib/progress.sh"
  note_cluster_folder "$@"
else
  BIN=$(cd "$ROOT/../../bin" && pwd -P)
  RUN=${XDG_STATE_HOME:-$HOME/.local/state}/lectern
  SCRIPT=$0
  LECTERN_SKIP_BUILD=1
fi
# A compiler cache, where there is one, makes a second target directory cheap. It is never required.
if [ -d /usr/lib/ccache ]; then PATH=/usr/lib/ccache:$PATH; fi
# What the person who calls a script has exported is about other clusters than those that scripts start.
unset LECTERN_CA LECTERN_PROFILE LECTERN_TOKEN LECTERN_CERT LECTERN_KEY LECTERN_OPERATOR LECTERN_OPERATOR_KEY

QUIET=${QUIET:-}
# Prints a message to standard error. A terminal would break a long one in the middle of a word.
print_wrapped() {
  local size=''
  [ ! -t 2 ] || size=$(stty size <&2 2>/dev/null) || true
  if [[ $size =~ \ ([1-9][0-9]+)$ ]]; then
    fold -s -w "${BASH_REMATCH[1]}" <<<"$1" >&2
  else
    printf '%s\n' "$1" >&2
  fi
}
say() { [ -n "$QUIET" ] || print_wrapped "$*"; }
heading() { printf '\n== %d:%02d  %s ==\n' $((SECONDS / 60)) $((SECONDS % 60)) "$*"; }
fail() { print_wrapped "error: $*"; exit 1; }
usage_error() { print_wrapped "error: $*"; exit 2; }
# What a script says of itself above the line that reads this file.
usage() { sed -n '2,/^\. /s/^# \{0,1\}//p' "$0"; }

# The names of what the build needs and this machine lacks, one a line.
missing_tools() {
  command -v cargo >/dev/null 2>&1 || printf 'rust\n'
  command -v c++ >/dev/null 2>&1 || command -v g++ >/dev/null 2>&1 || command -v clang++ >/dev/null 2>&1 || printf 'a C++ compiler\n'
  command -v make >/dev/null 2>&1 || printf 'make\n'
  have_libclang || printf 'libclang\n'
}

# libclang-cpp, which other packages bring, is another library.
have_libclang() {
  [ -n "${LIBCLANG_PATH:-}" ] && return 0
  { ldconfig -p || true; ls /usr/lib/llvm-*/lib /usr/lib* || true; } 2>/dev/null | grep -E 'libclang(-[0-9.]+)?\.so' >/dev/null && return 0
  command -v xcrun >/dev/null 2>&1
}

SUDO=''
[ "$EUID" = 0 ] || SUDO='sudo '

# apt_command PACKAGE…: prints the command that installs the packages on Debian and Ubuntu.
apt_command() {
  printf '%s' "${SUDO}apt-get update && ${SUDO}env DEBIAN_FRONTEND=noninteractive apt-get install -y $*"
}

# The command that installs the build's tools, for this machine; empty when its package manager is not known.
install_command() {
  if command -v apt-get >/dev/null 2>&1; then
    apt_command libclang-dev g++ make
  elif command -v dnf >/dev/null 2>&1; then
    printf '%s' "${SUDO}dnf install -y clang-devel gcc-c++ make"
  elif command -v brew >/dev/null 2>&1; then
    printf '%s' 'brew install llvm'
  fi
}

# may_install WHAT: asks for consent. Without a terminal, only LECTERN_INSTALL=yes or CI gives it.
may_install() {
  local answer
  [ "${LECTERN_INSTALL:-}" != no ] || return 1
  if [ "${LECTERN_INSTALL:-}" = yes ] || [ "${CI:-false}" != false ]; then
    say "Installing $1 …"
  elif [ -t 0 ]; then
    read -r -p "Install $1? [Y/n] " answer && [[ $answer != [nN]* ]]
  else
    say "There is no terminal to ask in. To install $1, set LECTERN_INSTALL=yes."
    return 1
  fi
}

# Installs libclang, a C++ compiler and make where they are missing; asks first when a person is there.
ensure_tools() {
  local missing command
  missing=$(missing_tools | paste -sd, - | sed 's/,/, /g')
  [ -n "$missing" ] || return 0
  case $missing in
    *rust*) fail 'cargo is missing. Install Rust 1.100 or newer (https://rustup.rs), open a new shell, and run this again.' ;;
  esac
  command=$(install_command)
  [ -n "$command" ] || fail "the build needs: $missing. Install them with this system's packages, and run this again."
  command -v apt-get >/dev/null 2>&1 || say "note: this way to install was never tested on this system: $command"
  # Unattended runs, such as a container's build, install the build's tools unless LECTERN_INSTALL=no.
  [ -t 0 ] || local LECTERN_INSTALL=${LECTERN_INSTALL:-yes}
  may_install "$missing with \`$command\`" || fail "nothing was installed, but the build needs: $missing"
  bash -c "$command" >&2 || fail "the installation failed: $command"
  missing=$(missing_tools | paste -sd, -)
  [ -z "$missing" ] || fail "still missing after the installation: $missing"
}

# want_package PACKAGE DESCRIPTION: adds an optional Debian package to the next offer.
WANTED_PACKAGES='' WANTED_TEXT=''
want_package() { WANTED_PACKAGES+=${WANTED_PACKAGES:+ }$1 WANTED_TEXT+=${WANTED_TEXT:+ and }$2; }

# Offers the wanted packages in one question. Neither a refusal nor a failure stops the build.
offer_packages() {
  local packages=$WANTED_PACKAGES text=$WANTED_TEXT command
  WANTED_PACKAGES='' WANTED_TEXT=''
  [ -n "$packages" ] && command -v apt-get >/dev/null 2>&1 || return 0
  if [ ! -t 0 ]; then
    # Nobody is there to type a password.
    [ -z "$SUDO" ] || sudo -n true 2>/dev/null || return 0
    local LECTERN_INSTALL=${LECTERN_INSTALL:-yes}
  fi
  command=$(apt_command "$packages")
  may_install "$text with \`$command\`" || return 0
  bash -c "$command" >&2 || say "The installation failed. Continuing without $packages."
}

# Refuses to start what the disk cannot hold: MiB needed, and where.
ensure_disk() {
  local need_mib=$1 where=$2 free_kib
  mkdir -p "$where" || fail "cannot create the folder $where"
  free_kib=$(df -Pk "$where" | awk 'NR==2 {print $4}')
  [ "$free_kib" -ge $((need_mib * 1024)) ] ||
    fail "$where has $((free_kib / 1024)) MiB free, but $need_mib MiB are needed. Free some space, or choose a folder on a larger disk."
}

# Has the next build use the bundled RocksDB and jemalloc.
build_as_shipped() { ROCKSDB_COMPILE=1 BUILD_FEATURES=$SHIPPED_FEATURES; }

PROGRAMS=(lectern-demo lectern-server lectern-monitor lectern-student git-remote-lectern lectern-instructor lectern-tutor lectern-extract)

# Checkouts can share a target directory, and cargo compares only the times of files: it would take what another checkout built later
# for this one's. So our own crates are built again whenever the checkout changes.
forget_other_checkout() {
  local built_from=$BIN/.checkout
  if [ -f "$built_from" ]; then
    # Not written again: another script that read it at that moment would find it empty.
    [ "$(cat "$built_from")" != "$ROOT" ] || return 0
    say "The last build was of $(cat "$built_from"). Lectern's own crates are built again."
    run_cargo clean --workspace
  fi
  { mkdir -p "$BIN" && printf '%s\n' "$ROOT" >"$built_from"; } || fail "cannot write to the folder $BIN"
}

prepare_build() {
  ensure_tools
  choose_rocksdb
  offer_packages
  forget_other_checkout
}

# Builds the demo's programs, and others that are named.
build() { build_only "${PROGRAMS[@]}" "$@"; }

# Builds the named programs, unless the caller has built them.
build_only() {
  local program programs=()
  [ -z "${LECTERN_SKIP_BUILD:-}" ] || return 0
  for program; do programs+=(--bin "$program"); done
  prepare_build
  build_targets "${BUILD_COST:-$ALL_PROGRAMS_COST}" "${programs[@]}"
}

# build_targets COST TARGETS…: builds with a line of progress. COST is explained in progress.sh.
build_targets() {
  local cost=$1
  shift
  if [ ! -d "$BIN/build" ]; then
    ensure_disk 6144 "$CARGO_TARGET_DIR"
    say 'Building for the first time. If you interrupt it, the next run resumes.'
  fi

  # The costs don't hold for an optimised build.
  if [ "$BUILD_PROFILE" != dev ]; then
    compile "$@"
  else
    CARGO_TERM_COLOR=never compile --message-format=json-render-diagnostics "$@" 2>&1 | show_progress "$cost"
  fi
}

# `--workspace` has shared crates compiled with the same features each time, whichever targets are wanted.
compile() {
  # The apps' simulator would add tokio's virtual clock to the programs that we ship.
  [ "$BUILD_PROFILE" = dev ] || set -- --exclude lectern-walk "$@"
  run_cargo build --workspace --features "$BUILD_FEATURES" "$@"
}

# Compilers run faster on huge pages, which most systems give only on request. rustc reads the first variable (`opt.thp` in
# jemalloc's manual), and GCC the second ("Memory Allocation Tunables" in glibc's). Servers must not inherit them.
with_huge_pages() {
  if [ -d /sys/kernel/mm/transparent_hugepage ]; then
    MALLOC_CONF=${MALLOC_CONF-thp:always,metadata_thp:always,narenas:1} GLIBC_TUNABLES=${GLIBC_TUNABLES-glibc.malloc.hugetlb=1} "$@"
  else
    "$@"
  fi
}

# cargo may start a compiler cache, which stays: it must not inherit a script's lock (9).
run_cargo() {
  (cd "$ROOT" && with_huge_pages cargo "$1" --profile "$BUILD_PROFILE" --locked "${@:2}") >&2 9>&- || fail 'the build failed: see above'
}

# Answers --help and refuses unknown words from the launcher's help text, so that nobody waits for a build to see either.
check_launcher_arguments() {
  local file=$ROOT/crates/demo/help/${0##*/}.txt help word previous=''
  [ -f "$file" ] || return 0
  help=$(sed "s,{name},$SCRIPT,; s,{run},data/run," "$file")
  for word; do
    case $previous:$word in
      --dir:* | --open:student | --open:instructor | --open:monitor | *:[0-9]* | *:--start-tutor | *:--switch | *:--version) ;;
      *:-h | *:--help | *:help) printf '%s\n' "$help"; exit 0 ;;
      *) [[ $help = *$'\n'"  ${word%%=*} "* ]] || usage_error "unknown argument \`$word\`; see $SCRIPT --help" ;;
    esac
    previous=$word
  done
}

# Runs the launcher, crates/demo.
launch() {
  [ -x "$BIN/lectern-demo" ] || [ -n "${LECTERN_SKIP_BUILD:-}" ] || run_cargo build --workspace --bin lectern-demo
  [ ! -f "$ROOT/Cargo.toml" ] || export LECTERN_DEMO_CHECKOUT=$ROOT
  exec "$BIN/lectern-demo" "$@"
}
