//! Feature levels: what apply does only once every node does it alike.
//!
//! A new rule asks [`Store::feature_level`] and begins at a level of its own. Commands that an older release cannot read are
//! not proposed below their level ([`needed`]), which the contract declares.
//!
//! The first release founded its clusters at level 1 and raised them to [`FLOOR`] as soon as their nodes had met. Accounts and
//! courses that were created before that replay as they were applied (`applies_alike`); anything in those courses does not.

use lectern_proto::internal::v1::command::Body;
use lectern_proto::internal::v1::{CourseRecord, EnrollmentRecord};
use lectern_proto::v1::{CourseState, EnrollmentState, EnrollmentType, ItemContent, ItemKind};

use crate::store::tables::Table;
use crate::store::{Order, Store, StoreResult, decode};

/// The level of the first release, at which clusters are founded.
pub const FLOOR: u32 = 8;
/// From here on times that nobody has confirmed are marked, and the cluster's time can be corrected.
pub const CONFIRMED_TIME: u32 = 9;
/// From here on short texts are compared as people type them, and what is said of an answer can depend on it.
pub const TYPED_ANSWERS: u32 = 9;
/// From here on people are in several sections, courses have the id that the registrar's files call them by, and imports can take
/// what is usable of a file.
pub const SECTIONS: u32 = 9;
/// From here on comments name cells of notebooks, and students have more time in each quiz of a course.
pub const CELLS_AND_EXTRA_TIME: u32 = 9;
/// From here on refusals and the audit trail are kept as phrases with values, and each node writes the sentences.
pub const PHRASES: u32 = 9;
/// From here on students' programs are checked, and accounts can be runners'.
pub const CHECKS: u32 = 9;
/// From here on quizzes ask for written answers, which a person marks.
pub const WRITTEN_ANSWERS: u32 = 9;
/// From here on accounts keep the name that lists sort people by.
pub const SORTABLE_NAMES: u32 = 9;
/// From here on a group can be a bonus, and a curve is entered with the mean that came of it.
pub const BONUS_GROUPS: u32 = 9;
/// From here on students' work is deleted some time after its course is completed, and administrators delete work.
pub const RETENTION: u32 = 9;
/// From here on deletions cover every table and the recorded answers, and nodes purge deleted data from their files.
pub const COMPLETE_DELETION: u32 = 10;
/// From here on people are told of answers, grades and due dates by mail.
pub const MAIL: u32 = 9;
/// Administrators link and unlink accounts. A first sign-in through a provider checks id against username, and ends earlier
/// sign-ins.
pub const ACCOUNT_LINKS: u32 = 10;
/// From here on people have ssh keys, and sign in through ssh gates.
pub const SSH: u32 = 9;
/// From here on the staff publish answers for the tutor. Below it the fields for that are ignored.
pub const PUBLISHED_ANSWERS: u32 = 9;
/// From here on the hash chain has a chunk by its digest.
pub const CHUNKS_BY_DIGEST: u32 = 9;
/// From here on a checker has a fixed total, and instructors are notified when checks fail.
pub const CHECKER_TOTALS: u32 = 10;
/// From here on an update keeps the settings that its sender doesn't know.
pub const KEEP_UNKNOWN_FIELDS: u32 = 10;
/// From here on staff can choose the attempt that counts. After closing or posting, students can't.
pub const ATTEMPT_LOCK: u32 = 10;
/// From here on a student's extra time in a quiz is the sum of their own, their section's and their accommodation.
pub const EXTRA_TIME_ADDS_UP: u32 = 10;
/// From here on a similarity case is visible only to staff who see both students.
pub const PRIVATE_CASES: u32 = 10;
/// From here on runners report their pauses.
pub const RUNNER_PAUSES: u32 = 10;
/// The newest level that this domain knows.
pub const NEWEST: u32 = 10;

const _: () = assert!(Body::NEWEST_LEVEL <= NEWEST, "the contract declares a feature level above levels::NEWEST");

/// Returns the level below which a command must not be proposed.
pub fn needed(body: &Body) -> u32 {
    body.rules().level.max(needed_by_fields(body))
}

