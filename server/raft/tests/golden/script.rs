//! Runs the commands of a golden script against an in-memory cluster.

use std::{error::Error, fmt::Write as _};

use goldenscript::{Argument, Command, Context, Runner};
use lectern_raft::{
    Batch, Disk, Greeting, Input, NodeId, PacketProbe, Replica, Role, Sighting, Trust, bootstrap_log, bootstrap_state,
    eraftpb::{ConfChangeSingle, ConfChangeTransition, ConfChangeType, ConfChangeV2},
    membership::Request,
};

use super::cluster::{Cluster, describe, hello};

/// The connection id for the `hello` command. The test cluster sends no greeting back on this connection.
const ONE_WAY_CONNECTION: u64 = 0;

/// A goldenscript runner. Each script gets its own cluster.
#[derive(Default)]
pub struct Script {
    cluster: Cluster,
}

type Outcome = Result<(), Box<dyn Error>>;

fn positional_args(command: &Command) -> Vec<&str> {
    command
        .args
        .iter()
        .filter_map(|argument| if let Argument::Positional(value) = argument { Some(value.as_str()) } else { None })
        .collect()
}

fn named_arg<'a>(command: &'a Command, name: &str) -> Option<&'a str> {
    command.args.iter().find_map(|argument| match argument {
        Argument::KeyValue(key, value) if key == name => Some(value.as_str()),
        _ => None,
    })
}

fn parse_node_id(text: &str) -> Result<NodeId, Box<dyn Error>> {
    Ok(text.parse()?)
}

impl Runner for Script {
    type Command = Command;

