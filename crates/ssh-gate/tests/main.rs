//! `cargo test` builds a package's programs only if it has an integration test. The end-to-end tests need them.

#![cfg(target_os = "linux")]

#[test]
fn program_prints_its_version() {
    let output =
        std::process::Command::new(env!("CARGO_BIN_EXE_lectern-ssh")).arg("--version").env_clear().output().unwrap();
    assert_eq!(String::from_utf8_lossy(&output.stdout), concat!("lectern-ssh ", env!("CARGO_PKG_VERSION"), "\n"));
}
