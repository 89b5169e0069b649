//! The form that creates a quiz from questions in the question bank.

use lectern_course::questions::parse_span;
use lectern_frontend::session::args::AssignmentRef;
use lectern_proto::v1;
use lectern_proto::v1::ResultsWhen;
use lectern_tui_kit::form_screen::FieldError;
use lectern_tui_kit::screen::Tone;
use lectern_tui_kit::widgets::form::{Field, Form};

use super::quiz::{RESULTS_WHEN, question_numbers};
use crate::app::distant_keys::{BUILD_IN_ASSIGNMENTS, PUBLISH_IN_ASSIGNMENTS};
use crate::app::{Cx, FormScreen, Job, Model};
use crate::assignments::assignment;
use crate::assignments::assignment::form::dates;
use crate::quizzes::bank::SelectedQuestions;
use crate::quizzes::quiz::{Create, default_settings};
use crate::ui::course_fields;
use crate::ui::course_fields::{check_slug, zone_of};
use crate::ui::fields::{check_number, choice, chosen, number};

const MAIN_FIELDS: [&str; 6] = ["slug", "title", "items", "group", "due", "time"];

/// Opens the form for a quiz with the selected questions. If there are none, the quiz is built after it is created.
pub fn open(course: &str, selected: &SelectedQuestions, cx: &mut Cx<'_>) {
    if selected.borrow().is_empty() {
        cx.push(assignment::form::create_quiz(course, cx.model));
    } else {
        cx.push(form(course, selected, cx.model));
    }
}

fn form(course: &str, selected: &SelectedQuestions, model: &Model) -> FormScreen {
    let items: Vec<String> = selected.borrow().iter().map(u32::to_string).collect();
    let form = Form::with_more(
        [
            Field::text("slug", "Short name").required().hint("such as quiz1; it never changes").check(check_slug),
            Field::text("title", "Title").required(),
            Field::text("items", "Questions")
                .required()
                .value(&items.join(" "))
                .hint("their numbers in the bank, in this order"),
            course_fields::group_field("", model, course),
            Field::text("draw", "Pick at random").hint("questions per attempt; empty: all").check(check_number),
            Field::points("points", "Points each").hint("empty: as in the bank"),
            Field::text("time", "Time").hint("such as 45m; empty: no limit").check(|typed| parse_span(typed).map(drop)),
            Field::text("attempts", "Attempts").value("1").suggested().hint("empty: any number").check(check_number),
            Field::start_date("unlock", "Opens"),
            Field::date("due", "Due"),
            Field::date("lock", "Closes").hint("fri, Jan 19 5pm or +3d; empty: when the course ends"),
            choice("scores", "Scores", &RESULTS_WHEN, ResultsWhen::AfterAttempt),
            choice("answers", "Right answers", &RESULTS_WHEN, ResultsWhen::AfterClose).suggested(),
            // Shuffle by default, because authors often write the right answer first.
            Field::toggle("shuffle-options", "Shuffle options").value("true").suggested(),
            Field::toggle("shuffle-questions", "Shuffle questions"),
            Field::toggle("exam", "Exam"),
            Field::text("code", "Access code").hint("read out in the room; empty: none"),
            Field::toggle("published", "Published").hint("if yes, students see it as soon as you save"),
        ],
        &MAIN_FIELDS,
    );
    let (course, zone) = (course.to_owned(), zone_of(course, model));
    let selected = SelectedQuestions::clone(selected);
    let is_weighted = course_fields::is_weighted(model, &course);
    FormScreen::new("New quiz", "the new quiz", form, move |form| {
        let hw = AssignmentRef::new(&course, &form.text("slug"));
        let create = Create { hw, assignment: assignment_settings(form)?, quiz: quiz_settings(form)? };
        let next = if create.assignment.published { String::new() } else { format!(" Publish it with {PUBLISH_IN_ASSIGNMENTS} in the list of assignments.") };
        let is_uncounted = is_weighted && create.assignment.group.is_empty();
        let selected = SelectedQuestions::clone(&selected);
        Ok(Job::change(create, move |set, cx| {
            selected.borrow_mut().clear();
            let message = format!("Quiz created, for {}.{next}", lectern_frontend::text::with_points(set.points_possible));
            if is_uncounted {
                let why = "It does not count towards the course grade until you put it in a group.";
                return cx.toast(Tone::Bad, format!("{message} {why}"));
            }
            cx.toast(Tone::Good, message);
        }))
    })
    .zone(zone)
    .note(
        format!("During an exam nobody can post, practise or ask the tutor. Press {BUILD_IN_ASSIGNMENTS} on the quiz to change its other settings."),
    )
}

fn assignment_settings(form: &Form) -> Result<v1::AssignmentSettings, FieldError> {
    let [unlock_at_ms, due_at_ms, lock_at_ms] = dates(form)?;
    Ok(v1::AssignmentSettings {
        title: form.text("title"),
        unlock_at_ms,
        due_at_ms: if form.toggle("exam") { due_at_ms.or(lock_at_ms) } else { due_at_ms },
        lock_at_ms,
        allowed_attempts: number(form, "attempts"),
        published: form.toggle("published"),
        group: form.text("group"),
        ..default_settings()
    })
}

fn quiz_settings(form: &Form) -> Result<v1::QuizSettings, FieldError> {
    let items = question_numbers(form)?;
    let points = form.points("points").unwrap_or(0);
    let entries = match form.text("draw").parse() {
        Err(_) => items.into_iter().map(|item| v1::QuizEntry { item, pool: None, points }).collect(),
        Ok(_) if points == 0 => {
            let message = "Type how many points each gives. All drawn questions need the same points.".into();
            return Err(FieldError { field: "points", message });
        }
        Ok(draw) => {
            let pool = v1::ItemPool { draw, items, ..Default::default() };
            vec![v1::QuizEntry { item: 0, pool: Some(pool), points }]
        }
    };
    let time = match &*form.text("time") {
        "" => 0,
        typed => parse_span(typed).map_err(|message| FieldError { field: "time", message })?,
    };
    Ok(v1::QuizSettings {
        entries,
        time_limit_seconds: time,
        scores: chosen(form, "scores", &RESULTS_WHEN).into(),
        answers: chosen(form, "answers", &RESULTS_WHEN).into(),
        shuffle_options: form.toggle("shuffle-options"),
        shuffle_questions: form.toggle("shuffle-questions"),
        exam: form.toggle("exam"),
        access_code: form.text("code"),
        ..Default::default()
    })
}
