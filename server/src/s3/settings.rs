//! Where a bucket is and who may use it, from an `s3://` address and the variables that the AWS CLI reads.

use std::fmt;
use std::path::PathBuf;
use std::str::FromStr;

use rusty_s3::{Credentials, UrlStyle};
use url::Url;

use crate::s3::Error;

/// The variables that hold a key. They only make sense together.
pub const CREDENTIAL_VARIABLES: [&str; 3] = ["AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY", "AWS_SESSION_TOKEN"];
/// The variables that say how to reach the storage.
pub const ENDPOINT_VARIABLES: [&str; 5] =
    ["AWS_ENDPOINT_URL_S3", "AWS_ENDPOINT_URL", "AWS_REGION", "AWS_DEFAULT_REGION", "AWS_CA_BUNDLE"];

/// A bucket and a prefix in it, written as `s3://BUCKET/PREFIX`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Address {
    bucket: String,
    /// Empty, or ends with a slash.
    pub(crate) prefix: String,
}

impl FromStr for Address {
    type Err = Error;

    fn from_str(text: &str) -> Result<Self, Error> {
        let path = text.strip_prefix("s3://").ok_or(Error::InvalidAddress)?.trim_end_matches('/');
        if !path.split('/').all(is_plain_name) {
            return Err(Error::InvalidAddress);
        }

        Ok(match path.split_once('/') {
            Some((bucket, prefix)) => Self { bucket: bucket.into(), prefix: format!("{prefix}/") },
            None => Self { bucket: path.into(), prefix: String::new() },
        })
    }
}

impl fmt::Display for Address {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(format!("s3://{}/{}", self.bucket, self.prefix).trim_end_matches('/'))
    }
}

/// Returns true if a name means the same in a URL, in a shell and on every S3 server.
fn is_plain_name(name: &str) -> bool {
    !matches!(name, "" | "." | "..") && name.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"-_.".contains(&byte))
}

pub(crate) struct Settings {
    pub(crate) bucket: rusty_s3::Bucket,
    pub(crate) credentials: Credentials,
    pub(crate) ca_bundle: Option<PathBuf>,
}

impl Settings {
    pub(crate) fn read(address: &Address, variable: &dyn Fn(&str) -> Option<String>) -> Result<Self, Error> {
        let credentials = match CREDENTIAL_VARIABLES.map(variable) {
            [Some(key), Some(secret), Some(token)] => Credentials::new_with_token(key, secret, token),
            [Some(key), Some(secret), None] => Credentials::new(key, secret),
            _ => return Err(Error::NoCredentials),
        };

        let [s3_endpoint, endpoint, region, default_region, ca_bundle] = ENDPOINT_VARIABLES.map(variable);
        let region = region.or(default_region).unwrap_or_else(|| "us-east-1".into());
        if !is_plain_name(&region) {
            return Err(Error::Setting { name: "AWS_REGION", problem: "write a name such as eu-west-1".into() });
        }

        // Amazon's wildcard certificate doesn't cover a bucket name with dots.
        let endpoint = s3_endpoint.or(endpoint);
        let style =
            if endpoint.is_some() || address.bucket.contains('.') { UrlStyle::Path } else { UrlStyle::VirtualHost };
        let endpoint = endpoint.unwrap_or_else(|| format!("https://s3.{region}.amazonaws.com"));

        let invalid = || Error::Setting {
            name: "AWS_ENDPOINT_URL",
            problem: "write a URL such as https://s3.example.org".into(),
        };
        let endpoint = Url::parse(&endpoint).map_err(|_| invalid())?;
        let bucket = rusty_s3::Bucket::new(endpoint, style, address.bucket.clone(), region).map_err(|_| invalid())?;

        Ok(Self { bucket, credentials, ca_bundle: ca_bundle.map(PathBuf::from) })
    }
}
