//! Creates a quiz in several steps, which can be resumed.

use lectern_client::Reason;
use lectern_frontend::features::quizzes::quiz;
use lectern_frontend::session::args::AssignmentRef;
use lectern_frontend::session::{Change, Result, Session};
use lectern_proto::v1;

/// Returns the default assignment settings for a new quiz. The title is empty, and the points are set later from the
/// questions.
pub fn default_settings() -> v1::AssignmentSettings {
    v1::AssignmentSettings { submission_types: vec![v1::SubmissionType::Quiz.into()], ..Default::default() }
}

/// Creates a quiz, or finishes creating one if an earlier run was interrupted.
///
/// The assignment stays unpublished until its questions are set, so students never see an incomplete quiz.
#[derive(Clone, Debug, PartialEq)]
pub struct Create {
    /// The course and the slug of the new quiz.
    pub hw: AssignmentRef,
    pub assignment: v1::AssignmentSettings,
    /// The quiz's questions and rules.
    pub quiz: v1::QuizSettings,
}

impl Change for Create {
    type Output = v1::SetQuizResponse;

    async fn apply(self, session: &Session) -> Result<Self::Output> {
        let Self { hw, assignment, quiz } = self;
        let published = assignment.published;
        let hidden = v1::AssignmentSettings { published: false, ..assignment };
        let request = v1::CreateAssignmentRequest {
            course: hw.course.clone(),
            slug: hw.assignment.clone(),
            settings: Some(hidden.clone()),
            ..Default::default()
        };
        if let Err(error) = session.call(request).await {
            let incomplete = if error.has_reason(Reason::DuplicateName) {
                find_incomplete(&hw, &quiz, session).await?
            } else {
                None
            };
            let Some(v1::Quiz { revision, points_possible, .. }) = incomplete else { return Err(error) };
            if revision > 0 {
                update_assignment(&hw, |_| v1::AssignmentSettings { published, points_possible, ..hidden }, session)
                    .await?;
                return Ok(v1::SetQuizResponse { revision, points_possible });
            }
            update_assignment(&hw, |_| hidden, session).await?;
        }

        let response = session.call(super::set(&hw, quiz, 0, String::new())).await?;
        if published {
            publish(&hw, session).await?;
        }
        Ok(response)
    }
}

/// Returns the existing quiz with this name if an earlier run seems to have left it unfinished. A quiz looks unfinished
/// if it has no questions yet, or if it matches `quiz_settings` but is still unpublished.
async fn find_incomplete(
    quiz: &AssignmentRef,
    quiz_settings: &v1::QuizSettings,
    session: &Session,
) -> Result<Option<v1::Quiz>> {
    // The name may belong to an assignment of another kind.
    let found = match quiz::get(quiz, session).await {
        Err(error) if error.is_permanent_refusal() => None,
        response => response?.quiz,
    };
    let Some(found) = found else { return Ok(None) };

    let settings =
        lectern_frontend::features::coursework::assignment::get(quiz, session).await?.settings.unwrap_or_default();
    let is_match = found.settings.as_ref().is_some_and(|stored| settings_match(stored, quiz_settings));
    Ok((found.revision == 0 || (is_match && !settings.published)).then_some(found))
}

/// Returns true if the stored settings match the requested `quiz_settings`. Values that the request omits are ignored,
/// because the server fills them in.
fn settings_match(stored: &v1::QuizSettings, quiz_settings: &v1::QuizSettings) -> bool {
    let mut quiz_settings = quiz_settings.clone();
    for (entry, stored_entry) in
        quiz_settings.entries.iter_mut().zip(&stored.entries).filter(|(entry, _)| entry.points == 0)
    {
        entry.points = stored_entry.points;
    }
    if quiz_settings.keep() == v1::KeepScore::Unspecified {
        quiz_settings.keep = stored.keep;
    }
    quiz_settings == *stored
}

/// Publishes a quiz, which makes it visible to students.
pub async fn publish(quiz: &AssignmentRef, session: &Session) -> Result<()> {
    update_assignment(quiz, |settings| v1::AssignmentSettings { published: true, ..settings }, session).await
}

/// Fetches the quiz's assignment settings, passes them through `update`, and saves the result.
pub(super) async fn update_assignment(
    quiz: &AssignmentRef,
    update: impl FnOnce(v1::AssignmentSettings) -> v1::AssignmentSettings,
    session: &Session,
) -> Result<()> {
    let current = lectern_frontend::features::coursework::assignment::get(quiz, session).await?;
    let request = v1::UpdateAssignmentRequest {
        settings: current.settings.map(update),
        revision: current.revision,
        ..quiz.request()
    };
    session.call(request).await.map(drop)
}
