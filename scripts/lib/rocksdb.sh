# shellcheck shell=bash
# Chooses between the system's RocksDB, which saves minutes of compiling, and the bundled one. See CONTRIBUTING.md.

# While this file exists, cargo links the system's library.
SYSTEM_ROCKSDB_CONFIG=$ROOT/.cargo/system-rocksdb.toml
# Versions are written as MAJOR * 100 + MINOR.
OLDEST_ROCKSDB=708
# The clusters that the server must be able to open.
CLUSTER_FOLDERS=("$RUN/demo" "$RUN/cluster")

# Adds the folder of `--dir` among the arguments to CLUSTER_FOLDERS.
note_cluster_folder() {
  local word previous=''
  for word; do
    case $previous:$word in
      --dir:*) CLUSTER_FOLDERS+=("$word") ;;
      *:--dir=*) CLUSTER_FOLDERS+=("${word#--dir=}") ;;
    esac
    previous=$word
  done
}

# Reads versions such as 7.8.3, one a line. Prints the newest, or 0 if there is none.
newest_version() { awk -F. '$1 * 100 + $2 > newest { newest = $1 * 100 + $2 } END { print newest + 0 }'; }

bundled_rocksdb_version() { sed -n '/^name = "librocksdb-sys"/{n;s/.*+//p;}' "$ROOT/Cargo.lock" | newest_version; }

system_rocksdb_version() {
  { ${CXX:-c++} -E -P "$ROOT/server/build/rocksdb_version.cc" 2>/dev/null || true; } | tail -n 2 | paste -sd. - | newest_version
}

stored_rocksdb_version() {
  local folder
  for folder in ${CLUSTER_FOLDERS[@]+"${CLUSTER_FOLDERS[@]}"}; do
    sed -n 's/^ *rocksdb_version=//p' "$folder"/node*/data/log/OPTIONS-* 2>/dev/null || true
  done | newest_version
}

# Prints the file of the system's library. Fails if there is none.
system_rocksdb_file() {
  local file
  file=$(${CXX:-c++} -print-file-name=librocksdb.so) && [[ $file = /* ]] && realpath "$file"
}

bundled_rocksdb_is_built() { compgen -G "$BIN/build/librocksdb-sys/*/out/librocksdb.a" >/dev/null; }

links_system_rocksdb() { [ "${ROCKSDB_COMPILE:-}" != 1 ] && { [ -n "${ROCKSDB_LIB_DIR:-}" ] || [ -f "$SYSTEM_ROCKSDB_CONFIG" ]; }; }

offer_system_rocksdb() {
  local offered
  command -v apt-get >/dev/null 2>&1 || return 0
  # Before its first update, apt knows no version.
  offered=$(LC_ALL=C apt-cache policy librocksdb-dev | sed -n 's/^ *Candidate: //p' | newest_version)
  [ "$offered" = 0 ] || [ "$offered" -ge "$OLDEST_ROCKSDB" ] || return 0
  want_package librocksdb-dev 'RocksDB (saves about six minutes of compiling)'
  offer_packages
}

# Prints why the library in FILE can't be used, or nothing if it can.
system_rocksdb_problem() {
  local file=$1 version
  version=$(system_rocksdb_version)

  if [ "$version" -lt "$OLDEST_ROCKSDB" ]; then
    echo 'is older than 7.8, or has no headers'
  elif [ "$version" -gt "$(bundled_rocksdb_version)" ]; then
    echo 'is newer than the bundled one'
  elif [ "$version" -lt "$(stored_rocksdb_version)" ]; then
    echo 'is too old for the data of your demo or cluster'
  elif grep -qsF "\"$file\"" "$SYSTEM_ROCKSDB_CONFIG"; then
    : # It has passed the slower checks before.
  elif ! grep -q LZ4_ "$file"; then
    echo 'has no LZ4 compression'
  elif ! ${CXX:-c++} -std=c++23 -DNDEBUG -fno-rtti -fPIC -shared -Wl,--no-undefined -o /dev/null \
    "$ROOT/server/build/rocksdb_shim.cc" "$file" 2>/dev/null; then
    echo "doesn't work with this C++ compiler"
  fi
}

use_system_rocksdb() {
  local file=$1
  # Another build may be reading the settings.
  ! grep -qsF "\"$file\"" "$SYSTEM_ROCKSDB_CONFIG" || return 0

  cat >"$SYSTEM_ROCKSDB_CONFIG" <<EOF
# Written by scripts/lib/rocksdb.sh. Run a script with ROCKSDB_COMPILE=1 to use the bundled RocksDB instead.
[env]
ROCKSDB_LIB_DIR = "${file%/*}"
# The server is built again when an upgrade of the system changes this name.
LECTERN_ROCKSDB_FILE = "$file"

# The system's RocksDB brings its own LZ4. Because this setting differs, cargo also keeps both builds side by side.
[profile.dev.package]
lz4-sys.opt-level = 0
EOF
}

choose_rocksdb() {
  local switch=${ROCKSDB_COMPILE:-} file problem
  if [ "$BUILD_PROFILE" != dev ]; then
    export ROCKSDB_COMPILE=1
    return 0
  fi

  # The file records the choice. With the variable set, this build would differ from the next one without it.
  unset ROCKSDB_COMPILE
  case $switch in
    1 | true)
      [ ! -f "$SYSTEM_ROCKSDB_CONFIG" ] || say 'Switching this checkout to the bundled RocksDB. ROCKSDB_COMPILE=0 switches back.'
      unset ROCKSDB_LIB_DIR
      rm -f "$SYSTEM_ROCKSDB_CONFIG"
      return 0 ;;
    0 | false) ;;
    # Once the bundled library is compiled, the system's would save nothing.
    '') if [ ! -f "$SYSTEM_ROCKSDB_CONFIG" ] && bundled_rocksdb_is_built; then return 0; fi ;;
    *) usage_error "ROCKSDB_COMPILE is \`$switch\`; use 1 for the bundled RocksDB, or 0 for the system's" ;;
  esac
  [ -z "${ROCKSDB_LIB_DIR:-}" ] || return 0

  system_rocksdb_file >/dev/null || offer_system_rocksdb
  problem='is not installed'
  if file=$(system_rocksdb_file); then problem=$(system_rocksdb_problem "$file"); fi

  if [ -z "$problem" ]; then
    use_system_rocksdb "$file"
  else
    say "Using the bundled RocksDB, because the system's $problem."
    rm -f "$SYSTEM_ROCKSDB_CONFIG"
  fi
}
