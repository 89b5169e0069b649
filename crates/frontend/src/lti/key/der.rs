//! Writes the two ASN.1 structures that hold RSA keys, in DER (ITU-T X.690).

use num_bigint::BigUint;

const INTEGER: u8 = 0x02;
const BIT_STRING: u8 = 0x03;
const NULL: u8 = 0x05;
const OBJECT_IDENTIFIER: u8 = 0x06;
const SEQUENCE: u8 = 0x30;
/// The identifier 1.2.840.113549.1.1.1.
const RSA_ENCRYPTION: [u8; 9] = [0x2a, 0x86, 0x48, 0x86, 0xf7, 0x0d, 0x01, 0x01, 0x01];

/// Encodes a sequence of integers, such as `RSAPrivateKey` (RFC 8017, appendix A.1.2).
pub(super) fn integers(numbers: &[BigUint]) -> Vec<u8> {
    element(SEQUENCE, &numbers.iter().flat_map(integer).collect::<Vec<_>>())
}

/// Wraps an `RSAPublicKey` in a `SubjectPublicKeyInfo` (RFC 3279, section 2.3.1).
pub(super) fn subject_public_key_info(public_key: &[u8]) -> Vec<u8> {
    let algorithm = [element(OBJECT_IDENTIFIER, &RSA_ENCRYPTION), element(NULL, &[])].concat();
    // The first byte counts the unused bits.
    let bits = [&[0][..], public_key].concat();
    element(SEQUENCE, &[element(SEQUENCE, &algorithm), element(BIT_STRING, &bits)].concat())
}

fn integer(number: &BigUint) -> Vec<u8> {
    let mut bytes = number.to_bytes_be();
    // The highest bit is the sign.
    if bytes[0] >= 0x80 {
        bytes.insert(0, 0);
    }
    element(INTEGER, &bytes)
}

fn element(tag: u8, content: &[u8]) -> Vec<u8> {
    let length = u16::try_from(content.len()).expect("ring accepts no key of 64 KiB");
    let header = match length.to_be_bytes() {
        [0, low @ 0..0x80] => vec![tag, low],
        [0, low] => vec![tag, 0x81, low],
        [high, low] => vec![tag, 0x82, high, low],
    };
    [&*header, content].concat()
}
