//! The Raft thread. It owns the replica, steps it with inputs from the inbox, and dispatches the resulting effects.

use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::sync::mpsc::Sender;
use std::time::{Duration, Instant};

use lectern_proto::v1::{LeadershipChange, Membership};
use lectern_raft::membership::MemberState;
use lectern_raft::{Effect, Failpoint, FileObstacle, Input, Replica, Reply, Role, RoleChange};

use super::apply_thread::ApplyWork;
use super::fetcher::Fetch;
use super::flusher::Flush;
use super::inbox::{Batching, QueuedInput};
use super::log_writer::LogWork;
use super::node_status::{self, ReplicaView};
use super::snapshots::SnapshotWork;
use super::{NodeError, Shared, membership};
use crate::peer::Hub;
use crate::store::{DataDir, LogDb};
use crate::{fatal, faults};

/// How often the membership status is refreshed. It is also refreshed after each membership change.
const MEMBERSHIP_REFRESH_INTERVAL: Duration = Duration::from_secs(1);
/// Once this many proposals are uncommitted, new proposals are held back. When the earlier proposals have committed,
/// the new ones are sent as one batch. Batching helps because a step, message or sync costs about the same for one
/// proposal as for many. Below this threshold, proposals aren't delayed.
const BATCHING_THRESHOLD: usize = 16;
/// The longest time for which an idle node defers a tick.
const MAX_TICK_DELAY: Duration = Duration::from_millis(80);

pub(super) struct RaftThread {
    pub(super) replica: Replica<LogDb>,
    pub(super) shared: Arc<Shared>,
    pub(super) hub: Arc<Hub>,
    pub(super) data: Arc<DataDir>,
    pub(super) log: Sender<LogWork>,
    pub(super) apply: Sender<ApplyWork>,
    pub(super) snapshots: Sender<SnapshotWork>,
    pub(super) fetches: Sender<Fetch>,
    pub(super) flushes: Sender<Flush>,
    pub(super) tick: Duration,
    /// The instant from which the replica measures time.
    pub(super) started: Instant,
    pub(super) role: RoleChange,
    /// The number of replica notices logged so far.
    pub(super) notices_logged: u64,
    /// The kinds of input that are currently being batched.
    pub(super) batching: Batching,
    /// True during a joint configuration, which has two sets of voters.
    pub(super) joint: bool,
    /// The fields of the membership status that never change.
    pub(super) membership: Membership,
}

impl RaftThread {
    /// Runs the replica until the node stops.
    ///
    /// Each round takes what waits in the inbox, steps the replica once, and passes the effects to other threads.
    pub(super) fn run(mut self, initial_effects: Vec<Effect>) {
        self.start(initial_effects);

        let mut ticker = Ticker::new(Instant::now(), self.tick);
        let mut next_refresh = Instant::now();
        while !self.shared.is_stopped() {
            // Sleep until there are inputs or a tick is due. Inputs are peers' messages, clients' proposals and
            // reads, and reports from the node's other threads.
            let (waiting, questions) = self.shared.inbox.drain(ticker.wake_at(), self.batching);
            let now = Instant::now();
            let (waiting, permits): (Vec<_>, Vec<_>) = waiting.into_iter().map(QueuedInput::into_parts).unzip();
            let members_changed = waiting.iter().any(|input| matches!(input, Input::Roster(_)));
            self.note_leader_contact(&waiting);

            // Ticks drive heartbeats and election timeouts. Deferred ticks happened before the inputs. A due tick comes
            // last, so that a heartbeat that has already arrived prevents an election.
            let Ticks { deferred, is_due } = ticker.advance(now);
            let has_ticked = deferred > 0 || is_due;
            let mut inputs: Vec<_> = (0..deferred).map(|_| Input::Tick).chain(waiting).collect();
            if has_ticked {
                inputs.extend([self.read_clock(), Input::Receiving(self.hub.link_watch.receiving())]);
            }
            if is_due {
                inputs.push(Input::Tick);
            }

            // Step the replica with all inputs at once, so that they share one log write and one round of messages.
            // The permits limit the memory of peers' messages, which the step has consumed.
            let effects = self.replica.step(inputs, self.elapsed_ms(now));
            drop(permits);

            // A replica that only exchanges messages is idle, and needn't wake for ticks at which it wouldn't act.
            if effects.iter().all(|effect| matches!(effect, Effect::Send { .. })) {
                ticker.defer(self.replica.silent_ticks());
            }

            // The replica writes nothing and sends nothing itself. Pass its effects to the log writer, the peers and
            // the apply thread, and then show its new status to the rest of the node.
            self.dispatch_effects(effects);
            self.publish();

            // Metrics, histories and link reports needn't be as fresh as the status.
            if has_ticked {
                self.update_metrics();
                self.publish_histories();
                self.hub.link_watch.set_report(self.replica.link_report());
            }

            // Make a change of members durable soon, and show it at once.
            if members_changed {
                let _ignored = self.flushes.send(Flush::Members);
            }
            if members_changed || now >= next_refresh {
                next_refresh = now + MEMBERSHIP_REFRESH_INTERVAL;
                self.refresh_membership();
            }

            // Tell operators and joining nodes whether their requests would be granted. This changes nothing.
            for question in questions {
                let _gave_up = question.answer.send(self.replica.check_request(question.request));
            }
        }
    }

