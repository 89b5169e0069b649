//! Reads a course's grading rules, and the groups and assignments that they refer to.

use lectern_grading::Edition;
use lectern_grading::contract::{AssignmentInfo, Outline};
use lectern_grading::results::{self, Occasion};
use lectern_proto::internal::v1::{AssignmentRecord, FormulaBindings};
use lectern_proto::v1::{AssignmentGroup, GradingPolicy};

use crate::records::assignment::{self, MAX_ASSIGNMENTS};
use crate::records::{admission, group, policy};
use crate::store::prelude::*;

/// The records behind an [`Outline`].
#[derive(Clone)]
pub(crate) struct StoredOutline {
    pub policy: GradingPolicy,
    pub groups: Vec<AssignmentGroup>,
    /// All assignments, including unpublished ones, oldest first and without their descriptions.
    pub assignments: Vec<AssignmentRecord>,
    pub bindings: Option<FormulaBindings>,
    /// The calculation of course grades. It is an earlier one only until an upgrade has stored the course's grades.
    pub edition: Edition,
}

impl StoredOutline {
    pub(crate) fn read(store: &dyn Store, course_id: &CourseId) -> Result<Self> {
        let mut assignments = Vec::new();
        paging::each(store, tables::Assignments, course_id, MAX_ASSIGNMENTS, |mut assignment| {
            if let Some(settings) = assignment.settings.as_mut().filter(|_| !assignment.deleted) {
                settings.description = String::new();
                assignments.push(assignment);
            }
            Ok(())
        })?;
        let record = policy::read(store, course_id)?;
        let edition = if record.keeps_level_10 {
            Edition::Level10
        } else if record.keeps_level_15 {
            Edition::Level15
        } else {
            Edition::Current
        };
        let mut course = Self {
            policy: record.policy.unwrap_or_default(),
            groups: group::list(store, course_id)?,
            assignments,
            bindings: record.bindings,
            edition,
        };
        // After an upgrade, a job stores the bindings. Until it has run, reads must already give the same grades.
        if course.bindings.is_none() {
            course.bind(Occasion::Saved);
        }
        Ok(course)
    }

    /// Brings the bindings up to date. A course without formulas has none.
    pub(crate) fn bind(&mut self, occasion: Occasion) {
        let has_formulas = !self.policy.columns.is_empty()
            || !self.policy.results.is_empty()
            || self.assignments.iter().any(|it| !admission::prerequisite(it).is_empty());
        self.bindings = has_formulas.then(|| results::bind(&self.policy, &self.outline(), occasion));
    }

    pub(crate) fn outline(&self) -> Outline<'_> {
        let drafts = self.assignments.iter().filter(|it| !assignment::is_published(it));
        let prerequisites = self.assignments.iter().map(|it| (&*it.slug, admission::prerequisite(it)));
        Outline {
            groups: &self.groups,
            assignments: self.assignments.iter().map(assignment_info).collect(),
            drafts: drafts.map(|it| &*it.assignment_id).collect(),
            prerequisites: prerequisites.filter(|(_, formula)| !formula.is_empty()).collect(),
            bindings: self.bindings.clone().unwrap_or_default(),
            edition: Edition::Current,
        }
    }
}

fn assignment_info(assignment: &AssignmentRecord) -> AssignmentInfo<'_> {
    AssignmentInfo {
        assignment_id: &assignment.assignment_id,
        slug: &assignment.slug,
        group_id: assignment::group_id(assignment),
        possible: assignment::points_possible(assignment),
    }
}
