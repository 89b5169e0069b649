//! The certificates of a campus's own certificate authority (CA).

use lectern_tls::{CertificateDer, Validity};
use serde::{Deserialize, Serialize};

use crate::lti::{Error, pem};

const LABEL: &str = "CERTIFICATE";

/// One or more certificates, which are trusted instead of the public CAs.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(try_from = "String", into = "String")]
pub struct Certificates(pub(crate) Vec<CertificateDer<'static>>);

impl Certificates {
    /// Reads a PEM file, or a binary one as Windows exports it. Anything else in the file, such as a key, is dropped.
    pub fn parse(file: &[u8]) -> Result<Self, Error> {
        let mut blocks = pem::decode(LABEL, &String::from_utf8_lossy(file)).ok_or(Error::NoCertificate)?;
        if blocks.is_empty() {
            blocks.push(file.to_vec());
        }

        let certificates: Vec<_> = blocks.into_iter().map(CertificateDer::from).collect();
        if certificates.iter().any(|certificate| Validity::of(certificate).is_err()) {
            return Err(Error::NoCertificate);
        }
        Ok(Self(certificates))
    }
}

impl TryFrom<String> for Certificates {
    type Error = Error;

    fn try_from(text: String) -> Result<Self, Error> {
        Self::parse(text.as_bytes())
    }
}

impl From<Certificates> for String {
    fn from(certificates: Certificates) -> Self {
        certificates.0.iter().map(|certificate| pem::encode(LABEL, certificate)).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn reads_files_as_people_save_them() {
        let key = rcgen::KeyPair::generate().unwrap();
        let certificate = rcgen::CertificateParams::default().self_signed(&key).unwrap();
        let binary = Certificates::parse(certificate.der()).unwrap();

        let with_key = format!("\u{feff}{}{}", certificate.pem(), key.serialize_pem()).replace('\n', "\r\n");
        assert_eq!(Certificates::parse(with_key.as_bytes()).unwrap(), binary);
        assert_eq!(String::from(binary), certificate.pem().replace('\r', ""));

        for other in [String::new(), key.serialize_pem(), certificate.pem()[..90].to_owned()] {
            assert!(matches!(Certificates::parse(other.as_bytes()), Err(Error::NoCertificate)));
        }
    }
}
