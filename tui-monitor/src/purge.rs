//! The `purge` subcommand, which makes all nodes remove deleted data from their files and waits until they finish.

use std::collections::BTreeMap;
use std::time::{Duration, Instant};

use lectern_client::Reason;
use lectern_frontend::features::cluster::Cluster;
use lectern_frontend::session::{Error, Result, Session, output};
use lectern_frontend::text;
use lectern_proto::v1::PurgeDisksRequest;
use serde_json::json;

use crate::orders::call_leader;

/// The time between two checks of the progress.
const POLL: Duration = Duration::from_millis(200);
/// How long to keep waiting for an unresponsive node once all other nodes are done.
const SILENCE: Duration = Duration::from_secs(5);
/// The text shown in place of the current purge step if a node doesn't respond.
const SILENT: &str = "does not answer";

/// Starts a purge, and waits until every node has finished it.
pub async fn run(within: Duration, session: &Session) -> Result<()> {
    let index = call_leader(PurgeDisksRequest {}, session).await?.index;
    let (started, mut last_busy) = (Instant::now(), Instant::now());
    // Each node's current purge step, or `None` once the node is done.
    let mut steps: BTreeMap<u64, Option<String>> = BTreeMap::new();
    loop {
        match Cluster::fetch(session.client()).await {
            Ok(cluster) => update(&mut steps, &cluster, index),
            Err(error) if error.is_transient() => {}
            Err(error) => return Err(error),
        }
        let pending: Vec<_> = steps.iter().filter_map(|(node, step)| Some((node, step.as_deref()?))).collect();
        if pending.is_empty() && !steps.is_empty() {
            let value = json!({"index": index, "nodes": steps.keys().collect::<Vec<_>>(), "done": true});
            return session.show(value, || "All nodes have purged deleted data from their files.".to_owned());
        }
        if pending.iter().any(|(_, step)| *step != SILENT && !step.starts_with("failed")) {
            last_busy = Instant::now();
        }
        if started.elapsed() >= within || last_busy.elapsed() >= SILENCE {
            let lines: Vec<String> = pending.iter().map(|(node, step)| format!("node {node}: {step}")).collect();
            let lines = if lines.is_empty() { "no node answers".to_owned() } else { lines.join("; ") };
            return Err(Error::unavailable(Reason::NotYet, format!("the purge is not finished ({lines})"))
                .with_advice("each node continues by itself; `lectern-monitor status --json` shows its progress"));
        }
        tokio::time::sleep(POLL).await;
    }
}

/// Records each node's current purge step. Prints changed steps if a user is watching the terminal.
fn update(steps: &mut BTreeMap<u64, Option<String>>, cluster: &Cluster, index: u64) {
    for (&node, member) in &cluster.nodes {
        let purge = member.status.purge.clone().unwrap_or_default();
        let is_done = purge.purged_index >= index || steps.get(&node) == Some(&None);
        let step = (!is_done).then(|| match &*purge.step {
            _ if !member.reachable => SILENT.to_owned(),
            "" => "waiting to start".to_owned(),
            step => text::clean(step),
        });
        if steps.get(&node) != Some(&step) && output::stderr_is_terminal() {
            output::note(&format!("node {node}: {}", step.as_deref().unwrap_or("done")));
        }
        steps.insert(node, step);
    }
}
