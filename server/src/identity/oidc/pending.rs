//! The state of a pending sign-in. The client holds this state in encrypted form, so that any node can finish the
//! sign-in.

use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use ring::aead::{Aad, CHACHA20_POLY1305, LessSafeKey, NONCE_LEN, Nonce, UnboundKey};
use ring::rand::{SecureRandom as _, SystemRandom};
use serde::{Deserialize, Serialize};

/// The secret state of one pending sign-in.
#[derive(Serialize, Deserialize)]
pub(super) struct Pending {
    pub(super) expires_at_ms: i64,
    pub(super) grant: Grant,
}

/// The OAuth grant that is used to obtain the provider's tokens.
#[derive(Serialize, Deserialize)]
pub(super) enum Grant {
    /// The authorization code flow with PKCE (RFC 7636).
    Code { redirect_uri: String, state: String, nonce: String, verifier: String },
    /// The device authorization grant (RFC 8628).
    Device { device_code: String, verifier: Option<String> },
}

/// The key that all nodes of a cluster use to encrypt pending sign-ins.
pub struct SealingKey(LessSafeKey);

impl SealingKey {
    /// Creates the key from a 32-byte secret that all nodes share.
    pub fn new(secret: &[u8; 32]) -> Self {
        Self(LessSafeKey::new(UnboundKey::new(&CHACHA20_POLY1305, secret).expect("ChaCha20 keys are 32 bytes long")))
    }

    /// Encrypts a pending sign-in and binds it to the provider `issuer`.
    pub(super) fn seal(&self, pending: &Pending, issuer: &str) -> Vec<u8> {
        let nonce: [u8; NONCE_LEN] = random();
        let mut text = serde_json::to_vec(pending).expect("the pending sign-in serializes to JSON");
        let sealed = self.0.seal_in_place_append_tag(Nonce::assume_unique_for_key(nonce), Aad::from(issuer), &mut text);
        sealed.expect("the text is far below the cipher's limit");
        [&nonce[..], &text].concat()
    }

    /// Decrypts a pending sign-in. Returns `None` if the data was modified, was encrypted by another cluster, or
    /// belongs to another provider.
    pub(super) fn open(&self, sealed: &[u8], issuer: &str) -> Option<Pending> {
        let (nonce, text) = sealed.split_first_chunk::<NONCE_LEN>()?;
        let mut text = text.to_vec();
        let text = self.0.open_in_place(Nonce::assume_unique_for_key(*nonce), Aad::from(issuer), &mut text).ok()?;
        serde_json::from_slice(text).ok()
    }
}

/// Returns `N` random bytes as URL-safe Base64.
pub(super) fn random_text<const N: usize>() -> String {
    URL_SAFE_NO_PAD.encode(random::<N>())
}

fn random<const N: usize>() -> [u8; N] {
    let mut bytes = [0; N];
    SystemRandom::new().fill(&mut bytes).expect("the system random generator works");
    bytes
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn foreign_or_modified_data_cannot_be_decrypted() {
        let key = SealingKey::new(&[7; 32]);
        let pending = Pending {
            expires_at_ms: 5,
            grant: Grant::Device { device_code: "the device code".into(), verifier: None },
        };
        let sealed = key.seal(&pending, "https://a.example");
        assert!(!String::from_utf8_lossy(&sealed).contains("device"));
        assert_eq!(SealingKey::new(&[7; 32]).open(&sealed, "https://a.example").unwrap().expires_at_ms, 5);
        assert!(SealingKey::new(&[8; 32]).open(&sealed, "https://a.example").is_none());
        assert!(key.open(&sealed, "https://b.example").is_none());
        for at in 0..sealed.len() {
            let mut changed = sealed.clone();
            changed[at] ^= 1;
            assert!(key.open(&changed, "https://a.example").is_none(), "byte {at}");
            assert!(key.open(&sealed[..at], "https://a.example").is_none(), "{at} bytes");
        }
    }
}
