//! The screen that runs an assignment's tests again. It shows whose grades the new results would change, and applies
//! them on request.
//!
//! The rerun's progress and results are stored on the server, so the user can leave the screen and come back.

use lectern_client::WatchItem;
use lectern_proto::v1::{self, RerunAction};
use lectern_tui_kit::action::{Action, REFRESH, Scope};
use lectern_tui_kit::confirmed_change::ConfirmedChange;
use lectern_tui_kit::program::concerns;
use lectern_tui_kit::remote::RequestId;
use lectern_tui_kit::render_context::{Canvas, RenderContext};
use lectern_tui_kit::screen::{Confirm, Screen, Tone};
use lectern_tui_kit::text;
use lectern_tui_kit::widgets::list::List;
use lectern_tui_kit::widgets::table::{Column, Table, Width};
use lectern_tui_kit::widgets::{Outcome, Part};
use ratatui::layout::Rect;
use ratatui::text::{Line, Span};

use super::keys::{APPLY_RERUN, DISCARD_RERUN, RERUN, RERUN_SCOPE, UNDO_RERUN};
use crate::app::effects::{Change, Effect, Made, Message, Read};
use crate::app::model::{AssignmentRef, Model};
use crate::app::program::{Cx, Instructor};
use crate::autograding::command;
use crate::autograding::command::{RerunPhase, RerunStatus};
use crate::rule_change::Impact;

/// The student, the assignment (or `course grade`), and the change, such as `9 becomes 7`.
type Row = [String; 3];

/// The screen for rerunning an assignment's tests. The user can preview, apply, discard or undo the new results.
pub struct RerunScreen {
    hw: AssignmentRef,
    list: List<Row, Box<RerunStatus>>,
    change: ConfirmedChange<Change>,
    /// True while the request to discard an outdated rerun is in flight. A new rerun starts once that request succeeds.
    is_restarting: bool,
}

impl RerunScreen {
    /// Creates the screen for an assignment.
    pub fn new(hw: AssignmentRef) -> Self {
        let columns = vec![
            Column::new("student", Width::Fill(2), |row: &Row, _| Line::raw(row[0].clone())),
            Column::new("grade", Width::Fixed(12), |row: &Row, _| Line::raw(row[1].clone())).drop_order(1),
            Column::new("change", Width::Fill(3), |row: &Row, _| Line::raw(row[2].clone())),
        ];
        let table = Table::new(columns, |row: &Row| format!("{} {}", row[0], row[1]), "No grades to list.");
        let list = List::<Row, Box<RerunStatus>>::with_rows(table, "the rerun", |status| {
            status.impact.as_ref().map(Impact::rows).unwrap_or_default()
        });
        Self { hw, list, change: ConfirmedChange::default(), is_restarting: false }
    }

    /// Requests the rerun's status. If `wait` is set, the request is briefly delayed, for use when polling.
    fn load(&mut self, wait: bool, cx: &mut Cx<'_>) {
        self.list.ask(cx, Effect::Read(Read::Rerun(self.hw.clone(), wait)));
    }

    fn phase(&self) -> Option<RerunPhase> {
        self.list.value().map(|status| status.phase())
    }

    fn request(&self, action: RerunAction) -> Change {
        let rerun = self.list.value().and_then(|status| status.rerun.as_ref()).filter(|_| action != RerunAction::Start);
        let id = rerun.map_or("", |rerun| &rerun.rerun_id);
        Change::RerunChecks(command::rerun_request(&self.hw, action, id, String::new()))
    }

    fn ask(&mut self, action: RerunAction, question: &str, consequence: String, yes: &str, cx: &mut Cx<'_>) {
        let confirm = Confirm { question: question.into(), consequence, yes: yes.into() };
        self.change.ask(confirm, self.request(action), cx);
    }

    fn start(&mut self, cx: &mut Cx<'_>) {
        match self.phase() {
            Some(RerunPhase::Applied) => {
                let consequence = "You can then no longer undo the last rerun.".into();
                self.ask(RerunAction::Start, "Test all work again?", consequence, "rerun", cx);
            }
            Some(RerunPhase::Outdated) => {
                self.is_restarting = true;
                self.change.send(self.request(RerunAction::Drop), cx);
            }
            _ => self.change.send(self.request(RerunAction::Start), cx),
        }
    }
}

fn header(status: &RerunStatus, width: u16, ctx: &RenderContext) -> Vec<Line<'static>> {
    let (theme, rerun) = (ctx.theme, status.rerun.clone().unwrap_or_default());
    let results = format!("Test results: {}.", command::format_rerun(&rerun));
    let (headline, note) = match status.phase() {
        RerunPhase::None => {
            ("Test all work again with the current tests.".into(), "You see the effect before any grade changes.")
        }
        RerunPhase::Outdated => ("The tests have changed since the last rerun.".into(), "Rerun them."),
        RerunPhase::Checking => {
            let mut spans = Vec::from(ctx.meter(rerun.done.into(), rerun.total.into(), 20, theme.info));
            spans.push(Span::raw(format!(" {} of {} checked", rerun.done, rerun.total)));
            let (note, style) = match status.runners {
                0 => ("No runner is working, so the rerun waits.", theme.warn),
                _ => ("You can leave this screen. The rerun continues.", theme.dim),
            };
            return std::iter::once(Line::from(spans)).chain(text::wrapped(note, width, style)).collect();
        }
        RerunPhase::Ready => (results, "Nothing has changed yet."),
        RerunPhase::Updating => (results, "The grades are being updated."),
        RerunPhase::Applied => (results, "You can undo it until the next rerun."),
        RerunPhase::Undone => (results, "The scores from before it are back."),
    };
    let mut lines: Vec<Line<'static>> = text::wrapped(&headline, width, theme.title).collect();
    if let Some(impact) = &status.impact {
        lines.extend(text::wrapped(&format!("Grades: {}.", impact.summary()), width, theme.title));
    }
    lines.extend(text::wrapped(note, width, theme.dim));
    lines
}