    #[allow(clippy::too_many_lines)] // One match arm per command.
    fn run(&mut self, command: &Command, _: &Context) -> Result<String, Box<dyn Error>> {
        let args = positional_args(command);
        let cluster = &mut self.cluster;
        match (command.name.as_str(), args.as_slice()) {
            ("cluster", [count]) => bootstrap_cluster(cluster, parse_node_id(count)?, command)?,
            ("join", [id]) => {
                cluster.add(parse_node_id(id)?, &[], |_| {});
                cluster.start(parse_node_id(id)?)?;
            }
            ("campaign", [id]) => campaign(cluster, parse_node_id(id)?),
            ("tick", ids) => tick(cluster, ids, named_arg(command, "count").unwrap_or("1").parse()?)?,
            ("propose", [id, commands @ ..]) => {
                let propose =
                    |data: &&str| Input::Propose { id: cluster.next_request_id(), data: data.as_bytes().to_vec() };
                let inputs = commands.iter().map(propose).collect();
                cluster.feed(parse_node_id(id)?, inputs);
            }
            ("read", [id]) => {
                let input = Input::Read { id: cluster.next_request_id() };
                cluster.feed(parse_node_id(id)?, vec![input]);
            }
            ("configure", [id, changes @ ..]) => {
                let input = Input::Configure {
                    id: cluster.next_request_id(),
                    change: parse_conf_change(changes, named_arg(command, "leave"))?,
                };
                cluster.feed(parse_node_id(id)?, vec![input]);
            }
            ("transfer", [id]) => cluster.feed(parse_node_id(id)?, vec![Input::Transfer { to: None }]),
            ("transfer", [id, to]) => {
                cluster.feed(parse_node_id(id)?, vec![Input::Transfer { to: Some(parse_node_id(to)?) }]);
            }
            ("deliver", []) => deliver(cluster, command)?,
            ("drop", []) => cluster.queue.clear(),
            ("messages", []) => {
                let lines: Vec<String> = cluster.queue.iter().map(|(_, _, parcel)| describe(parcel)).collect();
                for line in lines {
                    cluster.print(line);
                }
            }
            ("partition", ids) => {
                for id in ids {
                    cluster.partitioned.insert(parse_node_id(id)?);
                }
            }
            ("heal", []) => cluster.partitioned.clear(),
            ("lost", [id, peer]) => {
                let input =
                    Input::PeerLost { peer: parse_node_id(peer)?, refused: named_arg(command, "refused").is_some() };
                cluster.feed(parse_node_id(id)?, vec![input]);
            }
            ("writes", [mode]) => cluster.manual_writes = *mode == "manual",
            ("installs", [mode]) => cluster.manual_installs = *mode == "manual",
            ("install", [id]) => {
                let installed = cluster.finish_install(parse_node_id(id)?);
                cluster.feed(parse_node_id(id)?, installed);
            }
            ("persist", [id]) => cluster.finish_writes(parse_node_id(id)?),
            ("disk", [id, "slow"]) => {
                cluster.slow.insert(parse_node_id(id)?);
            }
            ("disk", [id, "quick"]) => {
                cluster.slow.remove(&parse_node_id(id)?);
                cluster.finish_writes(parse_node_id(id)?);
            }
            // Tells every node whether the given node has enough free disk space.
            ("room", [target, state]) => {
                let target = parse_node_id(target)?;
                for id in cluster.nodes.keys().copied().collect::<Vec<_>>() {
                    cluster.feed(id, vec![Input::DiskSpace { node: target, enough: *state == "enough" }]);
                }
            }
            // Tells every node whether client calls can reach the given node.
            ("calls", [to, state]) => {
                let to = parse_node_id(to)?;
                for id in cluster.nodes.keys().copied().collect::<Vec<_>>() {
                    cluster.feed(id, vec![Input::Callable { node: to, callable: *state == "arrive" }]);
                }
            }
            // Tells a node the result of its probes, as in `probe 2 1=lossy 3=sound`. Each began a tick after the last.
            ("probe", [id]) => probe(cluster, parse_node_id(id)?, command)?,
            // Ticks all nodes, which meanwhile exchange their link reports.
            ("tick-linked", []) => tick_linked(cluster, named_arg(command, "count").unwrap_or("1").parse()?)?,
            ("files", [id]) => {
                let status = cluster.nodes[&parse_node_id(id)?].replica.as_ref().ok_or("it is down")?.status();
                cluster.print(format!("n{id} takes {}files", if status.accepts_files { "" } else { "no " }));
            }
            ("lose-snapshots", [mode]) => cluster.lose_snapshots = *mode == "yes",
            // Reports progress on the snapshot that `from` is sending to `to`.
            ("progress", [from, to]) => {
                let id = cluster.nodes[&parse_node_id(from)?].last_sent_checkpoint.clone();
                cluster.feed(parse_node_id(from)?, vec![Input::SnapshotProgress { to: parse_node_id(to)?, id }]);
            }
            ("crash", [id]) => cluster.crash(parse_node_id(id)?),
            ("restart", [id]) => {
                cluster.crash(parse_node_id(id)?);
                cluster.start(parse_node_id(id)?)?;
            }
            ("copy-disk", [id]) => {
                let id = parse_node_id(id)?;
                let node = &cluster.nodes[&id];
                node.disk.sync()?;
                cluster.images.insert(id, (node.disk.image(), node.state.clone()));
            }
            // Restarts the node on the copy, and keeps its present disk as the copy.
            ("swap-disk", [id]) => {
                let id = parse_node_id(id)?;
                cluster.crash(id);
                let (disk, state) = cluster.images.get_mut(&id).ok_or("there is no copy")?;
                let node = cluster.nodes.get_mut(&id).ok_or("there is no such node")?;
                std::mem::swap(&mut node.disk, disk);
                std::mem::swap(&mut node.state, state);
                cluster.start(id)?;
            }
            // Node `from` reports its progress to node `to`.
            ("report", [from, to]) => {
                let peer = parse_node_id(from)?;
                let Greeting { hello, history, .. } = cluster.greeting(peer, parse_node_id(to)?, false);
                let sighting =
                    Sighting { incarnation: hello.incarnation, run: history.run, applied: history.applied_index };
                cluster.feed(parse_node_id(to)?, vec![Input::PeerSeen { peer, sighting }]);
            }
            // Restarts the nodes with the next data format. The script must partition the others.
            ("upgrade", ids) => {
                for id in ids {
                    let id = parse_node_id(id)?;
                    cluster.crash(id);
                    cluster.nodes.get_mut(&id).ok_or("there is no such node")?.config.format += 1;
                    cluster.start(id)?;
                }
            }
            ("stage", ids) => {
                for id in ids {
                    let replica = cluster.nodes[&parse_node_id(id)?].replica.as_ref().ok_or("it is down")?;
                    let stage = replica.upgrade_stage().map_or("serves".to_owned(), |stage| format!("{stage:?}"));
                    cluster.print(format!("n{id}: {stage}"));
                }
            }
            ("wipe", [id]) => wipe(cluster, parse_node_id(id)?),
            ("call", [from, to]) => cluster.dial(parse_node_id(from)?, parse_node_id(to)?),
            ("turned-away", [id, by]) => {
                let by = cluster.nodes[&parse_node_id(by)?].config.hello.clone();
                cluster.feed(parse_node_id(id)?, vec![Input::HelloRejected { by }]);
            }
            ("hello", [id]) => send_hello(cluster, parse_node_id(id)?, command)?,
            ("clock", [id, offset]) => {
                let with = named_arg(command, "with").map(parse_node_id).transpose()?;
                cluster.compare_clocks(parse_node_id(id)?, with, offset.parse()?);
            }
            // Tells the node that its system clock is `ahead` milliseconds ahead of the clock it stamps entries with.
            ("step-clock", [id, ahead]) => {
                let (ahead_ms, trust) = (ahead.parse()?, Trust::Continuous);
                cluster.feed(parse_node_id(id)?, vec![Input::SystemClock { ahead_ms, trust }]);
            }
            // Restarts the node without comparing its clock with any peer's clock.
            ("forget-clocks", [id]) => {
                cluster.crash(parse_node_id(id)?);
                cluster.start_without_clocks(parse_node_id(id)?)?;
            }
            ("hash", [id, source, index, hash]) => {
                let input =
                    Input::StateHash { node: parse_node_id(source)?, index: index.parse()?, hash: [hash.parse()?; 32] };
                cluster.feed(parse_node_id(id)?, vec![input]);
            }
            // Tells node `id` that `peer` has applied the log up to `index`.
            ("came-to", [id, peer, index]) => {
                let input = Input::PeerApplied { peer: parse_node_id(peer)?, index: index.parse()? };
                cluster.feed(parse_node_id(id)?, vec![input]);
            }
            ("damage", [id, kind]) => damage(cluster, parse_node_id(id)?, kind, command)?,
            ("found", [id]) => {
                let id = parse_node_id(id)?;
                bootstrap_log(&cluster.nodes[&id].disk, &hello(id), &[id])?;
            }
            // Proposes a roster command, such as `roster 1 enrol disk-4` or `roster 1 remove 3`.
            ("roster", [id, args @ ..]) => {
                let input = Input::Propose { id: cluster.next_request_id(), data: args.join(" ").into_bytes() };
                cluster.feed(parse_node_id(id)?, vec![input]);
            }
            ("ask", [id, args @ ..]) => ask(cluster, parse_node_id(id)?, args)?,
            ("members", [id]) => show_members(cluster, parse_node_id(id)?),
            ("recover", [id, epoch]) => cluster.recover(parse_node_id(id)?, epoch.parse()?)?,
            ("status", _) => show_status(cluster),
            (name, args) => return Err(format!("no command {name} with {args:?}").into()),
        }
        Ok(std::mem::take(&mut cluster.output))
    }
}

