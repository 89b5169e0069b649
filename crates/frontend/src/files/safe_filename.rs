//! Turns the names of people and files into file names that every file system accepts, for bulk downloads.
//!
//! The result depends only on the input, so a student gets the same folder in every run and on every machine. If a name
//! has to be changed, a hash of the original name is added as a suffix, so different names never collide. A name that
//! already seems to end in such a suffix also gets a suffix added.

use std::collections::{HashMap, HashSet};

use lectern_base::platform::System;
use lectern_base::platform::names::{self, is_reserved_char};

use crate::text;

/// The maximum length of a name in bytes. A longer name is changed. The limit leaves room for the suffix that is added
/// to the name during a download.
const MAX_NAME_BYTES: usize = 180;
/// The number of characters kept from the original stem when a name is changed.
const MAX_STEM_CHARS: usize = 40;
/// The number of hexadecimal digits in the hash suffix.
const HASH_DIGITS: usize = 8;

/// Returns a safe version of a single path component. The result is never empty, `.` or `..`.
pub fn component(name: &str) -> String {
    if is_portable(name) { name.to_owned() } else { with_hash_suffix(name) }
}

/// Returns a safe replacement for a name like `.git`, `.hg` or `HEAD`, which could make its parent folder look like a
/// repository. Returns `None` for any other name.
///
/// Git and Mercurial run commands from a repository's configuration, even when a shell prompt only displays the
/// repository's status.
pub fn escape_repository_name(name: &str) -> Option<String> {
    let is_folder = ["git", "hg"].iter().any(|stem| names::is_alias_of_dot_folder(name, stem));
    (is_folder || name.eq_ignore_ascii_case("head")).then(|| with_hash_suffix(name))
}

fn with_hash_suffix(name: &str) -> String {
    with_hash_of(name, name)
}

/// Makes `name` portable, and adds a hash of `hashed` before its extension.
fn with_hash_of(name: &str, hashed: &str) -> String {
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
    let hash = blake3::hash(hashed.as_bytes()).to_hex();
    let name = format!("{}~{}{extension}", safe_stem.trim_end_matches([' ', '.']), &hash[..HASH_DIGITS]);
    // The name may still be a Windows device name. Windows only looks at the part before the first dot, and the suffix
    // leaves that part of `nul.tar.gz` unchanged.
    names::avoid_device(System::Windows, name)
}

/// Returns a safe, `/`-separated relative path. Drops components that could lead out of the folder, and renames
/// components that would turn a folder into a repository.
pub fn path(name: &str) -> String {
    let parts = name.split('/').filter(|part| !matches!(*part, "" | "." | ".."));
    let parts: Vec<String> =
        parts.map(|name| escape_repository_name(name).unwrap_or_else(|| component(name))).collect();
    if parts.is_empty() { component("") } else { parts.join("/") }
}

/// Like [`path`], but only renames components that are invalid on the operating system `system`, and those like `.git`
/// that would create a repository.
///
/// The result for Linux must stay the same across versions, because the git commits that Lectern generates contain
/// these names.
pub fn local_path(system: System, name: &str) -> String {
    let escape = |part: &str| {
        let escaped = escape_repository_name(part);
        escaped.or_else(|| names::problem(system, part).map(|_| with_hash_suffix(part))).unwrap_or_else(|| part.into())
    };
    let name = text::clean(name);
    let parts: Vec<String> = name.split('/').filter(|part| !matches!(*part, "" | "." | "..")).map(escape).collect();
    if parts.is_empty() { "file".into() } else { parts.join("/") }
}

/// Chooses the paths of the files that are saved into one folder, so that no file replaces another.
pub struct LocalNames {
    system: System,
    /// Maps the path chosen for each file to the path that was requested for it. Keys are normalised with
    /// `names::comparison_key`, so paths that the operating system treats as equal have the same key.
    files: HashMap<String, String>,
    /// The folders in the paths chosen so far, normalised with `names::comparison_key`.
    folders: HashSet<String>,
}

impl Default for LocalNames {
    fn default() -> Self {
        Self { system: System::CURRENT, files: HashMap::new(), folders: HashSet::new() }
    }
}

impl LocalNames {
    /// Returns a safe, `/`-separated path for an untrusted name. The same name always gets the same path.
    pub fn choose(&mut self, name: &str) -> String {
        self.make_unique(&local_path(self.system, name))
    }

