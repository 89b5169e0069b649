//! The gRPC service that streams change events. Events are routed by topic (`node/wakers.rs`), and filtered by permission
//! when they are sent.
//!
//! An event only names the changed object. Two additions save an open app most of its calls: a forum post's event has
//! the thread's unread row, and a heartbeat has the cluster's status.
//!
//! A slow watcher only delays its own task. If it falls behind the node's ring buffer, it gets a `RESYNC` event and
//! must reload its data. The token is checked for every batch and heartbeat, so revoking the token ends the stream.
//!
//! A heartbeat guarantees that no events were missed. So before sending a heartbeat, the node confirms that it can
//! reach a majority. One confirmation covers all heartbeats that are due. A partitioned node ends its streams, so that
//! watchers reconnect to another node instead of showing stale data.

use std::collections::BTreeSet;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::{Duration, Instant};

use lectern_lms::actor::CourseAccess;
use lectern_lms::prelude::*;
use lectern_lms::watch::Topic;
use lectern_lms::{Event, View, home, watch};
use lectern_proto::v1::{EventKind, WatchEvent, WatchRequest};
use tonic::{Request, Response, Status};

use super::heartbeats;
use crate::limits::network;
use crate::node::{ELECTION_LIMIT, Feed, NodeError, Subscription, Waker, leader_lost};
use crate::services::metadata::Caller;
use crate::services::stream::{self, ResponseStream, StreamError, StreamSender};
use crate::services::{Api, errors};

/// How long a successful quorum check stays valid for all watchers on this node.
const QUORUM_CHECK_TTL: Duration = Duration::from_secs(5);
/// The average time between two watchers of a failed node reconnecting. Their handshakes then leave room for other work.
const RECONNECT_SPACING_MS: u32 = 6;
/// The maximum number of events whose permissions are checked using a single snapshot.
const BATCH_SIZE: usize = 256;
const MAX_COURSES: usize = 500;

/// The gRPC methods.
impl Api {
    pub(in crate::services) async fn watch(
        &self,
        request: Request<WatchRequest>,
    ) -> Result<Response<ResponseStream<WatchEvent>>, Status> {
        let caller = Caller::of(&request)?;
        let request = request.into_inner();
        let courses = request.courses.clone();
        let address_slot = caller.address.map(|from| self.watchers_per_address.take(&network(from))).transpose()?;
        let permit = self.watchers.enter().await?;
        let lookup =
            self.query(&caller, move |view| Ok((view.actor.user_id().to_string(), course_ids(view, &courses)?)));
        let (user_id, courses) = lookup.await?;
        let account_slot = self.watchers_per_account.take(&user_id)?;
        // The query above was a linearizable read, so this node has caught up with the cluster.
        let applied = self.node.applied_index();
        let (last_index, first) = start_position(&request, self.node.epoch(), applied);
        let subscription = self.node.subscribe(last_index);
        let waker = subscription.waker(Vec::new());
        let watcher = Watcher {
            api: self.clone(),
            token_id: caller.token_id,
            courses: Arc::new(courses),
            with_status: request.with_status,
            // The rows are read with all rights of the token's owner.
            with_unread: request.with_unread && caller.delegation_token.is_none(),
            last_index,
            waker,
        };
        Ok(stream::spawn(self.stopping(), (address_slot, permit, account_slot), async move |out| {
            watcher.run(first, subscription, &out).await
        }))
    }
}

/// Remembers when this node last confirmed that it can reach a majority. Shared by all watchers.
#[derive(Default)]
pub(in crate::services) struct QuorumCheck(Mutex<Option<Instant>>);

impl QuorumCheck {
    /// Runs `check`, unless a recent check has already succeeded.
    async fn confirm<E>(&self, check: impl Future<Output = Result<(), E>>) -> Result<(), E> {
        let now = Instant::now();
        let last = *self.0.lock().unwrap_or_else(PoisonError::into_inner);
        if last.is_none_or(|last| now.duration_since(last) >= QUORUM_CHECK_TTL) {
            check.await?;
            *self.0.lock().unwrap_or_else(PoisonError::into_inner) = Some(now);
        }
        Ok(())
    }
}

