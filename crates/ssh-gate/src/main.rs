//! lectern-ssh turns this machine into a gate: it serves the student program over OpenSSH, so that students don't have
//! to install anything.
//!
//! ```text
//! sshd ── lectern-ssh -c enter ── bwrap ── lectern-ssh confine ── lectern-student, or git-remote-lectern
//!         has the gate's files             has one connection's pass and token
//! ```
//!
//! There is no daemon. sshd runs this program as the shell of the users `learn` and `me`, and also runs it to look up
//! public keys.
//!
//! Start with the `connection` module, which serves one connection. `request` parses the connection's command, and
//! `sandbox` isolates the program that the command runs. `install` sets up the machine, using `users`, `sshd` and
//! `settings`.

#[cfg(target_os = "linux")]
mod cli;
#[cfg(target_os = "linux")]
mod connection;
#[cfg(target_os = "linux")]
mod install;
#[cfg(target_os = "linux")]
mod keys;
#[cfg(target_os = "linux")]
mod sandbox;
#[cfg(target_os = "linux")]
mod settings;
#[cfg(target_os = "linux")]
mod slots;
#[cfg(target_os = "linux")]
mod sshd;

#[cfg(target_os = "linux")]
use lectern_ssh::{request, system, users};

#[cfg(target_os = "linux")]
fn main() -> std::process::ExitCode {
    cli::main()
}

#[cfg(not(target_os = "linux"))]
fn main() -> std::process::ExitCode {
    eprintln!("lectern-ssh needs Linux");
    std::process::ExitCode::FAILURE
}
