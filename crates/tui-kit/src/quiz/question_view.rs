//! Draws a question and its answer. Used by both quizzes and practice.

use std::ops::Range;

use lectern_frontend::features::quizzes::quiz::{describe_result, non_numeric_warning};
use lectern_proto::v1::{self, ItemKind};
use ratatui::layout::Rect;
use ratatui::text::{Line, Span};

use super::backticks::backticks_of;
use super::is_typed;
use super::scroll::{Focus, QuestionScroll};
use crate::render_context::{Canvas, RenderContext};
use crate::text;
use crate::widgets::line::LineInput;
use crate::widgets::markdown::{self, Backticks};
use crate::widgets::scroll::MARKER_WIDTH;

/// The minimum height for drawing a question with a frame and blank separator rows.
const MIN_FRAMED_HEIGHT: u16 = 10;

/// The maximum width of a question's text. Longer lines are hard to read.
const MAX_TEXT_WIDTH: u16 = 80;

/// The data needed to draw a question and the student's current answer.
pub struct QuestionView<'a> {
    /// The frame's title, such as `Question 2 of 4`.
    pub title: String,
    /// The question to draw.
    pub question: &'a v1::Question,
    /// The student's current answer, if any.
    pub answer: Option<&'a v1::Answer>,
    /// The zero-based index of the option under the cursor.
    pub cursor: usize,
    /// Tells the student how to answer, such as "choose one".
    pub instruction: String,
    /// The input field, while the student is typing an answer.
    pub input: Option<&'a LineInput>,
    /// The lines that describe the answer's result, and whether the answer is correct.
    pub result: Option<(Vec<String>, bool)>,
    /// Whether the backticks around code in the prompt and the options are drawn.
    pub backticks: Backticks,
}

impl<'a> QuestionView<'a> {
    /// Shows one of a quiz's `count` questions, with its own answer and result.
    pub fn in_quiz(question: &'a v1::Question, count: usize) -> Self {
        let points = lectern_frontend::text::with_points(question.points);
        Self {
            title: format!("Question {} of {count}", question.number),
            question,
            answer: question.answer.as_ref(),
            cursor: 0,
            instruction: format!("{points}, {}", instruction_for(question)),
            input: None,
            result: question
                .result
                .as_ref()
                .map(|result| (describe_result(result, &question.options, true), result.right)),
            backticks: backticks_of(question),
        }
    }