struct Watcher {
    api: Api,
    token_id: Vec<u8>,
    /// The ids of the courses to watch. If empty, all courses are watched.
    courses: Arc<BTreeSet<String>>,
    with_status: bool,
    with_unread: bool,
    /// All events up to this log index have been processed.
    last_index: u64,
    waker: Waker,
}

impl Watcher {
    async fn run(
        mut self,
        first: EventKind,
        mut events: Subscription,
        out: &StreamSender<WatchEvent>,
    ) -> Result<(), StreamError> {
        out.send(self.control_event(first)).await?;
        let mut heartbeat = heartbeats::timer();
        self.refresh_topics().await?;
        let mut cut_off = std::pin::pin!(leader_lost(self.api.node.watch_leadership(), ELECTION_LIMIT));
        loop {
            while self.send_batch(&mut events, out).await? {}
            tokio::select! {
                () = self.waker.woken() => {}
                () = &mut cut_off => return Err(errors::from_node(&NodeError::NoLeader).into()),
                _ = heartbeat.tick() => {
                    self.api.majority.confirm(self.api.read_unauthenticated(|_, _| Ok(()))).await?;
                    self.refresh_topics().await?;
                    while self.send_batch(&mut events, out).await? {}
                    out.send(self.control_event(EventKind::Heartbeat)).await?;
                }
            }
        }
    }

    /// Reads which topics the token's owner belongs to. Fails if the token is no longer valid.
    async fn refresh_topics(&mut self) -> Result<(), StreamError> {
        let topics = self.api.query_local(&self.token_id, |view| {
            Ok(Topic::of_user(view.store, view.actor.user_id(), view.actor.rights().admin)?)
        });
        let topics = topics.await?;
        self.waker.set_topics(topics);
        Ok(())
    }

    /// Sends one batch of the queued events. Returns true if more may be queued that no waking announces.
    async fn send_batch(
        &mut self,
        events: &mut Subscription,
        out: &StreamSender<WatchEvent>,
    ) -> Result<bool, StreamError> {
        let mut batch = Vec::new();
        let (mut resync, mut has_new_topics, mut is_drained) = (None, false, false);
        while batch.len() < BATCH_SIZE && !has_new_topics && !is_drained {
            match events.try_next(self.waker.topics()) {
                Some(Feed::Event(event)) => {
                    has_new_topics = matches!(event.kind, EventKind::Enrollment | EventKind::Account);
                    batch.push(event);
                }
                Some(Feed::Resync(index)) => (resync, has_new_topics) = (Some(index), true),
                None => is_drained = true,
            }
        }
        if has_new_topics {
            let old = self.waker.topics().to_vec();
            self.refresh_topics().await?;
            if resync.is_none() && old != self.waker.topics() {
                batch.extend(events.missed_in_entry(&old, self.waker.topics()));
            }
        }
        // A batch that ends early may end partway through the events of a log entry, so that entry isn't complete.
        let before_last = batch.last().map_or(0, |last| last.index.saturating_sub(1));
        self.last_index = self.last_index.max(if is_drained { events.passed_index() } else { before_last });
        for event in self.filter_visible(batch).await? {
            out.send(event).await?;
        }
        if let Some(index) = resync {
            self.last_index = index;
            out.send(self.control_event(EventKind::Resync)).await?;
        }
        Ok(!is_drained)
    }

    /// Returns the events that the token's owner may currently see. Fails if the token is no longer valid.
    async fn filter_visible(&self, batch: Vec<Arc<Event>>) -> Result<Vec<WatchEvent>, StreamError> {
        if batch.is_empty() {
            return Ok(Vec::new());
        }
        let courses = Arc::clone(&self.courses);
        let with_unread = self.with_unread;
        let filtered = self.api.query_local(&self.token_id, move |view| {
            let mut visible = Vec::new();
            for event in batch {
                if matches_courses(&courses, &event)
                    && !view.actor.is_course_hidden(event.course_id())
                    && watch::may_see(view.store, view.actor.user_id(), view.actor.rights().admin, &event)?
                {
                    let unread = if with_unread { home::unread_after_post(view, &event)? } else { None };
                    visible.push(WatchEvent { unread: unread.map(Box::new), ..to_proto(&event) });
                }
            }
            Ok(visible)
        });
        Ok(filtered.await?)
    }

