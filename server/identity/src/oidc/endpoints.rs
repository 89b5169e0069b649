//! HTTP requests to an OpenID Connect provider. Nothing is cached, so rotated keys work immediately. A cache isn't
//! needed, because users only sign in every few months.

use std::error::Error;
use std::fs;

use reqwest::{Client, RequestBuilder, StatusCode, header, redirect};
use serde::Deserialize;
use serde::de::DeserializeOwned;
use url::{Url, form_urlencoded};

use crate::settings::{is_loopback, is_secure};
use crate::{OidcSettings, ProviderError, trust};

/// The maximum size of a response. A token with hundreds of groups takes a few tens of KiB.
const MAX_RESPONSE_BYTES: usize = 1 << 20;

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
pub(super) struct OauthError {
    pub(super) error: String,
    #[serde(default)]
    error_description: String,
}

impl OauthError {
    /// Reports this error as a misconfiguration. Use it for errors that a user can't have caused.
    pub(super) fn into_provider_error(self, address: &str) -> ProviderError {
        ProviderError::Misconfigured(format!("{address} refuses Lectern: {} {}", self.error, self.error_description))
    }
}

/// The HTTP client for one provider.
#[derive(Clone, Debug)]
pub(super) struct Endpoints {
    client: Client,
}

impl Endpoints {
    pub(super) fn new(settings: &OidcSettings) -> Result<Self, ProviderError> {
        let issuer = parse_secure_url(&settings.issuer)?;
        let mut client = Client::builder().redirect(redirect::Policy::none()).user_agent("lectern-server");
        if issuer.scheme() == "https" {
            let tls = trust::client_config(settings.ca.as_deref()).map_err(ProviderError::Misconfigured)?;
            client = client.use_preconfigured_tls(rustls::ClientConfig::clone(&tls));
        }
        if is_loopback(&issuer) {
            client = client.no_proxy();
        }
        client_secret(settings)?;
        Ok(Self { client: client.build().map_err(|error| ProviderError::Misconfigured(format_error_chain(&error)))? })
    }

    /// Fetches the provider's discovery document and checks its issuer.
    pub(super) async fn discover(&self, issuer: &str) -> Result<Metadata, ProviderError> {
        let address = format!("{}/.well-known/openid-configuration", issuer.trim_end_matches('/'));
        let metadata: Metadata = self.get(&address, None).await?;
        if metadata.issuer != issuer {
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
        let secret = client_secret(settings)?;
        let mut request = self.client.post(parse_secure_url(address)?);
        let mut form = [form, &[("client_id", &*settings.client_id)]].concat();
        let offers = |method: &str| metadata.token_endpoint_auth_methods_supported.iter().any(|it| it == method);
        match &secret {
            Some(secret) if offers("client_secret_post") && !offers("client_secret_basic") => {
                form.push(("client_secret", secret));
            }
            Some(secret) => {
                let encoded = |text: &str| form_urlencoded::byte_serialize(text.as_bytes()).collect::<String>();
                request = request.basic_auth(encoded(&settings.client_id), Some(encoded(secret)));
            }
            None => {}
        }
        let (status, body) = send(request.form(&form), address).await?;
        match serde_json::from_slice(&body) {
            Ok(error) => Ok(Err(error)),
            Err(_) => parse(address, status, &body).map(Ok),
        }
    }
}

/// Parses a provider URL. It must use HTTPS unless it is a loopback address.
pub(super) fn parse_secure_url(address: &str) -> Result<Url, ProviderError> {
    let url = Url::parse(address).ok().filter(is_secure);
    url.ok_or_else(|| {
        ProviderError::Misconfigured(format!("the provider's address `{address}` does not begin with https://"))
    })
}

/// Reads the client secret from its file. This runs for every request, so changing the secret needs no restart.
fn client_secret(settings: &OidcSettings) -> Result<Option<String>, ProviderError> {
    let Some(path) = &settings.client_secret_file else { return Ok(None) };
    let unusable =
        |problem: &dyn std::fmt::Display| ProviderError::Misconfigured(format!("{}: {problem}", path.display()));
    let text = fs::read_to_string(path).map_err(|error| unusable(&error))?;
    match text.trim_start_matches('\u{feff}').trim() {
        "" => Err(unusable(&"it is empty")),
        secret => Ok(Some(secret.to_owned())),
    }
}

async fn send(request: RequestBuilder, address: &str) -> Result<(StatusCode, Vec<u8>), ProviderError> {
    let unreachable = |problem: String| ProviderError::Unreachable { address: address.to_owned(), problem };
    let transport_error = |error: reqwest::Error| unreachable(format_error_chain(&error.without_url()));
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

/// Formats an error with all of its sources. The innermost source has the useful detail, such as a refused connection
/// or a bad certificate.
fn format_error_chain(error: &(dyn Error + 'static)) -> String {
    let causes = std::iter::successors(Some(error), |&error| error.source());
    causes.map(ToString::to_string).collect::<Vec<_>>().join(": ")
}