    /// Makes an already sanitised `path` unique, by adding a hash suffix to each component that collides with an
    /// earlier file or folder. Two folders that the operating system treats as equal, such as `Docs` and `docs`, are
    /// merged instead.
    pub fn make_unique(&mut self, path: &str) -> String {
        let mut chosen = String::new();
        let mut parts = path.split('/').peekable();
        while let Some(part) = parts.next() {
            let is_file = parts.peek().is_none();
            let mut name = part.to_owned();
            while !self.claim(&format!("{chosen}{name}"), is_file.then_some(path)) {
                name = with_hash_of(part, &format!("{chosen}{name}"));
            }
            chosen.push_str(&name);
            if !is_file {
                chosen.push('/');
            }
        }
        chosen
    }

    /// Reserves `path`, or returns false if it is taken. For a file, `file` is the path that was originally requested.
    /// For a folder, it is `None`.
    fn claim(&mut self, path: &str, file: Option<&str>) -> bool {
        let key = names::comparison_key(self.system, path);
        match file {
            Some(file) => {
                !self.folders.contains(&key) && self.files.entry(key).or_insert_with(|| file.into()).as_str() == file
            }
            None if self.files.contains_key(&key) => false,
            None => {
                self.folders.insert(key);
                true
            }
        }
    }
}

fn is_portable(name: &str) -> bool {
    names::problem(System::Windows, name).is_none()
        && name.len() <= MAX_NAME_BYTES
        && !name.starts_with(' ')
        && !name.chars().any(text::is_unsafe)
        && !has_hash_suffix(name)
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

    #[test]
    fn local_path_only_renames_invalid_or_git_names() {
        for name in ["sub/c:outside.txt", "why?.txt", "nul.tar.gz", "end./a", r"..\..\up"] {
            assert_eq!(local_path(System::Linux, name), name);
            assert_eq!(local_path(System::Windows, name), path(name));
            assert_ne!(path(name), name);
        }
        for system in System::ALL {
            for name in [".git./config", "GIT~1/config", ".g\u{200c}it/config"] {
                assert!(has_hash_suffix(local_path(system, name).strip_suffix("/config").unwrap()), "{name}");
            }
        }
    }

    #[test]
    fn similar_names_get_different_paths() {
        let given = ["a/x.py", "A/x.py", "a/X.py", "A/X.py", "\u{fc}", "u\u{308}"];
        for system in System::ALL {
            let mut local = LocalNames { system, ..LocalNames::default() };
            let chosen = given.map(|name| local.choose(name));
            let keys: std::collections::BTreeSet<_> =
                chosen.iter().map(|it| names::comparison_key(system, it)).collect();
            assert_eq!(keys.len(), given.len(), "{chosen:?}");
            assert_eq!(given.map(|name| local.choose(name)), chosen);
            assert_eq!(chosen == given, system == System::Linux);
        }
    }

    #[test]
    fn file_and_folder_get_different_names() {
        for system in [System::MacOs, System::Windows] {
            let choose = |given: [&str; 3]| {
                let mut local = LocalNames { system, ..LocalNames::default() };
                given.map(|name| local.choose(name))
            };
            let (file, folder) = (with_hash_suffix("Docs"), with_hash_suffix("docs"));
            assert_eq!(choose(["docs/x", "Docs", "docs/y"]), ["docs/x", file.as_str(), "docs/y"]);
            assert_eq!(
                choose(["Docs", "docs/x", "docs/y"]),
                ["Docs".to_owned(), format!("{folder}/x"), format!("{folder}/y")]
            );
            // `Docs` collides with the folder `docs`, and its usual replacement name is taken too.
            assert_ne!(choose([file.as_str(), "docs/x", "Docs"])[2], file);
        }
    }

    proptest! {
        #[test]
        fn local_paths_are_valid_on_every_os(name in r"(nul|COM1|\.git|a|[./\\:? ~]){0,8}") {
            for system in System::ALL {
                let path = local_path(system, &name);
                let is_safe = |part: &str| names::problem(system, part).is_none() && escape_repository_name(part).is_none();
                prop_assert!(path.split('/').all(is_safe), "{}", path);
            }
        }

        #[test]
        fn sanitised_names_are_distinct_and_portable(one in "[aA.~:?0-9 con]{0,12}", other in "[aA.~:?0-9 con]{0,12}") {
            let (first, second) = (component(&one), component(&other));
            prop_assert_eq!(one.to_lowercase() == other.to_lowercase() || first.to_lowercase() != second.to_lowercase(), true);
            prop_assert!(!first.is_empty() && !first.ends_with([' ', '.']) && !first.chars().any(is_reserved_char));
        }
    }
}
