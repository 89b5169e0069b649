//! Counts a user's unread messages and a course's open threads, for the home and the notifications.
//!
//! A node remembers each course's threads and each user's read marks separately. After a post, it therefore reads the
//! threads once for the whole class.

use std::cmp::Reverse;

use lectern_proto::internal::v1::ThreadRecord;
use lectern_proto::v1;

use super::exam_guard::ExamGuard;
use super::{decode_mark, is_only_for_asker, may_see_with, moderation, newest_threads, waits_for_staff};
use crate::access::prelude::*;
use crate::store::keys::Parts as _;
use crate::store::memo::{self, Memo};
use crate::store::prefix_end;

/// Only this many of a course's newest threads are counted.
const MAX_COUNTED_THREADS: usize = 1_000;

/// The caller's counts of unread messages and open threads in a course.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct Counts {
    /// The number of visible messages that the caller hasn't read.
    pub unread_messages: u32,
    /// The number of visible threads that are waiting for the staff.
    pub open_threads: u32,
    /// The threads that have unread messages, most recently changed first.
    pub unread: Vec<v1::UnreadItem>,
}

/// A course's newest threads, newest first.
struct NewestThreads(Vec<ThreadRecord>);

impl Memo for NewestThreads {
    fn bytes(&self) -> usize {
        self.0.iter().map(|thread| size_of::<ThreadRecord>() + prost::Message::encoded_len(thread)).sum()
    }
}

/// A user's read marks for a course's newest threads.
///
/// They are forgotten when the user reads any thread. Until then, a thread that is posted later can't have a mark, so a
/// post costs no lookup for each student.
struct ReadMarks {
    /// The number of the oldest thread that is covered.
    oldest_number: u64,
    /// The number of each thread that the user has opened, and the last message that they have read. Newest first.
    by_number: Vec<(u64, u32)>,
}

impl Memo for ReadMarks {
    fn bytes(&self) -> usize {
        size_of_val(self.by_number.as_slice())
    }
}

impl ReadMarks {
    fn read(store: &dyn Store, user_id: &UserId, threads: &[ThreadRecord]) -> Result<Self> {
        memo::depend_on(store, Table::ThreadReads, user_id.as_bytes());

        let ids = || threads.iter().map(|thread| thread.thread_id.as_str());
        let from = tables::ThreadReads.key((user_id, ids().min().unwrap_or_default()));
        let to = prefix_end(&tables::ThreadReads.key((user_id, ids().max().unwrap_or_default())));
        let rows = store.range(Table::ThreadReads, &from, to.as_deref(), Order::Ascending, usize::MAX)?;
        let mark = |thread: &ThreadRecord| {
            let found = rows.binary_search_by(|(key, _)| key[user_id.len()..].cmp(thread.thread_id.as_bytes()));
            Some((thread.number, decode_mark(&rows[found.ok()?].1)))
        };
        let oldest_number = threads.last().map_or(0, |thread| thread.number);
        Ok(Self { oldest_number, by_number: threads.iter().filter_map(mark).collect() })
    }
}

/// Counts the caller's unread messages and the open threads in a course. Lists at most `max_listed` unread threads.
pub(crate) fn counts(view: &View<'_>, access: &CourseAccess, max_listed: usize) -> Result<Counts> {
    counts_listing(view, access, max_listed, |_| true)
}

/// Like [`counts`], but lists only the threads for which `is_listed` returns true.
pub(crate) fn counts_listing(
    view: &View<'_>,
    access: &CourseAccess,
    max_listed: usize,
    is_listed: impl Fn(&ThreadRecord) -> bool,
) -> Result<Counts> {
    let (course_id, user_id) = (access.course.id(), view.actor.user_id());
    let read_threads = |store: &dyn Store| Ok(NewestThreads(newest_threads(store, course_id, MAX_COUNTED_THREADS)?));
    let threads = memo::remember(view.store, course_id.as_bytes(), |_| true, read_threads)?;
    let mut counts = Counts::default();
    let Some(oldest) = threads.0.last() else { return Ok(counts) };
    let marks = memo::remember(
        view.store,
        &(course_id, user_id).encode(),
        |marks: &ReadMarks| marks.oldest_number <= oldest.number,
        |store| ReadMarks::read(store, user_id, &threads.0),
    )?;

    let guard = ExamGuard::for_course(view, access)?;
    let mut marks = marks.by_number.as_slice();
    let mut unread = Vec::new();
    for thread in &threads.0 {
        while marks.first().is_some_and(|(number, _)| *number > thread.number) {
            marks = &marks[1..];
        }
        if !may_see_with(view, access, &guard, thread)? {
            continue;
        }
        counts.open_threads += u32::from(waits_for_staff(thread));
        let last_read = match marks.first() {
            _ if is_only_for_asker(view, thread) => thread.message_count,
            Some((number, mark)) if *number == thread.number => *mark,
            _ => 0,
        };
        let count = moderation::unread_count(thread, last_read);
        counts.unread_messages += count;
        if count > 0 && is_listed(thread) {
            unread.push((thread, count));
        }
    }
    unread.sort_by_key(|(thread, _)| Reverse(thread.updated_at_ms));
    let item = |(thread, count): (&ThreadRecord, u32)| v1::UnreadItem {
        course_slug: access.course.slug.clone(),
        thread_number: thread.number,
        title: thread.title.clone(),
        at_ms: thread.updated_at_ms,
        count,
        ..v1::UnreadItem::default()
    };
    counts.unread = unread.into_iter().take(max_listed).map(item).collect();
    Ok(counts)
}
