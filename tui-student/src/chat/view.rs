//! Draws the chat: the student's level, the messages, what the next message is about, and the input.

use lectern_diagnosis::TestQuestion;
use lectern_frontend::features::messages::tutor::{HELD, answer_labels};
use lectern_frontend::features::quizzes::practice::level;
use lectern_proto::v1;
use lectern_proto::v1::ItemKind;
use lectern_tui_kit::action::Action;
use lectern_tui_kit::render_context::{Canvas, RenderContext, is_short};
use lectern_tui_kit::screen::Screen as _;
use lectern_tui_kit::text;
use lectern_tui_kit::widgets::markdown;
use lectern_tui_kit::widgets::scroll::MARKER_WIDTH;
use ratatui::layout::{Constraint, Layout, Rect};
use ratatui::text::{Line, Span};

use super::keys::{
    CHAT_CODE, CHAT_DEEPER, CHAT_HINT, CHAT_QUEUE, CHAT_QUIZ, CHAT_SCOPE, CHAT_SEND, CHAT_SETUP, CHAT_SIMPLER,
};
use super::{Chat, Dialogue};
use crate::app::model::{AssignmentRef, Model};

const WELCOME: &str = "Ask about the course, or about what is on the screen. For example:\n\n\
    - What is due this week?\n- Why do my tests fail?\n- What should I practise?";
const PRIVACY: &str = "The staff can read this chat. They are only notified if you ask for a person.";
const PROMPT: &str = "> ";
const MAX_INPUT_ROWS: u16 = 5;
const METER_WIDTH: u8 = 8;

pub(super) fn draw(chat: &Chat, model: &Model, area: Rect, canvas: &mut Canvas<'_>) {
    let ctx = canvas.ctx;
    let is_short = is_short(area);
    let area = if is_short { area } else { canvas.text_pane(area, "Tutor", true) };
    let level = if is_short { None } else { topic(chat, model).map(|topic| level_line(topic, ctx)) };

    let typed_rows: usize = chat
        .input
        .text()
        .split('\n')
        .map(|line| text::wrap(line, area.width.saturating_sub(3).into()).len().max(1))
        .sum();
    let input_rows = u16::try_from(typed_rows).unwrap_or(u16::MAX).min(MAX_INPUT_ROWS).min(area.height.div_ceil(4));

    let keys = key_hints(chat, model, canvas);
    let status = Line::from(Span::styled(status_text(chat), ctx.theme.info));
    let footer: Vec<_> = if is_short {
        ctx.facts(std::iter::once(status).chain(keys), area.width).into_iter().take(1).collect()
    } else {
        ctx.facts(keys, area.width).into_iter().chain([status]).collect()
    };

    let [header, body, hints, input] = Layout::vertical([
        Constraint::Length(level.is_some().into()),
        Constraint::Fill(1),
        Constraint::Length(u16::try_from(footer.len()).unwrap_or_default()),
        Constraint::Length(input_rows),
    ])
    .areas(area);
    canvas.lines(header, level);

    let width = if is_short { body.width.saturating_sub(MARKER_WIDTH) } else { body.width };
    let lines = if let Some(dialogue) = &chat.dialogue {
        transcript(chat, dialogue, Rect { width, ..body }, ctx)
    } else {
        let quiz = if chat.has_practice == Some(true) { "\n- Quiz me" } else { "" };
        markdown::generated(&format!("{WELCOME}{quiz}\n\n{PRIVACY}"), width, ctx)
    };
    chat.scroll.view(lines.len(), |at| lines[at].clone(), body, canvas);
    canvas.lines(hints, footer);

    let [prompt, input] = Layout::horizontal([Constraint::Length(2), Constraint::Fill(1)]).areas(input);
    canvas.line(prompt, Line::styled(PROMPT, ctx.theme.key));
    chat.input.view(input, canvas, true);
}

/// Returns the keys that respond to the last answer. They stay in view while a long answer scrolls.
fn key_hints(chat: &Chat, model: &Model, canvas: &Canvas<'_>) -> Vec<Line<'static>> {
    let ctx = canvas.ctx;
    let key = |action: &Action| canvas.key_in_text(&CHAT_SCOPE, action);

    let mut actions = vec![CHAT_SIMPLER, CHAT_DEEPER, CHAT_HINT, CHAT_QUIZ, CHAT_CODE, CHAT_QUEUE];
    let mut answers = chat.dialogue.iter().flat_map(Dialogue::messages).filter_map(|message| message.tutor.as_ref());
    if answers.all(|answer| answer.model.is_empty()) {
        actions.push(CHAT_SETUP);
    }
    actions.retain(|action| chat.disabled(action, model).is_none() && !key(action).is_empty());

    let hint = |action: &Action| {
        Line::from(vec![
            Span::styled(key(action), ctx.theme.key),
            Span::styled(format!(" {}", action.label), ctx.theme.dim),
        ])
    };
    actions.iter().map(hint).collect()
}

/// Returns the topic of the last answer, or else of the page or task beside the chat.
fn topic<'a>(chat: &'a Chat, model: &Model) -> Option<&'a v1::TopicMastery> {
    let subject = &chat.subject;
    let task =
        model.assignment(&AssignmentRef::new(&subject.course, &subject.assignment)).and_then(|it| it.settings.as_ref());
    let is_beside = |it: &&v1::TopicMastery| match &subject.reading {
        Some((title, _)) => title.to_lowercase().contains(&it.topic),
        None => task.is_some_and(|task| task.topics.contains(&it.topic)),
    };
    chat.continued().and_then(|it| it.topic.as_ref()).or_else(|| chat.levels.iter().find(is_beside))
}

