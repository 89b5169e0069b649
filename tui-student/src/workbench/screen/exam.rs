//! The workbench in a timed assignment: it says whether the folder is submitted, and rescues it when the time runs out.
//!
//! The rescued folder becomes a late-work request. It never replaces a submission by itself, because a half-finished
//! edit may not even compile.

use std::path::{Path, PathBuf};

use lectern_features::coursework::{starter, timed};
use lectern_proto::v1::{self, SubmissionType};
use lectern_tui_kit::operation::{Live, LiveData};
use lectern_tui_kit::render_context::RenderContext;
use lectern_tui_kit::screen::{Cx, Tone};
use ratatui::text::{Line, Span};

use crate::app::effects::Effect;
use crate::app::model::{AssignmentRef, Model};
use crate::app::program::Student;
use crate::courses::AssignmentDetails;
use crate::exams::clock::ExamClock;
use crate::submissions::MyAttempts;
use crate::submit::sending::SubmitRequest;
use crate::ui::labels;
use crate::workbench::FolderDigests;

/// How the working folder compares with what the server has.
#[derive(Clone, Copy, PartialEq, Eq)]
enum FolderState {
    /// It has only the starter files, and nothing is submitted.
    Untouched,
    Changed,
    /// It equals the latest attempt.
    Submitted,
    /// It equals a late-work request.
    SentLate,
}

/// What the workbench adds for a timed assignment. For any other assignment, it shows nothing.
pub(super) struct ExamWork {
    name: AssignmentRef,
    pub clock: ExamClock,
    assignment: Live<AssignmentDetails>,
    attempts: Live<MyAttempts>,
    digests: Live<FolderDigests>,
    /// True from seeing the clock run until its end is handled. Opening the workbench afterwards sends nothing.
    may_rescue: bool,
}

impl ExamWork {
    pub fn new(name: AssignmentRef) -> Self {
        Self {
            clock: ExamClock::new(name.clone()),
            assignment: Live::default(),
            attempts: Live::new(MyAttempts(name.clone())),
            digests: Live::default(),
            may_rescue: false,
            name,
        }
    }

    /// Starts to follow the assignment, unless it is known to have no time limit.
    pub fn opened(&mut self, cx: &Cx<'_, Student>) {
        let known = cx.model.assignment(&self.name);
        if known.is_some_and(|it| timed::clock(it).is_none()) {
            return;
        }

        self.assignment.set(AssignmentDetails(self.name.clone()));
        if let Some(known) = known {
            self.clock.set(known);
            self.assignment.put((known.clone(), cx.now_ms));
        }
    }

    pub fn reload(&mut self) {
        self.assignment.reload();
        self.attempts.reload();
    }

    pub fn folder_changed(&mut self, folder: &Path) {
        self.digests.set(FolderDigests(self.name.clone(), folder.to_owned()));
    }

    pub fn queries(&mut self) -> Vec<&mut dyn LiveData<Student>> {
        if self.timed_assignment().is_none() {
            return vec![&mut self.assignment];
        }
        let mut queries: Vec<&mut dyn LiveData<Student>> =
            vec![&mut self.assignment, &mut self.attempts, &mut self.digests];
        queries.extend(self.clock.query());
        queries
    }

    pub fn answered(&mut self, cx: &mut Cx<'_, Student>) {
        if let Some((assignment, now_ms)) = self.assignment.arrived() {
            cx.set_cluster_time(*now_ms);
            cx.model.update_assignment(&self.name, assignment);
            self.clock.set(assignment);
            self.may_rescue |= self.clock.is_running();

            if self.may_rescue && !self.clock.is_running() {
                // Read the folder again before deciding, because an editor may have hidden the last save.
                self.digests.reload();
                return;
            }
        }
        self.clock.tick(cx);

        if self.may_rescue && !self.clock.is_running() {
            self.handle_end(cx);
        }
    }

    pub fn woke(&mut self, cx: &mut Cx<'_, Student>) {
        self.clock.tick(cx);
        if self.clock.awaits_end(cx.now_ms) {
            self.assignment.reload();
        }
    }

    pub fn has_unsubmitted_changes(&self) -> bool {
        self.folder_state() == Some(FolderState::Changed)
    }

