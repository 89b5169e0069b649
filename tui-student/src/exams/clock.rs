//! A student's clock, as the assignment screen and the workbench need it. The banner shows it while it runs.

use lectern_frontend::features::coursework::timed;
use lectern_proto::v1;
use lectern_tui_kit::operation::Job;
use lectern_tui_kit::render_context::RenderContext;
use lectern_tui_kit::screen::{Confirm, Cx};
use ratatui::text::Span;

use crate::app::model::AssignmentRef;
use crate::app::program::Student;

/// A student's clock on a screen. It shows nothing unless the assignment is timed and started.
pub struct ExamClock {
    name: AssignmentRef,
    assignment: v1::Assignment,
}

impl ExamClock {
    /// Creates the clock of an assignment that isn't loaded yet.
    pub fn new(name: AssignmentRef) -> Self {
        Self { name, assignment: v1::Assignment::default() }
    }

    /// Follows a newer version of the assignment.
    pub fn set(&mut self, assignment: &v1::Assignment) {
        self.assignment.clone_from(assignment);
    }

    /// Returns true from the start until the server has confirmed the end.
    pub fn is_running(&self) -> bool {
        timed::running_clock(&self.assignment).is_some()
    }

    /// Returns the reason why the student can't finish, unless the clock is running.
    pub fn finish_disabled_reason(&self) -> Option<String> {
        (!self.is_running()).then(|| "This works only while your time runs.".into())
    }

    /// Stops the clock, if the student confirms.
    pub fn finish(&self, has_unsubmitted_changes: bool, cx: &mut Cx<'_, Student>) {
        let changes = if has_unsubmitted_changes { "Your latest changes are NOT submitted. " } else { "" };
        let question = Confirm {
            question: format!("Finish {} now?", self.name),
            consequence: format!("{changes}{}", timed::finish_warning(&self.assignment, cx.now_ms)),
            yes: "finish".into(),
        };
        let job = Job::save(timed::Finish::new(&self.name, &self.assignment)).confirm(question);
        cx.start(job.saying("You have finished.").failing("Not finished"));
    }

    /// Says how and when the time ended, if it has.
    pub fn end(&self, ctx: &RenderContext) -> Option<Span<'static>> {
        let clock = timed::clock(&self.assignment).filter(|it| it.started_at_ms.is_some() && !self.is_running())?;
        let how = if clock.timed_out { "timed out" } else { "finished" };
        Some(Span::styled(format!("{how} {}", ctx.time(clock.ends_at_ms)), ctx.theme.title))
    }
}
