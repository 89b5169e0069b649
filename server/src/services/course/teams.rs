//! The gRPC service for teams and their members.

use lectern_lms::teams;
use lectern_proto::internal::v1::command::Body;
use lectern_proto::v1;
use tonic::{Request, Response, Status};

use crate::services::Api;

/// The gRPC methods.
impl Api {
    pub(in crate::services) async fn import_teams(
        &self,
        request: Request<v1::ImportTeamsRequest>,
    ) -> Result<Response<v1::ImportTeamsResponse>, Status> {
        if request.get_ref().preview {
            return self.read(request, teams::preview_teams).await;
        }
        self.write(request, Body::ImportTeams).await
    }
}
