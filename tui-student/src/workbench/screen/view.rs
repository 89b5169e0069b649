//! Draws the workbench.

use lectern_client::TestObstacle;
use lectern_frontend::features::checks::{check, remote_tests};
use lectern_tui_kit::action::REFRESH;
use lectern_tui_kit::overflow::AtMost as _;
use lectern_tui_kit::remote::Failure;
use lectern_tui_kit::render_context::{Canvas, RenderContext, is_short, padded};
use lectern_tui_kit::theme::Theme;
use lectern_tui_kit::widgets::markdown;
use lectern_tui_kit::{placeholders, text};
use ratatui::layout::Rect;
use ratatui::text::{Line, Span};

use super::results::Row;
use super::{Panel, Workbench, difference};
use crate::app::model::Model;
use crate::ui::header;
use crate::ui::keys::START;
use crate::ui::layout::{collapses, has_two_columns, split_at, stack, table_height};
use crate::workbench::keys::{EDIT_FILE, NEW_FILE, RUN_ON_SERVER, SUBMIT_FOLDER, SWITCH_RESULTS};

/// The minimum height for showing the code below the result.
const MIN_CODE_HEIGHT: u16 = 24;

/// The screen lines of the selected test's output, cached for one width and theme.
pub(super) struct Detail {
    key: (String, u16, Theme),
    lines: Vec<Line<'static>>,
}

impl Workbench {
    pub(super) fn draw(&self, model: &Model, area: Rect, canvas: &mut Canvas<'_>) {
        let mut lines = self.exam.header_lines(model, area.width, canvas.ctx);
        lines.extend(self.starter.lines(area, canvas.ctx));
        lines.extend(self.header_lines(model, area, canvas.ctx));
        let mut area = header::draw(lines, area, canvas);
        if let Some(input) = &self.new_name {
            input.view("New file: ", Rect { height: area.height.min(1), ..area }, canvas, true);
            area = Rect { y: area.y + 1, height: area.height.saturating_sub(1), ..area };
        }
        let has_tests =
            !self.tests.rows().is_empty() || model.assignment(&self.assignment_ref).is_none_or(|it| it.has_checker);
        let tests_height = table_height(self.tests.rows().len());
        let files_height = if self.folder.is_some() { table_height(self.files.rows().len()) } else { 0 };
        let [tests, result, files] = if has_two_columns(area, canvas.ctx) {
            let longest = self.tests.rows().iter().map(|row| text::width(&row.test.name)).max().unwrap_or(0);
            let wanted = u16::try_from(longest + 14).unwrap_or(u16::MAX);
            let (left, right) = split_at(area, wanted.clamp(30, area.width * 2 / 5));
            let main = usize::from((self.focus == Panel::Files && collapses(left)) || (!has_tests && files_height > 0));
            let files_height = if main == 0 && collapses(left) { files_height.min(1) } else { files_height };
            let parts = stack(left, &[tests_height, files_height], main);
            [parts[0], right, parts[1]]
        } else {
            let files_height = if self.focus == Panel::Files { files_height } else { files_height.min(1) };
            let needed = [tests_height, area.height / 2, files_height];
            let main = usize::from(self.focus != Panel::Tests || area.height >= 14);
            let parts = stack(area, &needed, if self.focus == Panel::Files { 2 } else { main });
            [parts[0], parts[1], parts[2]]
        };
        let code_height = self.code_height(result.height, has_tests);
        let result = Rect { height: result.height - code_height, ..result };
        let code = Rect { y: result.bottom(), height: code_height, ..result };
        self.areas.set([tests, result, files, code]);
        if code_height > 0 {
            let name = self.target.as_ref().map_or_else(|| "Code".into(), |(file, _)| file.name.clone());
            let inner = canvas.numbered_pane(code, 4, &name, self.focus == Panel::Code);
            if self.target.is_some() {
                self.code.view(inner, canvas);
            }
        }
        let inner = canvas.numbered_pane(tests, 1, "Tests", self.focus == Panel::Tests);
        self.tests.view(inner, canvas, self.focus == Panel::Tests);
        match self.task_instead_of_result(model) {
            Some(task) => self.draw_task(task, result, canvas),
            None => self.draw_result(result, canvas),
        }
        if !files.is_empty() {
            let inner = canvas.numbered_pane(files, 3, "Files", self.focus == Panel::Files);
            self.files.view(inner, canvas, self.focus == Panel::Files);
        }
    }

