//! The forms for granting, declining and reassigning a regrade request.

use lectern_frontend::features::grading::regrade::{reviewer, team};
use lectern_frontend::features::grading::score_parts::ScoreParts;
use lectern_frontend::text::format::{parse_points, points, regrade_state};
use lectern_proto::v1;
use lectern_tui_kit::form_screen::FieldError;
use lectern_tui_kit::screen::Tone;
use lectern_tui_kit::widgets::form::{Field, Form, Kind};

use super::{RegradeRequests, open_regrade, reassign};
use crate::app::model::AssignmentRef;
use crate::app::{FormScreen, Job};
use crate::grading::score_notes::{self, WithNote};
use crate::ui::labels;

/// Builds the form for granting or declining a regrade request. Either decision requires a message to the student.
pub(super) fn decision_form(thread: &v1::Thread, regrade: &v1::Regrade, grant: bool) -> FormScreen {
    let who = labels::name(thread.author.as_ref());
    let mut fields = Vec::new();
    if grant {
        fields.push(Field::points("score", "New score").required().hint(score_hint(regrade)));
    }
    fields.push(Field::body("body", "Reply").required().hint("for the student").rows(2));
    let (course, number, grade_revision) = (thread.course_slug.clone(), thread.number, regrade.grade_revision);
    let hw = AssignmentRef::new(&course, &thread.assignment_slug);
    let user = thread.author.as_ref().map(|author| author.username.clone());
    let verb = if grant { "Grant" } else { "Decline" };
    FormScreen::new(
        format!("{verb}: {} for {who}", thread.assignment_slug),
        "your decision",
        Form::new(fields),
        move |form| {
            let score = if grant {
                Some(parse_points(&form.text("score")).map_err(|message| FieldError { field: "score", message })?)
            } else {
                None
            };
            let change = v1::DecideRegradeRequest {
                course: course.clone(),
                number,
                grant,
                body: form.text("body"),
                entered_score: score,
                keep_curve: score.is_some(),
                grade_revision,
                ..Default::default()
            };
            Ok(Job::change(WithNote { change, hw: hw.clone(), user: user.clone() }, |(decided, note), cx| {
                let thread = decided.thread.unwrap_or_default();
                let regrade = thread.regrade.unwrap_or_default();
                cx.toast(
                    Tone::Good,
                    score_notes::append(format!("{}: {}.", thread.title, regrade_state(&regrade)), note),
                );
            }))
        },
    )
    .on_conflict(RegradeRequests::of(&thread.course_slug), move |latest, _, _| {
        let thread = latest.iter().find(|it| it.number == number)?;
        Some(decision_form(thread, open_regrade(thread)?, grant))
    })
    .note(match team(regrade) {
        team if grant && !team.is_empty() => format!("A decision is final. The new score is also that of {team}."),
        _ => "A decision is final. The student sees it with the score before and after.".into(),
    })
}

/// Describes the score that the grader's new one replaces.
fn score_hint(regrade: &v1::Regrade) -> String {
    let possible = points(regrade.points_possible);
    match ScoreParts::of_regrade(regrade) {
        Some(parts) if parts.is_plain() => format!("currently {} of {possible}", points(parts.raw_score)),
        Some(parts) => format!("out of {possible}; currently {parts}"),
        None => {
            let before = regrade.score_before.map_or_default(points);
            format!("currently {before} of {possible}, after any late penalty")
        }
    }
}

pub fn reassign_form(thread: &v1::Thread) -> FormScreen {
    let field =
        Field::picker("user", "To", Kind::Staff.of(&thread.course_slug)).hint("empty: the course's instructors");
    let (course, number) = (thread.course_slug.clone(), thread.number);
    FormScreen::new(format!("Reassign: {}", thread.title), "this", Form::new([field]), move |form| {
        Ok(Job::change(reassign(&course, number, form.text("user")), |done, cx| {
            let regrade = done.thread.and_then(|thread| thread.regrade).unwrap_or_default();
            cx.toast(Tone::Good, format!("Reassigned to {}.", reviewer(&regrade)));
        }))
    })
}
