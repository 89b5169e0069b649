//! Checks of teams that change, split or reunite. Each belongs to one of the laws.

use lectern_lms::Table;
use lectern_proto::internal::v1::command::Body;
use lectern_proto::internal::v1::{OutageRecord, OverrideRecord, SubmissionRecord, TeamRecord};
use lectern_proto::v1::{self, EarnBackObstacle, SubmissionType};

use super::{Check, Event, Judge, Law};
use crate::book::Cell;
use crate::class::{DAY_MS, HOUR_MS, INSTRUCTOR, Name, STUDENTS, TEAM_SET};
use crate::client;
use crate::term::Term;

pub(super) const CHECKS: &[(Law, Check)] = &[
    (Law::Absence, Check::effect(100, "a change of teams leaves earlier work alone", changing_teams)),
    (Law::Absence, Check::always(4, "a student with an extension changes teams", moving_with_extension)),
    (Law::Absence, Check::always(4, "visiting a team gives no extension", visiting)),
    (Law::Consent, Check::effect(100, "a new teammate replaces no finished work", submitting)),
    (Law::EqualRoutes, Check::effect(100, "the staff choose an attempt for all its authors", choosing)),
    (Law::EqualRoutes, Check::effect(100, "equal shared scores stay equal under a rubric", marking)),
    (Law::EqualRoutes, Check::effect(100, "an individual grade and back", rejoining)),
    (Law::EqualRoutes, Check::effect(100, "new teams before or after the last criterion", half_marked)),
];

pub(super) fn counted(term: &Term, cell: Cell) -> Option<SubmissionRecord> {
    let number = client::counted(term, cell);
    term.attempts(cell).into_iter().find(|it| it.attempt == number)
}

fn due_ms(term: &Term, cell: Cell) -> Option<i64> {
    Some(term.seen(cell)?.mine?.due_at_ms.unwrap_or(i64::MAX))
}

/// Builds the command that moves a student into the team of `host`, or into a new team with `host`.
fn join(term: &Term, user: Name, host: Name) -> Option<Body> {
    let teams = read!(term, INSTRUCTOR, list_teams { team_set: TEAM_SET })?.teams;
    let hosting = teams.into_iter().find(|it| it.members.iter().any(|member| member.username == host));
    let members: Vec<String> = term.current_team(host).into_iter().chain([user]).map(String::from).collect();
    Some(command!(SetTeam { team_set: TEAM_SET, team: hosting.map_or("new".into(), |it| it.name), members }))
}

fn stranger(term: &Term, judge: &mut Judge<'_>, user: Name) -> Option<Name> {
    let own = term.current_team(user);
    judge.dice.name(term.students().into_iter().filter(|it| !own.contains(it)))
}

fn changing_teams(event: &Event<'_>, judge: &mut Judge<'_>) -> Option<()> {
    let Event { before, after, step, .. } = event;
    before.tables.differences(&after.tables, Table::TeamsByMember).first()?;
    let is_regrouping = matches!(
        step.body,
        Body::SetTeam(_)
            | Body::DeleteTeam(_)
            | Body::DrawTeams(_)
            | Body::ImportTeams(_)
            | Body::JoinTeam(_)
            | Body::LeaveTeam(_)
    );
    // Consent also thaws grades, which isn't the doing of the new teams.
    let [old, new] = [before, after].map(|term| if step.consents() { term.thawed() } else { Some(term.clone()) });
    is_regrouping.then_some(())?;
    keeps_earlier_work(judge, step.name(), &old?, &new?);
    Some(())
}

