//! Keeps the workbench's folder up to date with the starter files, and says what has changed.

use std::path::Path;

use lectern_frontend::features::coursework::starter_update::{Outcome, Report};
use lectern_tui_kit::operation::Live;
use lectern_tui_kit::overflow::AtMost as _;
use lectern_tui_kit::render_context::RenderContext;
use lectern_tui_kit::{placeholders, text};
use ratatui::layout::Rect;
use ratatui::text::Line;

use crate::app::model::AssignmentRef;
use crate::ui::header;
use crate::workbench::{UnmergedStarter, UpdateStarter};

/// The most rows that the notice takes from the panels.
const MAX_ROWS: usize = 4;

/// The updates of the working folder since the workbench opened.
#[derive(Default)]
pub(super) struct StarterUpdates {
    pub latest: Live<UpdateStarter>,
    pub unmerged: Live<UnmergedStarter>,
    /// All changes, because a later update that finds nothing new must not hide them.
    report: Report,
}

impl StarterUpdates {
    pub fn follow(&mut self, name: &AssignmentRef, folder: &Path) {
        self.latest.set(UpdateStarter(name.clone(), folder.to_owned()));
    }

    /// Checks again whether the student still has new versions to look at.
    pub fn folder_changed(&mut self) {
        let has_kept = self.report.outcomes.values().any(|outcome| *outcome == Outcome::Kept);
        if has_kept && let Some(UpdateStarter(name, folder)) = self.latest.query() {
            self.unmerged.set(UnmergedStarter(name.clone(), folder.clone()));
        }
    }

    pub fn answered(&mut self) {
        if let Some(update) = self.latest.arrived() {
            self.report.problems.clone_from(&update.problems);
            self.report.outcomes.retain(|_, outcome| *outcome != Outcome::Kept);
            self.report.outcomes.extend(update.outcomes.clone());
        }
        if let Some(left) = self.unmerged.arrived() {
            self.report.outcomes.retain(|name, outcome| *outcome != Outcome::Kept || left.outcomes.contains_key(name));
        }
    }

    pub fn lines(&self, area: Rect, ctx: &RenderContext) -> Vec<Line<'static>> {
        let notice = match self.latest.remote().failure().filter(|failure| !failure.transient) {
            Some(failure) => format!("Could not update the starter files: {}", placeholders::failure_message(failure)),
            None => self.report.lines(Path::new("")).join(" "),
        };
        if notice.is_empty() {
            return Vec::new();
        }
        let max_rows = header::max_lines_per_group(area).min(MAX_ROWS);
        text::wrapped(&notice, area.width, ctx.theme.warn).at_most(max_rows, ctx).collect()
    }
}
