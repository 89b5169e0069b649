//! The check service. Users configure checkers and read the results. Runners lease checks and report the outcomes.

use lectern_lms::checks;
use lectern_proto::internal::v1::command::Body;
use lectern_proto::v1::{LeaseChecksRequest, LeaseChecksResponse, ReportCheckRequest, ReportCheckResponse};
use tonic::{Request, Response, Status};

use crate::services::metadata::Caller;
use crate::services::{Api, old_programs};

/// The gRPC methods.
impl Api {
    /// Leases checks to a runner. Runners poll constantly, so this only writes to the log if there is work.
    pub(in crate::services) async fn lease_checks(
        &self,
        mut request: Request<LeaseChecksRequest>,
    ) -> Result<Response<LeaseChecksResponse>, Status> {
        let caller = Caller::of(&request)?;
        let refusal = old_programs::pause_other_format(request.get_mut());

        let (asked, key) = (request.get_ref().clone(), caller.idempotency_key.clone());
        let response = if self.query(&caller, move |view| checks::lease_needs_write(view, &asked, &key)).await? {
            self.write(request, Body::LeaseChecks).await?
        } else {
            Response::new(checks::no_work())
        };
        refusal.map_or(Ok(response), Err)
    }

    /// Records a runner's report, after truncating it to fit in the log. The truncation happens on the node that
    /// the runner called.
    pub(in crate::services) async fn report_check(
        &self,
        mut request: Request<ReportCheckRequest>,
    ) -> Result<Response<ReportCheckResponse>, Status> {
        checks::shorten(request.get_mut());
        self.write(request, Body::ReportCheck).await
    }
}
