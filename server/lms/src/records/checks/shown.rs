//! Decides which parts of a check result a student can see, and when.

use std::collections::{BTreeMap, BTreeSet};

use lectern_proto::internal::v1::AssignmentRecord;
use lectern_proto::v1::{CheckReport, TestVisibility};

use crate::access::prelude::*;
use crate::records::checks::parse_attempt_key;
use crate::records::quizzes::quiz;
use crate::records::{earn_back, grade, submission, timed};

const DAY_MS: i64 = 24 * 60 * 60 * 1000;

/// The facts that decide how much of a check result the caller can see.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Reader {
    pub(crate) is_grader: bool,
    /// True if nobody in the course can submit any more.
    pub(crate) is_closed: bool,
    /// True if the student's grade is posted. An exam must also have closed for everybody.
    pub(crate) is_graded: bool,
}

impl Reader {
    /// Determines the caller's access to the given student's check results.
    pub(crate) fn of(
        view: &View<'_>,
        access: &CourseAccess,
        assignment: &AssignmentRecord,
        user_id: &UserId,
    ) -> Result<Self> {
        let grade = grade::grade(view.store, assignment.id(), user_id)?;
        let is_grader = access.is_staff();
        // Hidden tests would tell the students what to change in a resubmission.
        if !is_grader && earn_back::is_open_for_anybody(view, &access.course, assignment)? {
            return Ok(Self { is_grader, is_closed: false, is_graded: false });
        }

        // An upload that started in time can still be finished or withdrawn. Keep the results hidden until the student
        // has finished or withdrawn it.
        let is_uploading = submission::is_uploading(view, assignment.id(), user_id)?;
        let is_closed = !is_grader && !is_uploading && quiz::is_closed_for_all(view, &access.course, assignment)?;
        // An exam's grades can be posted before its last sitting, which has the same tests.
        let awaits_sitting = timed::is_timed(assignment) && !is_closed;

        Ok(Self { is_grader, is_closed, is_graded: !awaits_sitting && grade.is_some_and(|grade| grade.posted) })
    }

    fn sees(self, visibility: TestVisibility) -> bool {
        self.is_grader
            || match visibility {
                TestVisibility::Visible => true,
                TestVisibility::AfterDueDate => self.is_closed,
                TestVisibility::AfterPublished => self.is_graded,
                TestVisibility::Hidden | TestVisibility::Unspecified => false,
            }
    }

    /// Removes the tests that this reader may not see, and returns how many were removed.
    ///
    /// If the reader can see all tests, the score is out of `total`. Otherwise, the score is the sum of the visible
    /// tests.
    pub(crate) fn redact(self, report: &mut CheckReport, total: i64) -> u32 {
        let all = report.tests.len();
        // A stored report may lack the tests beyond the limit. The dropped tests may have been hidden ones.
        let is_cut = all == limits::TESTS_PER_REPORT
            && (report.tests.iter().map(|test| test.max_score).sum::<i64>() < report.max_score
                || report.tests.iter().map(|test| test.score).sum::<i64>() < report.score);
        report.tests.retain(|test| self.sees(test.visibility()));
        let hidden = all - report.tests.len();
        report.max_score = total;
        report.extra_data.clear();
        if hidden > 0 || (is_cut && !self.is_grader) {
            report.score = report.tests.iter().map(|test| test.score).sum();
            report.max_score = report.tests.iter().map(|test| test.max_score).sum();
        }
        if !self.sees(report.log_visibility()) {
            report.log.clear();
        }
        u32::try_from(hidden).unwrap_or(u32::MAX)
    }
}

/// Returns the time when an attempt's result becomes visible to the student. A student may see at most `per_day` new
/// results in 24 hours.
pub(crate) fn visible_at_ms(
    store: &dyn Store,
    (assignment_id, user_id): (&AssignmentId, &UserId),
    attempt: u32,
    per_day: u32,
) -> StoreResult<Option<i64>> {
    let prefix = (assignment_id, user_id);
    let rows = store.records(tables::CheckedAttempts, prefix, None, Order::Descending, limits::ATTEMPTS_SCANNED)?;
    let ended = rows.iter().filter_map(|(key, row)| Some((row.ended_at_ms?, parse_attempt_key(key).1)));
    Ok(release_times(ended.collect(), per_day as usize).get(&attempt).copied())
}

/// Calculates when each attempt's result becomes visible, from `(end time, attempt)` pairs. If the daily limit delays
/// several results, the newest is shown first.
fn release_times(mut ended: Vec<(i64, u32)>, per_day: usize) -> BTreeMap<u32, i64> {
    ended.sort_unstable();
    let (mut ended, mut times) = (ended.into_iter().peekable(), BTreeMap::new());
    let (mut shown, mut waiting, mut now_ms) = (Vec::new(), BTreeSet::new(), 0);
    loop {
        let before = shown.len().checked_sub(per_day).and_then(|at| shown.get(at));
        let free_ms = before.map_or(0, |at_ms| at_ms + DAY_MS);
        while let Some((at_ms, attempt)) = ended.next_if(|(at_ms, _)| waiting.is_empty() || *at_ms <= free_ms) {
            waiting.insert(attempt);
            now_ms = at_ms;
        }
        let Some(newest) = waiting.pop_last() else { return times };
        now_ms = free_ms.max(now_ms);
        shown.push(now_ms);
        times.insert(newest, now_ms);
    }
}

#[cfg(test)]
mod tests {
    use lectern_proto::v1::TestResult;

    use super::*;

    #[test]
    fn daily_limit_releases_newest_result_first() {
        let ended = vec![(10, 1), (20, 2), (30, 3), (40, 4), (DAY_MS * 3, 5)];
        let shown = release_times(ended, 2);
        let expected = [(1, 10), (2, 20), (4, DAY_MS + 10), (3, DAY_MS + 20), (5, DAY_MS * 3)];
        assert_eq!(shown, BTreeMap::from(expected));
    }

    #[test]
    fn redacts_hidden_test_names_and_points() {
        let test = |name: &str, visibility: TestVisibility| TestResult {
            name: name.into(),
            score: 1,
            max_score: 2,
            visibility: visibility.into(),
            ..TestResult::default()
        };
        let tests = vec![
            test("open", TestVisibility::Visible),
            test("due", TestVisibility::AfterDueDate),
            test("graded", TestVisibility::AfterPublished),
            test("hidden", TestVisibility::Hidden),
        ];
        let report = CheckReport { score: 4, max_score: 8, tests, log: "log".into(), ..CheckReport::default() };
        let student = Reader { is_grader: false, is_closed: false, is_graded: false };
        for (reader, names, score) in [
            (student, vec!["open"], 1),
            (Reader { is_closed: true, ..student }, vec!["open", "due"], 2),
            (Reader { is_graded: true, ..student }, vec!["open", "graded"], 2),
            (Reader { is_grader: true, ..student }, vec!["open", "due", "graded", "hidden"], 4),
        ] {
            let mut seen = report.clone();
            let hidden = reader.redact(&mut seen, 8);
            assert_eq!(seen.tests.iter().map(|test| &*test.name).collect::<Vec<_>>(), names);
            assert_eq!((seen.score, hidden as usize, seen.log.is_empty()), (score, 4 - names.len(), !reader.is_grader));
        }
    }
}
