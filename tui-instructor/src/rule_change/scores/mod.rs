//! Reviews the writes that give scores. The server says which scores a write would replace, hide or lower.
//!
//! A screen asks before it sends such a write. A subcommand sends it, and then says so on standard error.

mod report;
pub(super) mod wording;

use std::any::Any;

use lectern_client::{AnyResponse, EncodedCall};
use lectern_frontend::session::{Result, Session};
use lectern_proto::v1::change_grades_request::What;
use lectern_proto::v1::score_write::Request;
use lectern_proto::v1::{self, ScoreWarningKind as Kind};
use lectern_tui_kit::program::Reply;

use super::{Answer, Question, User, cancelled};
use crate::app::program::Instructor;

/// Generates the functions that treat all score writes alike. A variant that isn't listed doesn't compile.
macro_rules! score_writes {
    ($($name:ident, $request:ident;)*) => {
        fn downcast(request: &dyn Any) -> Option<Request> {
            None$(.or_else(|| request.downcast_ref::<v1::$request>().cloned().map(Request::$name)))*
        }

        fn encode(write: &Request) -> EncodedCall {
            match write {
                $(Request::$name(request) => EncodedCall::new(request),)*
            }
        }

        fn course(write: &Request) -> &str {
            match write {
                $(Request::$name(request) => &request.course,)*
            }
        }
    };
}

score_writes! {
    ChangeGrades, ChangeGradesRequest;
    ChooseAttempt, ChooseAttemptRequest;
    CloseRoomCode, CloseRoomCodeRequest;
    DecideExtensionRequest, DecideExtensionRequestRequest;
    DecideRegrade, DecideRegradeRequest;
    EndQuizAttempts, EndQuizAttemptsRequest;
    GiveFeedback, GiveFeedbackRequest;
    MarkAttendance, MarkAttendanceRequest;
    ReopenQuizAttempts, ReopenQuizAttemptsRequest;
    SetGrade, SetGradeRequest;
    SetMarks, SetMarksRequest;
    SubmitForStudent, SubmitForStudentRequest;
}

/// Returns `request` as a write to review, or `None` if it gives no scores.
pub(super) fn recognize(request: &dyn Any) -> Option<Request> {
    match downcast(request)? {
        Request::ChangeGrades(change) if change.preview => None,
        write => Some(write),
    }
}

pub(super) async fn review_and_send(write: Request, session: &Session) -> Result<AnyResponse> {
    let call = encode(&write);
    if let Some(reply) = Reply::of(session) {
        let review = async { ScoreReview::of(write, session).await?.confirm(reply).await };
        session.once([b"score review", &call.request[..]].concat(), review).await?;
        return session.call_unreviewed(&call).await;
    }

    let review = ScoreReview::of(write, session).await?;
    let response = session.call_unreviewed(&call).await?;
    review.warn("", session);
    Ok(response)
}

/// A write, and the scores that it would replace, hide or lower.
pub struct ScoreReview {
    write: Request,
    /// Its warnings are sorted with the most serious first.
    found: v1::PreviewScoreWriteResponse,
}

impl ScoreReview {
    /// Takes the server's preview of a write that hasn't been sent.
    pub fn new(write: Request, mut found: v1::PreviewScoreWriteResponse) -> Self {
        report::sort(&mut found.warnings);
        Self { write, found }
    }

    /// Asks the server about a write that hasn't been sent.
    pub async fn of(write: Request, session: &Session) -> Result<Self> {
        let request = v1::PreviewScoreWriteRequest {
            course: course(&write).into(),
            write: Some(v1::ScoreWrite { request: Some(write.clone()) }),
        };
        let found = match session.call(request).await {
            Ok(response) => response,
            Err(error) if error.is_transient() => return Err(error),
            // The write decides the outcome. It may resume an earlier attempt, after which its preview is refused.
            Err(_) => v1::PreviewScoreWriteResponse::default(),
        };
        Ok(Self::new(write, found))
    }

