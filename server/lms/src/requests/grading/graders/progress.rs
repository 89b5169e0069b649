//! Reports each grader's progress on an assignment.

use std::collections::{BTreeMap, BTreeSet};

use lectern_grading::Statistics;
use lectern_proto::internal::v1::AssignmentRecord;
use lectern_proto::v1;

use crate::access::prelude::*;
use crate::records::{assignment, audience, grade};
use crate::requests::grading::graders::shares;

/// Returns each grader's progress on an assignment. Only staff can read it.
pub fn get_grading_progress(
    view: &View<'_>,
    request: &v1::GetGradingProgressRequest,
) -> Result<v1::GetGradingProgressResponse> {
    let access = view.course(&request.course, Role::Staff)?;
    let assignment = assignment::open(view.store, &access, &request.assignment)?;
    compute(view, &access, &assignment)
}

/// The finished and remaining work of one grader.
#[derive(Default)]
struct Tally {
    /// The students who are assigned to the grader.
    students: u32,
    /// The assigned students whose work is graded, by anybody.
    graded: u32,
    /// The assigned students whose work needs grading.
    waiting: u32,
    /// The scores that the grader gave, to any student.
    scores: Vec<i64>,
}

impl Tally {
    fn into_proto(mut self, grader: v1::PersonRef) -> v1::GraderProgress {
        let statistics = Statistics::of(&mut self.scores);
        v1::GraderProgress {
            grader: Some(grader),
            students: self.students,
            graded: self.graded,
            waiting: self.waiting,
            given: u32::try_from(self.scores.len()).expect("the count is at most STUDENTS_COUNTED"),
            mean: statistics.map(|statistics| statistics.mean),
        }
    }
}

/// Calculates each grader's progress, counting only the students whom the caller can see.
pub(crate) fn compute(
    view: &View<'_>,
    access: &CourseAccess,
    assignment: &AssignmentRecord,
) -> Result<v1::GetGradingProgressResponse> {
    let shares = shares::load(view.store, assignment)?;
    let former_graders = shares::former_graders(view.store, access.course.id(), &shares)?;

    let mut tallies: BTreeMap<String, Tally> = BTreeMap::new();
    let mut has_grade = BTreeSet::new();
    paging::each(view.store, tables::Grades, assignment.id(), limits::STUDENTS_COUNTED, |grade| {
        if !access.sees_user(view.store, grade.user_id())? {
            return Ok(());
        }
        if !grade::is_machine_graded(&grade) {
            let tally = tallies.entry(grade.grader_user_id.clone()).or_default();
            tally.scores.push(grade::score(&grade));
        }
        has_grade.insert(grade.user_id);
        Ok(())
    })?;

    let mut unassigned = 0;
    let members = enrollment::of_course(view.store, access.course.id())?;
    for enrollment in audience::only_included(view.store, assignment, members)? {
        if !enrollment::is_graded_student(&enrollment) || !access.sees(&enrollment) {
            continue;
        }

        let Some(grader) = shares.get(enrollment.user_id()).filter(|grader| !former_graders.contains(*grader)) else {
            unassigned += 1;
            continue;
        };

        let needs_grading = view.store.contains(tables::NeedsGrading, (assignment.id(), enrollment.user_id()))?;
        let tally = tallies.entry(grader.to_string()).or_default();
        tally.students += 1;
        if needs_grading {
            tally.waiting += 1;
        } else if has_grade.contains(&enrollment.user_id) {
            tally.graded += 1;
        }
    }

    let mut graders = Vec::new();
    for (user_id, tally) in tallies {
        let grader = lookup::person(view.store, UserId::new(&user_id))?;
        graders.push(tally.into_proto(grader));
    }
    Ok(v1::GetGradingProgressResponse { graders, unassigned })
}
