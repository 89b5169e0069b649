//! The gRPC service for discussion threads with the instructor.

use lectern_proto::internal::v1::command::Body;
use lectern_proto::v1;
use tonic::{Request, Response, Status};

use crate::services::{Api, check};

/// The gRPC methods.
impl Api {
    pub(in crate::services) async fn create_thread(
        &self,
        request: Request<v1::CreateThreadRequest>,
    ) -> Result<Response<v1::CreateThreadResponse>, Status> {
        check::create_thread(request.get_ref())?;
        self.write(request, Body::CreateThread).await
    }
}
