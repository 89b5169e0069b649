//! Measures how fast an idle cluster stores large values. Each turn uses new clusters, one at a time.

use std::path::Path;

use tokio::runtime::Runtime;

use crate::etcd::Etcd;
use crate::lectern::Lectern;
use crate::report::Comparison;
use crate::system::System;
use crate::{BenchResult, machine, print_line};

/// The name of the report's row, which also selects this benchmark in `--only`.
pub const NAME: &str = "store_200mb";
const MEGABYTES: u32 = 200;

/// Stores 200 MB in each system `turns` times, and compares the rates.
pub fn measure(runtime: &Runtime, etcd: Option<&Path>, turns: u32) -> BenchResult<Comparison> {
    let mut rates = Vec::new();
    for _ in 0..turns {
        let ours = rate(&mut Lectern::start(runtime)?, runtime)?;
        let other = etcd.map(|program| rate(&mut Etcd::start(runtime, program)?, runtime)).transpose()?;
        rates.push((Some(ours), other));
    }
    Ok(Comparison::from_turns(NAME, &rates))
}

/// Returns the system's rate in MB/s.
pub fn rate(system: &mut dyn System, runtime: &Runtime) -> BenchResult<f64> {
    machine::await_idle_disk(tempfile::tempdir()?.path())?;
    let seconds = system.fill(runtime, u64::from(MEGABYTES) * 1_000_000)?.as_secs_f64();
    print_line(&format!("{NAME:<18} {:<8} {seconds:.1} s", system.name()));
    Ok(f64::from(MEGABYTES) / seconds)
}
