//! Runs today's server on a cluster that an earlier release stored, and reads the data of stopped nodes.

use std::fs;
use std::net::TcpListener;
use std::path::Path;
use std::process::Command;
use std::time::Duration;

use serde_json::Value;

use super::{Cluster, TIMEOUT};
use crate::program::{Person, RunResult, server};
use crate::wait;

/// How long to wait for other tests that use the same addresses.
const CLAIM_TIMEOUT: Duration = Duration::from_mins(30);

impl Cluster {
    /// Unpacks a cluster of three nodes from an archive in `tests/released`, without starting it.
    ///
    /// The nodes' addresses are part of the stored data, so this waits until no other test uses them.
    pub fn unpack(archive: &Path) -> Self {
        let dir = tempfile::tempdir().expect("a temporary folder");
        extract(archive, dir.path());
        let net = fs::read_to_string(dir.path().join("network")).expect("the archive names its subnet");
        let net = net.trim().to_owned();
        let claim = wait::until_ok("the stored subnet", CLAIM_TIMEOUT, || TcpListener::bind(format!("{net}.254:7600")));

        let cluster = Self::without_data(dir, net, claim, 3);
        for node in 1..=3 {
            let folder = cluster.path(&format!("stored{node}"));
            fs::rename(cluster.data_dir(node), &folder).expect("the archive has three nodes");
            fs::rename(folder.join("data"), cluster.data_dir(node)).expect("each node has data");
        }
        cluster
    }

    /// Makes the nodes' clocks continue from a time in the past, so that due dates don't pass and tokens don't expire.
    /// Returns the offset in milliseconds.
    pub fn set_clocks_back(&mut self, to_ms: i64) -> i64 {
        let offset_ms = to_ms - jiff::Timestamp::now().as_millisecond();
        let variable = |node| (node, "LECTERN_FAULT_CLOCK_OFFSET_MS".to_owned(), offset_ms.to_string());
        self.node_env.extend((1..=self.size).map(variable));
        offset_ms
    }

    /// Returns a person whose sign-in was stored with the cluster.
    pub fn stored_person(&self, program: &'static str, account: &str) -> Person {
        Person::new(program, &self.path("accounts").join(account), &self.endpoints())
    }

    /// Returns the position and all rows of a stopped node's state, as `lectern-server inspect` prints them.
    pub fn inspect(&self, node: u32) -> Value {
        let data = self.data_dir(node);
        server(&["inspect", "--data", data.to_str().expect("UTF-8"), "--tables", "--limit", "0"]).json()
    }

    /// Stops all nodes at the same log entry, and asserts that they have the same rows.
    pub fn assert_rows_match(&mut self) {
        let states = wait::until("the nodes to stop at the same entry", TIMEOUT, || {
            let states = self.stop_and_inspect();
            states.iter().all(|it| it["state"]["index"] == states[0]["state"]["index"]).then_some(states)
        });

        let tables = states[0]["tables"].as_object().expect("tables");
        assert!(tables.contains_key("users"), "{:?}", tables.keys().collect::<Vec<_>>());
        for (node, state) in (1..).zip(&states).skip(1) {
            let differing: Vec<_> = tables.keys().filter(|name| tables[*name] != state["tables"][*name]).collect();
            assert!(differing.is_empty(), "nodes 1 and {node} differ in {differing:?}");
        }
    }

    fn stop_and_inspect(&mut self) -> Vec<Value> {
        self.start_all();
        self.await_caught_up();

        // The leader stops last, because handing over would append an entry.
        let leader = self.await_leader();
        for node in (1..=self.size).filter(|node| *node != leader).chain([leader]) {
            assert_eq!(self.terminate(node), Some(0), "node {node}:\n{}", self.log(node));
        }
        (1..=self.size).map(|node| self.inspect(node)).collect()
    }
}

/// Unpacks a `.tar.gz` file into a folder.
pub fn extract(archive: &Path, folder: &Path) {
    RunResult::of(Command::new("tar").arg("-xzf").arg(archive).arg("-C").arg(folder)).ok();
}