impl Screen<Instructor> for RerunScreen {
    fn scope(&self) -> &'static Scope {
        &RERUN_SCOPE
    }

    fn title(&self, _model: &Model) -> String {
        "rerun".into()
    }

    fn disabled(&self, action: &Action, _model: &Model) -> Option<String> {
        use RerunPhase::{Applied, Checking, Outdated, Ready, Undone};
        let (phases, reason): (&[RerunPhase], &str) = match *action {
            RERUN => (&[RerunPhase::None, Outdated, Applied, Undone], "A rerun is open. Apply or discard it first."),
            APPLY_RERUN => (&[Ready], "There are no new results to apply."),
            DISCARD_RERUN => (&[Checking, Ready, Outdated], "There are no new results to discard."),
            UNDO_RERUN => (&[Applied], "There is no rerun to undo."),
            _ => return None,
        };
        match self.phase() {
            None => Some("The rerun is not loaded yet.".into()),
            Some(_) if self.change.is_under_way() => Some("The last change is still being saved.".into()),
            Some(phase) => (!phases.contains(&phase)).then(|| reason.into()),
        }
    }

    fn opened(&mut self, cx: &mut Cx<'_>) {
        self.load(false, cx);
    }

    fn act(&mut self, action: &Action, cx: &mut Cx<'_>) -> bool {
        match *action {
            RERUN => self.start(cx),
            APPLY_RERUN => {
                let impact = self.list.value().and_then(|status| status.impact.as_ref());
                let grades = impact.map(|impact| format!("Grades: {}. ", impact.summary())).unwrap_or_default();
                let consequence = format!("{grades}Students see the new results. You can undo it.");
                self.ask(RerunAction::Apply, "Apply the new results?", consequence, "apply", cx);
            }
            DISCARD_RERUN => {
                self.ask(RerunAction::Drop, "Discard the new results?", "No grade changes.".into(), "discard", cx);
            }
            UNDO_RERUN => {
                let consequence = "The results and scores from before it come back.".into();
                self.ask(RerunAction::Undo, "Undo the rerun?", consequence, "undo", cx);
            }
            REFRESH => self.load(false, cx),
            _ => return self.list.act(action),
        }
        true
    }

    fn part(&self) -> Option<&dyn Part> {
        Some(&self.list)
    }

    fn part_mut(&mut self) -> Option<&mut dyn Part> {
        Some(&mut self.list)
    }

    fn on_outcome(&mut self, _outcome: Outcome, _cx: &mut Cx<'_>) {}

    fn received(&mut self, request: RequestId, message: Message, cx: &mut Cx<'_>) {
        match message {
            Message::Rerun(result) => {
                let phase = self.list.finish(request, result).map(|status| status.phase());
                if self.list.is_stale() || matches!(phase, Some(RerunPhase::Checking | RerunPhase::Updating)) {
                    self.load(true, cx);
                }
            }
            Message::Changed(result) => {
                let made = self.change.finish(request, result.map(|made| *made), cx);
                let is_restarting = std::mem::take(&mut self.is_restarting);
                if let Some(Made::RerunChecks(response)) = made {
                    if is_restarting {
                        return self.change.send(self.request(RerunAction::Start), cx);
                    }
                    if response.rerun.is_some_and(|rerun| rerun.applied && !rerun.undone) {
                        cx.toast(Tone::Good, "Applied the new results.");
                    }
                }
                self.load(false, cx);
            }
            _ => {}
        }
    }

    fn confirmed(&mut self, request: RequestId, cx: &mut Cx<'_>) {
        self.change.confirmed(request, cx);
    }

    fn changed(&mut self, change: &WatchItem, cx: &mut Cx<'_>) {
        let kinds = [v1::EventKind::Assignment, v1::EventKind::Grade];
        if concerns(change, cx.model.course_id(&self.hw.course), &kinds) {
            self.load(true, cx);
        }
    }

    fn view(&self, _model: &Model, area: Rect, canvas: &mut Canvas<'_>) {
        let inner = canvas.pane(area, &format!("Rerun of {}", self.hw.assignment), true);
        let Some(status) = self.list.value() else { return self.list.view(inner, canvas) };
        let below = canvas.header(inner, header(status, inner.width, canvas.ctx));
        if self.list.table().rows().is_empty() {
            self.list.view_status(below, canvas);
        } else {
            self.list.view(below, canvas);
        }
    }
}
