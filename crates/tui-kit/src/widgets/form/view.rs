//! Lays out and draws a form. Labels go beside their fields on wide screens, and above them otherwise. The focused
//! field is always visible.

use std::ops::Range;

use ratatui::layout::Rect;
use ratatui::style::{Modifier, Style};
use ratatui::text::{Line, Span};

use super::Form;
use super::field::{Field, Input, LineKind};
use crate::render_context::{Canvas, RenderContext};
use crate::text;

/// The minimum form width at which labels are drawn beside their fields.
const MIN_SIDE_BY_SIDE_WIDTH: u16 = 64;
const MAX_LABEL_WIDTH: usize = 24;
/// The width of the pointer that marks the focused field. This space is reserved to the left of the labels.
const POINTER_WIDTH: u16 = 2;
const MAX_INPUT_WIDTH: u16 = 60;
/// The maximum width of an input for a date or for points. The limit leaves space for a date preview beside the input.
const SHORT_INPUT_WIDTH: u16 = 22;
/// The gap between a date input and its preview.
const PREVIEW_GAP: u16 = 2;
/// The width of the vertical bar to the left of a multi-line field, including one space.
const BAR_WIDTH: u16 = 2;
/// The width of the `( )` marker before each option of a choice, including one space.
const OPTION_MARK_WIDTH: usize = 4;
const OPTION_GAP: usize = 2;

/// The vertical spacing of the fields. The form uses the first variant that fits on the screen.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Spacing {
    /// Shows all hints, with a blank row between fields.
    Loose,
    /// Shows all hints, without blank rows.
    Compact,
    /// Shows only the focused field's hint.
    Tight,
}

/// The horizontal layout of the form.
#[derive(Clone, Copy)]
struct Columns {
    /// Whether labels are beside the fields.
    side_by_side: bool,
    label_width: u16,
    /// The screen column where inputs, hints and errors start.
    input_x: u16,
    input_width: u16,
}

impl Columns {
    /// Narrows `rows` to the columns used by inputs, hints and errors.
    fn input_area(self, rows: Rect) -> Rect {
        Rect { x: self.input_x, width: self.input_width, ..rows }
    }
}

/// The part of the form that is on the screen.
struct Viewport {
    /// The first visible row of the form.
    first: usize,
    area: Rect,
    columns: Columns,
}

impl Viewport {
    /// Maps a range of form rows to a screen area, clipped to the viewport. Returns `None` if no row is visible.
    fn rows(&self, rows: Range<usize>) -> Option<Rect> {
        let start = rows.start.max(self.first);
        let end = rows.end.min(self.first + usize::from(self.area.height));
        let height = u16::try_from(end.checked_sub(start)?).ok().filter(|height| *height > 0)?;
        Some(Rect { y: self.area.y + u16::try_from(start - self.first).ok()?, height, ..self.area })
    }

    /// Draws arrows at the right edge if the form continues above or below the viewport.
    fn view_scroll_arrows(&self, end: usize, canvas: &mut Canvas<'_>) {
        let (ctx, area) = (canvas.ctx, self.area);
        let corner = |y| Rect { x: area.right() - 1, y, width: 1, height: 1 };
        if self.first > 0 {
            canvas.line(corner(area.y), Line::styled(ctx.glyphs.ascending, ctx.theme.dim));
        }
        if end > self.first + usize::from(area.height) {
            canvas.line(corner(area.bottom() - 1), Line::styled(ctx.glyphs.descending, ctx.theme.dim));
        }
    }
}

/// The vertical layout of one field. Rows are counted from the top of the form.
struct Block {
    top: usize,
    /// 1 if the label has its own row, otherwise 0.
    label_rows: usize,
    input_rows: usize,
    notes: Vec<Line<'static>>,
}

impl Block {
    fn input_top(&self) -> usize {
        self.top + self.label_rows
    }

    fn end(&self) -> usize {
        self.input_top() + self.input_rows + self.notes.len()
    }
}

impl Form {
    /// Returns the height of a popup that shows `header_rows` lines of text and this form inside a border.
    pub fn popup_height(&self, width: u16, header_rows: usize, ctx: &RenderContext) -> Option<u16> {
        let rows = self.rows_with_header(width.saturating_sub(2), header_rows, ctx);
        u16::try_from(rows.max(2) + 2).ok()
    }

    fn rows_with_header(&self, width: u16, header_rows: usize, ctx: &RenderContext) -> usize {
        let columns = self.columns(Rect::new(0, 0, width, 1), ctx);
        let blocks = self.stack_blocks(Spacing::Compact, usize::MAX, columns, ctx);
        let fields = blocks.last().map_or(0, Block::end) + self.overflow_rows(columns) + usize::from(self.busy);
        header_rows + usize::from(header_rows > 0) + fields
    }

