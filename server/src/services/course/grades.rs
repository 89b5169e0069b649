//! The grade service: setting and posting grades, and reading and exporting the gradebook.

use lectern_lms::gradebook;
use lectern_proto::v1::{ExportGradebookRequest, ExportGradebookResponse};
use tonic::{Request, Response, Status};

use crate::services::Api;
use crate::services::metadata::Caller;
use crate::services::stream::{self, DeferredPermit, ResponseStream};

/// The gRPC methods.
impl Api {
    pub(in crate::services) async fn export_gradebook(
        &self,
        request: Request<ExportGradebookRequest>,
    ) -> Result<Response<ResponseStream<ExportGradebookResponse>>, Status> {
        let caller = Caller::of(&request)?;
        let course = request.into_inner().course;
        let wanted = course.clone();
        let asked = self
            .query(&caller, move |view| Ok((view.actor.user_id().to_string(), gradebook::csv_header(view, &wanted)?)));
        let (user_id, head) = asked.await?;
        let share = self.downloads_per_account.take(&user_id)?;
        let (api, turn) = (self.clone(), DeferredPermit::default());
        Ok(stream::spawn(self.stopping(), (share, turn.clone()), async move |out| {
            turn.wait(&api.downloads, &out, &ExportGradebookResponse::default()).await?;
            out.send(ExportGradebookResponse { csv: head.clone() }).await?;
            let mut after = None;
            loop {
                let (wanted, head) = (course.clone(), head.clone());
                let page =
                    api.query_local(&caller.token_id, move |view| gradebook::csv_page(view, &wanted, &head, after));
                let (csv, next) = page.await?;
                if !csv.is_empty() {
                    out.send(ExportGradebookResponse { csv }).await?;
                }
                match next {
                    Some(_) => after = next,
                    None => return Ok(()),
                }
            }
        }))
    }
}
