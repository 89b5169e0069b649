//! Parses OpenSSH public keys in `.pub` format and computes their fingerprints. See `PublicKey`.
//!
//! This module only validates a key's format. sshd verifies signatures.

use std::fmt;
use std::str::FromStr;

use base64::Engine as _;
use base64::engine::general_purpose::{STANDARD, STANDARD_NO_PAD};

/// The supported key types, each with the number of fields that follow the type name in the encoded key.
const TYPES: [(&str, usize); 7] = [
    (ED25519, 1),
    (RSA, 2),
    ("ecdsa-sha2-nistp256", 2),
    ("ecdsa-sha2-nistp384", 2),
    ("ecdsa-sha2-nistp521", 2),
    ("sk-ssh-ed25519@openssh.com", 2),
    ("sk-ecdsa-sha2-nistp256@openssh.com", 3),
];
const ED25519: &str = "ssh-ed25519";
const ED25519_BYTES: usize = 32;
const RSA: &str = "ssh-rsa";
/// The minimum size of an RSA modulus: 2,048 bits.
const MIN_RSA_BYTES: usize = 256;
/// The maximum length of a key's line. OpenSSH's largest key takes 2,800 bytes.
const MAX_LINE_BYTES: usize = 4096;

/// An OpenSSH public key, parsed from a line of a `.pub` file.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PublicKey {
    kind: &'static str,
    bytes: Vec<u8>,
    /// The comment after the key, such as `ada@laptop`.
    pub comment: String,
}

/// An error from parsing a public key. The message never quotes the input, because the input may be a private key.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum KeyError {
    /// The input is a private key.
    #[error("this is a private key, which you must keep to yourself; use the file that ends in .pub")]
    Private,
    /// The input has more than one line.
    #[error("this has several lines; add one key at a time")]
    SeveralLines,
    /// The input is a certificate, an obsolete key type, or not a key at all.
    #[error("this is not an Ed25519, ECDSA or RSA public key; use the line in ~/.ssh/id_ed25519.pub")]
    UnknownType,
    /// The key type is known, but the key data is incomplete or malformed.
    #[error("this key is incomplete or damaged; copy its whole line")]
    Damaged,
    /// The input is an RSA key with fewer than 2,048 bits.
    #[error("this RSA key has fewer than 2048 bits; create another key with `ssh-keygen -t ed25519`")]
    Weak,
}

impl PublicKey {
    /// Returns the fingerprint as `ssh-keygen -l` prints it.
    pub fn fingerprint(&self) -> String {
        format!("SHA256:{}", STANDARD_NO_PAD.encode(ring::digest::digest(&ring::digest::SHA256, &self.bytes)))
    }
}

impl fmt::Display for PublicKey {
    /// Writes the type and the key, without the comment.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} {}", self.kind, STANDARD.encode(&self.bytes))
    }
}

impl FromStr for PublicKey {
    type Err = KeyError;

    fn from_str(text: &str) -> Result<Self, KeyError> {
        let line = text.trim_start_matches('\u{feff}').trim();
        if line.contains("PRIVATE KEY") || line.starts_with("PuTTY-User-Key-File") {
            return Err(KeyError::Private);
        }
        let mut words = line.split_whitespace();
        let name = words.next().unwrap_or_default();
        let (kind, count) = *TYPES.iter().find(|(kind, _)| *kind == name).ok_or(KeyError::UnknownType)?;
        if line.contains('\n') {
            return Err(KeyError::SeveralLines);
        }
        let encoded = words.next().filter(|_| line.len() <= MAX_LINE_BYTES).ok_or(KeyError::Damaged)?;
        let bytes = STANDARD.decode(encoded).map_err(|_| KeyError::Damaged)?;
        let fields = fields(&bytes).filter(|fields| fields.len() == count + 1 && fields[0] == kind.as_bytes());
        let fields = fields.ok_or(KeyError::Damaged)?;
        if kind == ED25519 && fields[1].len() != ED25519_BYTES {
            return Err(KeyError::Damaged);
        }
        if kind == RSA && fields[2].iter().skip_while(|byte| **byte == 0).count() < MIN_RSA_BYTES {
            return Err(KeyError::Weak);
        }
        Ok(Self { kind, bytes, comment: words.collect::<Vec<_>>().join(" ") })
    }
}

