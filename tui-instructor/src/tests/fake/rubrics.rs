//! Fixtures for rubrics, graders and automatic tests, and the fake cluster's rubric grading.

use std::collections::BTreeMap;

use lectern_grading::rubric as arithmetic;
use lectern_proto::{POINT, v1};
use lectern_tui_kit::remote::Failure;

use super::NOW;
use super::data::{grace, stale_with};

/// The fake cluster's grading state: the rubric, the students' rubric scores, other graders and line comments.
#[derive(Default)]
pub struct Rubrics {
    /// The assignment's rubric. If it has no criteria, the assignment has no rubric.
    pub rubric: v1::Rubric,
    /// Each student's rubric scores, by username.
    pub markings: BTreeMap<String, v1::Marking>,
    /// The accepted `SetMarks` requests, oldest first.
    pub mark_requests: Vec<v1::SetMarksRequest>,
    /// The submissions that other graders are working on.
    pub holds: Vec<v1::GradingHold>,
    /// The received line comment requests, oldest first.
    pub comment_requests: Vec<v1::CommentOnLineRequest>,
}

/// Returns the grading progress of two graders.
pub fn progress() -> v1::GetGradingProgressResponse {
    let grader = |username: &str, name: &str, students: u32, graded: u32, mean: Option<i64>| v1::GraderProgress {
        grader: Some(v1::PersonRef { username: username.into(), name: name.into(), ..Default::default() }),
        students,
        graded,
        waiting: students - graded,
        given: graded,
        mean,
    };
    let graders = vec![grader("grace", "Grace Hopper", 10, 4, Some(82_500)), grader("tom", "Tom Thumb", 9, 0, None)];
    v1::GetGradingProgressResponse { graders, unassigned: 1 }
}

/// Returns two saved comments, one private and one shared.
pub fn comments() -> Vec<v1::SavedComment> {
    let comment = |id: &str, text: &str, shared| v1::SavedComment {
        comment_id: id.into(),
        text: text.into(),
        shared,
        author: Some(grace()),
        saved_at_ms: NOW,
    };
    vec![comment("k1", "Say why it is so.", false), comment("k2", "See page 12 of the notes.", true)]
}

/// Returns a sample checker (an assignment's automatic tests). Some of its runs are waiting, one is in progress, and
/// the rest are finished.
pub fn checker() -> v1::GetCheckerResponse {
    let file = v1::FileRef { name: "hw1.zip".into(), ..Default::default() };
    let settings = v1::CheckerSettings { scores: v1::CheckScores::Grade.into(), ..Default::default() };
    let checker = v1::Checker {
        version: 2,
        settings: Some(settings),
        total: 10 * lectern_proto::POINT,
        total_source: v1::TotalSource::Assignment.into(),
        files: vec![file],
        set_at_ms: NOW,
        set_by: Some(grace()),
        ..Default::default()
    };
    let counts = v1::CheckCounts { waiting: 3, running: 1, checked: 14, failed: 0 };
    v1::GetCheckerResponse { checker: Some(checker), counts: Some(counts), runners: 1, ..Default::default() }
}

/// Returns a check in which a visible test passed and a hidden test failed.
pub fn check() -> v1::Check {
    let test = |name: &str, passed, visibility: v1::TestVisibility, output: &str| v1::TestResult {
        name: name.into(),
        score: if passed { POINT } else { 0 },
        max_score: POINT,
        passed,
        visibility: visibility.into(),
        output: output.into(),
        ..Default::default()
    };
    let tests = vec![
        test("hours", true, v1::TestVisibility::Visible, ""),
        test("zero minutes", false, v1::TestVisibility::Hidden, "Expected:\n0 min\nActual:\n"),
    ];
    let report = v1::CheckReport { score: POINT, max_score: 2 * POINT, tests, ..Default::default() };
    v1::Check { state: v1::CheckState::Checked.into(), attempt: 1, report: Some(report), ..Default::default() }
}

