//! Gets an access token with OAuth's client credentials grant and a signed JSON Web Token (Security Framework 1.0,
//! section 4.1; RFC 7523).

use base64::prelude::{BASE64_URL_SAFE_NO_PAD, Engine as _};
use http::header::{CONTENT_TYPE, DATE};
use http::{Method, StatusCode};
use jiff::fmt::rfc2822::DateTimeParser;
use jiff::{SignedDuration, Timestamp};
use ring::rand::{SecureRandom as _, SystemRandom};
use serde::Deserialize;
use serde_json::json;
use tokio::time::Instant;
use url::form_urlencoded;

use crate::lti::client::{Moodle, refusal, request};
use crate::lti::retry::unless_busy;
use crate::lti::{Error, Response, json};

const GRADE_SCOPES: [&str; 3] = [
    "https://purl.imsglobal.org/spec/lti-ags/scope/lineitem",
    "https://purl.imsglobal.org/spec/lti-ags/scope/result.readonly",
    "https://purl.imsglobal.org/spec/lti-ags/scope/score",
];
const MEMBER_SCOPE: &str = "https://purl.imsglobal.org/spec/lti-nrps/scope/contextmembership.readonly";
/// Moodle refuses an assertion that was issued even a second in its future.
const BACKDATING_SECONDS: i64 = 60;
const LIFETIME_SECONDS: i64 = 300;
/// `Date` has whole seconds and takes time to arrive, so a smaller difference says nothing about the clocks.
const CLOCK_TOLERANCE_SECONDS: i64 = 2;

/// An access token, and Moodle's time when it was issued.
#[derive(Clone)]
pub(crate) struct Token {
    pub(crate) secret: String,
    issued_at: Timestamp,
    received: Instant,
}

#[derive(Deserialize)]
struct Grant {
    access_token: String,
    /// The granted scopes, which may be left out if they are the requested ones.
    scope: Option<String>,
}

impl Token {
    /// Returns the time on Moodle's clock. Moodle compares a score's time with that of the cell's last edit.
    pub(crate) fn moodle_time(&self) -> Timestamp {
        self.issued_at.checked_add(self.received.elapsed()).unwrap_or(self.issued_at)
    }
}

impl Moodle {
    pub(crate) async fn request_token(&self) -> Result<Token, Error> {
        let form = form_urlencoded::Serializer::new(String::new())
            .append_pair("grant_type", "client_credentials")
            .append_pair("client_assertion_type", "urn:ietf:params:oauth:client-assertion-type:jwt-bearer")
            .append_pair("client_assertion", &self.assertion(Timestamp::now())?)
            .append_pair("scope", &format!("{} {MEMBER_SCOPE}", GRADE_SCOPES.join(" ")))
            .finish();
        let headers = [(CONTENT_TYPE, "application/x-www-form-urlencoded")];
        let response = self.transport.send(request(Method::POST, &self.address.token(), &headers, form)?).await?;
        let response = unless_busy(response)?;

        let now = Timestamp::now();
        let seconds_ahead = seconds_ahead(now, &response);
        if !response.status().is_success() {
            return Err(explain(&response, seconds_ahead));
        }

        let Grant { access_token, scope } = json::body(&response)?;
        if let Some(granted) = scope {
            require_scopes(&granted)?;
        }
        let issued_at = now.checked_sub(SignedDuration::from_secs(seconds_ahead)).unwrap_or(now);
        Ok(Token { secret: access_token, issued_at, received: Instant::now() })
    }

    fn assertion(&self, now: Timestamp) -> Result<String, Error> {
        let mut nonce = [0; 16];
        SystemRandom::new().fill(&mut nonce).map_err(|_| Error::NoRandomness)?;

        let header = json!({ "alg": "RS256", "typ": "JWT" });
        let claims = json!({
            "iss": self.client_id,
            "sub": self.client_id,
            "aud": self.address.token().as_str(),
            "iat": now.as_second() - BACKDATING_SECONDS,
            "exp": now.as_second() + LIFETIME_SECONDS,
            "jti": BASE64_URL_SAFE_NO_PAD.encode(nonce),
        });
        let signed = [header, claims].map(|part| BASE64_URL_SAFE_NO_PAD.encode(part.to_string())).join(".");
        Ok(format!("{signed}.{}", BASE64_URL_SAFE_NO_PAD.encode(self.key.sign(signed.as_bytes())?)))
    }
}

/// Returns how far this computer's clock is ahead of the reply's, or 0 if that isn't known.
fn seconds_ahead(now: Timestamp, response: &Response) -> i64 {
    let date = response.headers().get(DATE).and_then(|date| DateTimeParser::new().parse_timestamp(date).ok());
    let difference = date.map_or(0, |date| now.as_second() - date.as_second());
    if difference.abs() > CLOCK_TOLERANCE_SECONDS { difference } else { 0 }
}

/// Moodle grants those of the requested scopes that the tool has, and refuses only if it has none.
fn require_scopes(granted: &str) -> Result<(), Error> {
    let is_missing = |scope: &str| !granted.split_whitespace().any(|it| it == scope);
    let grades = GRADE_SCOPES.into_iter().any(is_missing);
    let members = is_missing(MEMBER_SCOPE);
    if grades || members { Err(Error::ServicesOff { grades, members }) } else { Ok(()) }
}

/// Moodle answers with a code of RFC 6749, section 5.2, or with its reason for rejecting the assertion.
fn explain(response: &Response, seconds_ahead: i64) -> Error {
    let reason = json::reason(response, "error");
    match &*reason {
        _ if response.status() == StatusCode::NOT_FOUND => Error::NoMoodle,
        _ if response.status() != StatusCode::BAD_REQUEST => refusal(response),
        "invalid_client" => Error::UnknownClient,
        "invalid_scope" => Error::ServicesOff { grades: true, members: true },
        "" | "invalid_request" | "unsupported_grant_type" => Error::Status { status: 400, reason },
        _ if !(1 - LIFETIME_SECONDS..BACKDATING_SECONDS).contains(&seconds_ahead) => Error::Clock { seconds_ahead },
        _ => Error::WrongKey(reason),
    }
}
