//! The instructor program.

use std::process::ExitCode;

fn main() -> ExitCode {
    lectern_instructor::main()
}
