//! With equal submission times and consent, the same facts give the same grades and balances, whichever command, order
//! or teammate brought them.

use lectern_grading::points;
use lectern_lms::Table;
use lectern_proto::internal::v1::GradeRecord;
use lectern_proto::internal::v1::command::Body;
use lectern_proto::v1::change_grades_request::What;
use lectern_proto::v1::{self, Presence, SubmissionType};

use super::moves::STORED;
use super::{Check, Event, Judge};
use crate::book::{Cell, Grade, Origin};
use crate::class::{DAY_MS, INSTRUCTOR, Name, SECTIONS, TEAM_SET};
use crate::client;
use crate::harm::Harm;
use crate::term::Term;

pub(super) const CHECKS: &[Check] = &[
    Check::always(60, "recalculating finds nothing to do", recalculating),
    Check::effect(80, "a score by another command or teammate", scoring),
    Check::effect(40, "a submission by the staff or a teammate", submitting),
    Check::effect(100, "dates, sections and teams by another command", arranging),
    Check::effect(60, "consent now or later", consenting),
    Check::effect(100, "two steps in the other order", super::reordering::compare),
    Check::always(6, "a typed 0 equals a 0 for missing work", typed_zero),
    Check::effect(100, "each attempt of a quiz pays for its own lateness", averaged_quiz),
    Check::always(5, "a student's extension and their section's", two_extensions),
    Check::always(10, "a make-up exam in the other section", make_up),
];

/// Stored scores follow from the facts, so deriving them again must give the same scores.
fn recalculating(event: &Event<'_>, judge: &mut Judge<'_>) -> Option<()> {
    let stale = |term: &Term| {
        let fresh = term.with(command!(RecalculateGrades {}))?;
        let is_changed = !term.tables.differences(&fresh.tables, lectern_lms::Table::GradebookRows).is_empty();
        is_changed.then_some(fresh)
    };
    event.answer.as_ref().ok()?;
    // Only the step that left a score behind is to blame.
    let Some(fresh) = stale(&event.after).filter(|_| stale(&event.before).is_none()) else {
        judge.expect(true, "", ());
        return None;
    };
    let is_undo = match &event.step.body {
        Body::RerunChecks(it) => it.action() == v1::RerunAction::Undo,
        Body::ChangeGrades(it) => matches!(it.what, Some(What::Undo(_))),
        _ => false,
    };
    let is_hidden = event.after.differences(&fresh).iter().any(|it| {
        it.old.is_some_and(|old| old.frozen && !old.posted)
            && (is_undo || event.before.grade(it.cell).is_some_and(|old| old.frozen))
    });
    if judge.except(is_hidden, "recalculating thaws a frozen grade that is no longer posted") {
        return None;
    }
    let kind = if event.was_busy { "overtaken jobs" } else { event.step.name() };
    judge.same_scores(kind, &fresh, &event.after);
    let unmarked = event
        .after
        .differences(&fresh)
        .into_iter()
        .find(|it| it.old.zip(it.new).is_some_and(|(old, new)| new.frozen && !old.frozen));
    if let Some(change) = unmarked {
        // The missing mark hides a wrong score only if the rules give another one.
        let thawed = event.after.thawed()?;
        let is_wrong = thawed.differences(&event.after).iter().any(|it| it.cell == change.cell && it.changes_score());
        judge.harm = Some(if is_wrong { Harm::of_score(change.cell, [&thawed, &event.after]) } else { Harm::NoScore });
    }
    judge.expect(unmarked.is_none(), &format!("{kind}, not marked as frozen"), unmarked);
    Some(())
}

