//! Checks: settings and results for people, work and reports for runners.

use lectern_lms::checks;
use lectern_proto::internal::v1::command::Body;
use lectern_proto::v1::{LeaseChecksRequest, LeaseChecksResponse, ReportCheckRequest, ReportCheckResponse};
use tonic::{Request, Response, Status};

use super::metadata::Caller;
use super::service;

service! {
    CheckService {
        /// Runners ask again and again: while there is no work for them, nothing goes through the log.
        async fn lease_checks(
            &self,
            request: Request<LeaseChecksRequest>,
        ) -> Result<Response<LeaseChecksResponse>, Status> {
            let caller = Caller::of(&request)?;
            let (asked, key) = (request.get_ref().clone(), caller.idempotency_key.clone());
            if !self.query(&caller, move |view| checks::is_there_work(view, &asked, &key)).await? {
                return Ok(Response::new(checks::no_work()));
            }
            self.write(request, Body::LeaseChecks).await
        }

        /// A report is shortened where it arrives.
        async fn report_check(
            &self,
            mut request: Request<ReportCheckRequest>,
        ) -> Result<Response<ReportCheckResponse>, Status> {
            checks::shorten(request.get_mut());
            self.write(request, Body::ReportCheck).await
        }
    }
}
