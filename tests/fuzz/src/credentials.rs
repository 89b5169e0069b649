//! Fuzz targets for keys, tokens and other proofs of identity.

use std::sync::LazyLock;

use base64::Engine as _;
use base64::engine::general_purpose::{STANDARD, URL_SAFE_NO_PAD};
use lectern_base::ssh_key::PublicKey;
use lectern_rpc::gate::{Pass, PassKey};
use lectern_server::identity::id_token::{Expected, KeySet, verify};
use lectern_server::identity::redirect::extract_code;
use ring::signature::{Ed25519KeyPair, KeyPair as _};
use serde_json::json;

use crate::round_trip::{assert_display_round_trip, assert_round_trip_if_valid};

const EXPECTED: Expected<'_> =
    Expected { issuer: "https://uni.example", client_id: "lectern", nonce: Some("once"), now_ms: 1_000_000 };

/// Parses an ssh key, both as a line and as the bytes that the line encodes. An accepted key must print as two words,
/// because sshd would read anything else as options or as another key.
pub(crate) fn ssh_key(bytes: &[u8]) {
    let encoded = ["ssh-ed25519", "ssh-rsa"].map(|kind| format!("{kind} {}", STANDARD.encode(bytes)));
    for line in encoded.into_iter().chain([String::from_utf8_lossy(bytes).into_owned()]) {
        let Ok(key) = line.parse::<PublicKey>() else { continue };
        let printed = key.to_string();
        assert_eq!(printed.split(char::is_whitespace).count(), 2, "{printed}");
        assert_eq!(printed.parse().map(|again: PublicKey| again.fingerprint()), Ok(key.fingerprint()));
        assert!(!key.comment.contains(['\n', '\r']), "{key:?}");
    }
}

/// Verifies an ID token. The input's lines are a header, claims and another provider's keys. The target signs the token
/// itself, so that the claims are reached. Only a token with the right signature and claims may be accepted.
pub(crate) fn id_token(bytes: &[u8]) {
    static PAIR: LazyLock<Ed25519KeyPair> =
        LazyLock::new(|| Ed25519KeyPair::from_seed_unchecked(&[1; 32]).expect("the seed has 32 bytes"));
    let encode = |bytes: &[u8]| URL_SAFE_NO_PAD.encode(bytes);
    let key = json!({"crv": "Ed25519", "kid": "ours", "x": encode(PAIR.public_key().as_ref())});
    let keys: KeySet = serde_json::from_value(json!({"keys": [key]})).expect("it is a key set");
    assert!(verify(&String::from_utf8_lossy(bytes), &keys, &EXPECTED).is_err());

    let mut lines = bytes.split(|byte| *byte == b'\n');
    let [header, claims, other_keys] = std::array::from_fn(|_| lines.next().unwrap_or_default());
    let unsigned = format!("{}.{}", encode(header), encode(claims));
    let with_signature_of = |text: &str| format!("{unsigned}.{}", encode(PAIR.sign(text.as_bytes()).as_ref()));
    for forged in [format!("{unsigned}."), with_signature_of("another token")] {
        assert!(verify(&forged, &keys, &EXPECTED).is_err(), "{forged}");
    }
    let token = with_signature_of(&unsigned);
    if let Ok(other_keys) = serde_json::from_slice(other_keys) {
        assert!(verify(&token, &other_keys, &EXPECTED).is_err());
    }
    let Ok(claims) = verify(&token, &keys, &EXPECTED) else { return };
    assert_eq!((claims["iss"].as_str(), claims["nonce"].as_str()), (Some(EXPECTED.issuer), EXPECTED.nonce));
    assert!(claims["aud"].to_string().contains("\"lectern\""), "{claims:?}");
    // Clocks may differ by two minutes.
    assert!(claims["exp"].as_f64() > Some(880.0), "{claims:?}");
}

/// Parses certificate names, fingerprints, receipt keys, a gate's keys and passes, and the address after a sign-in.
pub(crate) fn credential(bytes: &[u8]) {
    let Ok(text) = str::from_utf8(bytes) else { return };
    assert_display_round_trip::<lectern_tls::Name>(text);
    assert_display_round_trip::<lectern_tls::Fingerprint>(text);
    assert_display_round_trip::<lectern_rpc::receipt::PublicKey>(text);
    assert_round_trip_if_valid(text, |text| Some(PassKey::from_text(text)?.to_text()), String::clone);
    if let Some(pass) = Pass::parse(text) {
        assert!(!pass.is_signed_by(&PassKey::new(&pass.gate_id, &[7; 32]).expect("the id was parsed")));
    }
    // An address belongs to one sign-in at most.
    let is_accepted = |state| extract_code(text, state, EXPECTED.issuer).is_ok();
    assert!(!(text.contains('?') && is_accepted("ours") && is_accepted("theirs")));
}