fn scoring(event: &Event<'_>, judge: &mut Judge<'_>) -> Option<()> {
    let Event { before, after, step, .. } = event;
    let Body::SetGrade(request) = &step.body else { return None };
    let cell = event.cell()?;
    let Cell { assignment, user } = cell;
    let old = before.grade(cell);
    let new = after.grade(cell)?;
    let attempt = new.attempt;
    let v1::SetGradeRequest { score, keep_curve, .. } = *request;
    let team = after.coauthors(cell, attempt);
    let is_new = |it: Grade| it.entered != score && it.raw() != score;
    let is_plain = |user| before.grade(Cell { assignment, user }).is_none_or(|it| !it.own && !it.waived && is_new(it));
    // The part of a grade that the new score replaces.
    let replaced = |it: Grade| if keep_curve { it.raw() } else { it.entered };
    (!request.only_this_student && !request.waive_late && !request.is_final && team.iter().copied().all(is_plain))
        .then_some(())?;
    // Raising one member's score doesn't ask to lower a teammate's, but naming that teammate does.
    let is_above = |user| {
        let posted = before.grade(Cell { assignment, user }).filter(|it| it.posted);
        posted.is_some_and(|it| replaced(it) > score || (it.attempt != attempt && it.score > new.score))
    };
    let may_lower = |user| before.grade(Cell { assignment, user }).is_none_or(|it| replaced(it) > score);
    let is_comparable = |user| may_lower(user) || !team.iter().copied().any(is_above);
    if judge.except(!is_comparable(user), "raising a member's score lowers no teammate's posted score") {
        return None;
    }

    (attempt > 0 || team.len() == 1).then_some(())?;
    let counted = |cell| super::teams::counted(before, cell).map(|it| it.submission_id);
    let has_parted = team.iter().any(|user| counted(Cell { assignment, user }) != counted(cell));
    if judge.except(has_parted, "former teammates may have gone on with other work") {
        return None;
    }

    let mut compare = |route, other: Option<Term>| other.map(|other| judge.same_scores(route, after, &other));
    let students: Vec<_> = team.iter().map(|&user| message!(StudentFeedback { user, attempt, score })).collect();
    compare("upload", before.after(step.who, command!(GiveFeedback { assignment, students, keep_curve })));
    if let Some(&user) = team.iter().find(|it| **it != user && is_comparable(it)) {
        compare(
            "teammate",
            before.after(step.who, command!(SetGrade { assignment, user, attempt, score, keep_curve })),
        );
    }
    (attempt == client::counted(before, cell)).then_some(())?;
    if team.iter().all(|it| *it == user) {
        let csv = format!(
            "student,score,late deduction (read only)\n{},{},\n",
            client::alias(before, cell),
            points::format(score)
        );
        // A cell that repeats the last import is no new score.
        if before.records_of::<GradeRecord>(Table::Grades, cell).iter().all(|it| it.imported_score != Some(score)) {
            let import = command!(ChangeGrades { assignment, what: What::Csv(csv.into()), keep_curve });
            compare("import", before.with(import));
        }
        if score > 0 && old.is_none() && (keep_curve || !before.has_curves(assignment)) {
            let present =
                command!(MarkAttendance { assignment, users: [user.to_owned()], presence: Presence::Present, score });
            compare("attendance", before.with(present));
        }
    }
    old.is_none_or(|it| it.attempt == attempt).then_some(())?;
    team.iter()
        .all(|user| before.grade(Cell { assignment, user }).map(|it| it.entered) == old.map(|it| it.entered))
        .then_some(())?;
    let (asked, number) = before.with_regrade_request(cell)?;
    let grant = command!(DecideRegrade { number, grant: true, body: "Yes.", entered_score: score, keep_curve });
    let granted = asked.after(step.who, grant)?;

    let raises_beneath_curve = !keep_curve && old.is_some_and(|old| old.curved > 0 && score > old.raw());
    if old.is_some_and(|old| new.score <= old.score)
        && judge.except(
            raises_beneath_curve,
            "a regrade keeps the curve by itself if a higher raw score would gain nothing without it",
        )
    {
        let kept =
            before.after(step.who, Body::SetGrade(v1::SetGradeRequest { keep_curve: true, ..request.clone() }))?;
        judge.same_scores("regrade with its curve", &kept, &granted);
    } else {
        judge.same_scores("regrade", after, &granted);
    }
    Some(())
}

