//! Tracks the rubric scores of one submission in three layers: saved, in flight and typed.
//!
//! Each change is based on the revision that was displayed when the grader began editing. If another grader changes a
//! score meanwhile, that change is reported and never silently overwritten. Typed input is kept until the cluster has
//! saved it.

use std::collections::BTreeMap;

use lectern_client::Reason;
use lectern_frontend::text::format::{parse_points, parse_signed_points, points};
use lectern_grading::rubric;
use lectern_proto::v1::{self, Criterion, MarkChange, Scoring};
use lectern_tui_kit::remote::Failure;
use serde::{Deserialize, Serialize};

use super::save::SaveState;
use crate::app::effects::Effect;
use crate::app::model::WorkRef;

/// The score for one rubric criterion, as typed or displayed.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Mark {
    /// Whether the criterion has been scored.
    pub given: bool,
    /// The keys of the selected levels.
    pub levels: Vec<String>,
    /// Manually entered points, as typed. They are used instead of levels.
    pub points: Option<String>,
    /// A comment for the student.
    pub comment: String,
}

impl Mark {
    const NONE: Self = Self { given: false, levels: Vec::new(), points: None, comment: String::new() };

    fn from_saved(mark: &v1::CriterionMark) -> Self {
        Self {
            given: !mark.cleared,
            levels: mark.levels.clone(),
            points: (mark.by_hand && !mark.cleared).then(|| points(mark.points)),
            comment: mark.comment.clone(),
        }
    }

    /// Returns the points awarded, or `None` if the criterion isn't scored or the typed points aren't a valid number.
    pub fn awarded_points(&self, criterion: &Criterion) -> Option<i64> {
        match &self.points {
            _ if !self.given => None,
            Some(typed) => parse_points(typed).ok(),
            None => rubric::points(criterion, |key| self.levels.iter().any(|level| level == key)),
        }
    }
}

/// The unsaved input for one submission that is graded with a rubric.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct RubricInput {
    /// The edited scores by criterion, each with its base revision. A base revision of `None` means the newest known
    /// revision.
    marks: BTreeMap<String, (Option<u64>, Mark)>,
    adjustment: Option<String>,
    feedback: Option<String>,
    waived: Option<bool>,
    overall_seen: Option<u64>,
    /// The attempt shown when typing began.
    attempt: Option<u32>,
}

impl RubricInput {
    fn is_empty(&self) -> bool {
        self.marks.is_empty() && !self.has_overall_edits()
    }

    /// Returns true if any overall field was edited: the adjustment, feedback or late waiver.
    fn has_overall_edits(&self) -> bool {
        self.adjustment.is_some() || self.feedback.is_some() || self.waived.is_some()
    }

    /// Merges earlier input into this input. The newer values take precedence, but the base revisions and the attempt
    /// come from the earlier input.
    fn merge_earlier(&mut self, earlier: Self) {
        if earlier.has_overall_edits() {
            self.overall_seen = earlier.overall_seen;
        }
        for (key, (base_revision, mark)) in earlier.marks {
            self.marks.entry(key).or_insert((None, mark)).0 = base_revision;
        }
        self.adjustment = self.adjustment.take().or(earlier.adjustment);
        self.feedback = self.feedback.take().or(earlier.feedback);
        self.waived = self.waived.or(earlier.waived);
        self.attempt = earlier.attempt.or(self.attempt);
    }
}

/// Rubric scores that were sent to the cluster, and the state of that save.
#[derive(Clone, Debug)]
struct Save {
    key: String,
    sent: RubricInput,
    state: SaveState,
    /// Whether another save is queued behind this one.
    has_queued: bool,
}

/// The rubric scores of one submission, including unsaved input.
#[derive(Clone, Debug, Default)]
pub struct Sheet {
    saved: v1::Marking,
    /// For a quiz, a rubric with one criterion per written answer.
    answers: Option<v1::Rubric>,
    typed: RubricInput,
    save: Option<Save>,
}

impl Sheet {
    /// Switches to the scores of the attempt that now counts. That attempt may be older than the current one, since
    /// students can choose which attempt counts.
    pub fn switch_attempt(&mut self, marking: v1::Marking) {
        let is_for_current_attempt = self.typed.attempt == Some(self.saved.attempt);
        if self.typed.has_overall_edits() && is_for_current_attempt && marking.attempt != self.saved.attempt {
            // The typed input still applies to the attempt that counted until now. Copy that attempt's adjustment,
            // feedback and late waiver into the input, except for any that the grader has edited.
            (self.typed.adjustment, self.typed.feedback, self.typed.waived) = self.overall_as_shown();
        }
        self.set_saved(marking);
    }

