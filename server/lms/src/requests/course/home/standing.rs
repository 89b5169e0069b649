//! A student's standing in one course: the part of the home that takes reading all of the course's assignments,
//! materials and announcements. A node remembers it, so that finished work and past courses cost nothing.

use std::cmp::Reverse;
use std::ops::Range;
use std::sync::Arc;

use lectern_proto::internal::v1::{AssignmentRecord, CourseRecord};
use lectern_proto::v1::{self, CourseState};
use prost::Message;

use super::{MAX_GRADES, MAX_UNREAD, due};
use crate::access::prelude::*;
use crate::records::assignment::{self, points_possible};
use crate::records::course_totals::{self, Ledger};
use crate::records::{grade, late_work};
use crate::requests::messages::announcements;
use crate::requests::messages::notifications::{self, fresh};
use crate::store::keys::Parts as _;
use crate::store::memo::{self, Memo};

/// The newest unread items of one kind, and how many there are in all.
pub(super) struct Unread {
    pub count: u32,
    pub newest: Vec<v1::UnreadItem>,
}

impl Unread {
    pub(super) fn of(mut items: Vec<v1::UnreadItem>) -> Self {
        let count = u32::try_from(items.len()).unwrap_or(u32::MAX);
        items.sort_by_key(|item| Reverse(item.at_ms));
        items.truncate(MAX_UNREAD);
        items.shrink_to_fit();
        Self { count, newest: items }
    }
}

/// What a student's home shows about one course, except for its threads.
pub(super) struct Standing {
    pub current_score: i64,
    pub current_possible: i64,
    pub current_percent: Option<i64>,
    /// The latest posted grades, each with the time of its posting or its last change, whichever is later.
    pub grades: Vec<(i64, v1::HomeGrade)>,
    /// The work that was due when the standing was calculated, or becomes due as time passes.
    pub due: Vec<due::Candidate>,
    pub announcements: Unread,
    pub notifications: Unread,
    /// The period in which no notification appears or expires.
    valid_ms: Range<i64>,
    /// See [`access_digest`].
    access_digest: blake3::Hash,
}

impl Memo for Standing {
    fn bytes(&self) -> usize {
        fn bytes<'a, M: Message + 'a>(messages: impl Iterator<Item = &'a M>) -> usize {
            messages.map(|message| size_of::<M>() + message.encoded_len()).sum()
        }
        size_of::<Self>()
            + bytes(self.grades.iter().map(|(_, grade)| grade))
            + bytes(self.due.iter().map(|due| &due.assignment))
            + bytes(self.announcements.newest.iter().chain(&self.notifications.newest))
    }
}

impl Standing {
    /// Returns the standing of the caller, who must be a student in the course.
    pub(super) fn of_caller(view: &View<'_>, access: &CourseAccess) -> Result<Arc<Self>> {
        let digest = access_digest(access);
        memo::remember(
            view.store,
            &(access.course.id(), view.actor.user_id()).encode(),
            |standing: &Self| standing.access_digest == digest && standing.valid_ms.contains(&view.now_ms),
            |store: &dyn Store| Self::calculate(&View { store, ..*view }, access, digest),
        )
    }

    fn calculate(view: &View<'_>, access: &CourseAccess, access_digest: blake3::Hash) -> Result<Self> {
        let (course_id, user_id) = (access.course.id(), view.actor.user_id());
        let mut ledger = Ledger::open(view.store, course_id)?;
        let marks = grade::posted_marks(view.store, &ledger, course_id, user_id)?;
        let course_grade = ledger.grade(view.store, course_id, user_id, &marks, None)?;
        let (current_score, current_possible, ..) = course_totals::sums(&course_grade);
        let total = course_grade.total.unwrap_or_default();

        let assignments = assignment::only_visible(view.store, access, std::mem::take(&mut ledger.assignments))?;
        let unread = notifications::unread(view, access, &assignments)?;
        let expiries = unread.iter().map(|item| item.at_ms.saturating_add(notifications::MAX_AGE_MS));
        let valid_until_ms = expiries.chain(fresh::next_at_ms(view, access, &assignments)?).min().unwrap_or(i64::MAX);

        let is_running = access.course.state() == CourseState::Available && !access.has_completed();
        let late_work = late_work::pending_assignment_ids(view.store, course_id, user_id)?;
        let (mut grades, mut due) = (Vec::new(), Vec::new());
        for assignment in assignments {
            let posted = grade::grade(view.store, assignment.id(), user_id)?.filter(|grade| grade.posted);
            let score = posted.as_ref().map(grade::score);
            grades.extend(posted.map(|posted| {
                let posted_at_ms = posted.posted_at_ms.unwrap_or(posted.graded_at_ms);
                let row =
                    v1::HomeGrade { score: grade::score(&posted), posted_at_ms, ..home_grade(access, &assignment) };
                (posted_at_ms.max(posted.graded_at_ms), row)
            }));
            if is_running {
                let has_pending_late_work = late_work.contains(&assignment.assignment_id);
                due.extend(due::Candidate::read(view, access, &ledger, assignment, score, has_pending_late_work)?);
            }
        }
        grades.sort_by_key(|(changed_at_ms, _)| Reverse(*changed_at_ms));
        grades.truncate(MAX_GRADES);
        due.shrink_to_fit();
        Ok(Self {
            current_score,
            current_possible,
            // Omit a total that comes from the calculated column `score`, because it might not be a percentage.
            current_percent: total.current.filter(|_| !total.is_score),
            grades,
            due,
            announcements: Unread::of(announcements::unread(view, access)?),
            notifications: Unread::of(unread),
            valid_ms: view.now_ms..valid_until_ms,
            access_digest,
        })
    }
}

fn home_grade(access: &CourseAccess, assignment: &AssignmentRecord) -> v1::HomeGrade {
    v1::HomeGrade {
        assignment_id: assignment.assignment_id.clone(),
        course_slug: access.course.slug.clone(),
        assignment_slug: assignment.slug.clone(),
        title: assignment::title(assignment).into(),
        points_possible: points_possible(assignment),
        ..v1::HomeGrade::default()
    }
}

/// Returns a digest of the course and the enrolment. It leaves out the course's count of threads, so that a new thread
/// doesn't outdate the standings of the whole class.
fn access_digest(access: &CourseAccess) -> blake3::Hash {
    let course = CourseRecord { last_thread_number: 0, ..access.course.clone() };
    let mut bytes = course.encode_length_delimited_to_vec();
    bytes.push(access.admin.into());
    bytes.extend(access.enrollment.iter().flat_map(Message::encode_to_vec));
    blake3::hash(&bytes)
}
