//! Saves the entered grade, either on request or when the user moves to another submission.

use lectern_frontend::text::format::{parse_points, points};
use lectern_tui_kit::action::{Action, BACK};
use lectern_tui_kit::screen::{Screen as _, Tone};

use super::{GradingScreen, labels};
use crate::app::effects::Effect;
use crate::app::model::Model;
use crate::app::program::Cx;
use crate::grading::marking::effects::persist_drafts;
use crate::grading::marking::grading_session::GradeState;
use crate::grading::marking::keys::{
    NEXT, NEXT_FROM_TEXT, NEXT_UNGRADED, PREVIOUS, PREVIOUS_FROM_TEXT, SAVE, STUDENTS,
};
use crate::grading::marking::loading;

impl GradingScreen {
    /// Sends the entered grade to the server. Incomplete input is kept as an unsaved draft.
    pub(super) fn save_grade(&mut self, cx: &mut Cx<'_>) {
        let work_ref = self.work_ref();
        self.stop_writing(cx);
        self.marking.end_number();
        match cx.model.grading.start_save(&work_ref) {
            Ok(Some(effect)) => {
                if let Some(warning) = self.over_maximum_warning(&effect, cx.model) {
                    cx.toast(Tone::Bad, warning);
                }
                cx.run(effect);
            }
            Ok(None) => {}
            Err(error) => cx.toast(Tone::Bad, format!("{}: {error}", self.student_name())),
        }
        if !cx.model.grading.is_rubric_loaded(&self.hw) {
            // The rubric couldn't be loaded while the server was unreachable, so try again.
            loading::load_rubric(&self.hw, cx);
        }
        persist_drafts(&self.hw, cx);
    }

    /// Saves the entered grade when the user leaves a submission. A rejected grade is only resent if the user saves it
    /// explicitly, because someone else may have graded the submission in the meantime.
    pub(super) fn save_on_leave(&mut self, cx: &mut Cx<'_>) {
        self.stop_writing(cx);
        if cx.model.grading.grade_state(&self.work_ref()) != GradeState::Failed {
            self.save_grade(cx);
        }
    }

    fn saves_grade(&self, action: &Action) -> bool {
        [NEXT, NEXT_FROM_TEXT, NEXT_UNGRADED, PREVIOUS, PREVIOUS_FROM_TEXT, SAVE, STUDENTS].contains(action)
            || (*action == BACK && !self.writing && self.selected_line.is_none())
    }

    /// Asks before `action` saves a typed score above the maximum, and refuses a score that is too high for extra
    /// credit. Returns true if the action must not run now.
    pub(super) fn ask_about_extra_credit(&mut self, action: &Action, cx: &mut Cx<'_>) -> bool {
        let saves = self.saves_grade(action);
        let work_ref = self.work_ref();
        let typed = cx.model.grading.input(&work_ref).and_then(|input| parse_points(input.score.as_ref()?.trim()).ok());
        // Don't ask again about a score that the server refused. The grader has already confirmed it, and it is only
        // resent if the grader saves explicitly.
        let is_refused = cx.model.grading.grade_state(&work_ref) == GradeState::Failed;
        let question = typed.and_then(|score| labels::extra_credit_question(score, self.points_possible));
        let Some(question) = question.filter(|_| saves && !is_refused) else { return false };
        // If the grader declines, the next digit starts a new score.
        self.marking.end_number();
        match typed.and_then(|score| labels::score_too_high(score, self.points_possible)) {
            Some(message) => cx.toast(Tone::Bad, message),
            None => self.extra_credit_question = Some((cx.confirm(question), *action)),
        }
        true
    }

    /// Saves the confirmed score, and performs the action that was waiting.
    pub(super) fn save_confirmed(&mut self, action: &Action, cx: &mut Cx<'_>) {
        self.save_grade(cx);
        if !cx.model.grading.is_typed(&self.work_ref()) && !self.act(action, cx) {
            cx.pop();
        }
    }

    /// Returns a warning if the rubric's total is above the maximum. Such a score may be extra credit, but it may also be a
    /// typo.
    fn over_maximum_warning(&self, effect: &Effect, model: &Model) -> Option<String> {
        let Effect::Marks { work_ref, .. } = effect else { return None };
        let rubric = self.rubric(model)?;
        let (score, possible) = (model.grading.sheet(work_ref)?.total(rubric).0, rubric.points_possible);
        let warning =
            || format!("{}: {} of {} is above the maximum.", self.student_name(), points(score), points(possible));
        (score > possible).then(warning)
    }
}
