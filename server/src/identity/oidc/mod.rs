//! Browser sign-in with an OpenID Connect provider.
//!
//! Sign-in takes two steps. [`OpenIdProvider::begin_in_browser`] or [`OpenIdProvider::begin_with_device_code`] returns
//! a URL for the user to open, and [`OpenIdProvider::finish`] asks the provider who signed in. The node acts as the
//! OAuth client, so Lectern's programs never see the provider's tokens.
//!
//! The five calls are made with reqwest, and tokens are verified with ring. `openidconnect` and `jsonwebtoken` would
//! each add a second implementation of three elliptic curves, and the providers' quirks would still need our code.

mod claims;
pub(crate) mod endpoints;
pub mod id_token;
mod pending;
pub mod redirect;

use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use ring::digest::{SHA256, digest};
use serde::Deserialize;
use serde_json::{Map, Value};

use crate::identity::{Claims, OidcSettings, ProviderError};
use endpoints::{Endpoints, Metadata};
use id_token::Expected;
pub use pending::SealingKey;
use pending::{Grant, Pending, random_text};

/// How long a user has to sign in with the browser. Allows time to enter a second factor or to reset a forgotten
/// password.
const BROWSER_TIMEOUT_SECONDS: u32 = 15 * 60;
/// The polling interval for a device code, if the provider doesn't specify one (RFC 8628, 3.2).
const DEFAULT_POLL_SECONDS: u32 = 5;
const DEVICE_GRANT: &str = "urn:ietf:params:oauth:grant-type:device_code";

/// A client for an OpenID Connect provider.
#[derive(Clone, Debug)]
pub struct OpenIdProvider {
    settings: OidcSettings,
    endpoints: Endpoints,
}

/// The result of starting a sign-in. See `BeginSingleSignOnResponse` in the API for the fields.
#[derive(Clone, Default)]
#[expect(missing_docs, reason = "the fields are documented in the gRPC contract")]
pub struct StartedSignIn {
    pub url: String,
    pub pending: Vec<u8>,
    pub expires_in_seconds: u32,
    pub redirect_uri: String,
    pub state: String,
    pub user_code: String,
    pub interval_seconds: u32,
}

/// The result of trying to finish a sign-in.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum FinishOutcome {
    /// The provider authenticated the user.
    SignedIn(Claims),
    /// The user hasn't confirmed the device code yet.
    Waiting {
        /// True if the provider asks for a longer polling interval.
        slow_down: bool,
    },
}

/// The reason why a sign-in couldn't be finished.
#[derive(Clone, Debug, thiserror::Error, PartialEq, Eq)]
pub enum FinishError {
    /// The pasted text is neither a redirect URL nor a code. The user can try again.
    #[error("this is not the address of the last page; sign in, then copy the address that contains code=")]
    MissingCode,
    /// The pasted URL belongs to a different sign-in. The current sign-in can still be finished.
    #[error("this address belongs to another attempt; open the newest link")]
    OtherSignIn,
    /// The sign-in has expired, or its code was already used.
    #[error("this sign-in has expired or was used; sign in again")]
    Expired,
    /// The user or the provider declined the sign-in, with the given message.
    #[error("the sign-in was declined: {0}")]
    Declined(String),
    /// The provider refused the code, for the given reason. The code may have been used, or a policy may block the user.
    #[error("the provider refused this sign-in ({0}); sign in again, or show this to your administrator")]
    Refused(String),
    /// The provider rejects Lectern's registration or secret, so polling again is useless.
    #[error("{0}")]
    ClientRejected(String),
    /// The provider failed or rejected the user.
    #[error(transparent)]
    Provider(#[from] ProviderError),
}

/// The response from the device authorization endpoint (RFC 8628, 3.2).
#[derive(Deserialize)]
struct DeviceAuthorization {
    device_code: String,
    user_code: String,
    /// Google calls this `verification_url`, as a draft of the RFC did.
    #[serde(alias = "verification_url")]
    verification_uri: String,
    expires_in: u32,
    interval: Option<u32>,
}

/// The response from the token endpoint (OpenID Connect Core 1.0, 3.1.3.3).
#[derive(Deserialize)]
struct Tokens {
    id_token: String,
    access_token: Option<String>,
}

impl OpenIdProvider {
    /// Creates a client from validated settings. Fails if the CA certificates or the client secret can't be read.
    pub fn new(settings: OidcSettings) -> Result<Self, ProviderError> {
        settings.client_secret_file.as_deref().map(endpoints::read_secret).transpose()?;
        Ok(Self { endpoints: Endpoints::new(&settings.issuer, settings.ca.as_deref())?, settings })
    }