fn submitting(event: &Event<'_>, judge: &mut Judge<'_>) -> Option<()> {
    let Event { before, after, step, .. } = event;
    let text = step.fields["text"].as_str().filter(|_| matches!(step.body, Body::Submit(_)))?;
    let cell = event.cell().filter(|it| after.attempts(*it).len() > before.attempts(*it).len())?;
    let Cell { assignment, user } = cell;
    let graded = |term: &Term| {
        term.with(command!(SetGrade { assignment, user, score: term.settings(assignment)?.points_possible }))
    };
    let teammate = after.coauthors(cell, after.attempts(cell).pop()?.attempt).into_iter().find(|it| *it != user);
    let is_alike = |judge: &mut Judge<'_>, other: Name| {
        !super::teams::resubmits_without(judge, before, cell, other)
            && !super::teams::resubmits_without(judge, before, Cell { assignment, user: other }, user)
    };
    if let Some(other) = teammate.filter(|it| is_alike(judge, it)).and_then(|it| before.after(it, step.body.clone()))
        && !super::teams::spares_finished_work(judge, before, [after, &other], cell)
    {
        judge.same_scores("teammate", &graded(after)?, &graded(&other)?);
    }
    let delay_ms = judge.dice.pick(&[0, 2 * DAY_MS]);
    let other = before.later(delay_ms).with(command!(SubmitForStudent {
        assignment,
        user,
        text,
        submitted_at_ms: before.now_ms,
        reason: "by mail"
    }))?;
    let team = || after.teammates(user).into_iter().map(|user| Cell { assignment, user });
    let is_pinned = team().any(|cell| client::counted(after, cell) < client::counted(&other, cell))
        && team().any(|cell| before.grade(cell).is_some_and(|it| it.posted));
    let is_conditional = |cell| {
        let has_obstacle = before.offer(cell).is_some_and(|it| it.obstacle() != v1::EarnBackObstacle::Unspecified);
        has_obstacle || before.charges_for_resubmitting(cell)
    };
    if judge.except(is_pinned, "once a grade is posted, a new attempt counts only if the staff enter or choose it")
        || judge
            .except(team().any(is_conditional), "a resubmission that the staff enter is free, and needs no approval")
        || super::teams::spares_finished_work(judge, before, [after, &other], cell)
    {
        return None;
    }
    judge.same_scores(
        if delay_ms == 0 { "staff" } else { "staff, later" },
        &graded(&after.later(delay_ms))?,
        &graded(&other)?,
    );
    Some(())
}

fn arranging(event: &Event<'_>, judge: &mut Judge<'_>) -> Option<()> {
    let Event { before, after, step, .. } = event;
    let lower = step.consents();
    let user = step.students().pop().unwrap_or_default();
    let other = match &step.body {
        Body::PostponeDates(_) | Body::DecideTimeRequest(_) => {
            let assignment = step.assignment()?;
            let section = step.fields["section"].as_str().unwrap_or_default();
            command!(SetOverride {
                assignment,
                user,
                section,
                settings: client::extension(after, assignment, user, section)?.settings
            })
        }
        Body::ImportRoster(_) => {
            let enrollment = read!(after, INSTRUCTOR, get_student { user })?.enrollment?;
            command!(UpdateEnrollment {
                user,
                state: enrollment.state,
                section: enrollment.section,
                more_sections: enrollment.more_sections,
                lower
            })
        }
        Body::ImportTeams(_) | Body::JoinTeam(_) => {
            let teams = read!(after, INSTRUCTOR, list_teams { team_set: TEAM_SET })?.teams;
            let team = teams.into_iter().find(|it| it.members.iter().any(|member| member.username == user))?;
            let members: Vec<_> = team.members.into_iter().map(|it| it.username).collect();
            command!(SetTeam { team_set: TEAM_SET, team: team.name, members, lower })
        }
        Body::DeleteTeam(it) => command!(SetTeam { team_set: TEAM_SET, team: &it.team }),
        _ => return None,
    };
    judge.same_scores(step.name(), after, &before.with(other)?);
    Some(())
}

/// Declining and then recalculating with consent equals consenting at once.
fn consenting(event: &Event<'_>, judge: &mut Judge<'_>) -> Option<()> {
    let step = event.step;
    event.before.differences(&event.after).first()?;
    let other = event.before.after(step.who, step.with_field("lower", !step.consents())?)?;
    other.differences(&event.after).first()?;
    let [one, other] = [event.after.thawed()?, other.thawed()?];
    (!super::repetition::ends_bulk_score(event, judge)).then_some(())?;
    judge.same_scores(step.name(), &one, &other);
    Some(())
}

fn typed_zero(event: &Event<'_>, judge: &mut Judge<'_>) -> Option<()> {
    let term = &event.after;
    let user = event.student(judge).filter(|_| !term.policy().columns.is_empty())?;
    let is_missing = |cell: &Cell| {
        term.attempts(*cell).is_empty()
            && term.grade(*cell).is_none_or(|it| it.score == 0)
            // A student who attended a meeting that is worth nothing also has a 0.
            && term.grade(*cell).is_none_or(|it| it.origin != Origin::Attendance || it.possible > 0)
            && term.settings(cell.assignment).is_some_and(|it| it.retake.is_none())
    };
    let assignment = judge.dice.name(term.work_of(user).into_iter().filter(is_missing).map(|it| it.assignment))?;
    let body = if term.takes(assignment, SubmissionType::Text) {
        command!(SetGrade { assignment, user })
    } else {
        command!(MarkAttendance { assignment, users: [user.to_owned()], presence: Presence::Absent })
    };
    let kind = crate::json::name(&body);
    let typed = term.with(body)?;
    let is_lifted = term.has_curves(assignment) && typed.grade(Cell { assignment, user })?.curved > 0;
    if judge.except(is_lifted, "a curve that includes zeros lifts an absence, but not missing work")
        || judge.except(term.loses_stored_grade(&typed, user), STORED)
    {
        return None;
    }

    let [old, new] = [term.row(user)?.calculated, typed.row(user)?.calculated];
    judge.expect_of([term, &typed], old == new, kind, (assignment, user, &old, &new));
    Some(())
}