/// Requires that submitted work keeps its score and its lateness, and that open work doesn't become overdue.
fn keeps_earlier_work(judge: &mut Judge<'_>, kind: &str, before: &Term, after: &Term) {
    let lateness = |term: &Term, cell| {
        let due_ms = |it: &SubmissionRecord| it.eased.map_or(it.due_at_ms, |eased| eased.due_at_ms);
        counted(term, cell).filter(|it| it.eased.map_or(it.late, |eased| eased.late)).map(|it| due_ms(&it))
    };
    for assignment in before.assignments(|it| it.published && !it.team_set.is_empty()) {
        for cell in before.students().into_iter().map(|user| Cell { assignment, user }) {
            if !before.attempts(cell).is_empty() {
                let [old, new] =
                    [before, after].map(|term| (lateness(term, cell), term.grade(cell).map(|it| it.score)));
                judge.about(cell, [before, after]).equal(&format!("{kind}, submitted"), cell, &old, &new);
            } else if before.takes(assignment, SubmissionType::Text)
                && let Some((old_ms, new_ms)) = due_ms(before, cell).zip(due_ms(after, cell))
                && old_ms > after.now_ms
            {
                let holds = new_ms > after.now_ms - HOUR_MS
                    || judge.except(
                        may_have_joined_late(before, cell),
                        "a student who was overdue when they got a partner has the partner's extension only in that team",
                    );
                judge.expect(holds, &format!("{kind}, overdue"), (cell, old_ms, new_ms));
            }
        }
    }
}

/// Returns true if a student's team was last joined after a due date of the class, a section or the student.
fn may_have_joined_late(term: &Term, cell: Cell) -> bool {
    let user_id = &term.ids.users[cell.user];
    let teams = term.records::<TeamRecord>(Table::Teams, &[]).into_iter();
    let joins = teams.filter(|it| it.member_user_ids.contains(user_id)).flat_map(|it| it.joins);
    let Some(joined_ms) = joins.map(|it| it.at_ms).max() else { return false };
    let id = &term.book().assignments[cell.assignment].assignment_id;
    let extensions = term.records::<OverrideRecord>(Table::Overrides, &[id]).into_iter();
    extensions
        .filter(|it| it.user_id.is_empty() || it.user_id == *user_id)
        .filter_map(|it| it.settings?.due?.at_ms)
        .chain(term.settings(cell.assignment).and_then(|it| it.due_at_ms))
        .any(|due_ms| due_ms < joined_ms)
}

/// An overdue student is moved into a team that has an extension, and out again.
fn visiting(event: &Event<'_>, judge: &mut Judge<'_>) -> Option<()> {
    let assignment = judge.dice.name(event.after.assignments(|it| it.published && !it.team_set.is_empty()))?;
    let host = event.student(judge)?;
    let extended = event.after.with(client::postpone(Cell { assignment, user: host }, 14))?.later(4 * DAY_MS);
    let cell = Cell { assignment, user: stranger(&extended, judge, host)? };
    (due_ms(&extended, cell)? < extended.now_ms - HOUR_MS).then_some(())?;
    let leave = command!(SetTeam { team_set: TEAM_SET, team: "alone", members: [cell.user.to_owned()] });
    let visited = extended.with(join(&extended, cell.user, host)?)?.with(leave)?;
    judge.equal("extension", cell, &extended.extension(cell), &visited.extension(cell));
    Some(())
}

fn moving_with_extension(event: &Event<'_>, judge: &mut Judge<'_>) -> Option<()> {
    let assignment = judge.dice.name(event.after.assignments(|it| it.published && !it.team_set.is_empty()))?;
    let user = event.student(judge)?;
    let extended = event.after.with(client::postpone(Cell { assignment, user }, 14))?.later(4 * DAY_MS);
    let host = stranger(&extended, judge, user)?;
    let moved = extended.with(join(&extended, user, host)?)?;
    keeps_earlier_work(judge, "set_team", &extended, &moved);
    let submitted = moved.after(user, command!(Submit { assignment, text: "my own" }))?;
    keeps_finished_work(judge, "submit", &moved, &submitted, Cell { assignment, user })
}

fn submitting(event: &Event<'_>, judge: &mut Judge<'_>) -> Option<()> {
    let Event { before, after, step, .. } = event;
    // An upload is judged by the time at which it began.
    let is_sent_now = matches!(&step.body, Body::Submit(it) if it.pledge_id.is_empty());
    let cell = event.cell().filter(|_| is_sent_now || matches!(step.body, Body::SubmitForStudent(_)))?;
    before.is_team_work(cell.assignment).then_some(())?;
    keeps_finished_work(judge, step.name(), before, after, cell)
}

