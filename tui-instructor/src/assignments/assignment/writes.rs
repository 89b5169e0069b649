//! The changes to assignments, and those that forms make for several students or assignments at once.

use lectern_frontend::features::coursework::assignment;
use lectern_frontend::session::args::AssignmentRef;
use lectern_frontend::session::{Change, Error, Result, Session};
use lectern_proto::v1;
use lectern_tui_kit::remote::Failure;

use super::attachments::{Attachments, Uploaded};
use crate::deadlines::extensions;
use crate::rule_change::{self, ConsentArgs, Scaling};

#[derive(Clone, Debug, PartialEq)]
pub struct Create {
    /// The course, and the new short name.
    pub hw: AssignmentRef,
    pub settings: v1::AssignmentSettings,
    /// Its files.
    pub attachments: Attachments,
}

impl Change for Create {
    type Output = v1::Assignment;

    async fn apply(self, session: &Session) -> Result<v1::Assignment> {
        let uploaded = Box::pin(self.attachments.upload(&self.hw, self.settings.unlock_at_ms, None, session)).await?;
        create_with_settings(&self.hw, self.settings, uploaded, session).await
    }
}

/// Creates an assignment whose attachments are uploaded already.
pub async fn create_with_settings(
    assignment: &AssignmentRef,
    settings: v1::AssignmentSettings,
    attachments: Uploaded,
    session: &Session,
) -> Result<v1::Assignment> {
    let request = v1::CreateAssignmentRequest {
        course: assignment.course.clone(),
        slug: assignment.assignment.clone(),
        settings: Some(settings),
        attachments_upload_id: attachments.id,
        attachment_notes: Some(attachments.notes).filter(|notes| *notes != v1::AttachmentNotes::default()),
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

/// Saves an assignment's settings, and replaces the attachments that it names.
#[derive(Clone, Debug, PartialEq)]
pub struct Update {
    /// The request, without an upload.
    pub request: v1::UpdateAssignmentRequest,
    pub attachments: Attachments,
}

impl Update {
    /// Returns `None` after a dry run, or if the user cancels.
    pub async fn send(
        mut self,
        consent: ConsentArgs,
        scaling: Scaling,
        session: &Session,
    ) -> Result<Option<v1::Assignment>> {
        if !consent.dry_run && self.attachments != Attachments::default() {
            let hw = AssignmentRef::new(&self.request.course, &self.request.assignment);
            let current = session.once("attachments", assignment::get(&hw, session)).await?;
            let opens_at_ms = self.request.settings.as_ref().and_then(|settings| settings.unlock_at_ms);
            let uploaded = Box::pin(self.attachments.upload(&hw, opens_at_ms, Some(&current), session)).await?;
            self.request.attachments_upload_id = Some(uploaded.id);
            self.request.attachment_notes = Some(uploaded.notes);
        }
        let responses = rule_change::apply_all(vec![self.request], consent, scaling, session).await?;
        Ok(responses.map(|mut all| all.pop().and_then(|it| it.assignment).unwrap_or_default()))
    }
}

impl Change for Update {
    type Output = Option<v1::Assignment>;

    async fn apply(self, session: &Session) -> Result<Self::Output> {
        self.send(ConsentArgs::default(), Scaling::Undecided, session).await
    }
}

pub fn delete(hw: &AssignmentRef, reason: String) -> v1::DeleteAssignmentRequest {
    v1::DeleteAssignmentRequest { reason, ..hw.request() }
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

#[derive(Clone, Debug, PartialEq)]
pub struct Excuse {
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
