//! The account service: user accounts and their one-time codes.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::PoisonError;

use lectern_lms::{Reason, codes, roster};
use lectern_proto::internal::v1::{SetAdminCode, SetCodes, UserCode, command::Body};
use lectern_proto::v1;
use tonic::{Request, Response, Status};

use super::secrets;
use crate::services::cluster::operator::Operator;
use crate::services::metadata::Caller;
use crate::services::{Api, check, errors};

/// How long a one-time code is valid.
const CODE_LIFETIME_MS: i64 = 14 * 24 * 60 * 60 * 1000;
/// The maximum number of codes issued in one call.
const MAX_CODES: usize = 5_000;

/// The gRPC methods.
impl Api {
    pub(in crate::services) async fn create_user(
        &self,
        request: Request<v1::CreateUserRequest>,
    ) -> Result<Response<v1::CreateUserResponse>, Status> {
        check::time_zone(&request.get_ref().time_zone)?;
        self.write(request, Body::CreateUser).await
    }

    pub(in crate::services) async fn update_user(
        &self,
        request: Request<v1::UpdateUserRequest>,
    ) -> Result<Response<v1::UpdateUserResponse>, Status> {
        check::time_zone(request.get_ref().time_zone.as_deref().unwrap_or_default())?;
        self.write(request, Body::UpdateUser).await
    }

    pub(in crate::services) async fn import_users(
        &self,
        request: Request<v1::ImportUsersRequest>,
    ) -> Result<Response<v1::ImportUsersResponse>, Status> {
        check::no_passwords(&request.get_ref().csv)?;
        if request.get_ref().preview {
            return self.read(request, roster::preview_users).await;
        }
        self.write(request, Body::ImportUsers).await
    }

    pub(in crate::services) async fn link_account(
        &self,
        mut request: Request<v1::LinkAccountRequest>,
    ) -> Result<Response<v1::LinkAccountResponse>, Status> {
        self.providers().require(&mut request.get_mut().provider)?;
        self.write(request, Body::LinkAccount).await
    }

    pub(in crate::services) async fn unlink_account(
        &self,
        mut request: Request<v1::UnlinkAccountRequest>,
    ) -> Result<Response<v1::UnlinkAccountResponse>, Status> {
        self.providers().expand(&mut request.get_mut().provider);
        self.write(request, Body::UnlinkAccount).await
    }

    pub(in crate::services) async fn link_provider(
        &self,
        mut request: Request<v1::LinkProviderRequest>,
    ) -> Result<Response<v1::LinkProviderResponse>, Status> {
        self.providers().require(&mut request.get_mut().provider)?;
        self.providers().expand(&mut request.get_mut().from_provider);
        self.write(request, Body::LinkProvider).await
    }

    pub(in crate::services) async fn unlink_provider(
        &self,
        mut request: Request<v1::UnlinkProviderRequest>,
    ) -> Result<Response<v1::UnlinkProviderResponse>, Status> {
        self.providers().expand(&mut request.get_mut().provider);
        self.write(request, Body::UnlinkProvider).await
    }

    pub(in crate::services) async fn issue_codes(
        &self,
        request: Request<v1::IssueCodesRequest>,
    ) -> Result<Response<v1::IssueCodesResponse>, Status> {
        self.at_leader(request, async |caller, request| self.issue_codes_on_leader(&caller, request).await).await
    }

    pub(in crate::services) async fn issue_admin_code(
        &self,
        request: Request<v1::IssueAdminCodeRequest>,
    ) -> Result<Response<v1::IssueAdminCodeResponse>, Status> {
        self.for_operator(request, async |operator, request| self.issue_admin_code_on_leader(&operator, request).await)
            .await
    }
}

impl Api {
    async fn issue_codes_on_leader(
        &self,
        caller: &Caller,
        request: v1::IssueCodesRequest,
    ) -> Result<v1::IssueCodesResponse, Status> {
        let (course, only_missing) = (request.course.clone(), request.users.is_empty() && !request.renew);
        let (user_ids, others) = self.query(caller, move |view| codes::people_for_codes(view, &request)).await?;
        let user_ids: BTreeSet<String> = user_ids.into_iter().collect();
        if user_ids.len() > MAX_CODES {
            let message = format!(
                "{} people need codes, but at most {MAX_CODES} can be created at once; name some of them",
                user_ids.len()
            );
            return Err(errors::refused(Reason::TooMany, message));
        }
        let mut texts = BTreeMap::new();
        let mut codes = Vec::with_capacity(user_ids.len());
        for user_id in user_ids {
            let code = secrets::new_code().map_err(|error| errors::internal(&error.to_string()))?;
            codes.push(UserCode { user_id: user_id.clone(), code_hash: code.id });
            texts.insert(user_id, code.text);
        }
        let body = Body::SetCodes(SetCodes { codes, course, lifetime_ms: CODE_LIFETIME_MS, only_missing });
        let mut response: v1::IssueCodesResponse = self.propose(caller, body).await?;
        for issued in &mut response.codes {
            let user_id = issued.person.as_ref().map_or("", |person| &person.user_id);
            issued.code = texts.remove(user_id).unwrap_or_default();
        }
        Ok(v1::IssueCodesResponse { kept: others.kept + response.kept, codes: response.codes, ..others })
    }

    async fn issue_admin_code_on_leader(
        &self,
        operator: &Operator,
        request: v1::IssueAdminCodeRequest,
    ) -> Result<v1::IssueAdminCodeResponse, Status> {
        let code = secrets::new_code().map_err(|error| errors::internal(&error.to_string()))?;
        let body = Body::SetAdminCode(SetAdminCode {
            operator: operator.name.clone(),
            request: Some(request),
            code_hash: code.id,
            lifetime_ms: CODE_LIFETIME_MS,
        });
        let anonymous = Caller::with_token(Vec::new());
        let response: v1::IssueAdminCodeResponse = self.propose(&anonymous, body).await?;
        let issued = response.code.unwrap_or_default();
        let username = issued.person.as_ref().map_or("", |person| &person.username);
        // An administrator who forgot their password has probably been throttled after wrong guesses, so reset the
        // account's guess count.
        self.login_throttle.lock().unwrap_or_else(PoisonError::into_inner).forget(username);
        tracing::info!(operator = operator.name, username, "an operator created a one-time code for an administrator");
        Ok(v1::IssueAdminCodeResponse { code: Some(v1::IssuedCode { code: code.text, ..issued }) })
    }
}
