//! Verifies an ID token's signature (RFC 7515, RFC 7518, RFC 8037) and claims (OpenID Connect Core 1.0, 3.1.3.7).

use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use ring::signature::{self, RsaParameters, RsaPublicKeyComponents, UnparsedPublicKey, VerificationAlgorithm};
use serde::Deserialize;
use serde_json::{Map, Value};

use crate::identity::settings::GOOGLE;

/// The allowed clock skew between the provider and the cluster.
const LEEWAY_SECONDS: f64 = 120.0;

/// The provider's public keys (RFC 7517).
#[derive(Debug, Deserialize)]
pub struct KeySet {
    keys: Vec<Key>,
}

#[derive(Debug, Default, Deserialize)]
#[serde(default)]
struct Key {
    kid: Option<String>,
    r#use: Option<String>,
    /// An RSA key's modulus and exponent.
    n: String,
    e: String,
    /// An elliptic-curve key's curve name and coordinates.
    crv: String,
    x: String,
    y: String,
}

#[derive(Deserialize)]
struct Header {
    alg: String,
    kid: Option<String>,
    crit: Option<Value>,
}

/// The values that a token's claims are checked against.
pub struct Expected<'a> {
    /// The provider's issuer URL.
    pub issuer: &'a str,
    /// Lectern's client id at the provider.
    pub client_id: &'a str,
    /// `None` for a device-code sign-in, which has no nonce.
    pub nonce: Option<&'a str>,
    /// The current time, in Unix milliseconds.
    pub now_ms: i64,
}

/// Verifies a token and returns its claims, or a message that explains why it is invalid.
pub fn verify(token: &str, keys: &KeySet, expected: &Expected<'_>) -> Result<Map<String, Value>, String> {
    let malformed = || "it is not a signed JSON Web Token; turn off the encryption of ID tokens".to_owned();
    let (signed, signature) = token.rsplit_once('.').ok_or_else(malformed)?;
    let (header, payload) = signed.split_once('.').ok_or_else(malformed)?;
    let header: Header = decode_json(header).ok_or_else(malformed)?;
    let claims: Map<String, Value> = decode_json(payload).ok_or_else(malformed)?;
    let signature = decode(signature).ok_or_else(malformed)?;
    if header.crit.is_some() {
        return Err("its header needs an extension".into());
    }
    let algorithm = Algorithm::from_name(&header.alg);
    let algorithm = algorithm.ok_or_else(|| format!("it is signed with {}; choose RS256 or ES256", header.alg))?;
    let mut candidates = keys.keys.iter().filter(|key| {
        key.r#use.as_deref().is_none_or(|purpose| purpose == "sig") && (header.kid.is_none() || key.kid == header.kid)
    });
    if !candidates.any(|key| algorithm.verify(key, signed.as_bytes(), &signature).is_some()) {
        return Err("none of the provider's keys made its signature".into());
    }
    check_claims(&claims, expected).map(|()| claims)
}

fn check_claims(claims: &Map<String, Value>, expected: &Expected<'_>) -> Result<(), String> {
    let text = |name: &str| claims.get(name).and_then(Value::as_str);
    // Google documents both spellings of its issuer.
    let is_google_alias = expected.issuer == GOOGLE && text("iss") == GOOGLE.strip_prefix("https://");
    if text("iss") != Some(expected.issuer) && !is_google_alias {
        return Err(format!("its issuer is `{}`", text("iss").unwrap_or_default()));
    }
    let is_for_us = match claims.get("aud") {
        Some(Value::String(audience)) => audience == expected.client_id,
        Some(Value::Array(audiences)) => {
            audiences.iter().any(|audience| audience == expected.client_id)
                && (audiences.len() == 1 || text("azp").is_some())
        }
        _ => false,
    };
    if !is_for_us || text("azp").is_some_and(|party| party != expected.client_id) {
        return Err("it is for another client".into());
    }
    #[expect(clippy::cast_precision_loss, reason = "millisecond timestamps fit in f64 exactly")]
    let now = expected.now_ms as f64 / 1000.0;
    let time = |name: &str| claims.get(name).and_then(Value::as_f64);
    let has_expired = time("exp").is_none_or(|end| end + LEEWAY_SECONDS <= now);
    if has_expired || time("nbf").is_some_and(|start| now + LEEWAY_SECONDS < start) {
        return Err("it is not valid now; compare the clocks of provider and cluster".into());
    }
    if expected.nonce.is_some() && text("nonce") != expected.nonce {
        return Err("it belongs to another sign-in".into());
    }
    if text("sub").is_none_or(str::is_empty) {
        return Err("it has no subject".into());
    }
    Ok(())
}

