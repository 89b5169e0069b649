//! The bulk grade service: changing many grades at once, and final grades for the registrar.

use lectern_lms::{bulk, registrar};
use lectern_proto::internal::v1::command::Body;
use lectern_proto::v1;
use tonic::{Request, Response, Status};

use crate::services::metadata::Caller;
use crate::services::{Api, errors};

/// The gRPC methods.
impl Api {
    pub(in crate::services) async fn change_grades(
        &self,
        request: Request<v1::ChangeGradesRequest>,
    ) -> Result<Response<v1::ChangeGradesResponse>, Status> {
        if request.get_ref().preview {
            return self.read(request, bulk::preview_grades).await;
        }
        self.write(request, Body::ChangeGrades).await
    }

    pub(in crate::services) async fn get_final_grades(
        &self,
        request: Request<v1::GetFinalGradesRequest>,
    ) -> Result<Response<v1::GetFinalGradesResponse>, Status> {
        let caller = Caller::of(&request)?;
        let request = request.into_inner();
        let grades = self.query(&caller, move |view| registrar::settled_final_grades(view, &request)).await?;
        // Report a recalculation in progress as `BUSY`, because clients retry on that error.
        grades.map(Response::new).ok_or_else(|| errors::busy("the grades are being recalculated; try again"))
    }
}
