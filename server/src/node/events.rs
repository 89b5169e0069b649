//! Delivers change events to watchers. Holds a ring buffer of recent events and this node's applied index.

use std::collections::VecDeque;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use foldhash::{HashMap, HashSet};
use lectern_lms::Event;
use lectern_lms::watch::Topic;
use tokio::sync::watch;

use super::wakers::{GROUPS, Waker, Wakers};

/// A ring buffer of recent events. A subscriber that needs an event that is no longer buffered gets `Feed::Resync` and
/// must reload its data.
pub(crate) struct Events {
    ring: Mutex<Ring>,
    applied: watch::Sender<u64>,
    capacity: usize,
    wakers: Wakers,
}

#[derive(Default)]
struct Ring {
    events: VecDeque<Arc<Event>>,
    /// The sequence numbers of each topic's events, so that a watcher doesn't look at other people's events.
    by_topic: HashMap<Topic, VecDeque<u64>>,
    /// The sequence number of `events[0]`. Events are numbered consecutively.
    first_number: u64,
    /// The ring holds all events from log entries after this index.
    complete_after_index: u64,
    /// The number of events since a group of watchers was last due, multiplied by `GROUPS`.
    group_progress: usize,
    /// The group of watchers that is due next.
    next_group: usize,
}

impl Ring {
    fn end(&self) -> u64 {
        self.first_number + self.events.len() as u64
    }

    fn push(&mut self, event: Event) {
        let number = self.end();
        for topic in Topic::of_event(&event) {
            self.by_topic.entry(topic).or_default().push_back(number);
        }
        self.events.push_back(Arc::new(event));
    }

    fn drop_oldest(&mut self) {
        let Some(dropped) = self.events.pop_front() else { return };
        for topic in Topic::of_event(&dropped) {
            if self.by_topic.get_mut(&topic).is_some_and(|numbers| numbers.pop_front().is_some() && numbers.is_empty())
            {
                self.by_topic.remove(&topic);
            }
        }
        self.first_number += 1;
        self.complete_after_index = dropped.index;
    }

    /// Counts new events, and returns the groups of watchers that are due. Each group is due once in `period` events.
    fn take_due_groups(&mut self, events: usize, period: usize) -> Vec<usize> {
        self.group_progress += events * GROUPS;
        let due = (self.group_progress / period).min(GROUPS);
        self.group_progress %= period;

        let first = self.next_group;
        self.next_group = (first + due) % GROUPS;
        (first..first + due).map(|group| group % GROUPS).collect()
    }

    /// Returns the sequence number of the first event from `number` on that has one of `topics`.
    fn next_for(&self, topics: &[Topic], number: u64) -> Option<u64> {
        let lists = topics.iter().filter_map(|topic| self.by_topic.get(topic));
        lists.filter_map(|numbers| numbers.get(numbers.partition_point(|other| *other < number))).copied().min()
    }
}

/// A message to a subscriber.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Feed {
    /// A change to the state.
    Event(Arc<Event>),
    /// Events were missed. Anything up to this log index may have changed, so the subscriber must reload.
    Resync(u64),
}

impl Events {
    /// Creates an empty ring for a state that has applied the log up to `applied`.
    pub(crate) fn new(applied: u64, capacity: usize) -> Self {
        let ring = Ring { complete_after_index: applied, ..Ring::default() };
        Self { ring: Mutex::new(ring), applied: watch::Sender::new(applied), capacity, wakers: Wakers::default() }
    }