/// A supported public-key signature algorithm. Shared secrets (`HS256`) and `none` are rejected.
enum Algorithm {
    Rsa(&'static RsaParameters),
    Curve(&'static str, &'static dyn VerificationAlgorithm),
}

impl Algorithm {
    fn from_name(name: &str) -> Option<Self> {
        Some(match name {
            "RS256" => Self::Rsa(&signature::RSA_PKCS1_2048_8192_SHA256),
            "RS384" => Self::Rsa(&signature::RSA_PKCS1_2048_8192_SHA384),
            "RS512" => Self::Rsa(&signature::RSA_PKCS1_2048_8192_SHA512),
            "PS256" => Self::Rsa(&signature::RSA_PSS_2048_8192_SHA256),
            "PS384" => Self::Rsa(&signature::RSA_PSS_2048_8192_SHA384),
            "PS512" => Self::Rsa(&signature::RSA_PSS_2048_8192_SHA512),
            "ES256" => Self::Curve("P-256", &signature::ECDSA_P256_SHA256_FIXED),
            "ES384" => Self::Curve("P-384", &signature::ECDSA_P384_SHA384_FIXED),
            "EdDSA" | "Ed25519" => Self::Curve("Ed25519", &signature::ED25519),
            _ => return None,
        })
    }

    fn verify(&self, key: &Key, message: &[u8], signature: &[u8]) -> Option<()> {
        match *self {
            Self::Rsa(parameters) => {
                // Strip leading zeros, since some providers prepend a sign byte.
                let number = |text| Some(decode(text)?.into_iter().skip_while(|byte| *byte == 0).collect::<Vec<_>>());
                let key = RsaPublicKeyComponents { n: number(&key.n)?, e: number(&key.e)? };
                key.verify(parameters, message, signature).ok()
            }
            Self::Curve(curve, algorithm) if curve == key.crv => {
                let x = decode(&key.x)?;
                // The prefix 4 marks an uncompressed point (SEC 1, 2.3.3).
                let point = if curve == "Ed25519" { x } else { [vec![4], x, decode(&key.y)?].concat() };
                UnparsedPublicKey::new(algorithm, point).verify(message, signature).ok()
            }
            Self::Curve(..) => None,
        }
    }
}

fn decode(text: &str) -> Option<Vec<u8>> {
    URL_SAFE_NO_PAD.decode(text.trim_end_matches('=')).ok()
}

fn decode_json<T: serde::de::DeserializeOwned>(text: &str) -> Option<T> {
    serde_json::from_slice(&decode(text)?).ok()
}

#[cfg(test)]
mod tests {
    use ring::rand::SystemRandom;
    use ring::signature::{ECDSA_P256_SHA256_FIXED_SIGNING, EcdsaKeyPair, Ed25519KeyPair, KeyPair as _};
    use serde_json::json;

    use super::*;

    const EXPECTED: Expected<'_> =
        Expected { issuer: "https://uni.example", client_id: "lectern", nonce: Some("once"), now_ms: 1_000_000 };

    fn encode(bytes: impl AsRef<[u8]>) -> String {
        URL_SAFE_NO_PAD.encode(bytes)
    }

    fn pair(seed: u8) -> Ed25519KeyPair {
        Ed25519KeyPair::from_seed_unchecked(&[seed; 32]).unwrap()
    }

    fn keys() -> KeySet {
        let key = |seed, kid| json!({"kty": "OKP", "crv": "Ed25519", "kid": kid, "x": encode(pair(seed).public_key())});
        serde_json::from_value(json!({"keys": [key(1, "old"), key(2, "new")]})).unwrap()
    }

