//! Lists everything that is stored about the caller, for the personal data export (the `own-data` command).
//!
//! The listing reads the tables directly, so it also finds work that no screen shows any more. This includes work in
//! courses that the caller has left, work in unpublished courses and assignments, and work from before a change of
//! role. The listing omits only data that the staff haven't released, such as unposted grades.

mod fields;
mod rows;

use lectern_proto::internal::v1::{AssignmentRecord, CourseRecord, ThreadRecord};
use lectern_proto::v1::{self, CourseState};
use prost::Message as _;

use crate::access::cases;
use crate::access::prelude::*;
use crate::records::team;
use crate::store::hex::{from_hex, to_hex};
use crate::store::keys::{ID_BYTES, NO_ID, Parts as _};
use crate::store::paging::PAGE_BYTES;

/// The maximum number of rows scanned for one page.
const SCANNED_ROWS: usize = 20_000;
/// The number of rows to read at a time. It is small because some rows hold a long text.
const BATCH: usize = 20;

/// Tables whose keys begin with a user id.
pub(crate) const BY_PERSON: &[Table] = &[
    Table::Users,
    Table::MailPeople,
    Table::MailSent,
    Table::NotificationReads,
    Table::AnnouncementReads,
    Table::ThreadReads,
    Table::ItemsSeen,
];
/// Tables whose keys begin with a course id and a user id.
pub(crate) const BY_COURSE_AND_PERSON: &[Table] = &[
    Table::Enrollments,
    Table::FinalGrades,
    Table::Usage,
    Table::StudentAllowances,
    Table::TimeRequests,
    Table::Learners,
    Table::Skills,
    Table::Practice,
    Table::TopicPractice,
    Table::SavedComments,
    Table::StarterFetches,
];
/// Tables whose keys begin with a course id. All of the course's rows are scanned to find the caller's rows.
pub(crate) const BY_COURSE: &[Table] = &[
    Table::MaterialsOpened,
    Table::Accesses,
    Table::ExtensionRequests,
    Table::Announcements,
    Table::TeamSets,
    Table::LiveTickets,
    Table::EndedTickets,
    Table::TestAnswers,
];
/// Tables whose keys begin with an assignment id and a user id.
pub(crate) const BY_ASSIGNMENT_AND_PERSON: &[Table] = &[
    Table::Submissions,
    Table::Pledges,
    Table::DraftRevisions,
    Table::QuizAttempts,
    Table::Grades,
    Table::Overrides,
    Table::Counted,
];

/// A key range of one table, which is scanned for data about the caller.
struct Source {
    table: Table,
    prefix: Vec<u8>,
    owner: Owner,
}

/// The assignment or thread, if any, that the rows of a `Source` belong to.
#[derive(Clone, Copy)]
enum Owner {
    None,
    /// An index into [`Scope::assignments`].
    Assignment(usize),
    /// A thread's number.
    Thread(u64),
}

/// One part of a personal data export: either the caller's account or one course. A page never spans two scopes.
#[derive(Default)]
struct Scope {
    /// Empty if the scope is the caller's account.
    course: CourseRecord,
    assignments: Vec<AssignmentRecord>,
    sources: Vec<Source>,
}

/// Returns a page of the caller's records.
///
/// A page token starts with the id of the course to list, or `NO_ID` for the caller's account. If the page starts
/// partway through that course or account, the token also holds a table number and the last key read.
pub fn list_own_records(view: &View<'_>, request: &v1::ListOwnRecordsRequest) -> Result<v1::ListOwnRecordsResponse> {
    let user_id = view.actor.user()?.id();
    let mut scope_ids = vec![CourseId::NONE.to_owned()];
    let course_ids = enrollment::courses_of(view.store, user_id, usize::MAX)?;
    scope_ids.extend(course_ids.into_iter().filter(|id| !view.actor.is_course_hidden(id)));

    let token = if request.page_token.is_empty() { Some(NO_ID.into()) } else { from_hex(&request.page_token) };
    let token = token.ok_or_else(because::bad_page_token)?;
    let position = scope_ids.iter().position(|id| token.starts_with(id.as_bytes()));
    let position = position.ok_or_else(because::bad_page_token)?;
    let scope = Scope::read(view, &scope_ids[position])?;
    let (records, cursor) = scope.page(view, &token[ID_BYTES..])?;
    let next = match cursor {
        Some(cursor) => (&*scope_ids[position], &*cursor).encode(),
        None => scope_ids.get(position + 1).map_or_default(|id| id.encode()),
    };
    Ok(v1::ListOwnRecordsResponse { records, next_page_token: to_hex(&next) })
}

