//! Follows one quiz or timed assignment: it keeps the model current, warns near the end, and handles the end.

use lectern_frontend::features::coursework::sitting::announcements::LatestAnnouncements;
use lectern_frontend::features::coursework::sitting::{Sitting, SittingStatus, Status};
use lectern_tui_kit::operation::{Live, LiveData};
use lectern_tui_kit::remote::Failure;
use lectern_tui_kit::screen::{Cx, Tone};

use crate::app::effects::Effect;
use crate::app::model::AssignmentRef;
use crate::app::program::Student;
use crate::submit::sending::SubmitRequest;
use crate::workbench::rescue::UnsentWork;

/// The time left at each warning, shortest first.
const WARNINGS: [(i64, &str); 2] = [(60_000, "Less than a minute left."), (300_000, "Less than 5 minutes left.")];

/// Returns the warning for a sitting that ends soon.
pub fn warning(sitting: &Sitting, now_ms: i64) -> Option<&'static str> {
    let left_ms = sitting.ends_at_ms? - now_ms;
    WARNINGS.iter().find(|(limit_ms, _)| (0..*limit_ms).contains(&left_ms)).map(|(_, warning)| *warning)
}

/// Follows an assignment that the student has started. It outlasts the attempt, because the staff can reopen that.
#[derive(Default)]
pub struct Follower {
    name: AssignmentRef,
    pub status: Live<SittingStatus>,
    announcements: Live<LatestAnnouncements>,
    /// The running attempt as the server last reported it. An offline copy of the assignment may be days old.
    confirmed: Option<Sitting>,
    /// The attempt that has ended, until its unsubmitted changes are looked for.
    to_rescue: Option<Sitting>,
    /// Looks for unsubmitted changes, from the end of the time until it has an answer.
    unsent: Live<UnsentWork>,
    last_warning: Option<&'static str>,
    /// Whether the attempt was running when the banner last looked.
    was_running: bool,
    /// True while the quiz attempt's own screen is on top. That screen then reads the attempt and shows its timer.
    pub is_on_screen: bool,
}

impl Follower {
    pub fn new(name: AssignmentRef, is_on_screen: bool) -> Self {
        let query = SittingStatus(name.clone());
        let status = if is_on_screen { Live::known(query, Status::default()) } else { Live::new(query) };
        Self { name, status, is_on_screen, ..Self::default() }
    }

    pub fn queries(&mut self) -> [&mut dyn LiveData<Student>; 3] {
        [&mut self.status, &mut self.announcements, &mut self.unsent]
    }

    /// Returns true if an event with this id may be about the assignment.
    pub fn is_about(&self, id: &str) -> bool {
        let known = self.status.value().map_or_default(|status| status.assignment.assignment_id.as_str());
        known.is_empty() || id.is_empty() || known == id
    }

    /// Reads the attempt again, unless its own screen does.
    pub fn reload(&mut self) {
        if !self.is_on_screen {
            self.status.reload();
        }
    }

    /// Returns true if a read has failed for a reason that may pass.
    pub fn needs_retry(&self) -> bool {
        self.failed_reads().contains(&true)
    }

    pub fn retry(&mut self) {
        let failed = self.failed_reads();
        for (query, _) in self.queries().into_iter().zip(failed).filter(|(_, has_failed)| *has_failed) {
            query.expire();
        }
    }

    fn failed_reads(&self) -> [bool; 3] {
        let may_pass = |failure: Option<&Failure>| failure.is_some_and(|it| it.transient || it.is_session_ended());
        [
            may_pass(self.status.remote().failure()) && !self.status.is_reloading(),
            may_pass(self.announcements.remote().failure()) && !self.announcements.is_reloading(),
            may_pass(self.unsent.remote().failure()) && !self.unsent.is_reloading(),
        ]
    }

    pub fn answered(&mut self, cx: &mut Cx<'_, Student>) {
        if let Some(announcements) = self.announcements.arrived() {
            cx.model.sittings.announcements.insert(self.name.course.clone(), announcements.clone());
        }
        if let Some(status) = self.status.arrived().cloned().filter(|_| !self.is_on_screen) {
            self.take_status(status, cx);
        }
        self.send_unsent_work(cx);
    }

    fn take_status(&mut self, status: Status, cx: &mut Cx<'_, Student>) {
        cx.set_cluster_time(status.now_ms);
        cx.model.update_assignment(&self.name, &status.assignment);
        let confirmed = std::mem::replace(&mut self.confirmed, status.sitting.clone());
        if let Some(sitting) = status.sitting {
            cx.model.sittings.running.insert(self.name.clone(), sitting);
            return;
        }

        let Some(ended) = cx.model.sittings.running.remove(&self.name) else { return };
        let how = if status.timed_out { "Time is up in" } else { "Your time has ended in" };
        let counts = if ended.is_quiz { "Your saved answers count." } else { "Only what you submitted counts." };
        if ended.is_pressing {
            cx.toast(Tone::Plain, format!("{how} {}. {counts}", self.name));
        }
        self.to_rescue = confirmed.filter(|it| !it.is_quiz);
    }

    /// Sends the changes that the folder had when the time ended. They become a late-work request, and never replace a
    /// submission by themselves, because a half-finished edit may not even compile.
    fn send_unsent_work(&mut self, cx: &mut Cx<'_, Student>) {
        let Some(paths) = self.unsent.arrived().cloned() else { return };
        self.unsent = Live::default();
        if paths.is_empty() {
            return;
        }

        let username = cx.model.account.username.clone();
        let settings = cx.model.assignment(&self.name).and_then(|assignment| assignment.settings.as_ref());
        let allowed_extensions = settings.map_or_default(|settings| settings.allowed_extensions.clone());
        cx.model.sending.insert(self.name.clone());
        cx.toast(Tone::Plain, "Your time has ended. Sending your last changes as a late-work request.");
        cx.run(Effect::Submit(SubmitRequest {
            assignment_ref: self.name.clone(),
            username,
            comment: "Sent by the app after the time ended.".into(),
            paths,
            allowed_extensions,
            ..SubmitRequest::default()
        }));
    }

    /// Catches up with the model and the time.
    pub fn tick(&mut self, cx: &mut Cx<'_, Student>) {
        // A submission that is on its way goes first. The folder may still be newer.
        if !cx.model.sending.contains(&self.name)
            && let Some(ended) = self.to_rescue.take()
        {
            self.unsent.set(UnsentWork(ended));
        }

        let sitting = cx.model.sittings.running.get(&self.name).cloned();
        if sitting.is_some() != self.was_running {
            self.was_running = sitting.is_some();
            let query = LatestAnnouncements(self.name.course.clone());
            self.announcements = if self.was_running { Live::new(query) } else { Live::default() };
            self.last_warning = None;
        }

        let Some(sitting) = sitting.filter(|it| it.is_pressing && !self.is_on_screen) else { return };
        let warning = warning(&sitting, cx.now_ms);
        if warning == std::mem::replace(&mut self.last_warning, warning) {
            return;
        }

        // A warning stays on screen until the next key, so it must be replaced once it is untrue.
        if let Some(warning) = warning {
            let counts = if sitting.is_quiz { "Only saved answers count." } else { "Only what you submit counts." };
            cx.toast(Tone::Bad, format!("{warning} {counts}"));
        } else if sitting.awaits_end(cx.now_ms) {
            cx.toast(Tone::Plain, "The timer has run out.");
        } else {
            cx.toast(Tone::Good, "You have been given more time.");
        }
    }
}