    fn set_saved(&mut self, marking: v1::Marking) {
        self.answers = marking.of_answers.then(|| as_rubric(&marking));
        self.saved = marking;
    }

    /// For a quiz attempt, returns a rubric with one criterion per written answer.
    pub fn answers(&self) -> Option<&v1::Rubric> {
        self.answers.as_ref()
    }

    fn overall_as_shown(&self) -> (Option<String>, Option<String>, Option<bool>) {
        (Some(self.adjustment()), Some(self.feedback()), Some(self.is_waived()))
    }

    /// Stores the scores received from the cluster. Ignores them if they belong to a different attempt.
    pub fn update_saved(&mut self, marking: &v1::Marking) {
        if self.saved.attempt == 0 || marking.attempt == self.saved.attempt {
            self.set_saved(marking.clone());
        }
    }

    /// Returns true if some typed input is still waiting for the grader to save it. Input that was sent or queued
    /// doesn't count.
    pub fn is_typed(&self) -> bool {
        !self.typed.is_empty() && !self.save.as_ref().is_some_and(|save| save.has_queued)
    }

    /// Returns the state of the latest save.
    pub fn state(&self) -> Option<&SaveState> {
        self.save.as_ref().map(|save| &save.state)
    }

    /// Returns true if the cluster hasn't accepted or refused the latest save yet.
    pub fn is_in_flight(&self) -> bool {
        self.state().is_some_and(SaveState::is_in_flight)
    }

    /// Returns the attempt that the typed input applies to.
    pub fn typed_attempt(&self) -> Option<u32> {
        self.typed.attempt.filter(|_| !self.typed.is_empty())
    }

    /// Returns the input that the cluster may not have saved, both typed and in flight. All base revisions are filled
    /// in.
    pub fn unsaved_input(&self) -> Option<RubricInput> {
        let mut typed = self.typed.clone();
        if let Some(sent) = self.sent() {
            typed.merge_earlier(sent.clone());
        }
        for (key, (base_revision, _)) in &mut typed.marks {
            base_revision.get_or_insert_with(|| self.revision(Some(key)));
        }
        if typed.has_overall_edits() {
            typed.overall_seen.get_or_insert_with(|| self.revision(None));
            (typed.adjustment, typed.feedback, typed.waived) = self.overall_as_shown();
        }
        Some(typed).filter(|typed| !typed.is_empty())
    }

    /// Restores input from a draft on disk, keeping any newer input. Does nothing if a save was already started for
    /// this sheet.
    pub fn restore_draft(&mut self, draft: RubricInput) {
        if self.save.is_none() {
            self.typed.merge_earlier(draft);
        }
    }

    fn sent(&self) -> Option<&RubricInput> {
        self.save.as_ref().filter(|_| self.is_in_flight()).map(|save| &save.sent)
    }

    /// Returns the saved score for a criterion.
    pub fn saved_mark(&self, criterion: &str) -> Option<&v1::CriterionMark> {
        self.saved.marks.iter().find(|mark| mark.criterion == criterion)
    }

    /// Returns the saved revision of a criterion's score, or of the overall fields if `criterion` is `None`.
    pub fn revision(&self, criterion: Option<&str>) -> u64 {
        match criterion {
            Some(criterion) => self.saved_mark(criterion).map_or(0, |mark| mark.revision),
            None => self.saved.overall_revision,
        }
    }

    /// Returns the score to display for a criterion: the typed one, else the one in flight, else the saved one.
    pub fn mark(&self, criterion: &str) -> Mark {
        let typed = self.typed.marks.get(criterion);
        let newest = typed.or_else(|| self.sent().and_then(|sent| sent.marks.get(criterion)));
        match newest {
            Some((_, mark)) => mark.clone(),
            None => self.saved_mark(criterion).map_or(Mark::NONE, Mark::from_saved),
        }
    }

