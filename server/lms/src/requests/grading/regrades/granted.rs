//! Finds the points that a granted regrade request gave, so that a later score can't take them back unnoticed.

use lectern_grading::curve::CENT;
use lectern_grading::points;
use lectern_proto::internal::v1::{AssignmentRecord, GradeRecord, RegradeRecord, ThreadRecord};
use lectern_proto::v1::RegradeOutcome;

use super::new_request::MAX_REQUESTS;
use crate::records::assignment::points_possible;
use crate::records::{anonymous, curves, grade};
use crate::store::prelude::*;

/// A granted request that raised one student's score.
pub(crate) struct GrantedRegrade {
    /// The request's number.
    pub number: u64,
    /// The score that it gave.
    pub score: i64,
    /// The raw score that it gave, scaled to today's points. Up to release 0.7, this wasn't recorded.
    raw_score: Option<i64>,
    /// The score before the request, scaled to today's points.
    former_score: i64,
    decided_at_ms: i64,
}

impl GrantedRegrade {
    /// Returns the student's last granted request, unless it lowered the score. Anonymous work has none, because a
    /// request names its student.
    pub(crate) fn latest(store: &dyn Store, assignment: &AssignmentRecord, user_id: &UserId) -> Result<Option<Self>> {
        if anonymous::is_active(assignment) {
            return Ok(None);
        }

        let mut granted = Vec::new();
        for key in store.keys(tables::RegradesByStudent, (assignment.id(), user_id), MAX_REQUESTS)? {
            let (.., number) = tables::RegradesByStudent.parts(&key);
            let regrade = store.get(tables::Threads, (assignment.course_id(), number))?.and_then(|it| it.regrade);
            granted.extend(regrade.filter(|it| it.outcome() == RegradeOutcome::Granted).map(|it| (number, it)));
        }

        let latest = granted.into_iter().max_by_key(|(_, regrade)| regrade.decided_at_ms);
        Ok(latest.and_then(|(number, regrade)| Self::of(number, &regrade, assignment, user_id)))
    }

    fn of(number: u64, regrade: &RegradeRecord, assignment: &AssignmentRecord, user_id: &UserId) -> Option<Self> {
        let (before, score, raw_score) = match regrade.team.iter().find(|member| member.user_id() == user_id) {
            Some(member) => (member.score_before, member.score_after, member.raw_score_after),
            None => (regrade.score_before, regrade.score_after, regrade.raw_score_after),
        };

        let scale = |raw| points::share(raw, regrade.points_possible, points_possible(assignment)).unwrap_or(raw);
        let decided_at_ms = regrade.decided_at_ms;
        let former_score = scale(before);
        (score > before).then(|| Self { number, score, raw_score: raw_score.map(scale), former_score, decided_at_ms })
    }

    /// Returns true if the grade has at least the granted points.
    pub(crate) fn is_kept_by(&self, grade: &GradeRecord) -> bool {
        let Some(granted) = self.raw_score else { return grade::score(grade) >= self.score };
        let raw_score = curves::shown_raw_score(grade);

        // An outdated file holds the former curved score. As a raw score without the curve, that may exceed the granted one.
        let is_outdated =
            grade.curve_points == 0 && raw_score >= granted + CENT && grade::score(grade) <= self.former_score;
        raw_score + CENT > granted && !is_outdated
    }

    /// Returns true if the grade is a lower one that was given after the decision. A change of rules doesn't give one.
    pub(crate) fn was_replaced_by(&self, grade: &GradeRecord) -> bool {
        grade::given_at_ms(grade) > self.decided_at_ms && !self.is_kept_by(grade)
    }
}

/// Notes the raw scores that a granted request has given. The caller must store the thread.
pub(super) fn record_raw_scores(
    store: &dyn Store,
    assignment: &AssignmentRecord,
    thread: &mut ThreadRecord,
) -> Result<()> {
    let requester = grade::grade(store, assignment.id(), thread.author_user_id())?;
    let Some(regrade) = &mut thread.regrade else { return Ok(()) };

    regrade.points_possible = points_possible(assignment);
    regrade.raw_score_after = requester.as_ref().map(curves::shown_raw_score);
    for member in &mut regrade.team {
        let grade = grade::grade(store, assignment.id(), member.user_id())?;
        member.raw_score_after = grade.as_ref().map(curves::shown_raw_score);
    }
    Ok(())
}
