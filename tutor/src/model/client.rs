//! An HTTP client for the server of the language model. Every request has a timeout.

use std::path::Path;
use std::time::Duration;

use lectern_tls::{certificate_error, read_certificates, root_cause, web_client};
use ollama_rs::Ollama;
use reqwest::header::{AUTHORIZATION, HeaderMap, HeaderValue};
use reqwest::redirect::Policy;
use reqwest::{StatusCode, Url};
use serde::Deserialize;
use serde_json::Value;
use tokio::time::{Instant, timeout, timeout_at};

use super::form::Form;
use super::stream::{Counts, End, Reader, error_message};
use super::{host, openai, retry};

/// How long to wait for the end of the HTTP body after the answer's final line.
const DRAIN_TIMEOUT: Duration = Duration::from_millis(100);

/// The timeout for model metadata requests, which Ollama answers immediately.
pub(crate) const METADATA_TIMEOUT: Duration = Duration::from_secs(10);
/// The timeout for loading a model. It allows for a large model on a slow disk.
const LOAD_TIMEOUT: Duration = Duration::from_mins(30);

/// The API that the model's server speaks.
#[derive(Debug, Clone, Copy, Default, Deserialize, PartialEq, Eq)]
#[serde(rename_all = "lowercase")]
pub enum Api {
    /// Ollama's own, which is the only one that sets the context length and downloads models.
    #[default]
    Ollama,
    /// The OpenAI-compatible chat completions.
    OpenAi,
}

/// How to reach the model's server.
#[derive(Debug, Clone, Copy, Default)]
pub struct Server<'a> {
    /// The base URL, such as `http://127.0.0.1:11434`.
    pub address: &'a str,
    /// The server's API.
    pub api: Api,
    /// A bearer token to send with each request.
    pub token: Option<&'a str>,
    /// The PEM file with the CAs to trust. By default, those of the system are trusted.
    pub ca: Option<&'a Path>,
}

/// Timeouts for a chat request.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Limits {
    /// The timeout for connecting.
    pub connect: Duration,
    /// The timeout for the first word of the answer. This timeout must be longer if the model isn't loaded yet.
    pub first: Duration,
    /// The timeout between two chunks of the response.
    pub idle: Duration,
    /// The timeout for the whole answer.
    pub total: Duration,
}

impl Limits {
    /// Timeouts for a model that is already loaded.
    pub const WARM: Limits = Limits {
        connect: Duration::from_secs(2),
        first: Duration::from_mins(1),
        idle: Duration::from_secs(20),
        total: Duration::from_mins(5),
    };
    /// Timeouts for a model that must be loaded first.
    pub const COLD: Limits = Limits { first: Duration::from_mins(3), ..Limits::WARM };
}

