//! Limits how many allowance units (e.g. late days) a team can spend on a late submission, if the late rule charges
//! every member.
//!
//! The limit is the fewest units that any member had left at the submission time, by the current rules. That depends
//! on the members' earlier work, and so on their earlier teams. Stored deductions are ignored, so the limit
//! doesn't depend on which students are settled first.

use std::collections::{BTreeMap, BTreeSet};

use lectern_grading::derive::{self, Bank, Work};
use lectern_proto::internal::v1::ScheduledRecalculation;

use crate::access::prelude::*;
use crate::records::gradebook_rows::Row;
use crate::records::{assignment, late_rules, policy, team};
use crate::rules::settle::facts::{Facts, Reading, Rules, Trigger};

/// A late team submission that is charged to every member's allowance. Sorts in the order in which attempts are
/// charged, oldest first.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
struct TeamAttempt {
    submitted_ms: i64,
    assignment_number: u32,
    number: u32,
    member_ids: Vec<String>,
    allowance: String,
}

impl TeamAttempt {
    /// Returns the attempts at one assignment that are charged to every member.
    fn list(facts: &Facts<'_>, work: &Work) -> Vec<Self> {
        let Some(allowance) = work.rule.allowance() else { return Vec::new() };
        if !work.rule.settings.all_members_pay {
            return Vec::new();
        }

        let shared = facts.submissions.values().filter(|attempt| attempt.late && attempt.member_user_ids.len() > 1);
        let attempts = shared.map(|submission| Self {
            submitted_ms: submission.submitted_at_ms,
            assignment_number: facts.assignment.number,
            number: submission.attempt,
            member_ids: submission.member_user_ids.clone(),
            allowance: allowance.into(),
        });
        attempts.collect()
    }

    fn set_limit(&self, work: &mut Work, units: u32) {
        if let Some(attempt) = work.attempts.iter_mut().find(|attempt| attempt.number == self.number) {
            attempt.max_units = Some(units);
        }
    }
}

/// A team member's allowances and late work.
struct Member {
    bank: Bank,
    /// The late work, by assignment number.
    works: BTreeMap<u32, Work>,
    team_attempts: BTreeSet<TeamAttempt>,
}

impl Member {
    fn read(view: &View<'_>, rules: &Rules<'_>, user_id: &UserId) -> Result<Self> {
        let row = Row::read(view.store, rules.course.id(), user_id)?;
        let mut works = BTreeMap::new();
        let mut team_attempts = BTreeSet::new();
        let mut bank = rules.bank(view.store, user_id)?;

        for assignment in rules.assignments(view.store)? {
            // Don't filter by the cell's `late` flag. It is stale until the recalculation reaches this member.
            let cell = row.cell(assignment.number);
            if cell.attempts == 0 {
                continue;
            }

            let Reading { facts, work } = Facts::read(view, rules, assignment, cell, user_id, &Trigger::Refresh)?;
            if facts.submissions.is_empty() && facts.cell.spends_late_days() {
                // The submissions were deleted, but the late days spent on them aren't refunded.
                let allowance = late_rules::settings(view.store, &rules.policy, assignment)?.allowance;
                bank.entry(allowance).and_modify(|units| *units = units.saturating_sub(facts.cell.late_days));
            } else if work.wants_units() {
                team_attempts.extend(TeamAttempt::list(&facts, &work));
                works.insert(assignment.number, work);
            }
        }
        Ok(Self { bank, works, team_attempts })
    }

    /// Returns how many allowance units (e.g. late days) the member has left for `attempt`. `limits` must already
    /// contain all of the member's earlier team attempts.
    fn units_for(&self, attempt: &TeamAttempt, limits: &BTreeMap<TeamAttempt, u32>) -> u32 {
        let mut works = self.works.clone();
        for earlier in self.team_attempts.range(..attempt) {
            let work = works.entry(earlier.assignment_number).or_default();
            earlier.set_limit(work, limits[earlier]);
        }

        // A team submission is stored for one member at a time, so this member may not have it yet.
        works.entry(attempt.assignment_number).or_default();

        let position = works.range(..attempt.assignment_number).count();
        let works: Vec<Work> = works.into_values().collect();
        derive::units_available(&works, &self.bank, &attempt.allowance, position, attempt.submitted_ms)
    }
}

/// Calculates how many allowance units (e.g. late days) each team attempt may spend. Caches the results for one batch
/// of a recalculation.
#[derive(Default)]
pub(super) struct TeamLimits {
    members: BTreeMap<String, Member>,
    limits: BTreeMap<TeamAttempt, u32>,
}

