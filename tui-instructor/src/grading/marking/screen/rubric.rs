//! Draws the rubric pane. The pane shows each criterion's score, and the selected criterion's levels with the digit key
//! for each level.

use lectern_frontend::features::grading::rubric::level_points;
use lectern_frontend::text::format::points;
use lectern_proto::v1::{self, Criterion};
use lectern_tui_kit::render_context::{Canvas, RenderContext};
use lectern_tui_kit::text;
use ratatui::layout::Rect;
use ratatui::text::{Line, Span};

use super::GradingScreen;
use super::marking::Focus;
use super::pointer::Target;
use super::view::state_lines;
use crate::app::model::{Model, WorkRef};
use crate::grading::marking::sheet::{Mark, Sheet};

/// The number of levels that can be selected with a digit key.
const MAX_DIGIT_KEYS: usize = 9;
/// The width of the digit and the check box before a level's title.
const LEVEL_INDENT: usize = 8;

impl GradingScreen {
    /// Returns the number of rows that the rubric needs at `width`, or `None` if there is no rubric.
    pub(super) fn rubric_height(&self, model: &Model, width: u16, ctx: &RenderContext) -> Option<u16> {
        let rubric = self.rubric(model)?;
        let levels = self.level_rows(model, width).len();
        // Always reserve a row for the save status, so that the layout doesn't jump when the status appears.
        let status_rows = self.rubric_status_lines(model, &self.work_ref(), width, ctx).len().max(1);
        // Three more rows: the total, the adjustment, and a comment or hint.
        u16::try_from(rubric.criteria.len() + levels + status_rows + 3).ok()
    }

    /// Returns the index of the level on each row below the selected criterion. A long title takes several rows.
    fn level_rows(&self, model: &Model, width: u16) -> Vec<usize> {
        let Some(criterion) = self.criterion(model) else { return Vec::new() };
        let levels = criterion.levels.iter().enumerate();
        levels.flat_map(|(at, level)| vec![at; level_title(criterion, level, width.into()).len()]).collect()
    }

    /// Renders the save status and late deduction shown below the total, wrapped to `width`.
    fn rubric_status_lines(
        &self,
        model: &Model,
        work_ref: &WorkRef,
        width: u16,
        ctx: &RenderContext,
    ) -> Vec<Line<'static>> {
        let states = state_lines(model, work_ref, ctx).into_iter().chain(self.lateness_line(model, work_ref, ctx));
        states.flat_map(|line| text::wrapped(&line.to_string(), width, line.style)).collect()
    }

    pub(super) fn view_rubric(&self, model: &Model, work_ref: &WorkRef, area: Rect, canvas: &mut Canvas<'_>) {
        let Some(rubric) = self.rubric(model) else { return };
        let ctx = canvas.ctx;
        let empty_sheet = Sheet::default();
        let sheet = model.grading.sheet(work_ref).unwrap_or(&empty_sheet);
        let mut header = vec![total_line(rubric, sheet, ctx)];
        let width = area.width.saturating_sub(1);
        header.extend(self.rubric_status_lines(model, work_ref, width, ctx));
        let used = u16::try_from(header.len()).unwrap_or(u16::MAX).min(area.height);
        canvas.lines(area, header);
        let below = Rect { y: area.y + used, height: area.height - used, ..area };
        let (lines, selected_row) = self.criteria_lines(model, rubric, sheet, width.into(), ctx);
        // Scroll so that the selected criterion and its levels stay visible.
        let height = usize::from(below.height);
        let levels = self.level_rows(model, width);
        let end = (selected_row + 2 + levels.len()).min(lines.len());
        let skipped = end.saturating_sub(height).min(selected_row);
        // Each criterion has one row. The selected one is followed by its levels, and then by its details.
        let inserted = lines.len() - rubric.criteria.len() - 1;
        for (row, at) in below.rows().zip(skipped..lines.len()) {
            let target = match at.checked_sub(selected_row + 1) {
                None => Target::Criterion(at),
                Some(offset) if offset < levels.len() => Target::Level(levels[offset]),
                Some(detail) if detail < inserted => Target::Score,
                Some(_) => Target::Criterion(at - inserted),
            };
            self.clickable(row, target);
        }
        canvas.lines(below, lines.into_iter().skip(skipped));
    }

    /// Renders a line per criterion, with details below the selected one. Also returns the index of the selected line.
    fn criteria_lines(
        &self,
        model: &Model,
        rubric: &v1::Rubric,
        sheet: &Sheet,
        width: usize,
        ctx: &RenderContext,
    ) -> (Vec<Line<'static>>, usize) {
        let (mut lines, mut selected_row) = (Vec::new(), 0);
        for criterion in &rubric.criteria {
            let mark = sheet.mark(&criterion.key);
            let is_selected = self.criterion(model) == Some(criterion);
            if is_selected {
                selected_row = lines.len();
            }
            lines.push(criterion_line(criterion, &mark, is_selected, width, ctx));
            if is_selected {
                lines.extend(level_lines(criterion, &mark, width, ctx));
                lines.extend(detail_lines(criterion, &mark, sheet, width, ctx));
            }
        }
        let is_selected = matches!(self.marking.focus, Focus::Adjustment);
        let adjustment = sheet.adjustment();
        let style = match (is_selected, &*adjustment) {
            (true, _) => ctx.theme.accent,
            (false, "0") => ctx.theme.dim,
            (false, _) => ctx.theme.text,
        };
        if is_selected {
            selected_row = lines.len();
        }
        let name = text::pad_before("Adjustment", &adjustment, width.saturating_sub(2), ctx.glyphs.ellipsis);
        lines.push(Line::from(vec![pointer(is_selected, ctx), Span::styled(name, style), Span::raw(adjustment)]));
        if is_selected {
            lines.push(Line::styled("    begins with + or -", ctx.theme.dim));
        }
        (lines, selected_row)
    }
}

