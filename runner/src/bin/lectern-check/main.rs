//! lectern-check: a wrapper that checkers use to start a student's program. The wrapper limits which files the
//! program can open. It doesn't make tests protected, because the checker shares those files.
//!
//! The student's program can read system folders and the submission, and can write to `/tmp`. The kernel enforces this
//! with Landlock, for the program and all its child processes.

#[cfg(target_os = "linux")]
mod confine;

#[cfg(target_os = "linux")]
fn main() -> std::process::ExitCode {
    confine::main()
}

#[cfg(not(target_os = "linux"))]
fn main() -> std::process::ExitCode {
    eprintln!("lectern-check needs Linux");
    std::process::ExitCode::FAILURE
}