    /// Returns the point adjustment to display: the typed one, else the one in flight, else the saved one.
    pub fn adjustment(&self) -> String {
        let typed = self.typed.adjustment.clone();
        let sent = || self.sent().and_then(|sent| sent.adjustment.clone());
        typed.or_else(sent).unwrap_or_else(|| points(self.saved.adjustment))
    }

    /// Returns the feedback to display: the typed text, else the text in flight, else the saved text.
    pub fn feedback(&self) -> String {
        let typed = self.typed.feedback.clone();
        let sent = || self.sent().and_then(|sent| sent.feedback.clone());
        typed.or_else(sent).unwrap_or_else(|| self.saved.feedback.clone())
    }

    /// Returns true if the late deduction is waived, taking unsaved input into account.
    pub fn is_waived(&self) -> bool {
        let sent = || self.sent().and_then(|sent| sent.waived);
        self.typed.waived.or_else(sent).unwrap_or(self.saved.waive_late)
    }

    /// Returns the total of the displayed scores, and whether all criteria have a score.
    pub fn total(&self, rubric: &v1::Rubric) -> (i64, bool) {
        let (sum, complete) = rubric::total(&rubric.criteria, |it| self.mark(&it.key).awarded_points(it));
        (sum + self.saved.other_points + parse_adjustment(&self.adjustment()).unwrap_or(0), complete)
    }

    /// Edits a criterion's score. The first edit records the score's current revision as the base revision.
    pub fn change(&mut self, criterion: &str, attempt: Option<u32>, edit: impl FnOnce(&mut Mark)) {
        let mut mark = self.mark(criterion);
        edit(&mut mark);
        let base_revision = self.revision(Some(criterion));
        self.typed.marks.entry(criterion.to_owned()).or_insert((Some(base_revision), Mark::NONE)).1 = mark;
        self.begin_edit(attempt);
    }

    /// On the first edit, records which attempt the input applies to. Every call also forgets any refused save, since
    /// the grader has chosen to keep editing.
    fn begin_edit(&mut self, attempt: Option<u32>) {
        self.typed.attempt = self.typed.attempt.or(attempt);
        self.save.take_if(|save| matches!(save.state, SaveState::Failed(_)));
    }

    /// Sets the comment on a criterion. `base_revision` is the criterion's revision when the grader began typing.
    pub fn type_comment(&mut self, criterion: &str, typed: String, base_revision: Option<u64>, attempt: Option<u32>) {
        let mark = self.mark(criterion);
        if mark.comment != typed {
            self.typed.marks.entry(criterion.to_owned()).or_insert((base_revision, mark));
            self.change(criterion, attempt, |mark| mark.comment = typed);
        }
    }

    /// Selects or deselects a level of a criterion.
    pub fn toggle(&mut self, criterion: &Criterion, level: &str, attempt: Option<u32>) {
        let is_single_choice = criterion.scoring() == Scoring::One;
        self.change(&criterion.key, attempt, |mark| {
            mark.points = None;
            if mark.given && mark.levels.iter().any(|it| it == level) {
                mark.levels.retain(|it| it != level);
            } else {
                if is_single_choice || !mark.given {
                    mark.levels.clear();
                }
                mark.levels.push(level.to_owned());
            }
            mark.given = !mark.levels.is_empty();
        });
    }

    /// Marks a criterion as scored without selecting any level. The criterion gets zero points, or full points if its
    /// levels are deductions.
    pub fn select_no_level(&mut self, criterion: &Criterion, attempt: Option<u32>) {
        let is_single_choice = criterion.scoring() == Scoring::One;
        self.change(&criterion.key, attempt, |mark| {
            mark.levels.clear();
            (mark.given, mark.points) = (true, is_single_choice.then(|| "0".into()));
        });
    }

    pub fn give_full_points(&mut self, criterion: &Criterion, attempt: Option<u32>) {
        let level = criterion.levels.iter().find(|level| level.points == criterion.points);
        match (criterion.scoring(), level) {
            (Scoring::Deduct, _) => self.select_no_level(criterion, attempt),
            (Scoring::One, Some(level)) => self.change(&criterion.key, attempt, |mark| {
                (mark.given, mark.points, mark.levels) = (true, None, vec![level.key.clone()]);
            }),
            _ => self.type_points(criterion, points(criterion.points), attempt),
        }
    }

