//! The screen that runs an assignment's tests again. It shows whose grades the new results would change, and applies
//! them on request.
//!
//! The rerun's progress and results are stored on the server, so the user can leave the screen and come back.

use lectern_proto::v1::RerunAction;
use lectern_tui_kit::action::Action;
use lectern_tui_kit::operation::{LiveData, Ticket};
use lectern_tui_kit::render_context::{Canvas, RenderContext};
use lectern_tui_kit::screen::{About, Confirm, Event, Screen, UserInput};
use lectern_tui_kit::text;
use lectern_tui_kit::widgets::Part;
use lectern_tui_kit::widgets::live_table::LiveTable;
use lectern_tui_kit::widgets::table::{Column, Table, Width};
use ratatui::layout::Rect;
use ratatui::text::{Line, Span};

use super::keys::{APPLY_RERUN, DISCARD_RERUN, RERUN, RERUN_SCOPE, UNDO_RERUN};
use super::reruns::{LastRerun, RerunPhase, RerunStatus, StartRerun, rerun_request};
use super::summary::format_rerun;
use crate::app::model::{AssignmentRef, Model};
use crate::app::{Cx, Instructor, Job};
use crate::rule_change::Impact;

/// The student, the assignment (or `course grade`), and the change, such as `9 becomes 7`.
type Row = [String; 3];

/// The screen for rerunning an assignment's tests. The user can preview, apply, discard or undo the new results.
pub struct RerunScreen {
    hw: AssignmentRef,
    list: LiveTable<LastRerun, Row>,
    saving: Ticket<()>,
}

impl RerunScreen {
    pub fn new(hw: AssignmentRef) -> Self {
        let columns = vec![
            Column::new("student", Width::Fill(2), |row: &Row, _| Line::raw(row[0].clone())),
            Column::new("grade", Width::Fixed(12), |row: &Row, _| Line::raw(row[1].clone())).drop_order(1),
            Column::new("change", Width::Fill(3), |row: &Row, _| Line::raw(row[2].clone())),
        ];
        let table = Table::new(columns, |row: &Row| format!("{} {}", row[0], row[1]), "No grades to list.");
        let list = LiveTable::with_rows(LastRerun { hw: hw.clone(), is_poll: false }, table, "the rerun", |status| {
            status.impact.as_ref().map_or_default(Impact::rows)
        });
        Self { hw, list, saving: Ticket::default() }
    }

    fn phase(&self) -> Option<RerunPhase> {
        self.list.value().map(RerunStatus::phase)
    }

    fn rerun_id(&self) -> String {
        self.list.value().and_then(|status| status.rerun.clone()).unwrap_or_default().rerun_id
    }

    fn step(&self, action: RerunAction, question: &str, consequence: String, yes: &str) -> Job {
        let job = Job::save(rerun_request(&self.hw, action, &self.rerun_id(), String::new()));
        job.confirm(Confirm { question: question.into(), consequence, yes: yes.into() })
    }

    fn start(&self) -> Job {
        let outdated = (self.phase() == Some(RerunPhase::Outdated)).then(|| self.rerun_id());
        let job = Job::save(StartRerun { hw: self.hw.clone(), outdated, reason: String::new() });
        if self.phase() != Some(RerunPhase::Applied) {
            return job;
        }
        let consequence = "You can then no longer undo the last rerun.".into();
        job.confirm(Confirm { question: "Test all work again?".into(), consequence, yes: "rerun".into() })
    }
}

fn header(status: &RerunStatus, width: u16, ctx: &RenderContext) -> Vec<Line<'static>> {
    let (theme, rerun) = (ctx.theme, status.rerun.clone().unwrap_or_default());
    let results = format!("Test results: {}.", format_rerun(&rerun));
    let (headline, note) = match status.phase() {
        RerunPhase::None => {
            ("Test all work again with the current tests.".into(), "You see the effect before any grade changes.")
        }
        RerunPhase::Outdated => ("The tests have changed since the last rerun.".into(), "Rerun them."),
        RerunPhase::Checking => {
            let mut spans = Vec::from(ctx.meter(rerun.done.into(), rerun.total.into(), 20, theme.info));
            spans.push(Span::raw(format!(" {} of {} tested", rerun.done, rerun.total)));
            let (note, style) = match status.runners {
                0 => ("The rerun is waiting for a runner.", theme.warn),
                _ => ("You can leave this screen. The rerun continues.", theme.dim),
            };
            return std::iter::once(Line::from(spans)).chain(text::wrapped(note, width, style)).collect();
        }
        RerunPhase::Ready if rerun.is_automatic => {
            (results, "The higher scores are in use. The lower ones wait for you.")
        }
        RerunPhase::Ready => (results, "Nothing has changed yet."),
        RerunPhase::Updating => (results, "The grades are being updated."),
        RerunPhase::Applied => (results, "You can undo it until the next rerun."),
        RerunPhase::Undone => (results, "The previous scores were restored."),
    };
    let mut lines: Vec<Line<'static>> = text::wrapped(&headline, width, theme.title).collect();
    if let Some(impact) = &status.impact {
        lines.extend(text::wrapped(&format!("Grades: {}.", impact.summary()), width, theme.title));
    }
    if let Some(left_alone) = &status.left_alone {
        lines.extend(text::wrapped(left_alone, width, theme.warn));
    }
    lines.extend(text::wrapped(note, width, theme.dim));
    lines
}

impl Screen<Instructor> for RerunScreen {
    fn about(&self, _model: &Model) -> About {
        About::new(&RERUN_SCOPE, "rerun")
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
            Some(_) if self.saving.is_running() => Some("The last change is still being saved.".into()),
            Some(phase) => (!phases.contains(&phase)).then(|| reason.into()),
        }
    }

    fn queries(&mut self) -> Vec<&mut dyn LiveData<Instructor>> {
        vec![&mut self.list]
    }

    fn on(&mut self, event: Event<'_, Instructor>, _cx: &mut Cx<'_>) {
        if let Event::Answered = event {
            let phase = self.list.live().arrived().map(RerunStatus::phase);
            if matches!(phase, Some(RerunPhase::Checking | RerunPhase::Updating)) {
                self.list.live().set(LastRerun { hw: self.hw.clone(), is_poll: true });
            }
            // Reload after a refusal too, because the rerun may have moved on.
            if self.saving.take().is_some() {
                self.list.live().set(LastRerun { hw: self.hw.clone(), is_poll: false });
            }
        }
    }

    fn act(&mut self, action: &Action, cx: &mut Cx<'_>) -> bool {
        self.saving = cx.start(match *action {
            RERUN => self.start(),
            APPLY_RERUN => {
                let impact = self.list.value().and_then(|status| status.impact.as_ref());
                let grades = impact.map_or_default(|impact| format!("Grades: {}. ", impact.summary()));
                let consequence = format!("{grades}Students see the new results. You can undo it.");
                self.step(RerunAction::Apply, "Apply the new results?", consequence, "apply")
                    .saying("Applied the new results.")
            }
            DISCARD_RERUN => {
                self.step(RerunAction::Drop, "Discard the new results?", "No grade changes.".into(), "discard")
            }
            UNDO_RERUN => {
                let consequence = "This restores the previous results and scores.".into();
                self.step(RerunAction::Undo, "Undo the rerun?", consequence, "undo")
            }
            _ => return self.list.act(action),
        });
        true
    }

    fn part(&mut self) -> Option<&mut dyn Part> {
        Some(&mut self.list)
    }

    fn input(&mut self, input: UserInput<'_>, _cx: &mut Cx<'_>) {
        input.give_to(self.part());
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
