//! Tests that Lectern copes with OAuth providers that deviate from the standard. Uses mocks based on each provider's
//! documentation.

use std::collections::HashMap;
use std::fs;
use std::io::{BufRead as _, BufReader, Read as _, Write as _};
use std::net::{TcpListener, TcpStream};
use std::sync::{Arc, Mutex};
use std::thread;

use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use lectern_server::identity::{
    AccessTokenSettings, AccessTokenSource, FinishError, FinishOutcome, OpenIdProvider, SealingKey,
};
use ring::digest::{SHA256, digest};
use ring::signature::{Ed25519KeyPair, KeyPair as _};
use serde_json::{Value, json};
use tempfile::TempDir;

#[derive(Clone)]
struct Request {
    path: String,
    has_authorization: bool,
    form: HashMap<String, String>,
}

/// A mock OAuth provider on loopback. It serves a discovery document and a signing key, and signs everyone in as `zoe`.
struct Mock {
    issuer: String,
    requests: Arc<Mutex<Vec<Request>>>,
    folder: TempDir,
}

impl Mock {
    /// Starts a provider. If `quirk` returns a response, it replaces the standard one.
    fn start(quirk: fn(&Request) -> Option<Value>) -> Self {
        let listener = TcpListener::bind("127.0.0.1:0").unwrap();
        let issuer = format!("http://{}", listener.local_addr().unwrap());
        let mock = Self { issuer: issuer.clone(), requests: Arc::default(), folder: tempfile::tempdir().unwrap() };
        fs::write(mock.folder.path().join("secret"), "s3cret\n").unwrap();
        let requests = Arc::clone(&mock.requests);
        thread::spawn(move || {
            for mut stream in listener.incoming().map_while(Result::ok) {
                let request = read_request(&stream);
                let body = quirk(&request).unwrap_or_else(|| standard_response(&issuer, &request.path));
                requests.lock().unwrap().push(request);
                let status = if body.get("error").is_some() { "400 Bad Request" } else { "200 OK" };
                write!(stream, "HTTP/1.1 {status}\r\nConnection: close\r\n\r\n{body}").unwrap();
            }
        });
        mock
    }

    fn secret_setting(&self) -> String {
        format!("client_secret_file = '{}'", self.folder.path().join("secret").display())
    }

    fn provider(&self, more: &str) -> OpenIdProvider {
        let settings = format!("issuer = '{}'\nclient_id = 'lectern'\n{more}", self.issuer);
        OpenIdProvider::new(toml::from_str(&settings).unwrap()).unwrap()
    }

    async fn sign_in(&self, settings: &str) -> Result<FinishOutcome, FinishError> {
        let (provider, key) = (self.provider(settings), SealingKey::new(&[1; 32]));
        let started = provider.begin_with_device_code(&key, 0).await?;
        provider.finish(&started.pending, "", &key, 0).await
    }

    /// Returns the most recent value that the mock received for the form field `name`.
    fn field(&self, name: &str) -> String {
        self.requests.lock().unwrap().iter().rev().find_map(|request| request.form.get(name).cloned()).unwrap()
    }
}

fn read_request(stream: &TcpStream) -> Request {
    let mut reader = BufReader::new(stream);
    let head: Vec<String> = (&mut reader).lines().map(Result::unwrap).take_while(|line| !line.is_empty()).collect();
    let header = |name: &str| head.iter().find_map(|line| line.strip_prefix(name)?.strip_prefix(": "));
    let mut body = vec![0; header("content-length").map_or(0, |length| length.parse().unwrap())];
    reader.read_exact(&mut body).unwrap();
    Request {
        path: head[0].split(' ').nth(1).unwrap().into(),
        has_authorization: header("authorization").is_some(),
        form: url::form_urlencoded::parse(&body).into_owned().collect(),
    }
}

fn standard_response(issuer: &str, path: &str) -> Value {
    let key = Ed25519KeyPair::from_seed_unchecked(&[7; 32]).unwrap();
    match path.split('?').next().unwrap() {
        "/keys" => json!({"keys": [{"crv": "Ed25519", "x": URL_SAFE_NO_PAD.encode(key.public_key())}]}),
        "/device" => json!({"device_code": "d", "user_code": "u", "verification_uri": issuer, "expires_in": 600}),
        "/token" => {
            let claims = json!({"iss": issuer, "aud": "lectern", "exp": 600, "sub": "zoe"});
            let signed =
                [json!({"alg": "EdDSA"}), claims].map(|part| URL_SAFE_NO_PAD.encode(part.to_string())).join(".");
            let signature = URL_SAFE_NO_PAD.encode(key.sign(signed.as_bytes()));
            json!({"id_token": format!("{signed}.{signature}"), "access_token": "access", "expires_in": 3600})
        }
        _ => {
            let query = path.find('?').map_or("", |at| &path[at..]);
            json!({
                "issuer": issuer, "authorization_endpoint": format!("{issuer}/authorize"),
                "token_endpoint": format!("{issuer}/token"), "jwks_uri": format!("{issuer}/keys{query}"),
                "device_authorization_endpoint": format!("{issuer}/device"),
            })
        }
    }
}

