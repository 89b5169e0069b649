//! Forms for creating a quiz from the question bank and for regrading a quiz question.

use std::cell::{Cell, RefCell};
use std::rc::Rc;

use lectern_cli::quizzes::quiz::parse_answer;
use lectern_items::parse_span;
use lectern_proto::v1::{self, ItemKind, RegradeRule, ResultsWhen};
use lectern_tui_kit::screen::Tone;
use lectern_tui_kit::text;
use lectern_tui_kit::widgets::form::{Field, Form};

use crate::app::effects::{Change, Made};
use crate::app::model::{AssignmentRef, Model};
use crate::assignments::assignment;
use crate::assignments::assignment::form::dates;
use crate::courses::course::form::{check_slug, zone_of};
use crate::legacy::form::{FieldError, FormScreen};
use crate::quizzes::quiz::command;
use crate::ui::fields::{Choice, check_number, choice, chosen, number, reason, split_names};

/// The numbers of the questions selected in the question bank, in order of selection.
pub type SelectedQuestions = Rc<RefCell<Vec<u32>>>;

/// The choices for when students see their scores or the right answers.
pub const RESULTS_WHEN: [Choice<ResultsWhen>; 3] = [
    ("attempt", "after each attempt", ResultsWhen::AfterAttempt),
    ("close", "when it closes", ResultsWhen::AfterClose),
    ("never", "never", ResultsWhen::Never),
];

/// Builds the form for creating a quiz, prefilled with the selected questions.
pub fn create(course: &str, selected: &SelectedQuestions, model: &Model) -> FormScreen {
    let items: Vec<String> = selected.borrow().iter().map(u32::to_string).collect();
    let form = Form::new([
        Field::text("slug", "Short name").required().hint("such as quiz1; it never changes").check(check_slug),
        Field::text("title", "Title").required(),
        Field::list("items", "Questions")
            .required()
            .value(&items.join(" "))
            .hint("their numbers in the bank, in this order"),
        assignment::form::group_field("", model, course),
        Field::text("draw", "Pick at random").hint("questions per attempt; empty: all").check(check_number),
        Field::points("points", "Points each").hint("empty: as in the bank"),
        Field::text("time", "Time").hint("such as 45m; empty: no limit").check(|typed| parse_span(typed).map(drop)),
        Field::text("attempts", "Attempts").value("1").hint("empty: any number").check(check_number),
        Field::start_date("unlock", "Opens"),
        Field::date("due", "Due"),
        Field::date("lock", "Closes").hint("fri, Jan 19 5pm or +3d; empty: when the course ends"),
        choice("scores", "Scores", &RESULTS_WHEN, ResultsWhen::AfterAttempt),
        choice("answers", "Right answers", &RESULTS_WHEN, ResultsWhen::AfterClose),
        // Shuffle by default, because authors often write the right answer first.
        Field::toggle("shuffle-options", "Shuffle options").value("true"),
        Field::toggle("shuffle-questions", "Shuffle questions"),
        Field::toggle("exam", "Exam"),
        Field::text("code", "Access code").hint("read out in the room; empty: none"),
        Field::toggle("published", "Published").value("true"),
    ]);
    let (course, zone) = (course.to_owned(), zone_of(course, model));
    let selected = SelectedQuestions::clone(selected);
    let is_weighted = assignment::form::is_weighted(model, &course);
    let is_uncounted = Rc::new(Cell::new(false));
    let uncounted_flag = Rc::clone(&is_uncounted);
    FormScreen::new("New quiz", "the new quiz", form, move |form| {
        let hw = AssignmentRef { course: course.clone(), assignment: form.text("slug") };
        uncounted_flag.set(is_weighted && form.choice("group").is_empty());
        Ok(Change::CreateQuiz { hw, settings: assignment_settings(form)?, asked: quiz_settings(form)? }.into())
    })
    .zone(zone)
    .note(
        "During an exam nobody can post, practise or ask the tutor. Press B on the quiz to change its other settings.",
    )
    .on_success(move |made, cx| {
        if let Made::SetQuiz(set) = made {
            selected.borrow_mut().clear();
            let message = format!("Quiz created, for {}.", lectern_text::with_points(set.points_possible));
            if is_uncounted.get() {
                let why = "It does not count towards the course grade until you put it in a group.";
                return cx.toast(Tone::Bad, format!("{message} {why}"));
            }
            cx.toast(Tone::Good, message);
        }
    })
}

fn assignment_settings(form: &Form) -> Result<v1::AssignmentSettings, FieldError> {
    let [unlock_at_ms, due_at_ms, lock_at_ms] = dates(form)?;
    Ok(v1::AssignmentSettings {
        title: form.text("title"),
        unlock_at_ms,
        due_at_ms,
        lock_at_ms,
        allowed_attempts: number(form, "attempts"),
        published: form.toggle("published"),
        group: form.choice("group").to_owned(),
        ..command::default_settings()
    })
}

fn quiz_settings(form: &Form) -> Result<v1::QuizSettings, FieldError> {
    let refusal = |field, why: &str| FieldError { field, message: why.into() };
    let items = split_names(&form.text("items")).iter().map(|item| item.parse()).collect::<Result<Vec<u32>, _>>();
    let items = items.map_err(|_| refusal("items", "Type numbers, such as 3 1 7."))?;
    let points = form.points("points").unwrap_or(0);
    let entries = match form.text("draw").parse() {
        Err(_) => items.into_iter().map(|item| v1::QuizEntry { item, pool: None, points }).collect(),
        Ok(_) if points == 0 => {
            return Err(refusal(
                "points",
                "Type how many points each gives. All drawn questions need the same points.",
            ));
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
    let title = format!("Question {}: {}", item.item, item.prompt.lines().next().unwrap_or_default());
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
        let request = v1::RegradeItemRequest {
            course: hw.course.clone(),
            assignment: hw.assignment.clone(),
            regrade: Some(regrade),
            reason: form.text("reason"),
            lower: false,
        };
        Ok(Change::RegradeItem(request).into())
    })
    .note(notes.join("\n"))
    .on_success(|made, cx| {
        if let Made::RegradeItem(done) = made {
            let more = if done.more { ", and more are being scored" } else { "" };
            cx.toast(Tone::Good, format!("{} changed{more}.", text::count(done.changed, "score")));
        }
    })
}