/// An error creating the client.
#[derive(Debug, thiserror::Error)]
pub enum ClientError {
    /// The address is not a valid URL with a host.
    #[error("{0} is not an address of a model's server; write http://HOST:PORT")]
    Address(String),
    /// The token can't be sent in an HTTP header.
    #[error("ollama.token_file must contain only the token, on one line")]
    Token,
    /// The file with the CAs can't be used.
    #[error("ollama.ca: {0}")]
    Authority(#[from] lectern_tls::MaterialError),
    /// There is no CA to trust.
    #[error("ollama.ca: {0}")]
    NoAuthority(#[from] lectern_tls::NoAuthority),
    /// The HTTP client could not be created.
    #[error("cannot create an HTTP client: {0}")]
    Http(#[from] reqwest::Error),
}

/// A failed request to Ollama.
#[derive(Debug, thiserror::Error)]
pub enum CallError {
    /// The request got no response.
    #[error("{}", describe_request_error(.0))]
    Request(#[from] reqwest::Error),
    /// The response took too long.
    #[error("it sent nothing for too long")]
    Timeout(#[from] tokio::time::error::Elapsed),
    /// The server answered with an error.
    #[error("{message}")]
    Refused {
        /// The response's HTTP status.
        status: StatusCode,
        /// The server's message.
        message: String,
    },
    /// The server stayed busy for longer than the tutor waits, and answered with this message.
    #[error("it is busy: {0}")]
    Busy(String),
    /// The response has an unexpected form.
    #[error("its answer has the wrong form, so check ollama.url and ollama.api: {0}")]
    Malformed(#[from] serde_json::Error),
}

/// A client for one server.
#[derive(Debug, Clone)]
pub struct Client {
    http: reqwest::Client,
    ollama: Ollama,
    api: Api,
}

impl Client {
    /// Creates a client for the Ollama server at `address`, such as `http://127.0.0.1:11434`.
    pub fn new(address: &str, connect: Duration) -> Result<Client, ClientError> {
        Client::for_server(Server { address, ..Server::default() }, connect)
    }

    /// Creates a client for any server.
    pub fn for_server(server: Server<'_>, connect: Duration) -> Result<Client, ClientError> {
        let mut headers = HeaderMap::new();
        if let Some(token) = server.token {
            let mut value = HeaderValue::try_from(format!("Bearer {token}")).map_err(|_| ClientError::Token)?;
            value.set_sensitive(true);
            headers.insert(AUTHORIZATION, value);
        }

        let url = Url::parse(&format!("{}/", server.address.trim_end_matches('/'))).ok().filter(Url::has_host);
        let mut url = url.ok_or_else(|| ClientError::Address(host::without_credentials(server.address)))?;
        let ca = if url.scheme() == "https" { server.ca.map(read_certificates).transpose()? } else { None };

        // Bypass proxies. Prompts contain student data, and the model is nearby and addressed directly.
        let mut builder = web_client(&url, ca)?.connect_timeout(connect).default_headers(headers).no_proxy();
        if server.api == Api::OpenAi {
            // llama.cpp closes a connection after a stream without saying so, and a request on it then fails.
            builder = builder.pool_max_idle_per_host(0);
            if url.path() == "/" {
                url.set_path("/v1/");
            }
        } else {
            // Only Ollama may redirect. For any other server, the operator has agreed to this host alone.
            builder = builder.redirect(Policy::default());
        }

        let http = builder.build()?;
        let ollama = Ollama::builder().url(url).reqwest_client(http.clone()).build();
        Ok(Client { http, ollama, api: server.api })
    }

    /// Returns the server's API.
    pub fn api(&self) -> Api {
        self.api
    }

    /// Returns the server's base URL.
    pub fn url(&self) -> &Url {
        self.ollama.url()
    }

    /// Returns the `ollama_rs` client, for requests about models. It shares this client's connection pool.
    pub fn ollama(&self) -> &Ollama {
        &self.ollama
    }

    pub(crate) async fn get(&self, path: &str) -> Result<Value, CallError> {
        call(self.http.get(format!("{}{path}", self.ollama.url_str())), METADATA_TIMEOUT).await
    }

    /// Asks Ollama to load a model, and returns once the model is in memory. Other servers load their own.
    pub async fn load(&self, body: &Value) -> Result<(), CallError> {
        if self.api == Api::OpenAi {
            return Ok(());
        }
        self.post("api/generate", body, LOAD_TIMEOUT).await.map(drop)
    }

    pub(crate) async fn post(&self, path: &str, body: &Value, time_limit: Duration) -> Result<Value, CallError> {
        call(self.http.post(format!("{}{path}", self.ollama.url_str())).json(body), time_limit).await
    }

    /// Sends a chat request in Ollama's form, passes the streamed text to `on_text`, and returns how the stream ended.
    ///
    /// To cancel, drop the future or return false from `on_text`. In both cases the connection closes, which makes
    /// Ollama stop generating.
    pub async fn chat(&self, body: &Value, limits: Limits, on_text: impl FnMut(&str) -> bool) -> End {
        self.chat_noting_thoughts(body, limits, on_text, &mut false).await
    }

    /// Sends a chat request, and returns all of the reply's text and how its stream ended.
    pub async fn chat_to_end(&self, body: &Value, limits: Limits) -> (String, End) {
        let mut reply = String::new();
        let collect = |text: &str| {
            reply += text;
            true
        };
        let end = self.chat(body, limits, collect).await;
        (reply, end)
    }

    /// Works like [`Client::chat`]. Also sets `has_thoughts` if the model thinks.
    pub(super) async fn chat_noting_thoughts(
        &self,
        body: &Value,
        limits: Limits,
        mut on_text: impl FnMut(&str) -> bool,
        has_thoughts: &mut bool,
    ) -> End {
        let start = Instant::now();
        let mut is_first_text = true;
        let mut on_text = |text: &str| {
            if std::mem::take(&mut is_first_text) {
                metrics::histogram!("lectern_tutor_first_word_seconds").record(start.elapsed());
            }
            on_text(text)
        };
        let total_deadline = start + limits.total;
        let first_deadline = total_deadline.min(start + limits.first);

        let mut body = body.clone();
        let form = Form::take_from(&mut body);
        let request = match self.api {
            Api::Ollama => self.http.post(format!("{}api/chat", self.url())).json(&body),
            Api::OpenAi => {
                self.http.post(format!("{}chat/completions", self.url())).json(&openai::chat_body(&body, form))
            }
        };
        let mut response = match timeout_at(first_deadline, retry::send(request, first_deadline)).await {
            Err(_) => return End::Idle,
            Ok(Err(error)) => return End::UpstreamError(describe_request_error(&error)),
            Ok(Ok(response)) => response,
        };
        if !response.status().is_success() {
            return end_from_error_response(response, first_deadline).await;
        }
        let mut reader = Reader::new(self.api).with_thoughts(form.thoughts);
        let (mut deadline, mut has_begun) = (first_deadline, false);
        loop {
            let text = match timeout_at(deadline, response.chunk()).await {
                // The model started answering but ran out of time. Treat its output as an answer that was cut short.
                Err(_) if has_begun && deadline == total_deadline => return End::Length(Counts::default()),
                Err(_) => return End::Idle,
                Ok(Err(_)) => return End::Truncated,
                Ok(Ok(None)) => {
                    let (text, end) = reader.finish();
                    return if text.is_empty() || on_text(&text) { end } else { End::Cancelled };
                }
                Ok(Ok(Some(piece))) => reader.feed(&piece),
            };
            *has_thoughts |= reader.has_thoughts();
            if !text.is_empty() && !on_text(&text) {
                return End::Cancelled;
            }
            if let Some(end) = reader.end() {
                // Drain the body so that the connection can be reused. The result doesn't matter.
                let _ = timeout(DRAIN_TIMEOUT, response.chunk()).await;
                return end.clone();
            }
            has_begun |= !text.is_empty();
            deadline = total_deadline.min(Instant::now() + limits.idle);
            // A gateway may send an empty chunk long before the model has read the prompt.
            if !has_begun {
                deadline = deadline.max(first_deadline);
            }
        }
    }
}

/// Sends a request, and returns the JSON response.
async fn call(request: reqwest::RequestBuilder, time_limit: Duration) -> Result<Value, CallError> {
    let deadline = Instant::now() + time_limit;
    let exchange = async {
        let response = retry::send(request, deadline).await?;
        let status = response.status();
        let is_busy = retry::is_busy(&response);
        let body = response.json::<Value>().await.unwrap_or_default();
        if status.is_success() {
            return Ok(body);
        }

        let message = error_message(&body).unwrap_or_else(|| format!("it answered {status}"));
        Err(if is_busy { CallError::Busy(message) } else { CallError::Refused { status, message } })
    };
    timeout_at(deadline, exchange).await?
}

impl CallError {
    /// Returns true if nothing listens at the server's address.
    pub fn is_unreachable(&self) -> bool {
        matches!(self, CallError::Request(error) if error.is_connect() && certificate_error(error).is_none())
    }
}

fn describe_request_error(error: &reqwest::Error) -> String {
    let cause = root_cause(error);
    if certificate_error(error).is_some() {
        return format!("its certificate is not trusted ({cause}); if a private CA signed it, set ollama.ca");
    }
    let summary = if error.is_connect() { "it can't be reached" } else { "the request failed" };
    format!("{summary}: {cause}")
}

async fn end_from_error_response(response: reqwest::Response, deadline: Instant) -> End {
    let status = response.status();
    let is_busy = retry::is_busy(&response);
    let body = timeout_at(deadline, response.json::<Value>()).await;
    let message = body.ok().and_then(Result::ok).and_then(|body| error_message(&body));
    let message = message.unwrap_or_else(|| format!("it answered {status}"));
    match status {
        _ if is_busy => End::Busy(message),
        StatusCode::BAD_REQUEST => End::Refused(message),
        StatusCode::REQUEST_TIMEOUT | StatusCode::GATEWAY_TIMEOUT => End::Idle,
        _ => End::from_error(message),
    }
}