fn bootstrap_cluster(cluster: &mut Cluster, count: NodeId, command: &Command) -> Outcome {
    let ids: Vec<NodeId> = (1..=count).collect();
    let number = |name: &str| named_arg(command, name).map(str::parse::<u64>).transpose();
    let keep = number("keep")?;
    let keep_ms = number("keep_ms")?;
    let entry = number("entry")?;
    let cache = number("cache")?;
    let message = number("message")?;
    let in_flight = number("in_flight")?;
    let announces_commits = named_arg(command, "commits") != Some("later");
    cluster.short_timeouts = named_arg(command, "hurried").is_some();
    for id in &ids {
        cluster.add(*id, &ids, |config| {
            config.keep_entries = keep.unwrap_or(config.keep_entries);
            config.keep_ms = keep_ms.unwrap_or(config.keep_ms);
            config.cache_bytes = cache.unwrap_or(config.cache_bytes);
            config.max_message_bytes = message.unwrap_or(config.max_message_bytes);
            config.max_in_flight_bytes = in_flight.unwrap_or(config.max_in_flight_bytes);
            config.max_entry_bytes = entry.unwrap_or(config.max_entry_bytes);
            config.announces_commits = announces_commits;
            config.snapshot_stall_ms = 2_000;
            config.snapshot_timeout_ms = 2_000;
        });
    }
    for id in &ids {
        cluster.start(*id)?;
    }
    let skip_handshakes = named_arg(command, "strangers").is_some();
    let pairs = ids.iter().flat_map(|from| ids.iter().map(move |to| (*from, *to)));
    for (from, to) in pairs.filter(|(from, to)| from != to && !skip_handshakes) {
        cluster.dial(from, to);
    }
    cluster.output.clear();
    Ok(())
}

