//! File names that every file system accepts, made from the names of people and files for bulk downloads.
//!
//! A name only depends on its source, so a student has the same folder in each run and on every machine. Different
//! names stay different: a changed name gets a mark from its own digest, and so does a name that looks like a marked
//! one.

use crate::text;

/// The longest name in bytes that stays as it is. Downloads add an ending to it.
const MOST_BYTES: usize = 180;
/// The number of characters that a changed name keeps.
const KEPT_CHARS: usize = 40;
/// The number of hexadecimal digits in a mark.
const MARK_DIGITS: usize = 8;
/// The names that mean devices on Windows, with any ending.
const DEVICES: [&str; 4] = ["con", "prn", "aux", "nul"];
/// The names that make a folder a repository. Git and Mercurial run commands from its configuration, even if a shell
/// only shows its state.
const REPOSITORIES: [&str; 3] = [".git", ".hg", "head"];

/// Makes one part of a path. It is never empty, `.` or `..`.
pub fn part(name: &str) -> String {
    if is_portable(name) { name.to_owned() } else { marked(name) }
}

/// Renames a part of a path that would make its folder a repository.
pub fn no_repository(name: &str) -> Option<String> {
    REPOSITORIES.iter().any(|theirs| name.eq_ignore_ascii_case(theirs)).then(|| marked(name))
}

fn marked(name: &str) -> String {
    let is_ending =
        |ending: &str| (1..=8).contains(&ending.len()) && ending.bytes().all(|byte| byte.is_ascii_alphanumeric());
    let (stem, ending) = match name.rsplit_once('.') {
        Some((stem, ending)) if is_ending(ending) => (stem, format!(".{ending}")),
        _ => (name, String::new()),
    };
    let kept: String =
        stem.chars().filter(|c| !text::is_unsafe(*c)).map(|c| if is_taken(c) { '_' } else { c }).collect();
    let kept: String = kept.trim_matches([' ', '.', '~']).chars().take(KEPT_CHARS).collect();
    let mark = blake3::hash(name.as_bytes()).to_hex();
    format!("{}~{}{ending}", kept.trim_end_matches([' ', '.']), &mark[..MARK_DIGITS])
}

/// Makes a path inside a folder, with `/` between its parts. Parts that lead out of the folder are left out, and names
/// that make a repository are changed.
pub fn path(name: &str) -> String {
    let parts = name.split('/').filter(|part| !matches!(*part, "" | "." | ".."));
    let parts: Vec<String> = parts.map(|name| no_repository(name).unwrap_or_else(|| part(name))).collect();
    if parts.is_empty() { part("") } else { parts.join("/") }
}

fn is_portable(name: &str) -> bool {
    let stem = name.split('.').next().unwrap_or_default().trim_end().to_lowercase();
    let is_port = |port: &str| {
        let number = stem.strip_prefix(port);
        number.is_some_and(|number| number.chars().count() == 1 && number.chars().all(char::is_numeric))
    };
    !name.is_empty()
        && name.len() <= MOST_BYTES
        && !name.starts_with(' ')
        && !name.ends_with([' ', '.'])
        && !name.chars().any(|c| text::is_unsafe(c) || is_taken(c))
        && !DEVICES.contains(&&*stem)
        && !is_port("com")
        && !is_port("lpt")
        && !has_mark(name)
}

/// Tells whether the character has a meaning for a file system.
fn is_taken(c: char) -> bool {
    matches!(c, '<' | '>' | ':' | '"' | '/' | '\\' | '|' | '?' | '*')
}

fn has_mark(name: &str) -> bool {
    let after = name.match_indices('~').map(|(at, _)| &name[at + 1..]);
    after.into_iter().any(|rest| {
        let digits = rest.chars().take_while(char::is_ascii_hexdigit).count();
        digits == MARK_DIGITS && (rest.len() == MARK_DIGITS || rest[MARK_DIGITS..].starts_with('.'))
    })
}

#[cfg(test)]
mod tests {
    use std::path::Path;

    use proptest::prelude::*;

    use super::*;

    #[test]
    fn ordinary_names_stay() {
        for name in ["ada", "problem1.ipynb", ".hidden", "Größe.txt", "a b.c.d", "ada~2", "notes~deadbeef0"] {
            assert_eq!(part(name), name);
        }
        assert_eq!(path("src/main.rs"), "src/main.rs");
    }

    #[test]
    fn what_some_disk_would_refuse_or_misread_gets_another_name() {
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
            let made = part(name);
            assert!(made != name && Path::new(&made).components().count() == 1, "{name:?} → {made:?}");
        }
        assert!(part("a?.txt").starts_with("a_~") && part("a?.txt").strip_suffix(".txt").is_some());
        assert!(part(&"ü".repeat(200)).len() <= 120);
    }

    #[test]
    fn no_path_makes_a_folder_a_repository() {
        for name in ["src/.git/config", ".GIT", "HEAD", ".hg/hgrc"] {
            let made = path(name);
            let theirs = |part: &str| no_repository(part).is_some();
            assert!(made != name && !made.split('/').any(theirs), "{name} → {made}");
        }
        assert_eq!(path(".gitignore"), ".gitignore");
    }

    #[test]
    fn no_path_leads_out_of_its_folder() {
        for (name, inside) in [("../../etc/passwd", "etc/passwd"), ("/etc/passwd", "etc/passwd"), ("a//b/./c", "a/b/c")]
        {
            assert_eq!(path(name), inside);
        }
        assert!(!path("..").is_empty());
    }

    proptest! {
        #[test]
        fn different_names_stay_different_and_are_taken_everywhere(one in "[aA.~:?0-9 con]{0,12}", other in "[aA.~:?0-9 con]{0,12}") {
            let (first, second) = (part(&one), part(&other));
            prop_assert_eq!(one.to_lowercase() == other.to_lowercase() || first.to_lowercase() != second.to_lowercase(), true);
            prop_assert!(!first.is_empty() && !first.ends_with([' ', '.']) && !first.chars().any(is_taken));
        }
    }
}
