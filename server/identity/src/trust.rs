//! TLS configuration for connecting to providers. Their certificates must be signed by the configured CA, or by a
//! system CA if none is configured.

use std::path::Path;
use std::sync::Arc;

use lectern_tls::read_certificates;
use rustls::{ClientConfig, RootCertStore};

/// Builds a TLS client configuration that trusts the CAs in `ca_file`, or the system's CAs. Fails if no CA can be
/// loaded.
pub(crate) fn client_config(ca_file: Option<&Path>) -> Result<Arc<ClientConfig>, String> {
    let certificates = match ca_file {
        Some(path) => read_certificates(path).map_err(|error| error.to_string())?,
        None => rustls_native_certs::load_native_certs().certs,
    };
    let mut trusted = RootCertStore::empty();
    if trusted.add_parsable_certificates(certificates).0 == 0 {
        return Err(match ca_file {
            Some(path) => format!("{} holds no certificate of an authority", path.display()),
            None => "this system trusts no authority; install ca-certificates, or name the provider's with `ca`".into(),
        });
    }
    let provider = Arc::new(rustls::crypto::ring::default_provider());
    let versions = ClientConfig::builder_with_provider(provider).with_safe_default_protocol_versions();
    let versions = versions.map_err(|error| error.to_string())?;
    Ok(Arc::new(versions.with_root_certificates(trusted).with_no_client_auth()))
}