    /// Returns the settings.
    pub fn settings(&self) -> &OidcSettings {
        &self.settings
    }

    /// Starts a sign-in that ends with a redirect to `port` on the user's machine.
    pub async fn begin_in_browser(
        &self,
        port: u16,
        key: &SealingKey,
        now_ms: i64,
    ) -> Result<StartedSignIn, ProviderError> {
        let metadata = self.with_timeout(self.endpoints.discover(&self.settings)).await?;
        let (state, nonce, verifier) = (random_text::<16>(), random_text::<16>(), random_text::<32>());
        let redirect_uri = self.settings.redirect_uri_for(port);
        let mut url = endpoints::parse_secure_url(&metadata.authorization_endpoint)?;
        url.query_pairs_mut().extend_pairs([
            ("response_type", "code"),
            ("client_id", &self.settings.client_id),
            ("redirect_uri", &redirect_uri),
            ("scope", &self.settings.scopes.join(" ")),
            ("state", &state),
            ("nonce", &nonce),
            ("code_challenge", &code_challenge(&verifier)),
            ("code_challenge_method", "S256"),
        ]);
        url.query_pairs_mut().extend_pairs(self.settings.prompt().map(|prompt| ("prompt", prompt)));
        let grant = Grant::Code { redirect_uri: redirect_uri.clone(), state: state.clone(), nonce, verifier };
        Ok(StartedSignIn {
            url: url.into(),
            redirect_uri,
            state,
            ..self.seal(grant, BROWSER_TIMEOUT_SECONDS, key, now_ms)
        })
    }

    /// Starts a sign-in that the user confirms by typing a code on any device.
    pub async fn begin_with_device_code(&self, key: &SealingKey, now_ms: i64) -> Result<StartedSignIn, ProviderError> {
        let request = async {
            let metadata = self.endpoints.discover(&self.settings).await?;
            let missing =
                || ProviderError::Misconfigured("the provider has no device codes; set device_code = false".into());
            let address = metadata.device_authorization_endpoint.as_deref().ok_or_else(missing)?;
            self.request_device_code(&metadata, address).await
        };
        let (device, verifier) = self.with_timeout(request).await?;
        Ok(StartedSignIn {
            url: endpoints::parse_secure_url(&device.verification_uri)?.into(),
            user_code: device.user_code,
            interval_seconds: device.interval.unwrap_or(DEFAULT_POLL_SECONDS).max(1),
            ..self.seal(Grant::Device { device_code: device.device_code, verifier }, device.expires_in, key, now_ms)
        })
    }

    /// Requests a device code, and returns it with the PKCE verifier if one was used.
    ///
    /// PKCE isn't part of RFC 8628, so it is only used if the provider asks for it. Keycloak asks for it if the
    /// client's registration enforces PKCE.
    async fn request_device_code(
        &self,
        metadata: &Metadata,
        address: &str,
    ) -> Result<(DeviceAuthorization, Option<String>), ProviderError> {
        let scope = self.settings.scopes.join(" ");
        let client = (&self.settings, metadata);
        match self.endpoints.post(client, address, &[("scope", &scope)]).await? {
            Ok(device) => return Ok((device, None)),
            Err(error) if error.reason().contains("code_challenge") => {}
            Err(error) => return Err(error.into_provider_error(address)),
        }
        let verifier = random_text::<32>();
        let challenge = code_challenge(&verifier);
        let form = [("scope", &*scope), ("code_challenge", &*challenge), ("code_challenge_method", "S256")];
        let response = self.endpoints.post(client, address, &form).await?;
        Ok((response.map_err(|error| error.into_provider_error(address))?, Some(verifier)))
    }

    fn seal(&self, grant: Grant, expires_in_seconds: u32, key: &SealingKey, now_ms: i64) -> StartedSignIn {
        let pending = Pending { expires_at_ms: now_ms + i64::from(expires_in_seconds) * 1000, grant };
        StartedSignIn {
            pending: key.seal(&pending, &self.settings.issuer),
            expires_in_seconds,
            ..StartedSignIn::default()
        }
    }

