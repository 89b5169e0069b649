//! Measures the upload of a large file, and its effect on concurrent small writes.

use std::path::Path;
use std::time::{Duration, Instant};

use tokio::runtime::Runtime;

use crate::BenchResult;
use crate::caller::Workload;
use crate::lectern::{FILE_BYTES, Lectern};
use crate::stats::Stats;
use crate::system::{System as _, callers};
use crate::{load, machine};

/// The number of concurrent writers. Each writer sends at most one write per `WRITE_INTERVAL`.
const WRITERS: usize = 4;
const WRITE_INTERVAL: Duration = Duration::from_millis(40);

/// The results of one upload.
pub struct Upload {
    /// The figures for small writes with no upload running.
    pub baseline: Stats,
    /// The figures for small writes during the upload.
    pub loaded: Stats,
    /// The upload rate, timed from starting the student program until the submission is acknowledged.
    pub bytes_per_second: f64,
    /// The bytes written to disk per byte of the uploaded file, summed over all nodes. Includes the small writes.
    pub write_amplification: f64,
}

/// Measures small writes twice: first on their own for `baseline_time`, then while `lectern-student` submits a large
/// file. Each turn uses a different file.
#[allow(clippy::cast_precision_loss, reason = "bytes of an upload are far below 2^52")]
pub fn measure(
    lectern: &mut Lectern,
    runtime: &Runtime,
    scratch: &Path,
    baseline_time: Duration,
    turn: u32,
) -> BenchResult<Upload> {
    let leader = lectern.leader(runtime)?;
    let nodes = lectern.processes();
    let path = lectern.large_file(20_261 + u64::from(turn));
    machine::await_idle_disk(scratch)?;
    let writers = callers(lectern, runtime, (&[leader], WRITERS, WRITERS))?;
    let baseline_sleep = async { tokio::time::sleep(baseline_time).await };
    let (baseline, ()) = runtime.block_on(load::run(
        writers.clone(),
        Workload::Write,
        (&format!("quiet{turn}"), WRITE_INTERVAL),
        &nodes,
        baseline_sleep,
    ))?;
    let written = || nodes.iter().map(|process| machine::written_bytes(*process)).sum::<u64>();
    let student = lectern.class.student.clone();
    let submit = async {
        let (before, began) = (written(), Instant::now());
        let output = tokio::task::spawn_blocking(move || student.run(&["submit", "cs101/work", &path])).await;
        (output, began.elapsed(), written() - before)
    };
    let (loaded, (output, took, written)) = runtime.block_on(load::run(
        writers,
        Workload::Write,
        (&format!("meanwhile{turn}"), WRITE_INTERVAL),
        &nodes,
        submit,
    ))?;
    let output = output?;
    if output.code != 0 {
        return Err(format!("the file was not handed in: {}", output.stderr).into());
    }
    let bytes_per_second = f64::from(FILE_BYTES) / took.as_secs_f64();
    Ok(Upload { baseline, loaded, bytes_per_second, write_amplification: written as f64 / f64::from(FILE_BYTES) })
}
