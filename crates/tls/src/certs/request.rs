//! Private keys and certificate signing requests (PKCS #10, RFC 2986). With a request, a machine gets a certificate
//! without revealing its key.

use rcgen::{CertificateParams, CertificateSigningRequestParams, KeyPair, PublicKey, PublicKeyData as _};

use crate::certs::CertsError;

/// Generates a private key, in PEM.
pub fn generate_key() -> Result<String, CertsError> {
    Ok(KeyPair::generate()?.serialize_pem())
}

/// A certificate signing request with a verified signature, which proves that its creator has the private key.
#[derive(Clone, Debug)]
pub struct SigningRequest(pub(crate) PublicKey);

impl SigningRequest {
    /// Creates a DER-encoded signing request. `key` is the private key in PEM.
    pub fn encode(key: &str) -> Result<Vec<u8>, CertsError> {
        Ok(CertificateParams::default().serialize_request(&KeyPair::from_pem(key)?)?.der().to_vec())
    }

    /// Decodes a request in DER, and verifies its signature.
    pub fn decode(der: &[u8]) -> Result<Self, CertsError> {
        Ok(Self(CertificateSigningRequestParams::from_der(&der.into())?.public_key))
    }

    /// Returns the public key.
    pub fn public_key(&self) -> &[u8] {
        self.0.der_bytes()
    }
}

#[cfg(test)]
mod tests {
    use crate::{Name, read_certificates};
    use rcgen::{BasicConstraints, IsCa, SanType};
    use x509_parser::prelude::{FromDer as _, X509Certificate};

    use super::*;
    use crate::certs::{Authority, ValidityPeriod};

    #[test]
    fn damaged_signing_request_is_rejected() {
        let mut der = SigningRequest::encode(&generate_key().unwrap()).unwrap();
        assert!(SigningRequest::decode(&der).is_ok());
        *der.last_mut().unwrap() ^= 1;
        assert!(SigningRequest::decode(&der).is_err() && SigningRequest::decode(&[]).is_err());
    }

    #[test]
    fn x509_extensions_in_signing_request_are_ignored() {
        let mut params = CertificateParams::default();
        params.is_ca = IsCa::Ca(BasicConstraints::Unconstrained);
        params.subject_alt_names.push(SanType::URI("lectern://c/node/1".try_into().unwrap()));
        let request = params.serialize_request(&KeyPair::generate().unwrap()).unwrap();
        let request = SigningRequest::decode(request.der()).unwrap();

        let temp = tempfile::tempdir().unwrap();
        let authority = Authority::create(temp.path(), "c", ValidityPeriod::days(1)).unwrap();
        let tutor = Name::Tutor { cluster: "c".into(), name: "owl".into() };
        let path = temp.path().join("owl.pem");
        std::fs::write(&path, authority.sign(&request, &tutor, &[], ValidityPeriod::days(1)).unwrap()).unwrap();
        let certificate = read_certificates(&path).unwrap().remove(0);
        assert_eq!(Name::of(&certificate), Ok(tutor));
        assert!(!X509Certificate::from_der(&certificate).unwrap().1.is_ca());
    }
}
