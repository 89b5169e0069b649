//! The changes to assignments, and those that forms make for several students or assignments at once.

use std::path::PathBuf;

use lectern_client::LocalFile;
use lectern_features::coursework::{assignment, folder, transfer};
use lectern_proto::v1;
use lectern_session::args::AssignmentRef;
use lectern_session::{Change, Error, Result, Session};
use lectern_tui_kit::remote::Failure;

use crate::courses::materials::marked_solutions;
use crate::deadlines::extensions;
use crate::rule_change::{self, ConsentArgs};

/// The local files that become an assignment's attachments.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Attachments {
    /// The folder of starter code.
    pub starter: Option<PathBuf>,
    /// Other files and folders.
    pub files: Vec<PathBuf>,
}

impl Attachments {
    /// Returns the upload's id, or `None` if there is nothing to upload. `existing` is the assignment's slug, unless it
    /// is new.
    async fn upload(&self, course: &str, existing: Option<&str>, session: &Session) -> Result<Option<String>> {
        if *self == Self::default() {
            return Ok(None);
        }
        let (mut files, left_out) = folder::collect_attachments(self.starter.as_deref(), &self.files)?;
        for note in left_out {
            session.note(&note);
        }

        let mut marked: Vec<LocalFile> =
            files.iter().filter(|it| marked_solutions::is_marked(&it.path)).cloned().collect();
        let mut attached = Vec::new();
        if let Some(slug) = existing.filter(|_| !marked.is_empty()) {
            attached = assignment::get(&AssignmentRef::new(course, slug), session).await?.attachments;
        }
        let withheld = self.withhold(&mut marked, &attached);
        files.retain(|file| !withheld.contains(&file.name) || self.files.contains(&file.path));
        if files.is_empty() {
            return Err(Error::local_file(format!(
                "every file has solution markers: {}. Give students the version that nbgrader or Otter makes for them",
                withheld.join(", ")
            )));
        }

        let published: Vec<String> = marked.into_iter().map(|file| file.name).collect();
        marked_solutions::warn(&published, &withheld, session).await?;
        transfer::upload_named(course, &files, session).await.map(Some)
    }

    /// Removes from `marked` the new files that came with a folder, and returns their names.
    fn withhold(&self, marked: &mut Vec<LocalFile>, attached: &[v1::FileRef]) -> Vec<String> {
        let is_wanted =
            |file: &LocalFile| self.files.contains(&file.path) || attached.iter().any(|it| it.name == file.name);
        marked.extract_if(.., |file| !is_wanted(file)).map(|file| file.name).collect()
    }
}

/// Creates an assignment.
#[derive(Clone, Debug, PartialEq)]
pub struct Create {
    /// The course, and the new short name.
    pub hw: AssignmentRef,
    /// Its settings.
    pub settings: v1::AssignmentSettings,
    /// Its files.
    pub attachments: Attachments,
}

impl Change for Create {
    type Output = v1::Assignment;

    async fn apply(self, session: &Session) -> Result<v1::Assignment> {
        let upload_id = self.attachments.upload(&self.hw.course, None, session).await?.unwrap_or_default();
        create_with_settings(&self.hw, self.settings, upload_id, session).await
    }
}

/// Creates an assignment whose attachments are uploaded already.
pub async fn create_with_settings(
    assignment: &AssignmentRef,
    settings: v1::AssignmentSettings,
    attachments_upload_id: String,
    session: &Session,
) -> Result<v1::Assignment> {
    let request = v1::CreateAssignmentRequest {
        course: assignment.course.clone(),
        slug: assignment.assignment.clone(),
        settings: Some(settings),
        attachments_upload_id,
    };
    Ok(session.call(request).await?.assignment.unwrap_or_default())
}

