//! The student program.

use std::process::ExitCode;

fn main() -> ExitCode {
    lectern_student::main()
}
