//! Signs in users who were authenticated by an identity provider. The users' claims are written to the log, but the
//! provider's secrets are not.

use crate::identity::{Claims, GroupList, ProviderError, UnknownPeople};
use lectern_proto::internal::v1::{SignInWithClaims, command::Body};
use lectern_proto::v1::SignInResponse;
use tonic::{Code, Status};

use super::auth::{SIGN_IN_LIFETIME_MS, new_token};
use crate::services::Api;
use crate::services::errors::{self, reasons};
use crate::services::metadata::Caller;

/// The message that users see if a setting is wrong, in Lectern or at the provider.
pub(super) const MISCONFIGURED: &str = "your institution's sign-in is not set up correctly; tell your administrator, who finds the reason in the server's log";

impl Api {
    /// Issues a token to the user that the claims describe. The state machine finds or creates the account, or refuses
    /// the sign-in.
    pub(super) async fn sign_in_with_claims(
        &self,
        caller: &Caller,
        provider: &str,
        claims: Claims,
        unknown_people: UnknownPeople,
        token_name: String,
    ) -> Result<SignInResponse, Status> {
        let secret = new_token()?;
        let Claims { subject, sis_user_id, username, name, email, groups, group_list } = claims;
        if group_list == GroupList::TooLong {
            tracing::warn!(username, "the provider omitted the user's groups; send app roles or fewer groups");
        }
        let groups_unknown = group_list == GroupList::TooLong;
        // A delegation token names the user's token too, but its holder is a tutor.
        let can_prove = caller.delegation_token.is_none();
        let body = Body::SignInWithClaims(SignInWithClaims {
            provider: provider.into(),
            subject,
            sis_user_id,
            username,
            name,
            email,
            groups,
            groups_unknown,
            current_token_id: if can_prove { caller.token_id.clone() } else { Vec::new() },
            create_unknown: unknown_people == UnknownPeople::Create,
            new_token_id: secret.id,
            token_name,
            token_lifetime_ms: SIGN_IN_LIFETIME_MS,
        });
        let response: SignInResponse = self.propose(caller, body).await?;
        Ok(SignInResponse { token: secret.text, ..response })
    }
}

/// Returns the error that users see when the identity provider can't be used. Logs the cause for operators.
pub(super) fn provider_unavailable(problem: &ProviderError) -> Status {
    tracing::warn!(%problem, "a sign-in with the institution's accounts failed");
    let message = match problem {
        ProviderError::Misconfigured(_) => MISCONFIGURED,
        _ => {
            "your institution's sign-in does not answer; try again in a few minutes, or ask your administrator for a \
             one-time code"
        }
    };
    errors::status(Code::FailedPrecondition, reasons::PROVIDER_UNREACHABLE, message)
}
