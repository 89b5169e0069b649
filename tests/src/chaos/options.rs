//! The command-line options of `lectern-chaos`.

use std::path::PathBuf;
use std::time::{Duration, SystemTime, UNIX_EPOCH};

use clap::Parser;

use crate::chaos::plan::Kind;

/// Inject faults into a cluster of real processes and check that clients see consistent results
///
/// Runs three or five nodes, each in its own network namespace if the system allows it. Nodes are killed, paused and
/// partitioned, and their clocks are changed, while clients record their requests and responses. Registers, drafts and
/// lists must be linearizable. Each idempotency key must have one effect and one response. Runners are killed and
/// paused too, and each submission must get one correct outcome per checker version. Grades must follow from the
/// current rules, and no commit pushed with git may be lost.
///
/// Exit codes: 0 success, 1 violation found, 2 the test could not run, 130 interrupted.
#[derive(Clone, Debug, Parser)]
#[expect(clippy::struct_excessive_bools, reason = "each field is a command-line flag")]
#[command(name = "lectern-chaos", version)]
pub struct Options {
    /// How long to inject faults
    #[arg(long, value_name = "N", default_value_t = 60, value_parser = clap::value_parser!(u64).range(5..=86_400))]
    pub seconds: u64,
    /// Run longer if needed, until this many node faults were tried
    #[arg(long, value_name = "N", default_value_t = 0)]
    pub min_faults: usize,
    /// Seed for the fault plan, to repeat an earlier plan; random by default
    #[arg(long, value_name = "S")]
    pub seed: Option<u64>,
    /// Number of nodes
    #[arg(long, value_name = "3|5", default_value_t = 3, value_parser = parse_nodes)]
    pub nodes: u32,
    /// Print the report as JSON on the last line of standard output
    #[arg(long)]
    pub json: bool,
    /// Number of concurrent clients
    #[arg(long, value_name = "N", default_value_t = 16, value_parser = clap::value_parser!(u32).range(1..=256))]
    pub clients: u32,
    /// Number of runners, which check submissions and get killed and paused; 0 for none
    #[arg(long, value_name = "N", default_value_t = 2, value_parser = clap::value_parser!(u8).range(0..=16))]
    pub runners: u8,
    /// Don't grade, apply a course folder or push with git
    #[arg(long)]
    pub no_coursework: bool,
    /// Inject only these node faults, such as `kill_leader,delay`
    #[arg(long, value_name = "NAME", value_delimiter = ',')]
    pub faults: Vec<Kind>,
    /// Folder in which to keep the cluster and its logs. Defaults to a temporary folder that is only kept after a
    /// violation
    #[arg(long, value_name = "DIR")]
    pub dir: Option<PathBuf>,
    /// Don't use private network namespaces and mounts, even if the system allows them
    #[arg(long)]
    pub no_namespaces: bool,
    /// Use TLS between nodes and for clients
    #[arg(long)]
    pub tls: bool,
    /// Folder that contains Lectern's programs; defaults to this program's folder
    #[arg(long, value_name = "DIR", env = "LECTERN_TEST_BIN")]
    pub bin: Option<PathBuf>,
}

fn parse_nodes(text: &str) -> Result<u32, String> {
    match text {
        "3" => Ok(3),
        "5" => Ok(5),
        _ => Err("a run has 3 or 5 nodes".into()),
    }
}

impl Options {
    /// Returns the seed from `--seed`, or derives one from the current time.
    pub fn seed(&self) -> u64 {
        self.seed.unwrap_or_else(|| {
            let since = SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default();
            u64::from(since.subsec_nanos()) ^ since.as_secs() << 20
        }) % 1_000_000_007
    }

    /// Returns how long faults are injected.
    pub fn length(&self) -> Duration {
        Duration::from_secs(self.seconds)
    }
}