fn level_line(topic: &v1::TopicMastery, ctx: &RenderContext) -> Line<'static> {
    let mut spans = vec![Span::styled(format!("{}: ", topic.topic), ctx.theme.title)];
    if let Some(percent) = topic.percent {
        spans.extend(ctx.meter(percent.into(), 100, METER_WIDTH, ctx.theme.accent));
        spans.push(Span::raw(format!(" {percent}% {}", level(topic))));
    } else {
        spans.push(Span::styled("practise to see your level", ctx.theme.dim));
    }
    Line::from(spans)
}

/// Says what Enter will do with the typed text.
fn status_text(chat: &Chat) -> String {
    if let Some(question) = chat.dialogue.as_ref().and_then(|it| it.quiz.open.as_ref()?.question.as_ref()) {
        let form = match question.kind() {
            ItemKind::Choices => "Type all correct numbers",
            ItemKind::Ordering => "Type numbers in order",
            _ if question.options.is_empty() => "Type your answer",
            _ => "Type its number",
        };
        return format!("{form}, or a question");
    }
    let subject = &chat.subject;
    let assignment = chat.continued().map_or(&subject.assignment, |it| &it.thread.assignment_slug);
    let about = match (&subject.failed_test, &subject.reading) {
        (Some(failed), _) => format!("the test \"{}\"", failed.test.name),
        (_, Some((title, open))) if open.page > 0 => format!("page {} of {title}", open.page),
        (_, Some((title, _))) => title.clone(),
        _ if assignment.is_empty() => subject.course.clone(),
        _ => format!("{}/{assignment}", subject.course),
    };
    match chat.continued() {
        _ if chat.sending.is_under_way() => "Sending".into(),
        _ if about.is_empty() => "Join a course first".into(),
        Some(dialogue) if dialogue.is_with_staff() => "Your messages go to the staff".into(),
        None if chat.dialogue.is_some() => format!("New chat about {about}"),
        _ => format!("About {about}"),
    }
}

fn transcript(chat: &Chat, dialogue: &Dialogue, area: Rect, ctx: &RenderContext) -> Vec<Line<'static>> {
    let width = area.width;
    let theme = ctx.theme;
    let mut lines = Vec::new();
    let mut last_question = 0;
    for message in dialogue.messages() {
        lines.push(Line::default());
        if message.tutor.is_none() && !message.from_staff {
            last_question = lines.len();
            let words = TestQuestion::parse(&message.body).map_or_else(|| message.body.clone(), |test| test.words);
            // Later lines are indented like the first, so that pasted code stays aligned.
            let words = words.trim_end().replace('\n', "\n  ");
            for line in text::clean_body(&format!("{PROMPT}{words}")).lines() {
                lines.extend(text::wrapped(line, width, theme.accent));
            }
            // A long question must not push its answer out of view.
            last_question = last_question.max(lines.len().saturating_sub((area.height / 3).into()));
            continue;
        }
        let name = message.author.as_ref().filter(|_| message.tutor.is_none()).map_or("Tutor", |author| &author.name);
        let mut labels = answer_labels(message);
        labels.retain(|label| label != "a full explanation");
        let labels: String = labels.iter().flat_map(|label| [" ", ctx.glyphs.separator, " ", label.as_str()]).collect();
        lines.push(Line::from(vec![Span::styled(name.to_owned(), theme.title), Span::styled(labels, theme.dim)]));
        let notes = dialogue.quiz.notes.iter().filter(|note| note.after_message == message.number);
        let notes: Vec<_> =
            notes.map(|note| markdown::question(note.backticks, &note.text, width.into(), theme.text, ctx)).collect();
        lines.extend(match message.held {
            true => markdown::generated(HELD, width, ctx),
            false if !notes.is_empty() => notes.join(&Line::default()),
            false if message.tutor.is_some() => markdown::generated(message.body.trim_end(), width, ctx),
            false => markdown::message(&message.body, width, ctx),
        });
    }
    if dialogue.messages().last().is_some_and(|last| last.tutor.is_none()) && !dialogue.is_with_staff() {
        lines.extend(dialogue.answer.lines(&format!("Press {CHAT_SEND} to ask again, or ask a person."), width, ctx));
    }
    if let Some(failure) = dialogue.conversation.remote().failure() {
        lines.extend(text::wrapped(&failure.sentence(), width, theme.bad));
    }
    lines.push(Line::default());
    if dialogue.shows_start.take() && chat.scroll.is_at_end() {
        chat.scroll.scroll_to(last_question);
    }
    lines
}
