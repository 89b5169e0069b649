//! Sends arrow keys to the focused panel, and clicks to whatever was drawn under them.

use crossterm::event::{MouseButton, MouseEvent, MouseEventKind};
use lectern_tui_kit::action::{Action, DOWN, UP};
use ratatui::layout::{Position, Rect};

use super::GradingScreen;
use super::marking::Focus;
use crate::app::model::Model;
use crate::app::program::Cx;
use crate::grading::marking::effects::persist_drafts;
use crate::grading::marking::keys::SAVE;

/// Something that the user can click.
#[derive(Clone, Copy, Debug)]
pub(super) enum Target {
    Work,
    /// A row of the part with this index, and its line counted from 1, if it has one.
    Line(usize, Option<usize>),
    File(usize),
    Score,
    /// A criterion. The adjustment comes after the last one.
    Criterion(usize),
    /// A level of the selected criterion.
    Level(usize),
    Feedback,
    Student(usize),
}

impl GradingScreen {
    /// Records where a target is drawn. Later targets cover earlier ones.
    pub(super) fn clickable(&self, area: Rect, target: Target) {
        self.targets.borrow_mut().push((area, target));
    }

    pub(super) fn is_work_focused(&self) -> bool {
        self.reads_work || self.selected_line.is_some()
    }

    /// Moves in the rubric if it has the focus. Returns false otherwise.
    pub(super) fn move_in_rubric(&mut self, action: &Action, model: &Model) -> bool {
        let Some(rubric) = self.rubric(model).filter(|_| !self.is_work_focused()) else { return false };
        // Unlike the keys for the next and previous criterion, arrows stop at the ends.
        match *action {
            DOWN if self.criterion(model).is_some() => self.cycle_criterion(1, model),
            UP if self.criterion(model) != rubric.criteria.first() => self.cycle_criterion(-1, model),
            _ => return [DOWN, UP].contains(action),
        }
        true
    }

    pub(super) fn click(&mut self, event: MouseEvent, cx: &mut Cx<'_>) {
        let at = Position::new(event.column, event.row);
        let hit = self.targets.borrow().iter().rfind(|(area, _)| area.contains(at)).map(|(_, target)| *target);
        let Some(target) = hit.filter(|_| event.kind == MouseEventKind::Down(MouseButton::Left)) else { return };
        if !matches!(target, Target::Feedback) {
            self.stop_writing(cx);
            self.marking.end_number();
            self.selected_line = None;
        }
        self.reads_work = matches!(target, Target::Work | Target::Line(..) | Target::File(_));
        match target {
            Target::Work | Target::Score => {}
            Target::Line(part, line) => {
                self.scroll.select_part(part);
                self.selected_line = line.filter(|_| self.can_comment_on_lines(cx.model));
            }
            Target::File(part) => self.show_part(part),
            Target::Criterion(at) => {
                let criterion = self.rubric(cx.model).and_then(|rubric| rubric.criteria.get(at));
                self.marking.focus = criterion.map_or(Focus::Adjustment, |it| Focus::Criterion(it.key.clone()));
                self.scroll_to_answer.set(true);
            }
            Target::Level(at) => {
                let Some(criterion) = self.criterion(cx.model).filter(|it| at < it.levels.len()).cloned() else {
                    return;
                };
                let (sheet, attempt) = cx.model.grading.edit_sheet(&self.work_ref());
                sheet.toggle(&criterion, &criterion.levels[at].key, attempt);
                persist_drafts(&self.hw, cx);
            }
            Target::Feedback => self.start_writing(None, cx),
            Target::Student(at) => {
                let is_asking = self.ask_about_extra_credit(&SAVE, cx);
                if !is_asking {
                    self.go_to(at, cx);
                }
            }
        }
    }
}