/// Requires that a submission adds no attempt for those who submitted without its sender, and whose time was over when
/// they became teammates. It must reach those who were teammates in time.
fn keeps_finished_work(judge: &mut Judge<'_>, kind: &str, before: &Term, after: &Term, sent: Cell) -> Option<()> {
    let due_ms = before.settings(sent.assignment)?.due_at_ms?;
    let outages = before.records::<OutageRecord>(Table::Outages, &[]).into_iter().map(|it| it.ended_at_ms);
    let over_ms = outages.fold(due_ms, i64::max) + HOUR_MS;
    (over_ms < before.now_ms).then_some(())?;
    let joins: Vec<_> = before.records::<TeamRecord>(Table::Teams, &[]).into_iter().flat_map(|it| it.joins).collect();
    let joined_ms = |user: Name| joins.iter().find(|it| it.user_id == before.ids.users[user]).map(|it| it.at_ms);
    let has_new_attempt = |cell| after.attempts(cell).len() > before.attempts(cell).len();
    let id = &before.book().assignments[sent.assignment].assignment_id;
    let extensions = before.records::<OverrideRecord>(Table::Overrides, &[id]);
    for user in before.current_team(sent.user).into_iter().filter(|user| *user != sent.user) {
        let cell = Cell { user, ..sent };
        let has_extension = extensions.iter().any(|it| it.user_id.is_empty() || it.user_id == before.ids.users[user]);
        let is_foreign = |it: SubmissionRecord| !it.member_user_ids.contains(&before.ids.users[sent.user]);
        if has_extension || !counted(before, cell).is_some_and(is_foreign) {
            continue;
        }
        let together_ms = joined_ms(user).max(joined_ms(sent.user))?;
        if together_ms > over_ms {
            judge.expect(!has_new_attempt(cell), kind, cell);
        } else if together_ms < due_ms
            && before.students().contains(&user)
            && !resubmits_without(judge, before, sent, user)
        {
            judge.equal(&format!("{kind}, teammates in time"), cell, &has_new_attempt(sent), &has_new_attempt(cell));
        }
    }
    Some(())
}

/// Returns true if new work from `sent.user` is a resubmission, and `other` couldn't send one without approval.
pub(super) fn resubmits_without(judge: &mut Judge<'_>, before: &Term, sent: Cell, other: Name) -> bool {
    let can_resubmit =
        before.offer(Cell { user: other, ..sent }).is_some_and(|it| it.obstacle() == EarnBackObstacle::Unspecified);
    judge.except(
        before.offer(sent).is_some() && !can_resubmit,
        "a team's resubmission counts only for the members who could have sent it",
    )
}

/// Returns true if two routes of a submission differ in whether they reach a member who has earlier work without one of
/// the others.
pub(super) fn spares_finished_work(judge: &mut Judge<'_>, before: &Term, routes: [&Term; 2], sent: Cell) -> bool {
    let members = before.current_team(sent.user);
    let is_spared = |&user: &Name| {
        let cell = Cell { user, ..sent };
        let has_work =
            !before.attempts(cell).is_empty() || before.grade(cell).is_some() || before.graded_team(cell).is_some();
        let authors = before.coauthors(cell, client::counted(before, cell));
        has_work
            && members.iter().any(|member| !authors.contains(member))
            && routes[0].attempts(cell).len() != routes[1].attempts(cell).len()
    };
    judge.except(
        members.iter().any(is_spared),
        "a partner who joins a student after their due date can't replace their work",
    )
}

fn choosing(event: &Event<'_>, judge: &mut Judge<'_>) -> Option<()> {
    let Event { before, after, step, .. } = event;
    let Body::ChooseAttempt(request) = &step.body else { return None };
    let cell = event.cell().filter(|_| !request.user.is_empty() && request.attempt > 0)?;
    let submission = |term, user| counted(term, Cell { user, ..cell }).map(|it| it.submission_id);
    for user in before.coauthors(cell, request.attempt) {
        if submission(before, user) == submission(before, cell.user) {
            judge.equal("counted", (cell, user), &submission(after, cell.user), &submission(after, user));
        }
    }
    Some(())
}

