//! The client for servers outside the cluster: Moodle, identity providers, S3 and language models.

use std::error::Error;
use std::io;
use std::net::IpAddr;
use std::sync::Arc;

use reqwest::{Client, ClientBuilder, redirect};
use rustls::{CertificateError, ClientConfig, RootCertStore};
use url::Url;

use crate::bundle::BundleVerifier;
use crate::{Chain, provider};

/// There is no CA to verify a server with.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum NoAuthority {
    /// None of the certificates that the user has named is usable.
    #[error("the CA file holds no certificate of an authority")]
    InBundle,
    /// The system has no CAs.
    #[error("this system trusts no authority; install ca-certificates, or name a CA file")]
    InSystem,
}

/// Starts building an HTTP client for the server at `url`. It trusts only `bundle`, or else the system's CAs.
///
/// The client follows no redirects, and never uses a proxy for a server on this machine.
pub fn web_client(url: &Url, bundle: Option<Chain>) -> Result<ClientBuilder, NoAuthority> {
    let mut builder = Client::builder().redirect(redirect::Policy::none());
    if url.scheme() == "https" {
        builder = builder.use_preconfigured_tls(web_client_config(bundle)?);
    }
    if is_loopback(url) {
        builder = builder.no_proxy();
    }
    Ok(builder)
}

/// Returns the TLS configuration of [`web_client`]. Unlike a connection to a node, it verifies host names.
pub fn web_client_config(bundle: Option<Chain>) -> Result<ClientConfig, NoAuthority> {
    let builder = ClientConfig::builder_with_provider(provider()).with_safe_default_protocol_versions();
    let builder = builder.expect("ring supports the default versions");

    if let Some(bundle) = bundle {
        let verifier = Arc::new(BundleVerifier::new(bundle)?);
        return Ok(builder.dangerous().with_custom_certificate_verifier(verifier).with_no_client_auth());
    }

    // One odd certificate in the system's store must not make the others unusable.
    let mut roots = RootCertStore::empty();
    roots.add_parsable_certificates(rustls_native_certs::load_native_certs().certs);
    if roots.is_empty() {
        return Err(NoAuthority::InSystem);
    }
    Ok(builder.with_root_certificates(roots).with_no_client_auth())
}

/// Returns true if the URL's host is this machine.
pub fn is_loopback(url: &Url) -> bool {
    let host = url.host_str().unwrap_or_default().trim_matches(['[', ']']);
    host == "localhost" || host.parse().is_ok_and(|address: IpAddr| address.is_loopback())
}

/// Returns the innermost error, such as a refused connection. The outer ones only add the HTTP library's own wording.
pub fn root_cause<'a>(error: &'a (dyn Error + 'static)) -> &'a (dyn Error + 'static) {
    // `io::Error::source` skips the error that it wraps.
    if let Some(wrapped) = error.downcast_ref::<io::Error>().and_then(io::Error::get_ref) {
        return root_cause(wrapped);
    }
    error.source().map_or(error, root_cause)
}

/// Returns what is wrong with the server's certificate, if that is why a request failed.
pub fn certificate_error(error: &reqwest::Error) -> Option<&CertificateError> {
    match root_cause(error).downcast_ref()? {
        rustls::Error::InvalidCertificate(problem) => Some(problem),
        _ => None,
    }
}
