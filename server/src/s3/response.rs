//! Interprets the bodies of S3's responses: errors, listings and lifecycle rules.

use reqwest::StatusCode;
use rusty_s3::actions::{ListObjectsV2, ListObjectsV2Response};
use url::Url;

use crate::s3::Error;
use crate::s3::xml::Element;

pub(crate) const MAX_MESSAGE_CHARS: usize = 300;
const MAX_CODE_CHARS: usize = 64;
/// The parameters that make a signed URL grant access.
const SECRET_PARAMETERS: [&str; 2] = ["X-Amz-Signature", "X-Amz-Security-Token"];
const LISTING_START: &str = r#"<ListBucketResult xmlns="http://s3.amazonaws.com/doc/2006-03-01/">"#;

/// Returns the error for an unsuccessful response to a request for `url`. See "Error responses" in the API Reference.
pub fn refusal(status: StatusCode, body: &[u8], url: &Url) -> Error {
    let document = Element::parse(body).unwrap_or_default();

    let is_code = |code: &&str| {
        (1..=MAX_CODE_CHARS).contains(&code.len())
            && code.chars().all(|character| character.is_ascii_alphanumeric() || "._".contains(character))
    };
    let code = document.text_of("Code").filter(is_code).or(status.canonical_reason()).unwrap_or_default();
    let message = printable(document.text_of("Message").unwrap_or_default(), url);

    Error::Refused { status: status.as_u16(), code: code.into(), message }
}

/// Makes a server's message one short line that is safe for a terminal. Some servers repeat the signed request in it.
fn printable(message: &str, url: &Url) -> String {
    let secrets: Vec<_> = url.query_pairs().filter(|(name, _)| SECRET_PARAMETERS.contains(&&**name)).collect();
    let is_secret =
        |word: &str| secrets.iter().any(|(name, value)| word.contains(&**value) || word.contains(&format!("{name}=")));

    one_line(message, is_secret)
}

/// Joins the printable words of a text, and hides the secret ones.
fn one_line(message: &str, is_secret: impl Fn(&str) -> bool) -> String {
    let words = message.split(|character: char| !character.is_alphanumeric() && !character.is_ascii_graphic());
    let words: Vec<_> = words.filter(|word| !word.is_empty()).map(|it| if is_secret(it) { "…" } else { it }).collect();
    words.join(" ").trim_end_matches('.').chars().take(MAX_MESSAGE_CHARS).collect()
}

/// Parses a page of `ListObjectsV2`, in any namespace. Google Cloud Storage has its own, and some servers have none.
pub fn listing(body: &[u8]) -> Result<ListObjectsV2Response, Error> {
    let text = String::from_utf8_lossy(body);
    let content = text.split_once("<ListBucketResult").and_then(|(_, rest)| rest.split_once('>'));
    let Some((_, content)) = content.filter(|_| text.trim_end().ends_with("</ListBucketResult>")) else {
        return Err(Error::Listing("it is incomplete, or this is not an S3 server".into()));
    };

    // The parser's errors quote the document.
    let page = ListObjectsV2::parse_response(&format!("{LISTING_START}{content}"));
    page.map_err(|error| Error::Listing(one_line(&error.to_string(), |_| false)))
}

/// Returns true if a response to `GetBucketLifecycleConfiguration` has a rule that expires the noncurrent versions of
/// all objects below `prefix`.
pub fn expires_old_versions(body: &[u8], prefix: &str) -> bool {
    let document = Element::parse(body).unwrap_or_default();

    document.children().any(|rule| {
        rule.text_of("Status") == Some("Enabled") && expires_every_old_version(rule) && covers(rule, prefix)
    })
}

fn expires_every_old_version(rule: &Element) -> bool {
    // `NewerNoncurrentVersions` keeps that many old versions for good, and a deleted object has only one.
    rule.child("NoncurrentVersionExpiration").is_some_and(|expiration| {
        expiration.child("NoncurrentDays").is_some()
            && matches!(expiration.text_of("NewerNoncurrentVersions"), None | Some("0"))
    })
}

/// Returns true if a rule applies to every object below `prefix`. A filter by tag or size leaves some out.
fn covers(rule: &Element, prefix: &str) -> bool {
    let Some(filter) = rule.child("Filter") else {
        return prefix.starts_with(rule.text_of("Prefix").unwrap_or_default());
    };

    let conditions = filter.child("And").unwrap_or(filter);
    conditions.children().all(|condition| condition.name == "Prefix")
        && prefix.starts_with(conditions.text_of("Prefix").unwrap_or_default())
}

#[cfg(test)]
mod tests {
    use std::fmt::Write as _;

    use proptest::prelude::*;
    use proptest::test_runner::RngSeed;
    use quick_xml::escape::escape;

    use super::*;

    const SIGNATURE: &str = "0123456789abcdef";
    const DOCUMENTS: [&str; 3] = [
        "<Error><Code>SlowDown</Code><Message>Wait &amp; retry &#x41;</Message></Error>",
        "<ListBucketResult><Contents><Key>a</Key><Size>1</Size></Contents></ListBucketResult>",
        "<L><Rule><Status>Enabled</Status><Filter/><NoncurrentVersionExpiration/></Rule></L>",
    ];

