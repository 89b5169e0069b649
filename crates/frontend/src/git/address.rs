//! Parses assignment addresses in git remote URLs.

use std::str::FromStr;

use crate::session::args::AssignmentRef;

/// An assignment address such as `cs101/hw1`. Also accepts `cs101/hw1.git`, `/cs101/hw1` and `lectern://cs101/hw1`.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Address(pub AssignmentRef);

impl FromStr for Address {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let path = text.strip_prefix("lectern://").unwrap_or(text).trim_matches('/');
        path.strip_suffix(".git").unwrap_or(path).parse().map(Self)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn parses_git_style_addresses() {
        let expected = Ok(Address(AssignmentRef::new("cs101", "hw1")));
        for text in ["cs101/hw1", "cs101/hw1/", "/cs101/hw1.git", "lectern://cs101/hw1"] {
            assert_eq!(text.parse(), expected, "{text}");
        }
        for text in ["", "cs101", "https://example.org/cs101/hw1", "/.git", "cs101/.git"] {
            assert!(text.parse::<Address>().is_err(), "{text}");
        }
    }
}
