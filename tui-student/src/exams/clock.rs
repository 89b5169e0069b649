//! The timer, warnings and announcements that a screen shows while the student's time runs.

use lectern_features::coursework::timed;
use lectern_proto::v1;
use lectern_tui_kit::action::Action;
use lectern_tui_kit::operation::{Job, LiveData};
use lectern_tui_kit::remote::RequestId;
use lectern_tui_kit::render_context::{Canvas, RenderContext};
use lectern_tui_kit::screen::{Confirm, Cx, Tone};
use ratatui::layout::Rect;
use ratatui::text::Span;

use super::keys::FINISH_EXAM;
use crate::app::model::AssignmentRef;
use crate::app::program::Student;
use crate::quizzes::keys::READ_ANNOUNCEMENTS;
use crate::quizzes::screen::announcements::Announcements;
use crate::quizzes::screen::view::{time_left, timer_changes_at};

/// The time left at each warning, shortest first.
const WARNINGS: [(i64, &str); 2] = [(60_000, "Less than a minute left."), (300_000, "Less than 5 minutes left.")];

/// A student's clock on a screen. It shows nothing unless the assignment is timed and started.
pub struct ExamClock {
    name: AssignmentRef,
    assignment: v1::Assignment,
    announcements: Announcements,
    last_warning: Option<&'static str>,
}

impl ExamClock {
    /// Creates the clock of an assignment that isn't loaded yet.
    pub fn new(name: AssignmentRef) -> Self {
        let announcements = Announcements::new(&name.course);
        Self { name, assignment: v1::Assignment::default(), announcements, last_warning: None }
    }

    /// Follows a newer version of the assignment.
    pub fn set(&mut self, assignment: &v1::Assignment) {
        self.assignment.clone_from(assignment);
    }

    /// Returns true from the start until the server has confirmed the end.
    pub fn is_running(&self) -> bool {
        self.ends_at_ms().is_some()
    }

    /// Returns true if the time is up by this machine's clock only. An outage or the staff may have added some.
    pub fn awaits_end(&self, now_ms: i64) -> bool {
        self.ends_at_ms().is_some_and(|end_ms| end_ms < now_ms)
    }

    fn ends_at_ms(&self) -> Option<i64> {
        timed::running_clock(&self.assignment).map(|clock| clock.ends_at_ms)
    }

    fn warning(&self, now_ms: i64) -> Option<&'static str> {
        let left_ms = self.ends_at_ms()? - now_ms;
        WARNINGS.iter().find(|(limit_ms, _)| (0..*limit_ms).contains(&left_ms)).map(|(_, warning)| *warning)
    }

    /// Returns the running clock as the attempt that announcements are shown for.
    fn attempt(&self) -> Option<v1::QuizAttempt> {
        let clock = timed::running_clock(&self.assignment)?;
        Some(v1::QuizAttempt {
            state: v1::QuizAttemptState::InProgress.into(),
            started_at_ms: clock.started_at_ms?,
            ends_at_ms: Some(clock.ends_at_ms),
            exam: self.assignment.settings.as_ref()?.exam,
            ..v1::QuizAttempt::default()
        })
    }

    /// Returns the query that the screen must list.
    pub fn query(&mut self) -> Option<&mut dyn LiveData<Student>> {
        if !self.is_running() {
            return None;
        }
        Some(&mut self.announcements.latest)
    }

    /// Warns if the end has come near. Call it after each answer and wake-up.
    pub fn tick(&mut self, cx: &mut Cx<'_, Student>) {
        if self.is_running() {
            self.announcements.answered(cx);
        }

        let warning = self.warning(cx.now_ms);
        if warning == self.last_warning {
            return;
        }
        self.last_warning = warning;

        // A warning stays on screen until the next key, so it must be replaced once it is untrue.
        if let Some(warning) = warning {
            cx.toast(Tone::Bad, format!("{warning} Only what you submit counts."));
        } else if self.awaits_end(cx.now_ms) || timed::clock(&self.assignment).is_some_and(|clock| clock.timed_out) {
            cx.toast(Tone::Plain, "The timer has run out.");
        } else if self.is_running() {
            cx.toast(Tone::Good, "You have been given more time.");
        }
    }

    /// Passes on the answer to an effect.
    pub fn received(&mut self, request: RequestId) {
        self.announcements.received(request);
    }

    /// Returns the reason if `action` needs a running clock, and there is none.
    pub fn disabled(&self, action: &Action) -> Option<String> {
        let needs_clock = [FINISH_EXAM, READ_ANNOUNCEMENTS].contains(action);
        (needs_clock && !self.is_running()).then(|| "This works only while your time runs.".into())
    }

    /// Opens the announcements in full.
    pub fn open_announcements(&self, cx: &mut Cx<'_, Student>) {
        self.announcements.open(self.attempt().as_ref(), cx);
    }

    /// Stops the clock, if the student confirms.
    pub fn finish(&self, has_unsubmitted_changes: bool, cx: &mut Cx<'_, Student>) {
        let changes = if has_unsubmitted_changes { "Your latest changes are NOT submitted. " } else { "" };
        let question = Confirm {
            question: format!("Finish {} now?", self.name),
            consequence: format!("{changes}{}", timed::finish_warning(&self.assignment, cx.now_ms)),
            yes: "finish".into(),
        };
        let job = Job::save(timed::finish_request(&self.name)).confirm(question);
        cx.start(job.saying("You have finished.").failing("Not finished"));
    }

    /// Returns when the timer's text next changes.
    pub fn wakes_at(&self, now_ms: i64) -> Option<i64> {
        self.ends_at_ms().map(|end_ms| timer_changes_at(end_ms, now_ms))
    }

    /// Returns the time left and the end, or nothing before the start.
    pub fn facts(&self, ctx: &RenderContext) -> Vec<Span<'static>> {
        let theme = ctx.theme;
        let Some(clock) = timed::clock(&self.assignment).filter(|clock| clock.started_at_ms.is_some()) else {
            return Vec::new();
        };
        if !self.is_running() {
            let how = if clock.timed_out { "timed out" } else { "finished" };
            return vec![Span::styled(format!("{how} {}", ctx.time(clock.ends_at_ms)), theme.title)];
        }
        if self.awaits_end(ctx.now_ms) {
            return vec![Span::styled("time is up, unless the server was down", theme.bad)];
        }

        let style = if self.warning(ctx.now_ms).is_some() { theme.bad } else { theme.info };
        vec![
            Span::styled(time_left(clock.ends_at_ms, ctx.now_ms), theme.title.patch(style)),
            Span::styled(format!("until {}", ctx.time_of_day(clock.ends_at_ms)), theme.dim),
        ]
    }

    /// Draws the announcements at the top of `area`, and returns the rest.
    pub fn view_announcements(&self, area: Rect, canvas: &mut Canvas<'_>) -> Rect {
        self.announcements.view(self.attempt().as_ref(), area, canvas)
    }
}
