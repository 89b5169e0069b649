//! Trusts a web server outside the cluster, such as a campus's Moodle, by certificates that the user has named.

use std::sync::Arc;

use rustls::client::WebPkiServerVerifier;
use rustls::client::danger::{HandshakeSignatureValid, ServerCertVerified, ServerCertVerifier};
use rustls::pki_types::{CertificateDer, ServerName, UnixTime};
use rustls::{CertificateError, DigitallySignedStruct, RootCertStore, SignatureScheme};

use crate::{Chain, NoAuthority, Validity, provider};

/// Accepts a certificate that a CA in the bundle has signed, or that is itself in the bundle.
///
/// `openssl req -x509` marks a self-signed certificate as a CA and gives it no alternative name, and webpki refuses it
/// for both. The user has named exactly this certificate, so only its dates are checked. The server must still
/// prove that it has the key.
#[derive(Debug)]
pub(crate) struct BundleVerifier {
    bundle: Chain,
    standard: Arc<WebPkiServerVerifier>,
}

impl BundleVerifier {
    pub(crate) fn new(bundle: Chain) -> Result<Self, NoAuthority> {
        let mut roots = RootCertStore::empty();
        roots.add_parsable_certificates(bundle.clone());

        let standard = WebPkiServerVerifier::builder_with_provider(Arc::new(roots), provider()).build();
        let standard = standard.map_err(|_| NoAuthority::InBundle)?;
        Ok(Self { bundle, standard })
    }
}

impl ServerCertVerifier for BundleVerifier {
    fn verify_server_cert(
        &self,
        certificate: &CertificateDer<'_>,
        intermediates: &[CertificateDer<'_>],
        name: &ServerName<'_>,
        ocsp: &[u8],
        now: UnixTime,
    ) -> Result<ServerCertVerified, rustls::Error> {
        if !self.bundle.iter().any(|trusted| trusted.as_ref() == certificate.as_ref()) {
            return self.standard.verify_server_cert(certificate, intermediates, name, ocsp, now);
        }

        let validity = Validity::of(certificate).map_err(|_| CertificateError::BadEncoding)?;
        match now.as_secs().cast_signed() {
            now if now < validity.not_before => Err(CertificateError::NotValidYet.into()),
            now if now > validity.not_after => Err(CertificateError::Expired.into()),
            _ => Ok(ServerCertVerified::assertion()),
        }
    }

    fn verify_tls12_signature(
        &self,
        message: &[u8],
        certificate: &CertificateDer<'_>,
        signature: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, rustls::Error> {
        self.standard.verify_tls12_signature(message, certificate, signature)
    }

    fn verify_tls13_signature(
        &self,
        message: &[u8],
        certificate: &CertificateDer<'_>,
        signature: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, rustls::Error> {
        self.standard.verify_tls13_signature(message, certificate, signature)
    }

    fn supported_verify_schemes(&self) -> Vec<SignatureScheme> {
        self.standard.supported_verify_schemes()
    }
}

#[cfg(test)]
mod tests {
    use rcgen::{BasicConstraints, CertificateParams, IsCa, KeyPair, date_time_ymd};

    use super::*;

    /// Returns a certificate like that of `openssl req -x509`.
    fn self_signed(last_year: i32) -> CertificateDer<'static> {
        let mut params = CertificateParams::default();
        params.is_ca = IsCa::Ca(BasicConstraints::Unconstrained);
        params.not_after = date_time_ymd(last_year, 1, 1);
        params.self_signed(&KeyPair::generate().unwrap()).unwrap().der().clone()
    }

    #[test]
    fn accepts_self_signed_certificate_only_from_bundle() {
        let [trusted, expired, other] = [2999, 2001, 2999].map(self_signed);
        let verifier = BundleVerifier::new(vec![trusted.clone(), expired.clone()]).unwrap();

        let name = ServerName::try_from("localhost").unwrap();
        let is_accepted = |it| verifier.verify_server_cert(&it, &[], &name, &[], UnixTime::now()).is_ok();
        assert_eq!([trusted, expired, other].map(is_accepted), [true, false, false]);
    }
}
