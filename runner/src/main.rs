//! lectern-runner: runs an assignment's tests on students' programs, either for a cluster or standalone.
//!
//! The `lectern_runner` library does the sandboxing and scoring. This binary adds the subcommands: `cli` defines them,
//! `serve` checks submissions from a cluster, `verify` validates tests before they are published, and `display` formats
//! results. Start reading at `commands::try_bundle`, which checks one submission locally.

#[cfg(target_os = "linux")]
mod cli;
#[cfg(target_os = "linux")]
mod commands;
#[cfg(target_os = "linux")]
mod display;
#[cfg(target_os = "linux")]
mod images;
#[cfg(target_os = "linux")]
mod local_tests;
#[cfg(target_os = "linux")]
mod new_tests;
#[cfg(target_os = "linux")]
mod serve;
#[cfg(target_os = "linux")]
mod verify;

#[cfg(target_os = "linux")]
fn main() -> std::process::ExitCode {
    commands::main()
}

#[cfg(not(target_os = "linux"))]
fn main() -> std::process::ExitCode {
    eprintln!("lectern-runner needs Linux");
    std::process::ExitCode::FAILURE
}