/// Builds the request that saves an assignment's settings after `edit` has changed them.
pub fn update(
    assignment: &v1::Assignment,
    reason: String,
    edit: impl FnOnce(&mut v1::AssignmentSettings),
) -> v1::UpdateAssignmentRequest {
    let mut settings = assignment.settings.clone().unwrap_or_default();
    edit(&mut settings);
    v1::UpdateAssignmentRequest {
        course: assignment.course_slug.clone(),
        assignment: assignment.slug.clone(),
        settings: Some(settings),
        reason,
        revision: assignment.revision,
        ..Default::default()
    }
}

/// Saves an assignment's settings, and replaces its attachments if there are new ones.
#[derive(Clone, Debug, PartialEq)]
pub struct Update {
    /// The request, without an upload.
    pub request: v1::UpdateAssignmentRequest,
    /// The new files.
    pub attachments: Attachments,
}

impl Update {
    /// Returns `None` after a dry run, or if the user cancels. With `scale`, typed scores follow a change of points.
    pub async fn send(
        mut self,
        consent: ConsentArgs,
        scale: bool,
        session: &Session,
    ) -> Result<Option<v1::Assignment>> {
        if !consent.dry_run {
            let slug = Some(self.request.assignment.as_str());
            self.request.attachments_upload_id = self.attachments.upload(&self.request.course, slug, session).await?;
        }
        let responses = rule_change::apply_all(vec![self.request], consent, scale, session).await?;
        Ok(responses.map(|mut all| all.pop().and_then(|it| it.assignment).unwrap_or_default()))
    }
}

impl Change for Update {
    type Output = Option<v1::Assignment>;

    async fn apply(self, session: &Session) -> Result<Self::Output> {
        self.send(ConsentArgs::default(), false, session).await
    }
}

/// Builds the request that deletes an assignment.
pub fn delete(hw: &AssignmentRef, reason: String) -> v1::DeleteAssignmentRequest {
    v1::DeleteAssignmentRequest { course: hw.course.clone(), assignment: hw.assignment.clone(), reason }
}

/// Makes several changes in order, and stops at the first that fails.
///
/// If a change is refused after earlier ones were saved, this succeeds with a description of the refusal. That closes
/// the form, so the user can't repeat the earlier changes by sending it again.
#[derive(Clone, Debug, PartialEq)]
pub struct Several<C>(pub Vec<C>);

impl<C: Change> Change for Several<C> {
    type Output = Option<String>;

    async fn apply(self, session: &Session) -> Result<Option<String>> {
        let count = self.0.len();
        for (index, change) in self.0.into_iter().enumerate() {
            let saved = session.once(format!("change {index}"), async { change.apply(session).await.map(drop) }).await;
            match saved {
                Ok(()) => {}
                Err(error) if index == 0 || Error::is_transient(&error) => return Err(error),
                Err(error) => {
                    return Ok(Some(format!("Only {index} of {count} saved: {}", Failure::from(error).sentence())));
                }
            }
        }
        Ok(None)
    }
}

/// Excuses students from an assignment.
#[derive(Clone, Debug, PartialEq)]
pub struct Excuse {
    /// The assignment.
    pub hw: AssignmentRef,
    /// The students' ids.
    pub users: Vec<String>,
    /// The reason, for the audit trail.
    pub reason: String,
}

impl Change for Excuse {
    type Output = ();

    async fn apply(self, session: &Session) -> Result<()> {
        let users: Vec<&str> = self.users.iter().map(String::as_str).collect();
        Box::pin(extensions::excuse(&self.hw, &users, &self.reason, session)).await
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn withholds_only_new_marked_files_of_a_folder() {
        let attachments = Attachments { starter: Some("starter".into()), files: vec!["named.py".into()] };
        let mut marked = vec![
            LocalFile::named("starter/new.py", "new.py"),
            LocalFile::named("starter/old.py", "old.py"),
            LocalFile::named("named.py", "named.py"),
        ];
        let attached = [v1::FileRef { name: "old.py".into(), ..Default::default() }];

        assert_eq!(attachments.withhold(&mut marked, &attached), ["new.py"]);
        assert_eq!(marked.len(), 2);
    }
}