    /// Gives the replica its first clock reading, dispatches the effects of opening it, and publishes its first status
    /// and metrics.
    fn start(&mut self, mut effects: Vec<Effect>) {
        // Handshakes begin as soon as the first status is published, and they need the histories.
        self.publish_histories();

        let state_ms = self.shared.applied_now_ms.load(Ordering::Acquire);
        self.shared.leader_contact.command_applied(self.replica.last_command_term(), state_ms);

        let clock = self.read_clock();
        effects.extend(self.replica.step([clock], self.elapsed_ms(Instant::now())));
        self.dispatch_effects(effects);
        self.publish();
        self.update_metrics();
    }

    fn publish_histories(&self) {
        let histories = self.replica.histories();
        gauge("lectern_history_conflicts", histories.conflicts.len() as u64);
        self.shared.board.set_histories(histories);
    }

    /// Refreshes the membership status and metrics. Predicting the next membership change is slow, so the refresh
    /// doesn't run on every step.
    fn refresh_membership(&self) {
        let (status, joint) = (self.replica.membership_status(), self.joint);
        let count = |standing| status.members.iter().filter(|member| member.state == standing).count() as u64;
        gauge("lectern_membership_voters", count(MemberState::Voter));
        gauge("lectern_membership_learners", count(MemberState::Learner));
        gauge("lectern_membership_joint", u64::from(joint));
        let changes_total = self.shared.board.stats().configuration_changes();
        let (members, next_change) = membership::status_to_proto(status);
        let stalled = members.iter().filter(|member| !lectern_client::is_replicating(member));
        gauge("lectern_membership_not_replicating", stalled.count() as u64);
        self.shared.board.set_membership(Membership {
            members,
            next_change,
            joint,
            changes_total,
            seen_by_leader: self.role.ready,
            ..self.membership.clone()
        });
    }

    /// Reads the system clock for the replica. Runs with the ticks, so that a clock jump is detected before the jump
    /// has any effect.
    fn read_clock(&self) -> Input {
        let clock = &self.shared.clock;
        clock.observe_cluster_time(self.shared.applied_now_ms.load(Ordering::Acquire), false);
        let ahead_ms = clock.system_ahead_ms();
        Input::SystemClock { ahead_ms, trust: clock.trust(ahead_ms) }
    }

    fn elapsed_ms(&self, now: Instant) -> u64 {
        u64::try_from(now.duration_since(self.started).as_millis()).unwrap_or(u64::MAX)
    }

