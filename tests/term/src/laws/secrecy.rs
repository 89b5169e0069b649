//! Changing what I may not see changes none of my reads, including counts, balances and columns.

use lectern_proto::POINT;
use lectern_proto::internal::v1::command::Body;
use lectern_proto::v1::{KeepScore, ResultsWhen, SubmissionType};

use super::{Check, Event, Judge};
use crate::book::Cell;
use crate::class::{INSTRUCTOR, LIMITED_TA, Name, OUTSIDERS, STUDENTS, TA};
use crate::client;
use crate::draw::{Choice, choice};
use crate::pages::{Page, TermPair};
use crate::term::{Term, username};

pub(super) const CHECKS: &[Check] = &[
    Check::effect(8, "another student's work", classmate),
    Check::effect(15, "another section's students", other_section),
    Check::effect(3, "a course that I am not in", outsider),
    Check::effect(50, "an unposted score", unposted),
    Check::effect(50, "work that I don't have", unassigned),
    Check::effect(50, "a reason given for somebody else", reason),
    Check::effect(50, "who wrote anonymous work", anonymous),
    Check::effect(30, "hidden tests, answer keys and final grades", hidden_material),
];

const WAITS_FOR_CLASSMATES: &str = "work is over only once no classmate can earn back points";
const BEST_ATTEMPT_SHOWS: &str = "if the best attempt counts, the student sees which one that is";

/// Compares all reads of `who` between two terms that differ only in a secret.
pub(super) fn compare(
    event: &Event<'_>,
    judge: &mut Judge<'_>,
    who: Name,
    terms: [&Term; 2],
    keep: impl Fn(&str) -> bool,
) {
    let assignment = event.step.assignment().or(event.assignment(judge)).unwrap_or("final");
    let user = event.step.students().pop().unwrap_or(STUDENTS[0]);
    let pages = Page::all(terms[0], assignment, user);
    let pair = TermPair::new(terms[0], terms[1]);
    let mut leaks = pages.iter().filter(|page| keep(page.name())).flat_map(|page| pair.differences(page, who));

    let leak = leaks.find(|(path, _)| !is_excepted(judge, event, path));
    judge.expect(leak.is_none(), leak.as_ref().map_or("", |(path, _)| path), (who, event.step.name(), &leak));
}

fn is_excepted(judge: &mut Judge<'_>, event: &Event<'_>, path: &str) -> bool {
    let Event { before, step, .. } = event;
    let mut reached = before.book().assignments.keys().filter(|it| step.assignment().is_none_or(|named| named == **it));
    judge.except(path.ends_with(".used_bytes"), "all staff see how much of the course's storage is used")
        || judge.except(path.ends_with(".mine.over") && reached.any(|it| before.earns_back(it)), WAITS_FOR_CLASSMATES)
        || judge.except(path.ends_with("check.before"), "a student sees how many checks wait before their own")
        || judge.except(
            path.ends_with(".waits_for_marking"),
            "a student sees that an essay has been read, without its score",
        )
}

/// Returns the student whose work, scores or dates the step is about.
fn subject(event: &Event<'_>) -> Option<Name> {
    let is_public = event.step.name().contains("team")
        || matches!(event.step.body, Body::Enroll(_) | Body::UpdateEnrollment(_) | Body::ImportRoster(_));
    let [user] = event.step.students()[..] else { return None };
    (choice(&event.step.body) == Choice::Written && !is_public).then_some(user)
}

/// Returns the students who are linked to `user` by a chain of teams.
fn circle(term: &Term, user: Name) -> Vec<Name> {
    term.teammates(user).into_iter().flat_map(|it| term.teammates(it)).collect()
}

fn classmate(event: &Event<'_>, judge: &mut Judge<'_>) -> Option<()> {
    let circle = circle(&event.after, subject(event)?);
    let who = judge.dice.name(STUDENTS.into_iter().filter(|it| !circle.contains(it)))?;
    compare(event, judge, who, [&event.before, &event.after], |_| true);
    Some(())
}

