//! Decides which servers' certificates to trust.

use std::path::Path;

use rustls::{ClientConfig, RootCertStore};

use crate::s3::http::Cause;

/// Trusts the certificates in `ca_bundle`, or else the system's CAs.
pub(crate) fn config(ca_bundle: Option<&Path>) -> Result<ClientConfig, Cause> {
    if let Some(path) = ca_bundle {
        return Ok(lectern_tls::web_client_config(lectern_tls::read_certificates(path)?)?);
    }

    let mut roots = RootCertStore::empty();
    roots.add_parsable_certificates(rustls_native_certs::load_native_certs().certs);

    let provider = lectern_tls::provider();
    let builder = ClientConfig::builder_with_provider(provider).with_safe_default_protocol_versions()?;
    Ok(builder.with_root_certificates(roots).with_no_client_auth())
}