    /// Records contact with the leader. If this node becomes leader, it reports the last contact as the start of the
    /// outage. Contact with a leader that can't commit doesn't count.
    fn note_leader_contact(&self, inputs: &[Input]) {
        self.shared.mark_awake();
        if !self.shared.is_time_confirmed() {
            return;
        }
        let (contact, now_ms) = (&self.shared.leader_contact, self.shared.clock.now_ms());
        let leader = self.role.leader;
        let leads = self.role.role == Role::Leader;
        let heard = |input: &Input| matches!(input, Input::Message { from, .. } if *from == leader);
        let follows = !leads && leader != 0 && inputs.iter().any(heard);
        if follows {
            contact.rejoin(self.role.term, now_ms);
        }
        if leads || follows {
            contact.leader_seen(self.role.term, now_ms.saturating_sub_unsigned(self.replica.leader_stalled_ms()));
        }
        if leads && self.replica.stall().is_some() {
            contact.mark_stalled(self.role.term, now_ms);
        }
    }

    fn dispatch_effects(&mut self, effects: Vec<Effect>) {
        if !effects.is_empty() {
            faults::point(Failpoint::Stepped);
        }
        for effect in effects {
            match effect {
                Effect::Persist(persist) => self.to_log(LogWork::Persist(persist)),
                Effect::Send { to, bytes, urgent } => {
                    self.hub.send(to, bytes, urgent);
                    faults::point(Failpoint::Sent);
                }
                Effect::Apply(entries) => {
                    let _ignored = self.apply.send(ApplyWork::Entries(entries));
                }
                Effect::FetchEntries { fetch: number, low, high } => {
                    let _ignored = self.fetches.send(Fetch { number, low, high });
                }
                Effect::MakeSnapshot { to, at_least } => self.to_snapshots(SnapshotWork::Make { to, at_least }),
                Effect::SendSnapshot { to, id, bytes } => {
                    self.to_snapshots(SnapshotWork::Send { to, id, message: bytes });
                }
                Effect::Convert { mark } => self.to_snapshots(SnapshotWork::Convert(mark)),
                Effect::Install { id, index, switch, .. } | Effect::SwitchState { id, index, switch } => {
                    self.to_log(LogWork::Install { id, index, switch });
                }
                Effect::DiscardSnapshot { id } => self.to_snapshots(SnapshotWork::Discard { id }),
                Effect::Compact { through, batch } => {
                    let _ignored = self.flushes.send(Flush::Compact { through, batch });
                }
                Effect::Welcome { connection, result, .. } => {
                    self.hub.resolve_handshake(connection, result);
                    faults::point(Failpoint::Welcomed);
                }
                Effect::Disconnect { peer } => self.hub.disconnect(peer),
                Effect::MoveClock { by_ms } => {
                    self.shared.clock.shift(by_ms);
                    faults::point(Failpoint::ClockMoved);
                }
                Effect::Reply(reply) => {
                    self.answer(&reply);
                    faults::point(Failpoint::Replied);
                }
                Effect::RoleChanged(change) => {
                    self.change_role(change);
                    faults::point(Failpoint::RoleTold);
                }
                Effect::Stop(reason) => self.stop(&reason),
            }
        }
    }

    /// Stops the process. If the state has diverged, first writes a marker file that prevents a supervisor from
    /// restarting the node. After a restart, a diverged node would give wrong answers until the next state comparison.
    /// If the node had lost entries, the next leader would also wrongly trust it.
    fn stop(&self, reason: &str) -> ! {
        if self.replica.has_diverged()
            && let Err(problem) = self.data.write_file(&self.data.divergence_marker(), reason.as_bytes())
        {
            tracing::error!(%problem, "cannot note that this node must not be started again");
        }
        if self.replica.may_restart() {
            fatal::stop(reason);
        }
        fatal::stop_for_good(reason)
    }

