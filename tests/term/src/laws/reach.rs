//! Nobody changes grades or work outside their course and sections, except for a meeting's guests and a shared team's
//! score.

use lectern_lms::Table;
use lectern_lms::prelude::*;
use lectern_proto::internal::v1::command::Body;
use lectern_proto::v1::MySubmissionState;

use super::{Check, Event, Judge};
use crate::book::{Cell, Grade, Origin};
use crate::class::{self, ADMIN, INSTRUCTOR, LIMITED_TA, Name, OUTSIDERS, RUNNER, STUDENTS, TA};
use crate::term::Term;

pub(super) const CHECKS: &[Check] = &[
    Check::always(100, "the other course never changes", other_course),
    Check::effect(100, "the sender stays within reach", |event, judge| {
        stays_within_reach(event, judge, event.step.who, &event.after)
    }),
    Check::effect(70, "the same command from others stays within their reach", from_others),
];

/// The tables of grades and work. Their keys contain the student's id.
const WORK: [Table; 13] = [
    Table::Grades,
    Table::Submissions,
    Table::Counted,
    Table::Markings,
    Table::LineComments,
    Table::QuizAttempts,
    Table::Drafts,
    Table::Overrides,
    Table::FinalGrades,
    Table::StudentAllowances,
    Table::TimeRequests,
    Table::Enrollments,
    Table::TeamsByMember,
];

fn mentions(key: &[u8], id: &str) -> bool {
    key.chunks(id.len()).any(|part| part == id.as_bytes())
}

fn other_course(event: &Event<'_>, judge: &mut Judge<'_>) -> Option<()> {
    event.step.fields["course"].as_str()?;
    let course_id = &event.before.ids.other_course;
    let assignment =
        lectern_lms::lookup::assignment(&event.before.tables, CourseId::new(course_id), "hw-loops").ok()??;
    let tables = WORK.into_iter().chain([Table::Assignments, Table::GradebookRows, Table::GradingPolicies]);
    let is_touched = |table: &Table| {
        let keys = event.before.tables.differences(&event.after.tables, *table);
        keys.iter().any(|key| mentions(key, course_id) || mentions(key, &assignment.assignment_id))
    };
    judge.equal(event.step.name(), "changed tables", &tables.filter(is_touched).collect(), &Vec::new());
    Some(())
}

fn from_others(event: &Event<'_>, judge: &mut Judge<'_>) -> Option<()> {
    // The same command is also aimed at a student of the other section.
    if let ([user], Some(target)) = (&event.step.students()[..], judge.dice.name(STUDENTS[3..6].iter().copied())) {
        let fields = serde_json::from_str(
            &event.step.fields.to_string().replace(&format!("\"{user}\""), &format!("\"{target}\"")),
        )
        .ok()?;
        if let Some(after) = event.before.after(LIMITED_TA, crate::json::command(event.step.name(), &fields)?) {
            stays_within_reach(event, judge, LIMITED_TA, &after);
        }
    }
    let other = judge.dice.name(OUTSIDERS.into_iter().chain(STUDENTS))?;
    for who in [LIMITED_TA, other].into_iter().filter(|who| *who != event.step.who) {
        // Naming another section is refused early, so the sender leaves it out.
        let body = event.step.with_field("section", "").filter(|_| judge.dice.chance(50));
        if let Some(after) = event.before.after(who, body.unwrap_or_else(|| event.step.body.clone())) {
            stays_within_reach(event, judge, who, &after);
        }
    }
    Some(())
}

