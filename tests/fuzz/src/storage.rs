//! Fuzz targets for the responses of a backup's storage.

use lectern_server::s3::response;

const SIGNATURE: &str = "0123456789abcdef";

/// Reads a body as an error, as a listing and as lifecycle rules. An error's text must be safe for a terminal, and its
/// message must not repeat the request's signature.
pub(crate) fn s3_response(bytes: &[u8]) {
    let url = format!("http://localhost/?X-Amz-Signature={SIGNATURE}").parse().expect("the address is valid");
    let forbidden = 403.try_into().expect("the status is valid");

    let refusal = response::refusal(forbidden, bytes, &url);
    assert!(
        matches!(&refusal, lectern_server::s3::Error::Refused { message, .. } if !message.contains(SIGNATURE)),
        "{refusal:?}"
    );

    for error in response::listing(bytes).err().into_iter().chain([refusal]) {
        assert!(!error.to_string().contains(char::is_control), "{error:?}");
    }

    // A rule for a prefix covers everything below it.
    if response::expires_old_versions(bytes, "cs/") {
        assert!(response::expires_old_versions(bytes, "cs/locks/"));
    }
}
