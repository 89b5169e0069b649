//! Grading with a rubric. A digit selects a level of the selected criterion, and moves on unless several can apply.

use crossterm::event::{KeyCode, KeyEvent};
use lectern_proto::v1::{self, Criterion};
use lectern_tui_kit::screen::Tone;

use super::GradingScreen;
use crate::app::effects::Effect;
use crate::app::model::{Model, WorkRef};
use crate::app::program::Cx;
use crate::grading::marking::keys::{FULL_POINTS, NEXT_CRITERION};
use crate::grading::marking::loading;

/// Once the grading hold is this old, the next key press renews it. This is half of the hold's lifetime on the server.
const RENEW_HOLD_AFTER_MS: i64 = 5 * 60 * 1000;

/// The selected rubric row, which receives the digits that the user types. A criterion is identified by its `key` field
/// rather than by position, because other people may edit the rubric during grading.
#[derive(Debug, Default)]
pub enum Focus {
    /// The first criterion. The rubric may still be loading.
    #[default]
    First,
    /// The criterion with this key.
    Criterion(String),
    /// The score adjustment, listed after the last criterion.
    Adjustment,
}

/// The input state for entering scores.
#[derive(Debug, Default)]
pub struct Marking {
    /// The selected rubric row.
    pub focus: Focus,
    /// If true, the same criterion stays selected when moving to another student.
    pub across_students: bool,
    /// If true, digits enter points instead of selecting levels.
    pub typing_points: bool,
    /// If true, typed digits are appended to the overall score. If false, the next digit starts a new score.
    pub typing_score: bool,
    /// The key of the criterion whose comment is being edited. `None` if the editor is used for something else.
    pub comment_on: Option<String>,
    /// The key of the criterion that was just scored, if that moved the selection. Backspace applies to it.
    advanced_from: Option<String>,
    held_at_ms: i64,
}

impl Marking {
    /// Ends the number being typed, so that the next digit isn't appended to it.
    pub fn end_number(&mut self) {
        (self.typing_points, self.typing_score) = (false, false);
        self.advanced_from = None;
    }
}

