//! Does what a program does before it sends a command: it looks up revisions, ids and anonymous numbers.

use std::rc::Rc;

use lectern_grading::calendar::DAY_SECONDS;
use lectern_lms::prelude::*;
use lectern_lms::{Store as _, Table, tables};
use lectern_proto::internal::v1::command::Body;
use lectern_proto::internal::v1::{CountedRecord, GradeRecord, QuizAttemptRecord};
use lectern_proto::v1;
use lectern_proto::v1::change_grades_request::What;
use lectern_proto::v1::grade_rule::How;
use prost::Message as _;

use crate::book::{Cell, Grade};
use crate::class::{self, INSTRUCTOR, Name, TEAM_SET};
use crate::draw::syllabus;
use crate::term::{Term, username};

/// Stands for the id of the latest upload or pledge.
pub(crate) const LATEST: &str = "latest";

/// Fills in a command. If something that it needs is missing, the command stays incomplete and apply refuses it.
pub(crate) fn complete(term: &Term, who: Name, mut body: Body) -> Body {
    add_revision(term, &mut body);
    add_work(term, who, &mut body);
    add_id(term, &mut body);
    body
}

/// Keeps the parts of a response that later commands need.
pub(crate) fn remember(term: &mut Term, body: Option<&Body>, response: &[u8]) {
    match body {
        Some(Body::LeaseChecks(_)) => {
            Rc::make_mut(&mut term.leases).extend(v1::LeaseChecksResponse::decode(response).unwrap_or_default().leases);
        }
        Some(Body::ReportCheck(it)) => Rc::make_mut(&mut term.leases).retain(|lease| lease.lease != it.lease),
        Some(Body::BeginUpload(_)) => {
            Rc::make_mut(&mut term.upload).upload =
                v1::BeginUploadResponse::decode(response).unwrap_or_default().upload;
        }
        Some(Body::BeginPublicRun(_)) => {
            let begun = v1::BeginPublicRunResponse::decode(response).unwrap_or_default();
            term.upload =
                Rc::new(message!(Pledge { upload: begun.upload, pledge_id: begun.run.unwrap_or_default().run_id }));
        }
        Some(Body::Pledge(_)) => {
            term.upload = Rc::new(v1::PledgeResponse::decode(response).unwrap_or_default().pledge.unwrap_or_default());
        }
        _ => {}
    }
}

fn add_revision(term: &Term, body: &mut Body) -> Option<()> {
    match body {
        Body::UpdateAssignment(it) => it.revision = term.book().assignments.get(&*it.assignment)?.revision,
        Body::UpdateGradingPolicy(it) => it.revision = read!(term, INSTRUCTOR, get_grading_policy {})?.revision,
        Body::UpdateAssignmentGroup(it) => {
            it.revision = term.groups().iter().find(|group| group.slug == it.group)?.revision;
        }
        Body::SetOverride(it) => it.base_revision = extension(term, &it.assignment, &it.user, &it.section)?.revision,
        Body::SetFinalGrade(it) => it.base_revision = term.row(class::student(&it.user)?)?.total?.override_revision,
        Body::SetRubric(it) => {
            it.base_revision = read!(term, INSTRUCTOR, get_rubric { assignment: &it.assignment })?.rubric?.revision;
        }
        Body::SetQuiz(it) => it.base_revision = term.quiz(&it.assignment)?.revision,
        Body::UpdateItem(it) => it.version = read!(term, INSTRUCTOR, get_item { number: it.number })?.item?.version,
        Body::SetChecker(it) => {
            it.base_version = read!(term, INSTRUCTOR, get_checker { assignment: &it.assignment })?.checker?.version;
        }
        Body::DecideRegrade(it) => {
            let cell = regraded(term, it.number)?;
            it.grade_revision = revision(term, cell);

            for change in &mut it.marks {
                change.base_revision = mark_revision(&term.marking(cell, term.grade(cell)?.attempt)?, change);
            }
        }
        _ => {}
    }
    Some(())
}