    /// Draws `header` and the form below it. If they don't both fit, the header gets at most half of the height,
    /// and scrolls.
    pub fn view_with_header(&self, header: Vec<Line<'static>>, area: Rect, canvas: &mut Canvas<'_>) {
        let fits = self.rows_with_header(area.width, header.len(), canvas.ctx) <= area.height.into();
        let below = match u16::try_from(header.len()) {
            Ok(rows) if fits && rows > 0 => {
                canvas.lines(area, header);
                Rect { y: area.y + rows + 1, height: area.height - rows - 1, ..area }
            }
            _ if header.len() > usize::from(area.height / 2) => {
                let top = Rect { height: area.height / 2, ..area };
                self.header_scroll.view(header.len(), |at| header[at].clone(), top, canvas);
                canvas.border_note(area, "page keys scroll the text");
                Rect { y: top.bottom(), height: area.height - top.height, ..area }
            }
            _ => canvas.header(area, header),
        };
        self.view(below, canvas, true);
    }

    /// Counts the rows of text that don't fit into the multi-line fields.
    fn overflow_rows(&self, columns: Columns) -> usize {
        let width = usize::from(columns.input_width.saturating_sub(BAR_WIDTH)).max(1);
        let overflow = |field: &Field| {
            let rows: usize = field.raw().split('\n').map(|line| text::width(line) / width + 1).sum();
            rows.saturating_sub(field.rows.into())
        };
        self.fields.iter().filter(|it| matches!(it.input, Input::Body(_)) && self.is_shown(it)).map(overflow).sum()
    }

    /// Draws the form. `focused` is true if the form has the keyboard focus.
    pub fn view(&self, area: Rect, canvas: &mut Canvas<'_>, focused: bool) {
        self.wakes_at.set(None);
        for field in &self.fields {
            field.input_area.set(Rect::ZERO);
        }
        let area = area.intersection(canvas.buf.area);
        let area = self.view_busy(area, canvas);
        if area.is_empty() || self.fields.is_empty() {
            return;
        }
        let columns = self.columns(area, canvas.ctx);
        let blocks = self.blocks(area, columns, canvas.ctx);
        let viewport = Viewport { first: self.scroll(&blocks, area.height.into()), area, columns };
        for (index, block) in blocks.iter().enumerate().filter(|(_, block)| block.input_rows > 0) {
            self.view_block(index, block, &viewport, canvas, focused && index == self.focused);
        }

        // Notes that are cut have their own markers.
        let is_cut = |block: &Block| !block.notes.is_empty() && block.end() > viewport.first + usize::from(area.height);
        let end = if blocks.get(self.focused).is_some_and(is_cut) { 0 } else { blocks.last().map_or(0, Block::end) };
        viewport.view_scroll_arrows(end, canvas);
    }

    /// Draws "Sending" in the last row if the form is busy. Returns the remaining area.
    fn view_busy(&self, area: Rect, canvas: &mut Canvas<'_>) -> Rect {
        if !self.busy || area.height < 2 {
            return area;
        }
        let label = format!("Sending{}", canvas.ctx.glyphs.ellipsis);
        let row = Rect { y: area.bottom() - 1, height: 1, ..area };
        canvas.line(row, Line::styled(label, canvas.ctx.theme.info));
        Rect { height: area.height - 1, ..area }
    }

    fn columns(&self, area: Rect, ctx: &RenderContext) -> Columns {
        let side_by_side = area.width >= MIN_SIDE_BY_SIDE_WIDTH;
        let open = self.fields.iter().filter(|field| self.is_unfolded || !field.folding.is_folded);
        let widest = open.map(|field| text::width(&label_text(field, ctx))).max().unwrap_or(0);
        let label_width = u16::try_from(widest.min(MAX_LABEL_WIDTH)).unwrap_or(0);
        let indent = if side_by_side {
            POINTER_WIDTH + label_width + 2
        } else {
            POINTER_WIDTH.min(area.width.saturating_sub(1))
        };
        // Reserve the last column for the scroll arrows.
        let input_width = area.width.saturating_sub(indent + 1).max(1);
        Columns { side_by_side, label_width, input_x: area.x + indent, input_width }
    }