/// Ticks the node until it becomes a candidate or the leader, for at most 40 ticks.
fn campaign(cluster: &mut Cluster, id: NodeId) {
    for _ in 0..40 {
        let role = cluster.nodes[&id].replica.as_ref().unwrap().status().role;
        if matches!(role, Role::Candidate | Role::Leader) {
            return;
        }
        cluster.now += 20;
        cluster.feed(id, vec![Input::Tick]);
    }
}

fn tick(cluster: &mut Cluster, ids: &[&str], count: u64) -> Outcome {
    let mut chosen = ids.iter().copied().map(parse_node_id).collect::<Result<Vec<_>, _>>()?;
    if chosen.is_empty() {
        chosen = cluster.nodes.keys().copied().collect();
    }
    for _ in 0..count {
        cluster.now += 20;
        for id in &chosen {
            cluster.feed(*id, vec![Input::Tick]);
        }
        if ids.is_empty() {
            cluster.deliver(|_, _, _| true);
        }
    }
    Ok(())
}

fn tick_linked(cluster: &mut Cluster, count: u64) -> Outcome {
    let ids: Vec<NodeId> = cluster.nodes.keys().copied().collect();
    for _ in 0..count {
        for &peer in &ids {
            cluster.feed(peer, vec![Input::Receiving(ids.clone())]);
            let Some(report) = cluster.nodes[&peer].replica.as_ref().map(Replica::link_report) else { continue };
            for &id in &ids {
                let is_cut = cluster.partitioned.contains(&id) != cluster.partitioned.contains(&peer);
                if id != peer && !is_cut {
                    cluster.feed(id, vec![Input::Links { peer, report: report.clone() }]);
                }
            }
        }
        tick(cluster, &[], 1)?;
    }
    Ok(())
}

fn probe(cluster: &mut Cluster, id: NodeId, command: &Command) -> Outcome {
    for argument in &command.args {
        let Argument::KeyValue(peer, result) = argument else { continue };
        let probe = PacketProbe { peer: parse_node_id(peer)?, is_lossy: result == "lossy", age_ms: 0 };
        cluster.now += 20;
        cluster.feed(id, vec![Input::Probed(probe)]);
    }
    Ok(())
}

fn deliver(cluster: &mut Cluster, command: &Command) -> Outcome {
    let from = named_arg(command, "from").map(parse_node_id).transpose()?;
    let to = named_arg(command, "to").map(parse_node_id).transpose()?;
    let except = named_arg(command, "except").map(str::to_owned);
    let kind = named_arg(command, "kind").map(str::to_owned);
    cluster.deliver(|sender, receiver, text| {
        from.is_none_or(|from| from == sender)
            && to.is_none_or(|to| to == receiver)
            && except.as_ref().is_none_or(|kind| !text.contains(&format!(" {kind} ")))
            && kind.as_ref().is_none_or(|kind| text.contains(&format!(" {kind} ")))
    });
    Ok(())
}

/// Parses a configuration change: `v4` makes node 4 a voter, `l4` makes it a learner, and `r4` removes it. With
/// `leave=explicit`, the cluster stays in the joint configuration until it is told to leave.
fn parse_conf_change(args: &[&str], leave: Option<&str>) -> Result<ConfChangeV2, Box<dyn Error>> {
    let mut change = ConfChangeV2::default();
    for arg in args {
        let kind = match arg.as_bytes().first() {
            Some(b'v') => ConfChangeType::AddNode,
            Some(b'l') => ConfChangeType::AddLearnerNode,
            Some(b'r') => ConfChangeType::RemoveNode,
            _ => return Err(format!("no change {arg}").into()),
        };
        let mut single = ConfChangeSingle { node_id: parse_node_id(&arg[1..])?, ..ConfChangeSingle::default() };
        single.set_change_type(kind);
        change.changes.push(single);
    }
    if leave == Some("explicit") {
        change.set_transition(ConfChangeTransition::Explicit);
    }
    Ok(change)
}

/// Replaces the node's disk with an empty one, and bootstraps it again with the same node id and initial voters.
fn wipe(cluster: &mut Cluster, id: NodeId) {
    cluster.crash(id);
    let voters = bootstrap_state(&cluster.nodes[&id].disk).unwrap().conf_state.voters;
    cluster.add(id, &voters, |config| config.hello.incarnation = "another disk".into());
}

