//! The forms for writing and for importing questions. A question's form shows only the fields of the chosen kind.

use lectern_frontend::text::format::{parse_signed_points, points};
use lectern_grading::decimal::Decimal;
use lectern_proto::POINT;
use lectern_proto::v1::{self, ItemContent, ItemKind};
use lectern_tui_kit::form_screen::FieldError;
use lectern_tui_kit::quiz::question_view::QuestionView;
use lectern_tui_kit::render_context::RenderContext;
use lectern_tui_kit::screen::Tone;
use lectern_tui_kit::widgets::form::{Field, Form};
use ratatui::text::Line;

use super::import::PreviewImport;
use super::{Shelf, Update};
use crate::app::{FormScreen, Job};
use crate::ui;
use crate::ui::fields::{Choice, choice, chosen, number, split_commas, toggle};
use crate::ui::import::{PREVIEW_NOTE, one_path};
use crate::ui::slots::{Slots, in_list, text_field};

const KINDS: [Choice<ItemKind>; 6] = [
    ("choice", "choose one", ItemKind::Choice),
    ("choices", "choose several", ItemKind::Choices),
    ("numeric", "number", ItemKind::Numeric),
    ("text", "short text", ItemKind::ShortText),
    ("ordering", "put in order", ItemKind::Ordering),
    ("essay", "essay", ItemKind::Essay),
];

const POOLS: [Choice<v1::ItemPools>; 3] = [
    ("all", "all that match", v1::ItemPools::Unspecified),
    ("without-topic", "those without a topic", v1::ItemPools::WithoutTopic),
    ("none", "none", v1::ItemPools::None),
];

/// Returns the content that a new question starts with.
pub fn blank() -> ItemContent {
    ItemContent { points: POINT, difficulty: 1, ..Default::default() }
}

/// Builds the form for a question. `save` turns the edited question into a job.
pub fn question(before: ItemContent, save: impl Fn(ItemContent) -> Job + 'static) -> FormScreen {
    let title = if before.prompt.is_empty() { "New question" } else { "Question" };
    let shown = before.clone();
    FormScreen::new(title, "the question", fields(&before), move |form| {
        let content = read(form, &before);
        check(&content)?;
        Ok(save(content))
    })
    .preview(move |form, width, ctx| preview(&read(form, &shown), width, ctx))
}

pub fn add(course: &str) -> FormScreen {
    let course = course.to_owned();
    question(blank(), move |content| add_job(&course, vec![content]))
}

/// Builds the form for a question on a shelf of the bank.
pub fn edit(course: &str, item: v1::Item, shelf: Shelf) -> FormScreen {
    let number = item.number;
    let target = course.to_owned();
    let course = course.to_owned();
    question(item.content.clone().unwrap_or_else(blank), move |content| update_job(&target, &item, content))
        .on_conflict(shelf.questions(&course), move |items, _, _| {
            Some(edit(&course, items.into_iter().find(|item| item.number == number)?, shelf))
        })
}

pub(super) fn add_job(course: &str, items: Vec<ItemContent>) -> Job {
    Job::change(super::add(course, items), |added, cx| {
        let message = match added.count {
            1 => format!("Question {} added.", added.first_number),
            count => format!("Added {count} questions, starting at number {}.", added.first_number),
        };
        cx.toast(Tone::Good, message);
    })
}

pub(super) fn update_job(course: &str, item: &v1::Item, content: ItemContent) -> Job {
    Job::change(Update::new(course, item, content), |saved, cx| {
        let attempts = match saved.old_key_quizzes.join(", ") {
            quizzes if quizzes.is_empty() => "Earlier attempts keep their version".into(),
            quizzes if saved.is_regraded => format!("Regraded {quizzes}"),
            quizzes => saved.assistant_note.unwrap_or_else(|| format!("Not regraded: {quizzes}")),
        };
        cx.toast(Tone::Good, format!("Saved as version {}. {attempts}.", saved.version));
    })
}

/// Builds the form for importing questions from a QTI or GIFT file into the question bank.
pub fn import(course: &str) -> FormScreen {
    let form = Form::new([
        Field::paths("file", "Questions").required().hint("QTI 1.2 as Canvas exports it (.zip), or Moodle's GIFT"),
        Field::text("topics", "Topics").hint("of all of them, such as: loops, recursion"),
        Field::choice("difficulty", "Difficulty", ["1", "2", "3", "4", "5"].map(|level| (level, level))),
    ]);
    let course = course.to_owned();
    FormScreen::new(format!("Import questions into the question bank of {course}"), "this", form, move |form| {
        Ok(ui::import::preview(PreviewImport {
            course: course.clone(),
            file: one_path(form, "file")?,
            topics: split_commas(&form.text("topics")),
            difficulty: form.choice("difficulty").parse().unwrap_or(1),
        }))
    })
    .file_fields(&["file"])
    .note(PREVIEW_NOTE)
}