    /// Sets a criterion's points manually, clearing its levels. Empty text removes the score.
    pub fn type_points(&mut self, criterion: &Criterion, typed: String, attempt: Option<u32>) {
        self.change(&criterion.key, attempt, |mark| {
            mark.levels.clear();
            (mark.given, mark.points) = (!typed.is_empty(), Some(typed).filter(|typed| !typed.is_empty()));
        });
    }

    pub fn type_adjustment(&mut self, typed: String, attempt: Option<u32>) {
        self.begin_overall_edit(Some(self.revision(None)), attempt);
        self.typed.adjustment = Some(typed);
    }

    /// Sets the typed feedback. `base_revision` is the overall revision when the grader began typing.
    pub fn type_feedback(&mut self, typed: String, base_revision: Option<u64>, attempt: Option<u32>) {
        if typed != self.feedback() {
            self.begin_overall_edit(base_revision, attempt);
            self.typed.feedback = Some(typed);
        }
    }

    pub fn waive(&mut self, waived: bool, attempt: Option<u32>) {
        self.begin_overall_edit(Some(self.revision(None)), attempt);
        self.typed.waived = Some(waived);
    }

    fn begin_overall_edit(&mut self, base_revision: Option<u64>, attempt: Option<u32>) {
        if !self.typed.has_overall_edits() {
            self.typed.overall_seen = base_revision;
        }
        self.begin_edit(attempt);
    }

    /// Discards the typed input.
    pub fn discard(&mut self) {
        self.typed = RubricInput::default();
    }

    /// Validates the typed scores, and returns the effect that saves them.
    ///
    /// Returns `None` if nothing changed, or if the scores were queued behind a save in flight. If the input can't be
    /// saved, it is kept and an error message for the user is returned.
    pub fn start_save(
        &mut self,
        work_ref: &WorkRef,
        rubric: &v1::Rubric,
        attempt: Option<u32>,
    ) -> Result<Option<Effect>, String> {
        // Drop scores for criteria that have since been removed from the rubric.
        self.typed.marks.retain(|key, _| rubric.criteria.iter().any(|it| it.key == *key));
        self.drop_unchanged();
        if self.typed.is_empty() {
            // Let the next edit apply to the attempt shown at that time.
            self.typed.attempt = None;
            return Ok(None);
        }
        self.typed.attempt = self.typed.attempt.or(attempt);
        let request = self.request(work_ref, rubric)?;
        if let Some(save) = self.save.as_mut().filter(|save| save.state.is_in_flight()) {
            save.has_queued = true;
            return Ok(None);
        }
        let (key, sent) = (lectern_client::new_key(), std::mem::take(&mut self.typed));
        self.save = Some(Save { key: key.clone(), sent, state: SaveState::Pending, has_queued: false });
        Ok(Some(Effect::Marks { key, work_ref: work_ref.clone(), request }))
    }

    /// Drops input that equals the saved values. Such input remains if the grader reverted an edit, or if a save
    /// succeeded but its response never arrived.
    fn drop_unchanged(&mut self) {
        if self.is_in_flight() || self.typed.attempt.is_some_and(|attempt| attempt != self.saved.attempt) {
            return;
        }
        let saved = &self.saved;
        let saved_mark =
            |key: &str| saved.marks.iter().find(|mark| mark.criterion == key).map_or(Mark::NONE, Mark::from_saved);
        self.typed.marks.retain(|key, (_, mark)| *mark != saved_mark(key));
        self.typed.adjustment.take_if(|typed| parse_adjustment(typed) == Some(saved.adjustment));
        self.typed.feedback.take_if(|typed| *typed == saved.feedback);
        self.typed.waived.take_if(|waived| *waived == saved.waive_late);
    }

    fn request(&self, work_ref: &WorkRef, rubric: &v1::Rubric) -> Result<v1::SetMarksRequest, String> {
        let Some(attempt) = self.typed.attempt else {
            return Err(
                "The submission is not loaded yet. Your scores are kept, and saved once you have seen it.".into()
            );
        };
        let mut marks = Vec::new();
        for criterion in &rubric.criteria {
            if let Some((base_revision, mark)) = self.typed.marks.get(&criterion.key) {
                marks.push(self.mark_change(criterion, *base_revision, mark)?);
            }
        }
        let adjustment = self.adjustment();
        let overall = match parse_adjustment(&adjustment) {
            _ if !self.typed.has_overall_edits() => None,
            None => {
                return Err(format!("Not saved: `{adjustment}` is not a number such as 1 or -0.5."));
            }
            Some(adjustment) => Some(v1::OverallChange {
                base_revision: self.typed.overall_seen.unwrap_or(self.saved.overall_revision),
                adjustment,
                feedback: self.feedback(),
                waive_late: self.is_waived(),
            }),
        };
        Ok(v1::SetMarksRequest { user: work_ref.user.clone(), attempt, marks, overall, ..work_ref.hw.request() })
    }

