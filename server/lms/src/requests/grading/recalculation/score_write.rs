//! Previews a write that gives scores, and lists the scores that it would replace, hide or lower.
//!
//! The real command runs on an overlay, and the warnings follow from the rows that it has changed. A handler therefore
//! can't forget to warn.

use std::collections::{BTreeMap, BTreeSet};

use lectern_proto::internal::v1::AssignmentRecord;
use lectern_proto::internal::v1::command::Body;
use lectern_proto::v1;
use lectern_proto::v1::change_grades_request::What;
use lectern_proto::v1::score_write::Request;

use super::catch_up;
use super::preview::finish_score_write;
use super::score_warnings::{Inspector, Purpose};
use super::surprises;
use crate::access::prelude::*;
use crate::records::anonymous;
use crate::requests::coursework::{attempts, attendance, submissions};
use crate::requests::deadlines::late_work;
use crate::requests::grading::{bulk, feedback, grades, regrades, rubrics};
use crate::requests::messages::threads;
use crate::requests::quizzes::proctoring;
use crate::rules::preview;
use crate::rules::reach::Permit;

/// Lists the scores that a write would replace, hide or lower. Staff only.
pub fn preview_score_write(
    view: &View<'_>,
    request: &v1::PreviewScoreWriteRequest,
) -> Result<v1::PreviewScoreWriteResponse> {
    let access = view.course(&request.course, Role::Staff)?;
    let Some(write) = request.write.as_ref().and_then(|write| write.request.as_ref()) else {
        return refuse(because::unknown_rule_change());
    };

    let (response, ()) = preview_and_read(view, &access, write, |_| Ok(()))?;
    Ok(response)
}

