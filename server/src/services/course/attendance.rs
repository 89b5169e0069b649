//! The gRPC service for attendance and lab check-offs.

use lectern_proto::internal::v1::command::Body;
use lectern_proto::v1::{CheckInRequest, CheckInResponse};
use tonic::{Request, Response, Status};

use crate::services::Api;
use crate::services::metadata::Caller;

/// The gRPC methods.
impl Api {
    pub(in crate::services) async fn check_in(
        &self,
        request: Request<CheckInRequest>,
    ) -> Result<Response<CheckInResponse>, Status> {
        self.at_leader(request, async |caller, request| self.check_in_here(&caller, request).await).await
    }
}

impl Api {
    /// Handles a student's attendance check-in. Runs on the leader. Wrong codes are throttled, because a room code has
    /// only six digits.
    async fn check_in_here(&self, caller: &Caller, request: CheckInRequest) -> Result<CheckInResponse, Status> {
        let guess = self.begin_code_guess(caller, "room").await?;
        guess.finish_write(self.write_here(caller, request, Body::CheckIn).await)
    }
}