fn send_hello(cluster: &mut Cluster, id: NodeId, command: &Command) -> Outcome {
    let peer = parse_node_id(named_arg(command, "node").unwrap_or("2"))?;
    let mut greeting = if cluster.nodes.contains_key(&peer) {
        cluster.greeting(peer, id, false)
    } else {
        Greeting {
            hello: hello(peer),
            configured_at: 0,
            member: false,
            durable: 0,
            welcomed: false,
            history: lectern_raft::History::default(),
        }
    };
    if let Some(cluster_id) = named_arg(command, "cluster") {
        cluster_id.clone_into(&mut greeting.hello.cluster_id);
    }
    if let Some(epoch) = named_arg(command, "epoch") {
        greeting.hello.epoch = epoch.parse()?;
    }
    // Simulates a peer whose disk was restored from an older copy.
    if let Some(durable) = named_arg(command, "durable") {
        greeting.durable = durable.parse()?;
    }
    cluster.feed(id, vec![Input::Hello { connection: ONE_WAY_CONNECTION, greeting }]);
    Ok(())
}

/// Corrupts a node's disk in a way that a crash can't. Simulates bit rot, a restored backup or an operator's mistake.
fn damage(cluster: &mut Cluster, id: NodeId, kind: &str, command: &Command) -> Outcome {
    let node = cluster.nodes.get_mut(&id).ok_or("no such node")?;
    let index: u64 = named_arg(command, "index").unwrap_or("0").parse()?;
    let entry_key = |index: u64| [&b"e"[..], &index.to_be_bytes()].concat();
    match kind {
        "entry" => node.disk.delete_record(&entry_key(index)),
        "hard-state" => node.disk.delete_record(b"m/hard_state"),
        "garbage" => {
            let mut batch = Batch::default();
            batch.put(entry_key(index), *b"\x01\xff\xff");
            node.disk.write(&batch)?;
            node.disk.sync()?;
        }
        "applied" => node.state.applied.index = index,
        _ => return Err(format!("no damage {kind}").into()),
    }
    Ok(())
}

fn ask(cluster: &mut Cluster, id: NodeId, args: &[&str]) -> Outcome {
    let request = match args {
        ["join"] => Request::Join,
        ["remove", other] => Request::Remove(parse_node_id(other)?),
        ["drain", other] => Request::Drain(parse_node_id(other)?),
        ["restore", other] => Request::Restore(parse_node_id(other)?),
        ["transfer", other] => Request::Transfer(parse_node_id(other)?),
        _ => return Err(format!("nothing to ask in {args:?}").into()),
    };
    let replica = cluster.nodes[&id].replica.as_ref().ok_or("it is down")?;
    let line = match replica.check_request(request) {
        Ok(answer) => format!("n{id} says {}: {}", if answer.granted { "yes" } else { "no" }, answer.text),
        Err(refused) => format!("n{id} cannot say: {refused:?}"),
    };
    cluster.print(line);
    Ok(())
}

/// Prints the status of every member, as seen by node `id`.
fn show_members(cluster: &mut Cluster, id: NodeId) {
    let Some(status) = cluster.nodes[&id].replica.as_ref().map(Replica::membership_status) else { return };
    for member in status.members {
        let drained = if member.drained { " drained" } else { "" };
        let degraded = if member.degraded { " degraded" } else { "" };
        let next = if member.next.is_empty() { String::new() } else { format!(": {}", member.next) };
        cluster.print(format!("n{} {:?}{drained}{degraded}{next}", member.node, member.state));
    }
    if let Some(next) = status.next_change {
        cluster.print(format!("next: {}", next.text));
    }
}

fn show_status(cluster: &mut Cluster) {
    let mut text = String::new();
    for (id, node) in &cluster.nodes {
        let Some(status) = node.replica.as_ref().map(Replica::status) else {
            let _ = writeln!(text, "n{id} is down");
            continue;
        };
        let (first, last) = (status.first_index, status.last_index);
        let conf = &status.conf_state;
        let _ = writeln!(
            text,
            "n{id} {:?} term {} log {first}..={last} commit {} applied {} voters {:?} learners {:?} state {:?}",
            status.role, status.term, status.commit, status.applied, conf.voters, conf.learners, node.state.commands
        );
        for peer in status.peers {
            if let Some(progress) = peer.progress {
                let paused = if progress.paused { " paused" } else { "" };
                let _ = writeln!(text, "    n{} matched {} {:?}{paused}", peer.node, progress.matched, progress.mode);
            }
        }
        for notice in status.notices {
            let _ = writeln!(text, "    notice: {notice}");
        }
    }
    cluster.output += &text;
}
