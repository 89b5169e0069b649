//! The tool's RSA key. Moodle accepts no other kind.

mod der;
mod generate;

use std::fmt;
use std::sync::Arc;

use ring::rand::SystemRandom;
use ring::signature::{RSA_PKCS1_SHA256, RsaKeyPair};
use serde::{Deserialize, Serialize};

use crate::lti::{Error, pem};

const PRIVATE_LABEL: &str = "RSA PRIVATE KEY";

/// The key with which Lectern proves to Moodle that it is the tool.
#[derive(Clone, Serialize, Deserialize)]
#[serde(try_from = "String", into = "String")]
pub struct PrivateKey {
    pkcs1: Vec<u8>,
    pair: Arc<RsaKeyPair>,
}

impl PrivateKey {
    /// Generates a key of 2,048 bits. This takes about a tenth of a second.
    pub fn generate() -> Result<Self, Error> {
        Self::from_pkcs1(generate::private_key(&SystemRandom::new()).map_err(|_| Error::NoRandomness)?)
    }

    /// ring checks the sizes of the numbers, and that they belong together.
    fn from_pkcs1(pkcs1: Vec<u8>) -> Result<Self, Error> {
        let pair = RsaKeyPair::from_der(&pkcs1).map_err(|_| Error::DamagedKey)?;
        Ok(Self { pkcs1, pair: Arc::new(pair) })
    }

    /// Returns the public key, as Moodle's form takes it.
    pub fn public_pem(&self) -> String {
        pem::encode("PUBLIC KEY", &der::subject_public_key_info(self.pair.public().as_ref()))
    }

    /// Signs with RS256 (RFC 7518, section 3.3).
    pub(crate) fn sign(&self, message: &[u8]) -> Result<Vec<u8>, Error> {
        let mut signature = vec![0; self.pair.public().modulus_len()];
        let signed = self.pair.sign(&RSA_PKCS1_SHA256, &SystemRandom::new(), message, &mut signature);
        signed.map(|()| signature).map_err(|_| Error::DamagedKey)
    }
}

impl fmt::Debug for PrivateKey {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.debug_struct("PrivateKey").finish_non_exhaustive()
    }
}

impl TryFrom<String> for PrivateKey {
    type Error = Error;

    fn try_from(text: String) -> Result<Self, Error> {
        let block = pem::decode(PRIVATE_LABEL, &text).and_then(|mut blocks| blocks.pop());
        Self::from_pkcs1(block.ok_or(Error::DamagedKey)?)
    }
}

impl From<PrivateKey> for String {
    fn from(key: PrivateKey) -> Self {
        pem::encode(PRIVATE_LABEL, &key.pkcs1)
    }
}

#[cfg(test)]
mod tests {
    use ring::signature::{RSA_PKCS1_2048_8192_SHA256, UnparsedPublicKey};

    use super::*;

    #[test]
    fn saved_key_signs_for_its_public_key() {
        let key = PrivateKey::generate().unwrap();
        let saved = PrivateKey::try_from(String::from(key.clone())).unwrap();
        let signature = saved.sign(b"grades").unwrap();

        let public = UnparsedPublicKey::new(&RSA_PKCS1_2048_8192_SHA256, key.pair.public().as_ref());
        assert!(public.verify(b"grades", &signature).is_ok());
        // Every RSA key of 2,048 bits starts like this.
        assert!(
            key.public_pem().starts_with("-----BEGIN PUBLIC KEY-----\nMIIBIjANBgkqhkiG9w0BAQEFAAOCAQ8AMIIBCgKCAQEA")
        );
        assert_ne!(key.public_pem(), PrivateKey::generate().unwrap().public_pem());
        assert_eq!(format!("{key:?}"), "PrivateKey { .. }");
    }
}
