//! Checks which file names each operating system accepts.
//!
//! The rules for Windows are from "Naming Files, Paths, and Namespaces" in Microsoft's Win32 documentation.

use unicode_normalization::UnicodeNormalization as _;

use crate::platform::System;

/// Returns the reason why `system` can't store a file under this name. The name is one component of a path.
pub fn problem(system: System, name: &str) -> Option<&'static str> {
    if matches!(name, "" | "." | "..") || name.contains(['/', '\0']) {
        Some("it is not a file name")
    } else if system.is_unix() {
        None
    } else if name.contains(|c| is_reserved_char(c) || c < ' ') {
        // A colon would name a drive or an alternate data stream.
        Some(r#"Windows forbids the characters < > : " \ | ? * in names"#)
    } else if name.ends_with([' ', '.']) {
        Some("Windows drops a dot or space at the end of a name")
    } else if is_device(name) {
        Some("Windows reserves the name for a device")
    } else {
        None
    }
}

/// Returns true if Windows forbids this printable character in a name.
pub fn is_reserved_char(c: char) -> bool {
    matches!(c, '<' | '>' | ':' | '"' | '/' | '\\' | '|' | '?' | '*')
}

/// Returns true if Windows reserves this name for a device, such as `NUL` or `aux.txt`. The extension is ignored.
pub fn is_device(name: &str) -> bool {
    let stem = name.split('.').next().unwrap_or_default().trim_end().to_lowercase();
    let port = stem.strip_prefix("com").or_else(|| stem.strip_prefix("lpt"));
    // Windows also reserves port names with superscript digits, such as `COM¹`.
    let is_port = port.is_some_and(|number| number.chars().count() == 1 && number.chars().all(char::is_numeric));
    is_port || matches!(&*stem, "con" | "prn" | "aux" | "nul" | "conin$" | "conout$")
}

/// Puts `_` before a name that `system` reserves for a device.
pub fn avoid_device(system: System, name: String) -> String {
    if !system.is_unix() && is_device(&name) { format!("_{name}") } else { name }
}

/// Normalises a path for comparison. Two paths get the same key if they may name the same file on the default file
/// system of `system`, such as `Main.java` and `main.java` on Windows.
pub fn comparison_key(system: System, path: &str) -> String {
    // Converting through both cases also folds letters such as `ß` and `ς`, which `to_lowercase` alone leaves
    // unchanged.
    let fold_case = |path: &str| path.to_lowercase().to_uppercase();
    match system {
        System::Linux => path.to_owned(),
        System::MacOs => fold_case(path).nfd().filter(|c| !is_ignored_by_hfs(*c)).collect(),
        System::Windows => fold_case(path),
    }
}

/// Returns true if any file system treats `name` as the folder `.{stem}`. For example, `.GIT` and `GIT~1` are aliases
/// of `.git`. `stem` must be short and in ASCII.
pub fn is_alias_of_dot_folder(name: &str, stem: &str) -> bool {
    let name = comparison_key(System::MacOs, name.trim_end_matches([' ', '.']));
    let stem = stem.to_ascii_uppercase();
    // NTFS gives `.git` a short name such as `GIT~1`.
    name.strip_prefix('.') == Some(&*stem) || name.strip_prefix(&stem) == Some("~1")
}

/// Returns true if HFS+ skips the character when it compares names (Apple's Technical Note TN1150).
fn is_ignored_by_hfs(c: char) -> bool {
    matches!(c, '\u{200c}'..='\u{200f}' | '\u{202a}'..='\u{202e}' | '\u{206a}'..='\u{206f}' | '\u{feff}')
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn some_names_are_invalid_only_on_windows() {
        for name in
            ["c:out.txt", "a.txt:stream", "why?", r"..\up", "end.", ".. ", "NUL", "aux.tar.gz", "com\u{b9}", "CONOUT$"]
        {
            assert!(problem(System::Windows, name).is_some(), "{name}");
            assert_eq!([System::Linux, System::MacOs].map(|system| problem(system, name)), [None; 2], "{name}");
        }
        for system in System::ALL {
            assert!(["", ".", "..", "a/b"].iter().all(|name| problem(system, name).is_some()));
            assert!(["console.txt", "com10", ".env", "a b"].iter().all(|name| problem(system, name).is_none()));
        }
    }

    #[test]
    fn windows_device_names_get_underscore_prefix() {
        assert_eq!(avoid_device(System::Windows, "aux.json".into()), "_aux.json");
        assert_eq!(avoid_device(System::Linux, "aux.json".into()), "aux.json");
    }

    #[test]
    fn path_comparison_depends_on_operating_system() {
        let is_same = |a, b| System::ALL.map(|system| comparison_key(system, a) == comparison_key(system, b));
        assert_eq!(is_same("Main.java", "main.java"), [false, true, true]);
        assert_eq!(is_same("\u{fc}", "u\u{308}"), [false, true, false]);
        assert_eq!(is_same("\u{3c2}", "\u{3c3}"), [false, true, true]);
        assert_eq!(is_same("a", "b"), [false; 3]);
    }

    #[test]
    fn finds_aliases_of_git_folder() {
        for name in [".git", ".GIT", ".git.", ".git . ", "GIT~1", ".g\u{200c}it"] {
            assert!(is_alias_of_dot_folder(name, "git"), "{name}");
        }
        for name in ["git", ".gitignore", "git~1.txt"] {
            assert!(!is_alias_of_dot_folder(name, "git"), "{name}");
        }
    }
}
