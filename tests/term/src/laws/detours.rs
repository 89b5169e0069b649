//! Checks that reach a step's result by a detour, such as another grader, a curve or a short absence. Each belongs to one
//! of the laws.

use lectern_grading::points;
use lectern_proto::POINT;
use lectern_proto::internal::v1::command::Body;
use lectern_proto::v1::{
    self, EnrollmentState, EnrollmentType, SubmissionType, change_grades_request::What, grade_rule::How,
};

use super::{Check, Event, Judge, Law};
use crate::book::{Cell, Origin};
use crate::class::{DAY_MS, HOUR_MS, LATECOMER, LIMITED_TA, SECTIONS, TA};
use crate::client;
use crate::term::Term;

pub(super) const CHECKS: &[(Law, Check)] = &[
    (Law::Repetition, Check::always(3, "undo ends an import's excuse", imported_excuse)),
    (Law::EqualRoutes, Check::effect(100, "a limited assistant grades the whole team", limited_grader)),
    (Law::EqualRoutes, Check::always(10, "a team's rows in one file or in several", separate_files)),
    (Law::EqualRoutes, Check::effect(100, "a curve stays when an essay is scored again", curved_essay)),
    (Law::EqualRoutes, Check::effect(100, "an extension covers a reopened attempt", reopened)),
    (Law::Absence, Check::effect(50, "being away while the team submits", away_from_team)),
    (Law::Absence, Check::effect(100, "joining after a meeting", after_meeting)),
    (Law::Secrecy, Check::effect(100, "the late days of anonymous work", anonymous_late_days)),
    (Law::Bounds, Check::always(3, "extra credit worth 0 points counts", extra_credit)),
];

fn imported_excuse(event: &Event<'_>, judge: &mut Judge<'_>) -> Option<()> {
    let term = &event.after;
    let user = event.student(judge)?;
    let assignment = event.assignment(judge)?;
    let extension = |term: &Term| term.extension(Cell { assignment, user });
    extension(term).is_none_or(|it| !it.excused).then_some(())?;
    let imported = term.with(command!(ChangeGrades { excuses: [message!(ExcusedWork { assignment, user })] }))?;
    let undone = imported.with(command!(ChangeGrades { what: What::Undo("0".into()) }));
    judge.equal("extension", (assignment, user), &Some(extension(term)), &undone.as_ref().map(extension));
    Some(())
}

fn limited_grader(event: &Event<'_>, judge: &mut Judge<'_>) -> Option<()> {
    let Event { before, step, .. } = event;
    (matches!(step.body, Body::SetGrade(_) | Body::SetMarks(_)) && before.is_team_work(step.assignment()?))
        .then_some(())?;
    let [limited, unlimited] = [LIMITED_TA, TA].map(|who| before.after(who, step.body.clone()));
    judge.same_grades(step.name(), &limited?, &unlimited?);
    Some(())
}

fn separate_files(event: &Event<'_>, judge: &mut Judge<'_>) -> Option<()> {
    let term = &event.after;
    let assignment = event.assignment(judge).filter(|it| term.is_team_work(it))?;
    let cell = Cell { assignment, user: event.student(judge)? };
    let members = term.coauthors(cell, term.attempts(cell).last()?.attempt);
    let score = points::format(term.settings(assignment)?.points_possible / 3);
    let rows: Vec<String> = members.iter().map(|user| format!("{user},{score}\n")).collect();
    let import = |term: &Term, rows: &str| {
        term.with(command!(ChangeGrades { assignment, what: What::Csv(format!("student,score\n{rows}").into()) }))
    };
    let together = import(term, &rows.concat())?;
    let apart = rows.iter().try_fold(term.clone(), |term, row| import(&term, row))?;
    for user in members {
        let [one, several] = [&together, &apart].map(|term| term.grade(Cell { assignment, user }).map(|it| it.own));
        judge.expect_of([&together, &apart], one == several, "individual", (assignment, user, one, several));
    }
    Some(())
}

fn curved_essay(event: &Event<'_>, judge: &mut Judge<'_>) -> Option<()> {
    let Body::SetMarks(request) = &event.step.body else { return None };
    let term = &event.after;
    let cell = event.cell().filter(|it| term.takes(it.assignment, SubmissionType::Quiz))?;
    let old = term.grade(cell).filter(|it| it.origin == Origin::Automatic && !it.frozen)?;
    let what = What::Rule(message!(GradeRule { how: How::Add(POINT), again: true }));
    let curved = term.with(command!(ChangeGrades { assignment: cell.assignment, what }))?;
    let added = curved.grade(cell).filter(|it| !it.frozen)?.entered - old.entered;
    let mut request = v1::SetMarksRequest { attempt: old.attempt, ..request.clone() };
    request.marks.first_mut()?.points = Some(0);
    let [plain, curved] = [term, &curved].map(|term| term.with(Body::SetMarks(request.clone()))?.grade(cell));
    judge.equal("entered", cell, &(plain?.entered + added), &curved?.entered);
    Some(())
}