/// Splits an encoded key into its length-prefixed fields.
fn fields(mut bytes: &[u8]) -> Option<Vec<&[u8]>> {
    let mut fields = Vec::new();
    while !bytes.is_empty() {
        let (length, rest) = bytes.split_first_chunk()?;
        let (field, rest) = rest.split_at_checked(usize::try_from(u32::from_be_bytes(*length)).ok()?)?;
        fields.push(field);
        bytes = rest;
    }
    Some(fields)
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    const ADA: &str = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIPmS5+fRlSpabjp17G0poCFQobnOAsfFfZSW9hrCAR0+";
    const ECDSA: &str = "ecdsa-sha2-nistp256 AAAAE2VjZHNhLXNoYTItbmlzdHAyNTYAAAAIbmlzdHAyNTYAAABBBDMDcJl7b1TwOzh5bH+zpRbluO5udfTRWy//f0/kT6Y68AyrFQ1AWnLvBKmdV2hoe5L4qtrgHlQRzH/5Np9Unfc=";
    const SHORT_RSA: &str = "ssh-rsa AAAAB3NzaC1yc2EAAAADAQABAAAAgQCl57dIYs6frBhS3RK3C33rXoBenQCYZ1X2ZmCtzwsAvhLFvqJTkZZz00pAU0JRYKrj65kG4lS+tZB/q9+zRyNOizE5SFyYCtHOjWnh33tNPuorzMAyZXQGR8NzRmTQri987GjnQtp9mo/iR2N5X3Q6HDmGsHzQ0M7XQAHi7mUcBw==";

    #[test]
    fn fingerprints_match_ssh_keygen() {
        let key: PublicKey = format!("\u{feff}{ADA}  ada at home\r\n").parse().unwrap();
        assert_eq!(key.fingerprint(), "SHA256:CVZUnulUuroWMz1Dq0Tf/xAXJDKWNeKRsu+1dtHYDlE");
        assert_eq!((&*key.to_string(), &*key.comment), (ADA, "ada at home"));
        assert_eq!(
            ECDSA.parse::<PublicKey>().unwrap().fingerprint(),
            "SHA256:ZZFvMUWMcJxg4Soh3ovD5193CsMIeDuoEhkE1C0z09U"
        );
    }

    #[test]
    fn rejects_invalid_keys_with_specific_errors() {
        for (text, error) in [
            ("-----BEGIN OPENSSH PRIVATE KEY-----\nb3Bl\n", KeyError::Private),
            ("", KeyError::UnknownType),
            (&format!("command=\"sh\" {ADA}"), KeyError::UnknownType),
            (&format!("{ADA}\n{ECDSA}"), KeyError::SeveralLines),
            (&ADA[..ADA.len() - 4], KeyError::Damaged),
            (&ADA.replace(ED25519, RSA), KeyError::Damaged),
            (ED25519, KeyError::Damaged),
            (SHORT_RSA, KeyError::Weak),
        ] {
            assert_eq!(text.parse::<PublicKey>(), Err(error), "{text}");
        }
    }

    proptest! {
        #[test]
        fn arbitrary_key_data_is_rejected_or_round_trips(rest in prop::collection::vec(0..40_u8, 0..60)) {
            let bytes = [&[0, 0, 0, 11], ED25519.as_bytes(), &rest].concat();
            if let Ok(key) = format!("{ED25519} {}", STANDARD.encode(bytes)).parse::<PublicKey>() {
                prop_assert_eq!(key.to_string().parse(), Ok(key));
            }
        }
    }
}