/// Names the work that a command is about. Attempt 0 stands for the attempt that counts.
fn add_work(term: &Term, who: Name, body: &mut Body) -> Option<()> {
    let open = |assignment: &str, user: &mut String, attempt: &mut u32| {
        let cell = cell(assignment, user)?;
        *user = alias(term, cell);
        if *attempt == 0 {
            *attempt = counted(term, cell);
        }
        Some(revision(term, cell))
    };
    let running = |assignment: &str| {
        Some(term.records_of::<QuizAttemptRecord>(Table::QuizAttempts, cell(assignment, who)?).pop()?.attempt)
    };
    match body {
        Body::SetGrade(it) => it.base_revision = open(&it.assignment, &mut it.user, &mut it.attempt)?,
        Body::GiveFeedback(it) => {
            for student in &mut it.students {
                student.base_revision = open(&it.assignment, &mut student.user, &mut student.attempt)?;
            }
        }
        Body::SetMarks(it) => {
            let cell = cell(&it.assignment, &it.user)?;
            open(&it.assignment, &mut it.user, &mut it.attempt)?;
            let marking = term.marking(cell, it.attempt)?;
            for change in &mut it.marks {
                if marking.of_answers {
                    change.criterion.clone_from(&marking.marks.first()?.criterion);
                }
                change.base_revision = mark_revision(&marking, change);
            }
            it.overall.as_mut()?.base_revision = marking.overall_revision;
        }
        Body::CommentOnLine(it) => _ = open(&it.assignment, &mut it.user, &mut it.attempt),
        Body::ChangeGrades(v1::ChangeGradesRequest { assignment, what: Some(What::Clear(scores)), .. }) => {
            for user in &mut scores.users {
                *user = alias(term, cell(assignment, user)?);
            }
        }
        Body::ChooseAttempt(it) => it.user = alias(term, cell(&it.assignment, &it.user)?),
        Body::SaveAnswer(it) => it.attempt = running(&it.assignment)?,
        Body::FinishQuizAttempt(it) => it.attempt = running(&it.assignment)?,
        _ => {}
    }
    Some(())
}

/// Replaces a placeholder with the id that it stands for.
fn add_id(term: &Term, body: &mut Body) -> Option<()> {
    let upload_id = || Some(term.upload.upload.as_ref()?.upload_id.clone());
    match body {
        Body::ChangeGrades(v1::ChangeGradesRequest { what: Some(What::Undo(id)), .. }) => {
            let changes = read!(term, INSTRUCTOR, list_grade_changes {})?.changes;
            *id = changes.into_iter().filter(|it| it.undone_at_ms.is_none()).nth(id.parse().ok()?)?.change_id;
        }
        Body::DecideExtensionRequest(it) => {
            it.request_id =
                read!(term, INSTRUCTOR, list_extension_requests { pending_only: true })?.requests.pop()?.request_id;
        }
        Body::CheckIn(it) => {
            it.code = read!(term, INSTRUCTOR, list_attendance { assignment: &it.code })?.codes.pop()?.code;
        }
        Body::RerunChecks(it) => {
            it.rerun_id = read!(term, INSTRUCTOR, get_checker { assignment: &it.assignment })?.rerun?.rerun_id;
        }
        Body::ReportCheck(it) => {
            let lease = term.leases.last()?;
            it.check_id.clone_from(&lease.check_id);
            it.lease.clone_from(&lease.lease);
        }
        Body::ExtendForOutage(it) => {
            let outages = term.read(INSTRUCTOR, lectern_lms::handlers::list_outages, |_| {})?.outages;
            let v1::Outage { started_at_ms, ended_at_ms, .. } = *outages.first()?;
            let extension = it.extension.as_mut()?;
            extension.started_at_ms = started_at_ms;
            // Every second outage is stated as a period instead.
            extension.ended_at_ms = outages.len().is_multiple_of(2).then_some(ended_at_ms);
        }
        Body::PutChunk(it) => it.upload_id = upload_id()?,
        Body::CreateMaterial(it) => it.upload_id = upload_id()?,
        Body::SetChecker(it) => it.settings.as_mut().filter(|it| it.upload_id == LATEST)?.upload_id = upload_id()?,
        Body::Submit(it) if it.pledge_id == LATEST => it.pledge_id.clone_from(&term.upload.pledge_id),
        Body::WithdrawPledge(it) => it.pledge_id.clone_from(&term.upload.pledge_id),
        Body::QueuePublicRun(it) => it.run_id.clone_from(&term.upload.pledge_id),
        Body::DeletePublicRun(it) => it.run_id.clone_from(&term.upload.pledge_id),
        _ => {}
    }
    Some(())
}

pub(crate) fn cell(assignment: &str, user: &str) -> Option<Cell> {
    Some(Cell { assignment: syllabus::slug(assignment)?, user: class::student(user)? })
}

fn revision(term: &Term, cell: Cell) -> u64 {
    term.records_of::<GradeRecord>(Table::Grades, cell).pop().map_or(0, |it| it.revision)
}

