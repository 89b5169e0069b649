//! Obtains the OAuth access tokens that the server needs to send mail through Microsoft 365 or Gmail (XOAUTH2).

use std::path::PathBuf;
use std::time::{Duration, Instant};

use serde::Deserialize;

use crate::identity::ProviderError;
use crate::identity::oidc::endpoints::{Endpoints, read_secret};

/// A cached token is replaced this long before it expires.
const EXPIRY_MARGIN: Duration = Duration::from_mins(5);
/// The longest time that a token is cached, whatever its lifetime.
const MAX_CACHE_TIME: Duration = Duration::from_hours(1);

/// The `[mail.oauth]` section of `server.toml`.
#[derive(Clone, Debug, Deserialize, PartialEq, Eq)]
#[serde(deny_unknown_fields)]
pub struct AccessTokenSettings {
    /// The provider's token endpoint.
    pub token_url: String,
    /// The client id that the provider assigned to Lectern.
    pub client_id: String,
    /// The file that holds the client secret.
    pub client_secret_file: PathBuf,
    /// The scope to request.
    pub scope: Option<String>,
    /// The file that holds a refresh token (RFC 6749, 6). Without one, the client credentials grant is used (4.4).
    pub refresh_token_file: Option<PathBuf>,
}

/// A successful response of the token endpoint (RFC 6749, 5.1).
#[derive(Deserialize)]
struct TokenResponse {
    access_token: String,
    /// The token's lifetime in seconds. Entra ID's older endpoint sends a string instead of a number. In that case, the
    /// token isn't cached.
    #[serde(default)]
    expires_in: serde_json::Value,
}

/// Fetches access tokens, and caches the latest one.
pub struct AccessTokenSource {
    settings: AccessTokenSettings,
    cached: Option<(String, Instant)>,
}

impl AccessTokenSource {
    /// Creates a source without contacting the provider.
    pub fn new(settings: AccessTokenSettings) -> Self {
        Self { settings, cached: None }
    }

    /// Returns a valid access token. The caller must apply a timeout.
    pub async fn token(&mut self) -> Result<String, ProviderError> {
        if let Some((token, _)) = self.cached.as_ref().filter(|(_, until)| Instant::now() < *until) {
            return Ok(token.clone());
        }
        let response = self.fetch().await?;
        let lifetime = Duration::from_secs(response.expires_in.as_u64().unwrap_or(0))
            .saturating_sub(EXPIRY_MARGIN)
            .min(MAX_CACHE_TIME);
        self.cached = Some((response.access_token.clone(), Instant::now() + lifetime));
        Ok(response.access_token)
    }

    /// Discards the cached token. Call this if a server rejects it.
    pub fn invalidate(&mut self) {
        self.cached = None;
    }

    async fn fetch(&self) -> Result<TokenResponse, ProviderError> {
        let AccessTokenSettings { token_url, client_id, client_secret_file, scope, refresh_token_file } =
            &self.settings;
        let secret = read_secret(client_secret_file)?;
        let refresh_token = refresh_token_file.as_deref().map(read_secret).transpose()?;
        let mut form = vec![("client_id", &**client_id), ("client_secret", &*secret)];
        match &refresh_token {
            Some(token) => form.extend([("grant_type", "refresh_token"), ("refresh_token", &**token)]),
            None => form.push(("grant_type", "client_credentials")),
        }
        form.extend(scope.as_deref().map(|scope| ("scope", scope)));
        let response = Endpoints::new(token_url, None)?.post_form(token_url, &form).await?;
        response.map_err(|error| error.into_provider_error(token_url))
    }
}
