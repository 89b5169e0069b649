//! Measures CPU time. A phase whose cost for each student rises with the class has work that grows too fast.

use lectern_client::v1;
use lectern_tests::cluster::PASSWORD;

use crate::deadline::rush::find_leader;
use crate::deadline::site::Site;
use crate::release::client;
use crate::{BenchResult, machine};

const MAX_SAMPLED_SIGN_INS: u32 = 100;

/// The names of an exam's phases, in order. Each lasts until the next begins.
pub const PHASES: [&str; 7] = ["signing in", "starting", "working", "correction", "added time", "failover", "end"];

/// The CPU seconds of one phase.
pub struct Usage {
    pub nodes: f64,
    pub apps: f64,
}

/// Divides the CPU time of the nodes and of this process into `PHASES`.
pub struct Meter {
    /// Each node's process id, and its CPU seconds when the phase began.
    nodes: Vec<(u32, f64)>,
    apps: f64,
    pub phases: Vec<Usage>,
}

impl Meter {
    pub fn start(site: &Site) -> Self {
        let nodes = site.processes().into_iter().map(|node| (node, machine::cpu_seconds(node))).collect();
        Self { nodes, apps: machine::cpu_seconds(std::process::id()), phases: Vec::new() }
    }

    pub fn end_phase(&mut self) {
        // A killed node reads as 0.
        let used = |process: u32, before: &mut f64| {
            let now = machine::cpu_seconds(process).max(*before);
            now - std::mem::replace(before, now)
        };
        let nodes = self.nodes.iter_mut().map(|(node, before)| used(*node, before)).sum();
        let apps = used(std::process::id(), &mut self.apps);
        self.phases.push(Usage { nodes, apps });
    }
}

/// Returns the leader's CPU milliseconds for one sign-in, from sign-ins that follow each other on one connection.
pub async fn sign_in_ms(site: &Site, students: u32) -> BenchResult<f64> {
    let cluster = site.cluster.as_ref().ok_or("the nodes are on another machine")?;
    let leader = find_leader(&site.admin).await.ok_or("there is no leader")?;
    let process = cluster.pid(leader).ok_or("the leader isn't running")?;
    let connection = client(&cluster.endpoint(leader), &site.tokens[0])?;

    let count = students.min(MAX_SAMPLED_SIGN_INS);
    let before = machine::cpu_seconds(process);
    for student in 0..count {
        let username = site.term.username(student);
        connection
            .call(v1::SignInRequest { username, password: PASSWORD.into(), device_label: "bench".into() })
            .await?;
    }
    Ok((machine::cpu_seconds(process) - before) * 1_000.0 / f64::from(count))
}
