//! The tool's RSA key. Moodle accepts no other kind.
//!
//! ring signs with the key, but can't generate or encode one, so the `rsa` crate does that.

use std::fmt;
use std::sync::Arc;

use getrandom::SysRng;
use ring::rand::SystemRandom;
use ring::signature::{RSA_PKCS1_SHA256, RsaKeyPair};
use rsa::pkcs1::{DecodeRsaPublicKey as _, EncodeRsaPrivateKey as _};
use rsa::pkcs8::{EncodePublicKey as _, LineEnding};
use serde::{Deserialize, Serialize};

use crate::lti::Error;

const KEY_BITS: usize = 2_048;

/// The key with which Lectern proves to Moodle that it is the tool.
#[derive(Clone, Serialize, Deserialize)]
#[serde(try_from = "String", into = "String")]
pub struct PrivateKey {
    private_pem: String,
    public_pem: String,
    pair: Arc<RsaKeyPair>,
}

impl PrivateKey {
    /// Generates a key of 2,048 bits. This takes about a tenth of a second.
    pub fn generate() -> Result<Self, Error> {
        let key = rsa::PrivateKey::new(&mut SysRng, KEY_BITS).map_err(|_| Error::NoRandomness)?;
        let text = key.to_pkcs1_pem(LineEnding::LF).map_err(|_| Error::DamagedKey)?;
        Self::try_from(text.as_str().to_owned())
    }

    /// Returns the public key, as Moodle's form takes it.
    pub fn public_pem(&self) -> String {
        self.public_pem.clone()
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

    fn try_from(private_pem: String) -> Result<Self, Error> {
        let block = pem::parse(&private_pem).map_err(|_| Error::DamagedKey)?;
        // ring checks the sizes of the numbers, and that they belong together.
        let pair = RsaKeyPair::from_der(block.contents()).map_err(|_| Error::DamagedKey)?;

        let public = rsa::PublicKey::from_pkcs1_der(pair.public().as_ref()).map_err(|_| Error::DamagedKey)?;
        let public_pem = public.to_public_key_pem(LineEnding::LF).map_err(|_| Error::DamagedKey)?;
        Ok(Self { private_pem, public_pem, pair: Arc::new(pair) })
    }
}

impl From<PrivateKey> for String {
    fn from(key: PrivateKey) -> Self {
        key.private_pem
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