    /// Returns how many of the result's rows go to the code. Whichever of the two is empty leaves its room to the other.
    fn code_height(&self, rows: u16, has_tests: bool) -> u16 {
        if self.folder.is_none() || (self.target.is_none() && self.focus != Panel::Code) {
            0
        } else if !has_tests {
            rows.saturating_sub(1)
        } else if rows >= MIN_CODE_HEIGHT {
            rows / 2
        } else {
            0
        }
    }

    /// Returns the last component of the working folder's path, such as `hw1/`.
    fn folder_name(&self) -> String {
        let name = self.folder.as_ref().and_then(|folder| folder.file_name()).unwrap_or_default();
        format!("{}/", name.to_string_lossy())
    }

    fn header_lines(&self, model: &Model, area: Rect, ctx: &RenderContext) -> Vec<Line<'static>> {
        let theme = ctx.theme;
        let mut facts: Vec<Line<'static>> = Vec::new();
        match self.check() {
            Some(found) if check::has_score(found) => {
                let summary = found.report.as_ref().map_or_default(check::summarise);
                let style = if check::is_failing(&summary) { theme.warn } else { theme.good };
                let (part, whole) = check::fraction(&summary);
                let mut spans = ctx.meter(part, whole, 10, style).to_vec();
                spans.push(Span::styled(format!(" {}", check::status_text(found)), theme.title));
                facts.push(Line::from(spans));
                facts.extend(
                    (summary.failed > 0).then(|| Line::styled(format!("{} failed", summary.failed), theme.bad)),
                );
                facts.extend((found.hidden_tests > 0).then(|| Line::raw(format!("{} hidden", found.hidden_tests))));
            }
            Some(found) => facts.push(Line::styled(check::status_text(found), theme.info)),
            None => {}
        }
        let server_run = self.server.latest.as_ref().filter(|_| self.shows_folder());
        if let Some(run) = server_run {
            facts.push(Line::raw(format!("{} on the server", self.folder_name())));
            facts.push(Line::raw(remote_tests::runs_left(run)));
        } else if self.shows_folder() {
            facts.push(Line::raw(format!("{} on this machine", self.folder_name())));
        } else if let Some(found) = self.check() {
            facts.push(Line::raw(format!("attempt {}", found.attempt)));
        }
        if self.server.pending.is_running() {
            facts.push(Line::styled(format!("running on the server {}", ctx.glyphs.ellipsis), theme.info));
        } else if self.local.remote().is_loading() {
            facts.push(Line::styled(format!("running {}", ctx.glyphs.ellipsis), theme.info));
        }
        let mut lines = ctx.facts(facts, area.width);
        let has_no_tests = model.assignment(&self.assignment_ref).is_some_and(|it| !it.has_checker);
        let setup =
            self.needs_setup().then(|| Failure::local(format!("they need a setup. Press {REFRESH} to allow it")));
        let (hint, style) = match (setup.as_ref().or(self.local.remote().failure()), &self.folder) {
            _ if self.server.pending.is_running() && self.exam.clock.is_running() => (
                format!("The server tests submissions first. If this is slow, press {SUBMIT_FOLDER} to submit."),
                theme.warn,
            ),
            _ if self.missing.is_some() => {
                let name = self.missing.as_deref().unwrap_or_default().to_owned();
                (format!("This test needs {name}. Press {EDIT_FILE} to create it."), theme.warn)
            }
            _ if server_run.is_some() && self.server.sent.as_deref() != Some(self.files.rows()) => {
                (format!("Your files have changed. Press {RUN_ON_SERVER} to test them on the server."), theme.warn)
            }
            _ if server_run.is_some() => {
                (format!("Nothing was submitted. Press {RUN_ON_SERVER} to run the tests again."), theme.dim)
            }
            (None, Some(_)) if self.shows_folder() && self.check().is_some_and(|found| found.report.is_none()) => {
                (format!("Press {RUN_ON_SERVER} to run the tests on the server."), theme.warn)
            }
            (Some(_), Some(_)) if self.lacks_exam_files() => (
                format!("Your folder is empty. Press {START} to get any starter files, or {NEW_FILE} to add a file."),
                theme.warn,
            ),
            (Some(_), Some(_)) if self.exam.clock.is_running() && has_no_tests => {
                (format!("This exam has no tests. Edit the files in {}.", self.folder_name()), theme.dim)
            }
            (Some(failure), _) if failure.test_obstacle == Some(TestObstacle::NoPublicTests) => {
                ("There are no public tests. Your submissions are tested.".into(), theme.dim)
            }
            (Some(failure), _) => {
                let why = placeholders::failure_message(failure);
                (format!("Press {RUN_ON_SERVER} to test on the server. Not run on this machine: {why}."), theme.warn)
            }
            (None, Some(_)) if self.shows_folder() && is_short(area) => return lines,
            (None, Some(_)) if self.shows_folder() => {
                ("The public tests run each time you save a file. They submit nothing.".into(), theme.dim)
            }
            (None, Some(_)) => {
                (format!("Press {SWITCH_RESULTS} to see the results for {}.", self.folder_name()), theme.dim)
            }
            (None, None) if self.start_disabled_reason(model).is_none() => {
                (format!("Press {START} to create a folder for this work, and test it as you edit."), theme.dim)
            }
            (None, None) => return lines,
        };
        let hint = ctx.key_hint(&hint);
        lines.extend(text::wrapped(&hint, area.width, style).at_most(header::max_lines_per_group(area).min(3), ctx));
        lines
    }

    /// Returns the assignment's instructions while the folder is empty, and so has no result to show.
    fn task_instead_of_result<'m>(&self, model: &'m Model) -> Option<&'m str> {
        let has_result = !self.tests.rows().is_empty() || self.check().is_some_and(check::is_pending);
        let is_empty = self.folder.is_some() && self.files.rows().is_empty() && !has_result;
        let task = &model.assignment(&self.assignment_ref)?.settings.as_ref()?.description;
        (is_empty && !task.trim().is_empty()).then_some(task)
    }

    fn draw_task(&self, task: &str, area: Rect, canvas: &mut Canvas<'_>) {
        let inner = padded(area, canvas.numbered_pane(area, 2, "Task", self.focus == Panel::Result));
        let lines = markdown::lines(task, inner.width, canvas.ctx);
        self.scroll.view(lines.len(), |at| lines[at].clone(), inner, canvas);
    }

    fn draw_result(&self, area: Rect, canvas: &mut Canvas<'_>) {
        let selected = self.tests.selected();
        let title = selected.map_or_else(|| "Result".into(), |row| row.test.name.clone());
        let inner = padded(area, canvas.numbered_pane(area, 2, &title, self.focus == Panel::Result));
        let Some(row) = selected else {
            // Otherwise the page keys would go on scrolling the text that was here before.
            self.scroll.view(0, |_| Line::default(), inner, canvas);

            let remote = self.submitted.remote();
            if !self.shows_folder() && self.check().is_none() && (remote.is_loading() || remote.failure().is_some()) {
                placeholders::draw_load_state(remote, "the result", inner, canvas);
            } else if !self.shows_folder() && self.check().is_some_and(check::is_pending) {
                let notice = "Your code is being tested. The results will appear here.";
                canvas.lines(inner, text::wrapped(notice, inner.width, canvas.ctx.theme.dim));
            }
            return;
        };
        let key = (row.key.clone(), inner.width, canvas.ctx.theme);
        let mut cached = self.detail.borrow_mut();
        cached.take_if(|detail| detail.key != key);
        let detail = cached.get_or_insert_with(|| Detail { lines: detail_lines(row, inner.width, canvas.ctx), key });
        self.scroll.view(detail.lines.len(), |at| detail.lines[at].clone(), inner, canvas);
    }
}

fn detail_lines(row: &Row, width: u16, ctx: &RenderContext) -> Vec<Line<'static>> {
    match (row.test.output.trim().is_empty(), row.test.passed) {
        (false, _) => difference::lines(&row.test.output, width, ctx),
        (true, true) => vec![Line::styled(format!("{} Passed.", ctx.glyphs.done), ctx.theme.good)],
        (true, false) => vec![Line::styled("Failed. The test gives no details.", ctx.theme.bad)],
    }
}