    fn to_log(&self, work: LogWork) {
        let _ignored = self.log.send(work);
    }

    fn to_snapshots(&self, work: SnapshotWork) {
        let _ignored = self.snapshots.send(work);
    }

    fn answer(&self, reply: &Reply) {
        let shared = &self.shared;
        match *reply {
            // The apply thread delivers the outcome.
            Reply::Appended { .. } => {}
            Reply::ProposalRefused { id, why } => shared.proposals.resolve(id, Err(shared.refusal(why))),
            Reply::OutcomeUnknown { id } => shared.proposals.resolve(id, Err(NodeError::OutcomeUnknown)),
            Reply::ReadReady { id, .. } => shared.reads.resolve(id, Ok(())),
            Reply::ReadRefused { id, why } => shared.reads.resolve(id, Err(shared.refusal(why))),
        }
    }

    fn change_role(&mut self, change: RoleChange) {
        if change.term != self.role.term || change.role != self.role.role || change.leader != self.role.leader {
            tracing::info!(role = ?change.role, term = change.term, leader = change.leader, "role changed");
            self.shared.board.stats().leadership_changed(LeadershipChange {
                at_ms: self.shared.clock.now_ms(),
                term: change.term,
                role: node_status::role(change.role).into(),
                leader_id: change.leader,
            });
        }
        if change.role == Role::Candidate && self.role.role != Role::Candidate {
            metrics::counter!("lectern_raft_elections_total").increment(1);
            self.shared.board.stats().election_began();
        }
        self.role = change;
        self.publish();
        self.shared.leading.send_if_modified(|leading| {
            let now = if change.ready { change.term } else { 0 };
            std::mem::replace(leading, now) != now
        });
    }

    /// Exports the replica's status as metrics, which are collected every few seconds.
    fn update_metrics(&self) {
        let status = self.replica.status();
        gauge("lectern_raft_term", self.role.term);
        gauge("lectern_raft_commit_index", status.commit);
        gauge("lectern_raft_applied_index", status.applied);
        gauge("lectern_raft_last_index", status.last_index);
        gauge("lectern_raft_leader", self.role.leader);
        gauge("lectern_raft_is_leader", u64::from(self.role.role == Role::Leader));
        gauge("lectern_raft_stalled", u64::from(self.replica.stall().is_some()));
        metrics::counter!("lectern_raft_disk_hand_overs_total").absolute(status.disk_hand_overs);
        metrics::gauge!("lectern_clock_offset_seconds").set(node_status::ahead_seconds(status.clock));
        gauge("lectern_time_confirmed", u64::from(self.shared.is_time_confirmed()));
        metrics::gauge!("lectern_time_ahead_seconds").set(node_status::seconds(self.shared.time_ahead_ms()));

        let obstacle = self.shared.board.file_obstacle();
        let blocked_by = |cause| f64::from(u8::from(obstacle == Some(cause)));
        metrics::gauge!("lectern_files_blocked", "cause" => "disks_full").set(blocked_by(FileObstacle::DisksFull));
        metrics::gauge!("lectern_files_blocked", "cause" => "packets_lost")
            .set(blocked_by(FileObstacle::LargePacketsLost));
    }