/// Returns true if the thread is a similarity case (about suspected copying) that the caller may not read. Even the
/// thread's author can lose access to it.
fn is_hidden_case(view: &View<'_>, thread: &ThreadRecord) -> Result<bool> {
    Ok(cases::may_read(view.store, thread, view.actor.user_id(), view.actor.rights().admin)? == Some(false))
}

impl Scope {
    fn read(view: &View<'_>, id: &CourseId) -> Result<Self> {
        let (mut scope, user_id) = (Self::default(), view.actor.user_id());
        if id == CourseId::NONE {
            scope.add(BY_PERSON, user_id.as_bytes(), Owner::None);
            return Ok(scope);
        }
        scope.course = view.store.get(tables::Courses, id)?.unwrap_or_default();
        if scope.course.state() == CourseState::Deleted {
            // In a deleted course, all data except the enrolment has been deleted or soon will be.
            scope.add(&[Table::Enrollments], &(id, user_id).encode(), Owner::None);
            return Ok(scope);
        }
        scope.add(BY_COURSE_AND_PERSON, &(id, user_id).encode(), Owner::None);
        scope.add(BY_COURSE, id.as_bytes(), Owner::None);
        scope.add(&[Table::Threads], id.as_bytes(), Owner::None);
        paging::each(view.store, tables::Threads, id, usize::MAX, |thread| {
            if !is_hidden_case(view, &thread)? {
                scope.add(&[Table::ThreadMessages], thread.thread_id.as_bytes(), Owner::Thread(thread.number));
            }
            Ok(())
        })?;
        for assignment in view.store.scan(tables::Assignments, id, usize::MAX)? {
            let (assignment_id, owner) = (assignment.id(), Owner::Assignment(scope.assignments.len()));
            scope.add(BY_ASSIGNMENT_AND_PERSON, &(assignment_id, user_id).encode(), owner);
            if let Some(set_id) = team::set_of(view.store, assignment_id)? {
                // Scan the drafts of every team, because the caller may have contributed to one and then left that
                // team.
                for key in view.store.keys(tables::Teams, &*set_id, usize::MAX)? {
                    let (_, team_id) = tables::Teams.parts(&key);
                    scope.add(&[Table::DraftRevisions], &(assignment_id, team_id).encode(), owner);
                }
            }
            scope.assignments.push(assignment);
        }
        Ok(scope)
    }

    fn add(&mut self, tables: &[Table], prefix: &[u8], owner: Owner) {
        self.sources.extend(tables.iter().map(|&table| Source { table, prefix: prefix.to_vec(), owner }));
    }

    /// Returns the records after `cursor`, and the next cursor if the scope has more rows.
    fn page(&self, view: &View<'_>, cursor: &[u8]) -> Result<(Vec<v1::OwnRecord>, Option<Vec<u8>>)> {
        let (mut first, mut after) = (0, None);
        if let Some((&table, key)) = cursor.split_first() {
            let holds_key = |source: &Source| source.table as u8 == table && key.starts_with(&source.prefix);
            first = self.sources.iter().position(holds_key).ok_or_else(because::bad_page_token)?;
            after = Some(key.to_vec());
        }
        let (mut records, mut bytes, mut scanned) = (Vec::new(), 0, 0);
        for source in &self.sources[first..] {
            loop {
                let batch =
                    view.store.prefix(source.table, &source.prefix, after.as_deref(), Order::Ascending, BATCH)?;
                let is_last = batch.len() < BATCH;
                for (key, value) in batch {
                    for record in rows::export(view, self, source, &key, &value)? {
                        bytes += record.encoded_len();
                        records.push(record);
                    }
                    scanned += 1;
                    // Don't end a page in these tables. Their keys name other people or hidden tests, and the cursor
                    // would show such a key to the caller.
                    let may_end =
                        !matches!(source.table, Table::Accesses | Table::MaterialsOpened | Table::TestAnswers);
                    if may_end && (bytes >= PAGE_BYTES || scanned >= SCANNED_ROWS) {
                        return Ok((records, Some([&[source.table as u8], &*key].concat())));
                    }
                    after = Some(key);
                }
                if is_last {
                    break;
                }
            }
            after = None;
        }
        Ok((records, None))
    }
}