fn marking(event: &Event<'_>, judge: &mut Judge<'_>) -> Option<()> {
    let Event { before, after, step, .. } = event;
    let cell =
        event.cell().filter(|it| matches!(step.body, Body::SetMarks(_)) && before.is_team_work(it.assignment))?;
    let shared = |term: &Term, user| {
        term.grade(Cell { user, ..cell }).filter(|it| !it.own && !it.frozen).map(|it| (it.attempt, it.raw()))
    };
    let (attempt, _) = shared(before, cell.user)?;
    let new = shared(after, cell.user).filter(|new| new.0 == attempt)?;
    for user in before.coauthors(cell, attempt) {
        if shared(before, user) != shared(before, cell.user) {
            continue;
        }

        let theirs = Cell { user, ..cell };
        let was_posted = before.grade(theirs)?.posted;
        let holds = shared(after, user) == Some(new)
            || (after.grade(theirs).is_some_and(|it| it.frozen)
                && judge.except(was_posted, "raising a member's score lowers no teammate's posted score"));
        judge.about(theirs, [before, after]).expect(holds, "entered", (cell, new, user, after.grade(theirs)));
    }
    Some(())
}

/// Builds the command that gives the first `count` criteria a share of their points.
fn marks(term: &Term, cell: Cell, count: usize, percent: i64) -> Option<Body> {
    let Cell { assignment, user } = cell;
    let criteria = term.criteria(assignment)?;
    let mark = |it: v1::Criterion| message!(MarkChange { points: it.points * percent / 100, criterion: it.key });
    Some(command!(SetMarks { assignment, user, marks: criteria.into_iter().take(count).map(mark).collect::<Vec<_>>() }))
}

/// A member leaves the team's grade, misses a change of it, returns, and then shares the next change.
fn rejoining(event: &Event<'_>, judge: &mut Judge<'_>) -> Option<()> {
    let term = &event.after;
    let is_marking = matches!(event.step.body, Body::SetMarks(_));
    let cell = event.cell().filter(|it| is_marking && term.is_team_work(it.assignment))?;
    let assignment = cell.assignment;
    let user = term.coauthors(cell, client::counted(term, cell)).into_iter().find(|it| *it != cell.user)?;
    let entered = |term: &Term, user| term.grade(Cell { assignment, user }).map(|it| it.entered);
    let together = term.with(marks(term, cell, usize::MAX, 20)?)?;
    let shares = |user| together.grade(Cell { assignment, user }).is_some_and(|it| !it.own);
    let counts = |user| counted(&together, Cell { assignment, user }).map(|it| it.submission_id);
    (shares(user) && shares(cell.user) && counts(user) == counts(cell.user)).then_some(())?;
    let apart = together
        .with(command!(SetGrade { assignment, user, only_this_student: true }))?
        .with(marks(term, cell, 1, 60)?)?;
    let back = apart
        .with(command!(SetGrade { assignment, user, score: entered(&apart, cell.user)? }))?
        .with(marks(term, cell, 1, 100)?)?;
    judge.about(Cell { assignment, user }, [&back, &back]);
    judge.equal("entered", (cell, user), &entered(&back, cell.user), &entered(&back, user));
    Some(())
}

/// Work without a submission belongs to the team that got its first rubric score.
fn half_marked(event: &Event<'_>, judge: &mut Judge<'_>) -> Option<()> {
    let term = &event.after;
    let is_marking = matches!(event.step.body, Body::SetMarks(_));
    let cell = event.cell().filter(|it| is_marking && term.is_team_work(it.assignment))?;
    term.attempts(cell).is_empty().then_some(())?;
    let regroup = join(term, cell.user, stranger(term, judge, cell.user)?)?;
    let complete = marks(term, cell, usize::MAX, 100)?;
    let earlier = term.with(regroup.clone())?.with(complete.clone())?;
    let later = term.with(complete)?.with(regroup)?;
    for cell in STUDENTS.map(|user| Cell { user, ..cell }) {
        let [one, other] = [&earlier, &later].map(|term| term.grade(cell).map(|it| it.entered));
        judge.about(cell, [&earlier, &later]).equal("entered", cell, &one, &other);
    }
    Some(())
}
