//! The course service: courses, terms, sections and enrollments.

use lectern_lms::{courses, join_codes, roster};
use lectern_proto::internal::v1::{JoinByCode, SetJoinCode, command::Body};
use lectern_proto::v1;
use prost::Message as _;
use tonic::{Request, Response, Status};

use crate::services::metadata::Caller;
use crate::services::sign_in::secrets;
use crate::services::{Api, check, errors};

/// The gRPC methods.
impl Api {
    pub(in crate::services) async fn create_course(
        &self,
        request: Request<v1::CreateCourseRequest>,
    ) -> Result<Response<v1::CreateCourseResponse>, Status> {
        check::time_zone(&request.get_ref().time_zone)?;
        self.write(request, Body::CreateCourse).await
    }

    pub(in crate::services) async fn update_course(
        &self,
        request: Request<v1::UpdateCourseRequest>,
    ) -> Result<Response<v1::UpdateCourseResponse>, Status> {
        check::time_zone(request.get_ref().time_zone.as_deref().unwrap_or_default())?;
        self.write(request, Body::UpdateCourse).await
    }

    pub(in crate::services) async fn check_course(
        &self,
        request: Request<v1::CheckCourseRequest>,
    ) -> Result<Response<v1::CheckCourseResponse>, Status> {
        request.get_ref().course.iter().try_for_each(|course| check::time_zone(&course.time_zone))?;
        self.read(request, courses::check_course).await
    }

    pub(in crate::services) async fn import_roster(
        &self,
        request: Request<v1::ImportRosterRequest>,
    ) -> Result<Response<v1::ImportRosterResponse>, Status> {
        check::no_passwords(&request.get_ref().users_csv)?;
        if request.get_ref().preview {
            return self.read(request, roster::preview_roster).await;
        }
        self.write(request, Body::ImportRoster).await
    }

    pub(in crate::services) async fn create_join_code(
        &self,
        request: Request<v1::CreateJoinCodeRequest>,
    ) -> Result<Response<v1::CreateJoinCodeResponse>, Status> {
        self.at_leader(request, async |caller, request| self.create_join_code_on_leader(&caller, request).await).await
    }

    pub(in crate::services) async fn join_course(
        &self,
        request: Request<v1::JoinCourseRequest>,
    ) -> Result<Response<v1::JoinCourseResponse>, Status> {
        self.at_leader(request, async |caller, request| self.join_course_on_leader(&caller, request).await).await
    }
}

impl Api {
    async fn create_join_code_on_leader(
        &self,
        caller: &Caller,
        request: v1::CreateJoinCodeRequest,
    ) -> Result<v1::CreateJoinCodeResponse, Status> {
        let _share = self.reserve_for_write(caller, request.encoded_len()).await?;
        let code = secrets::new_join_code().map_err(|error| errors::internal(&error.to_string()))?;
        let body = Body::SetJoinCode(SetJoinCode { request: Some(request), code_hash: code.id });
        let response: v1::CreateJoinCodeResponse = self.propose(caller, body).await?;
        Ok(v1::CreateJoinCodeResponse { code: code.text, ..response })
    }

    /// Enrolls the caller using a join code. Wrong codes are throttled per account, separately from wrong passwords.
    async fn join_course_on_leader(
        &self,
        caller: &Caller,
        request: v1::JoinCourseRequest,
    ) -> Result<v1::JoinCourseResponse, Status> {
        let code_hash = secrets::code_hash(&request.code).to_vec();
        let guess = self.begin_code_guess(caller, "join").await?;
        let query_hash = code_hash.clone();
        let is_valid = self.query(caller, move |view| join_codes::is_accepted(view, &query_hash)).await;
        if matches!(is_valid, Ok(false)) {
            return Err(errors::from_failure(join_codes::wrong_code().into()));
        }
        // A correct code doesn't reset the count of wrong guesses. Otherwise, a user who knows one code could alternate
        // between using it and guessing others.
        guess.refund();
        is_valid?;
        self.propose(caller, Body::JoinByCode(JoinByCode { code_hash })).await
    }
}
