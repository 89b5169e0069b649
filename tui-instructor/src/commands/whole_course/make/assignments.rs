//! Creates a course's assignments, rubrics, never-drop lists and section extensions.

use lectern_archive::{Assignment, Group, Override, Rubric};
use lectern_cli::args::AssignmentRef;
use lectern_cli::{Error, Result, rubric};
use lectern_proto::v1;

use super::CourseCreator;

impl CourseCreator<'_> {
    pub(super) fn assignment_ref(&self, slug: &str) -> AssignmentRef {
        AssignmentRef { course: self.course.to_string(), assignment: slug.into() }
    }

    /// Creates assignments. Quizzes start unpublished and without points, so that students never see a quiz before it
    /// has its questions.
    pub(super) async fn create_assignments(&mut self, missing: &[Assignment]) -> Result<()> {
        for assignment in missing {
            let mut settings = assignment.settings().map_err(Error::local_file)?;
            if assignment.is_quiz() {
                (settings.points_possible, settings.published) = (0, false);
            }
            let request = v1::CreateAssignmentRequest {
                course: self.course.to_string(),
                slug: assignment.slug.clone(),
                settings: Some(settings),
                attachments_upload_id: self.upload(&assignment.attachments).await?,
            };
            self.session.call(request).await?;
        }
        Ok(())
    }

    /// Sets rubrics. Each assignment is then worth the points of its rubric.
    pub(super) async fn set_rubrics(&self, missing: &[Rubric]) -> Result<()> {
        for wanted in missing {
            let request = v1::SetRubricRequest {
                course: self.course.to_string(),
                assignment: wanted.assignment.clone(),
                criteria: wanted.criteria().map_err(Error::local_file)?,
                base_revision: rubric::get(&self.assignment_ref(&wanted.assignment), self.session).await?.revision,
                reason: String::new(),
                lower: false,
            };
            self.session.call(request).await?;
        }
        Ok(())
    }

    /// Sets each group's list of assignments that are never dropped, unless the group already has such a list. The
    /// assignments must already exist.
    pub(super) async fn set_never_drop_lists(&self, groups: &[Group]) -> Result<()> {
        if groups.iter().all(|group| group.never_drop.is_empty()) {
            return Ok(());
        }
        for current in self.current_policy().await?.groups {
            let wanted = groups.iter().find(|group| group.slug == current.slug && !group.never_drop.is_empty());
            let settings = current.settings.unwrap_or_default();
            if let Some(wanted) = wanted.filter(|_| settings.never_drop.is_empty()) {
                let request = v1::UpdateAssignmentGroupRequest {
                    course: self.course.to_string(),
                    group: current.group_id,
                    settings: Some(v1::AssignmentGroupSettings { never_drop: wanted.never_drop.clone(), ..settings }),
                    revision: current.revision,
                    reason: String::new(),
                    lower: false,
                };
                self.session.call(request).await?;
            }
        }
        Ok(())
    }

    /// Sets the prerequisites of assignments that have none yet. Everything that they name must already exist.
    pub(super) async fn set_prerequisites(&self, assignments: &[Assignment]) -> Result<()> {
        for wanted in assignments.iter().filter(|assignment| !assignment.prerequisite.is_empty()) {
            let (course, assignment) = (self.course.to_string(), wanted.slug.clone());
            let request = v1::GetAssignmentRequest { course: course.clone(), assignment: assignment.clone() };
            let current = self.session.call(request).await?.assignment.unwrap_or_default();
            let Some(settings) = current.settings.filter(|settings| settings.prerequisite.is_empty()) else { continue };
            let settings = Some(v1::AssignmentSettings { prerequisite: wanted.prerequisite.clone(), ..settings });
            let revision = current.revision;
            let request = v1::UpdateAssignmentRequest { course, assignment, settings, revision, ..Default::default() };
            self.session.call(request).await?;
        }
        Ok(())
    }

    /// Sets the extensions that apply to whole sections.
    pub(super) async fn set_overrides(&self, missing: &[Override]) -> Result<()> {
        for wanted in missing {
            let request = v1::SetOverrideRequest {
                course: self.course.to_string(),
                assignment: wanted.assignment.clone(),
                section: wanted.section.clone(),
                settings: Some(wanted.settings()),
                ..Default::default()
            };
            self.session.call(request).await?;
        }
        Ok(())
    }
}