/// Points that were earned on time stay in an average, however late another attempt is.
fn averaged_quiz(event: &Event<'_>, judge: &mut Judge<'_>) -> Option<()> {
    let cell = event.cell().filter(|_| matches!(event.step.body, Body::FinishQuizAttempt(_)))?;
    let Cell { assignment, user } = cell;
    let mut settings = event.after.quiz(assignment)?.settings?;
    settings.set_keep(v1::KeepScore::Average);
    let term = event.after.with(command!(SetQuiz { assignment, settings, lower: true }))?.thawed()?;
    let term = term.with(client::edit(&term, assignment, true, |it| {
        it.due_at_ms = Some(term.now_ms + DAY_MS);
        it.lock_at_ms = Some(term.now_ms + 20 * DAY_MS);
    })?)?;
    let attempts = term.attempts(cell);
    let first = term.grade(cell).filter(|it| it.origin == Origin::Automatic && matches!(&attempts[..], [_]))?;
    let late = term
        .later(10 * DAY_MS)
        .after(user, command!(StartQuizAttempt { assignment }))?
        .after(user, command!(FinishQuizAttempt { assignment }))?;
    let mean = late.grade(cell).filter(|_| term.settings(assignment).is_some_and(|it| !it.points_for_submitting))?;
    // A curve applies to the mean, not to each attempt.
    let uncurved = |grade: Grade| grade.score - grade.curved;
    judge.about(cell, [&term, &late]).expect(2 * uncurved(mean) + 1 >= uncurved(first), "average", (cell, first, mean));
    Some(())
}

/// More time for a student never takes away the time that their section gets later.
fn two_extensions(event: &Event<'_>, judge: &mut Judge<'_>) -> Option<()> {
    let term = &event.after;
    let user = event.student(judge)?;
    let assignment = event.assignment(judge).filter(|it| term.book().assignments[it].overrides == 0)?;
    let section = SECTIONS[usize::from(!term.is_in_section_a(user))];
    let cell = Cell { assignment, user };
    let extend_section =
        command!(PostponeDates { assignments: [assignment.to_owned()], section, seconds: 7 * 86_400_u32 });
    let due = |term: &Term| term.later(1).with(extend_section.clone())?.seen(cell)?.mine?.due_at_ms;
    let with_own = due(&term.with(client::postpone(cell, 1))?)?;
    judge.expect(with_own >= due(term)?, "due date", (assignment, user));
    Some(())
}

/// Sitting the other section's exam instead gives the same points for the same score.
fn make_up(event: &Event<'_>, judge: &mut Judge<'_>) -> Option<()> {
    let user = event.student(judge)?;
    let mut policy = event.after.policy();
    policy.columns.clear();
    policy.results =
        [("A", "points >= 350"), ("F", "")].map(|(label, condition)| message!(ResultRow { label, condition })).into();
    let term = event.after.with(command!(UpdateGradingPolicy { policy }))?;
    let (own, other) = if term.shows(user, "exam-a") { ("exam-a", "exam-b") } else { ("exam-b", "exam-a") };
    let [ours, theirs] = [term.settings(own)?, term.settings(other)?];
    let limited = term.assignments(|it| !it.sections.is_empty() && it.published);
    let is_pair = limited == ["exam-a", "exam-b"]
        && (ours.points_possible, &ours.group) == (theirs.points_possible, &theirs.group)
        && ours.sections != theirs.sections
        && !term.shows(user, other)
        && [own, other].into_iter().all(|assignment| term.grade(Cell { assignment, user }).is_none());
    let section = SECTIONS[usize::from(!term.is_in_section_a(user))];
    let extensions = [(user, ""), ("", section)].map(|(user, section)| client::extension(&term, other, user, section));
    let is_excused = extensions.into_iter().filter_map(|it| it?.settings).any(|it| it.excused);
    (is_pair && !is_excused && term.work_of(user).contains(&Cell { assignment: own, user })).then_some(())?;
    let excused = term.excused(Cell { assignment: own, user })?;
    let points = |term: &Term, assignment| {
        Some(term.scored(Cell { assignment, user }, 70, true)?.row(user)?.total?.points?.final_possible)
    };
    judge.equal("points possible", user, &points(&term, own)?, &points(&excused, other)?);
    Some(())
}
