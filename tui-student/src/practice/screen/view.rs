//! Lays out the practice screen: the round's progress, the question, and the cards beside or below it.

use lectern_frontend::features::quizzes::rounds::{describe_place, topic_name};
use lectern_proto::v1;
use lectern_tui_kit::quiz::backticks::backticks_of;
use lectern_tui_kit::quiz::question_view::{QuestionView, instruction_for};
use lectern_tui_kit::render_context::{Canvas, RenderContext, is_short};
use lectern_tui_kit::widgets::scroll::Scroll;
use lectern_tui_kit::{placeholders, text};
use ratatui::layout::Rect;
use ratatui::text::{Line, Span};

use super::ask::PracticeScreen;
use super::cards::{Card, Cards};
use super::progress;
use crate::ui::header;

/// From this width, the cards go beside the question.
const WIDE: u16 = 96;
/// A pane's border takes this many rows. With its padding, it takes twice as many columns.
const BORDER: u16 = 2;
/// A lower pane loses its border.
const MIN_PANE_HEIGHT: u16 = 4;
/// Panes side by side are at least this high, so that most questions and results don't move what is below them.
const STEADY_HEIGHT: u16 = 14;

pub(super) fn view(screen: &PracticeScreen, area: Rect, canvas: &mut Canvas<'_>) {
    let Some(asked) = &screen.current else {
        let message = match &screen.failure {
            Some(failure) => format!("Could not load a question: {}", placeholders::failure_message(failure)),
            None => "Loading a question …".into(),
        };
        return canvas.lines(area, text::wrapped(&message, area.width, canvas.ctx.theme.dim));
    };

    let has_gaps = !is_short(area);
    let below = header::draw(header_lines(screen, asked, area.width, canvas.ctx), area, canvas);
    let rest = match screen.round().zip(screen.shown_summary()) {
        Some((round, summary)) => view_summary(screen, round, summary, Columns::new(below, has_gaps), canvas),
        None => view_turn(screen, asked, Columns::new(below, has_gaps), canvas),
    };

    if let Some(round) = screen.round()
        && rest.height >= MIN_PANE_HEIGHT
        && screen.topics.len() > 1
    {
        let cards = Cards { width: text_width(rest), has_gaps, ctx: canvas.ctx };
        let card = cards.topics(&screen.topics, round, (rest.height - BORDER).into());
        view_card(&card, &Scroll::default(), Rect { height: pane_height(card.lines.len()), ..rest }, false, canvas);
    }
}

/// Returns the topic and the round's progress, with the level at the right edge if it fits.
fn header_lines(
    screen: &PracticeScreen,
    asked: &v1::PracticeQuestion,
    width: u16,
    ctx: &RenderContext,
) -> Vec<Line<'static>> {
    let Some(round) = screen.round() else {
        let (right, all) = screen.tally;
        let topics = (!asked.topics.is_empty()).then(|| asked.topics.join(", "));
        let facts = topics.into_iter().chain((all > 0).then(|| format!("{right} of {all} right")));
        return ctx.facts(facts.map(|fact| Span::styled(fact, ctx.theme.title)), width);
    };

    let name = topic_name(&round.topic);
    let mut facts = vec![
        Line::from(Span::styled(if round.review { format!("Review of {name}") } else { name }, ctx.theme.title)),
        progress::marks(round, screen.feedback.is_none(), ctx),
    ];
    if screen.shown_summary().is_none() {
        facts.extend(asked.round.as_deref().map(|round| Line::raw(describe_place(round))));
    }
    let mut lines = ctx.facts(facts, width);

    if let Some(mastery) = round.mastery.as_ref().filter(|mastery| !mastery.topic.is_empty()) {
        let level = progress::level(mastery, ctx);
        match lines.last_mut() {
            Some(line) if line.width() + level.width() < width.into() => {
                line.spans.push(Span::raw(" ".repeat(usize::from(width) - line.width() - level.width())));
                line.spans.extend(level.spans);
            }
            _ => lines.push(level),
        }
    }
    lines
}

/// Places a main pane and a side pane: beside each other if the screen is wide, otherwise one above the other.
#[derive(Clone, Copy)]
struct Columns {
    area: Rect,
    has_gaps: bool,
    main: Rect,
    side: Rect,
}

impl Columns {
    fn new(area: Rect, has_gaps: bool) -> Self {
        if area.width < WIDE {
            return Self { area, has_gaps, main: area, side: area };
        }
        let main = Rect { width: area.width / 2, ..area };
        Self { area, has_gaps, main, side: Rect { x: main.right(), width: area.width - main.width, ..area } }
    }

    fn is_wide(self) -> bool {
        self.area.width >= WIDE
    }

    fn cards(self, pane: Rect, ctx: &RenderContext) -> Cards<'_> {
        Cards { width: text_width(pane), has_gaps: self.has_gaps, ctx }
    }

    /// Gives the panes their heights, and returns them with the area that is left. If there is too little room for
    /// both, `side_needs` rows of the side pane are kept, up to half of the area.
    fn fit(self, main_wants: u16, side_wants: u16, side_needs: u16) -> [Rect; 3] {
        let all = self.area.height;
        let (main, side) = if self.is_wide() {
            let height = main_wants.max(side_wants).max(STEADY_HEIGHT).min(all);
            (Rect { height, ..self.main }, Rect { height, ..self.side })
        } else {
            let main = Rect { height: main_wants.min(all - side_needs.min(all / 2)), ..self.area };
            (main, Rect { y: main.bottom(), height: side_wants.min(all - main.height), ..self.area })
        };
        [main, side, Rect { y: side.bottom(), height: self.area.bottom() - side.bottom(), ..self.area }]
    }
}

fn text_width(pane: Rect) -> u16 {
    pane.width.saturating_sub(2 * BORDER).max(1)
}

