//! The entry point of the chaos test. For usage, see `lectern-chaos --help` or `scripts/chaos`.

use std::process::ExitCode;

use clap::Parser;
use lectern_tests::chaos::options::Options;
use lectern_tests::chaos::run::run;
use lectern_tests::chaos::supervise::{CHILD_MODE_ENV, supervise};

fn main() -> ExitCode {
    let options = Options::parse();
    let seed = options.seed();
    match std::env::var(CHILD_MODE_ENV) {
        Ok(inside) => run(&options, seed, inside == "namespaces"),
        Err(_) => supervise(&options, seed),
    }
}