impl TeamLimits {
    /// Sets `max_units` on each late team attempt in `work` that is charged to every member's allowance.
    pub(super) fn apply(
        &mut self,
        view: &View<'_>,
        rules: &Rules<'_>,
        facts: &Facts<'_>,
        work: &mut Work,
    ) -> Result<()> {
        for attempt in TeamAttempt::list(facts, work) {
            self.calculate(view, rules, &attempt)?;
            attempt.set_limit(work, self.limits[&attempt]);
        }
        Ok(())
    }

    /// Calculates and caches how many allowance units `target` may spend. This depends on the members' earlier team
    /// attempts, so those are calculated first.
    fn calculate(&mut self, view: &View<'_>, rules: &Rules<'_>, target: &TeamAttempt) -> Result<()> {
        for attempt in self.attempts_to_calculate(view, rules, target)? {
            let balances = attempt.member_ids.iter().map(|id| self.members[id].units_for(&attempt, &self.limits));
            let fewest = balances.min().unwrap_or(0);
            self.limits.insert(attempt, fewest);
        }
        Ok(())
    }

    /// Returns `target` and the attempts that it depends on, except those whose limit is known. Reads their members.
    fn attempts_to_calculate(
        &mut self,
        view: &View<'_>,
        rules: &Rules<'_>,
        target: &TeamAttempt,
    ) -> Result<BTreeSet<TeamAttempt>> {
        let mut pending = BTreeSet::from([target.clone()]);
        let mut found = BTreeSet::new();

        // An attempt depends only on earlier ones, so going backwards in time visits each once.
        while let Some(attempt) = pending.pop_last() {
            if self.limits.contains_key(&attempt) {
                continue;
            }

            for user_id in &attempt.member_ids {
                if !self.members.contains_key(user_id) {
                    let member = Member::read(view, rules, UserId::new(user_id))?;
                    self.members.insert(user_id.clone(), member);
                }
                let earlier = self.members[user_id].team_attempts.range(..&attempt);
                pending.extend(earlier.cloned());
            }
            found.insert(attempt);
        }
        Ok(found)
    }
}

/// Returns an extra recalculation for team assignments, because `job` can change how many late days a team has left.
/// Returns `None` if `job` already covers the whole course, or if no team assignment charges every member.
pub(super) fn follow_up(store: &dyn Store, job: &ScheduledRecalculation) -> Result<Option<ScheduledRecalculation>> {
    let covers_course = job.user_ids.is_empty() && job.assignment_ids.is_empty();
    if covers_course || !store.contains_prefix(tables::TeamSets, job.course_id())? {
        return Ok(None);
    }

    let policy = policy::read(store, job.course_id())?.policy.unwrap_or_default();
    let mut assignment_ids = Vec::new();
    for assignment in assignment::published_assignments(store, job.course_id())? {
        let is_team_work = team::set_of(store, assignment.id())?.is_some();
        if is_team_work && late_rules::settings(store, &policy, &assignment)?.all_members_pay {
            assignment_ids.push(assignment.assignment_id);
        }
    }
    if assignment_ids.is_empty() {
        return Ok(None);
    }

    Ok(Some(ScheduledRecalculation {
        user_ids: affected_students(store, &assignment_ids, &job.user_ids)?,
        assignment_ids,
        skip_on_time: true,
        unfreeze: false,
        ..job.clone()
    }))
}

/// A student whose balance may have changed from some time on. Sorts by that time.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct ChangedBalance {
    since_ms: i64,
    user_id: String,
}

/// Returns the students whose late days can depend on `user_ids`: those users, anyone who shares a late submission with
/// them, anyone who shares a subsequent one with those teammates, and so on. An empty list means the whole course.
fn affected_students(store: &dyn Store, assignment_ids: &[String], user_ids: &[String]) -> Result<Vec<String>> {
    let mut pending = BTreeSet::new();
    for user_id in user_ids {
        pending.insert(ChangedBalance { since_ms: i64::MIN, user_id: user_id.clone() });
    }

    // A student's earliest change comes first, and covers the later ones.
    let mut affected = BTreeSet::new();
    while let Some(ChangedBalance { since_ms, user_id }) = pending.pop_first() {
        if !affected.insert(user_id.clone()) {
            continue;
        }
        if affected.len() > limits::MAX_PAGE_ROWS {
            return Ok(Vec::new());
        }

        for assignment_id in assignment_ids {
            let prefix = (AssignmentId::new(assignment_id), UserId::new(&user_id));
            let rows = store.records(tables::Submissions, prefix, None, Order::Descending, limits::ATTEMPTS_SCANNED)?;
            for (_, attempt) in rows {
                if !attempt.late || attempt.submitted_at_ms < since_ms {
                    continue;
                }
                for member in attempt.member_user_ids {
                    pending.insert(ChangedBalance { since_ms: attempt.submitted_at_ms, user_id: member });
                }
            }
        }
    }
    Ok(affected.into_iter().collect())
}
