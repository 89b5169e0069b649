//! What the students of one class saw, and the events that they are measured against.

use std::collections::BTreeMap;
use std::ops::Range;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};

use lectern_client::v1;

use super::waits::Waits;
use crate::stats::Stats;

const POST_TITLE: &str = "Post ";

/// The observations of one class.
#[derive(Default)]
pub struct Record {
    /// The number of programs that show their first screen.
    pub opened: u32,
    /// The number of students who have done all their steps.
    pub finished: u32,
    pub has_started: bool,
    /// True while the busy loops run.
    pub is_squeezed: bool,
    pub posted_at: Vec<Instant>,
    /// When the leader was killed or frozen.
    pub failed_at: Option<Instant>,
    /// The time from the failure until a write that was sent after it was acknowledged.
    pub pause: Option<Duration>,
    /// The time from opening the program to its home.
    pub first_screens: Stats,
    pub slowest: Slowest,
    pub screens: Stats,
    pub receipts: Stats,
    pub waits: Waits,
    /// The time from a key to the acknowledgement of its save.
    pub autosaves: Stats,
    /// The time from sending a post until an open home lists it.
    pub posts: Stats,
    /// How many of the `posts` a home still lacked at the end.
    pub posts_not_shown: usize,
    /// The errors that students saw, and how often.
    pub errors: BTreeMap<String, u32>,
    /// The acknowledged submissions, by the student's number.
    pub submissions: BTreeMap<u32, v1::Submission>,
    /// The last acknowledged draft, by the student's number.
    pub drafts: BTreeMap<u32, String>,
}

/// The longest times since the timeline's last sample.
#[derive(Default)]
pub struct Slowest {
    pub screen: Duration,
    pub receipt: Duration,
    /// How late a timer fired on the clients' threads. This wait is part of every latency, but isn't the server's.
    pub lag: Duration,
}

/// A record that all students write to.
#[derive(Clone, Default)]
pub struct SharedRecord(Arc<Mutex<Record>>);

impl SharedRecord {
    pub fn lock(&self) -> MutexGuard<'_, Record> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl Record {
    /// Records that a post is sent now, and returns its title.
    pub fn begin_post(&mut self) -> String {
        self.posted_at.push(Instant::now());
        format!("{POST_TITLE}{}", self.posted_at.len())
    }

    /// Records the posts that a home lists for the first time. It has been shown since `shown_at`, and has listed the
    /// first `seen` posts before. Returns how many it has listed now.
    pub fn see_posts(&mut self, unread: &[v1::UnreadItem], seen: usize, shown_at: Instant) -> usize {
        let numbers = unread.iter().filter_map(|item| item.title.strip_prefix(POST_TITLE)?.parse().ok());
        let newest = numbers.fold(seen, usize::max);
        self.record_posts(seen..newest, shown_at);
        newest
    }

    /// Records how long a home that has been shown since `shown_at` has lacked these posts.
    pub fn record_posts(&mut self, posts: Range<usize>, shown_at: Instant) {
        for posted_at in &self.posted_at[posts] {
            self.posts.record_latency(shown_at.max(*posted_at).elapsed());
        }
    }

    /// Records that a write was acknowledged now.
    pub fn acknowledge(&mut self, sent_at: Instant) {
        if let Some(failed_at) = self.failed_at.filter(|failed_at| *failed_at <= sent_at) {
            self.pause.get_or_insert_with(|| failed_at.elapsed());
        }
    }

    pub fn fail(&mut self, message: String) {
        *self.errors.entry(message).or_default() += 1;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_post_counts_once_for_a_student() {
        let mut record = Record::default();
        let item = |title| v1::UnreadItem { title, ..Default::default() };
        let unread = [item("Question 7".into()), item(record.begin_post()), item(record.begin_post())];
        record.begin_post();
        assert_eq!(record.see_posts(&unread[..1], 0, Instant::now()), 0);
        assert_eq!(record.see_posts(&unread, 0, Instant::now()), 2);
        assert_eq!(record.see_posts(&unread, 2, Instant::now()), 2);
        assert_eq!(record.posts.count(), 2);
    }

    /// The old leader may have answered a write just before it died.
    #[test]
    fn only_a_write_sent_after_the_failure_ends_the_pause() {
        let before = Instant::now();
        let failed_at = before + Duration::from_nanos(1);
        let mut record = Record { failed_at: Some(failed_at), ..Record::default() };
        record.acknowledge(before);
        assert_eq!(record.pause, None);
        record.acknowledge(failed_at);
        assert!(record.pause.is_some());
    }
}