    /// Asks the user of a screen, if there is something to warn about. Fails if they cancel.
    pub async fn confirm(&self, reply: &Reply<Instructor>) -> Result<()> {
        let warnings = &self.found.warnings;
        if !warnings.iter().any(|warning| self.needs_consent(warning)) {
            return Ok(());
        }

        match User::Screen(reply).ask(Question::scores(warnings)).await? {
            Answer::Yes => Ok(()),
            Answer::No | Answer::Cancel => Err(cancelled()),
        }
    }

    /// Asks the user of a screen about an import that takes one write for each row. Its preview lists the criteria, and
    /// so shows neither a lost regrade nor a typed score that hides them. Fails if they cancel.
    pub async fn confirm_rows(rows: &[v1::SetMarksRequest], reason: &str, session: &Session) -> Result<()> {
        let Some(reply) = Reply::of(session) else { return Ok(()) };
        session.once("review of rows", Box::pin(Self::ask_about_rows(rows, reason, reply, session))).await
    }

    async fn ask_about_rows(
        rows: &[v1::SetMarksRequest],
        reason: &str,
        reply: &Reply<Instructor>,
        session: &Session,
    ) -> Result<()> {
        let mut warnings = Vec::new();
        for row in rows {
            let write = Request::SetMarks(v1::SetMarksRequest { reason: reason.into(), ..row.clone() });
            let review = Self::of(write, session).await?;
            warnings.extend(review.found.warnings);
        }

        warnings.retain(|warning| {
            warning.lost_regrade > 0 || matches!(warning.kind(), Kind::ReplacesTyped | Kind::MarksUnused)
        });
        if warnings.is_empty() {
            return Ok(());
        }

        report::sort(&mut warnings);
        match User::Screen(reply).ask(Question::scores(&warnings)).await? {
            Answer::Yes => Ok(()),
            Answer::No | Answer::Cancel => Err(cancelled()),
        }
    }

    /// Prints the warnings and notes once the write has succeeded. `change_id` is that of a bulk change, or empty.
    pub fn warn(&self, change_id: &str, session: &Session) {
        let lines = report::lines(course(&self.write), &self.found, change_id);
        if !lines.is_empty() {
            session.note(&lines.join("\n"));
        }
    }

    /// Prints the warnings of an import that took one write for each row. Any fall in it is a surprise.
    pub fn warn_about_import(rows: Vec<Self>, session: &Session) {
        let mut rows = rows.into_iter();
        let Some(mut all) = rows.next() else { return };
        all.found.warnings.extend(rows.flat_map(|row| row.found.warnings));

        for warning in &mut all.found.warnings {
            warning.is_expected &= !wording::falls(warning);
        }
        report::sort(&mut all.found.warnings);
        all.warn("", session);
    }

    /// Returns false for what the user has just seen or said, such as a correction of a score that isn't posted.
    fn needs_consent(&self, warning: &v1::ScoreWarning) -> bool {
        if warning.lost_regrade > 0 {
            return true;
        }

        let kind = warning.kind();
        let is_intended = match &self.write {
            // Other bulk changes have a preview of their own, which lists each score.
            Request::ChangeGrades(change) if !matches!(change.what, Some(What::Clear(_))) => return false,
            Request::ChangeGrades(_) | Request::DecideRegrade(_) => true,
            Request::SetGrade(_) | Request::MarkAttendance(_) => kind != Kind::HidesCalculated,
            Request::SetMarks(_) => kind == Kind::Lowered,
            _ => false,
        };

        let lowers_posted = wording::falls(warning) && warning.before.as_ref().is_some_and(|before| before.posted);
        lowers_posted || !is_intended || !self.is_on_screen(warning)
    }

    /// Returns true if the warning is about the score that the user is editing, or about a teammate's equal one.
    fn is_on_screen(&self, warning: &v1::ScoreWarning) -> bool {
        let raw_score = |warning: &v1::ScoreWarning| warning.before.as_ref().map(wording::raw_score);
        let mut named = self.found.warnings.iter().filter(|it| it.is_named);
        named.any(|it| it.assignment_slug == warning.assignment_slug && raw_score(it) == raw_score(warning))
    }
}