    /// Publishes the replica's status to the status board, logs new notices, and decides which inputs to batch.
    fn publish(&mut self) {
        let status = self.replica.step_status();
        for notice in self.replica.notices_after(self.notices_logged) {
            tracing::warn!("{notice}");
        }
        self.notices_logged = status.notice_count;
        // Only the leader has pending proposals.
        let in_flight = status.pending_proposals;
        self.batching = Batching {
            proposals: in_flight >= BATCHING_THRESHOLD || (self.batching.proposals && in_flight > 0),
            reads: status.in_flight_reads > 0,
        };
        self.joint = status.joint;
        let peer_stalls = self.replica.peer_stalls().into_iter();
        self.shared.board.set_upgrade_stage(self.replica.upgrade_stage());
        self.shared.board.set_replica(ReplicaView {
            role: self.role.role,
            term: self.role.term,
            leader: self.role.leader,
            ready: self.role.ready,
            commit: status.commit,
            first_index: status.first_index,
            last_index: status.last_index,
            term_starts: status.term_starts,
            durable_index: Some(status.durable_index),
            matched: status.matched,
            clock: status.clock,
            file_obstacle: status.file_obstacle,
            configured_at: status.configured_at,
            member: status.member,
            unmet: status.unmet,
            stall: self.replica.stall().map(node_status::stall),
            peer_stalls: peer_stalls.map(|(peer, stall)| (peer, node_status::stall(stall))).collect(),
        });
        self.shared.clock.mark_checked();
    }
}

#[allow(clippy::cast_precision_loss)] // Indexes stay far below 2^52.
fn gauge(name: &'static str, value: u64) {
    metrics::gauge!(name).set(value as f64);
}

/// Schedules the replica's ticks.
struct Ticker {
    interval: Duration,
    next: Instant,
    /// How many of the next ticks wait until the thread wakes for another reason.
    deferrable: u32,
}

/// The ticks that have passed since the last round.
#[derive(Debug, PartialEq, Eq)]
struct Ticks {
    deferred: u32,
    is_due: bool,
}

impl Ticker {
    fn new(now: Instant, interval: Duration) -> Self {
        Self { interval, next: now + interval, deferrable: 0 }
    }

    /// Lets the thread sleep through up to `ticks` ticks before its next round.
    fn defer(&mut self, ticks: usize) {
        let fitting = (1..).take_while(|count| self.interval * *count <= MAX_TICK_DELAY);
        self.deferrable = fitting.take(ticks).last().unwrap_or(0);
    }

    fn wake_at(&self) -> Instant {
        self.next + self.interval * self.deferrable
    }

    /// Returns the ticks up to `now`. Missed ticks are skipped, because a burst of them would trigger a needless
    /// election (trap 23 in `server/raft/tests/README.md`).
    fn advance(&mut self, now: Instant) -> Ticks {
        let deferrable = std::mem::take(&mut self.deferrable);
        let mut deferred = 0;
        while deferred < deferrable && self.next <= now {
            deferred += 1;
            self.next += self.interval;
        }

        let is_due = self.next <= now;
        if is_due {
            let next = self.next + self.interval;
            self.next = if next > now { next } else { now + self.interval };
        }
        Ticks { deferred, is_due }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Wakes a ticker of 20 ms that may defer `deferrable` ticks. Returns its ticks, and when it wakes next.
    fn wake(deferrable: usize, at_ms: u64) -> (Ticks, u128) {
        let start = Instant::now();
        let mut ticker = Ticker::new(start, Duration::from_millis(20));
        ticker.defer(deferrable);

        let ticks = ticker.advance(start + Duration::from_millis(at_ms));
        (ticks, (ticker.wake_at() - start).as_millis())
    }

    #[test]
    fn trap_23_missed_ticks_are_skipped() {
        const ONE: Ticks = Ticks { deferred: 0, is_due: true };
        assert_eq!(wake(0, 20), (ONE, 40));
        assert_eq!(wake(0, 39), (ONE, 40), "a late tick doesn't shift the schedule");
        assert_eq!(wake(0, 40), (ONE, 60), "one tick was missed");
        assert_eq!(wake(0, 60_000), (ONE, 60_020), "3,000 ticks were missed");
    }

    #[test]
    fn deferred_ticks_keep_the_schedule() {
        assert_eq!(wake(3, 50), (Ticks { deferred: 2, is_due: false }, 60));
        assert_eq!(wake(3, 80), (Ticks { deferred: 3, is_due: true }, 100));
        assert_eq!(wake(100, 60_000), (Ticks { deferred: 4, is_due: true }, 60_020), "the delay has a limit");
    }
}
