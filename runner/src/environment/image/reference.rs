//! Parses references to container images, which are either names or file paths.

use std::path::{Path, PathBuf};
use std::sync::LazyLock;

use fancy_regex::Regex;
use lectern_frontend::session::{Error, Result};

/// The grammar of `[HOST[:PORT]/]PATH[:TAG][@DIGEST]`, after <https://github.com/distribution/reference>.
static REFERENCE: LazyLock<Regex> = LazyLock::new(|| {
    let (host, part) = (r"[a-zA-Z0-9][a-zA-Z0-9.-]*(?::[0-9]+)?", "[a-z0-9]+(?:[._-]+[a-z0-9]+)*");
    let (tag, digest) = ("[a-zA-Z0-9_][a-zA-Z0-9_.-]{0,127}", "sha256:[0-9a-f]{64}");
    Regex::new(&format!("^(?:{host}/)?{part}(?:/{part})*(?::{tag})?(?:@{digest})?$")).expect("the regex is valid")
});
/// The maximum length of a name, in bytes.
const MAX_NAME_BYTES: usize = 500;
/// The extensions of image files. An argument such as `grader.tar` is always treated as a file, and is never looked up
/// in a registry.
const FILE_EXTENSIONS: [&str; 4] = ["tar", "gz", "tgz", "oci"];

/// Where an image comes from.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ImageRef {
    /// The name or ID (`sha256:…`) of an installed image, or a reference to a registry.
    Name(String),
    /// A file from `docker save` or `podman save`.
    File(PathBuf),
}

impl ImageRef {
    /// Parses an image name, and never treats it as a file path. Use this for input from other machines, which must not
    /// be able to refer to local files.
    pub fn name(text: &str) -> Result<Self> {
        if text.len() > MAX_NAME_BYTES || !REFERENCE.is_match(text).unwrap_or(false) {
            return Err(Error::usage(format!("`{text}` is not an image name, such as ghcr.io/cs101/grader:2026")));
        }
        Ok(Self::Name(text.into()))
    }

    /// Parses a command-line argument, which is a file or a name.
    pub fn from_argument(text: &str) -> Result<Self> {
        let path = Path::new(text);
        if path.is_file() {
            return Ok(Self::File(path.into()));
        }
        let has_extension = path.extension().is_some_and(|end| FILE_EXTENSIONS.iter().any(|known| end == *known));
        if has_extension || text.starts_with(['/', '.']) {
            return Err(Error::local_file(format!("{text} is not a file; create one with `docker save`")));
        }
        Self::name(text)
    }
}

/// Splits a registry reference into its repository and its digest. The tag is dropped.
pub(super) fn split(reference: &str) -> (&str, Option<&str>) {
    let (name, digest) = reference.split_once('@').map_or((reference, None), |(name, digest)| (name, Some(digest)));
    let repository = name.rsplit_once(':').filter(|(_, tag)| !tag.contains('/')).map_or(name, |(rest, _)| rest);
    (repository, digest)
}

/// Returns true if the registry is on this machine. As in Docker, such a registry needs no TLS.
pub(super) fn is_loopback(reference: &str) -> bool {
    let host = reference.split_once('/').and_then(|(address, _)| address.split(':').next());
    matches!(host, Some("localhost" | "127.0.0.1"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn malformed_image_names_are_rejected() {
        let pinned = format!("localhost:5000/a/b:1.0@sha256:{}", "0".repeat(64));
        for name in ["debian", "gradescope/autograder-base:ubuntu-22.04", &pinned] {
            assert!(ImageRef::name(name).is_ok(), "{name}");
        }
        for name in ["", "-x", "/etc/passwd", "../x", "a b", "Debian", "docker://debian", "a@sha256:12", "a\n"] {
            assert!(ImageRef::name(name).is_err(), "{name}");
        }
        assert!(ImageRef::from_argument("missing.tar").unwrap_err().to_string().contains("not a file"));
    }

    #[test]
    fn registry_port_is_not_mistaken_for_tag() {
        assert_eq!(split("localhost:5000/a"), ("localhost:5000/a", None));
        assert_eq!(split("localhost:5000/a:1@sha256:0"), ("localhost:5000/a", Some("sha256:0")));
        assert!(is_loopback("localhost:5000/a") && !is_loopback("localhost.example.org/a"));
    }
}
