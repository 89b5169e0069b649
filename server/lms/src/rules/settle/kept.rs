//! The kept score, which keeps a posted score from falling without consent.
//!
//! `derive` never sees it. A grade shows the greater of the calculated and the kept score, and is *frozen* while that
//! is the kept one. Curves apply to either.
//!
//! Say that a raw 90 lost 20 points, and a stricter rule would take 50. The grade keeps 90 − 20. If a grader then gives
//! 95, it keeps 95 − 20. It ends when the rules give as much, when another attempt counts, or with consent.

use lectern_grading::derive::{Score, Selection, Source, Work};
use lectern_grading::points;
use lectern_proto::internal::v1::{GradeRecord, KeptRecord};

use crate::records::origin::Origin;
use crate::records::{curves, grade};
use crate::rules::settle::Cause;
use crate::rules::settle::facts::{Facts, RuleChange};

/// Why one grade is being calculated again.
#[derive(Clone, Copy)]
pub(super) struct Occasion {
    pub cause: Cause,
    /// Present if the rules of this very assignment changed.
    pub rules: Option<RuleChange>,
    /// The log index of the command that allowed lowering posted grades.
    pub lower_since: Option<u64>,
    /// True if neither the rules nor any of the student's work changed.
    pub is_idle: bool,
}

/// What happens to a score when the assignment's points change.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Scaling {
    /// It keeps its share.
    Share,
    /// It keeps its points until a person scales it.
    Typed,
    /// It follows the questions, so it only falls if it is lower both in points and as a share.
    Quiz,
}

/// Decides what one grade shows.
pub(super) struct Keeper<'a> {
    pub facts: &'a Facts<'a>,
    pub work: &'a Work,
    /// What the facts and the rules give.
    pub calculated: Option<Score>,
    /// The late days that the work spends.
    pub units: u32,
    pub occasion: Occasion,
    /// The log entry that is being applied.
    pub index: u64,
}

