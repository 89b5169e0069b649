//! The screen for an assignment's automatic tests. It shows the tests' settings and the queue. If a test is faulty, the
//! instructor can stop all tests here.

use lectern_proto::v1;
use lectern_tui_kit::action::Action;
use lectern_tui_kit::operation::{Live, LiveData, Ticket};
use lectern_tui_kit::render_context::Canvas;
use lectern_tui_kit::screen::{About, Confirm, Event, Screen};
use lectern_tui_kit::selection::Selection;
use lectern_tui_kit::widgets::Part;
use lectern_tui_kit::widgets::scroll::Scroll;
use lectern_tui_kit::{placeholders, text};
use ratatui::layout::Rect;
use ratatui::text::Line;

use super::keys::{CHECKER_SCOPE, RERUN, RESULTS, STOP_TESTS};
use super::{Checker, form, request, set_stopped, summary};
use crate::app::model::AssignmentRef;
use crate::app::{Cx, Instructor, Job, Model};
use crate::grading::rubrics::Rubric;
use crate::ui::keys::{ADD, DELETE, EDIT};

/// The width of the label that starts each line of the summary.
const LABEL_WIDTH: usize = 9;
/// How often to read the queue. No event says that a wait has grown, or that other courses have submitted.
const QUEUE_INTERVAL_MS: i64 = 10_000;

/// Shows an assignment's automatic tests, and lets the instructor edit, stop or remove them.
pub struct CheckerScreen {
    hw: AssignmentRef,
    checker: Live<Checker>,
    /// The form offers the rubric's criteria.
    rubric: Live<Rubric>,
    /// When to read the queue again, unless it is empty.
    reload_at_ms: Option<i64>,
    saving: Ticket<()>,
    scroll: Scroll,
}

impl CheckerScreen {
    pub fn new(hw: AssignmentRef) -> Self {
        let checker = Live::new(hw.request());
        let rubric = Live::new(Rubric { hw: hw.clone() });
        Self { hw, checker, rubric, reload_at_ms: None, saving: Ticket::default(), scroll: Scroll::default() }
    }

    fn loaded_checker(&self) -> Option<&v1::Checker> {
        self.checker.value()?.checker.as_ref()
    }

    /// Returns the job that starts stopped tests, or asks to stop running ones.
    fn toggle_stopped(&self, current: &v1::Checker) -> Job {
        let job = Job::save(set_stopped(&self.hw, !current.stopped, current.version, String::new()));
        if current.stopped {
            return job.saying("The tests are started.");
        }
        job.saying("The tests are stopped.").confirm(Confirm {
            question: format!("Stop the tests of {}?", self.hw.assignment),
            consequence: "Students no longer see results, and nothing is tested until you start them again.".into(),
            yes: "stop".into(),
        })
    }

    fn remove(&self, current: &v1::Checker) -> Job {
        let job = Job::save(request(&self.hw, None, current.version, String::new()));
        job.saying("The tests are removed.").confirm(Confirm {
            question: format!("Remove the tests of {}?", self.hw.assignment),
            consequence: "Grades are kept. Students no longer see results.".into(),
            yes: "remove".into(),
        })
    }
}

impl Screen<Instructor> for CheckerScreen {
    fn about(&self, _model: &Model) -> About {
        About::new(&CHECKER_SCOPE, "tests")
    }

    fn selection(&self, _model: &Model, _opened_for: Selection) -> Selection {
        Selection::of_assignment(&self.hw)
    }

    fn disabled(&self, action: &Action, _model: &Model) -> Option<String> {
        match *action {
            EDIT | STOP_TESTS | DELETE | RESULTS | RERUN if self.checker.value().is_none() => {
                Some("The tests are not loaded yet.".into())
            }
            STOP_TESTS | DELETE if self.saving.is_running() => Some("The last change is still being saved.".into()),
            STOP_TESTS | DELETE | RESULTS | RERUN if self.loaded_checker().is_none() => {
                Some(format!("No tests yet. Press {EDIT} to set them."))
            }
            _ => None,
        }
    }

    fn queries(&mut self) -> Vec<&mut dyn LiveData<Instructor>> {
        vec![&mut self.checker, &mut self.rubric]
    }

    fn on(&mut self, event: Event<'_, Instructor>, cx: &mut Cx<'_>) {
        match event {
            Event::Answered => {
                if let Some(found) = self.checker.arrived() {
                    let is_busy = found.queue.is_some_and(|queue| queue.length > 0);
                    self.reload_at_ms = is_busy.then_some(cx.now_ms + QUEUE_INTERVAL_MS);
                }
            }
            Event::Woke => {
                if self.reload_at_ms.is_some_and(|at_ms| at_ms <= cx.now_ms) {
                    self.reload_at_ms = Some(cx.now_ms + QUEUE_INTERVAL_MS);
                    self.checker.reload();
                }
            }
            Event::Saved | Event::Resumed => self.checker.reload(),
            _ => {}
        }
    }

    fn wakes_at(&self, _model: &Model, _now_ms: i64) -> Option<i64> {
        self.reload_at_ms
    }

    fn act(&mut self, action: &Action, cx: &mut Cx<'_>) -> bool {
        match (*action, self.loaded_checker()) {
            (EDIT, current) => {
                let criteria =
                    self.rubric.value().iter().flat_map(|it| &it.criteria).map(|it| it.key.clone()).collect();
                cx.push(form::edit(&self.hw, current, criteria, cx.model));
            }
            (STOP_TESTS, Some(current)) => self.saving = cx.start(self.toggle_stopped(current)),
            (DELETE, Some(current)) => self.saving = cx.start(self.remove(current)),
            _ => return self.scroll.act(action),
        }
        true
    }

    fn part(&mut self) -> Option<&mut dyn Part> {
        Some(&mut self.scroll)
    }

    fn view(&self, _model: &Model, area: Rect, canvas: &mut Canvas<'_>) {
        let inner = canvas.text_pane(area, &format!("Tests of {}", self.hw.assignment), true);
        let Some(content_area) = placeholders::draw_load_state(self.checker.remote(), "the tests", inner, canvas)
        else {
            return;
        };
        let Some(response) = self.checker.value() else { return };
        let theme = canvas.ctx.theme;
        let Some(current) = &response.checker else {
            let notice = canvas.ctx.key_hint(&format!(
                "No tests yet. Press {ADD} to write input/output tests, or {EDIT} to upload your \
                          repository, or tests for Gradescope or GitHub Classroom."
            ));
            return canvas.lines(content_area, text::wrapped(&notice, content_area.width, theme.dim));
        };

        let mut lines: Vec<Line<'static>> = Vec::new();
        for line in summary::describe(current, response) {
            let (mut label, value) = line.split_at(line.floor_char_boundary(LABEL_WIDTH));
            let style = match label.trim_end() {
                "PROBLEM" => theme.bad,
                "WARNING" | "STOPPED" | "PAUSED" => theme.warn,
                _ => theme.text,
            };
            for row in text::wrap(value, usize::from(content_area.width).saturating_sub(LABEL_WIDTH).max(1)) {
                lines.push(Line::styled(format!("{label:LABEL_WIDTH$}{row}"), style));
                label = "";
            }
        }
        self.scroll.view(lines.len(), |at| lines[at].clone(), content_area, canvas);
    }
}
