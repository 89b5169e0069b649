//! Wakes only the watchers that an event may concern, so that a write costs nothing for people in other courses.

use std::sync::atomic::{AtomicU32, AtomicUsize, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use foldhash::{HashMap, HashSet};
use lectern_lms::watch::Topic;
use tokio::sync::Notify;

/// The number of groups into which the watchers are divided, so that they can be woken in turns.
pub(super) const GROUPS: usize = 32;
/// The time between two turns. Telling thousands of watchers at once would hold up submissions.
const TURN_LENGTH: Duration = Duration::from_millis(50);
/// Watchers share their turn, because waking the node's threads costs more than telling one of them.
pub(super) const WATCHERS_PER_TURN: u32 = 16;

/// The watchers of each topic, by their ids.
type Listeners = HashMap<Topic, HashMap<usize, Arc<Signal>>>;

/// How one watcher is woken.
#[derive(Default)]
struct Signal {
    at_once: Notify,
    in_turn: Notify,
    /// The number of turns before this watcher's.
    turn: AtomicU32,
}

/// All watchers of a node.
#[derive(Clone, Default)]
pub(crate) struct Wakers {
    listeners: Arc<Mutex<Listeners>>,
    next_id: Arc<AtomicUsize>,
}

impl Wakers {
    pub(crate) fn wake(&self, topics: &HashSet<Topic>) {
        let listeners = self.lock();
        for signal in topics.iter().filter_map(|topic| listeners.get(topic)).flat_map(HashMap::values) {
            signal.at_once.notify_one();
        }
    }

    /// Wakes the topics' watchers a few at a time. A watcher that is woken at once meanwhile doesn't wait.
    pub(crate) fn wake_in_turns(&self, topics: &HashSet<Topic>) {
        let listeners = self.lock();
        for watchers in topics.iter().filter_map(|topic| listeners.get(topic)) {
            for (position, signal) in (0..).zip(watchers.values()) {
                signal.turn.store(position / WATCHERS_PER_TURN, Ordering::Relaxed);
                signal.in_turn.notify_one();
            }
        }
    }

    /// Wakes the watchers in one of the [`GROUPS`].
    pub(crate) fn wake_group(&self, group: usize) {
        let listeners = self.lock();
        let everybody = listeners.get(&Topic::Everybody).into_iter().flatten();
        for (_, signal) in everybody.filter(|(id, _)| *id % GROUPS == group) {
            signal.at_once.notify_one();
        }
    }

    /// Returns the number of watchers that a topic has.
    pub(crate) fn count(&self, topic: &Topic) -> usize {
        self.lock().get(topic).map_or(0, HashMap::len)
    }

    pub(crate) fn register(&self, topics: Vec<Topic>) -> Waker {
        let id = self.next_id.fetch_add(1, Ordering::Relaxed);
        let mut waker = Waker { id, wakers: self.clone(), signal: Arc::default(), topics: Vec::new() };
        waker.set_topics(topics);
        waker
    }

    fn lock(&self) -> MutexGuard<'_, Listeners> {
        self.listeners.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

/// One watcher's registration, which ends when it is dropped.
pub(crate) struct Waker {
    id: usize,
    wakers: Wakers,
    signal: Arc<Signal>,
    topics: Vec<Topic>,
}

impl Waker {
    /// Waits until a topic has had an event since the last call. After cancelling this, look for events anyway.
    pub(crate) async fn woken(&self) {
        let own_turn = async {
            self.signal.in_turn.notified().await;
            tokio::time::sleep(TURN_LENGTH * self.signal.turn.load(Ordering::Relaxed)).await;
        };
        tokio::select! {
            () = self.signal.at_once.notified() => {}
            () = own_turn => {}
        }
    }

    /// Returns true if the watcher was woken at once since the last call.
    #[cfg(test)]
    pub(crate) fn was_woken(&self) -> bool {
        std::pin::pin!(self.signal.at_once.notified()).enable()
    }

    /// Returns the turn that the watcher was given since the last call.
    #[cfg(test)]
    pub(crate) fn take_turn(&self) -> Option<u32> {
        std::pin::pin!(self.signal.in_turn.notified()).enable().then(|| self.signal.turn.load(Ordering::Relaxed))
    }

    pub(crate) fn topics(&self) -> &[Topic] {
        &self.topics
    }

    pub(crate) fn set_topics(&mut self, topics: Vec<Topic>) {
        if topics == self.topics {
            return;
        }
        let id = self.id;
        let mut listeners = self.wakers.lock();
        for topic in &self.topics {
            if listeners.get_mut(topic).is_some_and(|others| others.remove(&id).is_some() && others.is_empty()) {
                listeners.remove(topic);
            }
        }
        for topic in &topics {
            listeners.entry(topic.clone()).or_default().insert(id, Arc::clone(&self.signal));
        }
        self.topics = topics;
    }
}

impl Drop for Waker {
    fn drop(&mut self) {
        self.set_topics(Vec::new());
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn wakes_only_the_watchers_of_a_topic() {
        let wakers = Wakers::default();
        let course = |id: &str| Topic::Course(id.into());
        let ada = wakers.register(vec![course("a")]);
        let mut bob = wakers.register(vec![course("b")]);
        wakers.wake(&HashSet::from_iter([course("a")]));
        assert_eq!([ada.was_woken(), bob.was_woken()], [true, false]);
        bob.set_topics(vec![course("c")]);
        wakers.wake(&HashSet::from_iter([course("c")]));
        assert_eq!([ada.was_woken(), bob.was_woken()], [false, true]);
        drop((ada, bob));
        assert!(wakers.lock().is_empty());
    }
}