/// Returns a 10-point rubric with three criteria: one with levels to choose from, one with deductions and one without
/// levels.
pub fn rubric() -> v1::Rubric {
    let level = |key: &str, title: &str, points: i64| v1::RatingLevel {
        key: key.into(),
        title: title.into(),
        points: points * POINT,
        ..Default::default()
    };
    let criterion = |key: &str, title: &str, points: i64, scoring: v1::Scoring, levels| v1::Criterion {
        key: key.into(),
        title: title.into(),
        points: points * POINT,
        scoring: scoring.into(),
        levels,
        ..Default::default()
    };
    let right =
        vec![level("all", "For every input", 6), level("most", "For most inputs", 4), level("none", "Not yet", 0)];
    let style = vec![level("names", "Unclear names", 1), level("twice", "Duplicated code", 2)];
    v1::Rubric {
        course_slug: "cs101".into(),
        assignment_slug: "hw1".into(),
        criteria: vec![
            criterion("right", "The answer is right", 6, v1::Scoring::One, right),
            criterion("style", "Style", 3, v1::Scoring::Deduct, style),
            criterion("proof", "Proof", 1, v1::Scoring::One, Vec::new()),
        ],
        revision: 1,
        points_possible: 10 * POINT,
        ..Default::default()
    }
}

impl Rubrics {
    /// Returns a student's rubric scores, or `None` if the assignment has no rubric.
    pub fn marking(&self, user: &str) -> Option<v1::Marking> {
        let empty_marking = || v1::Marking { attempt: 1, ..Default::default() };
        (!self.rubric.criteria.is_empty()).then(|| self.markings.get(user).cloned().unwrap_or_else(empty_marking))
    }

    /// Records a request to comment on a line, and returns the resulting comment. Returns no comment if the text is
    /// empty.
    pub fn comment_on_line(&mut self, request: &v1::CommentOnLineRequest) -> Vec<v1::LineComment> {
        self.comment_requests.push(request.clone());
        let comment = v1::LineComment {
            comment_id: format!("n{}", self.comment_requests.len()),
            file_id: request.file_id.clone(),
            cell: request.cell,
            line: request.line,
            text: request.text.clone(),
            author: Some(grace()),
            written_at_ms: NOW,
        };
        if request.text.is_empty() { Vec::new() } else { vec![comment] }
    }

    /// Saves rubric scores as the real cluster does. Fails with `STALE_REVISION` if a score's base revision is out of
    /// date.
    pub fn set_marks(&mut self, request: &v1::SetMarksRequest) -> Result<v1::SetMarksResponse, Failure> {
        let mut marking = self.marking(&request.user).unwrap_or_default();
        for change in &request.marks {
            let criterion = self.rubric.criteria.iter().find(|it| it.key == change.criterion).expect("a criterion");
            let index = marking.marks.iter().position(|mark| mark.criterion == change.criterion);
            let revision = index.map_or(0, |index| marking.marks[index].revision);
            if change.base_revision != revision {
                let message = format!(
                    "Tom Thumb (tom) marked `{}` in between and gave 0; look at it, then mark it anew",
                    criterion.title
                );
                return Err(stale_with(&message));
            }
            let level_points = arithmetic::points(criterion, |key| change.levels.iter().any(|level| level == key));
            let mark = v1::CriterionMark {
                criterion: change.criterion.clone(),
                levels: change.levels.clone(),
                points: change.points.or(level_points).unwrap_or(0),
                by_hand: change.points.is_some(),
                comment: change.comment.clone(),
                grader: Some(grace()),
                marked_at_ms: NOW,
                revision: revision + 1,
                cleared: change.clear,
                ..Default::default()
            };
            match index {
                Some(index) => marking.marks[index] = mark,
                None => marking.marks.push(mark),
            }
        }
        if let Some(overall) = &request.overall {
            marking.overall_revision += 1;
            (marking.adjustment, marking.feedback) = (overall.adjustment, overall.feedback.clone());
            marking.waive_late = overall.waive_late;
        }
        let mark_for = |it: &v1::Criterion| marking.marks.iter().find(|mark| mark.criterion == it.key && !mark.cleared);
        let (sum, complete) = arithmetic::total(&self.rubric.criteria, |it| mark_for(it).map(|mark| mark.points));
        marking.complete = complete;
        self.mark_requests.push(request.clone());
        self.markings.insert(request.user.clone(), marking.clone());
        let grade = v1::Grade {
            score: sum + marking.adjustment,
            raw_score: Some(sum + marking.adjustment),
            attempt: request.attempt,
            grade_matches_current_submission: true,
            revision: self.mark_requests.len() as u64,
            ..Default::default()
        };
        Ok(v1::SetMarksResponse { marking: Some(marking), grade: complete.then_some(grade) })
    }
}
