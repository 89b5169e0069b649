//! Wakes only the watchers that an event may concern, so that a write costs nothing for people in other courses.

use std::collections::{HashMap, HashSet};
use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use lectern_lms::watch::Topic;
use tokio::sync::Notify;

/// The number of groups into which the watchers are divided, so that they can be woken in turns.
pub(super) const GROUPS: usize = 32;

/// The watchers of each topic, by their ids.
type Listeners = HashMap<Topic, HashMap<usize, Arc<Notify>>>;

/// All watchers of a node.
#[derive(Clone, Default)]
pub(crate) struct Wakers {
    listeners: Arc<Mutex<Listeners>>,
    next_id: Arc<AtomicUsize>,
}

impl Wakers {
    pub(crate) fn wake(&self, topics: &HashSet<Topic>) {
        let listeners = self.lock();
        for notify in topics.iter().filter_map(|topic| listeners.get(topic)).flat_map(HashMap::values) {
            notify.notify_one();
        }
    }

    /// Wakes the watchers in one of the [`GROUPS`].
    pub(crate) fn wake_group(&self, group: usize) {
        let listeners = self.lock();
        let everybody = listeners.get(&Topic::Everybody).into_iter().flatten();
        for (_, notify) in everybody.filter(|(id, _)| *id % GROUPS == group) {
            notify.notify_one();
        }
    }

    /// Returns the number of watchers that a topic has.
    pub(crate) fn count(&self, topic: &Topic) -> usize {
        self.lock().get(topic).map_or(0, HashMap::len)
    }

    pub(crate) fn register(&self, topics: Vec<Topic>) -> Waker {
        let id = self.next_id.fetch_add(1, Ordering::Relaxed);
        let mut waker = Waker { id, wakers: self.clone(), notify: Arc::default(), topics: Vec::new() };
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
    notify: Arc<Notify>,
    topics: Vec<Topic>,
}

impl Waker {
    /// Waits until a topic has had an event since the last call. Cancel safe.
    pub(crate) async fn woken(&self) {
        self.notify.notified().await;
    }

    /// Like [`Self::woken`], but returns false instead of waiting.
    #[cfg(test)]
    pub(crate) fn was_woken(&self) -> bool {
        std::pin::pin!(self.notify.notified()).enable()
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
            listeners.entry(topic.clone()).or_default().insert(id, Arc::clone(&self.notify));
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
        wakers.wake(&[course("a")].into());
        assert_eq!([ada.was_woken(), bob.was_woken()], [true, false]);
        bob.set_topics(vec![course("c")]);
        wakers.wake(&[course("c")].into());
        assert_eq!([ada.was_woken(), bob.was_woken()], [false, true]);
        drop((ada, bob));
        assert!(wakers.lock().is_empty());
    }
}
