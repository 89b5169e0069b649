//! The audit service: who changed what, when and why, and who read which student's work.

use lectern_lms::Reason;
use lectern_proto::internal::v1::command::Body;
use lectern_proto::v1::{NoteAccessesRequest, NoteAccessesResponse};
use tonic::{Request, Response, Status};

use crate::services::metadata::{self, Caller};
use crate::services::{Api, errors};

/// The gRPC methods.
impl Api {
    pub(in crate::services) async fn note_accesses(
        &self,
        request: Request<NoteAccessesRequest>,
    ) -> Result<Response<NoteAccessesResponse>, Status> {
        let proven = metadata::is_signed_by_node(&request, &self.forwarding_key, &self.node.proof_clocks_ms());
        if !proven || !self.is_trusted_peer(&request) {
            return Err(errors::refused(Reason::WrongRole, "only the cluster's own nodes note what was read"));
        }
        let noted = Body::NoteAccesses(request.into_inner());
        let anonymous = Caller::with_token(Vec::new());
        Ok(Response::new(self.propose(&anonymous, noted).await?))
    }
}