fn stays_within_reach(event: &Event<'_>, judge: &mut Judge<'_>, who: Name, after: &Term) -> Option<()> {
    let Event { before, step, .. } = event;
    let is_automatic = matches!(step.body, Body::Advance(_) | Body::CorrectTime(_))
        || (who == RUNNER && matches!(step.body, Body::ReportCheck(_) | Body::LeaseChecks(_)));
    if [INSTRUCTOR, TA, ADMIN].contains(&who) || is_automatic {
        return None;
    }
    let is_within = |user: Name| user == who || (who == LIMITED_TA && before.is_in_section_a(user));
    let kind = format!("{} by {}", step.name(), class::student(who).map_or(who, |_| "a student"));
    let changed = WORK.map(|table| (table, before.tables.differences(&after.tables, table)));
    let rules = [
        Table::Assignments,
        Table::AssignmentGroups,
        Table::GradingPolicies,
        Table::Overrides,
        Table::Quizzes,
        Table::Rubrics,
        Table::Curves,
        Table::Checkers,
        Table::Courses,
    ];
    let changes_rules = rules.iter().any(|table| !before.tables.differences(&after.tables, *table).is_empty());
    for user in STUDENTS.into_iter().filter(|user| !is_within(user)) {
        let tables: Vec<Table> = changed
            .iter()
            .filter(|(_, keys)| keys.iter().any(|key| mentions(key, &before.ids.users[user])))
            .map(|it| it.0)
            .collect();
        let is_untouched = tables.is_empty()
            && (!changes_rules
                || course_of(before, user, step.assignment()) == course_of(after, user, step.assignment()));
        let tables_without_allowances: Vec<Table> =
            tables.iter().copied().filter(|it| *it != Table::StudentAllowances).collect();
        let has_problem = |term: &Term| term.total(user).is_some_and(|it| it.has_problem);
        let has_moved = before.enrollment(user).is_some_and(|it| !it.former_sections.is_empty());
        let is_allowed = is_untouched
            || judge.except(
                has_moved
                    && tables.iter().all(|table| *table == Table::Grades)
                    && step.assignment().is_some_and(|it| before.shows(user, it) != after.shows(user, it)),
                "a section's work is for those who were in the section on its due date",
            )
            || judge.except(
                tables.is_empty()
                    && !before.policy().columns.is_empty()
                    && step.assignment().is_some_and(|it| !after.shows(user, it))
                    && !has_problem(before)
                    && has_problem(after),
                "a formula reports a problem while a student has none of a list's published work",
            )
            || judge.except(
                who == LIMITED_TA
                    && matches!(step.body, Body::MarkAttendance(_))
                    && step.assignment() == Some("meeting"),
                "a meeting admits guests from other sections",
            )
            || judge.except(
                matches!(step.body, Body::RequestTime(_))
                    && step.assignment().is_some_and(|it| after.is_team_work(it))
                    && after.teammates(user).contains(who),
                "every member pays for a team's automatic extension",
            )
            || judge.except(
                pays_for_resubmission(event, user)
                    && is_team_effect(before, after, user, &tables_without_allowances)
                    && after.teammates(user).contains(who),
                "every member pays for a team's resubmission",
            )
            || judge.except(
                is_team_effect(before, after, user, &tables)
                    && (&before.teammates(user) | &after.teammates(user)).into_iter().any(is_within),
                "a team shares its work, dates and score, even across sections",
            );
        if !is_allowed {
            judge.about_differences([before, after], &[user]);
        }
        judge.expect(is_allowed, &kind, (who, user, tables));
    }
    Some(())
}

/// Returns true if the step sends team work, and the student was told that resubmitting it costs a unit.
fn pays_for_resubmission(event: &Event<'_>, user: Name) -> bool {
    let is_sent = matches!(event.step.body, Body::Submit(_) | Body::Pledge(_));
    let team_work = event.step.assignment().filter(|it| is_sent && event.before.is_team_work(it));
    team_work.is_some_and(|assignment| event.before.charges_for_resubmitting(Cell { assignment, user }))
}

/// Returns true if only team work changed for a student, or the late days that it leaves for other work.
fn is_team_effect(before: &Term, after: &Term, user: Name, tables: &[Table]) -> bool {
    let is_personal = |table: &Table| {
        matches!(
            table,
            Table::FinalGrades
                | Table::StudentAllowances
                | Table::Enrollments
                | Table::QuizAttempts
                | Table::TeamsByMember
        )
    };
    // A score for missing work ends with the team's submission, even if a curve changed it for one member.
    let is_individual = |grade: Grade| grade.own && grade.origin != Origin::Missing;
    let mut individual = before.differences(after).into_iter().filter(|it| {
        it.cell.user == user && (!after.is_team_work(it.cell.assignment) || it.old.is_some_and(is_individual))
    });
    !tables.iter().any(is_personal)
        && individual.all(|it| it.old.map(|old| old.entered) == it.new.map(|new| new.entered))
}

/// Returns what the rules mean for a student: their course grade, and the assignment as they get it.
fn course_of(term: &Term, user: Name, assignment: Option<Name>) -> impl PartialEq + use<> {
    let task = assignment.and_then(|assignment| {
        let seen = term.seen(Cell { assignment, user })?;
        let quiz = term.quiz(assignment).and_then(|it| it.settings);
        // Work is over only once no classmate can earn back points.
        let mine = seen.mine.map(|mine| MySubmissionState { over: mine.over && !term.earns_back(assignment), ..mine });
        Some((seen.settings, seen.rubric.map(|it| it.criteria), mine, quiz))
    });
    (task, read!(term, user, list_my_grades {}).map(|it| it.total))
}
