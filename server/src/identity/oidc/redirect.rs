//! Parses the authorization response in the URL that the provider redirects the browser to (RFC 6749, 4.1.2; RFC 9207).

use std::collections::HashMap;

use url::form_urlencoded;

use super::FinishError;

/// Extracts the authorization code from a redirect URL that the browser opened or the user pasted. A code without a URL
/// is also accepted, because PKCE ties the code to this sign-in.
pub fn extract_code(pasted: &str, state: &str, issuer: &str) -> Result<String, FinishError> {
    // Remove whitespace, since terminals and mail clients wrap long lines.
    let pasted: String = pasted.split_whitespace().collect();
    let pasted = pasted.trim_matches(['"', '\'', '<', '>']);
    let Some((_, query)) = pasted.split_once('?') else {
        let is_code = pasted.len() >= 16 && !pasted.contains("://");
        return if is_code { Ok(pasted.to_owned()) } else { Err(FinishError::MissingCode) };
    };
    let query = query.split('#').next().unwrap_or_default();
    let parameters: HashMap<_, _> = form_urlencoded::parse(query.as_bytes()).collect();
    let parameter = |name: &str| parameters.get(name).map(|value| &**value);
    if parameter("code").or(parameter("error")).is_none() {
        return Err(FinishError::MissingCode);
    }
    if parameter("state") != Some(state) || parameter("iss").is_some_and(|actual_issuer| actual_issuer != issuer) {
        return Err(FinishError::OtherSignIn);
    }
    match parameter("error") {
        Some(error) => Err(FinishError::Declined(parameter("error_description").unwrap_or(error).to_owned())),
        None => Ok(parameter("code").unwrap_or_default().to_owned()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn code(pasted: &str) -> Result<String, FinishError> {
        extract_code(pasted, "s1", "https://uni.example")
    }

    #[test]
    fn extracts_code_from_pasted_text() {
        for pasted in [
            "http://127.0.0.1:4711/callback?code=0123456789%2Fabcdef&state=s1",
            "/callback?state=s1&code=0123456789%2Fabcdef&iss=https%3A%2F%2Funi.example",
            " \"127.0.0.1:4711/callback?code=01234567\n  89%2Fabcdef&state=s1#\"\r\n",
            "0123456789/abcdef",
        ] {
            assert_eq!(code(pasted).as_deref(), Ok("0123456789/abcdef"), "{pasted}");
        }
    }

    #[test]
    fn classifies_invalid_redirects() {
        for text in ["", "yes", "https://uni.example/login/step/2", "https://uni.example/auth?client_id=x&state=s1"] {
            assert_eq!(code(text), Err(FinishError::MissingCode), "{text}");
        }
        for text in ["/?code=c", "/?code=c&state=s0", "/?code=c&state=s1&iss=https://other.example", "/?error=e"] {
            assert_eq!(code(text), Err(FinishError::OtherSignIn), "{text}");
        }
        let declined = code("/?error=access_denied&error_description=Not+in+the+group&state=s1");
        assert_eq!(declined, Err(FinishError::Declined("Not in the group".into())));
    }
}
