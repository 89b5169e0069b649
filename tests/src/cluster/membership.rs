//! Helpers that add, remove and inspect the members of a test cluster.

use std::collections::BTreeSet;
use std::fs;
use std::process::Command;

use serde_json::Value;

use super::{Cluster, TIMEOUT};
use crate::program::{Person, RunResult, bin};
use crate::wait;

/// Settings for [`Cluster::extra_config`] that make a cluster react quickly when nodes join or fail. A node that stalls
/// for a few seconds on a busy machine still keeps its vote.
pub const QUICK_MEMBERSHIP: &str = "[membership]\nsettle_ms = 500\nlag_ms = 1000\nready_ms = 500\ndegraded_ms = 5000\n\
                                    replace_ms = 10000\nretry_ms = 500\n";

impl Cluster {
    /// Runs `lectern-monitor` as an operator. Authenticates with a certificate if the cluster uses TLS, and otherwise
    /// with the operator key in a node's data directory.
    pub fn run_as_operator(&self, args: &[&str]) -> RunResult {
        self.run_as_operator_via(&self.endpoints(), args)
    }

    /// Runs `lectern-monitor` as an operator, connecting only to `endpoints`.
    pub fn run_as_operator_via(&self, endpoints: &str, args: &[&str]) -> RunResult {
        let auth_args: Vec<String> = if self.fingerprint.is_some() {
            let file = |extension: &str| self.certs_dir().join(format!("operator-ada.{extension}"));
            if !file("pem").exists() {
                self.certs(&["operator", "--name", "ada"]);
            }
            ["--cert".into(), file("pem").display().to_string(), "--key".into(), file("key").display().to_string()]
                .into()
        } else {
            let data = self.data_dir(self.remaining_nodes().next().expect("a node is left"));
            ["--operator-key".into(), data.display().to_string(), "--operator".into(), "ada".into()].into()
        };
        let args: Vec<&str> = args.iter().copied().chain(auth_args.iter().map(String::as_str)).collect();
        self.monitor().via(endpoints).run(&args)
    }

    /// Retries [`Cluster::run_as_operator`] until the command succeeds, and returns its JSON output.
    ///
    /// Use this for commands that can fail temporarily, for example while a new leader hasn't heard from its peers or a
    /// spare node isn't ready.
    pub fn retry_as_operator(&self, args: &[&str]) -> Value {
        wait::until(&format!("{args:?} to be granted"), TIMEOUT, || {
            let result = self.run_as_operator(args);
            assert!([0, 1, 4].contains(&result.code), "{result:?}");
            (result.code == 0).then(|| result.json())
        })
    }

    /// Waits until the report of `lectern-monitor doctor` contains `text`.
    pub fn await_doctor(&self, text: &str) {
        wait::until_ok(&format!("doctor to say {text:?}"), TIMEOUT, || {
            let report = self.monitor().run(&["doctor"]).stdout;
            if report.contains(text) { Ok(()) } else { Err(report) }
        });
    }

    /// Returns a `lectern-monitor` user without operator rights.
    pub fn monitor(&self) -> Person {
        Person::new("lectern-monitor", &self.path("monitor"), &self.endpoints())
    }

    /// Returns the output of `lectern-monitor members --json`, retrying until the data comes from a leader.
    pub fn members(&self) -> Value {
        wait::until("the member list from a leader", TIMEOUT, || {
            let result = self.monitor().run(&["members"]);
            let members: Value = serde_json::from_str(&result.stdout).ok()?;
            (members["seen_by_leader"] == true).then_some(members)
        })
    }

    /// Returns a node's entry in the member list, or null if the node isn't a member.
    pub fn member(&self, node: u32) -> Value {
        let members = self.members();
        let found = members["members"].as_array().into_iter().flatten().find(|member| member["node"] == node);
        found.cloned().unwrap_or_default()
    }

