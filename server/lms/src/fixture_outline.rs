//! Test helpers that build a course's groups and assignments with real commands.

use crate::fixture::{Class, RunResult, cs101, on};
use crate::store::lookup;
use crate::store::prelude::*;
use lectern_proto::POINT;
use lectern_proto::v1::{self, AssignmentSettings, SubmissionType};

impl Class {
    pub(crate) fn create_group(&mut self, slug: &str, weight: u32) {
        let settings =
            Some(v1::AssignmentGroupSettings { name: slug.into(), weight: weight * 100, ..Default::default() });
        self.send("ines", v1::CreateAssignmentGroupRequest { slug: slug.into(), settings, ..cs101() }).unwrap();
    }

    /// Creates a published assignment on paper, worth 100 points, whose grades are posted at once.
    pub(crate) fn create_work(
        &mut self,
        who: &str,
        slug: &str,
        change: impl FnOnce(&mut AssignmentSettings),
    ) -> RunResult<()> {
        let mut settings = AssignmentSettings {
            title: slug.into(),
            points_possible: 100 * POINT,
            submission_types: vec![SubmissionType::OnPaper.into()],
            published: true,
            ..AssignmentSettings::default()
        };
        change(&mut settings);
        self.by(who).create_assignment(slug, settings).map(drop)
    }

    pub(crate) fn edit_work(
        &mut self,
        who: &str,
        slug: &str,
        change: impl FnOnce(&mut AssignmentSettings),
    ) -> RunResult<()> {
        let mut record = lookup::assignment(&self.world.store, CourseId::new(&self.course_id), slug).unwrap().unwrap();
        change(record.settings.as_mut().unwrap());
        self.send(who, v1::UpdateAssignmentRequest { settings: record.settings, revision: record.revision, ..on(slug) })
            .map(drop)
    }

    pub(crate) fn delete_work(&mut self, who: &str, slug: &str) -> RunResult<()> {
        self.send(who, v1::DeleteAssignmentRequest { ..on(slug) }).map(drop)
    }

    /// As the instructor, gives a first score to a student who has submitted nothing.
    pub(crate) fn give_points(&mut self, slug: &str, user: &str, points: i64) {
        self.by("ines").grade(slug, user, points).unwrap();
    }
}
