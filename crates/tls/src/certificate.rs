//! Reads certificates from PEM files and checks their validity periods.

use std::fs;
use std::path::Path;

use jiff::Timestamp;
use lectern_base::encoding::decode;
pub use rustls::pki_types::CertificateDer;
use rustls::pki_types::pem::PemObject as _;
use x509_parser::prelude::{FromDer as _, X509Certificate};

use crate::{MaterialError, Untrusted};

/// A list of certificates: either a leaf certificate followed by its issuers, or a set of trusted CAs.
pub type Chain = Vec<CertificateDer<'static>>;

/// A certificate's validity period, in Unix seconds.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Validity {
    /// The start of the period, inclusive.
    pub not_before: i64,
    /// The end of the period, inclusive.
    pub not_after: i64,
}

impl Validity {
    /// Reads the validity period from a certificate.
    pub fn of(certificate: &CertificateDer<'_>) -> Result<Self, Untrusted> {
        let (_, parsed) = X509Certificate::from_der(certificate).map_err(|_| Untrusted::Unreadable)?;
        let validity = parsed.validity();
        Ok(Self { not_before: validity.not_before.timestamp(), not_after: validity.not_after.timestamp() })
    }

    /// Returns an error if `now` is outside the validity period.
    pub fn check(&self, now: i64) -> Result<(), Untrusted> {
        match *self {
            Self { not_after, .. } if now > not_after => Err(Untrusted::Expired { not_after }),
            Self { not_before, .. } if now < not_before => Err(Untrusted::NotYetValid { not_before }),
            Self { .. } => Ok(()),
        }
    }
}

/// Returns true if a client that checks host names would not accept the certificate for `host`.
pub fn lacks_host(certificate: &CertificateDer<'_>, host: &str) -> bool {
    let Ok(name) = rustls::pki_types::ServerName::try_from(host) else { return false };
    webpki::EndEntityCert::try_from(certificate)
        .and_then(|parsed| parsed.verify_is_valid_for_subject_name(&name))
        .is_err()
}

/// Reads all certificates from a PEM file. Fails if the file contains none.
pub fn read_certificates(path: &Path) -> Result<Chain, MaterialError> {
    let problem = |problem: String| MaterialError::File { path: path.to_owned(), problem };
    let bytes = fs::read(path).map_err(|error| problem(error.to_string()))?;
    let text = decode(&bytes).text;

    match CertificateDer::pem_slice_iter(text.as_bytes()).collect::<Result<Chain, _>>() {
        Ok(certificates) if certificates.is_empty() => Err(problem("it contains no certificate".into())),
        Ok(certificates) => Ok(certificates),
        Err(error) => Err(problem(describe_pem_error(&error))),
    }
}

/// Describes a PEM error without quoting the file's contents, which may be a private key.
pub(crate) fn describe_pem_error(error: &rustls::pki_types::pem::Error) -> String {
    match error {
        rustls::pki_types::pem::Error::Io(error) => error.to_string(),
        rustls::pki_types::pem::Error::NoItemsFound => "it contains no certificate or key".into(),
        _ => "it is not in PEM".into(),
    }
}

/// Formats a Unix time as a UTC timestamp for error messages.
pub(crate) fn format_timestamp(unix_seconds: i64) -> String {
    Timestamp::from_second(unix_seconds).map_or_else(|_| "a day out of range".into(), |at| at.to_string())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn reads_certificates_as_windows_saves_them() {
        let certificate = rcgen::generate_simple_self_signed([]).unwrap().cert;
        let text = format!("\u{feff}{}", certificate.pem());
        let utf16: Vec<u8> = text.encode_utf16().flat_map(u16::to_le_bytes).collect();

        let file = tempfile::NamedTempFile::new().unwrap();
        for bytes in [text.into_bytes(), utf16] {
            fs::write(&file, bytes).unwrap();
            assert_eq!(read_certificates(file.path()).unwrap(), [certificate.der().clone()]);
        }
    }
}
