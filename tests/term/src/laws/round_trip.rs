//! Importing an unedited export changes nothing.

use lectern_grading::points;
use lectern_proto::v1::{self, change_grades_request::What};

use super::{Check, Event, Judge};
use crate::book::Origin;
use crate::class::{INSTRUCTOR, LIMITED_TA, Name, TA};
use crate::client;
use crate::term::{Term, username};

pub(super) const CHECKS: &[Check] = &[
    Check::always(4, "the gradebook", gradebook),
    Check::always(6, "an assignment's scores", scores),
    Check::always(8, "settings", settings),
];

fn gradebook(event: &Event<'_>, judge: &mut Judge<'_>) -> Option<()> {
    let who = judge.dice.pick(&[INSTRUCTOR, INSTRUCTOR, TA, LIMITED_TA]);
    let mut term = event.after.clone();
    let is_open = read!(term, who, get_course {})?.course?.state() == v1::CourseState::Available;
    let what = What::Csv(client::export(&term, who).filter(|_| is_open && !term.gradebook().columns.is_empty())?);
    let answer = term.send(who, command!(ChangeGrades { what }));
    judge.expect(answer.is_ok(), "refused", answer);
    judge.same_grades("import", &event.after, &term);
    Some(())
}

/// Writes the files of `grade export` and `feedback download` from the same read as the program, and sends them back.
fn scores(event: &Event<'_>, judge: &mut Judge<'_>) -> Option<()> {
    let term = &event.after;
    let assignment = event.graded(judge)?.assignment;
    let rows = read!(term, INSTRUCTOR, list_submissions { assignment })?.submissions;
    let graded = rows.iter().filter_map(|row| Some((username(row.submitter.as_ref()), row.grade.as_ref()?)));
    let body = if judge.dice.chance(60) {
        let lines: Vec<_> = graded
            .map(|(user, it)| {
                format!("{user},{},{}\n", points::format(it.entered_score), points::format(it.points_deducted))
            })
            .collect();
        command!(ChangeGrades {
            assignment,
            what: What::Csv(format!("student,score,late deduction (read only)\n{}", lines.concat()).into())
        })
    } else {
        let students = graded.map(|(user, it)| {
            message!(StudentFeedback {
                user,
                attempt: it.attempt,
                base_revision: it.revision,
                score: it.entered_score,
                feedback: it.feedback.clone()
            })
        });
        command!(GiveFeedback { assignment, students: students.collect::<Vec<_>>() })
    };
    let route = crate::json::name(&body);
    let mut copy = term.clone();
    copy.apply(INSTRUCTOR, "", body).ok()?;
    judge.same_grades(route, term, &copy.later(0));
    Some(())
}

/// Saves settings as they were read, which is what applying a pulled course folder or an unedited form does.
fn settings(event: &Event<'_>, judge: &mut Judge<'_>) -> Option<()> {
    let term = &event.after;
    let assignment = event.assignment(judge)?;
    let is_excessive = term.book().grades.iter().any(|(cell, it)| {
        cell.assignment == assignment && it.origin == Origin::Minimum && it.entered > 2 * it.possible
    });
    if judge.except(is_excessive, "saving a rubric limits its totals to twice the points") {
        return None;
    }
    let first = judge.dice.below(7);
    let body = (first..7).find_map(|kind| unedited(term, assignment, kind))?;
    let name = crate::json::name(&body);
    let saved = term.with(body)?;
    judge.same_scores(name, term, &saved);
    Some(())
}

fn unedited(term: &Term, assignment: Name, kind: u32) -> Option<lectern_proto::internal::v1::command::Body> {
    Some(match kind {
        0 => command!(SetQuiz { assignment, settings: term.quiz(assignment)?.settings? }),
        1 => command!(SetChecker {
            assignment,
            settings: read!(term, INSTRUCTOR, get_checker { assignment })?.checker?.settings
        }),
        2 => command!(SetRubric {
            assignment,
            criteria: read!(term, INSTRUCTOR, get_rubric { assignment })?.rubric.filter(|it| it.revision > 0)?.criteria
        }),
        3 => {
            let v1::Override { student, section, settings, .. } =
                read!(term, INSTRUCTOR, list_overrides { assignment })?.overrides.pop()?;
            command!(SetOverride { assignment, user: username(student.as_ref()), section, settings })
        }
        4 => client::edit(term, assignment, false, |_| {})?,
        5 => {
            let group = term.groups().into_iter().next()?;
            command!(UpdateAssignmentGroup { group: group.slug, settings: group.settings })
        }
        _ => command!(UpdateGradingPolicy { policy: term.policy() }),
    })
}