fn other_section(event: &Event<'_>, judge: &mut Judge<'_>) -> Option<()> {
    let is_hidden = !circle(&event.after, subject(event)?).iter().any(|it| event.after.is_in_section_a(it));
    let may_be_guest = matches!(event.step.body, Body::CheckIn(_) | Body::MarkAttendance(_))
        || event.step.assignment() == Some("meeting");
    (is_hidden && !judge.except(may_be_guest, "a meeting's host sees its guests"))
        .then(|| compare(event, judge, LIMITED_TA, [&event.before, &event.after], |_| true))
}

fn outsider(event: &Event<'_>, judge: &mut Judge<'_>) -> Option<()> {
    subject(event)?;
    let who = judge.dice.name(OUTSIDERS)?;
    compare(event, judge, who, [&event.before, &event.after], |_| true);
    Some(())
}

fn unposted(event: &Event<'_>, judge: &mut Judge<'_>) -> Option<()> {
    let Event { before, after, step, .. } = event;
    let is_grading = matches!(
        step.body,
        Body::SetGrade(_)
            | Body::GiveFeedback(_)
            | Body::SetMarks(_)
            | Body::ChangeGrades(_)
            | Body::MarkAttendance(_)
            | Body::CommentOnLine(_)
    );
    let assignment = step.assignment().filter(|_| is_grading)?;
    let user = event.student(judge)?;
    let changes = before.differences(after);
    let waives = changes.iter().any(|it| {
        it.old.is_some_and(|old| old.waived) != it.new.is_some_and(|new| new.waived)
            || it.new.is_some_and(|new| new.waived)
    });
    let is_retake = after.settings(assignment)?.retake.is_some() && pays_lateness_with_tokens(after);
    let balances = |term: &Term| read!(term, INSTRUCTOR, list_allowances {});
    let moves_units = || {
        balances(before) != balances(after)
            || changes.iter().any(|it| it.cell.assignment != assignment)
            || !before.tables.differences(&after.tables, lectern_lms::Table::Submissions).is_empty()
    };
    if judge.except(
        (waives || is_retake) && moves_units(),
        "a waiver or a retake changes the units for late work at once, because the late warning must be true",
    ) {
        return None;
    }
    let is_hidden = |user: &Name| {
        [before, after].iter().all(|term| term.grade(Cell { assignment, user }).is_none_or(|it| !it.posted))
    };
    (after.teammates(user).iter().all(is_hidden) && !shows_quiz_scores(after, assignment)).then_some(())?;
    let other = match &step.body {
        Body::SetMarks(request)
            if judge.except(
                after.takes(assignment, SubmissionType::Quiz) && moves_units(),
                "once an essay has been read, later attempts take their late days, whatever its score",
            ) =>
        {
            let mut request = request.clone();
            request.marks.first_mut()?.points = Some(0);
            before.after(step.who, Body::SetMarks(request))?
        }
        _ => before.clone(),
    };
    compare(event, judge, user, [&other, after], |_| true);
    Some(())
}

fn pays_lateness_with_tokens(term: &Term) -> bool {
    let groups = term.groups().into_iter().map(|it| it.settings?.late_rule);
    let own = term.book().assignments.values().map(|it| it.settings.as_ref()?.late_rule.clone());
    groups.chain(own).chain([term.policy().late_rule]).flatten().any(|rule| rule.allowance == "tokens")
}

fn shows_quiz_scores(term: &Term, assignment: Name) -> bool {
    term.quiz(assignment).is_some_and(|it| it.scores() != ResultsWhen::Never)
        && term.settings(assignment).is_some_and(|it| !it.post_manually)
}