/// Returns the level of the newest field that a command uses, for fields that are newer than their command. The first
/// matching arm wins, so higher levels come first.
fn needed_by_fields(body: &Body) -> u32 {
    match body {
        Body::SetChecker(request) if request.total.is_some() => CHECKER_TOTALS,
        Body::ChooseAttempt(request) if !request.user.is_empty() => ATTEMPT_LOCK,
        Body::LeaseChecks(request) if request.pause.is_some() => RUNNER_PAUSES,
        _ if is_of_typed_answers(body) => TYPED_ANSWERS,
        _ if is_of_sections(body) => SECTIONS,
        _ if has_cells_or_extra_time(body) => CELLS_AND_EXTRA_TIME,
        _ if grants_runner_right(body) => CHECKS,
        _ if has_essays(body) => WRITTEN_ANSWERS,
        _ if has_bonus(body) => BONUS_GROUPS,
        Body::CreateUser(request) if !request.sortable_name.is_empty() => SORTABLE_NAMES,
        Body::UpdateUser(request) if request.sortable_name.is_some() => SORTABLE_NAMES,
        _ if deletes_work(body) => RETENTION,
        Body::CreateThread(request) if !request.answer.is_empty() => PUBLISHED_ANSWERS,
        _ => FLOOR,
    }
}

/// Returns whether the cluster is at [`TYPED_ANSWERS`].
pub(crate) fn has_typed_answers(store: &dyn Store) -> StoreResult<bool> {
    Ok(store.feature_level()? >= TYPED_ANSWERS)
}

/// Returns whether a request can ask for a partial import.
pub(crate) fn has_partial_imports(store: &dyn Store) -> StoreResult<bool> {
    Ok(store.feature_level()? >= SECTIONS)
}

/// Returns whether the cluster is at [`WRITTEN_ANSWERS`].
pub(crate) fn has_written_answers(store: &dyn Store) -> StoreResult<bool> {
    Ok(store.feature_level()? >= WRITTEN_ANSWERS)
}

/// Returns whether the cluster is at [`SORTABLE_NAMES`].
pub(crate) fn has_sortable_names(store: &dyn Store) -> StoreResult<bool> {
    Ok(store.feature_level()? >= SORTABLE_NAMES)
}

/// Returns whether the cluster is at [`BONUS_GROUPS`].
pub(crate) fn has_bonus_groups(store: &dyn Store) -> StoreResult<bool> {
    Ok(store.feature_level()? >= BONUS_GROUPS)
}

/// Returns whether an item in a command has what began with [`TYPED_ANSWERS`].
fn is_of_typed_answers(body: &Body) -> bool {
    let is_new = |content: &ItemContent| {
        content.wildcards || !content.right_feedback.is_empty() || !content.wrong_feedback.is_empty()
    };
    match body {
        Body::CreateItems(request) => request.items.iter().any(is_new),
        Body::UpdateItem(request) => request.content.as_ref().is_some_and(is_new),
        _ => false,
    }
}

/// Returns whether a command says something that began with [`SECTIONS`].
fn is_of_sections(body: &Body) -> bool {
    match body {
        Body::UpdateCourse(request) => request.sis_course_id.is_some(),
        Body::Enroll(request) => !request.more_sections.is_empty(),
        Body::UpdateEnrollment(request) => !request.more_sections.is_empty(),
        _ => false,
    }
}

/// Returns whether a command says something that began with [`CELLS_AND_EXTRA_TIME`].
fn has_cells_or_extra_time(body: &Body) -> bool {
    match body {
        Body::CommentOnLine(request) => request.cell > 0,
        Body::UpdateEnrollment(request) => request.extra_time_percent.is_some(),
        _ => false,
    }
}

/// Returns whether a command makes an account a runner's.
fn grants_runner_right(body: &Body) -> bool {
    match body {
        Body::CreateUser(request) => request.rights.is_some_and(|rights| rights.runner),
        Body::UpdateUser(request) => request.rights.is_some_and(|rights| rights.runner),
        _ => false,
    }
}

/// Returns whether a command has students' work deleted.
fn deletes_work(body: &Body) -> bool {
    match body {
        Body::UpdateCourse(request) => request.with_work,
        Body::EraseUser(request) => request.with_work,
        _ => false,
    }
}

/// Returns whether a command has questions that a person marks.
fn has_essays(body: &Body) -> bool {
    let is_essay = |content: &ItemContent| content.kind() == ItemKind::Essay;
    match body {
        Body::CreateItems(request) => request.items.iter().any(is_essay),
        Body::UpdateItem(request) => request.content.as_ref().is_some_and(is_essay),
        _ => false,
    }
}