    /// Returns the question as lines, for a preview.
    pub fn preview(&self, width: u16, ctx: &RenderContext) -> Vec<Line<'static>> {
        self.lines(width.min(MAX_TEXT_WIDTH), true, ctx).0
    }

    /// Draws the question. Its text scrolls, and the input stays in view below it.
    pub fn view(&self, scroll: &QuestionScroll, area: Rect, canvas: &mut Canvas<'_>) {
        let (inner, width) = self.view_frame(area, canvas);
        self.view_content(scroll, inner, width, area.height >= MIN_FRAMED_HEIGHT, canvas);
    }

    /// Returns the number of rows that [`Self::view_content`] needs to show everything.
    pub fn content_height(&self, width: u16, has_gaps: bool, ctx: &RenderContext) -> usize {
        let input = if self.input.is_some() { self.notice_lines(width, has_gaps, ctx).len() + 1 } else { 0 };
        self.lines(width, has_gaps, ctx).0.len() + input
    }

    /// Draws the question without a frame. Its text is `width` columns wide.
    pub fn view_content(
        &self,
        scroll: &QuestionScroll,
        area: Rect,
        width: u16,
        has_gaps: bool,
        canvas: &mut Canvas<'_>,
    ) {
        let ctx = canvas.ctx;
        let (lines, focused_lines) = self.lines(width, has_gaps, ctx);

        let notice = if self.input.is_some() { self.notice_lines(width, has_gaps, ctx) } else { Vec::new() };
        let notice_height = u16::try_from(notice.len()).unwrap_or(u16::MAX).min(area.height / 2);
        let text_height = area.height.saturating_sub(notice_height + u16::from(self.input.is_some()));

        let focus = Focus {
            cursor: self.cursor,
            chosen: self.answer.map_or_default(|answer| answer.chosen.clone()),
            result_height: self.result.is_some().then_some(text_height),
        };
        scroll.follow(&focus, focused_lines, text_height);
        let below = scroll.view(&lines, text_height, area, canvas);

        canvas.lines(Rect { height: notice_height, ..below }, notice);
        if let Some((line, row)) = self.input.zip(below.rows().nth(notice_height.into())) {
            line.view("Answer: ", row, canvas, true);
        }
    }

    /// Draws the frame if there is room. Returns the area inside, and the width for text beside the scroll markers.
    pub(super) fn view_frame(&self, area: Rect, canvas: &mut Canvas<'_>) -> (Rect, u16) {
        let inner = if area.height >= MIN_FRAMED_HEIGHT {
            canvas.text_pane(area, &self.title, true)
        } else {
            Rect { width: area.width.min(MAX_TEXT_WIDTH + MARKER_WIDTH), ..area }
        };
        (inner, area.width.saturating_sub(MARKER_WIDTH).min(inner.width).min(MAX_TEXT_WIDTH))
    }

    /// Returns the question's lines, and the range of those under the cursor. From the last option on, that range
    /// includes the result.
    fn lines(&self, width: u16, has_gaps: bool, ctx: &RenderContext) -> (Vec<Line<'static>>, Range<usize>) {
        let theme = ctx.theme;
        let mut lines = markdown::question(self.backticks, &self.question.prompt, width.into(), theme.text, ctx);
        if !self.instruction.is_empty() {
            lines.extend(text::wrapped(&self.instruction, width, theme.dim));
        }
        if self.input.is_none() {
            lines.extend(self.notice_lines(width, has_gaps, ctx));
        }

        let mut option_starts = Vec::new();
        for option in 0..self.question.options.len() {
            option_starts.push(lines.len());
            lines.extend(self.option_lines(option, width, ctx));
        }
        let focus_start = option_starts.get(self.cursor).copied().unwrap_or(lines.len());

        if is_typed(self.question) && self.input.is_none() {
            match self.answer.map(|answer| answer.text.clone()).filter(|text| !text.is_empty()) {
                Some(given) => lines.extend(text::wrapped(&format!("Answer: {given}"), width, theme.text)),
                None => lines.push(Line::from(vec![Span::raw("Answer: "), Span::styled("none yet", theme.dim)])),
            }
        }
        if let Some((result_text, right)) = &self.result {
            let style = if *right { theme.good } else { theme.warn };
            lines.extend(has_gaps.then(Line::default));
            lines.extend(
                result_text.iter().flat_map(|it| markdown::question(self.backticks, it, width.into(), style, ctx)),
            );
        }

        let focus_end = option_starts.get(self.cursor.saturating_add(1)).copied().unwrap_or(lines.len());
        (lines, focus_start..focus_end)
    }

    /// Returns what comes between the instruction and the answer: a warning, or else a gap.
    fn notice_lines(&self, width: u16, has_gaps: bool, ctx: &RenderContext) -> Vec<Line<'static>> {
        match self.answer_warning() {
            Some(warning) => text::wrapped(warning, width, ctx.theme.warn).collect(),
            None => has_gaps.then(Line::default).into_iter().collect(),
        }
    }

    /// Returns a warning if a numeric question's answer is not a number. There is no warning once the result is shown.
    fn answer_warning(&self) -> Option<&'static str> {
        let given = self.answer.map(|answer| answer.text.as_str());
        let text = self.input.map(LineInput::text).or(given).filter(|_| self.result.is_none())?;
        non_numeric_warning(self.question.kind(), text)
    }

    /// Formats one option: the cursor marker, the option's number, a checkbox and the option's text.
    fn option_lines(&self, option: usize, width: u16, ctx: &RenderContext) -> Vec<Line<'static>> {
        let theme = ctx.theme;
        let number = u32::try_from(option + 1).unwrap_or(u32::MAX);
        let position = self.answer.and_then(|answer| answer.chosen.iter().position(|it| *it == number));
        let checkbox = match (self.question.kind(), position) {
            (ItemKind::Choice, None) => "( )".to_owned(),
            (ItemKind::Choice, Some(_)) if ctx.plain => "(x)".into(),
            (ItemKind::Choice, Some(_)) => "(•)".into(),
            (_, None) => "[ ]".into(),
            (ItemKind::Ordering, Some(at)) => format!("[{}]", at + 1),
            (_, Some(_)) => "[x]".into(),
        };
        let pointer = if option == self.cursor { ctx.glyphs.pointer } else { " " };
        let prefix = format!("{pointer} {number:>2} {checkbox} ");
        let text_width = usize::from(width).saturating_sub(text::width(&prefix));
        let style = if position.is_some() { theme.accent } else { theme.text };
        let mut lines =
            markdown::question(self.backticks, &self.question.options[option], text_width.max(1), style, ctx);
        let indent = " ".repeat(text::width(&prefix));
        for (at, line) in lines.iter_mut().enumerate() {
            line.spans.insert(0, Span::raw(if at == 0 { prefix.clone() } else { indent.clone() }));
        }
        lines
    }
}