/// Covers drafts, work for other sections, and work that was set after a student was removed.
fn unassigned(event: &Event<'_>, judge: &mut Judge<'_>) -> Option<()> {
    let assignment = event.step.assignment()?;
    let term = &event.after;
    let settings = term.settings(assignment)?;
    let is_new = event.before.settings(assignment).is_none_or(|it| !it.published);
    let is_removed =
        |user: &Name| term.enrollment(user).is_some_and(|it| it.state() == lectern_proto::v1::EnrollmentState::Deleted);
    let policy = term.policy();
    let mut formulas = policy.columns.iter().map(|it| &it.formula).chain(policy.results.iter().map(|it| &it.condition));
    let group = term.group_of(assignment);
    let uses =
        group.map(|it| [format!("{} * [", it.slug), format!("({}, ", it.slug), format!("(homework, {}", it.slug)]);
    let is_named =
        formulas.any(|formula| formula.contains(assignment) || uses.iter().flatten().any(|it| formula.contains(it)));
    if let Some(who) = STUDENTS.into_iter().find(is_removed).filter(|_| is_new && settings.published)
        && !judge.except(
            is_named,
            "a formula that names, pairs or weights an assignment shows a former student that it was published",
        )
    {
        compare(event, judge, who, [&event.before, term], |_| true);
    }
    ((!settings.published || !settings.sections.is_empty()) && judge.dice.chance(30)).then_some(())?;
    let has_asked = |user: Name| {
        read!(term, INSTRUCTOR, list_regrades {})
            .unwrap_or_default()
            .regrades
            .iter()
            .any(|it| it.assignment_slug == assignment && username(it.author.as_ref()) == user)
    };
    let mut strangers = term.students();
    strangers.retain(|user| {
        !term.shows(user, assignment)
            && !judge
                .except(has_asked(user), "a regrade request stays with its author, even if the score is hidden again")
    });
    let who = judge.dice.name(strangers)?;
    let edited = term.with(client::edit(term, assignment, false, |it| {
        it.title = "Another title".into();
        it.points_possible += 7 * POINT;
    })?)?;
    compare(event, judge, who, [term, &edited], |_| true);

    // The student can learn the name from a formula, or by attending as a guest, and in no other way.
    let explained = format!("{:?}", read!(term, who, explain_course_grade {}).map(|it| (it.groups, it.open)));
    judge.expect(!explained.contains(&format!("\"{assignment}\"")), "named in the explanation", (who, assignment));
    let guest = term.with(command!(OpenRoomCode { assignment }))?.after(who, command!(CheckIn { code: assignment }));
    let is_scored = term.grade(Cell { assignment, user: who }).is_some();
    let is_closed = guest.is_none()
        || judge.except(assignment == "meeting", "a meeting's guest sees the meeting")
        || judge.except(is_scored, "a student whom the staff have scored was there");
    judge.expect(is_closed, "opened by a room code", (who, assignment));
    Some(())
}

fn reason(event: &Event<'_>, judge: &mut Judge<'_>) -> Option<()> {
    let step = event.step;
    let field = ["reason", "answer"].into_iter().find(|it| step.fields[*it].is_string())?;
    let user = match &event.sent {
        Body::DecideExtensionRequest(_) => {
            let decided = crate::term::response::<lectern_proto::v1::DecideExtensionRequestResponse>(&event.answer)?;
            crate::class::student(&decided.request?.requester?.username)?
        }
        _ => step.students().pop()?,
    };
    let who = judge.dice.name(event.after.teammates(user).into_iter().filter(|it| *it != user))?;
    let [one, other] =
        ["a funeral", "a wedding"].map(|text| event.before.after(step.who, step.with_field(field, text)?));
    compare(event, judge, who, [&one?, &other?], |_| true);
    Some(())
}

