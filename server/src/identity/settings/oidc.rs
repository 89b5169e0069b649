//! The `[sign_in.oidc]` section of `server.toml`.

use std::path::PathBuf;
use std::time::Duration;

use serde::Deserialize;
use url::Url;

use super::{SettingsError, UnknownPeople, check_timeout, invalid_setting, is_secure, one_or_many, timeout_seconds};

/// Google's issuer identifier.
pub(crate) const GOOGLE: &str = "https://accounts.google.com";

/// The settings for an OpenID Connect provider. See `docs/operating/sign-in.md` for details of each key.
#[derive(Clone, Debug, Deserialize, PartialEq, Eq)]
#[serde(deny_unknown_fields, default)]
pub struct OidcSettings {
    /// The provider's issuer identifier, exactly as it appears in the provider's tokens.
    pub issuer: String,
    /// The address of the discovery document, if it is not the standard one below the issuer.
    pub discovery_url: Option<String>,
    /// The provider's display name.
    pub name: String,
    /// A PEM file with the CA that signed the provider's certificate. Defaults to the system's CAs.
    pub ca: Option<PathBuf>,
    /// The client id that the provider assigned to Lectern.
    pub client_id: String,
    /// The file that holds Lectern's client secret. Omit it for a public client.
    pub client_secret_file: Option<PathBuf>,
    /// The redirect URI registered with the provider. If the URI has no port, the client chooses a port.
    pub redirect_uri: String,
    /// Whether users may sign in by typing a code on another device.
    pub device_code: bool,
    /// The scopes to request.
    pub scopes: Vec<String>,
    /// Whether to query the provider's userinfo endpoint for claims that the ID token lacks.
    pub userinfo: bool,
    /// The `prompt` parameter of the authorization request. If empty, none is sent.
    pub prompt: Option<String>,
    /// The domains to strip from usernames such as `zoe@example.edu`. If set, users from other domains are rejected.
    #[serde(deserialize_with = "one_or_many")]
    pub username_domain: Vec<String>,
    /// The claims to read the user's identity from.
    pub claims: ClaimNames,
    /// Groups whose members may create courses.
    pub course_creators: Vec<String>,
    /// What to do with users who have no Lectern account.
    pub unknown_people: UnknownPeople,
    /// The total timeout for all provider requests in one sign-in step.
    pub timeout_seconds: u64,
}

impl Default for OidcSettings {
    fn default() -> Self {
        Self {
            issuer: String::new(),
            discovery_url: None,
            name: "your institution".into(),
            ca: None,
            client_id: String::new(),
            client_secret_file: None,
            redirect_uri: "http://127.0.0.1/callback".into(),
            device_code: false,
            scopes: ["openid", "profile", "email"].map(str::to_owned).into(),
            userinfo: true,
            prompt: None,
            username_domain: Vec::new(),
            claims: ClaimNames::default(),
            course_creators: Vec::new(),
            unknown_people: UnknownPeople::default(),
            timeout_seconds: timeout_seconds(),
        }
    }
}

/// The names of the claims that hold the user's identity. If a name is empty, that claim is skipped. A name such as
/// `realm_access.roles` reaches into a nested object.
#[derive(Clone, Debug, Deserialize, PartialEq, Eq)]
#[serde(deny_unknown_fields, default)]
pub struct ClaimNames {
    /// The claim with a permanent identifier that is never reassigned to another user.
    pub subject: String,
    /// The claim with the user's id in the student information system (SIS).
    pub sis_id: String,
    /// The claim with the username.
    pub username: String,
    /// The claim with the full name.
    pub name: String,
    /// The claim with the e-mail address.
    pub email: String,
    /// The claim that lists the user's groups.
    pub groups: String,
}

impl Default for ClaimNames {
    fn default() -> Self {
        let [subject, sis_id, username, name, email, groups] =
            ["sub", "", "preferred_username", "name", "email", "groups"].map(str::to_owned);
        Self { subject, sis_id, username, name, email, groups }
    }
}

impl OidcSettings {
    /// Rejects settings that would make sign-in impossible or insecure.
    pub fn check(&self) -> Result<(), SettingsError> {
        let issuer = Url::parse(&self.issuer).ok().filter(|url| url.query().is_none() && url.fragment().is_none());
        if !issuer.is_some_and(|url| is_secure(&url)) {
            let problem = format!("`{}` is not an address such as https://login.example.edu", self.issuer);
            return Err(invalid_setting("sign_in.oidc.issuer", problem));
        }
        if let Some((issuer, _)) = self.issuer.split_once("/.well-known/") {
            return Err(invalid_setting("sign_in.oidc.issuer", format!("write only {issuer}")));
        }
        if let Some(address) = &self.discovery_url
            && !Url::parse(address).is_ok_and(|url| is_secure(&url))
        {
            return Err(invalid_setting("sign_in.oidc.discovery_url", "it must begin with https://"));
        }
        if self.claims.subject.is_empty() {
            return Err(invalid_setting("sign_in.oidc.claims.subject", "it is empty; accounts are linked to it"));
        }
        if self.client_id.is_empty() {
            return Err(invalid_setting(
                "sign_in.oidc.client_id",
                "it is missing; the provider shows it when you register Lectern",
            ));
        }
        let is_loopback =
            |url: Url| url.scheme() == "http" && matches!(url.host_str(), Some("127.0.0.1" | "localhost"));
        if !Url::parse(&self.redirect_uri).is_ok_and(is_loopback) || self.redirect_uri.contains(['?', '#', '@']) {
            let problem =
                "it must be on the person's machine, such as http://127.0.0.1/callback or http://localhost:8765";
            return Err(invalid_setting("sign_in.oidc.redirect_uri", problem));
        }
        if !self.scopes.iter().any(|scope| scope == "openid") {
            return Err(invalid_setting("sign_in.oidc.scopes", "they must include \"openid\""));
        }
        if self.claims.sis_id.is_empty() && self.claims.username.is_empty() {
            return Err(invalid_setting(
                "sign_in.oidc.claims",
                "name the claim for sis_id or username: they find the account",
            ));
        }
        if self.username_domain.iter().any(|domain| domain.contains('@')) {
            return Err(invalid_setting("sign_in.oidc.username_domain", "write it without @, such as example.edu"));
        }
        check_timeout("sign_in.oidc.timeout_seconds", self.timeout_seconds)
    }

