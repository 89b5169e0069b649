//! Test helpers that build a course's groups and assignments with real commands.

use lectern_proto::POINT;
use lectern_proto::internal::v1::command::Body;
use lectern_proto::v1::{self, AssignmentSettings, SubmissionType};

use crate::fixture::Class;
use crate::store::lookup;
use crate::store::prelude::*;

impl Class {
    pub(crate) fn create_group(&mut self, slug: &str, weight: u32) {
        let settings =
            Some(v1::AssignmentGroupSettings { name: slug.into(), weight: weight * 100, ..Default::default() });
        let request = v1::CreateAssignmentGroupRequest { course: "cs101".into(), slug: slug.into(), settings };
        self.world.run::<()>("ines", Body::CreateAssignmentGroup(request)).unwrap();
    }

    /// Creates a published assignment on paper, worth 100 points, whose grades are posted at once.
    pub(crate) fn create_work(
        &mut self,
        who: &str,
        slug: &str,
        change: impl FnOnce(&mut AssignmentSettings),
    ) -> Result<(), String> {
        let mut settings = AssignmentSettings {
            title: slug.into(),
            points_possible: 100 * POINT,
            submission_types: vec![SubmissionType::OnPaper.into()],
            published: true,
            ..AssignmentSettings::default()
        };
        change(&mut settings);
        let request = v1::CreateAssignmentRequest {
            course: "cs101".into(),
            slug: slug.into(),
            settings: Some(settings),
            ..Default::default()
        };
        self.world.run(who, Body::CreateAssignment(request))
    }

    pub(crate) fn edit_work(
        &mut self,
        who: &str,
        slug: &str,
        change: impl FnOnce(&mut AssignmentSettings),
    ) -> Result<(), String> {
        let mut record = lookup::assignment(&self.world.store, CourseId::new(&self.course_id), slug).unwrap().unwrap();
        change(record.settings.as_mut().unwrap());
        let request = v1::UpdateAssignmentRequest {
            course: "cs101".into(),
            assignment: slug.into(),
            settings: record.settings,
            revision: record.revision,
            ..Default::default()
        };
        self.world.run(who, Body::UpdateAssignment(request))
    }

    pub(crate) fn delete_work(&mut self, who: &str, slug: &str) -> Result<(), String> {
        let request =
            v1::DeleteAssignmentRequest { course: "cs101".into(), assignment: slug.into(), ..Default::default() };
        self.world.run(who, Body::DeleteAssignment(request))
    }

    /// As the instructor, gives a first score to a student who has submitted nothing.
    pub(crate) fn give_points(&mut self, slug: &str, user: &str, points: i64) {
        let request = v1::SetGradeRequest {
            course: "cs101".into(),
            assignment: slug.into(),
            user: user.into(),
            score: points * POINT,
            ..Default::default()
        };
        self.world.run::<()>("ines", Body::SetGrade(request)).unwrap();
    }
}
