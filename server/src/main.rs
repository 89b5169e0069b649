//! The `lectern-server` binary, which runs one node of a Lectern cluster. The implementation is in the `lectern_server`
//! library, starting at its `cli` module.

use std::io::Write;
use std::process::ExitCode;

use clap::Parser;
use lectern_server::{
    cli::{Cli, exit_code},
    fatal,
};

// RocksDB and tokio threads allocate constantly and free each other's allocations. For this workload, jemalloc is
// faster and uses less memory than the system allocator. RocksDB's own allocations also go through jemalloc.
#[cfg(feature = "jemalloc")]
#[global_allocator]
static ALLOCATOR: tikv_jemallocator::Jemalloc = tikv_jemallocator::Jemalloc;

fn main() -> ExitCode {
    fatal::abort_on_panic();
    let result = Cli::parse().run();
    lectern_server::logging::finish();

    match result {
        Ok(()) => ExitCode::SUCCESS,
        Err(problem) => {
            let _ignored = writeln!(std::io::stderr(), "lectern-server: {problem}");
            ExitCode::from(exit_code(&problem))
        }
    }
}
