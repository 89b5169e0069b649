//! The gRPC service that lists tutors' addresses and issues their delegation tokens.

use lectern_lms::tutors;
use lectern_proto::v1::{ListTutorsRequest, ListTutorsResponse};
use tonic::{Request, Response, Status};

use crate::services::Api;
use crate::services::metadata::Caller;

/// The gRPC methods.
impl Api {
    pub(in crate::services) async fn list_tutors(
        &self,
        request: Request<ListTutorsRequest>,
    ) -> Result<Response<ListTutorsResponse>, Status> {
        let (caller, request) = (Caller::of(&request)?, request.into_inner());
        let (token_id, delegation_tokens) = (caller.token_id.clone(), self.delegation_tokens);
        let listed = self.query(&caller, move |view| {
            let mut listed = tutors::list_tutors(view, &request)?;
            if let Some(delegation) = tutors::delegation(view, &request)? {
                listed.pass = delegation_tokens.issue(view.store, &delegation, &token_id, view.now_ms)?;
            }
            Ok(listed)
        });
        Ok(Response::new(listed.await?))
    }
}
