//! Reads Ollama's address from `OLLAMA_HOST`, by Ollama's own rules.

use std::net::{IpAddr, Ipv6Addr};

const DEFAULT_PORT: u16 = 11_434;

/// Converts a value of `OLLAMA_HOST` to a URL. Every part of the value is optional.
///
/// The port defaults to 11434, unless the value has a scheme. An address that means "listen everywhere" becomes the
/// loopback address.
pub fn url(variable: &str) -> String {
    let value = variable.trim().trim_matches(['"', '\'']).trim();
    let (scheme, rest, default_port) = match value.split_once("://") {
        Some(("http", rest)) => ("http", rest, 80),
        Some(("https", rest)) => ("https", rest, 443),
        Some((scheme, rest)) => (scheme, rest, DEFAULT_PORT),
        None => ("http", value, DEFAULT_PORT),
    };
    let (authority, path) = rest.split_once('/').unwrap_or((rest, ""));
    let is_bare_ipv6 = authority.trim_matches(['[', ']']).parse::<Ipv6Addr>().is_ok();
    let (host, port) = authority.rsplit_once(':').filter(|_| !is_bare_ipv6).unwrap_or((authority, ""));
    let port = port.parse().unwrap_or(default_port);
    let host = match host.trim_matches(['[', ']']).parse() {
        Ok(IpAddr::V6(address)) if address.is_unspecified() => "[::1]".into(),
        Ok(IpAddr::V6(address)) => format!("[{address}]"),
        _ if matches!(host, "" | "0.0.0.0") => "127.0.0.1".into(),
        _ => host.to_owned(),
    };
    format!("{scheme}://{host}:{port}/{path}").trim_end_matches('/').into()
}

/// Removes the user and password from a URL, which need not be valid, so that it can be shown.
pub fn without_credentials(url: &str) -> String {
    let Some((before, host)) = url.rsplit_once('@') else { return url.into() };
    before.split_once("://").map_or_else(|| host.into(), |(scheme, _)| format!("{scheme}://{host}"))
}

#[cfg(test)]
mod tests {
    #[test]
    fn hides_credentials() {
        assert_eq!(super::without_credentials("https://ops:p@ss@gpu:443/ollama"), "https://gpu:443/ollama");
        assert_eq!(super::without_credentials("ops:pass@gpu"), "gpu");
    }

    #[test]
    fn fills_in_missing_parts() {
        for (value, url) in [
            ("", "http://127.0.0.1:11434"),
            ("0.0.0.0", "http://127.0.0.1:11434"),
            (":8000", "http://127.0.0.1:8000"),
            (" \"gpu:8000/\" ", "http://gpu:8000"),
            ("gpu:99999", "http://gpu:11434"),
            ("http://gpu", "http://gpu:80"),
            ("https://gpu/ollama/", "https://gpu:443/ollama"),
            ("::1", "http://[::1]:11434"),
            ("[::]:8000", "http://[::1]:8000"),
        ] {
            assert_eq!(super::url(value), url, "{value}");
        }
    }
}