    /// Returns the header's lines: the time left, and whether the folder is submitted.
    pub fn header_lines(&self, model: &Model, width: u16, ctx: &RenderContext) -> Vec<Line<'static>> {
        let theme = ctx.theme;
        let mut facts = self.clock.facts(ctx);
        if facts.is_empty() {
            return Vec::new();
        }

        facts.extend(match self.folder_state() {
            _ if model.queued.contains(&self.name) => Some(Span::styled("queued here, NOT submitted", theme.bad)),
            _ if model.sending.contains(&self.name) => Some(Span::styled("sending", theme.info)),
            Some(FolderState::Untouched) => Some(Span::styled("nothing submitted", theme.warn)),
            Some(FolderState::Changed) => Some(Span::styled("changes not submitted", theme.bad)),
            Some(FolderState::Submitted) => Some(Span::styled("all changes submitted", theme.good)),
            Some(FolderState::SentLate) => Some(Span::styled("changes sent as a late-work request", theme.warn)),
            None => None,
        });
        ctx.facts(facts, width)
    }

    fn timed_assignment(&self) -> Option<&v1::Assignment> {
        self.assignment.value().map(|(assignment, _)| assignment).filter(|it| timed::clock(it).is_some())
    }

    /// Returns the folder's files that the assignment accepts, which leaves out such files as a compiler's output.
    fn accepted_files(&self) -> Option<Vec<&v1::FileDeclaration>> {
        let settings = self.timed_assignment()?.settings.as_ref()?;
        Some(self.digests.value()?.iter().filter(|file| labels::accepts_file(&file.name, settings)).collect())
    }

    fn folder_state(&self) -> Option<FolderState> {
        let attempts = self.attempts.value()?;
        let latest = attempts.attempts.last();
        if self.digests.remote().failure().is_some() {
            // The folder is empty or can't be submitted as it is.
            return Some(if latest.is_some() { FolderState::Changed } else { FolderState::Untouched });
        }

        let files = self.accepted_files()?;
        Some(if latest.is_some_and(|latest| is_same_work(&files, &latest.files)) {
            FolderState::Submitted
        } else if attempts.requests.iter().any(|request| is_same_work(&files, &request.files))
            && !self.clock.is_running()
        {
            FolderState::SentLate
        } else if latest.is_none() && is_contained(&files, &self.timed_assignment()?.attachments) {
            FolderState::Untouched
        } else {
            FolderState::Changed
        })
    }

    /// Sends a changed folder, after the server has confirmed that the time ran out.
    fn handle_end(&mut self, cx: &mut Cx<'_, Student>) {
        if self.attempts.remote().is_loading() || self.digests.remote().is_loading() {
            return;
        }
        self.may_rescue = false;

        let timed_out = self.timed_assignment().and_then(timed::clock).is_some_and(|clock| clock.timed_out);
        let is_on_its_way = cx.model.sending.contains(&self.name) || cx.model.queued.contains(&self.name);
        if !timed_out || is_on_its_way || !self.has_unsubmitted_changes() {
            return;
        }
        let Some(paths) = self.paths_to_send() else { return };

        let username = cx.model.account.username.clone();
        cx.model.sending.insert(self.name.clone());
        cx.toast(Tone::Plain, "Time is up. Sending your last changes as a late-work request.");
        cx.run(Effect::Submit(SubmitRequest {
            assignment_ref: self.name.clone(),
            username,
            comment: "Sent by the workbench when the time ran out.".into(),
            paths,
            ..SubmitRequest::default()
        }));
    }

    fn paths_to_send(&self) -> Option<Vec<PathBuf>> {
        let FolderDigests(_, folder) = self.digests.query()?;
        if labels::accepts(self.timed_assignment()?.settings.as_ref()?, &[SubmissionType::Directory]) {
            return Some(vec![folder.clone()]);
        }
        Some(self.accepted_files()?.iter().map(|file| folder.join(&file.name)).collect())
    }
}

fn is_contained(local: &[&v1::FileDeclaration], stored: &[v1::FileRef]) -> bool {
    local.iter().all(|file| stored.iter().any(|it| it.name == file.name && it.digest == file.digest))
}

/// Returns true if no file was added, changed or deleted. An editor's swap file may have been submitted by hand.
fn is_same_work(local: &[&v1::FileDeclaration], stored: &[v1::FileRef]) -> bool {
    let stored_count = stored.iter().filter(|file| !starter::is_editor_file(&file.name)).count();
    local.len() == stored_count && is_contained(local, stored)
}
