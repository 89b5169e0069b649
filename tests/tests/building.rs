//! Tests how the scripts choose a RocksDB, and how they show a build's progress.

use std::process::{Command, Stdio};

use lectern_tests::RunResult;

/// Points the scripts at the current folder, and gives them a system whose RocksDB has the version `$VERSION`.
const SETUP: &str = r#"
    . "$0"
    BIN=$PWD SYSTEM_ROCKSDB_CONFIG=$PWD/config CLUSTER_FOLDERS=("$PWD/demo") CXX=true VERSION=708
    echo LZ4_compress >librocksdb.so
    system_rocksdb_file() { [ "$VERSION" != 0 ] && echo "$PWD/librocksdb.so"; }
    system_rocksdb_version() { echo "$VERSION"; }
    store() { mkdir -p "$1/node1/data/log"; echo "  rocksdb_version=$2" >"$1/node1/data/log/OPTIONS-7"; }
    compile_bundled() { mkdir -p build/librocksdb-sys/1/out; touch build/librocksdb-sys/1/out/librocksdb.a; }
"#;

/// Runs the commands in an empty folder.
fn bash(commands: &str) -> RunResult {
    let folder = tempfile::tempdir().expect("a temporary folder");
    let mut bash = Command::new("bash");
    bash.arg("-c")
        .arg(format!("{SETUP}{commands}"))
        .arg(concat!(env!("CARGO_MANIFEST_DIR"), "/../scripts/lib/common.sh"));
    bash.current_dir(folder.path()).stdin(Stdio::null()).env("LECTERN_INSTALL", "no");
    bash.env_remove("ROCKSDB_COMPILE").env_remove("ROCKSDB_LIB_DIR").env_remove("BUILD_PROFILE");
    RunResult::new(commands.into(), bash.output().expect("bash starts")).ok()
}

#[test]
fn system_rocksdb_is_chosen_only_if_it_fits() {
    for (situation, library, reason) in [
        ("", "system", ""),
        ("store demo 7.8.3", "system", ""),
        ("compile_bundled; ROCKSDB_COMPILE=0", "system", ""),
        ("VERSION=0", "bundled", "is not installed"),
        ("VERSION=611", "bundled", "is older than 7.8"),
        ("VERSION=9900", "bundled", "is newer than the bundled one"),
        (": >librocksdb.so", "bundled", "has no LZ4"),
        ("CXX=false", "bundled", "C++ compiler"),
        ("choose_rocksdb; store demo 11.8.1", "bundled", "too old for the data"),
        ("store 'my cluster' 7.10.0; note_cluster_folder start --dir 'my cluster'", "bundled", "too old for the data"),
        ("choose_rocksdb; ROCKSDB_COMPILE=1", "bundled", ""),
        ("choose_rocksdb; BUILD_PROFILE=dist", "bundled", ""),
        ("compile_bundled", "bundled", ""),
    ] {
        let commands = format!("{situation}\nchoose_rocksdb; links_system_rocksdb && echo system || echo bundled");

        let ran = bash(&commands);

        assert!(ran.stdout.trim() == library && ran.stderr.contains(reason), "{ran:?}");
    }
}

/// Gives `scripts/cxx` a RocksDB of one file, and a compiler that prints the objects that it makes.
const FAKE_ROCKSDB: &str = r#"
    work=$PWD
    printf '#!/bin/sh\n[ "$1" = --version ] || { echo "$3"; echo code >"$3"; }\n' >compiler
    chmod +x compiler
    compile_rocksdb() (
        local version=$1 profile=$2 hash=$3 flag=$4
        local out=$work/target/$profile/build/librocksdb-sys/000000000000000$hash/out
        mkdir -p "$out" "$work/$version/rocksdb"
        cd "$work/$version"
        touch rocksdb/db.cc
        echo db.cc >rocksdb_lib_sources.txt
        LECTERN_CXX=$work/compiler "$ROOT/scripts/cxx" "$flag" -o "$out/db.o" -c rocksdb/db.cc
        test -s "$out/db.o"
    )
"#;

#[test]
fn profiles_share_only_equal_builds_of_rocksdb() {
    for (second_build, compilations) in [("11.8 tune 2 -O2", 1), ("11.8 debug 2 -O1", 2), ("11.9 tune 2 -O2", 2)] {
        let commands = format!("{FAKE_ROCKSDB}compile_rocksdb 11.8 dist 1 -O2; compile_rocksdb {second_build}");

        let ran = bash(&commands);

        assert_eq!(ran.stdout.lines().count(), compilations, "{ran:?}");
    }
}

