//! Draws the assignment screen: the header with its dates and status, the description, and the list.

use lectern_frontend::features::coursework::timed;
use lectern_frontend::features::deadlines::{earn_back, late_rule};
use lectern_proto::v1;
use lectern_tui_kit::overflow::AtMost as _;
use lectern_tui_kit::render_context::{Canvas, RenderContext, is_short, padded};
use lectern_tui_kit::shared::check;
use lectern_tui_kit::{placeholders, text};
use ratatui::layout::Rect;
use ratatui::text::{Line, Span};

use super::AssignmentScreen;
use crate::app::model::Model;
use crate::assignments::keys::{TEAM, WRITE};
use crate::extensions;
use crate::ui::keys::START;
use crate::ui::layout::split_at;
use crate::ui::{header, labels};

/// The maximum number of test result lines shown above the description. The workbench shows them all.
const MAX_TEST_LINES: usize = 3;
/// A lower screen has only one line of test results.
const MIN_HEIGHT_FOR_TESTS: u16 = 24;
/// The description gets up to this many rows before the list gets any, unless the list has the focus.
const TASK_ROWS: u16 = 10;
/// A lower list has no frame, and shows only its title.
const MIN_LIST_HEIGHT: u16 = 4;
/// The minimum width for showing the list beside the description.
const MIN_SPLIT_WIDTH: u16 = 150;

impl AssignmentScreen {
    pub(super) fn draw(&self, model: &Model, area: Rect, canvas: &mut Canvas<'_>) {
        let area = self.saver.view(area, canvas);
        let Some(area) = placeholders::draw_load_state(self.assignment.remote(), "the assignment", area, canvas) else {
            // The assignment hasn't loaded, but the student can still write a draft offline.
            let hint = if lectern_frontend::session::guest::is_on() {
                ""
            } else {
                &canvas.ctx.key_hint(&format!("Press {WRITE} to write your draft. It is saved on this machine."))
            };
            let below = Rect { y: area.bottom().saturating_sub(1), height: area.height.min(1), ..area };
            return canvas.line(below, Line::styled(hint, canvas.ctx.theme.dim));
        };
        let below = header::draw(self.header_lines(model, area, canvas.ctx), area, canvas);
        self.view_body(below, canvas);
    }