    /// Publishes the events of newly applied entries, and advances the applied index to `applied`.
    pub(crate) fn publish(&self, events: Vec<Event>, applied: u64) {
        let mut at_once = HashSet::default();
        let mut in_turns = HashSet::default();
        for event in &events {
            if event.is_forum_post() {
                at_once.extend([Topic::Admins, Topic::Staff(event.course_id.clone())]);
                in_turns.insert(Topic::Course(event.course_id.clone()));
            } else {
                at_once.extend(Topic::of_event(event));
            }
        }

        let mut ring = self.lock();
        // A watcher must also pass other people's events before they leave the ring, or it would have to resync.
        let groups = ring.take_due_groups(events.len(), self.capacity.div_ceil(4));
        for event in events {
            ring.push(event);
        }
        while ring.events.len() > self.capacity {
            ring.drop_oldest();
        }
        drop(ring);

        self.applied.send_replace(applied);
        self.wakers.wake(&at_once);
        self.wakers.wake_in_turns(&in_turns);
        for group in groups {
            self.wakers.wake_group(group);
        }
    }

    pub(crate) fn watcher_count(&self) -> usize {
        self.wakers.count(&Topic::Everybody)
    }

    /// Makes all subscribers resync. Called after the state has been replaced with a newer state at index `applied`.
    /// The replacement skips log entries, and the events of those entries are unknown.
    pub(crate) fn resync(&self, applied: u64) {
        {
            let mut ring = self.lock();
            // Skip one sequence number, so that up-to-date subscribers also see a gap.
            ring.first_number += ring.events.len() as u64 + 1;
            ring.events.clear();
            ring.by_topic.clear();
            ring.complete_after_index = applied;
        }
        self.applied.send_replace(applied);
        self.wakers.wake(&HashSet::from_iter([Topic::Everybody]));
    }

    pub(crate) fn applied(&self) -> watch::Receiver<u64> {
        self.applied.subscribe()
    }

    fn lock(&self) -> MutexGuard<'_, Ring> {
        self.ring.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

/// A watcher's position in a node's event stream.
pub struct Subscription {
    events: Arc<Events>,
    applied: watch::Receiver<u64>,
    after_index: u64,
    /// The sequence number of the next event. `None` until `after_index` has been located in the ring.
    next_number: Option<u64>,
    /// The log index of the newest event when the subscription last found nothing more to deliver.
    passed_index: u64,
}

impl Subscription {
    /// Subscribes to events after log index `after_index`. If `after_index` is 0, only future events are delivered.
    pub(crate) fn new(events: Arc<Events>, after_index: u64) -> Self {
        let applied = events.applied();
        let next_number = (after_index == 0).then(|| events.lock().end());
        Self { events, applied, after_index, next_number, passed_index: 0 }
    }

    /// Waits for the next event, or returns `None` if the node has shut down. Delivers nothing until this node has
    /// applied the subscription's start index. Cancel safe.
    pub async fn next(&mut self) -> Option<Feed> {
        loop {
            self.applied.mark_unchanged();
            if let Some(feed) = self.try_next(&[Topic::Everybody, Topic::Admins]) {
                return Some(feed);
            }
            self.applied.changed().await.ok()?;
        }
    }

    /// Returns a waker that tells when [`Subscription::try_next`] has an event for one of `topics`.
    pub(crate) fn waker(&self, topics: Vec<Topic>) -> Waker {
        self.events.wakers.register(topics)
    }

    /// Returns a log index up to which all events were delivered or belong to other topics.
    pub(crate) fn passed_index(&self) -> u64 {
        self.passed_index
    }

    /// Returns the events that `old` topics passed over in the log entry of the last delivered event, and that `new`
    /// topics include. An entry that enrols somebody can have earlier events for them.
    pub(crate) fn missed_in_entry(&self, old: &[Topic], new: &[Topic]) -> Vec<Arc<Event>> {
        let ring = self.events.lock();
        let seen = self.next_number.unwrap_or(0).saturating_sub(ring.first_number);
        let seen = ring.events.range(..usize::try_from(seen).unwrap_or(usize::MAX).min(ring.events.len()));
        let index = seen.clone().next_back().map(|last| last.index);
        let is_missed = |event: &&Arc<Event>| {
            let topics = Topic::of_event(event);
            topics.iter().any(|it| new.contains(it)) && !topics.iter().any(|it| old.contains(it))
        };
        let mut missed: Vec<_> =
            seen.rev().take_while(|it| Some(it.index) == index).filter(is_missed).cloned().collect();
        missed.reverse();
        missed
    }

