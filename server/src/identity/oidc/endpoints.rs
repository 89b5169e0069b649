//! HTTP requests to an OpenID Connect provider. Nothing is cached, so rotated keys work immediately. A cache isn't
//! needed, because users only sign in every few months.

use std::fs;
use std::path::Path;
use std::time::Duration;

use lectern_base::encoding::decode;
use lectern_tls::{root_cause, web_client};
use reqwest::{Client, RequestBuilder, StatusCode, header};
use serde::Deserialize;
use serde::de::DeserializeOwned;
use url::{Url, form_urlencoded};

use crate::identity::settings::is_secure;
use crate::identity::{OidcSettings, ProviderError, read_ca};

/// The maximum size of a response. A token with hundreds of groups takes a few tens of KiB.
const MAX_RESPONSE_BYTES: usize = 1 << 20;
/// Idle connections are not reused after this time. A request fails if the provider has just closed its connection, and
/// many servers do that after five seconds.
const IDLE_TIMEOUT: Duration = Duration::from_secs(2);
const MAX_REASON_CHARS: usize = 300;

/// The provider's discovery document (OpenID Connect Discovery 1.0, 3).
#[derive(Deserialize)]
pub(super) struct Metadata {
    issuer: String,
    pub(super) authorization_endpoint: String,
    pub(super) token_endpoint: String,
    pub(super) jwks_uri: String,
    pub(super) userinfo_endpoint: Option<String>,
    pub(super) device_authorization_endpoint: Option<String>,
    #[serde(default)]
    token_endpoint_auth_methods_supported: Vec<String>,
}

/// An OAuth error response (RFC 6749, 5.2).
#[derive(Deserialize)]
pub(crate) struct OauthError {
    pub(super) error: String,
    #[serde(default)]
    error_description: String,
}

impl OauthError {
    /// Returns the provider's description of the error, or else its code. The text is one short line, because it is
    /// logged and shown to users. Entra ID appends several lines of trace ids.
    pub(super) fn reason(&self) -> String {
        let line = self.error_description.lines().next().unwrap_or_default().trim();
        let text = if line.is_empty() { &self.error } else { line };
        text.chars().filter(|c| !c.is_control()).take(MAX_REASON_CHARS).collect()
    }

    /// Reports this error as a misconfiguration. Use it for errors that a user can't have caused.
    pub(crate) fn into_provider_error(self, address: &str) -> ProviderError {
        ProviderError::Misconfigured(format!("{address} refuses Lectern: {} ({})", self.error, self.reason()))
    }
}

/// The HTTP client for one provider.
#[derive(Clone, Debug)]
pub(crate) struct Endpoints {
    client: Client,
}

impl Endpoints {
    /// Creates a client for the provider at `address`. It trusts `ca`, or else the system's CAs.
    pub(crate) fn new(address: &str, ca: Option<&Path>) -> Result<Self, ProviderError> {
        let url = parse_secure_url(address)?;
        let ca = if url.scheme() == "https" { read_ca(ca)? } else { None };
        let builder = web_client(&url, ca).map_err(ProviderError::misconfigured)?;
        let client = builder.user_agent("lectern-server").pool_idle_timeout(IDLE_TIMEOUT).build();
        Ok(Self { client: client.map_err(ProviderError::misconfigured)? })
    }

    /// Fetches the provider's discovery document and checks its issuer.
    pub(super) async fn discover(&self, settings: &OidcSettings) -> Result<Metadata, ProviderError> {
        let metadata: Metadata = self.get(&settings.discovery_url(), None).await?;
        if metadata.issuer != settings.issuer {
            let actual_issuer = &metadata.issuer;
            return Err(ProviderError::Misconfigured(format!(
                "the provider calls itself {actual_issuer}; write that as `issuer`"
            )));
        }
        Ok(metadata)
    }

    /// Fetches a JSON document, with an optional bearer token.
    pub(super) async fn get<T: DeserializeOwned>(
        &self,
        address: &str,
        token: Option<&str>,
    ) -> Result<T, ProviderError> {
        let mut request = self.client.get(parse_secure_url(address)?);
        if let Some(token) = token {
            request = request.bearer_auth(token);
        }
        let (status, body) = send(request, address).await?;
        parse(address, status, &body)
    }