    /// Lays out all fields with the loosest spacing that fits. The first multi-line field gets any spare rows.
    fn blocks(&self, area: Rect, columns: Columns, ctx: &RenderContext) -> Vec<Block> {
        let height = usize::from(area.height);
        let total = |blocks: &[Block]| blocks.last().map_or(0, Block::end);
        let layouts = [Spacing::Loose, Spacing::Compact]
            .into_iter()
            .map(|spacing| self.stack_blocks(spacing, height, columns, ctx));
        let mut blocks = layouts
            .into_iter()
            .find(|blocks| total(blocks) <= height)
            .unwrap_or_else(|| self.stack_blocks(Spacing::Tight, height, columns, ctx));
        let spare = height.saturating_sub(total(&blocks));
        let body_index =
            self.fields.iter().position(|field| matches!(field.input, Input::Body(_)) && self.is_shown(field));
        // If fields come and go below it, stretching would move the field that the user types in.
        let is_steady = |at: &usize| {
            self.fields[*at..]
                .iter()
                .all(|field| field.condition.is_none() || (field.folding.is_folded && !self.is_unfolded))
        };
        if let Some(body_index) = body_index.filter(is_steady) {
            blocks[body_index].input_rows += spare;
            blocks[body_index + 1..].iter_mut().for_each(|block| block.top += spare);
        }
        blocks
    }

    fn stack_blocks(&self, spacing: Spacing, height: usize, columns: Columns, ctx: &RenderContext) -> Vec<Block> {
        let mut top = 0;
        let mut blocks = Vec::with_capacity(self.fields.len());
        for (index, field) in self.fields.iter().enumerate() {
            if !self.is_shown(field) {
                let top = blocks.last().map_or(0, Block::end);
                blocks.push(Block { top, label_rows: 0, input_rows: 0, notes: Vec::new() });
                continue;
            }
            let with_hint = spacing != Spacing::Tight || index == self.focused;
            let mut notes = self.notes(field, columns.input_width, with_hint, ctx);
            if let Input::Picker(picker) = &field.input
                && index == self.focused
            {
                // The list shrinks before its highlight or an error would be cut off.
                let taken = usize::from(!columns.side_by_side) + 1 + 2 * usize::from(field.error.is_some());
                notes.splice(0..0, picker.list_lines(columns.input_width, height.saturating_sub(taken), ctx));
            }

            let block = block(field, top, height, columns, notes);
            top = block.end() + usize::from(spacing == Spacing::Loose);
            blocks.push(block);
        }
        blocks
    }

    /// Scrolls as little as possible to show the focused field, and returns the first visible row.
    fn scroll(&self, blocks: &[Block], height: usize) -> usize {
        let Some(block) = blocks.get(self.focused) else { return 0 };
        let total = blocks.last().map_or(0, Block::end);
        // If the field doesn't fit, cut off its notes first, then its label.
        let needed = block.label_rows + block.input_rows;
        let start = if needed <= height { block.top } else { block.input_top() };
        let end = block.end().min(start + height);
        let lowest = end.saturating_sub(height);
        let first = self.first_row.get().min(total.saturating_sub(height)).clamp(lowest, start.max(lowest));
        // If a field with a one-row input is partly scrolled off the top of the screen, scroll past the rest of that
        // field too.
        let orphan = blocks.iter().find(|block| block.input_rows == 1 && (block.top + 1..block.end()).contains(&first));
        let first = orphan.map_or(first, Block::end).min(start.max(lowest));
        self.first_row.set(first);
        first
    }

    fn view_block(&self, index: usize, block: &Block, viewport: &Viewport, canvas: &mut Canvas<'_>, focused: bool) {
        let (field, columns) = (&self.fields[index], viewport.columns);
        let label_row = if columns.side_by_side { block.input_top() } else { block.top };
        if let Some(row) = viewport.rows(label_row..label_row + 1) {
            let width = if columns.side_by_side { POINTER_WIDTH + columns.label_width } else { row.width };
            view_label(field, Rect { width: width.min(row.width), ..row }, canvas, focused);
        }
        let notes_top = block.input_top() + block.input_rows;
        if let Some(rows) = viewport.rows(block.input_top()..notes_top) {
            self.view_input(field, columns.input_area(rows), canvas, focused);
        }
        let Some(rows) = viewport.rows(notes_top..block.end()) else { return };
        if focused {
            let with_markers = Rect { width: columns.input_width + 1, ..columns.input_area(rows) };
            self.notes_scroll.view(block.notes.len(), |at| block.notes[at].clone(), with_markers, canvas);
        } else {
            let above = viewport.first.saturating_sub(notes_top);
            // The form scrolls to the rest by itself.
            let notes = block.notes.iter().skip(above).take(rows.height.into());
            canvas.lines(columns.input_area(rows), notes.cloned());
        }
    }