/// Renders a question as students see it, with its options in the author's order.
pub fn preview(content: &v1::ItemContent, width: u16, ctx: &RenderContext) -> Vec<Line<'static>> {
    let options = content.options.iter().map(|option| option.text.clone()).collect();
    let question = v1::Question {
        kind: content.kind,
        prompt: content.prompt.clone(),
        options,
        points: content.points,
        case_sensitive: content.case_sensitive,
        ..Default::default()
    };
    QuestionView { cursor: usize::MAX, ..QuestionView::in_quiz(&question, 1) }.preview(width.max(1), ctx)
}

fn kind(form: &Form) -> ItemKind {
    chosen(form, "kind", &KINDS)
}

fn is_choice(form: &Form) -> bool {
    matches!(kind(form), ItemKind::Choice | ItemKind::Choices)
}

fn has_options(form: &Form) -> bool {
    is_choice(form) || kind(form) == ItemKind::Ordering
}

fn has_parts(form: &Form) -> bool {
    matches!(kind(form), ItemKind::Choices | ItemKind::Ordering)
}

fn is_scored(form: &Form) -> bool {
    kind(form) != ItemKind::Essay
}

/// Returns the rows of the options, the right numbers and the accepted texts.
fn slots(before: &ItemContent) -> [Slots; 3] {
    [
        Slots::new("option", before.options.len()),
        Slots::new("number", before.numbers.len()),
        Slots::new("text", before.accepted.len()),
    ]
}

fn fields(before: &ItemContent) -> Form {
    let mut main = vec![
        Field::body("prompt", "Question").required().rows(4).value(&before.prompt),
        choice("kind", "Kind", &KINDS, before.kind()).hint("press left or right for other kinds"),
    ];
    let mut more = vec![
        Field::text("topics", "Topics").value(&before.topics.join(", ")).hint("such as: loops, lists"),
        Field::choice("difficulty", "Difficulty", ["1", "2", "3", "4", "5"].map(|it| (it, it)))
            .value(&before.difficulty.to_string()),
        toggle("wildcards", "* matches any text", before.wildcards).shown_if(|form| kind(form) == ItemKind::ShortText),
        toggle("case", "Case-sensitive", before.case_sensitive).shown_if(|form| kind(form) == ItemKind::ShortText),
        toggle("spaces", "Ignore spaces", before.ignore_spaces).shown_if(|form| kind(form) == ItemKind::ShortText),
        choice("pools", "Quiz pools", &POOLS, before.pools()),
        text_field("feedback", "Feedback", &before.feedback),
        text_field("right", "  if right", &before.right_feedback).continuing().shown_if(is_scored),
        text_field("wrong", "  if wrong", &before.wrong_feedback).continuing().shown_if(is_scored),
    ];
    add_options(before, &mut main, &mut more);
    add_typed_answers(before, &mut main);
    main.extend([
        Field::points("points", "Points").required().hint("").value(&points(before.points)),
        toggle("partial", "Partial credit", before.partial_credit).shown_if(has_parts),
    ]);
    Form::folded(main, more)
}

fn add_options(before: &ItemContent, main: &mut Vec<Field>, more: &mut Vec<Field>) {
    let [options, ..] = slots(before);
    for row in options.rows() {
        let option = before.options.get(row).cloned().unwrap_or_default();
        let label = format!("Option {}", row + 1);
        let can_be_chosen = move |form: &Form| is_choice(form) && options.is_filled(form, row);
        let hint = if row == 0 { "list the options in the right order" } else { "" };
        let weight = if option.weight == 0 { String::new() } else { points(option.weight) };
        main.extend([
            in_list(row, text_field(options.field(row, ""), &label, &option.text))
                .hint(hint)
                .hinted_if(|form| kind(form) == ItemKind::Ordering)
                .shown_if(move |form| has_options(form) && options.is_shown(form, row)),
            Field::toggle(options.field(row, "right"), "  is right")
                .continuing()
                .hint(if row == 0 { "press space to change" } else { "" })
                .value(&option.right.to_string())
                .shown_if(can_be_chosen),
        ]);
        more.extend([
            text_field(options.field(row, "feedback"), format!("{label} feedback"), &option.feedback)
                .shown_if(move |form| has_options(form) && options.is_filled(form, row)),
            Field::text(options.field(row, "weight"), "  earns (%)")
                .continuing()
                .value(&weight)
                .check(|typed| parse_signed_points(typed).map(drop))
                .shown_if(can_be_chosen),
        ]);
    }
}

