//! Turns the names of people and files into file names that every file system accepts, for bulk downloads.
//!
//! The result depends only on the input, so a student gets the same folder in every run and on every machine. If a name
//! has to be changed, a hash of the original name is added as a suffix, so different names never collide. A name that
//! already seems to end in such a suffix also gets a suffix added.

use crate::text;

/// The maximum length of a name in bytes. A longer name is changed. The limit leaves room for the suffix that is added
/// to the name during a download.
const MAX_NAME_BYTES: usize = 180;
/// The number of characters kept from the original stem when a name is changed.
const MAX_STEM_CHARS: usize = 40;
/// The number of hexadecimal digits in the hash suffix.
const HASH_DIGITS: usize = 8;
/// Names that Windows reserves for devices, whatever the extension.
const WINDOWS_DEVICE_NAMES: [&str; 4] = ["con", "prn", "aux", "nul"];
/// File names that turn their parent folder into a repository. These are dangerous because Git and Mercurial run
/// commands from a repository's configuration, even when a shell only displays the repository's status.
const REPOSITORY_NAMES: [&str; 3] = [".git", ".hg", "head"];

/// Returns a safe version of a single path component. The result is never empty, `.` or `..`.
pub fn component(name: &str) -> String {
    if is_portable(name) { name.to_owned() } else { with_hash_suffix(name) }
}

/// Returns a safe replacement if this path component would turn its parent folder into a repository. Returns `None` for
/// any other name.
pub fn escape_repository_name(name: &str) -> Option<String> {
    REPOSITORY_NAMES.iter().any(|reserved| name.eq_ignore_ascii_case(reserved)).then(|| with_hash_suffix(name))
}

fn with_hash_suffix(name: &str) -> String {
    let is_extension = |extension: &str| {
        (1..=8).contains(&extension.len()) && extension.bytes().all(|byte| byte.is_ascii_alphanumeric())
    };
    let (stem, extension) = match name.rsplit_once('.') {
        Some((stem, extension)) if is_extension(extension) => (stem, format!(".{extension}")),
        _ => (name, String::new()),
    };
    let safe_stem: String =
        stem.chars().filter(|c| !text::is_unsafe(*c)).map(|c| if is_reserved_char(c) { '_' } else { c }).collect();
    let safe_stem: String = safe_stem.trim_matches([' ', '.', '~']).chars().take(MAX_STEM_CHARS).collect();
    let hash = blake3::hash(name.as_bytes()).to_hex();
    format!("{}~{}{extension}", safe_stem.trim_end_matches([' ', '.']), &hash[..HASH_DIGITS])
}

/// Returns a safe, `/`-separated relative path. Drops components that could lead out of the folder, and renames
/// components that would turn a folder into a repository.
pub fn path(name: &str) -> String {
    let parts = name.split('/').filter(|part| !matches!(*part, "" | "." | ".."));
    let parts: Vec<String> =
        parts.map(|name| escape_repository_name(name).unwrap_or_else(|| component(name))).collect();
    if parts.is_empty() { component("") } else { parts.join("/") }
}

fn is_portable(name: &str) -> bool {
    let stem = name.split('.').next().unwrap_or_default().trim_end().to_lowercase();
    let is_port = |port: &str| {
        let number = stem.strip_prefix(port);
        number.is_some_and(|number| number.chars().count() == 1 && number.chars().all(char::is_numeric))
    };
    !name.is_empty()
        && name.len() <= MAX_NAME_BYTES
        && !name.starts_with(' ')
        && !name.ends_with([' ', '.'])
        && !name.chars().any(|c| text::is_unsafe(c) || is_reserved_char(c))
        && !WINDOWS_DEVICE_NAMES.contains(&&*stem)
        && !is_port("com")
        && !is_port("lpt")
        && !has_hash_suffix(name)
}

/// Returns true if some file system reserves the character.
fn is_reserved_char(c: char) -> bool {
    matches!(c, '<' | '>' | ':' | '"' | '/' | '\\' | '|' | '?' | '*')
}

fn has_hash_suffix(name: &str) -> bool {
    let after = name.match_indices('~').map(|(at, _)| &name[at + 1..]);
    after.into_iter().any(|rest| {
        let digits = rest.chars().take_while(char::is_ascii_hexdigit).count();
        digits == HASH_DIGITS && (rest.len() == HASH_DIGITS || rest[HASH_DIGITS..].starts_with('.'))
    })
}

#[cfg(test)]
mod tests {
    use std::path::Path;

    use proptest::prelude::*;

    use super::*;

    #[test]
    fn ordinary_names_are_unchanged() {
        for name in ["ada", "problem1.ipynb", ".hidden", "Größe.txt", "a b.c.d", "ada~2", "notes~deadbeef0"] {
            assert_eq!(component(name), name);
        }
        assert_eq!(path("src/main.rs"), "src/main.rs");
    }

    #[test]
    fn non_portable_names_are_changed() {
        for name in [
            "",
            ".",
            "..",
            "con",
            "NUL.txt",
            "com1",
            "lpt9.log",
            "a:b",
            "a?",
            "what\\is",
            "end.",
            "end ",
            " begin",
            "a\nb",
            "a\u{202e}fdp.exe",
            "x~0123abcd",
            "x~0123abcd.txt",
        ] {
            let safe = component(name);
            assert!(safe != name && Path::new(&safe).components().count() == 1, "{name:?} → {safe:?}");
        }
        assert!(component("a?.txt").starts_with("a_~") && component("a?.txt").strip_suffix(".txt").is_some());
        assert!(component(&"ü".repeat(200)).len() <= 120);
    }

    #[test]
    fn repository_names_are_escaped() {
        for name in ["src/.git/config", ".GIT", "HEAD", ".hg/hgrc"] {
            let safe = path(name);
            let is_repository_name = |part: &str| escape_repository_name(part).is_some();
            assert!(safe != name && !safe.split('/').any(is_repository_name), "{name} → {safe}");
        }
        assert_eq!(path(".gitignore"), ".gitignore");
    }

    #[test]
    fn paths_cannot_escape_the_folder() {
        for (name, inside) in [("../../etc/passwd", "etc/passwd"), ("/etc/passwd", "etc/passwd"), ("a//b/./c", "a/b/c")]
        {
            assert_eq!(path(name), inside);
        }
        assert!(!path("..").is_empty());
    }

    proptest! {
        #[test]
        fn results_are_distinct_and_portable(one in "[aA.~:?0-9 con]{0,12}", other in "[aA.~:?0-9 con]{0,12}") {
            let (first, second) = (component(&one), component(&other));
            prop_assert_eq!(one.to_lowercase() == other.to_lowercase() || first.to_lowercase() != second.to_lowercase(), true);
            prop_assert!(!first.is_empty() && !first.ends_with([' ', '.']) && !first.chars().any(is_reserved_char));
        }
    }
}
