//! The git remote helper. Git runs it for remote URLs such as `lectern::cs101/hw1`.

use std::process::ExitCode;

fn main() -> ExitCode {
    lectern_frontend::git::main()
}
