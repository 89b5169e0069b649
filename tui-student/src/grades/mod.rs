//! The student's grades, their feedback, and regrade requests.

pub mod args;
pub mod command;
pub mod course_grade;
pub mod keys;
pub mod list;
pub mod regrade_command;
mod scale;
pub mod screen;
#[cfg(test)]
pub mod tests;

use std::collections::BTreeMap;

use lectern_frontend::features::coursework::assignment;
use lectern_frontend::features::grading::{explanation, what_if};
use lectern_frontend::session::{All, Query, Result, Session};
use lectern_proto::v1;
use lectern_proto::v1::EventKind;

use crate::app::model::AssignmentRef;

const GRADE_EVENTS: &[EventKind] =
    &[EventKind::Assignment, EventKind::Course, EventKind::Grade, EventKind::Grading, EventKind::Submission];

/// The state of the student's work, by assignment slug.
pub type WorkStates = BTreeMap<String, v1::MySubmissionState>;

#[derive(Clone, Debug, Default, PartialEq)]
pub struct Grades {
    /// One grade per assignment.
    pub rows: Vec<v1::MyGrade>,
    /// The state of the work that isn't submitted yet.
    pub unsubmitted: WorkStates,
    /// The what-if scores that were asked for, and their result.
    pub what_if: Option<(what_if::Scores, v1::GradeProjection)>,
    pub groups: Vec<v1::AssignmentGroup>,
    /// The total for each group, followed by the total for ungrouped assignments.
    pub group_totals: Vec<v1::GroupTotal>,
    pub total: v1::CourseTotal,
    /// The grading scale and late penalties.
    pub policy: v1::GradingPolicy,
    /// The number of unused late days, or `None` if the course doesn't offer late days.
    pub late_days_left: Option<u32>,
    /// The remaining balance of each allowance, such as late days or retakes.
    pub allowances: Vec<v1::AllowanceBalance>,
}

/// Reads the student's grades in a course, and the result of any what-if scores.
#[derive(Clone, Debug, PartialEq)]
pub struct MyGrades {
    pub course: String,
    pub scores: what_if::Scores,
}

impl Query for MyGrades {
    type Output = Grades;
    const EVENTS: &[EventKind] = GRADE_EVENTS;

    fn course(&self) -> Option<&str> {
        Some(&self.course)
    }

    async fn run(&self, session: &Session) -> Result<Self::Output> {
        let (rows, page) = fetch_with(&self.course, &self.scores, session).await?;
        let what_if = page.projection.filter(|_| !self.scores.is_empty()).map(|it| (self.scores.clone(), it));
        let unsubmitted = fetch_unsubmitted(&self.course, &rows, session).await?;
        Ok(Grades {
            rows,
            unsubmitted,
            what_if,
            groups: page.groups,
            group_totals: page.group_totals,
            total: page.total.unwrap_or_default(),
            policy: page.policy.unwrap_or_default(),
            late_days_left: page.late_days_left,
            allowances: page.allowances,
        })
    }
}

impl MyGrades {
    /// Creates the query for the course with this slug, without what-if scores.
    pub fn of(course: &str) -> Self {
        Self { course: course.to_owned(), scores: what_if::Scores::new() }
    }
}

/// Fetches all of the student's grades in a course. Also returns the last page, which holds the totals.
pub async fn fetch_all(course: &str, session: &Session) -> Result<(Vec<v1::MyGrade>, v1::ListMyGradesResponse)> {
    fetch_with(course, &what_if::Scores::new(), session).await
}

/// Fetches the state of the unsubmitted work among `rows`, because a grade doesn't say whether its assignment is open.
async fn fetch_unsubmitted(course: &str, rows: &[v1::MyGrade], session: &Session) -> Result<WorkStates> {
    let is_settled =
        |row: &v1::MyGrade| row.grade.is_some() || row.submitted_at_ms.is_some() || row.missing || row.excused;
    if rows.iter().all(is_settled) {
        return Ok(WorkStates::new());
    }

    let assignments = assignment::all(course, session).await?;
    let states = assignments.into_iter().filter_map(|it| Some((it.slug, it.mine?)));
    Ok(states.filter(|(_, mine)| mine.submitted_at_ms.is_none()).collect())
}

async fn fetch_with(
    course: &str,
    scores: &what_if::Scores,
    session: &Session,
) -> Result<(Vec<v1::MyGrade>, v1::ListMyGradesResponse)> {
    let mut request = v1::ListMyGradesRequest {
        course: course.to_owned(),
        what_if: what_if::to_request(scores),
        ..Default::default()
    };
    let mut grades = Vec::new();
    loop {
        let mut page = session.call(request.clone()).await?;
        grades.append(&mut page.grades);
        if page.next_page_token.is_empty() {
            return Ok((grades, page));
        }
        request.page_token = page.next_page_token;
    }
}

/// How the student's grade in the course with this slug was calculated.
pub type CourseGrade = v1::ExplainCourseGradeRequest;

/// An explanation of the student's score in an assignment, if the server provides one.
#[derive(Clone, Debug, PartialEq)]
pub struct Explanation(pub AssignmentRef);

impl Query for Explanation {
    type Output = Option<v1::ScoreExplanation>;
    const EVENTS: &[EventKind] = GRADE_EVENTS;

    fn course(&self) -> Option<&str> {
        Some(&self.0.course)
    }

    async fn run(&self, session: &Session) -> Result<Self::Output> {
        explanation::try_fetch(&self.0, "", session).await
    }
}

/// The student's regrade requests in the course with this slug.
pub type Regrades = All<v1::ListRegradesRequest>;

/// Points out the tried scores that take the place of a curved one.
fn replaced_curves(rows: &[v1::MyGrade], scores: &what_if::Scores) -> Option<String> {
    let is_tried = |row: &&v1::MyGrade| scores.get(&row.assignment_slug).is_some_and(Option::is_some);
    let is_curved = |row: &&v1::MyGrade| row.grade.as_ref().is_some_and(|grade| grade.curve_points != 0);
    let slugs: Vec<&str> = rows.iter().filter(is_tried).filter(is_curved).map(|row| &*row.assignment_slug).collect();
    (!slugs.is_empty()).then(|| format!("The curve isn't added to the score that you try for {}.", slugs.join(", ")))
}

/// Returns the regrade request about a criterion that is undecided or has an unread answer. An empty criterion stands
/// for the whole assignment.
pub fn open_regrade<'t>(threads: &'t [v1::Thread], assignment: &str, criterion: &str) -> Option<&'t v1::Thread> {
    threads.iter().find(|thread| {
        thread.regrade.as_ref().is_some_and(|regrade| {
            thread.assignment_slug == assignment
                && (criterion.is_empty() || regrade.criterion.is_empty() || regrade.criterion == criterion)
                && (thread.unread_count > 0 || regrade.state() == v1::RegradeState::Active)
        })
    })
}