    fn control_event(&self, kind: EventKind) -> WatchEvent {
        let node = &self.api.node;
        let watchers = u32::try_from(node.watcher_count()).unwrap_or(u32::MAX);
        // An election would be over long before the next heartbeat.
        let status = self.with_status.then(|| node.status_summary()).filter(|status| status.leader_id != 0);

        WatchEvent {
            index: self.last_index,
            kind: kind.into(),
            at_ms: node.now_ms(),
            epoch: node.epoch(),
            status: status.map(Box::new),
            reconnect_within_ms: watchers.saturating_mul(RECONNECT_SPACING_MS),
            ..WatchEvent::default()
        }
    }
}

/// Returns the log index that a watch starts after, and the kind of its first event.
///
/// Recovering a cluster without a majority can lose data. A client that may be showing lost data gets a `RESYNC` event.
/// There are two such cases:
///
/// * The request's epoch differs from `epoch`.
/// * The request's index is above `applied`. The caller has just made a linearizable read, so this node would have
///   applied that entry if it still existed.
fn start_position(request: &WatchRequest, epoch: u64, applied: u64) -> (u64, EventKind) {
    match request.after_index {
        0 => (applied, EventKind::Heartbeat),
        index if index > applied || ![0, epoch].contains(&request.epoch) => (applied, EventKind::Resync),
        index => (index, EventKind::Heartbeat),
    }
}

/// Returns true if `event` passes the watcher's course filter. Events that don't belong to a course always pass.
fn matches_courses(courses: &BTreeSet<String>, event: &Event) -> bool {
    courses.is_empty() || event.course_id.is_empty() || courses.contains(&event.course_id)
}

fn to_proto(event: &Event) -> WatchEvent {
    WatchEvent {
        index: event.index,
        kind: event.kind.into(),
        course_id: event.course_id.clone(),
        id: event.id.clone(),
        at_ms: event.at_ms,
        is_forum_post: event.is_forum_post(),
        ..WatchEvent::default()
    }
}

fn course_ids(view: &View<'_>, courses: &[String]) -> lectern_lms::Result<BTreeSet<String>> {
    if courses.len() > MAX_COURSES {
        let message = format!("at most {MAX_COURSES} courses can be named; name none to watch all your courses");
        return lectern_lms::refuse(lectern_lms::Refusal::new(lectern_lms::Reason::TooMany, message));
    }
    courses.iter().map(|course| Ok(CourseAccess::open(view.store, view.actor, course)?.course.course_id)).collect()
}

#[cfg(test)]
mod tests {
    use std::cell::Cell;

    use lectern_lms::Audience;

    use super::*;

    #[test]
    fn watcher_must_resync_after_cluster_recovery() {
        let start =
            |epoch, after_index| start_position(&WatchRequest { after_index, epoch, ..WatchRequest::default() }, 7, 40);
        assert_eq!(start(0, 0), (40, EventKind::Heartbeat));
        assert_eq!([start(7, 30), start(0, 30)], [(30, EventKind::Heartbeat); 2]);
        assert_eq!(start(1, 30), (40, EventKind::Resync), "entry 30 may differ in the new epoch");
        assert_eq!(start(0, 41), (40, EventKind::Resync));
    }

    #[tokio::test]
    async fn only_successful_quorum_checks_are_cached() {
        let (majority, checks) = (QuorumCheck::default(), Cell::new(0));
        let check = async |answer: Result<(), &'static str>| {
            checks.set(checks.get() + 1);
            answer
        };
        assert_eq!(majority.confirm(check(Err("cut off"))).await, Err("cut off"));
        for _ in 0..3 {
            assert_eq!(majority.confirm(check(Ok(()))).await, Ok(()));
        }
        assert_eq!(checks.get(), 2);
    }

    #[test]
    fn course_filter_keeps_global_events() {
        let event = |course: &str| Event {
            index: 1,
            kind: EventKind::Assignment,
            course_id: course.into(),
            id: "x".into(),
            at_ms: 0,
            audience: Audience::Course,
        };
        let filter = BTreeSet::from(["a".to_owned()]);
        assert!(matches_courses(&BTreeSet::new(), &event("b")));
        assert!(matches_courses(&filter, &event("a")));
        assert!(!matches_courses(&filter, &event("b")));
        assert!(matches_courses(&filter, &event("")));
    }
}