fn reopened(event: &Event<'_>, judge: &mut Judge<'_>) -> Option<()> {
    let cell = event.cell().filter(|_| matches!(event.step.body, Body::FinishQuizAttempt(_)))?;
    let Cell { assignment, user } = cell;
    let due = message!(OverriddenDate { at_ms: event.after.now_ms });
    let settings = message!(OverrideSettings { due, lock: v1::OverriddenDate::default() });
    let selection = message!(ExamineeSelection { users: [user.to_owned()] });
    let extended = event
        .after
        .later(3 * DAY_MS)
        .with(command!(ReopenQuizAttempts { assignment, selection, seconds: 600_u32 }))?
        .later(DAY_MS)
        .with(command!(SetOverride { assignment, user, settings, reason: "ill" }))?;
    let last = extended.attempts(cell).pop()?;
    judge.expect(!last.eased.map_or(last.late, |it| it.late), "late", cell);
    Some(())
}

fn away_from_team(event: &Event<'_>, judge: &mut Judge<'_>) -> Option<()> {
    let Event { before, after, step, .. } = event;
    let submitted = event.cell().filter(|_| matches!(step.body, Body::Submit(_)))?;
    let user = after
        .coauthors(submitted, after.attempts(submitted).last()?.attempt)
        .into_iter()
        .find(|it| *it != submitted.user)?;
    let cell = Cell { user, ..submitted };
    (before.attempts(cell).is_empty() && before.grade(cell).is_none()).then_some(())?;
    let set = |term: Term, state: EnrollmentState| term.with(command!(UpdateEnrollment { user, state: state as i32 }));
    let away = set(before.clone(), EnrollmentState::Inactive)?.later(1).after(step.who, step.body.clone())?;
    away.attempts(submitted).last()?;
    let policy = v1::GradingPolicy { missing_percent: Some(0), ..before.policy() };
    let back = set(away.later(1), EnrollmentState::Active)?.with(command!(UpdateGradingPolicy { policy }))?;
    judge.equal("scored as missing", cell, &back.later(30 * DAY_MS).grade(cell), &None);
    Some(())
}

fn after_meeting(event: &Event<'_>, judge: &mut Judge<'_>) -> Option<()> {
    let Body::OpenRoomCode(code) = &event.step.body else { return None };
    let assignment = event.step.assignment().filter(|_| event.after.enrollment(LATECOMER).is_none())?;
    let section = SECTIONS[usize::from(code.section == SECTIONS[1])];
    let joined = event.after.later(HOUR_MS).with(command!(Enroll {
        user: LATECOMER,
        r#type: EnrollmentType::Student,
        section
    }))?;
    let closed = joined.with(command!(CloseRoomCode { assignment, mark_absent: true }))?;
    let cell = Cell { assignment, user: LATECOMER };
    judge.equal("marked absent", cell, &closed.grade(cell), &None);
    Some(())
}

fn anonymous_late_days(event: &Event<'_>, judge: &mut Judge<'_>) -> Option<()> {
    let term = &event.after;
    let cell = event.cell().filter(|it| term.is_anonymous(it.assignment))?;
    let work = read!(term, TA, get_submission { assignment: cell.assignment, user: client::alias(term, cell) })?;
    judge.equal("the submission", cell, &work.submission?.late_days, &0);
    let dates = read!(term, TA, get_student { user: cell.user })?.dates;
    judge.expect(dates.iter().all(|it| it.late_days == 0), "the student's page", cell);
    Some(())
}

fn extra_credit(event: &Event<'_>, judge: &mut Judge<'_>) -> Option<()> {
    let assignment = "challenge";
    let user = event.student(judge)?;
    let term = &event.after;
    let group = term.group_of(assignment)?;
    let is_alone = term.assignments(|it| it.group == group.group_id).len() == 1;
    let group = group.settings?;
    let counts = term.work_of(user).contains(&Cell { assignment, user }) && !term.is_anonymous(assignment);
    (group.bonus && is_alone && counts && term.policy().columns.is_empty()).then_some(())?;
    let term = term.with(client::edit(term, assignment, true, |it| it.points_possible = 0)?)?;
    let [without, with] =
        [0, 3 * POINT].map(|score| term.typed(Cell { assignment, user }, score, true)?.total(user)?.last);
    // In a course with weights, a bonus adds at most its weight, even if that is 0.
    let has_weights = term.groups().into_iter().filter_map(|it| it.settings).any(|it| it.weight > 0 && !it.bonus);
    let may_gain = group.weight > 0 || !has_weights;
    judge.equal("gain", (user, without, with), &may_gain, &(with? > without?));
    Some(())
}
