//! Validates user-supplied file names, so that downloads are safe to write to any file system.

use std::collections::BTreeSet;

use unicode_normalization::UnicodeNormalization;

use crate::store::limits;
use crate::store::phrases::{because, names};
use crate::store::refusal::{Failure, Result, refuse};
use crate::store::validate::is_forbidden_char;

/// The maximum length of one path component in bytes, which is the limit of common file systems.
const MAX_COMPONENT_BYTES: usize = 255;

/// Validates file names and returns them in Unicode NFC form. Refuses the first name that is unsafe or collides with
/// another. If `directory` is true, the names may be relative paths.
pub(crate) fn check<'a>(names: impl Iterator<Item = &'a str>, directory: bool) -> Result<Vec<String>> {
    let mut checked = Vec::new();
    let (mut files, mut directories) = (BTreeSet::new(), BTreeSet::new());
    for name in names {
        let name = check_one(name, directory)?;
        // Names that differ only in case overwrite each other on macOS and Windows.
        let folded = name.to_lowercase();
        if files.contains(&folded) || directories.contains(&folded) {
            return Err(duplicate_name(&name));
        }
        for (at, _) in folded.match_indices('/') {
            if files.contains(&folded[..at]) {
                return Err(duplicate_name(&name));
            }
            directories.insert(folded[..at].to_owned());
        }
        files.insert(folded);
        checked.push(name);
    }
    Ok(checked)
}

fn check_one(name: &str, directory: bool) -> Result<String> {
    let shown = name.escape_debug().to_string();
    let name: String = name.nfc().collect();
    if name.len() > limits::FILE_NAME_BYTES {
        return Err(crate::store::validate::too_long(&names::a_file_name(), name.len(), limits::FILE_NAME_BYTES).into());
    }
    if name.chars().any(|c| is_forbidden_char(c) || is_direction_mark(c)) {
        return refuse(because::file_name_control(&shown));
    }
    if name.contains('\\') {
        return refuse(because::file_name_backslash(&shown));
    }
    if !directory && name.contains('/') {
        return refuse(because::file_name_directory(&shown));
    }
    for component in name.split('/') {
        match component {
            "" => return refuse(because::file_name_empty_part(&shown)),
            "." | ".." => return refuse(because::file_name_dots(&shown)),
            _ if component.len() > MAX_COMPONENT_BYTES => return refuse(because::file_name_long_part(&shown)),
            _ if component.trim() != component => return refuse(because::file_name_space(&shown)),
            _ => {}
        }
    }
    Ok(name)
}

fn duplicate_name(name: &str) -> Failure {
    because::file_name_taken(&name).with("name", name).into()
}

fn is_direction_mark(c: char) -> bool {
    matches!(c, '\u{200E}' | '\u{200F}' | '\u{061C}')
}

#[cfg(test)]
mod tests {
    use super::*;

    fn check_names(names: &[&str], directory: bool) -> std::result::Result<Vec<String>, &'static str> {
        check(names.iter().copied(), directory).map_err(|failure| match failure {
            crate::store::refusal::Failure::Refused(refusal) => refusal.reason.as_str(),
            crate::store::refusal::Failure::Store(error) => panic!("{error}"),
        })
    }

    #[test]
    fn rejects_unsafe_names() {
        for name in [
            "",
            "/etc/passwd",
            "../up",
            "a/../b",
            "a//b",
            "a/",
            "./a",
            "a\\b",
            "a\u{0}",
            "a\nb",
            "a\u{202E}fdp",
            " a",
            "a\u{200F}",
        ] {
            assert_eq!(check_names(&[name], true), Err("INVALID_ARGUMENT"), "{name:?}");
        }
        assert_eq!(check_names(&[&"x".repeat(401)], true), Err("TOO_LONG"));
        assert_eq!(check_names(&["src/main.c"], false), Err("INVALID_ARGUMENT"));
    }

    #[test]
    fn rejects_colliding_names() {
        for names in [["a", "a"], ["a.txt", "A.TXT"], ["é", "e\u{301}"], ["a", "a/b"], ["a/b", "A"]] {
            assert_eq!(check_names(&names, true), Err("DUPLICATE_NAME"), "{names:?}");
        }
    }

    #[test]
    fn normalises_valid_names_to_nfc() {
        assert_eq!(check_names(&["e\u{301}.txt"], false), Ok(vec!["é.txt".to_owned()]));
        assert_eq!(check_names(&["src/a.c", "src/b.c"], true), Ok(vec!["src/a.c".to_owned(), "src/b.c".to_owned()]));
    }
}
