//! Draws one step of a trace: the code with the step's effects, the variables, and the output so far.

use lectern_diagnosis::trace::{Kind, Trace};
use lectern_diagnosis::{Comparison, SourceFile};
use lectern_tui_kit::render_context::{Canvas, RenderContext, is_short};
use lectern_tui_kit::subject::FailedTest;
use lectern_tui_kit::theme::Theme;
use lectern_tui_kit::{code, text};
use ratatui::layout::Rect;
use ratatui::text::{Line, Span};

use super::{describe_focus, file_text};
use crate::ui::header;
use crate::ui::layout::{hard_wrap, has_two_columns, split_at, stack, wrap_code};

/// The columns before the code: a pointer, a line number and spaces.
const GUTTER_WIDTH: usize = 6;
/// The height of a framed pane with three rows.
const MIN_PANE_HEIGHT: u16 = 5;

/// The screen rows of each line of a file, cached for one file, width and theme.
pub struct CodeRows {
    key: (usize, u16, Theme),
    lines: Vec<Vec<Vec<Span<'static>>>>,
}

/// A step of a trace, with its context.
pub struct Shown<'a> {
    pub failed: &'a FailedTest,
    pub trace: &'a Trace,
    pub files: &'a [SourceFile],
    pub step: usize,
}

impl Shown<'_> {
    pub fn draw(&self, cache: &mut Option<CodeRows>, area: Rect, canvas: &mut Canvas<'_>) {
        let area = header::draw(self.header_lines(area.width, canvas.ctx), area, canvas);
        let is_wide = has_two_columns(area, canvas.ctx);
        // A short screen has no rows to share, so the variables get a column of their own.
        let columns = if is_wide && is_short(area) { 2 } else { 1 };
        let side_width = if columns == 2 { area.width * 2 / 7 } else { area.width * 3 / 8 };
        let (left, right) = if is_wide { split_at(area, area.width - columns * side_width) } else { (area, area) };

        let width = (right.width / columns).saturating_sub(4);
        let (function, variables) = self.variable_lines(width, canvas.ctx);
        let output = self.output_lines(width, canvas.ctx);
        let expected = self.expected_lines(width, canvas.ctx);
        let (code_area, panes) = if columns == 2 {
            let (middle, right) = split_at(right, side_width);
            let expected_height = if expected.is_empty() { 0 } else { right.height / 2 };
            (left, [vec![middle], stack(right, &[0, expected_height], 0)].concat())
        } else if is_wide {
            // The heights don't depend on the step, so that nothing jumps.
            let output_height = MIN_PANE_HEIGHT.max(right.height / 4);
            let expected_height = if expected.is_empty() { 0 } else { output_height };
            (left, stack(right, &[0, output_height, expected_height], 0))
        } else {
            let height = |lines: &[Line<'_>]| u16::try_from(lines.len().max(1) + 2).unwrap_or(u16::MAX);
            let panes = stack(area, &[area.height / 2, height(&variables), height(&output)], 0);
            (panes[0], vec![panes[1], panes[2], Rect::default()])
        };

        self.draw_code(cache, code_area, canvas);
        let inner = canvas.text_pane(panes[0], &function, false);
        // If not all variables fit, those that the step changed must.
        let last_changed = variables.iter().rposition(|line| line.style == canvas.ctx.theme.warn).unwrap_or(0);
        let hidden = (last_changed + 1).saturating_sub(inner.height.into());
        canvas.scroll_markers(inner, hidden > 0, variables.len() > hidden + usize::from(inner.height));
        canvas.lines(inner, variables.into_iter().skip(hidden));

        let inner = canvas.text_pane(panes[1], "Output so far", false);
        let hidden = output.len().saturating_sub(inner.height.into());
        canvas.scroll_markers(inner, hidden > 0, false);
        canvas.lines(inner, output.into_iter().skip(hidden));

        if !panes[2].is_empty() {
            let inner = canvas.text_pane(panes[2], "Expected", false);
            canvas.scroll_markers(inner, false, expected.len() > inner.height.into());
            canvas.lines(inner, expected);
        }
    }

    fn header_lines(&self, width: u16, ctx: &RenderContext) -> Vec<Line<'static>> {
        let name = format!("{} {}", ctx.glyphs.failed, self.failed.test.name);
        let position = format!("step {} of {}", self.step + 1, self.trace.steps.len());
        let mut lines = ctx.facts([Line::styled(name, ctx.theme.title), Line::raw(position)], width);

        let note = if self.step == self.trace.focus {
            Line::styled(describe_focus(self.trace), ctx.theme.bad)
        } else {
            Line::styled(format!("The test goes wrong at step {}.", self.trace.focus + 1), ctx.theme.dim)
        };
        lines.push(note);
        lines
    }

    fn draw_code(&self, cache: &mut Option<CodeRows>, area: Rect, canvas: &mut Canvas<'_>) {
        let step = &self.trace.steps[self.step];
        let ctx = canvas.ctx;
        let inner = canvas.pane(area, &self.trace.files[step.file], true);
        let width = usize::from(inner.width).saturating_sub(GUTTER_WIDTH).max(1);

        let key = (step.file, inner.width, ctx.theme);
        cache.take_if(|rows| rows.key != key);
        let lines = &cache.get_or_insert_with(|| CodeRows { key, lines: self.lay_out(width, &ctx.theme) }).lines;

        // Only the lines near the step can be seen.
        let height = usize::from(inner.height);
        let current = step.line.min(lines.len());
        let numbered = (1..).zip(lines).skip(current.saturating_sub(height + 1)).take(2 * height + 1);
        let mut rows = Vec::new();
        let mut centre = 0;
        for (number, wrapped) in numbered {
            let is_current = number == current;
            let style = if is_current { ctx.theme.accent } else { ctx.theme.dim };
            let mut gutter = format!("{:1}{number:>4} ", if is_current { ctx.glyphs.pointer.trim() } else { "" });
            for spans in wrapped {
                let gutter = Span::styled(std::mem::replace(&mut gutter, " ".repeat(GUTTER_WIDTH)), style);
                rows.push(std::iter::once(gutter).chain(spans.iter().cloned()).collect());
            }
            if is_current {
                centre = rows.len();
                rows.extend(self.effect_lines(width, ctx));
            }
        }
        if lines.is_empty() {
            rows.extend(self.effect_lines(width, ctx));
        }

        let first = centre.saturating_sub(height.div_ceil(2)).min(rows.len().saturating_sub(height));
        canvas.scroll_markers(inner, first > 0, rows.len() > first + height);
        canvas.lines(inner, rows.into_iter().skip(first));
    }

    fn lay_out(&self, width: usize, theme: &Theme) -> Vec<Vec<Vec<Span<'static>>>> {
        let file = self.trace.steps[self.step].file;
        let content = file_text(self.trace, file, self.files);
        let tokens = code::language(&self.trace.files[file]).map(|language| code::tokenize(language, &content));
        let wrap = |(index, line): (usize, &str)| {
            let tokens = tokens.as_ref().and_then(|tokens| tokens.get(index)).map_or(&[][..], |tokens| tokens);
            wrap_code(&code::coloured(line, tokens, theme), width)
        };
        content.lines().enumerate().map(wrap).collect()
    }

    fn effect_lines(&self, width: usize, ctx: &RenderContext) -> Vec<Line<'static>> {
        let step = &self.trace.steps[self.step];
        let is_wrong = self.step == self.trace.focus || step.kind == Kind::Error;
        let style = if is_wrong { ctx.theme.bad } else { ctx.theme.info };

        let mut mark = if ctx.plain { "^" } else { "╰" };
        let effects = step.effects();
        let rows = effects.iter().flat_map(|effect| text::wrap(effect, width.saturating_sub(2).max(1)));
        rows.map(|row| Line::styled(format!("{:GUTTER_WIDTH$}{} {row}", "", std::mem::replace(&mut mark, " ")), style))
            .collect()
    }

    /// Returns the pane's title, and the variables of the running function.
    fn variable_lines(&self, width: u16, ctx: &RenderContext) -> (String, Vec<Line<'static>>) {
        let frame = self.trace.frames(self.step).pop().unwrap_or_default();
        let changed = &self.trace.steps[self.step].values;
        let mut lines = Vec::new();
        for (name, value) in &frame.variables {
            let is_changed = changed.iter().any(|(changed, _)| changed == name);
            let style = if is_changed { ctx.theme.warn } else { ctx.theme.text };
            let rows = wrap_code(&[Span::raw(format!("{name} = {value}"))], width.max(1).into());
            lines.extend(rows.into_iter().map(|spans| Line::from(spans).style(style)));
        }

        let title = if frame.name.is_empty() { "Variables".into() } else { format!("Variables of {}", frame.name) };
        (title, lines)
    }

    fn output_lines(&self, width: u16, ctx: &RenderContext) -> Vec<Line<'static>> {
        let output: String = self.trace.steps[..=self.step].iter().map(|step| &*step.output).collect();
        verbatim(&output, width, ctx)
    }

    fn expected_lines(&self, width: u16, ctx: &RenderContext) -> Vec<Line<'static>> {
        let comparison = Comparison::parse(&self.failed.test.output);
        let expected = comparison.map(|it| it.expected_text(it.actual).unwrap_or_else(|| it.expected.into()));
        verbatim(&expected.unwrap_or_default(), width, ctx)
    }
}

/// Wraps output without changing its spaces.
fn verbatim(output: &str, width: u16, ctx: &RenderContext) -> Vec<Line<'static>> {
    let cleaned = text::clean_body(output).replace('\t', "    ");
    let rows = cleaned.lines().flat_map(|line| hard_wrap(&[Span::styled(line, ctx.theme.text)], width.max(1).into()));
    rows.map(Line::from).collect()
}
