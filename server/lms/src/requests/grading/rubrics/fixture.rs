//! A test fixture: a class with an assignment whose rubric has three criteria, worth 10 points in total.

use lectern_proto::POINT;
use lectern_proto::internal::v1::command::Body;
use lectern_proto::internal::v1::{AuditRecord, GradeRecord};
use lectern_proto::v1::{self, Criterion, MarkChange, RatingLevel, Scoring};

use crate::fixture::{Class, RunResult, on};

/// A class in which ada and bob have submitted hw1, which has a rubric.
pub(crate) struct RubricFixture {
    pub(crate) class: Class,
    pub(crate) assignment_id: String,
}

/// Returns a criterion with one level for each point value in `levels`. The level worth 3 points has the key `l3`.
pub(crate) fn criterion(key: &str, points: i64, scoring: Scoring, levels: &[i64]) -> Criterion {
    let level = |points: &i64| RatingLevel {
        key: format!("l{points}"),
        title: format!("Level of {points}"),
        points: points * POINT,
        ..RatingLevel::default()
    };
    Criterion {
        key: key.into(),
        title: format!("Title of {key}"),
        points: points * POINT,
        scoring: scoring.into(),
        levels: levels.iter().map(level).collect(),
        ..Criterion::default()
    }
}

/// Returns one criterion for each scoring mode. In the criterion `right`, a single level is selected. In `tests`, the
/// points of the selected levels are added up. In `style`, the points of the selected levels are deducted.
pub(crate) fn criteria() -> Vec<Criterion> {
    vec![
        criterion("right", 5, Scoring::One, &[5, 3, 0]),
        criterion("tests", 3, Scoring::Add, &[1, 2]),
        criterion("style", 2, Scoring::Deduct, &[1, 2]),
    ]
}

/// Returns a change that selects the given levels of a criterion.
pub(crate) fn mark(criterion: &str, base_revision: u64, levels: &[&str]) -> MarkChange {
    let levels = levels.iter().map(ToString::to_string).collect();
    MarkChange { criterion: criterion.into(), base_revision, levels, ..MarkChange::default() }
}

impl RubricFixture {
    pub(crate) fn new() -> Self {
        let mut class = Class::new();
        let assignment_id = class.assignment("hw1", 10, |_| {});
        class.submission("hw1", "ada", 1, false);
        class.submission("hw1", "bob", 1, false);
        let mut fixture = Self { class, assignment_id };
        fixture.set("ines", criteria(), 0).unwrap();
        fixture
    }

    /// Returns a class in which ada has full points for every criterion.
    pub(crate) fn marked() -> Self {
        let mut fixture = Self::new();
        fixture.mark_all("ada");
        fixture
    }

    pub(crate) fn set(
        &mut self,
        who: &str,
        criteria: Vec<Criterion>,
        base_revision: u64,
    ) -> RunResult<v1::SetRubricResponse> {
        let request = v1::SetRubricRequest { criteria, base_revision, reason: "as we agreed".into(), ..on("hw1") };
        self.class.send(who, request)
    }

    pub(crate) fn request(user: &str, marks: &[MarkChange]) -> v1::SetMarksRequest {
        v1::SetMarksRequest { user: user.into(), attempt: 1, marks: marks.to_vec(), ..on("hw1") }
    }

    pub(crate) fn mark(&mut self, who: &str, user: &str, marks: &[MarkChange]) -> RunResult<v1::SetMarksResponse> {
        self.class.send(who, Self::request(user, marks))
    }

    /// Runs a command that must be refused, and returns the refusal's message.
    pub(crate) fn refused(&mut self, who: &str, body: Body) -> String {
        self.class.world.expect_refusal(who, body).message
    }

    /// Gives a student full points (5, 3 and 2) and returns the grade. The criteria must not be marked yet.
    pub(crate) fn mark_all(&mut self, user: &str) -> v1::Grade {
        let marks = [mark("right", 0, &["l5"]), mark("tests", 0, &["l1", "l2"]), mark("style", 0, &[])];
        self.mark("tom", user, &marks).unwrap().grade.unwrap()
    }

    pub(crate) fn grade(&self, user: &str) -> Option<GradeRecord> {
        self.class.stored_grade("hw1", user)
    }

    /// Returns the student's entered score in whole points.
    pub(crate) fn score(&self, user: &str) -> Option<i64> {
        self.grade(user).map(|grade| grade.entered_score / POINT)
    }

    pub(crate) fn needs_grading(&self, user: &str) -> bool {
        self.class.needs_grading("hw1", user)
    }

    pub(crate) fn audit(&self, action: &str) -> Vec<AuditRecord> {
        self.class.world.audit_records().into_iter().filter(|entry| entry.action == action).collect()
    }
}
