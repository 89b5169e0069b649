//! The gRPC service for signing in with the institution's OpenID Connect provider.
//!
//! A sign-in takes two calls. The client stores the pending sign-in between those calls, so a sign-in survives a change
//! of leader.

use std::net::{IpAddr, Ipv4Addr};

use crate::identity::{FinishError, FinishOutcome, OpenIdProvider, ProviderError, SealingKey};
use lectern_lms::Reason;
use lectern_proto::v1;
use tokio::sync::OwnedSemaphorePermit;
use tonic::{Code, Request, Response, Status};

use super::claims::{MISCONFIGURED, provider_unavailable};
use super::{auth, passwords};
use crate::cluster_identity::ClusterKeys;
use crate::limits::{ConcurrencyLimit, KeyedQuota, QuotaSlots, network};
use crate::services::Api;
use crate::services::errors::{self, reasons};
use crate::services::metadata::Caller;

const SEALING_CONTEXT: &str = "lectern 2026-12 sign-ins that have begun in a browser";
/// The maximum number of concurrent calls to the provider.
const MAX_CONCURRENT: usize = 256;

/// The gRPC methods.
impl Api {
    pub(in crate::services) async fn begin_single_sign_on(
        &self,
        request: Request<v1::BeginSingleSignOnRequest>,
    ) -> Result<Response<v1::BeginSingleSignOnResponse>, Status> {
        self.at_leader(request, async |caller, request| self.begin_single_sign_on_here(&caller, request).await).await
    }

    pub(in crate::services) async fn finish_single_sign_on(
        &self,
        request: Request<v1::FinishSingleSignOnRequest>,
    ) -> Result<Response<v1::FinishSingleSignOnResponse>, Status> {
        self.at_leader(request, async |caller, request| self.finish_single_sign_on_here(&caller, request).await).await
    }
}

/// The OpenID Connect provider and the limits on calls to it. These limits are separate, so that a slow provider
/// doesn't delay password sign-ins.
pub struct SingleSignOn {
    provider: OpenIdProvider,
    key: SealingKey,
    limit: ConcurrencyLimit,
    by_address: KeyedQuota<IpAddr>,
}

impl SingleSignOn {
    /// Sets up single sign-on. The sealing key is derived from the cluster's keys, so any node can finish a pending
    /// sign-in.
    pub fn new(provider: OpenIdProvider, keys: &ClusterKeys) -> Self {
        Self {
            provider,
            key: SealingKey::new(&keys.derive(SEALING_CONTEXT)),
            limit: ConcurrencyLimit::new("sign-ins", MAX_CONCURRENT, passwords::MAX_QUEUED),
            by_address: KeyedQuota::new("sign-ins from your address", MAX_CONCURRENT / 2),
        }
    }

    /// Returns the issuer, which identifies the provider in account links.
    pub(in crate::services) fn issuer(&self) -> &str {
        &self.provider.settings().issuer
    }

    async fn acquire_permits(&self, caller: &Caller) -> Result<(QuotaSlots<IpAddr>, OwnedSemaphorePermit), Status> {
        let address = caller.address.unwrap_or(IpAddr::V4(Ipv4Addr::UNSPECIFIED));
        let quota_slot = self.by_address.take(&network(address))?;
        Ok((quota_slot, self.limit.enter().await?))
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
        let _permits = sign_on.acquire_permits(caller).await?;
        let (provider, now_ms) = (&sign_on.provider, self.node.cluster_clock_ms());
        let begun = if request.prefer_device_code && provider.settings().device_code {
            provider.begin_with_device_code(&sign_on.key, now_ms).await
        } else {
            let port = u16::try_from(request.redirect_port).ok().filter(|port| *port > 0);
            let invalid_port = || errors::refused(Reason::InvalidArgument, "redirect_port must be from 1 to 65535");
            provider.begin_in_browser(port.ok_or_else(invalid_port)?, &sign_on.key, now_ms).await
        };
        let begun = begun.map_err(|problem| provider_unavailable(&problem))?;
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
        let label = auth::device_label(&request.device_label)?;
        let sign_on = self.single_sign_on()?;
        let _permits = sign_on.acquire_permits(caller).await?;
        let (provider, now_ms) = (&sign_on.provider, self.node.cluster_clock_ms());
        let finished = provider.finish(&request.pending, &request.redirected_to, &sign_on.key, now_ms).await;
        match finished.map_err(|error| to_status(&error))? {
            FinishOutcome::Waiting { slow_down } => Ok(v1::FinishSingleSignOnResponse { signed_in: None, slow_down }),
            FinishOutcome::SignedIn(claims) => {
                // A subject is only unique within one issuer, so pass the issuer too.
                let settings = provider.settings();
                let signed_in =
                    self.sign_in_with_claims(caller, &settings.issuer, claims, settings.unknown_people, label).await?;
                Ok(v1::FinishSingleSignOnResponse { signed_in: Some(signed_in), slow_down: false })
            }
        }
    }
}

fn to_status(error: &FinishError) -> Status {
    let ended = |message: String| errors::status(Code::FailedPrecondition, reasons::SIGN_IN_ENDED, message);
    match error {
        FinishError::MissingCode | FinishError::OtherSignIn => {
            errors::refused(Reason::InvalidArgument, error.to_string())
        }
        FinishError::Expired => ended(error.to_string()),
        FinishError::Declined(reason) | FinishError::Refused(reason) => {
            tracing::info!(?reason, "the provider refused a sign-in");
            ended(error.to_string())
        }
        FinishError::ClientRejected(problem) => {
            tracing::warn!(problem, "the provider rejects Lectern's registration");
            ended(MISCONFIGURED.into())
        }
        FinishError::Provider(ProviderError::NotAccepted(why)) => {
            tracing::info!(reason = ?why, "a sign-in with a foreign account was refused");
            ended(format!("{why}; sign in with your own account"))
        }
        FinishError::Provider(problem) => provider_unavailable(problem),
    }
}