    /// Finishes a sign-in by asking the provider who signed in. `redirected_to` is the URL that the browser was
    /// redirected to, and is ignored for a device code.
    pub async fn finish(
        &self,
        pending: &[u8],
        redirected_to: &str,
        key: &SealingKey,
        now_ms: i64,
    ) -> Result<FinishOutcome, FinishError> {
        let issuer = &self.settings.issuer;
        let pending = key.open(pending, issuer).filter(|pending| now_ms < pending.expires_at_ms);
        let grant = pending.ok_or(FinishError::Expired)?.grant;
        let code;
        let (form, nonce) = match &grant {
            Grant::Code { redirect_uri, state, nonce, verifier } => {
                code = redirect::extract_code(redirected_to, state, issuer)?;
                let form = vec![
                    ("grant_type", "authorization_code"),
                    ("code", &*code),
                    ("redirect_uri", &**redirect_uri),
                    ("code_verifier", &**verifier),
                ];
                (form, Some(&**nonce))
            }
            Grant::Device { device_code, verifier } => {
                let mut form = vec![("grant_type", DEVICE_GRANT), ("device_code", &**device_code)];
                form.extend(verifier.as_deref().map(|verifier| ("code_verifier", verifier)));
                (form, None)
            }
        };
        let expected = Expected { issuer, client_id: &self.settings.client_id, nonce, now_ms };
        self.with_timeout(self.redeem(&form, &expected)).await
    }

    async fn redeem(&self, form: &[(&str, &str)], expected: &Expected<'_>) -> Result<FinishOutcome, FinishError> {
        let metadata = self.endpoints.discover(&self.settings).await?;
        let address = &metadata.token_endpoint;
        let error = match self.endpoints.post((&self.settings, &metadata), address, form).await? {
            Ok(tokens) => {
                return Ok(FinishOutcome::SignedIn(self.verified_claims(&tokens, &metadata, expected).await?));
            }
            Err(error) => error,
        };
        match &*error.error {
            "authorization_pending" => Ok(FinishOutcome::Waiting { slow_down: false }),
            "slow_down" => Ok(FinishOutcome::Waiting { slow_down: true }),
            "expired_token" | "code_expired" => Err(FinishError::Expired),
            "invalid_grant" | "interaction_required" => Err(FinishError::Refused(error.reason())),
            "invalid_client" | "unauthorized_client" | "unsupported_grant_type" | "invalid_scope" => {
                Err(FinishError::ClientRejected(error.into_provider_error(address).to_string()))
            }
            // Entra ID sends `authorization_declined` instead of `access_denied`.
            "access_denied" | "authorization_declined" => Err(FinishError::Declined(error.reason())),
            _ => Err(error.into_provider_error(address).into()),
        }
    }

    async fn verified_claims(
        &self,
        tokens: &Tokens,
        metadata: &Metadata,
        expected: &Expected<'_>,
    ) -> Result<Claims, ProviderError> {
        let keys = self.endpoints.get(&metadata.jwks_uri, None).await?;
        let mut claims = id_token::verify(&tokens.id_token, &keys, expected).map_err(|problem| {
            ProviderError::Misconfigured(format!("the provider's ID token is refused: {problem}"))
        })?;
        if self.settings.userinfo
            && claims::lacks_any(&claims, &self.settings)
            && let (Some(address), Some(token)) = (&metadata.userinfo_endpoint, &tokens.access_token)
        {
            // Fail the sign-in if the userinfo request fails, since the response may hold the user's SIS id. Without
            // that id, the user could be matched to someone else's account with the same username.
            let mut userinfo: Map<String, Value> = self.endpoints.get(address, Some(token)).await?;
            if userinfo.get("sub") != claims.get("sub") {
                return Err(ProviderError::Misconfigured(format!(
                    "{address} describes another person than the ID token"
                )));
            }
            userinfo.append(&mut claims);
            claims = userinfo;
        }
        claims::read(&claims, &self.settings)
    }

    async fn with_timeout<T, E: From<ProviderError>>(
        &self,
        future: impl Future<Output = Result<T, E>>,
    ) -> Result<T, E> {
        tokio::time::timeout(self.settings.timeout(), future).await.unwrap_or_else(|_| {
            let problem = format!("no answer within {} s", self.settings.timeout_seconds);
            Err(ProviderError::Unreachable { address: self.settings.issuer.clone(), problem }.into())
        })
    }
}

/// Returns the S256 challenge for a PKCE verifier (RFC 7636, 4.2).
fn code_challenge(verifier: &str) -> String {
    URL_SAFE_NO_PAD.encode(digest(&SHA256, verifier.as_bytes()))
}