fn add_typed_answers(before: &ItemContent, main: &mut Vec<Field>) {
    let [_, numbers, texts] = slots(before);
    let label = |row| if row == 0 { "Right answer" } else { "Also right" };
    let is_number =
        |typed: &str| Decimal::parse(typed).map(drop).ok_or_else(|| "Type a number, such as 3.14.".to_owned());
    for row in numbers.rows() {
        let number = before.numbers.get(row).cloned().unwrap_or_default();
        main.extend([
            in_list(row, Field::text(numbers.field(row, ""), label(row)))
                .value(&number.value)
                .check(is_number)
                .shown_if(move |form| kind(form) == ItemKind::Numeric && numbers.is_shown(form, row)),
            Field::text(numbers.field(row, "tolerance"), "  tolerance")
                .continuing()
                .value(&number.tolerance)
                .hint("empty: exactly")
                .check(is_number)
                .shown_if(move |form| kind(form) == ItemKind::Numeric && numbers.is_filled(form, row)),
        ]);
    }
    main.extend(texts.rows().map(|row| {
        in_list(row, Field::text(texts.field(row, ""), label(row)))
            .value(before.accepted.get(row).map_or("", String::as_str))
            .shown_if(move |form| kind(form) == ItemKind::ShortText && texts.is_shown(form, row))
    }));
}

/// Reads the question, without the fields of other kinds.
fn read(form: &Form, before: &ItemContent) -> ItemContent {
    let [options, numbers, texts] = slots(before);
    let kind = kind(form);
    let option = |row| v1::ItemOption {
        text: options.text(form, row, ""),
        right: is_choice(form) && form.toggle(&options.field(row, "right")),
        feedback: options.text(form, row, "feedback"),
        weight: parse_signed_points(&options.text(form, row, "weight")).ok().filter(|_| is_choice(form)).unwrap_or(0),
    };
    let answer =
        |row| v1::NumericAnswer { value: numbers.text(form, row, ""), tolerance: numbers.text(form, row, "tolerance") };
    let if_scored = |name| if is_scored(form) { form.text(name) } else { String::new() };
    ItemContent {
        kind: kind.into(),
        prompt: form.text("prompt"),
        options: options.filled(form).filter(|_| has_options(form)).map(option).collect(),
        numbers: numbers.filled(form).filter(|_| kind == ItemKind::Numeric).map(answer).collect(),
        accepted: texts
            .filled(form)
            .filter(|_| kind == ItemKind::ShortText)
            .map(|row| texts.text(form, row, ""))
            .collect(),
        topics: if form.is_edited("topics") { split_commas(&form.text("topics")) } else { before.topics.clone() },
        difficulty: number(form, "difficulty"),
        points: form.points("points").unwrap_or(0),
        feedback: form.text("feedback"),
        partial_credit: has_parts(form) && form.toggle("partial"),
        right_feedback: if_scored("right"),
        wrong_feedback: if_scored("wrong"),
        wildcards: kind == ItemKind::ShortText && form.toggle("wildcards"),
        case_sensitive: kind == ItemKind::ShortText && form.toggle("case"),
        ignore_spaces: kind == ItemKind::ShortText && form.toggle("spaces"),
        pools: chosen(form, "pools", &POOLS).into(),
        source: before.source.clone(),
        variant_of: before.variant_of,
    }
}

/// Points to the field of a missing answer. The server checks the rest.
fn check(content: &ItemContent) -> Result<(), FieldError> {
    let (field, message) = match content.kind() {
        ItemKind::Choice | ItemKind::Choices | ItemKind::Ordering if content.options.len() < 2 => {
            ("option-0", "Write at least two options.")
        }
        ItemKind::Choice | ItemKind::Choices if content.options.iter().all(|option| !option.right) => {
            ("option-0", "No option is right yet. Press space on \"is right\".")
        }
        ItemKind::Numeric if content.numbers.is_empty() => ("number-0", "Type the right answer."),
        ItemKind::ShortText if content.accepted.is_empty() => ("text-0", "Type the right answer."),
        _ => return Ok(()),
    };
    Err(FieldError { field, message: message.into() })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn untouched_form_keeps_every_kind_of_question() {
        let mut items = lectern_course::questions::read_items(include_str!("example.toml")).unwrap();
        let mut several = ItemContent {
            kind: ItemKind::Choices.into(),
            partial_credit: true,
            topics: vec!["a, b".into()],
            ..items[0].clone()
        };
        several.options[1].weight = -250_000;
        several.options[1].text = "```\nif x:\n\ty()\n```".into();
        let mut order =
            ItemContent { kind: ItemKind::Ordering.into(), wrong_feedback: "No.\nAgain.".into(), ..items[0].clone() };
        order.options[0].right = false;
        let exact = ItemContent {
            case_sensitive: true,
            ignore_spaces: true,
            pools: v1::ItemPools::None.into(),
            source: Some(Box::default()),
            ..items[2].clone()
        };
        items.extend([several, order, exact]);
        for item in items {
            assert_eq!(read(&fields(&item), &item), item);
        }
    }
}