/// Previews `write`, and runs `query` on the state that it would leave.
pub(super) fn preview_and_read<T>(
    view: &View<'_>,
    access: &CourseAccess,
    write: &Request,
    query: impl FnOnce(&View<'_>) -> Result<T>,
) -> Result<(v1::PreviewScoreWriteResponse, T)> {
    let (mut response, answer) = catch_up::before_preview(view, &access.course.slug, |before| {
        preview::run(before, |tx| {
            play(tx, write)?;
            finish_score_write(tx)?;
            Ok((compare(before, tx, access, write)?, query(&View { store: &*tx.store, ..*before })?))
        })
    })?;

    // Ordering by user id would reveal identities under anonymous grading.
    response
        .warnings
        .sort_by_cached_key(|it| (it.assignment_slug.clone(), it.student.clone().map(|student| student.username)));
    Ok((response, answer))
}

/// Runs the write's handler, with the checks of role and reach that apply makes.
fn play(tx: &mut Tx<'_, '_>, write: &Request) -> Result<()> {
    macro_rules! handle {
        ($($variant:ident => $handler:path,)*) => {
            match write {
                $(Request::$variant(request) => {
                    Permit::enforce(tx, &Body::$variant(request.clone()), |tx| $handler(tx, request).map(drop))
                })*
            }
        };
    }

    handle! {
        ChangeGrades => bulk::change_grades,
        ChooseAttempt => attempts::choose_attempt,
        CloseRoomCode => attendance::close_room_code,
        DecideExtensionRequest => late_work::decide_extension_request,
        DecideRegrade => regrades::decide_regrade,
        EndQuizAttempts => proctoring::end_quiz_attempts,
        GiveFeedback => feedback::give_feedback,
        MarkAttendance => attendance::mark_attendance,
        ReopenQuizAttempts => proctoring::reopen_quiz_attempts,
        SetGrade => grades::set_grade,
        SetMarks => rubrics::set_marks,
        SubmitForStudent => submissions::submit_for_student,
    }
}

/// The work that a write names.
#[derive(Default)]
struct Subject {
    /// A slug or id, or empty.
    assignment: String,
    /// Usernames, ids or anonymous numbers.
    users: Vec<String>,
    /// True if the write knows anonymous work by its number. Other writes know the student's name.
    uses_numbers: bool,
    purpose: Purpose,
}

impl Subject {
    fn of(view: &View<'_>, access: &CourseAccess, write: &Request) -> Result<Self> {
        let by_name = |assignment: &str, users| Self { assignment: assignment.into(), users, ..Self::default() };
        let by_number = |assignment: &str, users| Self { uses_numbers: true, ..by_name(assignment, users) };

        Ok(match write {
            Request::SetGrade(it) => by_number(&it.assignment, vec![it.user.clone()]),
            Request::SetMarks(it) => {
                Self { purpose: Purpose::Mark(it.attempt), ..by_number(&it.assignment, vec![it.user.clone()]) }
            }
            Request::ChooseAttempt(it) => by_number(&it.assignment, vec![it.user.clone()]),
            Request::GiveFeedback(it) => {
                by_number(&it.assignment, it.students.iter().map(|row| row.user.clone()).collect())
            }
            Request::ChangeGrades(it) => match &it.what {
                Some(What::Rule(rule)) => {
                    Self { purpose: Purpose::Adjust, ..by_number(&it.assignment, rule.users.clone()) }
                }
                Some(What::Undo(_)) => Self { purpose: Purpose::Adjust, ..by_number("", Vec::new()) },
                Some(What::Clear(scores)) => by_number(&it.assignment, scores.users.clone()),
                Some(What::Csv(_)) | None => by_number(&it.assignment, Vec::new()),
            },
            Request::DecideRegrade(it) => {
                let thread = threads::visible_thread(view, access, it.number)?;
                by_name(&thread.assignment_id, vec![thread.author_user_id.clone()])
            }
            Request::MarkAttendance(it) => by_name(&it.assignment, it.users.clone()),
            Request::SubmitForStudent(it) => by_name(&it.assignment, vec![it.user.clone()]),
            Request::EndQuizAttempts(it) => by_name(&it.assignment, it.users.clone()),
            Request::ReopenQuizAttempts(_) | Request::CloseRoomCode(_) | Request::DecideExtensionRequest(_) => {
                Self::default()
            }
        })
    }

    fn names(&self, assignment: &AssignmentRecord) -> bool {
        self.assignment == assignment.slug || self.assignment == assignment.assignment_id
    }

    fn names_work(&self, assignment: &AssignmentRecord, student: &v1::PersonRef) -> bool {
        let is_student = |user: &String| user.eq_ignore_ascii_case(&student.username) || *user == student.user_id;
        self.names(assignment) && self.users.iter().any(is_student)
    }
}

fn compare(
    before: &View<'_>,
    tx: &Tx<'_, '_>,
    access: &CourseAccess,
    write: &Request,
) -> Result<v1::PreviewScoreWriteResponse> {
    let subject = Subject::of(before, access, write)?;
    let after = View { store: &*tx.store, ..*before };
    let mut changed = Vec::new();
    for (assignment_id, user_ids) in changed_work(tx) {
        if let Some(assignment) = lookup::assignment(before.store, access.course.id(), assignment_id)? {
            changed.push((assignment, user_ids));
        }
    }

    // Late days link a student's assignments, so a name beside a number would tell whose anonymous work it is.
    let is_about_anonymous = subject.uses_numbers
        && changed
            .iter()
            .any(|(it, _)| anonymous::is_active(it) && (subject.assignment.is_empty() || subject.names(it)));
    changed.retain(|(it, _)| if is_about_anonymous { subject.names(it) } else { !anonymous::is_active(it) });

    let mut response = v1::PreviewScoreWriteResponse::default();
    for (assignment, all_user_ids) in &changed {
        let mut user_ids = Vec::new();
        for &user_id in all_user_ids {
            // A TA who may mark a guest from another section sees that score too.
            let is_attendee = matches!(write, Request::MarkAttendance(_))
                && subject.names_work(assignment, &anonymous::person(before, assignment, user_id)?);
            if is_attendee || access.sees_user(before.store, user_id)? {
                user_ids.push(user_id);
            }
        }

        let inspector = Inspector { before, after: &after, assignment, purpose: subject.purpose };
        response.warnings.extend(warnings(&inspector, write, &subject, &user_ids)?);

        if surprises::is_import(write) {
            response.high_scores.extend(surprises::high_scores(before.store, after.store, assignment, &user_ids)?);
        }
    }
    Ok(response)
}

/// Returns the warnings about one assignment, and marks those that are no surprise.
fn warnings(
    inspector: &Inspector<'_>,
    write: &Request,
    subject: &Subject,
    user_ids: &[&UserId],
) -> Result<Vec<v1::ScoreWarning>> {
    let Inspector { before, assignment, .. } = *inspector;
    let mut found = Vec::new();
    for &user_id in user_ids {
        let Some(warning) = inspector.inspect(user_id)? else { continue };
        let student = anonymous::person(before, assignment, user_id)?;
        let is_named = subject.names_work(assignment, &student);
        found.push((user_id, v1::ScoreWarning { student: Some(student), is_named, ..warning }));
    }

    let is_for_everybody = matches!(write, Request::ChangeGrades(_))
        && subject.users.is_empty()
        && (subject.assignment.is_empty() || subject.names(assignment));
    let named_scores: BTreeSet<_> = found.iter().filter(|(_, it)| it.is_named).map(|(_, it)| raw_score(it)).collect();

    let mut warnings = Vec::new();
    for (user_id, warning) in found {
        // A teammate who had the named student's score is meant too.
        let is_meant = is_for_everybody || named_scores.contains(&raw_score(&warning));
        let is_expected = (is_meant && !surprises::is_surprise(write, &warning))
            || (!warning.is_named && has_left(before, assignment, user_id)?);
        warnings.push(v1::ScoreWarning { is_expected, ..warning });
    }
    Ok(warnings)
}

/// Returns the raw score before the write.
fn raw_score(warning: &v1::ScoreWarning) -> Option<i64> {
    warning.before.as_ref().map(|grade| grade.entered_score - grade.curve_points)
}

/// Returns true if the student has left the course. Saying so would tell whose anonymous work it is.
fn has_left(view: &View<'_>, assignment: &AssignmentRecord, user_id: &UserId) -> Result<bool> {
    let member = enrollment::find(view.store, assignment.course_id(), user_id)?;
    Ok(!anonymous::is_active(assignment) && !member.as_ref().is_some_and(enrollment::is_current_student))
}

/// Returns the students whose grades, rubric scores or excuses the previewed command has written, by assignment.
fn changed_work<'a>(tx: &'a Tx<'_, '_>) -> BTreeMap<&'a AssignmentId, BTreeSet<&'a UserId>> {
    let keys = |table| tx.store.changes(table, &[], None, Order::Ascending).map(|(key, _)| key);
    let grades = keys(Table::Grades).map(|key| tables::Grades.parts(key));
    let markings = keys(Table::Markings).map(|key| tables::Markings.parts(key)).map(|(id, user_id, _)| (id, user_id));
    let excuses =
        keys(Table::Overrides).map(|key| tables::Overrides.parts(key)).map(|(id, whose)| (id, UserId::new(whose)));

    let mut work: BTreeMap<_, BTreeSet<_>> = BTreeMap::new();
    for (assignment_id, user_id) in grades.chain(markings).chain(excuses) {
        work.entry(assignment_id).or_default().insert(user_id);
    }
    work
}
