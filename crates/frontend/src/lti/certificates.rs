//! The certificates of a campus's own certificate authority (CA).

use lectern_base::encoding::decode;
use lectern_tls::{CertificateDer, Validity};
use pem::{EncodeConfig, LineEnding, Pem};
use serde::{Deserialize, Serialize};

use crate::lti::Error;

const LABEL: &str = "CERTIFICATE";

/// One or more certificates, which are trusted instead of the system's CAs.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(try_from = "String", into = "String")]
pub struct Certificates(pub(crate) Vec<CertificateDer<'static>>);

impl Certificates {
    /// Reads a PEM file, or a binary one as Windows exports it. Anything else in the file, such as a key, is dropped.
    pub fn parse(file: &[u8]) -> Result<Self, Error> {
        let blocks = pem::parse_many(&*decode(file).text).map_err(|_| Error::NoCertificate)?;
        let blocks = blocks.into_iter().filter(|block| block.tag() == LABEL);

        let mut certificates: Vec<_> = blocks.map(|block| CertificateDer::from(block.into_contents())).collect();
        if certificates.is_empty() {
            certificates.push(file.to_vec().into());
        }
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
        let config = EncodeConfig::new().set_line_ending(LineEnding::LF);
        certificates.0.iter().map(|certificate| pem::encode_config(&Pem::new(LABEL, &**certificate), config)).collect()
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
