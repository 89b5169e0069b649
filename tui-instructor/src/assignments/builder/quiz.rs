//! The forms for a quiz's rules and for its list of questions.

use lectern_course::questions::{format_span, parse_span};
use lectern_frontend::session::args::AssignmentRef;
use lectern_frontend::text::format::points;
use lectern_proto::v1::{self, KeepScore, ResultsWhen};
use lectern_tui_kit::form_screen::FieldError;
use lectern_tui_kit::screen::Tone;
use lectern_tui_kit::widgets::form::{Field, Form};

use super::{AddQuestion, SaveQuestion};
use crate::app::{FormScreen, Job};
use crate::assignments::assignment::batch::save_in_steps;
use crate::assignments::blueprint::Blueprint;
use crate::grading::score_notes;
use crate::quizzes::bank::Update;
use crate::quizzes::bank::form::{blank, question};
use crate::quizzes::quiz::exam::SaveRules;
use crate::ui::fields::{Choice, check_number, choice, chosen, number, split_names, toggle};

/// The choices for when students see their scores or the right answers.
pub(super) const RESULTS_WHEN: [Choice<ResultsWhen>; 3] = [
    ("attempt", "after each attempt", ResultsWhen::AfterAttempt),
    ("close", "when it closes", ResultsWhen::AfterClose),
    ("never", "never", ResultsWhen::Never),
];

const KEEP: [Choice<KeepScore>; 3] = [
    ("highest", "highest", KeepScore::Highest),
    ("latest", "latest", KeepScore::Latest),
    ("average", "average", KeepScore::Average),
];

/// Builds the form for the time limit, the shuffling and what students see afterwards.
pub fn rules(blueprint: &Blueprint) -> FormScreen {
    let before = blueprint.quiz_settings();
    let limit = (before.time_limit_seconds > 0).then(|| format_span(before.time_limit_seconds));
    let when = |when| if when == ResultsWhen::Unspecified { ResultsWhen::Never } else { when };
    let form = Form::new([
        Field::text("time", "Time limit")
            .value(&limit.unwrap_or_default())
            .hint("such as 45m; empty: no limit")
            .check(|typed| parse_span(typed).map(drop)),
        choice("scores", "Scores", &RESULTS_WHEN, when(before.scores())),
        choice("answers", "Right answers", &RESULTS_WHEN, when(before.answers())),
        choice("keep", "Attempt that counts", &KEEP, before.keep()),
        toggle("options", "Shuffle options", before.shuffle_options),
        toggle("questions", "Shuffle questions", before.shuffle_questions),
        toggle("exam", "Exam", before.exam).hint("students cannot post, practise or ask the tutor meanwhile"),
        Field::text("code", "Access code").value(&before.access_code).hint("read out in the room; empty: none"),
    ]);
    let was_exam = before.exam;
    let blueprint = blueprint.clone();
    FormScreen::new("Rules of the quiz", "the changed rules", form, move |form| {
        let request = blueprint.change_quiz(|settings| {
            settings.time_limit_seconds = parse_span(&form.text("time")).unwrap_or(0);
            settings.set_scores(chosen(form, "scores", &RESULTS_WHEN));
            settings.set_answers(chosen(form, "answers", &RESULTS_WHEN));
            settings.set_keep(chosen(form, "keep", &KEEP));
            settings.shuffle_options = form.toggle("options");
            settings.shuffle_questions = form.toggle("questions");
            settings.exam = form.toggle("exam");
            settings.access_code = form.text("code");
        });
        Ok(Job::change(SaveRules { request, was_exam }, |(_, note), cx| {
            cx.toast(Tone::Good, score_notes::append("Rules saved.".into(), note));
        }))
    })
}

/// Builds the form for the random questions at `index`, or for new ones.
pub fn pool(blueprint: &Blueprint, index: Option<usize>) -> FormScreen {
    let entry = index.map(|at| &blueprint.entries()[at]);
    let pool = entry.and_then(|entry| entry.pool.clone()).unwrap_or_default();
    let difficulties = [("0", "any")].into_iter().chain(["1", "2", "3", "4", "5"].map(|it| (it, it)));
    let form = Form::new([
        Field::text("draw", "How many").required().value(&pool.draw.max(1).to_string()).check(check_number),
        Field::points("points", "Points each")
            .required()
            .value(&points(entry.map_or(lectern_proto::POINT, |entry| entry.points))),
        Field::text("topic", "Topic").value(&pool.topic).hint("empty: any"),
        Field::choice("difficulty", "Difficulty", difficulties).value(&pool.difficulty.to_string()),
        Field::text("items", "Only from")
            .value(&pool.items.iter().map(u32::to_string).collect::<Vec<_>>().join(" "))
            .hint("numbers in the question bank; empty: all"),
    ]);
    let blueprint = blueprint.clone();
    FormScreen::new("Random questions", "this", form, move |form| {
        let pool = v1::ItemPool {
            draw: number(form, "draw"),
            topic: form.text("topic"),
            difficulty: number(form, "difficulty"),
            items: question_numbers(form)?,
        };
        let entry = v1::QuizEntry { item: 0, pool: Some(pool), points: form.points("points").unwrap_or(0) };
        let change = blueprint.change_quiz(|settings| match index {
            Some(at) => settings.entries[at] = entry,
            None => settings.entries.push(entry),
        });
        Ok(Job::save(change).saying("Saved."))
    })
    .note("Each attempt draws its own questions from the question bank.")
}

/// Reads the numbers in the field `items`.
pub(super) fn question_numbers(form: &Form) -> Result<Vec<u32>, FieldError> {
    let numbers = split_names(&form.text("items")).iter().map(|item| item.parse()).collect::<Result<_, _>>();
    numbers.map_err(|_| FieldError { field: "items", message: "Type numbers, such as 3 1 7.".into() })
}

/// Builds the form that writes a question and adds it to the quiz.
pub fn new_question(hw: AssignmentRef) -> FormScreen {
    question(blank(), move |content| save_in_steps(AddQuestion { hw: hw.clone(), content }, "Question added.".into()))
}

/// Builds the form for the question at `index`. Its points belong to this quiz, and the rest to the question bank.
pub fn edit_question(blueprint: &Blueprint, index: usize) -> Option<FormScreen> {
    let entry = blueprint.entries()[index].clone();
    let item = blueprint.item(entry.item)?.clone();
    let stored = item.content.clone()?;
    let blueprint = blueprint.clone();
    let form = question(v1::ItemContent { points: entry.points, ..stored.clone() }, move |content| {
        let points = content.points;
        // In a quiz, 0 points mean "as in the bank", so only the bank can hold a 0.
        let content = v1::ItemContent { points: if points == 0 { 0 } else { stored.points }, ..content };
        let text = (content != stored).then(|| Update::new(&blueprint.hw().course, &item, content));
        let worth =
            (points != entry.points).then(|| blueprint.change_quiz(|settings| settings.entries[index].points = points));
        save_in_steps(SaveQuestion { content: text, points: worth }, "Question saved.".into())
    });
    Some(form.note("Other quizzes with this question change too, but keep their points."))
}
