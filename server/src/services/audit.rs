//! The audit log (who changed what, when and why), and the record of who read whose work.

use lectern_lms::Reason;
use lectern_proto::internal::v1::command::Body;
use lectern_proto::v1::{NoteAccessesRequest, NoteAccessesResponse};
use tonic::{Request, Response, Status};

use super::metadata::{self, Caller};
use super::{errors, service};

service! {
    AuditService {
        async fn note_accesses(
            &self,
            request: Request<NoteAccessesRequest>,
        ) -> Result<Response<NoteAccessesResponse>, Status> {
            let proven = metadata::is_of_a_node(&request, &self.forwarding_key, &self.node.proof_clocks_ms());
            if !proven || !self.may_be_of_a_node(&request) {
                return Err(errors::refused(Reason::WrongRole, "only the cluster's own nodes note what was read"));
            }
            let noted = Body::NoteAccesses(request.into_inner());
            let nobody = Caller::with_token(Vec::new());
            Ok(Response::new(self.propose(&nobody, String::new(), Vec::new(), noted).await?))
        }
    }
}