    /// Returns the encoded header and payload of a valid token, with `changes` applied to its claims.
    fn unsigned(header: &Value, changes: &Value) -> String {
        let mut claims =
            json!({"iss": "https://uni.example", "aud": "lectern", "sub": "z", "exp": 1300, "nonce": "once"});
        claims.as_object_mut().unwrap().extend(changes.as_object().unwrap().clone());
        format!("{}.{}", encode(header.to_string()), encode(claims.to_string()))
    }

    fn token(header: &Value, changes: &Value, seed: u8) -> String {
        let signed = unsigned(header, changes);
        format!("{signed}.{}", encode(pair(seed).sign(signed.as_bytes())))
    }

    fn verify_with_claims(changes: &Value) -> Result<Map<String, Value>, String> {
        verify(&token(&json!({"alg": "EdDSA", "kid": "new"}), changes, 2), &keys(), &EXPECTED)
    }

    #[test]
    fn validates_token_claims() {
        for valid in [
            json!({}),
            json!({"aud": ["lectern"]}),
            json!({"aud": ["library", "lectern"], "azp": "lectern"}),
            json!({"exp": 900.5, "nbf": 1100}),
        ] {
            assert_eq!(verify_with_claims(&valid).unwrap()["sub"], "z", "{valid}");
        }
        for (changes, problem) in [
            (json!({"iss": "https://uni.example/"}), "issuer"),
            (json!({"aud": "library"}), "another client"),
            (json!({"aud": ["library", "lectern"]}), "another client"),
            (json!({"azp": "library"}), "another client"),
            (json!({"exp": 880}), "not valid now"),
            (json!({"exp": null}), "not valid now"),
            (json!({"nbf": 1200}), "not valid now"),
            (json!({"nonce": "twice"}), "another sign-in"),
            (json!({"nonce": null}), "another sign-in"),
            (json!({"sub": ""}), "no subject"),
        ] {
            assert!(verify_with_claims(&changes).unwrap_err().contains(problem), "{changes}");
        }
    }

    #[test]
    fn accepts_only_provider_signatures() {
        let verified = |header: Value, seed| verify(&token(&header, &json!({}), seed), &keys(), &EXPECTED).is_ok();
        assert!(verified(json!({"alg": "EdDSA"}), 1));
        assert!(!verified(json!({"alg": "EdDSA"}), 3));
        assert!(!verified(json!({"alg": "EdDSA", "kid": "new"}), 1));
        assert!(!verified(json!({"alg": "EdDSA", "crit": ["b64"]}), 1));
        for algorithm in ["none", "HS256", "RS256", "ES256"] {
            assert!(!verified(json!({"alg": algorithm}), 1), "{algorithm}");
        }
        assert!(verify(&format!("{}.", unsigned(&json!({"alg": "none"}), &json!({}))), &keys(), &EXPECTED).is_err());
    }

    #[test]
    fn verifies_p256_signature() {
        let (algorithm, random) = (&ECDSA_P256_SHA256_FIXED_SIGNING, SystemRandom::new());
        let document = EcdsaKeyPair::generate_pkcs8(algorithm, &random).unwrap();
        let pair = EcdsaKeyPair::from_pkcs8(algorithm, document.as_ref(), &random).unwrap();
        let (x, y) = pair.public_key().as_ref()[1..].split_at(32);
        let keys = serde_json::from_value(json!({"keys": [{"crv": "P-256", "x": encode(x), "y": encode(y)}]})).unwrap();
        let signed = unsigned(&json!({"alg": "ES256"}), &json!({}));
        let token = format!("{signed}.{}", encode(pair.sign(&random, signed.as_bytes()).unwrap()));
        assert_eq!(verify(&token, &keys, &EXPECTED).unwrap()["sub"], "z");
    }

    #[test]
    fn rejects_truncated_or_modified_token() {
        let (token, keys) = (token(&json!({"alg": "EdDSA"}), &json!({}), 1), keys());
        for at in 0..token.len() {
            assert!(verify(&token[..at], &keys, &EXPECTED).is_err(), "{at} bytes");
            for other in ["A", ".", "é", ""] {
                let changed = format!("{}{other}{}", &token[..at], &token[at + 1..]);
                assert!(changed == token || verify(&changed, &keys, &EXPECTED).is_err(), "{changed}");
            }
        }
    }
}
