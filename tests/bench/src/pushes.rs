//! Measures whether `git push` gets slower as a student's history grows.

use std::time::Instant;

use clap::Args;
use lectern_tests::git::Repository;
use lectern_tests::{Class, Cluster};
use serde_json::json;

use crate::report::rounded;
use crate::system::NODES;
use crate::{BenchResult, print_line};

/// How many of the last pushes are compared with the first push. Each push adds a git pack to a chain, and a new chain
/// starts after 20 packs. So 20 pushes cover every chain length.
const MEASURED: u32 = 20;
/// The slowest measured push may take this many times as long as the first.
const TARGET: f64 = 3.0;
/// The number of files in the project. Each has about 10 KiB at the start.
const FILES: u32 = 10;

/// Push one project many times, and compare the last twenty pushes with the first.
#[derive(Args)]
pub struct Pushes {
    /// Number of pushes.
    #[arg(long, default_value_t = 220, value_parser = clap::value_parser!(u32).range(21..=5_000))]
    count: u32,
    /// Print the results as JSON on the last line.
    #[arg(long)]
    json: bool,
}

impl Pushes {
    /// Runs the benchmark and prints the results.
    pub fn run(&self) -> BenchResult<()> {
        let class = Class::with_cluster(Cluster::bootstrap(NODES));
        class.assignment("hw1", &[]);
        let clone_to = |name| Repository::at(&class.student, class.cluster.path(name)).cloned(&["lectern::cs101/hw1"]);
        let clone = clone_to("work");
        for file in 0..FILES {
            clone.write(&format!("part{file}.txt"), lines(&format!("file {file}"), 160));
        }
        let mut times_ms = Vec::new();
        for push in 1..=self.count {
            let name = format!("part{}.txt", push % FILES);
            clone.commit(&name, clone.read(&name).unwrap_or_default() + &lines(&format!("push {push}"), 6));
            let started = Instant::now();
            clone.ok(&["push"]);
            times_ms.push(started.elapsed().as_secs_f64() * 1000.0);
        }
        if clone_to("copy").id("HEAD") != clone.id("HEAD") {
            return Err("a new clone lacks the last push".into());
        }
        let (first, mut last) = (times_ms[0], times_ms.split_off((self.count - MEASURED) as usize));
        last.sort_by(f64::total_cmp);
        let (median, slowest) = (last[last.len() / 2], last[last.len() - 1]);
        let (ratio, from, to) = (slowest / first, self.count - MEASURED + 1, self.count);
        let verdict = if ratio <= TARGET { "met" } else { "MISSED" };
        print_line(&format!("first push: {first:.0} ms"));
        print_line(&format!("pushes {from} to {to}: median {median:.0} ms, slowest {slowest:.0} ms"));
        print_line(&format!("slowest / first: {ratio:.2} (target: at most {TARGET}, {verdict})"));
        if self.json {
            let pushes = json!({
                "first_ms": rounded(first), "median_ms": rounded(median), "slowest_ms": rounded(slowest),
                "ratio": rounded(ratio), "target": TARGET, "met": ratio <= TARGET,
            });
            print_line(&json!({ "pushes": pushes }).to_string());
        }
        Ok(())
    }
}

/// Returns `count` lines that depend only on `seed`, and that compress poorly.
fn lines(seed: &str, count: u32) -> String {
    (0..count).map(|line| blake3::hash(format!("{seed} {line}").as_bytes()).to_hex().to_string() + "\n").collect()
}