impl Keeper<'_> {
    /// Returns `record` with the score to show, or `None` if the student has no score.
    pub(super) fn settle(&self, record: GradeRecord) -> Option<GradeRecord> {
        let settled = self.with_score(record);
        match &self.facts.grade {
            Some(stored) if self.stays_pinned(stored, settled.as_ref()) => Some(pin(stored)),
            _ => settled,
        }
    }

    fn with_score(&self, record: GradeRecord) -> Option<GradeRecord> {
        let points_possible = self.work.possible;
        let mut record = GradeRecord {
            raw_score: self.calculated.map(|score| score.entered),
            skipped_curve_ids: self.facts.skipped_curve_ids.clone(),
            points_possible,
            kept: None,
            is_frozen: false,
            is_pinned: false,
            ..record
        };
        if let Some(score) = &self.calculated {
            record =
                curves::showing(GradeRecord { attempt: score.attempt, late_waived: score.waived, ..record }, score);
        }

        let Some(kept) = self.kept_score() else { return self.calculated.and(Some(record)) };

        let kept = self.with_current_penalty(kept, &record);

        if !self.falls_below(kept) && !self.is_emptied_by_penalty(kept) {
            // A typed score needs its kept score again when it is scaled, or when its points return.
            let awaits_scaling = kept.out_of != points_possible && grade::is_typed(self.facts.assignment, &record);
            if awaits_scaling && self.scaling() == Scaling::Typed {
                return Some(GradeRecord { kept: Some(kept), ..record });
            }
            return Some(record);
        }

        let kept = self.with_current_points(kept);
        let score = self.work.apply_curves(Score {
            source: self.facts.source(&record),
            attempt: record.attempt,
            entered: kept.raw_score,
            deducted: kept.points_deducted.min(kept.raw_score),
            curved: 0,
            waived: false,
            units: 0,
        });
        Some(curves::showing(GradeRecord { kept: Some(kept), is_frozen: true, ..record }, &score))
    }

    /// Returns the least that the grade must show after this change.
    fn kept_score(&self) -> Option<KeptRecord> {
        if self.ends_missing_work() {
            return None;
        }

        let cause = self.occasion.cause;
        if cause == Cause::Undo {
            return self.facts.given.as_ref()?.kept;
        }

        let stored = self.facts.grade.as_ref()?;
        if self.facts.awaits_grader() {
            return Some(self.shown_score(stored));
        }

        let is_recalculated = self.occasion.rules.is_some_and(|rules| rules.unfreeze);
        if !stored.posted && (!stored.is_frozen || is_recalculated) {
            return None;
        }

        // If the best attempt counts, a further one must not cost the student what they have.
        let is_best = matches!(self.work.selection, Selection::Best | Selection::FirstBest);
        if !cause.may_lower() || (cause == Cause::Attempt && is_best && stored.is_frozen) {
            return Some(self.without_consent(stored));
        }

        if cause == Cause::Consent && (is_recalculated || self.is_covered_by_consent(stored)) {
            return None;
        }
        if self.is_new_score(stored) {
            return self.of_resubmission(stored).or_else(|| self.with_former_penalty(stored));
        }
        Some(self.shown_score(stored))
    }

    /// Returns a resubmission's new raw score, with the deduction that leaves the student what they have been shown.
    fn of_resubmission(&self, stored: &GradeRecord) -> Option<KeptRecord> {
        let new = self.calculated.filter(|new| self.work.keeps_earlier_score(new.attempt))?;
        let is_frozen = stored.is_frozen && stored.kept.is_some_and(|kept| kept.out_of == self.work.possible);
        if new.attempt <= stored.attempt && !is_frozen {
            return None;
        }

        // A score that skips the curves takes their place too.
        let replaced_curve = if self.work.curves.is_empty() { stored.curve_points } else { 0 };
        let shown = self.with_current_points(self.shown_score(stored));
        let points_deducted = new.entered - net_points(shown) - replaced_curve;
        Some(KeptRecord { raw_score: new.entered, points_deducted, out_of: self.work.possible, ..shown })
    }

    /// Returns true if the grade was for missing work, and now is not. Nothing keeps such a score.
    fn ends_missing_work(&self) -> bool {
        let earlier = if self.occasion.cause == Cause::Undo { self.facts.record() } else { self.facts.grade.as_ref() };
        let was_missing = earlier.is_some_and(|grade| Origin::of(grade) == Origin::Missing);
        was_missing && self.calculated.is_none_or(|score| score.source != Source::Missing)
    }

    /// Consent covers the change that it was given for. It leaves a score that an earlier change has frozen.
    fn is_covered_by_consent(&self, stored: &GradeRecord) -> bool {
        let Some(kept) = stored.kept else { return true };
        if self.occasion.lower_since.is_some_and(|since| kept.index >= since) {
            return true;
        }

        let has_same_points = stored.points_possible == self.work.possible;
        !stored.is_frozen && has_same_points && self.falls_below(grade::to_kept(stored, 0))
    }

    /// Returns true if a person, the tests or a quiz have just scored the work.
    fn is_new_score(&self, stored: &GradeRecord) -> bool {
        if self.facts.given.is_some() {
            return true;
        }
        if self.occasion.rules.is_some() || self.occasion.lower_since.is_some() {
            return false;
        }
        self.calculated.is_none_or(|score| score.attempt != stored.attempt || Some(score.entered) != stored.raw_score)
    }

    /// Returns what the student sees, or more if their raw score has risen above it.
    fn without_consent(&self, stored: &GradeRecord) -> KeptRecord {
        let shown = self.shown_score(stored);
        let shown_points = net_points(self.with_current_points(shown));
        let shown_raw_score = self.with_current_points(shown).raw_score + self.rounding(shown);
        match self.with_former_penalty(stored) {
            Some(raised) if raised.raw_score > shown_raw_score && net_points(raised) >= shown_points => raised,
            _ => shown,
        }
    }

    /// Returns the score that the student has been shown. If it was typed for other points, it remembers them.
    fn shown_score(&self, stored: &GradeRecord) -> KeptRecord {
        let now = grade::to_kept(stored, self.index);
        let Some(kept) = stored.kept else { return now };
        if kept.out_of == self.work.possible && (stored.is_frozen || kept.out_of != stored.points_possible) {
            return kept;
        }
        if self.scaling() != Scaling::Typed {
            return if stored.is_frozen {
                KeptRecord { index: kept.index, keeps_penalty: kept.keeps_penalty, ..now }
            } else {
                now
            };
        }

        let has_new_points = stored.points_possible != self.work.possible;
        if stored.is_frozen || has_new_points || !self.falls_below(now) { kept } else { now }
    }

    /// Returns a new score for the same attempt, with no more of a late penalty than the student has been shown.
    fn with_former_penalty(&self, stored: &GradeRecord) -> Option<KeptRecord> {
        let new = self.calculated?;
        if new.attempt != stored.attempt || new.waived != stored.late_waived {
            return None;
        }

        // A higher score never gives less. One that skips the curves takes their place too.
        let replaced = if self.work.curves.is_empty() { stored.entered_score } else { curves::shown_raw_score(stored) };
        let raise = new.entered - replaced;
        let without_loss = (raise >= 0).then_some(stored.points_deducted + raise);

        let penalty = self.former_penalty().into_iter().chain(without_loss).min()?;
        Some(KeptRecord {
            raw_score: new.entered,
            points_deducted: penalty,
            out_of: self.work.possible,
            index: stored.kept.map_or(self.index, |kept| kept.index),
            keeps_penalty: false,
        })
    }

    /// Returns the late penalty that the student has been shown, if the rules would take more from that score.
    pub(super) fn former_penalty(&self) -> Option<i64> {
        let stored = self.facts.grade.as_ref().filter(|stored| stored.posted || stored.is_frozen)?;
        let new = self.calculated.filter(|new| new.attempt == stored.attempt && new.waived == stored.late_waived)?;
        let former = self.scale(stored.kept.unwrap_or_else(|| grade::to_kept(stored, self.index)));

        // Both penalties are rounded, so they may differ in the last digit.
        let by_rules = self.work.deduction(&Score { entered: former.raw_score, ..new });
        (by_rules > former.points_deducted + 1 || (stored.is_frozen && net_points(former) == 0))
            .then_some(former.points_deducted)
    }

    /// Lets an extension, a waiver or a late day reach the kept total of an earlier rubric. A stricter rule reaches it
    /// only with consent.
    fn with_current_penalty(&self, kept: KeptRecord, record: &GradeRecord) -> KeptRecord {
        if Origin::of(record) != Origin::Rubric {
            return kept;
        }

        let scaled = self.with_current_points(kept);
        let by_rules = self.work.deduction(&Score {
            source: Source::Person,
            attempt: record.attempt,
            entered: scaled.raw_score,
            deducted: 0,
            curved: 0,
            waived: record.late_waived,
            units: self.units,
        });

        let rise = by_rules - scaled.points_deducted.min(scaled.raw_score);
        if rise.abs() <= 1 + self.rounding(kept) {
            return kept;
        }

        let awaits_grader = self.facts.awaits_grader();
        let is_recalculated = self.occasion.rules.is_some_and(|rules| rules.unfreeze);
        let has_consent = self.occasion.cause == Cause::Consent && (is_recalculated || !kept.keeps_penalty);
        if rise > 0 && !(awaits_grader && has_consent) {
            return KeptRecord { keeps_penalty: awaits_grader, ..kept };
        }
        KeptRecord { points_deducted: by_rules, keeps_penalty: false, ..scaled }
    }

    /// Returns true if a frozen grade's new score leaves nothing under either penalty. It stays frozen, because that
    /// score may be a typo.
    fn is_emptied_by_penalty(&self, kept: KeptRecord) -> bool {
        let was_frozen = self.facts.grade.as_ref().is_some_and(|stored| stored.is_frozen);
        let leaves_nothing = self.calculated.is_some_and(|score| score.entered == score.deducted);
        was_frozen && leaves_nothing && kept.points_deducted > 0 && net_points(kept) == 0
    }

    /// Returns true if the rules give less than `kept`.
    fn falls_below(&self, kept: KeptRecord) -> bool {
        let Some(new) = self.calculated else { return true };
        let new_points = new.entered - new.deducted;
        let falls_in_points = new_points < net_points(kept);
        let falls_as_share = new_points < net_points(self.scale(kept)) - self.rounding(kept);

        match self.scaling() {
            Scaling::Share => falls_as_share && new_points < net_points(self.with_current_points(kept)),
            Scaling::Typed => falls_in_points,
            Scaling::Quiz => falls_in_points && falls_as_share,
        }
    }

    /// Returns how much scaling `kept` can be off, because it multiplies the rounding of its last digit.
    fn rounding(&self, kept: KeptRecord) -> i64 {
        let is_scaled = kept.out_of != self.work.possible && kept.out_of > 0;
        if is_scaled { 2 + self.work.possible / kept.out_of } else { 0 }
    }

    fn scaling(&self) -> Scaling {
        let assignment = self.facts.assignment;
        let Some(stored) = self.facts.grade.as_ref().or(self.facts.given.as_ref()) else { return Scaling::Share };
        match self.facts.source(stored) {
            Source::Quiz => Scaling::Quiz,
            Source::Person if assignment.rubric && self.work.possible > 0 => Scaling::Share,
            Source::Person if assignment.rubric || grade::is_typed(assignment, stored) => Scaling::Typed,
            Source::Person | Source::Tests | Source::Submitting | Source::Missing => Scaling::Share,
        }
    }

    fn with_current_points(&self, kept: KeptRecord) -> KeptRecord {
        if self.scaling() != Scaling::Share || kept.out_of == self.work.possible {
            return kept;
        }

        let scaled = self.scale(kept);
        let raw_score = scaled.raw_score.min(grade::max_score(self.facts.assignment));
        KeptRecord { raw_score, points_deducted: scaled.points_deducted.min(raw_score), ..scaled }
    }

    fn scale(&self, kept: KeptRecord) -> KeptRecord {
        let out_of = self.work.possible;
        // The deduction from a resubmission can be negative.
        let scale =
            |score: i64| points::share(score.abs(), kept.out_of, out_of).map_or(score, |it| it * score.signum());
        KeptRecord { raw_score: scale(kept.raw_score), points_deducted: scale(kept.points_deducted), out_of, ..kept }
    }

    /// Returns true if a score from before an upgrade would move, although nothing about its work has changed.
    fn stays_pinned(&self, stored: &GradeRecord, new: Option<&GradeRecord>) -> bool {
        let new_score = new.map(grade::score);
        if !stored.is_pinned || self.facts.given.is_some() || new_score == Some(grade::score(stored)) {
            return false;
        }
        if self.occasion.is_idle {
            return true;
        }
        // Only a frozen grade is known to differ from today's rules.
        if !stored.is_frozen || self.ends_missing_work() {
            return false;
        }

        if self.occasion.rules.is_none() {
            return !self.is_new_score(stored);
        }

        // The kept score doesn't cover the curves that a pinned score includes.
        let has_same_points = stored.points_possible == self.work.possible;
        has_same_points && new_score < Some(grade::score(stored)) && self.kept_score().is_some()
    }
}

fn net_points(kept: KeptRecord) -> i64 {
    (kept.raw_score - kept.points_deducted).max(0)
}

/// Returns the grade with the score that it has, marked as frozen.
fn pin(stored: &GradeRecord) -> GradeRecord {
    let kept = stored.kept.unwrap_or_else(|| grade::to_kept(stored, 0));
    GradeRecord { kept: Some(kept), is_frozen: true, ..stored.clone() }
}
