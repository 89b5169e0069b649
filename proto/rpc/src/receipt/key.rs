//! Ed25519 keys for signing and verifying receipts.

use std::fmt;
use std::str::FromStr;

use ring::signature::{ED25519, Ed25519KeyPair, KeyPair as _, UnparsedPublicKey};

const KEY_BYTES: usize = 32;
/// The length of a key id, in hexadecimal digits.
const ID_DIGITS: usize = 16;

/// A private key that signs receipts. Its `Debug` output shows only the id of the public key.
pub struct SigningKey(Ed25519KeyPair);

impl SigningKey {
    /// Derives the key from a secret seed.
    pub fn from_seed(seed: &[u8; KEY_BYTES]) -> Self {
        Self(Ed25519KeyPair::from_seed_unchecked(seed).expect("any 32 bytes are a valid Ed25519 seed"))
    }

    /// Returns the matching public key.
    pub fn public(&self) -> PublicKey {
        PublicKey(self.0.public_key().as_ref().try_into().expect("a public key has 32 bytes"))
    }

    pub(crate) fn sign(&self, bytes: &[u8]) -> Vec<u8> {
        self.0.sign(bytes).as_ref().to_vec()
    }
}

impl fmt::Debug for SigningKey {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "SigningKey({})", self.public().id())
    }
}

/// A public key that verifies receipts. Its text form is 64 hexadecimal digits.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct PublicKey([u8; KEY_BYTES]);

/// The error returned when a text or byte slice is not a valid public key.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("a public key is 64 hexadecimal digits, as `receipt keys` prints them")]
pub struct BadKey;

impl PublicKey {
    /// Returns the id that identifies this key in receipts: the first 16 hexadecimal digits of its BLAKE3 hash.
    pub fn id(&self) -> String {
        blake3::hash(&self.0).to_hex()[..ID_DIGITS].to_owned()
    }

    /// Returns the key's 32 raw bytes.
    pub fn as_bytes(&self) -> &[u8] {
        &self.0
    }

    pub(crate) fn has_signed(&self, bytes: &[u8], signature: &[u8]) -> bool {
        UnparsedPublicKey::new(&ED25519, &self.0).verify(bytes, signature).is_ok()
    }
}

impl TryFrom<&[u8]> for PublicKey {
    type Error = BadKey;

    fn try_from(bytes: &[u8]) -> Result<Self, BadKey> {
        bytes.try_into().map(Self).map_err(|_| BadKey)
    }
}

impl FromStr for PublicKey {
    type Err = BadKey;

    fn from_str(text: &str) -> Result<Self, BadKey> {
        let key = from_hex(&text.trim().to_ascii_lowercase()).ok_or(BadKey)?;
        Self::try_from(&*key)
    }
}

impl fmt::Display for PublicKey {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&hex::encode(self.0))
    }
}

/// Decodes lowercase hexadecimal. Rejects uppercase, so that a receipt has only one valid encoding.
pub(crate) fn from_hex(text: &str) -> Option<Vec<u8>> {
    if text.bytes().any(|byte| byte.is_ascii_uppercase()) {
        return None;
    }
    hex::decode(text).ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Also checks that a signing key's `Debug` output doesn't reveal the secret.
    #[test]
    fn public_key_round_trips() {
        let key = SigningKey::from_seed(&[7; KEY_BYTES]);
        let public = key.public();
        assert_eq!(public.to_string().parse(), Ok(public));
        assert_eq!(public.to_string().to_uppercase().parse(), Ok(public));
        assert_eq!(PublicKey::try_from(public.as_bytes()), Ok(public));
        assert_eq!(format!("{key:?}"), format!("SigningKey({})", public.id()));
        for wrong in ["", "00", &"0".repeat(63), &"0".repeat(66), &"g".repeat(64)] {
            assert_eq!(wrong.parse::<PublicKey>(), Err(BadKey), "{wrong}");
        }
    }
}
