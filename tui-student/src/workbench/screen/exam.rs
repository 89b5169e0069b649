//! The workbench in a timed assignment: it says whether the folder is submitted.

use std::path::Path;

use lectern_frontend::features::coursework::timed;
use lectern_proto::v1;
use lectern_tui_kit::operation::{Live, LiveData};
use lectern_tui_kit::render_context::RenderContext;
use lectern_tui_kit::screen::Cx;
use ratatui::text::{Line, Span};

use crate::app::model::{AssignmentRef, Model};
use crate::app::program::Student;
use crate::courses::AssignmentDetails;
use crate::exams::clock::ExamClock;
use crate::submissions::MyAttempts;
use crate::ui::labels;
use crate::workbench::FolderDigests;
use crate::workbench::rescue::{is_contained, is_same_work};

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
}

impl ExamWork {
    pub fn new(name: AssignmentRef) -> Self {
        Self {
            clock: ExamClock::new(name.clone()),
            assignment: Live::default(),
            attempts: Live::new(MyAttempts(name.clone())),
            digests: Live::default(),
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
        vec![&mut self.assignment, &mut self.attempts, &mut self.digests]
    }

    pub fn answered(&mut self, cx: &mut Cx<'_, Student>) {
        if let Some((assignment, now_ms)) = self.assignment.arrived() {
            cx.set_cluster_time(*now_ms);
            cx.model.update_assignment(&self.name, assignment);
            self.clock.set(assignment);
        }
    }

    pub fn has_unsubmitted_changes(&self) -> bool {
        self.folder_state() == Some(FolderState::Changed)
    }

    /// Returns the header's lines: how the time ended, and whether the folder is submitted.
    pub fn header_lines(&self, model: &Model, width: u16, ctx: &RenderContext) -> Vec<Line<'static>> {
        let theme = ctx.theme;
        let mut facts: Vec<_> = self.clock.end(ctx).into_iter().collect();
        if facts.is_empty() && !self.clock.is_running() {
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
}