    /// Returns the redirect URI for a client that listens on `port`. Inserts the port unless the configured URI already
    /// has one. The rest of the URI is left untouched, because providers require an exact match.
    pub(crate) fn redirect_uri_for(&self, port: u16) -> String {
        let rest = self.redirect_uri.get("http://".len()..).unwrap_or_default();
        let (host, path) = rest.split_at(rest.find('/').unwrap_or(rest.len()));
        if host.contains(':') { self.redirect_uri.clone() } else { format!("http://{host}:{port}{path}") }
    }

    /// Returns true if the provider is Google, which needs special treatment in a few places.
    pub fn is_google(&self) -> bool {
        self.issuer == GOOGLE
    }

    /// Returns the `prompt` parameter (OpenID Connect Core 1.0, 3.1.2.1).
    ///
    /// By default the provider asks who is signing in. Otherwise a shared computer would sign in the previous user
    /// again. Google doesn't support `login`.
    pub(crate) fn prompt(&self) -> Option<&str> {
        let default = if self.is_google() { "select_account" } else { "login" };
        Some(self.prompt.as_deref().unwrap_or(default)).filter(|prompt| !prompt.is_empty())
    }

    pub(crate) fn discovery_url(&self) -> String {
        let standard = || format!("{}/.well-known/openid-configuration", self.issuer.trim_end_matches('/'));
        self.discovery_url.clone().unwrap_or_else(standard)
    }

    pub(crate) fn timeout(&self) -> Duration {
        Duration::from_secs(self.timeout_seconds)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const MINIMAL_CONFIG: &str = "issuer = 'https://login.uni.example'\nclient_id = 'lectern'\n";

    fn parse_and_check(text: &str) -> Result<OidcSettings, String> {
        let settings: OidcSettings = toml::from_str(text).map_err(|error| error.to_string())?;
        settings.check().map(|()| settings).map_err(|error| error.to_string())
    }

    #[test]
    fn redirect_uses_client_port_unless_uri_has_one() {
        let redirect = |more: &str| parse_and_check(&format!("{MINIMAL_CONFIG}{more}")).unwrap().redirect_uri_for(4711);
        assert_eq!(redirect(""), "http://127.0.0.1:4711/callback");
        assert_eq!(redirect("redirect_uri = 'http://localhost'"), "http://localhost:4711");
        assert_eq!(redirect("redirect_uri = 'http://localhost:8765/a:b'"), "http://localhost:8765/a:b");
    }

    #[test]
    fn prompt_depends_on_provider() {
        let prompt = |text: &str| parse_and_check(text).unwrap().prompt().map(str::to_owned);
        assert_eq!(prompt(MINIMAL_CONFIG).as_deref(), Some("login"));
        assert_eq!(prompt(&format!("issuer = '{GOOGLE}'\nclient_id = 'x'")).as_deref(), Some("select_account"));
        assert_eq!(prompt(&format!("{MINIMAL_CONFIG}prompt = ''")), None);
    }

    #[test]
    fn rejects_invalid_or_insecure_settings() {
        for (text, expected) in [
            ("client_id = 'lectern'".to_owned(), "oidc.issuer"),
            ("issuer = 'http://login.uni.example'\nclient_id = 'lectern'".into(), "oidc.issuer"),
            ("issuer = 'https://uni.example/.well-known/openid-configuration'".into(), "only https://uni.example"),
            ("issuer = 'https://login.uni.example'".into(), "oidc.client_id"),
            (format!("{MINIMAL_CONFIG}redirect_uri = 'https://lectern.uni.example/callback'"), "oidc.redirect_uri"),
            (format!("{MINIMAL_CONFIG}scopes = ['profile']"), "oidc.scopes"),
            (format!("{MINIMAL_CONFIG}username_domain = '@uni.example'"), "oidc.username_domain"),
            (format!("{MINIMAL_CONFIG}username_domain = 5"), "a list of strings"),
            (format!("{MINIMAL_CONFIG}discovery_url = 'http://uni.example'"), "oidc.discovery_url"),
            (format!("{MINIMAL_CONFIG}claims.subject = ''"), "oidc.claims.subject"),
            (format!("{MINIMAL_CONFIG}timeout_seconds = 60"), "oidc.timeout_seconds"),
            (format!("{MINIMAL_CONFIG}[claims]\nusername = ''"), "oidc.claims"),
            (format!("{MINIMAL_CONFIG}client_secret = 'in the open'"), "client_secret_file"),
        ] {
            let problem = parse_and_check(&text).expect_err(&text);
            assert!(problem.contains(expected), "{text}: {problem}");
        }
    }
}