fn total_line(rubric: &v1::Rubric, sheet: &Sheet, ctx: &RenderContext) -> Line<'static> {
    let (score, complete) = sheet.total(rubric);
    let unscored = rubric.criteria.iter().filter(|it| sheet.mark(&it.key).awarded_points(it).is_none()).count();
    let possible = points(rubric.points_possible);
    let mut spans = vec![
        Span::styled("Score ", ctx.theme.key),
        Span::styled(points(score), if complete { ctx.theme.title } else { ctx.theme.dim }),
        Span::raw(format!(" of {possible}")),
    ];
    if !complete {
        spans.push(Span::styled(format!(", {unscored} unscored"), ctx.theme.accent));
    }
    Line::from(spans)
}

pub(super) fn pointer(is_selected: bool, ctx: &RenderContext) -> Span<'static> {
    Span::raw(if is_selected { text::pad(ctx.glyphs.pointer, 2, "") } else { "  ".into() })
}

/// Renders a criterion's title and score on one line, such as `Right            4/6`.
fn criterion_line(
    criterion: &Criterion,
    mark: &Mark,
    is_selected: bool,
    width: usize,
    ctx: &RenderContext,
) -> Line<'static> {
    let earned = match (&mark.points, mark.awarded_points(criterion)) {
        (Some(typed), _) if mark.given => text::clean(typed),
        (_, Some(worth)) => points(worth),
        _ => ctx.glyphs.dash.into(),
    };
    let earned = format!("{earned}/{}", points(criterion.points));
    let title = text::pad_before(&text::clean(&criterion.title), &earned, width.saturating_sub(2), ctx.glyphs.ellipsis);
    let style = match (is_selected, mark.given) {
        (true, _) => ctx.theme.accent,
        (false, true) => ctx.theme.text,
        (false, false) => ctx.theme.dim,
    };
    Line::from(vec![pointer(is_selected, ctx), Span::styled(title, style), Span::raw(earned)])
}

/// Wraps a level's title, so that it fits between the check box and the points.
fn level_title(criterion: &Criterion, level: &v1::RatingLevel, width: usize) -> Vec<String> {
    let taken = LEVEL_INDENT + text::width(&level_points(criterion, level)) + 1;
    text::wrap(&text::clean(&level.title), width.saturating_sub(taken).max(1))
}

/// Renders a criterion's levels, each with the digit key that selects it.
fn level_lines(criterion: &Criterion, mark: &Mark, width: usize, ctx: &RenderContext) -> Vec<Line<'static>> {
    let mut lines = Vec::new();
    for (at, level) in criterion.levels.iter().enumerate() {
        let ticked = mark.given && mark.levels.contains(&level.key);
        let digit = if at < MAX_DIGIT_KEYS { (at + 1).to_string() } else { " ".into() };
        let tick = if ticked { "[x]" } else { "[ ]" };
        let style = if ticked { ctx.theme.good } else { ctx.theme.text };
        let worth = level_points(criterion, level);

        let mut rows = level_title(criterion, level, width).into_iter();
        let first = rows.next().unwrap_or_default();
        let first = text::pad_before(&first, &worth, width.saturating_sub(LEVEL_INDENT), ctx.glyphs.ellipsis);
        lines.push(Line::from(vec![
            Span::styled(format!("  {digit} "), ctx.theme.key),
            Span::styled(format!("{tick} {first}"), style),
            Span::styled(worth, ctx.theme.dim),
        ]));
        lines.extend(rows.map(|row| Line::styled(" ".repeat(LEVEL_INDENT) + &row, style)));
    }
    lines
}

/// Renders the first line of a criterion's comment, followed by the saved score and the grader who gave that score.
fn detail_lines(
    criterion: &Criterion,
    mark: &Mark,
    sheet: &Sheet,
    width: usize,
    ctx: &RenderContext,
) -> Vec<Line<'static>> {
    let mut lines = Vec::new();
    let comment = text::first_line(&mark.comment);
    if !comment.is_empty() {
        let label = text::pad(&format!("    {comment}"), width, ctx.glyphs.ellipsis);
        lines.push(Line::styled(label, ctx.theme.info));
    }
    if let Some(saved) = sheet.saved_mark(&criterion.key).filter(|saved| !saved.cleared) {
        let grader = saved.grader.as_ref().map_or_default(|who| text::clean(&who.name));
        let label = format!("    {} by {grader}", points(saved.points));
        lines.push(Line::styled(text::pad(&label, width, ctx.glyphs.ellipsis), ctx.theme.dim));
    }

    // Digits don't move on from these criteria, so say what does.
    if lines.is_empty() && criterion.levels.is_empty() {
        lines.push(Line::styled("    type points, then down", ctx.theme.dim));
    } else if lines.is_empty() && criterion.scoring() != v1::Scoring::One {
        lines.push(Line::styled("    select any, then down", ctx.theme.dim));
    }
    lines
}
