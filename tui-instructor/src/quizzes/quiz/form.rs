//! The forms for regrading a quiz question or a topic.

use lectern_frontend::features::quizzes::quiz::parse_answer;
use lectern_frontend::session::args::AssignmentRef;
use lectern_proto::v1::{self, ItemKind, RegradeRule};
use lectern_tui_kit::form_screen::FieldError;
use lectern_tui_kit::screen::Tone;
use lectern_tui_kit::text;
use lectern_tui_kit::widgets::form::{Field, Form};

use crate::app::{FormScreen, Job};
use crate::grading::score_notes::{self, WithNote};
use crate::ui::fields::{Choice, choice, chosen, reason};

/// The choices for how to regrade a question.
const RULES: [Choice<RegradeRule>; 5] = [
    ("also", "accept another answer", RegradeRule::AlsoRight),
    ("full", "give all students full points", RegradeRule::FullPoints),
    ("drop", "do not count it", RegradeRule::Drop),
    ("key", "use the corrected answer key", RegradeRule::NewKey),
    ("none", "score it as written", RegradeRule::None),
];

/// Builds the form for regrading a question in all attempts of a quiz.
pub fn regrade(hw: &AssignmentRef, item: &v1::ItemStatistics) -> FormScreen {
    let is_typed = item.options.is_empty();
    let hint = if is_typed { "an answer, as it is typed" } else { "numbers of options, such as 2 or 1,3" };
    let form = Form::new([
        choice("rule", "Scoring", &RULES, RegradeRule::AlsoRight),
        Field::text("right", "Also accept").hint(hint),
        reason().required(),
    ]);
    let title = format!("Question {}: {}", item.item, lectern_tui_kit::text::first_line(&item.prompt));
    let mut notes: Vec<String> =
        (1..).zip(&item.options).map(|(number, option)| format!("{number}  {option}")).collect();
    notes.push("This applies to all attempts, past and future.".into());
    let (hw, number, version) = (hw.clone(), item.item, item.version);
    FormScreen::new(title, "this", form, move |form| {
        let rule = chosen(form, "rule", &RULES);
        let mut regrade = v1::ItemRegrade { item: number, version, rule: rule.into(), ..Default::default() };
        if rule == RegradeRule::AlsoRight {
            let kind = if is_typed { ItemKind::ShortText } else { ItemKind::Choices };
            let right =
                parse_answer(kind, &form.text("right")).map_err(|message| FieldError { field: "right", message })?;
            (regrade.options, regrade.text) = (right.chosen, right.text);
        }
        Ok(regrade_job(&hw, super::regrade(&hw, regrade, form.text("reason"))))
    })
    .note(notes.join("\n"))
}

pub fn regrade_topic(hw: &AssignmentRef, topic: String) -> FormScreen {
    // Another answer can only be accepted for one question.
    let rules = &RULES[1..];
    let form = Form::new([choice("rule", "Scoring", rules, RegradeRule::NewKey), reason().required()]);
    let title = format!("All questions on {topic}");

    let hw = hw.clone();
    FormScreen::new(title, "this", form, move |form| {
        let regrade = v1::ItemRegrade { rule: chosen(form, "rule", &RULES).into(), ..Default::default() };
        let request = super::regrade(&hw, regrade, form.text("reason"));
        Ok(regrade_job(&hw, v1::RegradeItemRequest { topic: topic.clone(), ..request }))
    })
    .note("This applies to all of the quiz's questions on this topic, in all attempts.")
}

fn regrade_job(hw: &AssignmentRef, request: v1::RegradeItemRequest) -> Job {
    Job::change(WithNote { change: request, hw: hw.clone(), user: None }, |(done, note), cx| {
        let more = if done.more { ", and more are being scored" } else { "" };
        cx.toast(
            Tone::Good,
            score_notes::append(format!("{} changed{more}.", text::count(done.changed, "score")), note),
        );
    })
}
