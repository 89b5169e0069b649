//! Sends one HTTP request, and waits for the whole response.

use std::io;
use std::path::Path;
use std::time::Duration;

use base64::prelude::{BASE64_STANDARD, Engine as _};
use bytes::Bytes;
use lectern_tls::{read_certificates, root_cause, web_client};
use md5::{Digest as _, Md5};
use reqwest::header::{CONTENT_LENGTH, HeaderMap};
use reqwest::{Client, Method, StatusCode};
use tokio::runtime::{Builder, Runtime};
use tokio::time::timeout;
use url::{Position, Url};

use crate::s3::{Error, response};

const CONNECT_TIMEOUT: Duration = Duration::from_secs(8);
/// How long the server may stay silent.
const IDLE_TIMEOUT: Duration = Duration::from_secs(20);
/// An upload that is slower than this counts as stalled.
const MIN_UPLOAD_BYTES_PER_SECOND: u64 = 32 << 10;

/// The header that a bucket with Object Lock requires of uploads. It also lets the server detect a damaged upload.
pub(crate) const CONTENT_MD5: &str = "content-md5";

type Cause = Box<dyn std::error::Error>;

/// The body of a `PUT` request.
pub(crate) struct Upload {
    content: Bytes,
    /// The value of [`CONTENT_MD5`], as in RFC 1864.
    pub(crate) md5: String,
}

impl Upload {
    pub(crate) fn new(content: Vec<u8>) -> Self {
        Self { md5: BASE64_STANDARD.encode(Md5::digest(&content)), content: content.into() }
    }
}

pub(crate) struct Response {
    status: StatusCode,
    pub(crate) headers: HeaderMap,
    pub(crate) body: Vec<u8>,
}

pub(crate) struct Http {
    client: Client,
    runtime: Runtime,
}

impl Http {
    pub(crate) fn new(endpoint: &Url, ca_bundle: Option<&Path>) -> Result<Self, Error> {
        let invalid = |cause: Cause| Error::Setting { name: "AWS_CA_BUNDLE", problem: cause.to_string() };
        let bundle = match ca_bundle {
            Some(path) if endpoint.scheme() == "https" => {
                Some(read_certificates(path).map_err(|it| invalid(it.into()))?)
            }
            _ => None,
        };
        let builder = web_client(endpoint, bundle).map_err(|it| invalid(it.into()))?;
        let client = builder.connect_timeout(CONNECT_TIMEOUT).build().map_err(io::Error::other)?;

        let runtime = Builder::new_multi_thread().worker_threads(1).enable_all().build()?;
        Ok(Self { client, runtime })
    }

    /// Returns a successful response.
    pub(crate) fn send(&self, method: Method, url: &Url, upload: Option<&Upload>) -> Result<Response, Error> {
        let host = url[Position::BeforeHost..Position::AfterPort].to_owned();
        let response = self.runtime.block_on(self.exchange(method, url, upload));
        let response = response.map_err(|error| Error::Network { host, cause: root_cause(&*error).to_string() })?;

        if response.status.is_success() {
            Ok(response)
        } else {
            Err(response::refusal(response.status, &response.body, url))
        }
    }

    async fn exchange(&self, method: Method, url: &Url, upload: Option<&Upload>) -> Result<Response, Cause> {
        let mut request = self.client.request(method, url.clone());
        let mut upload_time = Duration::ZERO;
        if let Some(Upload { content, md5 }) = upload {
            // S3 requires the length even of an empty object.
            request = request.header(CONTENT_LENGTH, content.len()).header(CONTENT_MD5, md5).body(content.clone());
            upload_time = Duration::from_secs(content.len() as u64 / MIN_UPLOAD_BYTES_PER_SECOND);
        }

        let response = timeout(IDLE_TIMEOUT + upload_time, request.send()).await?;
        let mut response = response.map_err(reqwest::Error::without_url)?;

        let mut received = Vec::new();
        while let Some(chunk) = timeout(IDLE_TIMEOUT, response.chunk()).await?.map_err(reqwest::Error::without_url)? {
            received.extend_from_slice(&chunk);
        }
        Ok(Response { status: response.status(), headers: response.headers().clone(), body: received })
    }
}
