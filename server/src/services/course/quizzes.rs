//! The gRPC service for quizzes: the question bank, quiz settings, attempts, regrades and statistics.

use lectern_proto::internal::v1::command::Body;
use lectern_proto::v1::{StartQuizAttemptRequest, StartQuizAttemptResponse};
use tonic::{Request, Response, Status};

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
        let guess = self.begin_code_guess(caller, "quiz").await?;
        guess.finish_write(self.write_here(caller, request, Body::StartQuizAttempt).await)
    }
}
