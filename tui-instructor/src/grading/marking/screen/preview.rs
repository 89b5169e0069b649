//! A preview of the selected submission, shown next to the submission list.

use std::cell::Cell;

use lectern_frontend::text::format::points;
use lectern_tui_kit::remote::{Remote, RequestId};
use lectern_tui_kit::render_context::{Canvas, RenderContext};
use lectern_tui_kit::widgets::{markdown, preview};
use lectern_tui_kit::{placeholders, text};
use ratatui::layout::Rect;
use ratatui::text::{Line, Span};

use super::parts::RowCache;
use super::sections::{Sections, Source};
use super::view::submission_time_line;
use super::work_scroll::{Parts as _, Spot};
use crate::app::effects::Effect;
use crate::app::model::{Model, WorkRef};
use crate::app::program::Cx;
use crate::grading::marking::loading;
use crate::grading::marking::sheet::Sheet;
use crate::grading::marking::work::Work;

/// The width that the submission list needs next to the preview.
const MIN_LIST_WIDTH: u16 = 72;

/// The pane that previews the selected submission.
pub struct Preview {
    row_cache: RowCache,
    /// Whether the preview fits on the screen. Set while drawing, and assumed true before the first frame.
    is_visible: Cell<bool>,
    /// The running debounce timer, and the submission that was selected when it started.
    debounce: Option<(RequestId, Option<WorkRef>)>,
}

impl Default for Preview {
    fn default() -> Self {
        Self { row_cache: RowCache::default(), is_visible: Cell::new(true), debounce: None }
    }
}

impl Preview {
    /// Handles a change of selection. Loading is debounced, so scrolling past a submission sends no request.
    pub fn select(&mut self, work_ref: Option<WorkRef>, cx: &mut Cx<'_>) {
        let is_wanted = |work_ref: &WorkRef| cx.model.grading.needs_load(work_ref);
        if self.is_visible.get() && self.debounce.is_none() && work_ref.as_ref().is_some_and(is_wanted) {
            self.debounce = Some((cx.request(Effect::Pause), work_ref));
        }
    }

    /// Returns true if the preview is visible, but its submission hasn't been requested yet. This happens when widening
    /// the window reveals the preview.
    pub fn is_unrequested(&self, work_ref: Option<&WorkRef>, model: &Model) -> bool {
        self.is_visible.get() && self.debounce.is_none() && work_ref.is_some_and(|it| model.grading.work(it).is_none())
    }

    /// Handles the end of the debounce delay. Loads the selected submission if the selection is unchanged, and
    /// otherwise waits again.
    pub fn on_debounce_elapsed(&mut self, request: RequestId, work_ref: Option<WorkRef>, cx: &mut Cx<'_>) {
        let Some((_, before)) = self.debounce.take_if(|(timer, _)| *timer == request) else { return };
        match &work_ref {
            Some(selected) if before == work_ref => loading::ensure_work_loaded(selected, cx),
            _ => self.select(work_ref, cx),
        }
    }

    /// Splits `area` between the list and the preview. There is no preview on a narrow screen or in screen reader mode.
    pub fn split_area(&self, area: Rect, ctx: &RenderContext) -> (Rect, Option<Rect>) {
        let divided = preview::beside(area, MIN_LIST_WIDTH, ctx);
        self.is_visible.set(divided.1.is_some());
        divided
    }

    /// Draws the start of a student's submission, with the scores below it.
    pub fn view(&self, model: &Model, work_ref: Option<&WorkRef>, name: &str, area: Rect, canvas: &mut Canvas<'_>) {
        canvas.has_preview = true;
        let inner = canvas.pane(area, name, false);
        let Some(work_ref) = work_ref else {
            return canvas.line(inner, Line::styled("Nothing was submitted.", canvas.ctx.theme.dim));
        };
        let not_loaded = Remote::default();
        let work = model.grading.work(work_ref).unwrap_or(&not_loaded);
        let Some(content_area) = placeholders::draw_load_state(work, "the submission", inner, canvas) else { return };
        let Some(work) = work.value() else { return };
        let content_area = canvas.header(content_area, [submission_time_line(work, canvas.ctx)]);
        let scores = score_lines(model, work_ref, content_area.width, canvas.ctx);
        let scores_height = u16::try_from(scores.len()).unwrap_or(u16::MAX).min(content_area.height / 2);
        let body = Rect { height: content_area.height - scores_height, ..content_area };
        self.view_body(model, work_ref, work, body, canvas);
        canvas.lines(Rect { y: body.bottom(), height: scores_height, ..content_area }, scores);
    }

    fn view_body(&self, model: &Model, work_ref: &WorkRef, work: &Work, area: Rect, canvas: &mut Canvas<'_>) {
        let source = Source {
            user: &work_ref.user,
            work,
            file_text: &|file_id| model.grading.file_text(file_id),
            notes: &|_| Vec::new(),
            cache: &self.row_cache,
        };
        let Some(sections) = Sections::new(source, area.width, canvas.ctx) else { return };
        let rows = sections.rows_from(Spot::default(), canvas.ctx.overflow.lines_needed(area.height));
        canvas.lines(area, rows.into_iter().map(|spot| sections.render(spot, None, None)));
    }
}

/// Renders the score for each criterion, or the overall score if there is no rubric, followed by the feedback.
pub(super) fn score_lines(model: &Model, work_ref: &WorkRef, width: u16, ctx: &RenderContext) -> Vec<Line<'static>> {
    let theme = ctx.theme;
    let mut lines = vec![Line::default()];
    match (model.grading.rubric_of(work_ref), model.grading.grade(work_ref)) {
        (Some(rubric), _) => {
            let empty_sheet = Sheet::default();
            let sheet = model.grading.sheet(work_ref).unwrap_or(&empty_sheet);
            let facts = rubric.criteria.iter().map(|criterion| {
                let worth = sheet.mark(&criterion.key).awarded_points(criterion);
                let earned = worth.map_or_else(|| ctx.glyphs.dash.to_owned(), points);
                let style = if worth.is_some() { theme.text } else { theme.accent };
                Span::styled(format!("{} {earned}/{}", criterion.title, points(criterion.points)), style)
            });
            lines.extend(ctx.facts(facts, width));
        }
        (None, Some(grade)) => {
            lines.push(Line::styled(
                format!("Score {} of {}", points(grade.score), points(grade.points_possible)),
                theme.title,
            ));
        }
        (None, None) => lines.push(Line::styled("not graded", theme.accent)),
    }
    let feedback = markdown::without_backticks(&model.grading.feedback(work_ref));
    let feedback = text::wrapped(feedback.trim(), width, theme.dim);
    lines.extend(feedback.filter(|line| line.width() > 0));
    lines
}