/// No page with names may change when anonymous work is submitted or graded.
fn anonymous(event: &Event<'_>, judge: &mut Judge<'_>) -> Option<()> {
    const NAMED: [&str; 7] = [
        "get_gradebook",
        "get_student",
        "list_allowances",
        "explain_course_grade",
        "explain_scores",
        "list_admissions",
        "list_attendance",
    ];
    let assignment =
        event.step.assignment().filter(|it| event.before.is_anonymous(it) && event.after.is_anonymous(it))?;
    matches!(
        event.step.body,
        Body::Submit(_)
            | Body::Pledge(_)
            | Body::SetGrade(_)
            | Body::SetMarks(_)
            | Body::GiveFeedback(_)
            | Body::ChooseAttempt(_)
    )
    .then_some(())?;
    let late_days = |term: &Term| -> Vec<u32> {
        let others = term.book().grades.keys().filter(|it| it.assignment != assignment);
        others.flat_map(|cell| term.attempts(*cell)).map(|it| it.late_days).collect()
    };
    let changes_other = |old: &Term, new: &Term| {
        old.differences(new).iter().any(|it| it.cell.assignment != assignment) || late_days(old) != late_days(new)
    };
    // The explanation of a frozen grade shows what the rules would give.
    let has_frozen = event.after.book().grades.values().any(|it| it.frozen);
    let moves_late_days = changes_other(&event.before, &event.after)
        || (has_frozen && changes_other(&event.before.thawed()?, &event.after.thawed()?));
    let is_shared =
        STUDENTS.iter().any(|user| !event.before.shows(user, assignment) && event.after.shows(user, assignment));
    if judge.except(is_shared, "a team's submission assigns anonymous work to its members in other sections")
        || judge
            .except(moves_late_days, "late days that anonymous work takes or frees change the deductions of other work")
    {
        return None;
    }
    compare(event, judge, TA, [&event.before, &event.after], |name| NAMED.contains(&name));
    Some(())
}

fn hidden_material(event: &Event<'_>, judge: &mut Judge<'_>) -> Option<()> {
    let Event { before, after, step, .. } = event;
    let is_hidden = |term: &Term, cell| term.grade(cell).is_none_or(|it| !it.posted);
    match &step.body {
        Body::SetFinalGrade(_) => compare(event, judge, step.students().pop()?, [before, after], |_| true),
        Body::ReportCheck(request) => {
            let cell = before.differences(after).first()?.cell;
            let [one, other] = [0, 10 * POINT].map(|score| {
                let mut request = request.clone();
                let report = request.report.as_mut()?;
                report.tests.get_mut(1)?.score = score;
                report.score = report.tests[0].score + score;
                before.after(step.who, Body::ReportCheck(request)).filter(|it| is_hidden(it, cell))
            });
            let [one, other] = [one?, other?];
            let is_other_best = client::counted(&one, cell) != client::counted(&other, cell);
            let checker =
                read!(before, INSTRUCTOR, get_checker { assignment: cell.assignment }).and_then(|it| it.checker);
            let best_counts = checker.and_then(|it| it.settings).is_some_and(|it| it.best_counts);
            if !(is_other_best && judge.except(best_counts, BEST_ATTEMPT_SHOWS)) {
                compare(event, judge, cell.user, [&one, &other], |_| true);
            }
        }
        Body::FinishQuizAttempt(_) => {
            let cell = event.cell().filter(|it| {
                after.takes(it.assignment, SubmissionType::Quiz) && !shows_quiz_scores(after, it.assignment)
            })?;
            let regrade = message!(ItemRegrade { item: 1_u32, rule: lectern_proto::v1::RegradeRule::FullPoints });
            let regraded = after
                .with(command!(RegradeItem { assignment: cell.assignment, regrade, reason: "unclear" }))
                .filter(|it| is_hidden(it, cell))?;
            // A teammate's best attempt decides how many late days the team has left.
            let mut teammates = after.teammates(cell.user).into_iter().filter(|it| *it != cell.user);
            let is_same = |user| {
                client::counted(after, Cell { user, ..cell }) == client::counted(&regraded, Cell { user, ..cell })
            };
            let keep = after.quiz(cell.assignment)?.settings?.keep();
            let best_counts = matches!(keep, KeepScore::Highest | KeepScore::Unspecified);
            if teammates.all(is_same) || !judge.except(best_counts, BEST_ATTEMPT_SHOWS) {
                compare(event, judge, cell.user, [after, &regraded], |_| true);
            }
        }
        _ => {}
    }
    Some(())
}