fn mark_revision(marking: &v1::Marking, change: &v1::MarkChange) -> u64 {
    marking.marks.iter().find(|mark| mark.criterion == change.criterion).map_or(0, |mark| mark.revision)
}

/// Returns the number of the attempt that counts, or 0.
pub(crate) fn counted(term: &Term, cell: Cell) -> u32 {
    let chosen = term.records_of::<CountedRecord>(Table::Counted, cell).pop().map(|it| it.attempt);
    chosen.or_else(|| Some(term.attempts(cell).pop()?.attempt)).unwrap_or(0)
}

/// Returns the name by which graders know a student: the anonymous number, or else the username.
pub(crate) fn alias(term: &Term, cell: Cell) -> String {
    let number = || {
        let key = tables::AnonymousNumbers.key((
            AssignmentId::new(&term.book().assignments[cell.assignment].assignment_id),
            UserId::new(&term.ids.users[cell.user]),
        ));
        Some(u32::from_be_bytes(term.tables.value(Table::AnonymousNumbers, &key).ok()??.try_into().ok()?))
    };
    term.is_anonymous(cell.assignment)
        .then(number)
        .flatten()
        .map_or_else(|| cell.user.into(), |it| format!("anon~{it}"))
}

/// Returns the work that a regrade request is about.
pub(crate) fn regraded(term: &Term, number: u64) -> Option<Cell> {
    let thread = read!(term, INSTRUCTOR, list_regrades {})?.regrades.into_iter().find(|it| it.number == number)?;
    cell(&thread.assignment_slug, username(thread.author.as_ref()))
}

pub(crate) fn extension(term: &Term, assignment: &str, user: &str, section: &str) -> Option<v1::Override> {
    let all = read!(term, INSTRUCTOR, list_overrides { assignment })?.overrides;
    all.into_iter().find(|it| username(it.student.as_ref()) == user && it.section == section)
}

/// Builds the command that edits an assignment's settings. They name the group and the team set instead of their ids.
pub(crate) fn edit(
    term: &Term,
    assignment: Name,
    lower: bool,
    change: impl FnOnce(&mut v1::AssignmentSettings),
) -> Option<Body> {
    let mut settings = read!(term, INSTRUCTOR, get_assignment { assignment })?.assignment?.settings?;
    settings.group = term.group_of(assignment).unwrap_or_default().slug;
    if !settings.team_set.is_empty() {
        settings.team_set = TEAM_SET.into();
    }
    change(&mut settings);
    Some(command!(UpdateAssignment { assignment, settings, lower }))
}

/// Returns the gradebook as `gradebook export` writes it.
pub(crate) fn export(term: &Term, who: Name) -> Option<Vec<u8>> {
    term.view(who, |view| {
        let header = lectern_lms::gradebook::csv_header(view, class::COURSE)?;
        let (rows, _) = lectern_lms::gradebook::csv_page(view, class::COURSE, &header, None)?;
        Ok([header, rows].concat())
    })
}

pub(crate) fn parse_csv(csv: &[u8]) -> Vec<Vec<String>> {
    lectern_tables::spreadsheet::split(&String::from_utf8_lossy(csv), b',')
        .map(|line| line.expect("the file is CSV").cells)
        .collect()
}

/// Builds the command that curves the whole class.
pub(crate) fn curve(assignment: Name, how: How) -> Body {
    command!(ChangeGrades { assignment, what: What::Rule(message!(GradeRule { how })) })
}

/// Builds the command that gives a student some more days.
pub(crate) fn postpone(Cell { assignment, user }: Cell, days: u32) -> Body {
    command!(PostponeDates { assignments: [assignment.to_owned()], user, seconds: days * DAY_SECONDS })
}

/// Builds the command that gives a student a score, and keeps the rest of their `grade`.
pub(crate) fn rescore(Cell { assignment, user }: Cell, grade: Grade, score: i64, keep_curve: bool) -> Body {
    let Grade { attempt, waived, own, .. } = grade;
    command!(SetGrade { assignment, user, attempt, score, waive_late: waived, only_this_student: own, keep_curve })
}

/// Builds the import of a roster with one student.
pub(crate) fn roster(user: Name, section: &str, status: &str, lower: bool) -> Body {
    let enrollments_csv =
        format!("course_id,user_id,role,section_id,status\n{},sis-{user},student,{section},{status}\n", class::COURSE);
    command!(ImportRoster { enrollments_csv, lower })
}
