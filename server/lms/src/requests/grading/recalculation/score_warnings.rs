//! Compares one student's grade before and after a write, and says what the write replaces, hides or lowers.

use lectern_proto::internal::v1::{AssignmentRecord, GradeRecord};
use lectern_proto::v1::{self, ScoreWarningKind as Kind};

use crate::access::prelude::*;
use crate::records::origin::Origin;
use crate::records::quizzes::{quiz, written};
use crate::records::{anonymous, curves, effective_attempt, grade, marking, rubric, team};
use crate::requests::grading::regrades::GrantedRegrade;
use crate::rules::rubrics::score;

/// What a write is meant to do.
#[derive(Clone, Copy, Default, PartialEq, Eq)]
pub(super) enum Purpose {
    /// It gives or clears whole scores, or changes which work counts.
    #[default]
    Score,
    /// It scores the criteria or written answers of this attempt.
    Mark(u32),
    /// It curves or scales scores, or undoes a bulk change. That replaces nobody's judgement.
    Adjust,
}

/// A kind of warning, with the score that doesn't count.
type Finding = (Kind, Option<i64>);

/// One assignment before and after a write.
pub(super) struct Inspector<'a> {
    pub(super) before: &'a View<'a>,
    pub(super) after: &'a View<'a>,
    pub(super) assignment: &'a AssignmentRecord,
    pub(super) purpose: Purpose,
}