    fn view_input(&self, field: &Field, area: Rect, canvas: &mut Canvas<'_>, focused: bool) {
        field.input_area.set(area);
        match &field.input {
            Input::Line(kind, line) => {
                let short =
                    matches!(kind, LineKind::Date | LineKind::StartDate | LineKind::PastDate | LineKind::Points);
                let width = area.width.min(if short { SHORT_INPUT_WIDTH } else { MAX_INPUT_WIDTH });
                let underlined = Rect { width, height: 1, ..area };
                line.view("", underlined, canvas, focused);
                canvas.style(underlined, Style::new().add_modifier(Modifier::UNDERLINED));
                if focused && field.is_selected {
                    let width = u16::try_from(text::width(line.text())).unwrap_or(width).min(width);
                    canvas.style(Rect { width, ..underlined }, canvas.ctx.theme.selected);
                }
                self.view_date_preview(field, area, canvas);
            }
            Input::Body(editor) => {
                let ctx = canvas.ctx;
                let style = if focused { ctx.theme.focus } else { ctx.theme.border };
                let bar = if ctx.plain { "" } else { "│" };
                for row in area.rows() {
                    canvas.line(row, Line::styled(bar, style));
                }
                let inset = u16::from(!ctx.plain) * BAR_WIDTH.min(area.width - 1);
                editor.view(Rect { x: area.x + inset, width: area.width - inset, ..area }, canvas, focused);
            }
            Input::Choice(options, chosen) => {
                canvas.line(area, choice_line(options, *chosen, area.width, canvas.ctx, focused));
            }
            Input::Toggle(on) => {
                let style = if focused { canvas.ctx.theme.selected } else { Style::new() };
                let label = if *on { "[x] yes" } else { "[ ] no" };
                canvas.line(area, Line::from(Span::styled(label, style)));
            }
            Input::Picker(picker) => {
                let underlined = Rect { width: area.width.min(MAX_INPUT_WIDTH), height: 1, ..area };
                picker.view(Rect { width: underlined.width.saturating_sub(2), ..underlined }, canvas, focused);
                let arrow = Rect { x: underlined.right() - 1, width: 1, ..underlined };
                canvas.line(arrow, Line::styled(canvas.ctx.glyphs.descending, canvas.ctx.theme.dim));
                canvas.style(underlined, Style::new().add_modifier(Modifier::UNDERLINED));
            }
            Input::More => {
                let style = if focused { canvas.ctx.theme.selected } else { canvas.ctx.theme.dim };
                canvas.line(area, Line::from(Span::styled(self.hidden_labels(area.width), style)));
            }
        }
    }

    /// Names as many of the folded fields as fit, and counts the others.
    fn hidden_labels(&self, width: u16) -> String {
        let labels: Vec<&str> =
            self.hidden().filter(|field| !field.folding.is_continuation).map(|it| &*it.label).collect();
        let naming = |count: usize| match labels.len() - count {
            0 => format!("[+] {}", labels.join(", ")),
            rest => format!("[+] {} and {rest} more", labels[..count].join(", ")),
        };
        let fitting = (1..=labels.len()).rev().map(naming).find(|line| text::width(line) <= width.into());
        fitting.unwrap_or_else(|| format!("[+] {}", text::count(labels.len() as u64, "field")))
    }

    /// Returns the lines shown below an input. These are the date preview (if it doesn't fit beside the input) and the
    /// error. If there is neither, returns the hint.
    fn notes(&self, field: &Field, width: u16, with_hint: bool, ctx: &RenderContext) -> Vec<Line<'static>> {
        let dim = ctx.theme.dim;
        let preview = field.parsed_date(ctx).map(|ms| date_preview(ms, ctx)).filter(|note| !fits_beside(note, width));
        let (note, style) = match (&field.error, field.completion_note().or_else(|| field.effect(self, ctx))) {
            (Some(error), _) => (format!("{} {error}", ctx.glyphs.failed), ctx.theme.bad),
            (None, Some(effect)) => (effect, ctx.theme.warn),
            (None, None) if with_hint && preview.is_none() && field.has_hint(self) => (field.hint.clone(), dim),
            (None, None) => (String::new(), dim),
        };
        let note = ctx.key_hint(&note);
        let lines = |note: String, style| {
            let wrapped = if note.is_empty() { Vec::new() } else { text::wrap(&note, width.into()) };
            wrapped.into_iter().map(move |line| Line::styled(line, style))
        };
        lines(preview.unwrap_or_default(), dim).chain(lines(note, style)).collect()
    }

    /// Draws a preview of the parsed date beside the input, if it fits.
    fn view_date_preview(&self, field: &Field, area: Rect, canvas: &mut Canvas<'_>) {
        let ctx = canvas.ctx;
        let Some(ms) = field.parsed_date(ctx) else { return };
        let changes_at = text::relative_time_changes_at(ms, ctx.now_ms);
        self.wakes_at.set(Some(self.wakes_at.get().map_or(changes_at, |sooner| sooner.min(changes_at))));
        let preview = date_preview(ms, ctx);
        if fits_beside(&preview, area.width) {
            let offset = SHORT_INPUT_WIDTH + PREVIEW_GAP;
            let preview_area = Rect { x: area.x + offset, width: area.width - offset, ..area };
            canvas.line(preview_area, Line::styled(preview, ctx.theme.dim));
        }
    }
}