    /// Posts a form with Lectern's client credentials (RFC 6749, 2.3.1). The inner error is an OAuth error response.
    pub(super) async fn post<T: DeserializeOwned>(
        &self,
        (settings, metadata): (&OidcSettings, &Metadata),
        address: &str,
        form: &[(&str, &str)],
    ) -> Result<Result<T, OauthError>, ProviderError> {
        let secret = settings.client_secret_file.as_deref().map(read_secret).transpose()?;
        let offers = |method: &str| metadata.token_endpoint_auth_methods_supported.iter().any(|it| it == method);
        // Google offers both methods, but its device endpoint needs `client_id` in the form.
        let needs_form = settings.is_google() || (offers("client_secret_post") && !offers("client_secret_basic"));
        let mut form = form.to_vec();
        let mut request = self.client.post(parse_secure_url(address)?);
        if let Some(secret) = secret.as_ref().filter(|_| !needs_form) {
            // Leave `client_id` out of the form. Okta takes it for a second set of credentials.
            let encoded = |text: &str| form_urlencoded::byte_serialize(text.as_bytes()).collect::<String>();
            request = request.basic_auth(encoded(&settings.client_id), Some(encoded(secret)));
        } else {
            form.push(("client_id", &settings.client_id));
            form.extend(secret.as_deref().map(|secret| ("client_secret", secret)));
        }
        send_oauth(request.form(&form), address).await
    }

    /// Posts a form that already holds the credentials. The inner error is an OAuth error response.
    pub(crate) async fn post_form<T: DeserializeOwned>(
        &self,
        address: &str,
        form: &[(&str, &str)],
    ) -> Result<Result<T, OauthError>, ProviderError> {
        send_oauth(self.client.post(parse_secure_url(address)?).form(form), address).await
    }
}

async fn send_oauth<T: DeserializeOwned>(
    request: RequestBuilder,
    address: &str,
) -> Result<Result<T, OauthError>, ProviderError> {
    let (status, body) = send(request, address).await?;
    match serde_json::from_slice(&body) {
        Ok(error) => Ok(Err(error)),
        Err(_) => parse(address, status, &body).map(Ok),
    }
}

/// Parses a provider URL. It must use HTTPS unless it is a loopback address.
pub(super) fn parse_secure_url(address: &str) -> Result<Url, ProviderError> {
    let url = Url::parse(address).ok().filter(is_secure);
    url.ok_or_else(|| {
        ProviderError::Misconfigured(format!("the provider's address `{address}` does not begin with https://"))
    })
}

/// Reads a secret from its file. This runs for every request, so changing the secret needs no restart.
pub(crate) fn read_secret(path: &Path) -> Result<String, ProviderError> {
    let unusable =
        |problem: &dyn std::fmt::Display| ProviderError::Misconfigured(format!("{}: {problem}", path.display()));
    let bytes = fs::read(path).map_err(|error| unusable(&error))?;
    match decode(&bytes).text.trim() {
        "" => Err(unusable(&"it is empty")),
        secret => Ok(secret.to_owned()),
    }
}

async fn send(request: RequestBuilder, address: &str) -> Result<(StatusCode, Vec<u8>), ProviderError> {
    let unreachable = |problem: String| ProviderError::Unreachable { address: address.to_owned(), problem };
    let transport_error = |error: reqwest::Error| unreachable(root_cause(&error.without_url()).to_string());
    let mut response = request.header(header::ACCEPT, "application/json").send().await.map_err(transport_error)?;
    if response.status().is_server_error() {
        return Err(unreachable(format!("it answers {}", response.status())));
    }
    let mut body = Vec::new();
    while let Some(chunk) = response.chunk().await.map_err(transport_error)? {
        body.extend_from_slice(&chunk);
        if body.len() > MAX_RESPONSE_BYTES {
            return Err(ProviderError::Misconfigured(format!("the answer of {address} is longer than 1 MiB")));
        }
    }
    Ok((response.status(), body))
}

fn parse<T: DeserializeOwned>(address: &str, status: StatusCode, body: &[u8]) -> Result<T, ProviderError> {
    if !status.is_success() {
        return Err(ProviderError::Misconfigured(format!("{address} answers {status}")));
    }
    serde_json::from_slice(body).map_err(|error| {
        ProviderError::Misconfigured(format!("the answer of {address} is not the expected JSON: {error}"))
    })
}