    fn refused(body: &[u8]) -> (String, String) {
        let url = Url::parse(&format!("http://localhost/?X-Amz-Signature={SIGNATURE}&X-Amz-Security-Token=t%2Bk"));
        match refusal(StatusCode::FORBIDDEN, body, &url.unwrap()) {
            Error::Refused { code, message, .. } => (code, message),
            other => panic!("{other}"),
        }
    }

    fn error_with(message: &str) -> Vec<u8> {
        format!("<?xml version=\"1.0\"?>\n<Error><Code>X</Code><Message>{}</Message></Error>", escape(message)).into()
    }

    #[test]
    fn shows_message_without_secrets() {
        assert_eq!(refused(DOCUMENTS[0].as_bytes()), ("SlowDown".into(), "Wait & retry A".into()));
        assert_eq!(refused(b"<html>Denied"), ("Forbidden".into(), String::new()));
        assert_eq!(refused(&error_with("Bad t+k in\n/?X-Amz-Security-Token=t%2Bk")).1, "Bad … in …");
    }

    #[test]
    fn unreadable_listing_is_one_safe_line() {
        let body = DOCUMENTS[1].replace("<Size>1", "<Size>1\u{9b}2J\nx");

        let message = listing(body.as_bytes()).unwrap_err().to_string();
        assert!(message.contains("1 2J x"), "{message:?}");
    }

    #[test]
    fn only_a_rule_for_all_old_versions_counts() {
        let expires = |status: &str, filter: &str, expiration: &str| {
            let expiration = format!("<NoncurrentVersionExpiration>{expiration}</NoncurrentVersionExpiration>");
            let rule = format!("<Rule><Status>{status}</Status>{filter}{expiration}</Rule>");
            expires_old_versions(format!("<LifecycleConfiguration>{rule}</LifecycleConfiguration>").as_bytes(), "cs/")
        };
        let days = "<NoncurrentDays>30</NoncurrentDays>";

        for filter in ["", "<Filter/>", "<Prefix>cs</Prefix>", "<Filter><Prefix>cs/</Prefix></Filter>"] {
            assert!(expires("Enabled", filter, days), "{filter}");
        }
        for filter in [
            "<Prefix>math/</Prefix>",
            "<Filter><Prefix>cs/locks/</Prefix></Filter>",
            "<Filter><And><Prefix>cs/</Prefix><Tag/></And></Filter>",
        ] {
            assert!(!expires("Enabled", filter, days), "{filter}");
        }
        assert!(!expires("Disabled", "", days));
        assert!(!expires("Enabled", "", &format!("{days}<NewerNoncurrentVersions>1</NewerNoncurrentVersions>")));
    }

    proptest! {
        #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), ..ProptestConfig::default() })]

        #[test]
        fn damaged_responses_never_panic(
            document in prop::sample::select(&DOCUMENTS[..]),
            edits in prop::collection::vec((any::<prop::sample::Index>(), any::<u8>(), 0..3), 0..6),
        ) {
            let mut body = document.as_bytes().to_vec();
            for (index, byte, kind) in edits {
                let at = index.index(body.len());
                match kind {
                    0 => body[at] = byte,
                    1 => body.insert(at, b"<>/&;#"[usize::from(byte) % 6]),
                    _ => body.truncate(at + 1),
                }
            }

            let (code, message) = refused(&body);
            prop_assert!(!(code + &message).contains(char::is_control));
            prop_assert!(!expires_old_versions(&body, ""));
            let _either = listing(&body);
        }

        #[test]
        fn message_is_one_safe_line(before in "(?s).{0,400}", after in "(?s).{0,20}") {
            let (code, message) = refused(&error_with(&format!("{before}{SIGNATURE}{after}")));

            prop_assert_eq!(code, "X");
            prop_assert!(message.chars().count() <= MAX_MESSAGE_CHARS);
            prop_assert!(!message.contains(SIGNATURE) && !message.contains(char::is_control));
        }

        /// `prune` would delete the files of the backups that a partial listing leaves out.
        #[test]
        fn listing_is_whole_or_an_error(
            keys in prop::collection::vec("[a-z0-9/&<é.-]{1,20}", 0..8),
            namespace in prop::sample::select(&["", r#" xmlns="http://doc.s3.amazonaws.com/2006-03-01""#][..]),
            cut in any::<prop::sample::Index>(),
        ) {
            let mut body = format!("<?xml version='1.0'?><ListBucketResult{namespace}><IsTruncated>false</IsTruncated>");
            for key in &keys {
                write!(body, "<Contents><Key>{}</Key><Generation>7</Generation></Contents>", escape(key)).unwrap();
            }
            let body = (body + "</ListBucketResult>").into_bytes();

            let listed: Vec<_> = listing(&body).unwrap().contents.into_iter().map(|entry| entry.key).collect();
            prop_assert_eq!(listed, keys);
            prop_assert!(listing(&body[..cut.index(body.len())]).is_err());
        }
    }
}