    /// Builds the header: title, points, dates, late penalty, status, test results and team.
    fn header_lines(&self, model: &Model, area: Rect, ctx: &RenderContext) -> Vec<Line<'static>> {
        let theme = ctx.theme;
        let Some(assignment) = self.assignment() else { return Vec::new() };
        let settings = assignment.settings.clone().unwrap_or_default();
        let max_lines = header::max_lines_per_group(area);
        let lay_out = |facts: Vec<Span<'static>>| ctx.facts(facts, area.width).at_most(max_lines, ctx);
        let points = Span::styled(lectern_frontend::text::with_points(settings.points_possible), theme.dim);
        let mut lines: Vec<Line<'static>> =
            lay_out(vec![Span::styled(settings.title.clone(), theme.title), points]).collect();
        let time = match self.clock.end(ctx) {
            Some(end) => vec![end],
            None if !self.clock.is_running() => labels::dates(assignment, ctx),
            None if lectern_frontend::session::guest::is_on() => Vec::new(),
            None => vec![Span::raw(ctx.key_hint(&format!("press {START} to open the workbench")))],
        };
        lines.extend(lay_out(time));
        if let Some(cost) = late_rule::describe_for_student(assignment) {
            lines.extend(text::wrapped(&format!("late: {cost}"), area.width, theme.dim).at_most(max_lines, ctx));
        }
        if let Some(admission) = &assignment.admission {
            let (label, style) = (
                lectern_frontend::features::grading::course_grade::admission(admission),
                if admission.admitted { theme.dim } else { theme.warn },
            );
            lines.extend(text::wrapped(&label, area.width, style).at_most(max_lines, ctx));
        }
        for notice in late_rule::retake_notice(assignment)
            .into_iter()
            .chain(earn_back::status(assignment, ctx.now_ms, |at_ms| ctx.time(at_ms)))
            .chain(extensions::screen::request_status(assignment))
        {
            lines.extend(text::wrapped(&notice, area.width, theme.info).at_most(max_lines, ctx));
        }
        lines.extend(lay_out(self.status_spans(assignment, &settings, model, ctx)));
        if let Some(found) = self.check.value() {
            lines.push(Line::from(check::status(found, ctx)));
            if !is_short(area) {
                let max_lines = if area.height < MIN_HEIGHT_FOR_TESTS { 1 } else { MAX_TEST_LINES };
                lines.extend(check::tests(found, area.width, max_lines, ctx));
            }
        }
        if !assignment.team_set.is_empty() {
            let team_line = match &assignment.team {
                Some(team) => format!("{}: {}", team.name, lectern_frontend::features::courses::team::members(team)),
                None => {
                    ctx.key_hint(&format!("This is team work ({}). Press {TEAM} to join a team.", assignment.team_set))
                }
            };
            lines.push(Line::styled(team_line, theme.info));
        }
        lines
    }

    /// Returns the submission status, the number of attempts used, and the accepted submission types.
    fn status_spans(
        &self,
        assignment: &v1::Assignment,
        settings: &v1::AssignmentSettings,
        model: &Model,
        ctx: &RenderContext,
    ) -> Vec<Span<'static>> {
        let theme = ctx.theme;
        let mine = assignment.mine.unwrap_or_default();
        let state = if model.queued.contains(&self.assignment_ref) {
            Span::styled("queued here, NOT submitted", theme.bad)
        } else if model.sending.contains(&self.assignment_ref) {
            Span::styled("being submitted", theme.info)
        } else {
            // Leave the test results out of the status, because the header shows them on a separate line.
            let is_failing =
                mine.test_summary().as_ref().is_some_and(lectern_frontend::features::checks::check::is_failing);
            let mine = Some(v1::MySubmissionState { tests: None, tests_unscored: false, ..mine });
            let status = labels::assignment_status(&v1::Assignment { mine, ..assignment.clone() }, ctx);
            if is_failing { status.style(theme.warn) } else { status }
        };
        let used = match mine.allowed_attempts {
            0 => text::count(mine.attempts_used, "attempt"),
            allowed => format!("{} of {}", mine.attempts_used, text::count(allowed, "attempt")),
        };
        let takes = format!("accepts {}", labels::accepted(settings));
        vec![state, Span::styled(used, theme.dim), Span::styled(takes, theme.dim)]
    }

    fn view_list(&self, area: Rect, framed: bool, canvas: &mut Canvas<'_>) {
        let count =
            if area.height < MIN_LIST_HEIGHT { format!(": {}", self.items.rows().len()) } else { String::new() };
        let title = format!("Attempts and files{count}");
        let inner = if framed { canvas.numbered_pane(area, 2, &title, self.list_focused) } else { area };
        if let Some(inner) = placeholders::draw_load_state(self.attempts.remote(), "your attempts", inner, canvas) {
            self.items.view(inner, canvas, self.list_focused);
        }
    }

    fn view_text(&self, area: Rect, framed: bool, canvas: &mut Canvas<'_>) {
        let inner = if framed { canvas.numbered_pane(area, 1, "What to do", !self.list_focused) } else { area };
        let inner = padded(area, inner);
        if let Some(assignment) = self.assignment().filter(|it| timed::awaits_start(it)) {
            self.start.view(assignment, inner, canvas);
        } else if self.description.is_empty() {
            let hidden = self.assignment().is_some_and(|it| it.content_hidden);
            let message = if hidden { labels::DESCRIPTION_HIDDEN } else { "There is no description." };
            canvas.line(inner, Line::styled(message, canvas.ctx.theme.dim));
        } else {
            self.description.view(inner, canvas, !self.list_focused);
        }
    }

    fn view_body(&self, area: Rect, canvas: &mut Canvas<'_>) {
        if area.height < 10 {
            // There isn't enough height for both panes, so show only the focused one.
            return if self.list_focused {
                self.view_list(area, false, canvas);
            } else {
                self.view_text(area, false, canvas);
            };
        }
        if area.width >= MIN_SPLIT_WIDTH && !canvas.ctx.plain {
            let (text, list) = split_at(area, area.width / 2 + 4);
            self.view_text(text, true, canvas);
            return self.view_list(list, true, canvas);
        }
        let list = self.list_height(area, canvas.ctx);
        let text = Rect { height: area.height - list, ..area };
        self.view_text(text, true, canvas);
        self.view_list(Rect { y: text.bottom(), height: list, ..area }, true, canvas);
    }

    /// Returns the height of the list below the description.
    fn list_height(&self, area: Rect, ctx: &RenderContext) -> u16 {
        let rows = u16::try_from(self.items.rows().len()).unwrap_or(u16::MAX).saturating_add(2);
        let wanted = rows.clamp(MIN_LIST_HEIGHT, area.height / 2);
        if self.list_focused {
            return wanted;
        }

        let task = self.description.height(area.width.saturating_sub(4), TASK_ROWS, ctx.plain);
        let left = area.height.saturating_sub(task + 2);
        if left < MIN_LIST_HEIGHT { 1 } else { wanted.min(left) }
    }
}
