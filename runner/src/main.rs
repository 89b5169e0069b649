//! lectern-runner: runs an assignment's tests on students' programs, either for a cluster or standalone.
//!
//! The `lectern_runner` library does the sandboxing and scoring. This binary adds the subcommands: `cli` defines and runs
//! them, and `serve` checks submissions from a cluster.

#[cfg(target_os = "linux")]
mod cli;
#[cfg(target_os = "linux")]
mod serve;

#[cfg(target_os = "linux")]
fn main() -> std::process::ExitCode {
    cli::commands::main()
}

#[cfg(not(target_os = "linux"))]
fn main() -> std::process::ExitCode {
    eprintln!("lectern-runner needs Linux");
    std::process::ExitCode::FAILURE
}