impl Inspector<'_> {
    /// Returns the most specific warning about a student's score. The caller adds the student.
    pub(super) fn inspect(&self, user_id: &UserId) -> Result<Option<v1::ScoreWarning>> {
        let assignment_id = self.assignment.id();
        let Some(old) = grade::grade(self.before.store, assignment_id, user_id)? else { return Ok(None) };
        let new = grade::grade(self.after.store, assignment_id, user_id)?;

        let finding = match &new {
            Some(new) => self.find(&old, new)?,
            // The score for missing work is meant to end when the work arrives.
            None if Origin::of(&old) == Origin::Missing => None,
            None => Some((Kind::Lowered, None)),
        };
        let Some((kind, unused_score)) = finding else { return Ok(None) };

        let mut warning = v1::ScoreWarning {
            kind: kind.into(),
            assignment_slug: self.assignment.slug.clone(),
            before: Some(self.to_proto(self.before.store, &old)?),
            after: new.as_ref().map(|new| self.to_proto(self.after.store, new)).transpose()?,
            unused_score,
            was_typed: Origin::of(&old) == Origin::Typed,
            lost_regrade: self.lost_regrade(&old, new.as_ref())?.unwrap_or(0),
            team: self.team_name(&old)?.unwrap_or_default(),
            ..v1::ScoreWarning::default()
        };

        let counted = effective_attempt::attempt(self.before.store, assignment_id, user_id)?;
        // Nobody can choose the attempt of a quiz.
        if !quiz::is_quiz(self.assignment)
            && counted != effective_attempt::attempt(self.after.store, assignment_id, user_id)?
        {
            warning.former_attempt = counted;
        }

        let was_total = (old.by_rubric || old.automatic) && !old.is_frozen;
        let follows_marks = old.minimum.is_some() && matches!(self.purpose, Purpose::Mark(_));
        if follows_marks || (was_total && new.is_none_or(|new| Origin::of(&new) != Origin::Typed)) {
            self.add_former_marks(&mut warning, &old)?;
        }
        Ok(Some(warning))
    }

    fn find(&self, old: &GradeRecord, new: &GradeRecord) -> Result<Option<Finding>> {
        let is_excused = |view: &View<'_>| grade::is_excused(view.store, self.assignment, old.user_id());
        if grade::score(old) > 0 && is_excused(self.after)? && !is_excused(self.before)? {
            return Ok(Some((Kind::Excused, Some(grade::score(new)))));
        }

        if self.purpose != Purpose::Adjust
            && let Some(kind) = self.replacement(old, new)
        {
            return Ok(Some((kind, None)));
        }

        if grade::score(new) < grade::score(old) {
            return Ok(Some((Kind::Lowered, None)));
        }
        Ok(self.unused_total(old, new)?.map(|total| (Kind::MarksUnused, Some(total))))
    }

    /// Returns the number of the granted regrade request whose points `old` has, and `new` lacks.
    fn lost_regrade(&self, old: &GradeRecord, new: Option<&GradeRecord>) -> Result<Option<u64>> {
        // A higher raw score gives less if it replaces a curve.
        let takes_nothing = |new: &GradeRecord| {
            let raw_gain = curves::shown_raw_score(new) - curves::shown_raw_score(old);
            raw_gain == 0 || (raw_gain > 0 && grade::score(new) >= grade::score(old))
        };
        if new.is_some_and(takes_nothing) {
            return Ok(None);
        }

        // A write that grants another request replaces the earlier decision.
        let Some(regrade) = GrantedRegrade::latest(self.after.store, self.assignment, old.user_id())? else {
            return Ok(None);
        };
        let is_lost = regrade.is_kept_by(old) && !new.is_some_and(|new| regrade.is_kept_by(new));
        Ok(is_lost.then_some(regrade.number))
    }

    /// Returns the name of the team that shares the grade.
    fn team_name(&self, grade: &GradeRecord) -> Result<Option<String>> {
        if grade.own || anonymous::is_active(self.assignment) {
            return Ok(None);
        }
        Ok(team::team_for_assignment(self.before.store, self.assignment.id(), grade.user_id())?.map(|it| it.name))
    }

    /// Says whether a new raw score takes the place of one from another source.
    fn replacement(&self, old: &GradeRecord, new: &GradeRecord) -> Option<Kind> {
        if curves::shown_raw_score(old) == curves::shown_raw_score(new) {
            // A typed score has the late penalty of one attempt, but a quiz may have averaged several.
            let is_typed_over = (Origin::of(old), Origin::of(new)) == (Origin::Attempt, Origin::Typed);
            let has_other_penalty = old.late_waived == new.late_waived && grade::score(old) != grade::score(new);
            return (is_typed_over && has_other_penalty).then_some(Kind::HidesCalculated);
        }

        let is_marking = matches!(self.purpose, Purpose::Mark(_));
        // A regraded score follows marks that give more.
        let follows_marks = is_marking && new.minimum.is_some();

        match (Origin::of(old), Origin::of(new)) {
            (Origin::Missing, _) => None,
            _ if is_marking && old.is_frozen => Some(Kind::ReplacesTyped),
            (Origin::Typed, _) if !follows_marks => Some(Kind::ReplacesTyped),
            (_, Origin::Typed) if !is_marking => Some(Kind::HidesCalculated),
            _ => None,
        }
    }

    /// Returns the new total of the marks, if the raw score doesn't follow it.
    fn unused_total(&self, old: &GradeRecord, new: &GradeRecord) -> Result<Option<i64>> {
        let Purpose::Mark(attempt) = self.purpose else { return Ok(None) };
        let raw_score = curves::shown_raw_score(new);
        if raw_score != curves::shown_raw_score(old) {
            return Ok(None);
        }

        let former = self.total(self.before.store, old.user_id(), attempt)?;
        let total = self.total(self.after.store, old.user_id(), attempt)?;
        Ok(total.filter(|total| Some(*total) != former && *total != raw_score))
    }

    /// Returns the raw score that an attempt's marks give, or `None` while some are missing.
    fn total(&self, store: &dyn Store, user_id: &UserId, attempt: u32) -> Result<Option<i64>> {
        if let Some(answers) = written::attempt(store, self.assignment, user_id, attempt)? {
            return Ok((written::unmarked_count(&answers) == 0).then_some(answers.score));
        }

        let Some(marking) = marking::read(store, self.assignment, user_id, attempt)? else { return Ok(None) };
        let (sum, is_complete) = score::total(&rubric::record(store, self.assignment)?, &marking);
        Ok(is_complete.then_some(sum + marking.adjustment))
    }

    fn add_former_marks(&self, warning: &mut v1::ScoreWarning, old: &GradeRecord) -> Result<()> {
        let read = |view: &View<'_>| marking::read(view.store, self.assignment, old.user_id(), old.attempt);
        let Some(former) = read(self.before)? else { return Ok(()) };
        let current = read(self.after)?.unwrap_or_default();

        for mark in former.marks.iter().filter(|mark| !mark.cleared) {
            if score::mark_of(&current, &mark.criterion).is_none_or(|now| now.points != mark.points) {
                warning.former_marks.push(v1::MarkChange {
                    criterion: mark.criterion.clone(),
                    levels: mark.levels.clone(),
                    points: (mark.by_hand || mark.levels.is_empty()).then_some(mark.points),
                    ..v1::MarkChange::default()
                });
            }
        }

        warning.former_adjustment = (former.adjustment != current.adjustment).then_some(former.adjustment);
        Ok(())
    }

    /// Converts a grade without its texts, because one response may list a whole class.
    fn to_proto(&self, store: &dyn Store, grade: &GradeRecord) -> Result<v1::Grade> {
        let grade = grade::to_proto(store, self.assignment, grade)?;
        Ok(v1::Grade { feedback: String::new(), feedback_files: Vec::new(), marks: Vec::new(), grader: None, ..grade })
    }
}
