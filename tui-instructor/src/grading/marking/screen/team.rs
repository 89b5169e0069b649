//! Grading a team's submission. A grade applies to all members, unless the grader sets an individual grade for one
//! member.

use lectern_tui_kit::screen::Tone;

use super::GradingScreen;
use crate::app::model::Model;
use crate::app::program::Cx;
use crate::grading::marking::effects::persist_drafts;

impl GradingScreen {
    /// Returns whether this student gets an individual grade, or `None` if the submission has no other team members.
    pub(super) fn is_individual_grade(&self, model: &Model) -> Option<bool> {
        let team = self.work(model)?.submission.team.as_ref()?;
        (team.members.len() > 1).then(|| model.grading.is_individual(&self.work_ref()))
    }

    /// Returns the reason why the student can't be graded separately from the team, if any.
    pub(super) fn individual_disabled_reason(&self, model: &Model) -> Option<String> {
        match self.is_individual_grade(model) {
            None if self.work(model).is_none() => Some("The submission is not loaded yet.".into()),
            None => Some("This is not a team's submission.".into()),
            Some(_) if self.rubric(model).is_some() => Some("A rubric applies to the whole team.".into()),
            Some(_) => None,
        }
    }

    pub(super) fn toggle_individual_grade(&self, cx: &mut Cx<'_>) {
        let work_ref = self.work_ref();
        cx.model.grading.toggle_individual(&work_ref);
        persist_drafts(&self.hw, cx);
        let notice = if cx.model.grading.is_individual(&work_ref) {
            format!("This grade is only for {}. Other members keep theirs.", self.student_name())
        } else {
            "This grade is for the whole team.".into()
        };
        cx.toast(Tone::Plain, notice);
    }
}
