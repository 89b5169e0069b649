//! Signing in at the institution's OpenID Connect provider. The program carries a sign-in between its two calls, so a
//! new leader finishes what the old one began.

use std::net::{IpAddr, Ipv4Addr};

use lectern_identity::{Finished, OpenIdProvider, Problem, SealingKey, Unfinished};
use lectern_lms::Reason;
use lectern_proto::v1;
use tokio::sync::OwnedSemaphorePermit;
use tonic::{Code, Request, Response, Status};

use super::claims::provider_is_down;
use super::errors::{self, reasons};
use super::metadata::Caller;
use super::{Api, auth, passwords, service};
use crate::cluster_identity::ClusterKeys;
use crate::limits::{ConcurrencyLimit, KeyedQuota, QuotaSlots, network};

const SEALING_CONTEXT: &str = "lectern 2026-12 sign-ins that have begun in a browser";
/// Calls that wait for the provider at once.
const AT_ONCE: usize = 256;

service! {
    SingleSignOnService {
        async fn begin_single_sign_on(
            &self,
            request: Request<v1::BeginSingleSignOnRequest>,
        ) -> Result<Response<v1::BeginSingleSignOnResponse>, Status> {
            self.at_leader(request, async |caller, request| self.begin_single_sign_on_here(&caller, request).await).await
        }
        async fn finish_single_sign_on(
            &self,
            request: Request<v1::FinishSingleSignOnRequest>,
        ) -> Result<Response<v1::FinishSingleSignOnResponse>, Status> {
            self.at_leader(request, async |caller, request| self.finish_single_sign_on_here(&caller, request).await).await
        }
    }
}

/// The provider, and the limits on calls to it. They are its own, so that a slow provider delays no password.
pub struct SingleSignOn {
    provider: OpenIdProvider,
    key: SealingKey,
    limit: ConcurrencyLimit,
    by_address: KeyedQuota<IpAddr>,
}

impl SingleSignOn {
    /// Prepares sign-ins that every node of the cluster can finish.
    pub fn new(provider: OpenIdProvider, keys: &ClusterKeys) -> Self {
        Self {
            provider,
            key: SealingKey::new(&keys.derive(SEALING_CONTEXT)),
            limit: ConcurrencyLimit::new("sign-ins", AT_ONCE, passwords::QUEUE),
            by_address: KeyedQuota::new("sign-ins from your address", AT_ONCE / 2),
        }
    }

    /// Returns the provider's name in links.
    pub(super) fn issuer(&self) -> &str {
        &self.provider.settings().issuer
    }

    async fn enter(&self, caller: &Caller) -> Result<(QuotaSlots<IpAddr>, OwnedSemaphorePermit), Status> {
        let address = caller.address.unwrap_or(IpAddr::V4(Ipv4Addr::UNSPECIFIED));
        let share = self.by_address.take(&network(address))?;
        Ok((share, self.limit.enter().await?))
    }
}

impl Api {
    fn single_sign_on(&self) -> Result<&SingleSignOn, Status> {
        let message = "this server has no sign-in with a browser; use your username and password";
        self.single_sign_on.as_ref().ok_or_else(|| errors::refused(Reason::WrongState, message))
    }

    async fn begin_single_sign_on_here(
        &self,
        caller: &Caller,
        request: v1::BeginSingleSignOnRequest,
    ) -> Result<v1::BeginSingleSignOnResponse, Status> {
        let sign_on = self.single_sign_on()?;
        let _place = sign_on.enter(caller).await?;
        let (provider, now_ms) = (&sign_on.provider, self.node.cluster_clock_ms());
        let begun = if request.prefer_device_code && provider.settings().device_code {
            provider.begin_with_device_code(&sign_on.key, now_ms).await
        } else {
            let port = u16::try_from(request.redirect_port).ok().filter(|port| *port > 0);
            let wrong = || errors::refused(Reason::InvalidArgument, "redirect_port must be from 1 to 65535");
            provider.begin_in_browser(port.ok_or_else(wrong)?, &sign_on.key, now_ms).await
        };
        let begun = begun.map_err(|problem| provider_is_down(&problem))?;
        Ok(v1::BeginSingleSignOnResponse {
            url: begun.url,
            provider_name: provider.settings().name.clone(),
            pending: begun.pending,
            expires_in_seconds: begun.expires_in_seconds,
            redirect_uri: begun.redirect_uri,
            state: begun.state,
            user_code: begun.user_code,
            interval_seconds: begun.interval_seconds,
        })
    }

    async fn finish_single_sign_on_here(
        &self,
        caller: &Caller,
        request: v1::FinishSingleSignOnRequest,
    ) -> Result<v1::FinishSingleSignOnResponse, Status> {
        let label = auth::label(&request.device_label)?;
        let sign_on = self.single_sign_on()?;
        let _place = sign_on.enter(caller).await?;
        let (provider, now_ms) = (&sign_on.provider, self.node.cluster_clock_ms());
        let finished = provider.finish(&request.pending, &request.redirected_to, &sign_on.key, now_ms).await;
        match finished.map_err(|unfinished| refusal(&unfinished))? {
            Finished::Waiting { slow_down } => Ok(v1::FinishSingleSignOnResponse { signed_in: None, slow_down }),
            Finished::SignedIn(claims) => {
                // A subject is unique only with its issuer.
                let settings = provider.settings();
                let signed_in =
                    self.sign_in_with_claims(caller, &settings.issuer, claims, settings.unknown_people, label).await?;
                Ok(v1::FinishSingleSignOnResponse { signed_in: Some(signed_in), slow_down: false })
            }
        }
    }
}

fn refusal(unfinished: &Unfinished) -> Status {
    let ended = |message: String| errors::status(Code::FailedPrecondition, reasons::SIGN_IN_ENDED, message);
    match unfinished {
        Unfinished::NoAnswer | Unfinished::OtherSignIn => {
            errors::refused(Reason::InvalidArgument, unfinished.to_string())
        }
        Unfinished::Expired | Unfinished::Declined(_) => ended(unfinished.to_string()),
        Unfinished::Provider(Problem::NotAccepted(why)) => ended(format!("{why}; sign in with your own account")),
        Unfinished::Provider(problem) => provider_is_down(problem),
    }
}
