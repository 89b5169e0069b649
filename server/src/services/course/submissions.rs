//! The methods for students' work whose responses hold more than apply returns.

use std::time::{Duration, Instant};

use lectern_lms::receipts;
use lectern_proto::internal::v1::command::Body;
use lectern_proto::{PLEDGED_CONTENT_BYTES, v1};
use prost::Message;
use tonic::{Request, Response, Status};

use crate::services::Api;
use crate::services::metadata::Caller;

/// The gRPC methods.
impl Api {
    pub(in crate::services) async fn pledge(
        &self,
        request: Request<v1::PledgeRequest>,
    ) -> Result<Response<v1::PledgeResponse>, Status> {
        self.at_leader(request, async |caller, request| self.pledge_here(&caller, request).await).await
    }

    pub(in crate::services) async fn save_draft(
        &self,
        request: Request<v1::SaveDraftRequest>,
    ) -> Result<Response<v1::SaveDraftResponse>, Status> {
        let mut response = self.write(request, Body::SaveDraft).await?;
        let saved = response.get_mut();
        let now = Instant::now();

        if self.node.leads() {
            let interval = self.autosaves.next_interval(now);
            saved.autosave_interval_ms = u32::try_from(interval.as_millis()).unwrap_or(u32::MAX);
        } else {
            self.autosaves.record_forwarded(Duration::from_millis(saved.autosave_interval_ms.into()), now);
        }
        Ok(response)
    }
}

impl Api {
    async fn pledge_here(&self, caller: &Caller, mut request: v1::PledgeRequest) -> Result<v1::PledgeResponse, Status> {
        // The request's hash leaves the content out, because the digests stand for it. So a pledge takes effect once,
        // even if only some of its tries carry the content.
        let content = request.content.take().filter(|content| self.accepts_content(content));
        let _share = self.reserve_for_write(caller, content.as_ref().map_or(0, Message::encoded_len)).await?;
        let to_command = move |request: v1::PledgeRequest| Body::Pledge(v1::PledgeRequest { content, ..request });
        let mut response = self.write_here(caller, request, to_command).await?;

        if let Some(submission) = response.submitted.as_mut().and_then(|it| it.submission.as_mut()) {
            // The work is submitted, so the call must succeed. Without a receipt, the client asks for one.
            submission.receipt = self.new_receipt(caller, submission).await.unwrap_or_default();
        }
        Ok(response)
    }

    fn accepts_content(&self, content: &v1::PledgedContent) -> bool {
        content.encoded_len() <= PLEDGED_CONTENT_BYTES && self.node.accepts_files()
    }

    /// Signs the receipt of a submission that this node has applied.
    async fn new_receipt(&self, caller: &Caller, submission: &v1::Submission) -> Result<String, Status> {
        let request = v1::GetReceiptRequest {
            course: submission.course_slug.clone(),
            assignment: submission.assignment_id.clone(),
            user: String::new(),
            attempt: submission.attempt,
        };
        let facts = self.query_local(&caller.token_id, move |view| receipts::get_receipt(view, &request)).await?;
        self.sign_receipt(&facts)
    }
}