/// Returns the instruction that tells the student how to answer a question.
pub fn instruction_for(question: &v1::Question) -> &'static str {
    match question.kind() {
        ItemKind::Choice => "choose one",
        ItemKind::Choices => "choose all that apply",
        ItemKind::Numeric => "type a number",
        ItemKind::ShortText if question.case_sensitive => "type a short answer (case-sensitive)",
        ItemKind::ShortText => "type a short answer",
        ItemKind::Ordering => "press the numbers in order",
        ItemKind::Essay => "write your answer; the staff grade it",
        ItemKind::Unspecified => "",
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testkit::render;
    use crate::widgets::testing::{dark, mono};

    fn unanswered<'a>(question: &'a v1::Question, instruction: &str) -> QuestionView<'a> {
        QuestionView {
            title: "Question 1".into(),
            question,
            answer: None,
            cursor: 0,
            instruction: instruction.into(),
            input: None,
            result: None,
            backticks: Backticks::Shown,
        }
    }

    fn render_question(view: &QuestionView<'_>, width: u16, height: u16) -> String {
        render(width, height, &mono(), |area, canvas| view.view(&QuestionScroll::default(), area, canvas))
    }

    #[test]
    fn warns_about_non_numeric_answer_while_typing() {
        let question = v1::Question { kind: ItemKind::Numeric.into(), ..Default::default() };
        let shown = |typed: &str, height| {
            let line = LineInput::new(typed);
            render_question(&QuestionView { input: Some(&line), ..unanswered(&question, "type a number") }, 60, height)
        };
        for height in [2, 12] {
            assert!(shown("1/3", height).contains("This is not a number"), "{}", shown("1/3", height));
            assert!(!shown("0.333", height).contains("This is not a number"));
        }
    }

    #[test]
    fn quiz_draws_code_without_backticks() {
        let question = v1::Question {
            kind: ItemKind::Choice.into(),
            prompt: "What is `1 + 1`?".into(),
            options: vec!["`2`".into(), "`11`".into()],
            result: Some(v1::QuestionResult { feedback: "`+` adds.".into(), ..Default::default() }),
            ..Default::default()
        };
        let lines = QuestionView::in_quiz(&question, 1).preview(60, &dark());

        let shown: String = lines.iter().map(ToString::to_string).collect();
        assert!(shown.contains("What is 1 + 1?") && shown.contains("+ adds.") && !shown.contains('`'), "{shown}");
    }

    #[test]
    fn code_in_an_option_keeps_its_indentation() {
        let options = vec!["```\nfor x in y:\n    print(x)\n```".into()];
        let question = v1::Question { kind: ItemKind::Choice.into(), options, ..Default::default() };
        let shown = render_question(&unanswered(&question, "choose one"), 40, 12);
        let column_of =
            |needle: &str| shown.lines().find_map(|column_of| Some(text::width(&column_of[..column_of.find(needle)?])));
        assert_eq!(column_of("for x").map(|at| at + 4), column_of("print(x)"), "{shown}");
    }

    #[test]
    fn short_screen_scrolls_to_cursor_and_result() {
        let options = ["never", "twice", "three times"].map(str::to_owned).to_vec();
        let prompt = "How often does it run?".to_owned();
        let question = v1::Question { kind: ItemKind::Choice.into(), prompt, options, ..Default::default() };
        let shown = |cursor, result| {
            render_question(&QuestionView { cursor, result, ..unanswered(&question, "choose one") }, 40, 3)
        };
        assert!(shown(0, None).contains("How often") && shown(0, None).contains("never"));
        assert!(shown(1, None).contains("twice") && !shown(1, None).contains("How often"));
        assert!(shown(2, None).contains("three times"));
        assert!(shown(2, Some((vec!["right".into()], true))).contains("right"));
    }
}