    /// Returns the next event for one of `topics` if it is already there. Passes over all others.
    pub(crate) fn try_next(&mut self, topics: &[Topic]) -> Option<Feed> {
        let applied = *self.applied.borrow();
        if applied < self.after_index {
            return None;
        }
        let ring = self.events.lock();
        // Events enter the ring before `applied` is updated, so the newest event may be ahead of `applied`. A resync
        // skips all events in the ring, so the resync's index must be at least the newest event's index.
        let applied = ring.events.back().map_or(applied, |newest| applied.max(newest.index));
        let end = ring.end();
        let next = match self.next_number {
            Some(next) => next,
            None if self.after_index < ring.complete_after_index => {
                self.next_number = Some(end);
                return Some(Feed::Resync(applied));
            }
            None => ring.first_number + ring.events.partition_point(|event| event.index <= self.after_index) as u64,
        };
        if next < ring.first_number {
            self.next_number = Some(end);
            return Some(Feed::Resync(applied));
        }
        let Some(next) = ring.next_for(topics, next) else {
            self.next_number = Some(end);
            self.passed_index = ring.events.back().map_or(0, |newest| newest.index);
            return None;
        };
        let offset = usize::try_from(next - ring.first_number).expect("the ring offset fits in usize");
        let event = ring.events.get(offset)?.clone();
        self.next_number = Some(next + 1);
        Some(Feed::Event(event))
    }
}

#[cfg(test)]
mod tests {
    use lectern_lms::Audience;
    use lectern_proto::v1::EventKind;

    use super::*;
    use crate::node::wakers::WATCHERS_PER_TURN;

    fn event(index: u64) -> Event {
        Event {
            index,
            kind: EventKind::Course,
            course_id: String::new(),
            id: index.to_string(),
            at_ms: 0,
            audience: Audience::Admins,
        }
    }

    async fn next_index(subscription: &mut Subscription) -> u64 {
        match subscription.next().await {
            Some(Feed::Event(event)) => event.index,
            other => panic!("not an event: {other:?}"),
        }
    }

    #[tokio::test]
    async fn delivers_events_after_start_index() {
        let events = Arc::new(Events::new(10, 100));
        events.publish(vec![event(11), event(11), event(12)], 12);
        let mut subscription = Subscription::new(events.clone(), 11);
        assert_eq!(next_index(&mut subscription).await, 12);
        events.publish(vec![event(14)], 14);
        assert_eq!(next_index(&mut subscription).await, 14);
    }

    #[test]
    fn passes_over_other_topics_and_forgets_dropped_events() {
        let of_user = |index, user: &str| Event { audience: Audience::User(user.into()), ..event(index) };
        let (events, ada) = (Arc::new(Events::new(10, 3)), [Topic::User("ada".into())]);
        let mut subscription = Subscription::new(events.clone(), 10);
        events.publish(vec![of_user(11, "bob"), of_user(12, "ada"), of_user(13, "bob")], 13);
        assert_eq!(subscription.try_next(&ada), Some(Feed::Event(Arc::new(of_user(12, "ada")))));
        assert_eq!((subscription.try_next(&ada), subscription.passed_index()), (None, 13));
        events.publish(vec![event(14), event(15), event(16)], 16);
        assert_eq!(subscription.try_next(&ada), None);
        assert_eq!(events.lock().by_topic.keys().collect::<Vec<_>>(), [&Topic::Admins]);
    }