fn error(code: &str, description: &str) -> Value {
    json!({"error": code, "error_description": description})
}

fn is_signed_in(result: &Result<FinishOutcome, FinishError>) -> bool {
    matches!(result, Ok(FinishOutcome::SignedIn(claims)) if claims.subject == "zoe")
}

#[tokio::test]
async fn okta_is_not_sent_duplicate_client_credentials() {
    let okta = Mock::start(|request| {
        let is_doubled = request.has_authorization && request.form.contains_key("client_id");
        is_doubled.then(|| error("invalid_request", "Cannot supply multiple client credentials."))
    });
    let result = okta.sign_in(&okta.secret_setting()).await;
    assert!(is_signed_in(&result), "{result:?}");
    assert!(okta.requests.lock().unwrap().iter().any(|request| request.has_authorization));
}

#[tokio::test]
async fn device_code_request_includes_pkce_for_keycloak() {
    let keycloak = Mock::start(|request| {
        let lacks_pkce = request.path == "/device" && !request.form.contains_key("code_challenge_method");
        lacks_pkce.then(|| error("invalid_request", "Missing parameter: code_challenge_method"))
    });
    let result = keycloak.sign_in("").await;
    assert!(is_signed_in(&result), "{result:?}");
    let verifier = keycloak.field("code_verifier");
    assert_eq!(keycloak.field("code_challenge"), URL_SAFE_NO_PAD.encode(digest(&SHA256, verifier.as_bytes())));
}

/// Entra ID only lists an application's own signing key if the discovery URL includes the application's id.
#[tokio::test]
async fn entra_application_key_is_discovered() {
    let entra = Mock::start(|request| (request.path == "/keys").then(|| json!({"keys": []})));
    assert!(entra.sign_in("").await.is_err());
    let setting = format!("discovery_url = '{}/.well-known/openid-configuration?appid=lectern'", entra.issuer);
    assert!(is_signed_in(&entra.sign_in(&setting).await));
}

#[tokio::test]
async fn refused_sign_in_includes_reason_from_provider() {
    let entra = Mock::start(|request| {
        let description = "AADSTS53003: Access has been blocked by Conditional Access policies.\r\nTrace ID: 1";
        (request.path == "/token").then(|| error("invalid_grant", description))
    });
    let expected = "AADSTS53003: Access has been blocked by Conditional Access policies.";
    assert_eq!(entra.sign_in("").await, Err(FinishError::Refused(expected.into())));
}

#[tokio::test]
async fn invalid_client_error_aborts_sign_in() {
    let entra = Mock::start(|request| (request.path == "/token").then(|| error("invalid_client", "AADSTS7000218")));
    let result = entra.sign_in("").await;
    assert!(matches!(&result, Err(FinishError::ClientRejected(why)) if why.contains("AADSTS7000218")), "{result:?}");
}

#[tokio::test]
async fn browser_sign_in_forces_login_prompt() {
    let started = Mock::start(|_| None).provider("").begin_in_browser(4711, &SealingKey::new(&[1; 32]), 0).await;
    assert!(started.unwrap().url.ends_with("&prompt=login"));
}

#[tokio::test]
async fn access_token_is_cached_until_invalidated() {
    let mock = Mock::start(|_| None);
    let text = format!("token_url = '{}/token'\nclient_id = 'lectern'\n{}", mock.issuer, mock.secret_setting());
    let settings: AccessTokenSettings = toml::from_str(&text).unwrap();
    let mut source = AccessTokenSource::new(settings.clone());
    for _ in 0..2 {
        assert_eq!(source.token().await.unwrap(), "access");
    }
    assert_eq!([mock.field("grant_type"), mock.field("client_secret")], ["client_credentials", "s3cret"]);
    source.invalidate();
    source.token().await.unwrap();
    assert_eq!(mock.requests.lock().unwrap().len(), 2);

    let refresh_token_file = Some(settings.client_secret_file.clone());
    AccessTokenSource::new(AccessTokenSettings { refresh_token_file, ..settings }).token().await.unwrap();
    assert_eq!([mock.field("grant_type"), mock.field("refresh_token")], ["refresh_token", "s3cret"]);
}
