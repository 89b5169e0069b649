//! Wakes only the watchers that an event may concern, so that a write costs nothing for people in other courses.

use std::collections::{HashMap, HashSet};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use lectern_lms::watch::Topic;
use tokio::sync::Notify;

/// The watchers of each topic, by the address of their `Notify`.
type Listeners = HashMap<Topic, HashMap<usize, Arc<Notify>>>;

/// All watchers of a node.
#[derive(Clone, Default)]
pub(crate) struct Wakers(Arc<Mutex<Listeners>>);

impl Wakers {
    pub(crate) fn wake(&self, topics: &HashSet<Topic>) {
        let listeners = self.lock();
        for notify in topics.iter().filter_map(|topic| listeners.get(topic)).flat_map(HashMap::values) {
            notify.notify_one();
        }
    }

    pub(crate) fn register(&self, topics: Vec<Topic>) -> Waker {
        let mut waker = Waker { wakers: self.clone(), notify: Arc::default(), topics: Vec::new() };
        waker.set_topics(topics);
        waker
    }

    fn lock(&self) -> MutexGuard<'_, Listeners> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

/// One watcher's registration, which ends when it is dropped.
pub(crate) struct Waker {
    wakers: Wakers,
    notify: Arc<Notify>,
    topics: Vec<Topic>,
}

impl Waker {
    /// Waits until a topic has had an event since the last call. Cancel safe.
    pub(crate) async fn woken(&self) {
        self.notify.notified().await;
    }

    pub(crate) fn topics(&self) -> &[Topic] {
        &self.topics
    }

    pub(crate) fn set_topics(&mut self, topics: Vec<Topic>) {
        if topics == self.topics {
            return;
        }
        let id = Arc::as_ptr(&self.notify).addr();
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

    fn is_woken(waker: &Waker) -> bool {
        std::pin::pin!(waker.notify.notified()).enable()
    }

    #[test]
    fn wakes_only_the_watchers_of_a_topic() {
        let wakers = Wakers::default();
        let course = |id: &str| Topic::Course(id.into());
        let ada = wakers.register(vec![course("a")]);
        let mut bob = wakers.register(vec![course("b")]);
        wakers.wake(&[course("a")].into());
        assert_eq!([is_woken(&ada), is_woken(&bob)], [true, false]);
        bob.set_topics(vec![course("c")]);
        wakers.wake(&[course("c")].into());
        assert_eq!([is_woken(&ada), is_woken(&bob)], [false, true]);
        drop((ada, bob));
        assert!(wakers.lock().is_empty());
    }
}