/// Replaces apt with a stub that prints what it would install.
const FAKE_APT: &str = r#"
    apt-get() { [ "$1" = update ] || echo "apt-get $*" >&2; }
    apt-cache() { :; }
    env() { "${@:2}"; }
    sudo() { [ "$1" = -n ] || "$@"; }
    export -f apt-get apt-cache env sudo
    export LIBCLANG_PATH=/ LECTERN_INSTALL=yes
"#;

fn installed(ran: &RunResult) -> Vec<&str> {
    ran.stderr.lines().filter_map(|line| line.strip_prefix("apt-get install -y ")).collect()
}

#[test]
fn optional_packages_are_offered_together() {
    for (situation, expected) in [
        ("VERSION=0", &["bubblewrap librocksdb-dev"][..]),
        ("", &["bubblewrap"]),
        ("VERSION=0 ROCKSDB_COMPILE=1", &["bubblewrap"]),
        ("VERSION=0 LECTERN_INSTALL=no", &[]),
        ("apt-get() { false; }", &[]),
    ] {
        let ran = bash(&format!("{FAKE_APT}{situation}\nwant_package bubblewrap it; prepare_build"));

        assert_eq!(installed(&ran), expected, "{ran:?}");
    }
}

/// The rest of a first build runs without a terminal, and must not install what the user has refused.
#[test]
fn only_a_new_demo_offers_bubblewrap() {
    let start_demo = r#"
        cargo() { false; }
        export -f cargo
        export CARGO_TARGET_DIR=$PWD ROCKSDB_LIB_DIR=/ LECTERN_SKIP_BUILD=
        mkdir -p debug/build
        ! "$ROOT/scripts/demo" --no-tui --dir demo
    "#;
    for (situation, expected) in [
        ("export LECTERN_BWRAP=/nowhere", &["bubblewrap"][..]),
        ("export LECTERN_BWRAP=/nowhere; mkdir -p demo/accounts", &[]),
        ("export LECTERN_BWRAP=/bin/sh", &[]),
    ] {
        let ran = bash(&format!("{FAKE_APT}{situation}{start_demo}"));

        assert_eq!(installed(&ran), expected, "{ran:?}");
        assert!(ran.stderr.contains("the build failed"), "{ran:?}");
    }
}

#[test]
fn estimate_counts_only_a_smaller_earlier_build() {
    for (files, total, built) in [
        ("none", "TESTS_COST", "0"),
        ("lectern-server", "ALL_PROGRAMS_COST", "$FIRST_SCREEN_COST"),
        ("lectern-server lectern-extract", "TESTS_COST", "$ALL_PROGRAMS_COST"),
        ("lectern-server lectern-extract", "ALL_PROGRAMS_COST", "0"),
        ("lectern-server lectern-extract build/lectern-tests/1/out/end_to_end-1", "TESTS_COST", "0"),
    ] {
        let commands = format!(
            "mkdir -p build/lectern-tests/1/out; touch {files}; chmod +x {files}; echo $(head_start ${total}) {built}"
        );

        let output = bash(&commands).stdout;

        let (counted, expected) = output.trim().split_once(' ').expect("two numbers");
        assert_eq!(counted, expected, "{files}");
    }
}

#[test]
fn log_gets_plain_progress_and_all_errors() {
    let mut lines = Vec::new();
    for number in 0..100 {
        lines.push(format!("   Compiling crate{number} v1.0.0"));
        let message = serde_json::json!({
            "reason": "compiler-artifact",
            "target": { "name": format!("crate{number}") },
            "profile": { "test": false },
            "features": [],
            "fresh": false,
        });
        lines.push(message.to_string());
    }
    lines.push("error[E0425]: cannot find value `x`\n --> src/lib.rs:1:1\n".into());

    let log = bash(&format!("choose_rocksdb; show_progress 100 <<'END'\n{}END", lines.join("\n"))).stderr;

    assert_eq!(log.lines().filter(|line| line.starts_with("Building: ")).count(), 10, "{log}");
    assert!(log.contains("Building: 50%, about ") && !log.contains(['\r', '\x1b']), "{log}");
    assert!(log.ends_with("left\nerror[E0425]: cannot find value `x`\n --> src/lib.rs:1:1\n"), "{log}");
}
