//! Adapts the server to the system's RocksDB, if the build links that one instead of compiling the bundled one. See
//! CONTRIBUTING.md.

#![allow(clippy::print_stdout, reason = "Cargo reads build script instructions from stdout")]

use std::env;
use std::path::Path;

/// From this version, RocksDB has every C function that the server calls.
const COMPLETE_API: (u32, u32) = (9, 10);

fn main() {
    println!("cargo::rustc-check-cfg=cfg(system_rocksdb)");
    println!("cargo::rerun-if-changed=build");
    let Some(folder) = system_library_folder() else { return };

    let mut compiler = cc::Build::new();
    // Some systems compile RocksDB without type information, which a subclass would otherwise refer to.
    compiler.cpp(true).std("c++23").flag("-fno-rtti").define("NDEBUG", None).warnings(false);
    compiler.include(Path::new(&folder).with_file_name("include"));

    let (major, minor) = library_version(compiler.clone());
    if (major, minor) < COMPLETE_API {
        // The callers are in the `rocksdb` crate, which the linker reads after this archive.
        compiler.file("build/rocksdb_shim.cc").link_lib_modifier("+whole-archive").compile("rocksdb_shim");
    }

    println!("cargo::rustc-cfg=system_rocksdb");
    println!("cargo::rustc-env=LECTERN_SYSTEM_ROCKSDB={major}.{minor}");
    println!("cargo::rustc-link-arg=-Wl,-rpath,{folder}");
    if env::var("PROFILE").is_ok_and(|profile| profile == "release") {
        println!("cargo::warning=linking the system's RocksDB; for a real course, build with ROCKSDB_COMPILE=1");
    }
}

/// Makes the same choice as the build script of `librocksdb-sys`.
fn system_library_folder() -> Option<String> {
    println!("cargo::rerun-if-env-changed=ROCKSDB_COMPILE");
    let compile = env::var("ROCKSDB_COMPILE").unwrap_or_default();
    if compile == "1" || compile.eq_ignore_ascii_case("true") {
        return None;
    }

    println!("cargo::rerun-if-env-changed=ROCKSDB_LIB_DIR");
    println!("cargo::rerun-if-env-changed=LECTERN_ROCKSDB_FILE");
    env::var("ROCKSDB_LIB_DIR").ok()
}

fn library_version(mut compiler: cc::Build) -> (u32, u32) {
    let expanded = compiler.file("build/rocksdb_version.cc").expand();
    let expanded = String::from_utf8_lossy(&expanded);

    let mut numbers = expanded.lines().rev().filter_map(|line| line.trim().parse().ok());
    let minor = numbers.next().expect("rocksdb/version.h has the minor version");
    let major = numbers.next().expect("rocksdb/version.h has the major version");
    (major, minor)
}