    fn mark_change(
        &self,
        criterion: &Criterion,
        base_revision: Option<u64>,
        mark: &Mark,
    ) -> Result<MarkChange, String> {
        let manual_points =
            match &mark.points {
                Some(typed) if mark.given => Some(parse_points(typed).map_err(|_| {
                    format!("Not saved: {}: `{typed}` is not a number such as 7 or 7.5.", criterion.title)
                })?),
                _ => None,
            };
        Ok(MarkChange {
            criterion: criterion.key.clone(),
            base_revision: base_revision.unwrap_or_else(|| self.revision(Some(&criterion.key))),
            clear: !mark.given,
            levels: mark.levels.clone(),
            points: manual_points,
            comment: mark.comment.clone(),
        })
    }

    /// Records that the save failed with a transient error and is being retried.
    pub fn set_waiting(&mut self, key: &str, failure: Failure) {
        if let Some(save) = self.save.as_mut().filter(|save| save.key == key) {
            save.state = SaveState::Waiting(failure);
        }
    }

    /// Handles the cluster's response to a save. Returns true if a queued save should be sent now.
    pub fn finish_save(&mut self, key: &str, result: Result<&v1::Marking, Failure>) -> bool {
        if let Ok(marking) = &result {
            self.update_saved(marking);
        }
        let Some(save) = self.save.as_mut().filter(|save| save.key == key) else { return false };
        let has_queued = std::mem::take(&mut save.has_queued);
        match result {
            Ok(marking) => {
                save.state = SaveState::Saved;
                self.advance_base_revisions(marking);
                has_queued
            }
            Err(failure) => {
                let attempt_required = failure.has_reason(Reason::AttemptRequired);
                save.state = SaveState::Failed(failure);
                let sent = std::mem::take(&mut save.sent);
                self.restore_refused(sent, attempt_required);
                false
            }
        }
    }

    /// After a successful save, advances the base revisions of fields that were edited again while the save was in
    /// flight.
    fn advance_base_revisions(&mut self, marking: &v1::Marking) {
        let Some(save) = &self.save else { return };
        for (key, (base_revision, _)) in &mut self.typed.marks {
            if save.sent.marks.contains_key(key) {
                *base_revision = marking.marks.iter().find(|mark| mark.criterion == *key).map(|mark| mark.revision);
            }
        }
        if save.sent.has_overall_edits() {
            self.typed.overall_seen = Some(marking.overall_revision);
        }
    }

    /// Moves refused input back into the typed input, keeping newer edits. Clears the refused input's base revisions,
    /// so that the next save is based on the newest known scores.
    fn restore_refused(&mut self, mut sent: RubricInput, attempt_required: bool) {
        for (base_revision, _) in sent.marks.values_mut() {
            *base_revision = None;
        }
        sent.overall_seen = None;
        self.typed.merge_earlier(sent);
        self.typed.attempt.take_if(|_| attempt_required);
    }
}

/// Builds a rubric from a quiz attempt's written answers. The rubric's criteria have points but no levels.
fn as_rubric(marking: &v1::Marking) -> v1::Rubric {
    let criterion = |mark: &v1::CriterionMark| Criterion {
        key: mark.criterion.clone(),
        title: mark.title.clone(),
        description: mark.prompt.clone(),
        points: mark.points_possible,
        scoring: Scoring::One.into(),
        ..Criterion::default()
    };
    let criteria = marking.marks.iter().map(criterion).collect();
    v1::Rubric { criteria, points_possible: marking.points_possible, ..v1::Rubric::default() }
}

/// Parses a point adjustment with an optional sign. Empty text or a lone sign counts as 0.
fn parse_adjustment(typed: &str) -> Option<i64> {
    if matches!(typed, "" | "-" | "+") { Some(0) } else { parse_signed_points(typed).ok() }
}

#[cfg(test)]
mod tests;
