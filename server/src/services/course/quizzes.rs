//! The gRPC service for quizzes: the question bank, quiz settings, attempts, regrades and statistics.

use lectern_lms::Reason;
use lectern_proto::internal::v1::command::Body;
use lectern_proto::v1::{StartQuizAttemptRequest, StartQuizAttemptResponse};
use tonic::{Request, Response, Status};
use tonic_types::StatusExt as _;

use crate::services::Api;
use crate::services::metadata::Caller;

/// The gRPC methods.
impl Api {
    pub(in crate::services) async fn start_quiz_attempt(
        &self,
        request: Request<StartQuizAttemptRequest>,
    ) -> Result<Response<StartQuizAttemptResponse>, Status> {
        self.at_leader(request, async |caller, request| self.start_quiz_attempt_here(&caller, request).await).await
    }
}

impl Api {
    /// Starts a quiz attempt on the leader. Wrong access codes are throttled: the codes are short enough to announce in
    /// class, so someone outside the room could otherwise guess them.
    async fn start_quiz_attempt_here(
        &self,
        caller: &Caller,
        request: StartQuizAttemptRequest,
    ) -> Result<StartQuizAttemptResponse, Status> {
        if request.access_code.trim().is_empty() {
            return self.write_here(caller, request, Body::StartQuizAttempt).await;
        }
        let user_id = self.query(caller, |view| Ok(view.actor.user()?.user_id.clone())).await?;
        let guess = self.begin_code_guess(caller, "quiz", &user_id)?;
        let result = self.write_here(caller, request, Body::StartQuizAttempt).await;
        if !result.as_ref().is_err_and(is_wrong_code) {
            guess.refund();
        }
        result
    }
}

pub(in crate::services) fn is_wrong_code(status: &Status) -> bool {
    status.get_details_error_info().is_some_and(|info| info.reason == Reason::WrongAccessCode.as_str())
}
