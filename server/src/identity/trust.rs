//! TLS configuration for connecting to providers. Their certificates must be signed by the configured CA, or by a
//! system CA if none is configured. A configured self-signed certificate is trusted too.

use std::path::Path;
use std::sync::Arc;

use lectern_tls::{Validity, read_certificates};
use rustls::client::WebPkiServerVerifier;
use rustls::client::danger::{HandshakeSignatureValid, ServerCertVerified, ServerCertVerifier};
use rustls::pki_types::{CertificateDer, ServerName, UnixTime};
use rustls::{ClientConfig, DigitallySignedStruct, Error, RootCertStore, SignatureScheme};

/// Builds a TLS client configuration that trusts the CAs in `ca_file`, or the system's CAs. Fails if no CA can be
/// loaded.
pub(crate) fn client_config(ca_file: Option<&Path>) -> Result<Arc<ClientConfig>, String> {
    let certificates = match ca_file {
        Some(path) => read_certificates(path).map_err(|error| error.to_string())?,
        None => rustls_native_certs::load_native_certs().certs,
    };
    let pinned = if ca_file.is_some() { certificates.clone() } else { Vec::new() };
    let mut trusted = RootCertStore::empty();
    if trusted.add_parsable_certificates(certificates).0 == 0 {
        return Err(match ca_file {
            Some(path) => format!("{} holds no certificate of an authority", path.display()),
            None => "this system trusts no authority; install ca-certificates, or name the provider's with `ca`".into(),
        });
    }
    let provider = lectern_tls::provider();
    let by_ca = WebPkiServerVerifier::builder_with_provider(Arc::new(trusted), Arc::clone(&provider)).build();
    let verifier = Verifier { by_ca: by_ca.map_err(|error| error.to_string())?, pinned };
    let versions = ClientConfig::builder_with_provider(provider).with_safe_default_protocol_versions();
    let versions = versions.map_err(|error| error.to_string())?;
    Ok(Arc::new(versions.dangerous().with_custom_certificate_verifier(Arc::new(verifier)).with_no_client_auth()))
}

/// Verifies a server's certificate in the usual way, or by comparing it with the configured certificates.
///
/// `openssl req -x509` marks a self-signed certificate as a CA, and `webpki` rejects that in a server's certificate.
#[derive(Debug)]
struct Verifier {
    by_ca: Arc<WebPkiServerVerifier>,
    pinned: Vec<CertificateDer<'static>>,
}

impl ServerCertVerifier for Verifier {
    fn verify_server_cert(
        &self,
        end_entity: &CertificateDer<'_>,
        intermediates: &[CertificateDer<'_>],
        server_name: &ServerName<'_>,
        ocsp_response: &[u8],
        now: UnixTime,
    ) -> Result<ServerCertVerified, Error> {
        if !self.pinned.iter().any(|pinned| pinned.as_ref() == end_entity.as_ref()) {
            return self.by_ca.verify_server_cert(end_entity, intermediates, server_name, ocsp_response, now);
        }
        // This exact certificate is configured as trusted, and the handshake proves that the server holds its key. So
        // there is no need to check the host name.
        let now = i64::try_from(now.as_secs()).unwrap_or(i64::MAX);
        let checked = Validity::of(end_entity).and_then(|validity| validity.check(now));
        checked.map(|()| ServerCertVerified::assertion()).map_err(|problem| Error::General(problem.to_string()))
    }

    fn verify_tls12_signature(
        &self,
        message: &[u8],
        certificate: &CertificateDer<'_>,
        signed: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        self.by_ca.verify_tls12_signature(message, certificate, signed)
    }

    fn verify_tls13_signature(
        &self,
        message: &[u8],
        certificate: &CertificateDer<'_>,
        signed: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        self.by_ca.verify_tls13_signature(message, certificate, signed)
    }

    fn supported_verify_schemes(&self) -> Vec<SignatureScheme> {
        self.by_ca.supported_verify_schemes()
    }
}
