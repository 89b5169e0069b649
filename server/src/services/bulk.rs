//! The bulk grade service: changing many grades at once, and final grades for the registrar.

use lectern_lms::bulk;
use lectern_proto::internal::v1::command::Body;
use lectern_proto::v1;
use tonic::{Request, Response, Status};

use super::service;

service! {
    BulkGradeService {
        async fn change_grades(
            &self,
            request: Request<v1::ChangeGradesRequest>,
        ) -> Result<Response<v1::ChangeGradesResponse>, Status> {
            if request.get_ref().preview {
                return self.read(request, bulk::preview_grades).await;
            }
            self.write(request, Body::ChangeGrades).await
        }
    }
}
