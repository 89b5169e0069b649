//! Compares an account with what an identity provider, an imported file or Moodle says about a person.
//!
//! Sign-ins and imports apply these rules, so changing them needs a new data format.

use std::collections::BTreeSet;

use unicode_normalization::UnicodeNormalization as _;
use unicode_normalization::char::is_combining_mark;

use crate::v1::User;

/// How two names or two email addresses compare.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Likeness {
    /// They are equal, apart from how they are written.
    Same,
    /// Two names share a word, as after a marriage, or by chance.
    Similar,
    /// They have nothing in common.
    Different,
    /// One side has no value.
    Unknown,
}

/// Compares two people's names, ignoring case, accents, word order, and words such as a middle name that only one has.
pub fn of_names(one: &User, other: &User) -> Likeness {
    let (Some(one), Some(other)) = (name_words(one), name_words(other)) else { return Likeness::Unknown };
    let shared = one.intersection(&other).filter(|word| word.len() > 1).count();
    if one == other || (shared >= 2 && (one.is_subset(&other) || other.is_subset(&one))) {
        Likeness::Same
    } else if shared > 0 {
        Likeness::Similar
    } else {
        Likeness::Different
    }
}

/// Compares two people's email addresses.
pub fn of_emails(one: &User, other: &User) -> Likeness {
    if one.email.is_empty() || other.email.is_empty() {
        Likeness::Unknown
    } else if one.email.eq_ignore_ascii_case(&other.email) {
        Likeness::Same
    } else {
        Likeness::Different
    }
}

/// Returns `None` if the name is empty or only repeats the username, which is the default for a missing name.
fn name_words(user: &User) -> Option<BTreeSet<String>> {
    let plain: String = user.name.nfkd().filter(|c| !is_combining_mark(*c)).flat_map(char::to_lowercase).collect();
    let words = plain.split(|c: char| c.is_whitespace() || c.is_ascii_punctuation() || c == '’');
    let words: BTreeSet<String> = words.filter(|word| !word.is_empty()).map(str::to_owned).collect();
    (!words.is_empty() && !user.name.eq_ignore_ascii_case(&user.username)).then_some(words)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn compares_names() {
        let named = |name: &str| User { username: "zoe".into(), name: name.into(), ..User::default() };
        for (one, other, expected) in [
            ("Zoë O’Neil", "O'NEIL, Zoe", Likeness::Same),
            ("Zoe Zhang", "Dr. Zoe M. Zhang", Likeness::Same),
            ("王伟", "王伟", Likeness::Same),
            ("John Smith", "Jane Smith", Likeness::Similar),
            ("John A. Smith", "John B. Smith", Likeness::Similar),
            ("Smith", "Jane Smith", Likeness::Similar),
            ("Ada M. King", "Zoe M. Zhang", Likeness::Different),
            ("Zoe", "Zoe Zhang", Likeness::Unknown),
            ("", "", Likeness::Unknown),
        ] {
            assert_eq!(of_names(&named(one), &named(other)), expected, "{one} and {other}");
        }
    }
}
