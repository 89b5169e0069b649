//! Sends requests with an access token, and reads lists page by page.

use std::collections::HashSet;
use std::sync::Arc;

use http::header::{ACCEPT, AUTHORIZATION, CONTENT_TYPE, LINK};
use http::{HeaderName, HeaderValue, Method, StatusCode};
use serde::de::DeserializeOwned;
use tokio::sync::Mutex;
use url::Url;

use crate::lti::retry::{Retries, unless_busy};
use crate::lti::token::Token;
use crate::lti::{Address, Error, PrivateKey, Request, Response, Transport, json, next_page};

/// A list with more pages than this is assumed to have no end.
const MAX_PAGES: usize = 1_000;

/// One course in Moodle, as one tool sees it. Several requests may run at once.
pub struct Moodle {
    pub(crate) address: Address,
    pub(crate) client_id: String,
    pub(crate) key: PrivateKey,
    pub(crate) transport: Arc<dyn Transport>,
    token: Mutex<Option<Token>>,
}

impl Moodle {
    /// Creates the client. It asks for a token with its first request.
    pub fn new(address: Address, client_id: String, key: PrivateKey, transport: Arc<dyn Transport>) -> Self {
        Self { address, client_id, key, transport, token: Mutex::default() }
    }

    /// Returns the current token. Gets a new one if there is none, or if it is the one that Moodle has `refused`.
    pub(crate) async fn token(&self, refused: Option<&Token>) -> Result<Token, Error> {
        let mut current = self.token.lock().await;
        if let Some(token) = &*current
            && refused.is_none_or(|refused| refused.secret != token.secret)
        {
            return Ok(token.clone());
        }
        Ok(current.insert(self.request_token().await?).clone())
    }

    /// Sends a request that is safe to repeat, and repeats it while Moodle is busy or doesn't answer. Returns any other
    /// response whatever its status.
    pub(crate) async fn send(
        &self,
        method: Method,
        url: &Url,
        media_type: &str,
        body: &str,
    ) -> Result<Response, Error> {
        let mut retries = Retries::new();
        loop {
            match self.send_once(method.clone(), url, media_type, body).await {
                Ok(response) => return Ok(response),
                Err(error) => retries.wait(error).await?,
            }
        }
    }

    /// Sends a request so that it takes effect at most once. It is repeated only if the token has expired.
    pub(crate) async fn send_once(
        &self,
        method: Method,
        url: &Url,
        media_type: &str,
        body: &str,
    ) -> Result<Response, Error> {
        if !self.address.is_same_origin(url) {
            return Err(Error::OtherSite(url.origin().ascii_serialization()));
        }
        let media_header = if method == Method::GET { ACCEPT } else { CONTENT_TYPE };

        let mut refused = None;
        for _ in 0..2 {
            let token = self.token(refused.as_ref()).await?;
            let bearer = format!("Bearer {}", token.secret);
            let headers = [(media_header.clone(), media_type), (AUTHORIZATION, &*bearer)];

            let response = self.transport.send(request(method.clone(), url, &headers, body.into())?).await?;
            if response.status() != StatusCode::UNAUTHORIZED {
                return unless_busy(response);
            }
            refused = Some(token);
        }
        Err(Error::TokenRefused)
    }

    /// Reads every page of a list. If one fails, so does the whole list.
    pub(crate) async fn pages<T: DeserializeOwned>(&self, mut url: Url, media_type: &str) -> Result<Vec<T>, Error> {
        let mut pages = Vec::new();
        let mut visited = HashSet::new();
        while pages.len() < MAX_PAGES && visited.insert(url.clone()) {
            let response = self.send(Method::GET, &url, media_type, "").await?;
            pages.push(parse(&response)?);

            let mut links = response.headers().get_all(LINK).iter().map(|it| String::from_utf8_lossy(it.as_bytes()));
            let Some(next) = links.find_map(|header| next_page(&header).map(|next| url.join(next))) else {
                return Ok(pages);
            };
            url = next.map_err(|_| Error::Malformed("the next page has no valid address".into()))?;
        }
        Err(Error::Malformed("its pages never end".into()))
    }
}

pub(crate) fn request(
    method: Method,
    url: &Url,
    headers: &[(HeaderName, &str)],
    body: String,
) -> Result<Request, Error> {
    let mut request = Request::new(body);
    *request.method_mut() = method;
    *request.uri_mut() = url.as_str().parse().map_err(|_| Error::Malformed("an invalid address".into()))?;

    for (name, value) in headers {
        let mut value = HeaderValue::from_str(value).map_err(|_| Error::Malformed("an invalid token".into()))?;
        value.set_sensitive(name == AUTHORIZATION);
        request.headers_mut().insert(name, value);
    }
    Ok(request)
}

/// Returns the content of a successful response.
pub(crate) fn parse<T: DeserializeOwned>(response: &Response) -> Result<T, Error> {
    if response.status().is_success() { json::body(response) } else { Err(refusal(response)) }
}

/// Explains a response that is no success.
pub(crate) fn refusal(response: &Response) -> Error {
    let status = response.status();
    let reason = json::reason(response, "reason");
    if status.is_redirection() {
        Error::Redirected
    } else if status == StatusCode::FORBIDDEN && !reason.is_empty() {
        // A firewall's refusal is a web page, which has no reason.
        Error::OtherCourse
    } else {
        Error::Status { status: status.as_u16(), reason }
    }
}