/// Returns whether a command makes a group a bonus.
fn has_bonus(body: &Body) -> bool {
    let settings = match body {
        Body::CreateAssignmentGroup(request) => request.settings.as_ref(),
        Body::UpdateAssignmentGroup(request) => request.settings.as_ref(),
        _ => None,
    };
    settings.is_some_and(|settings| settings.bonus)
}

/// Returns whether a level is one that the first release's clusters had before it raised them to [`FLOOR`].
pub(crate) fn is_below_floor(level: u32) -> bool {
    (1..FLOOR).contains(&level)
}

/// Returns whether this release applies a command to a state as the first release did, which raised the level of new clusters. Below
/// [`FLOOR`] that holds for accounts, and for courses in which nothing is done.
pub(crate) fn applies_alike(store: &dyn Store, body: &Body) -> StoreResult<bool> {
    if !is_below_floor(store.feature_level()?) || !has_courses(store)? {
        return Ok(true);
    }
    Ok(match body {
        // Somebody else could be invited by it, whose account the raised level would then note.
        Body::CreateCourse(request) => request.instructor.is_empty(),
        Body::Advance(_)
        | Body::RaiseFeatureLevel(_)
        | Body::IssueToken(_)
        | Body::TouchToken(_)
        | Body::RevokeToken(_)
        | Body::SignOut(_)
        | Body::CreateUser(_) => !is_too_old(store)?,
        _ => false,
    })
}

fn has_courses(store: &dyn Store) -> StoreResult<bool> {
    Ok(!store.range(Table::Courses, &[], None, Order::Ascending, 1)?.is_empty())
}

/// Returns whether a state holds work from below [`FLOOR`], which this release cannot go on with: anything in a course but those who
/// created it.
pub fn is_too_old(store: &dyn Store) -> StoreResult<bool> {
    if !is_below_floor(store.feature_level()?) || !has_courses(store)? {
        return Ok(false);
    }
    let has_assignments = !store.range(Table::Assignments, &[], None, Order::Ascending, 1)?.is_empty();
    let mut is_empty = !has_assignments;
    for (_, course) in store.range(Table::Courses, &[], None, Order::Ascending, usize::MAX)? {
        let course: CourseRecord = decode(Table::Courses, &course)?;
        is_empty &= course.state() == CourseState::Unpublished;
    }
    for (_, enrollment) in store.range(Table::Enrollments, &[], None, Order::Ascending, usize::MAX)? {
        let enrollment: EnrollmentRecord = decode(Table::Enrollments, &enrollment)?;
        is_empty &= enrollment.r#type() == EnrollmentType::Instructor && enrollment.state() == EnrollmentState::Active;
    }
    Ok(!is_empty)
}

/// Returns what to do with a state of such a level.
pub fn too_old(level: u32) -> String {
    format!(
        "this state is at feature level {level}, and this release begins at {FLOOR}: start lectern-server 0.1 on this data directory \
         until `lectern-monitor status` shows level {FLOOR}, stop it, and start this release; nothing was changed here"
    )
}

#[cfg(test)]
mod tests {
    use lectern_proto::v1::{CreateItemsRequest, UpdateItemRequest};

    use super::*;

    #[test]
    fn items_that_judge_typed_answers_otherwise_are_not_proposed_below_their_level() {
        let plain = ItemContent { accepted: vec!["ada".into()], ..ItemContent::default() };
        for (content, level) in [
            (plain.clone(), FLOOR),
            (ItemContent { wildcards: true, ..plain.clone() }, TYPED_ANSWERS),
            (ItemContent { right_feedback: "Yes.".into(), ..plain.clone() }, TYPED_ANSWERS),
            (ItemContent { wrong_feedback: "No.".into(), ..plain.clone() }, TYPED_ANSWERS),
            (ItemContent { kind: ItemKind::Essay.into(), ..ItemContent::default() }, WRITTEN_ANSWERS),
        ] {
            let items = vec![plain.clone(), content.clone()];
            assert_eq!(needed(&Body::CreateItems(CreateItemsRequest { items, ..Default::default() })), level);
            let update = UpdateItemRequest { content: Some(content), ..Default::default() };
            assert_eq!(needed(&Body::UpdateItem(update)), level);
        }
    }
}
