# shellcheck shell=bash
# Rebuilds lectern-server with profile-guided optimisation. To be sourced after common.sh.
#
# The steps are those of "Profile-guided Optimization" in the rustc book: instrument, train, merge the profiles, and build again.

PGO=$CARGO_TARGET_DIR/pgo

# Sets PROFDATA. The profile's format changes between versions of LLVM, so the tool must match the compiler.
find_profdata() {
  local llvm candidate
  [ -z "${LECTERN_SKIP_BUILD:-}" ] || usage_error '--pgo builds the server, so unset LECTERN_SKIP_BUILD'
  llvm=$(rustc -vV | sed -n 's/^LLVM version: \([0-9]*\).*/\1/p')

  for candidate in "$(rustc --print target-libdir)/../bin/llvm-profdata" "llvm-profdata-$llvm" llvm-profdata; do
    if [[ $("$candidate" --version 2>/dev/null) = *"version $llvm."* ]]; then
      PROFDATA=$candidate
      return 0
    fi
  done
  fail "--pgo needs llvm-profdata of LLVM $llvm. Run \`rustup component add llvm-tools\`, or put it on your PATH."
}

# compile_server STEP FLAG: builds the server, and passes FLAG to rustc for our own crates.
#
# RUSTFLAGS would compile RocksDB again. With a wrapper, cargo shares the dependencies, and keeps each step's crates apart.
# It does that with `-C metadata`, which also changes all symbols. The wrapper undoes this, or the profile would match no function.
compile_server() {
  local wrapper=$PGO/$1-rustc
  cat >"$wrapper" <<WRAPPER
#!/usr/bin/env bash
exec "\${@/#metadata=*/metadata=\$CARGO_PKG_NAME}" $(printf %q "$2")
WRAPPER
  chmod +x "$wrapper"

  RUSTC_WORKSPACE_WRAPPER=$wrapper compile --bin lectern-server
}

# Never train on the comparison with etcd, because that measures the result.
# The storm is slow enough for a busy machine. Under overload, its waiting students would use up the open files.
train_server() (
  export LECTERN_TEST_TRAINING=1
  "$BIN/lectern-bench" deadline --classes 500 --seconds 30 &&
    "$BIN/lectern-bench" exam --students 300 --sign-in-seconds 15 --seconds 30 &&
    "$BIN/lectern-bench" storm --students 10000 --seconds 60 --runners 0
)

# Replaces the plain server in $BIN, until the next build. The profile is reused while the plain server stays the same.
optimise_server() {
  local plain
  plain=$(cksum <"$BIN/lectern-server")
  mkdir -p "$PGO"

  if [ "$(cat "$PGO/trained-for" 2>/dev/null)" != "$plain" ]; then
    say 'Building an instrumented server …'
    compile_server instrument "-Cprofile-generate=$PGO/raw"

    say 'Training it on a deadline, an exam and a storm of submissions …'
    rm -rf "$PGO/raw" "$PGO/trained-for"
    train_server >"$PGO/training.log" 2>&1 || fail "the training failed: see $PGO/training.log"
    "$PROFDATA" merge --output "$PGO/server.profdata" "$PGO/raw"
    printf '%s\n' "$plain" >"$PGO/trained-for"
  fi

  say 'Building the server with its profile …'
  compile_server optimise "-Cprofile-use=$PGO/server.profdata"
}
