//! The `lectern-demo` program.

fn main() -> std::process::ExitCode {
    lectern_demo::main()
}