fn pane_height(lines: usize) -> u16 {
    u16::try_from(lines).unwrap_or(u16::MAX).saturating_add(BORDER).max(MIN_PANE_HEIGHT)
}

fn view_card(card: &Card, scroll: &Scroll, area: Rect, is_focused: bool, canvas: &mut Canvas<'_>) {
    if area.is_empty() {
        return;
    }
    let inner = canvas.text_pane(area, &card.title, is_focused);
    let title_width = u16::try_from(text::width(&card.title)).unwrap_or(u16::MAX).min(text_width(area));
    canvas.style(Rect { x: inner.x, y: area.y, width: title_width, height: 1 }, card.title_style);
    scroll.view(card.lines.len(), |at| card.lines[at].clone(), inner, canvas);
}

/// Draws the end of a round, and returns the area that is left.
fn view_summary(
    screen: &PracticeScreen,
    round: &v1::PracticeRound,
    summary: &v1::RoundSummary,
    columns: Columns,
    canvas: &mut Canvas<'_>,
) -> Rect {
    let cards = columns.cards(columns.main, canvas.ctx);
    let end = cards.round_end(round, summary, screen.next_step(), screen.passage.as_ref());
    let misses = columns.cards(columns.side, canvas.ctx).misses(summary, &screen.typed_misses);

    // Side by side, the panes take all that the topics leave, and there is room to read about the latest miss.
    let mut main_wants = pane_height(end.lines.len());
    let mut passage = None;
    if columns.is_wide() {
        let topics_height = if screen.topics.len() > 1 { pane_height(screen.topics.len()) } else { 0 };
        main_wants = main_wants.max(columns.area.height.saturating_sub(topics_height));
        passage = screen.passage.as_ref().map(|passage| cards.passage(passage));
    }
    let [main, side, rest] = columns.fit(main_wants, pane_height(misses.lines.len()), MIN_PANE_HEIGHT);

    view_with_passage(screen, end, passage, main, canvas);
    view_card(&misses, &screen.card_scrolls[2], side, false, canvas);
    rest
}

/// Draws a question with its cards, and returns the area that is left.
fn view_turn(screen: &PracticeScreen, asked: &v1::PracticeQuestion, columns: Columns, canvas: &mut Canvas<'_>) -> Rect {
    let ctx = canvas.ctx;
    let width = text_width(columns.main);
    let (title, question) = titled_question(asked, width);
    let question_view = QuestionView {
        title,
        question: &question,
        answer: Some(&screen.answer),
        cursor: if screen.feedback.is_some() { usize::MAX } else { screen.cursor },
        // A border has room for it, and plain mode has no borders.
        instruction: if ctx.plain { instruction_for(&question).into() } else { String::new() },
        input: screen.input.as_ref(),
        result: None,
        backticks: backticks_of(&question),
    };
    let question_height = pane_height(question_view.content_height(width, columns.has_gaps, ctx));

    let cards = columns.cards(columns.side, ctx);
    let card = match &screen.feedback {
        Some(answered) => cards.result(asked, &screen.answer, answered),
        None => cards.about(asked),
    };
    let passage = screen.passage.as_ref().map(|passage| cards.passage(passage));
    let card_height = pane_height(card.lines.len());
    let side_wants = card_height.saturating_add(passage.as_ref().map_or(0, passage_height));
    let side_needs = if screen.feedback.is_some() { side_wants } else { 0 };
    let [main, side, rest] = columns.fit(question_height, side_wants, side_needs);

    let inner = canvas.text_pane(main, &question_view.title, screen.feedback.is_none());
    question_view.view_content(&screen.scroll, inner, width, columns.has_gaps, canvas);
    if screen.feedback.is_none() {
        canvas.border_note(inner, instruction_for(&question));
    }
    if screen.feedback.is_some() || side.height >= MIN_PANE_HEIGHT {
        view_with_passage(screen, card, passage, side, canvas);
    }
    rest
}

fn passage_height(passage: &Card) -> u16 {
    if passage.lines.is_empty() { 1 } else { pane_height(passage.lines.len()) }
}

/// Draws a card, and the passage below it. If the passage has no text or no room, the card only names its page.
fn view_with_passage(
    screen: &PracticeScreen,
    mut card: Card,
    passage: Option<Card>,
    area: Rect,
    canvas: &mut Canvas<'_>,
) {
    let mut top = area;
    if let Some(passage) = passage {
        let height = pane_height(card.lines.len());
        if !passage.lines.is_empty() && area.height.saturating_sub(height) >= MIN_PANE_HEIGHT {
            top.height = height;
            let below = Rect { y: top.bottom(), height: area.height - height, ..area };
            view_card(&passage, &screen.card_scrolls[1], below, false, canvas);
        } else {
            card.lines.extend(text::wrapped(&passage.title, text_width(area), canvas.ctx.theme.title));
        }
    }
    view_card(&card, &screen.card_scrolls[0], top, screen.feedback.is_some(), canvas);
}

/// Returns a title, and the question to draw below it. A short sentence before a code block becomes the title.
fn titled_question(asked: &v1::PracticeQuestion, width: u16) -> (String, v1::Question) {
    let question = asked.question.clone().unwrap_or_default();
    if let Some((first, rest)) = lectern_documents::markdown::split_at_fence(&question.prompt)
        && let Some(first) = first.strip_suffix("\n\n")
        && !first.contains(['\n', '`', '$'])
        && text::width(first) + usize::from(BORDER) <= width.into()
    {
        return (first.to_owned(), v1::Question { prompt: rest.to_owned(), ..question.clone() });
    }

    let number = asked.round.as_ref().map_or(asked.number as usize, |round| round.results.len() + 1);
    (format!("Question {number}"), question)
}