    #[test]
    fn new_topics_bring_the_earlier_events_of_the_same_entry() {
        let of_course = |index| Event { course_id: "c".into(), audience: Audience::Course, ..event(index) };
        let enrolment = Event { audience: Audience::User("ada".into()), ..event(12) };
        let (events, topics) = (Arc::new(Events::new(10, 9)), [Topic::User("ada".into()), Topic::Course("c".into())]);
        let mut subscription = Subscription::new(events.clone(), 10);
        events.publish(vec![of_course(11), of_course(12), enrolment.clone(), of_course(13)], 13);
        assert_eq!(subscription.try_next(&topics[..1]), Some(Feed::Event(Arc::new(enrolment))));
        assert_eq!(subscription.missed_in_entry(&topics[..1], &topics), [Arc::new(of_course(12))]);
    }

    fn students(events: &Events, count: usize) -> Vec<Waker> {
        (0..count).map(|_| events.wakers.register(vec![Topic::Everybody, Topic::Course("c".into())])).collect()
    }

    fn count_woken(wakers: &[Waker]) -> usize {
        wakers.iter().filter(|waker| waker.was_woken()).count()
    }

    #[test]
    fn only_students_wait_their_turn_for_a_forum_post() {
        let of_course = |index, kind| Event { kind, course_id: "c".into(), audience: Audience::Course, ..event(index) };
        let events = Events::new(10, 10_000);
        let ta = events.wakers.register(vec![Topic::Staff("c".into())]);
        let class = students(&events, 3 * WATCHERS_PER_TURN as usize);

        events.publish(vec![of_course(11, EventKind::Thread)], 11);
        assert!(ta.was_woken());
        assert_eq!(count_woken(&class), 0);
        assert_eq!(class.iter().filter_map(Waker::take_turn).collect::<HashSet<_>>(), (0..3).collect());

        events.publish(vec![of_course(12, EventKind::Announcement)], 12);
        assert_eq!(count_woken(&class), class.len());
    }

    #[test]
    fn idle_watchers_wake_in_turns_within_a_quarter_of_the_ring() {
        let events = Events::new(0, 4 * GROUPS);
        let class = students(&events, 3 * GROUPS);
        let mut woken = HashSet::default();
        for index in (1..).take(GROUPS) {
            events.publish(vec![event(index)], index);
            let turn: Vec<usize> = (0..class.len()).filter(|student| class[*student].was_woken()).collect();
            assert_eq!(turn.len(), 3);
            woken.extend(turn);
        }
        assert_eq!(woken.len(), class.len());

        events.publish(vec![event(100); 2 * GROUPS], 100);
        assert_eq!(count_woken(&class), class.len());
    }

    #[tokio::test]
    async fn waits_until_start_index_is_applied() {
        let events = Arc::new(Events::new(10, 100));
        let mut subscription = Subscription::new(events.clone(), 20);
        let waiting = tokio::spawn(async move { next_index(&mut subscription).await });
        events.publish(vec![event(15)], 15);
        events.publish(vec![event(21)], 21);
        assert_eq!(waiting.await.unwrap(), 21);
    }

    #[tokio::test]
    async fn missed_events_trigger_resync() {
        let events = Arc::new(Events::new(10, 2));
        let mut early = Subscription::new(events.clone(), 5);
        assert_eq!(early.next().await, Some(Feed::Resync(10)));
        let mut slow = Subscription::new(events.clone(), 10);
        events.publish(vec![event(11)], 11);
        assert_eq!(next_index(&mut slow).await, 11);
        events.publish(vec![event(12), event(13), event(14)], 14);
        assert_eq!(slow.next().await, Some(Feed::Resync(14)));
        events.resync(30);
        assert_eq!(slow.next().await, Some(Feed::Resync(30)));
        assert_eq!(early.next().await, Some(Feed::Resync(30)));
    }

    #[tokio::test]
    async fn subscribing_at_index_zero_delivers_only_future_events() {
        let events = Arc::new(Events::new(10, 100));
        events.publish(vec![event(11)], 11);
        let mut subscription = Subscription::new(events.clone(), 0);
        events.publish(vec![event(12)], 12);
        assert_eq!(next_index(&mut subscription).await, 12);
    }
}