impl GradingScreen {
    pub(super) fn rubric<'m>(&self, model: &'m Model) -> Option<&'m v1::Rubric> {
        model.grading.rubric_of(&self.work_ref())
    }

    /// Returns the selected criterion. Returns `None` if the adjustment is selected or the criterion was removed from
    /// the rubric.
    pub(super) fn criterion<'m>(&self, model: &'m Model) -> Option<&'m Criterion> {
        let criteria = &self.rubric(model)?.criteria;
        match &self.marking.focus {
            Focus::First => criteria.first(),
            Focus::Criterion(key) => criteria.iter().find(|it| it.key == *key),
            Focus::Adjustment => None,
        }
    }

    /// Selects the next or previous criterion, wrapping around. The adjustment follows the last criterion.
    pub(super) fn cycle_criterion(&mut self, step: isize, model: &Model) {
        let Some(rubric) = self.rubric(model) else { return };
        let (last, chosen) = (rubric.criteria.len(), self.criterion(model));
        let at = rubric.criteria.iter().position(|it| Some(it) == chosen).unwrap_or(last);
        let next = at.checked_add_signed(step).map_or(last, |at| at % (last + 1));
        let key = rubric.criteria.get(next).map(|it| it.key.clone());
        self.marking.focus = key.map_or(Focus::Adjustment, Focus::Criterion);
        self.marking.typing_points = false;
        self.marking.advanced_from = None;
        self.scroll_to_answer.set(true);
    }

    /// Moves on from a criterion that was just scored, unless it is the last or the user is grading by question.
    fn advance(&mut self, model: &Model) {
        let Some(rubric) = self.rubric(model) else { return };
        let scored = self.criterion(model);
        if !self.marking.across_students && scored != rubric.criteria.last() {
            self.cycle_criterion(1, model);
            self.marking.advanced_from = scored.map(|it| it.key.clone());
        }
    }

    /// Records the selected criterion by its key, so that the criterion stays selected when a changed rubric is loaded.
    pub(super) fn pin_criterion(&mut self, model: &Model) {
        if let Some(criterion) = self.criterion(model) {
            self.marking.focus = Focus::Criterion(criterion.key.clone());
        }
    }

    /// Switches between grading one criterion across all students and grading one whole submission at a time.
    pub(super) fn toggle_across_students(&mut self, cx: &mut Cx<'_>) {
        self.marking.across_students = !self.marking.across_students;
        let notice = match self.criterion(cx.model).filter(|_| self.marking.across_students) {
            Some(criterion) => format!("The next student opens at `{}`.", criterion.title),
            None => "The next student opens at the first criterion without a score.".into(),
        };
        cx.toast(Tone::Plain, notice);
    }

    /// Resets the input state for a newly displayed submission, and takes a grading hold on that submission.
    pub(super) fn begin_marking(&mut self, cx: &mut Cx<'_>) {
        self.marking.end_number();
        self.scroll_to_answer.set(true);
        if !self.marking.across_students {
            self.marking.focus = self.first_unscored_criterion(cx.model).map_or(Focus::First, Focus::Criterion);
        }
        self.hold(cx);
    }

    fn first_unscored_criterion(&self, model: &Model) -> Option<String> {
        let (rubric, sheet) = (self.rubric(model)?, model.grading.sheet(&self.work_ref())?);
        rubric.criteria.iter().map(|criterion| &criterion.key).find(|key| !sheet.mark(key).given).cloned()
    }

    /// Returns true if the student has a submission to grade. Also returns true if submissions aren't loaded yet, or if
    /// nobody has submitted anything (as in a paper exam).
    pub(super) fn is_submitted(&self, index: usize, model: &Model) -> bool {
        let Some(work_ref) = self.work_ref_at(index) else { return false };
        let Some(rows) = model.cache.submissions.get(&self.hw) else { return true };
        let includes_student = |row: &&v1::SubmissionSummary| {
            let team = row.team.iter().flat_map(|team| &team.members);
            row.submitter.iter().chain(team).any(|who| who.username == work_ref.user)
        };
        rows.iter().all(|row| row.attempts == 0)
            || rows.iter().find(includes_student).is_none_or(|row| row.attempts > 0)
    }

    /// Returns whether the student's submission has an unscored criterion, or `None` if there is no rubric. If the user
    /// is grading one criterion across all students, only that criterion is checked.
    pub(super) fn needs_rubric_score(&self, index: usize, model: &Model) -> Option<bool> {
        let criteria = &self.rubric(model)?.criteria;
        let across = self.criterion(model).filter(|_| self.marking.across_students);
        let criteria = across.map_or(criteria.as_slice(), std::slice::from_ref);
        let work_ref = self.work_ref_at(index)?;
        if let Some(sheet) = model.grading.sheet(&work_ref) {
            return Some(criteria.iter().any(|it| !sheet.mark(&it.key).given));
        }
        let rows = model.cache.submissions.get(&self.hw)?;
        let row = rows.iter().find(|row| row.submitter.as_ref().is_some_and(|who| who.username == work_ref.user))?;
        Some(row.attempts > 0 && criteria.iter().any(|it| !row.marked.contains(&it.key)))
    }

    /// Takes a hold on the current submission. The hold tells other graders that the user is grading this submission.
    pub(super) fn hold(&mut self, cx: &mut Cx<'_>) {
        self.marking.held_at_ms = cx.now_ms;
        cx.run(Effect::Hold(self.work_ref()));
    }

    pub(super) fn renew_hold(&mut self, cx: &mut Cx<'_>) {
        if cx.now_ms - self.marking.held_at_ms >= RENEW_HOLD_AFTER_MS {
            self.hold(cx);
        }
    }

    pub(super) fn release_hold(&self, cx: &mut Cx<'_>) {
        cx.run(Effect::Hold(WorkRef { user: String::new(), ..self.work_ref() }));
    }

    /// Reloads the submission's rubric scores, to show changes made by other graders.
    pub(super) fn load_marks(&self, cx: &mut Cx<'_>) {
        if self.rubric(cx.model).is_some() {
            loading::load_marks(self.work_ref(), cx);
        }
    }

    pub(super) fn handle_rubric_key(&mut self, key: KeyEvent, cx: &mut Cx<'_>) {
        self.reads_work = false;
        if let Some(scored) = self.marking.advanced_from.take()
            && key.code == KeyCode::Backspace
        {
            self.marking.focus = Focus::Criterion(scored);
        }

        let work_ref = self.work_ref();
        if matches!(self.marking.focus, Focus::Adjustment) {
            return self.handle_adjustment_key(&work_ref, key, cx);
        }
        let Some(criterion) = self.criterion(cx.model).cloned() else {
            return cx.toast(
                Tone::Bad,
                format!("Your criterion is no longer in the rubric. Select another one with {NEXT_CRITERION}."),
            );
        };
        let typing_points = self.marking.typing_points;
        let (sheet, attempt) = cx.model.grading.edit_sheet(&work_ref);
        let typed = sheet.mark(&criterion.key).points.filter(|_| typing_points).unwrap_or_default();
        match key.code {
            KeyCode::Char('#') => {
                self.marking.typing_points = true;
                sheet.type_points(&criterion, String::new(), attempt);
            }
            KeyCode::Char(ch) if typing_points || criterion.levels.is_empty() || matches!(ch, '.' | ',') => {
                let Some(typed) = append_to_number(typed, ch) else { return };
                self.marking.typing_points = true;
                sheet.type_points(&criterion, typed, attempt);
            }
            KeyCode::Char(ch) => {
                if let Some(digit) = ch.to_digit(10) {
                    self.select_level(&criterion, digit as usize, cx);
                }
            }
            KeyCode::Backspace if typing_points => {
                let mut typed = typed;
                typed.pop();
                sheet.type_points(&criterion, typed, attempt);
            }
            KeyCode::Backspace => sheet.type_points(&criterion, String::new(), attempt),
            _ => {}
        }
    }

    /// Selects the level with this number, or no level for 0.
    fn select_level(&mut self, criterion: &Criterion, number: usize, cx: &mut Cx<'_>) {
        let (sheet, attempt) = cx.model.grading.edit_sheet(&self.work_ref());
        if number == 0 {
            sheet.select_no_level(criterion, attempt);
            return self.advance(cx.model);
        }
        let Some(level) = criterion.levels.get(number - 1) else {
            return cx.toast(Tone::Bad, format!("There is no level {number}. Press # to type points."));
        };
        if criterion.scoring() != v1::Scoring::One {
            return sheet.toggle(criterion, &level.key, attempt);
        }

        // Typing a row of digits again must not clear the levels that stay the same.
        let mark = sheet.mark(&criterion.key);
        if !mark.given || !mark.levels.contains(&level.key) {
            sheet.toggle(criterion, &level.key, attempt);
        }
        self.advance(cx.model);
    }

    fn handle_adjustment_key(&mut self, work_ref: &WorkRef, key: KeyEvent, cx: &mut Cx<'_>) {
        let (sheet, attempt) = cx.model.grading.edit_sheet(work_ref);
        let before = if self.marking.typing_points { sheet.adjustment() } else { String::new() };
        let typed = match key.code {
            KeyCode::Char(sign @ ('+' | '-')) => format!("{sign}{}", before.trim_start_matches(['+', '-'])),
            // An adjustment must start with a sign. Otherwise a user who stepped past the last criterion would add
            // points by accident.
            KeyCode::Char(ch) if before.is_empty() && (ch.is_ascii_digit() || matches!(ch, '.' | ',')) => {
                return cx.toast(
                    Tone::Plain,
                    format!("An adjustment begins with + or -. Press {NEXT_CRITERION} to select a criterion."),
                );
            }
            KeyCode::Char(ch) => match append_to_number(before, ch) {
                Some(typed) => typed,
                None => return,
            },
            KeyCode::Backspace => {
                let mut typed = before;
                typed.pop();
                typed
            }
            _ => return,
        };
        self.marking.typing_points = true;
        sheet.type_adjustment(typed, attempt);
    }

    /// Gives full points for every criterion that has no score yet.
    pub(super) fn award_full_to_unscored(&self, cx: &mut Cx<'_>) {
        let criteria = self.rubric(cx.model).map_or_default(|rubric| rubric.criteria.clone());
        let (sheet, attempt) = cx.model.grading.edit_sheet(&self.work_ref());
        let unscored: Vec<&Criterion> = criteria.iter().filter(|it| !sheet.mark(&it.key).given).collect();
        for criterion in &unscored {
            sheet.give_full_points(criterion, attempt);
        }
        if unscored.is_empty() {
            cx.toast(
                Tone::Plain,
                format!("Every criterion has a score. Press {FULL_POINTS} to give all points of the selected one."),
            );
        }
    }

    pub(super) fn award_full_to_selected(&mut self, cx: &mut Cx<'_>) {
        if let Some(criterion) = self.criterion(cx.model).cloned() {
            let (sheet, attempt) = cx.model.grading.edit_sheet(&self.work_ref());
            sheet.give_full_points(&criterion, attempt);
            self.advance(cx.model);
        }
    }
}

/// Appends `ch` to the number being typed. Returns `None` if `ch` is neither a digit nor a decimal separator.
fn append_to_number(typed: String, ch: char) -> Option<String> {
    match ch {
        '.' | ',' if typed.trim_start_matches(['+', '-']).is_empty() => Some(typed + "0."),
        '.' | ',' => Some(typed + "."),
        letter if letter.is_ascii_digit() => Some(typed + letter.encode_utf8(&mut [0; 4])),
        _ => None,
    }
}