    /// Returns the members with the given status, such as `voter` or `learner`.
    pub fn members_with_status(&self, members_with_status: &str) -> BTreeSet<u32> {
        let members = self.members();
        let matching = members["members"]
            .as_array()
            .into_iter()
            .flatten()
            .filter(|member| member["standing"] == members_with_status);
        matching.filter_map(|member| u32::try_from(member["node"].as_u64()?).ok()).collect()
    }

    /// Waits until exactly the given nodes are voters and the cluster has left any joint configuration.
    pub fn await_voters(&self, voters: &[u32]) {
        let wanted: BTreeSet<u32> = voters.iter().copied().collect();
        wait::until_true(&format!("the voters {wanted:?}"), || {
            self.members()["joint"] == false && self.members_with_status("voter") == wanted
        });
    }

    /// Creates a token that lets one node join.
    pub fn join_token(&self) -> String {
        // Retry, because just after startup the nodes don't yet know that every node supports join tokens.
        let created = wait::until("a token", TIMEOUT, || {
            let result = self.run_as_operator(&["members", "token", "create", "--label", "a test"]);
            (result.code == 0).then(|| result.json())
        });
        created["token"].as_str().expect("a token").to_owned()
    }

    /// Prepares a new node for joining. Returns the node number it will get and the `join` command to run.
    pub fn prepare_join(&mut self) -> (u32, Command) {
        let node = self.size + 1;
        let token = self.join_token();
        let contact = self.address(self.remaining_nodes().next().expect("a node is left"));
        self.size = node;
        self.nodes.push(None);
        let config = self.write_config(node);
        let mut join = Command::new(bin("lectern-server"));
        join.args(["join", "--token", &token, "--contact", &contact, "--config"]).arg(&config);
        (node, join)
    }

    /// Makes a new node join the cluster, and starts that node. Returns its node number.
    pub fn join_node(&mut self) -> u32 {
        let (node, mut join) = self.prepare_join();
        let joined = RunResult::of(&mut join);
        if self.fingerprint.is_some() {
            // The certificate can only be issued now that the node has a number.
            let hint = format!("certs node --dir certs --node {node}");
            assert!(joined.code == 1 && joined.stderr.contains(&hint), "{}", joined.stderr);
            super::server().certify_node(self.dir.path(), &self.net, node.into()).expect("a certificate is created");
        } else {
            let joined = joined.ok();
            assert!(joined.stdout.contains(&format!("This is now node {node} ")), "{}", joined.stdout);
        }
        self.start_node(node);
        node
    }

    /// Makes a new node join the cluster, starts it, and waits until it is a member. Returns its node number.
    pub fn add_node(&mut self) -> u32 {
        let node = self.join_node();
        self.await_member(node);
        node
    }

    /// Waits until a node is a member of the cluster.
    pub fn await_member(&self, node: u32) {
        let within = format!("{}s", TIMEOUT.as_secs());
        self.monitor().run(&["members", "await", &node.to_string(), "--within", &within]).ok();
    }

    /// Removes a node with the operator's `remove` command. Waits until the node is off the member list and its process
    /// has exited.
    pub fn remove_node(&mut self, node: u32) {
        self.retry_as_operator(&["remove", &node.to_string(), "--yes"]);
        wait::until_true(&format!("node {node} to have left"), || self.member(node).is_null());
        self.retire(node);
    }

    /// Marks a node as removed, so that the harness ignores the node from now on. If the node is still running, waits
    /// for it to exit.
    pub fn retire(&mut self, node: u32) {
        self.removed.insert(node);
        if self.nodes[node as usize - 1].is_some() {
            self.await_exit(node);
        }
    }

    /// Deletes a node's data directory.
    pub fn wipe(&self, node: u32) {
        fs::remove_dir_all(self.data_dir(node)).expect("the folder can be removed");
    }

    /// Returns the nodes that haven't been removed.
    pub(crate) fn remaining_nodes(&self) -> impl Iterator<Item = u32> + use<'_> {
        (1..=self.size).filter(|node| !self.removed.contains(node))
    }
}