/// Formats a timestamp as an absolute and a relative time, e.g. `Tue 1 Dec 23:59 CET, in 7 days`.
fn date_preview(ms: i64, ctx: &RenderContext) -> String {
    format!("{}, {}", ctx.time_and_zone(ms), ctx.relative_time(ms))
}

fn fits_beside(preview: &str, width: u16) -> bool {
    usize::from(SHORT_INPUT_WIDTH + PREVIEW_GAP) + text::width(preview) <= width.into()
}

fn block(field: &Field, top: usize, height: usize, columns: Columns, notes: Vec<Line<'static>>) -> Block {
    let label_rows = usize::from(!columns.side_by_side);
    let input_rows = match field.input {
        // Shrink the input so that its label and notes fit on the screen too, but keep at least one row.
        Input::Body(_) => usize::from(field.rows).min(height.saturating_sub(label_rows + notes.len())).max(1),
        _ => 1,
    };
    Block { top, label_rows, input_rows, notes }
}

fn label_text(field: &Field, ctx: &RenderContext) -> String {
    match (field.required, ctx.plain) {
        (false, _) => field.label.clone(),
        (true, false) => format!("{} *", field.label),
        (true, true) => format!("{} (needed)", field.label),
    }
}

fn view_label(field: &Field, area: Rect, canvas: &mut Canvas<'_>, focused: bool) {
    let ctx = canvas.ctx;
    let (pointer, style) = if focused { (ctx.glyphs.pointer, ctx.theme.accent) } else { ("", ctx.theme.text) };
    let pointer = text::pad(pointer, POINTER_WIDTH.into(), "");
    canvas.line(area, Line::from(vec![Span::styled(pointer, style), Span::styled(label_text(field, ctx), style)]));
}

/// Returns the column range of each option, or `None` if the options don't fit on one row.
fn option_columns(options: &[(String, String)], width: usize) -> Option<Vec<Range<usize>>> {
    let mut at = 0;
    let mut columns = Vec::with_capacity(options.len());
    for (_, label) in options {
        let end = at + OPTION_MARK_WIDTH + text::width(label);
        columns.push(at..end);
        at = end + OPTION_GAP;
    }
    columns.last().is_none_or(|last| last.end <= width).then_some(columns)
}

/// Returns the option that a click on `column` selects. If the options don't fit on one row, only the selected option
/// is shown, and a click selects the next option.
pub(super) fn clicked_option(options: &[(String, String)], chosen: usize, area: Rect, column: u16) -> Option<usize> {
    let Some(columns) = option_columns(options, area.width.into()) else {
        return Some(if chosen + 1 < options.len() { chosen + 1 } else { 0 });
    };
    let column = usize::from(column.checked_sub(area.x)?);
    columns.iter().position(|option| option.contains(&column))
}

fn choice_line(
    options: &[(String, String)],
    chosen: usize,
    width: u16,
    ctx: &RenderContext,
    focused: bool,
) -> Line<'static> {
    let style = |at: usize| if focused && at == chosen { ctx.theme.selected } else { Style::new() };
    if option_columns(options, width.into()).is_none() {
        let Some((_, label)) = options.get(chosen) else {
            return Line::from(Span::styled("< choose >", style(chosen)));
        };
        let count = format!("  {} of {}", chosen + 1, options.len());
        return Line::from(vec![
            Span::styled(format!("< {label} >"), style(chosen)),
            Span::styled(count, ctx.theme.dim),
        ]);
    }
    let mut spans = Vec::with_capacity(options.len() * 2);
    for (at, (_, label)) in options.iter().enumerate() {
        if at > 0 {
            spans.push(Span::raw(" ".repeat(OPTION_GAP)));
        }
        let mark = if at != chosen {
            "( )"
        } else if ctx.plain {
            "(*)"
        } else {
            "(•)"
        };
        spans.push(Span::styled(format!("{mark} {label}"), style(at)));
    }
    Line::from(spans)
}
