//! Handles quoting, wildcards and program lookup. On Unix the shell does this, but on Windows each program must do it
//! itself.

use std::ffi::OsStr;
use std::path::{Path, PathBuf};
use std::process::Command;

use crate::platform::System;

/// The file extensions that Windows can execute.
const PROGRAM_EXTENSIONS: [&str; 4] = ["com", "exe", "bat", "cmd"];

/// Splits a line into words at white space. Quotes keep a word together, and empty words are dropped.
///
/// On Unix, a backslash escapes the next character. On Windows, a backslash is literal, and so is an apostrophe inside
/// a word, as in `C:\Users\O'Brien`.
pub fn split(system: System, line: &str) -> Vec<String> {
    let (mut words, mut word, mut quote) = (Vec::new(), String::new(), None);
    let mut chars = line.chars();
    while let Some(c) = chars.next() {
        match (c, quote) {
            ('\\', None | Some('"')) if system.is_unix() => word.extend(chars.next()),
            ('\'', None) if system.is_unix() || word.is_empty() => quote = Some(c),
            ('"', None) => quote = Some(c),
            (_, Some(open)) if c == open => quote = None,
            (_, None) if c.is_whitespace() => words.push(std::mem::take(&mut word)),
            _ => word.push(c),
        }
    }
    words.push(word);
    words.retain(|word| !word.is_empty());
    words
}

/// Quotes a path so that [`split`] reads it as one word.
pub fn quote(system: System, path: &str) -> String {
    if !path.contains(|c: char| c.is_whitespace() || matches!(c, '\'' | '"') || (c == '\\' && system.is_unix())) {
        path.to_owned()
    } else if system.is_unix() {
        format!("'{}'", path.replace('\'', r"'\''"))
    } else {
        // A path on Windows never contains a double quote.
        format!("\"{path}\"")
    }
}

/// Builds the command for a setting such as `EDITOR`, which may include arguments. The caller can add more arguments,
/// and no shell interprets those.
///
/// Unix runs the setting through `sh`, as git does. Windows looks for the program in `search_path`.
pub fn command(system: System, setting: &str, search_path: &OsStr) -> Command {
    if system.is_unix() {
        let mut command = Command::new("sh");
        command.arg("-c").arg(format!("{setting} \"$@\"")).arg(setting);
        return command;
    }
    // A path such as `C:\Program Files\…` is often set without quotes.
    let is_one_path = Path::new(setting).is_absolute() && Path::new(setting).is_file();
    let mut words = if is_one_path { vec![setting.to_owned()] } else { split(system, setting) }.into_iter();
    let program = words.next().unwrap_or_default();
    // `Command` itself only finds `.exe` files, but VS Code's `code` is a `.cmd` file.
    let mut command = Command::new(find_program(system, &program, search_path).unwrap_or_else(|| program.into()));
    command.args(words);
    command
}

/// Looks for a program in `search_path`, a value of `PATH`. Skips relative entries, because the current directory may
/// hold a student's files.
pub fn find_program(system: System, name: &str, search_path: &OsStr) -> Option<PathBuf> {
    let names = match system {
        System::Windows => PROGRAM_EXTENSIONS.map(|extension| format!("{name}.{extension}")).to_vec(),
        System::Linux | System::MacOs => vec![name.to_owned()],
    };
    let mut dirs = std::env::split_paths(search_path).filter(|dir| dir.is_absolute());
    dirs.find_map(|dir| names.iter().map(|name| dir.join(name)).find(|path| path.is_file()))
}

/// Returns true if [`expand`] would change the argument.
pub fn is_pattern(argument: &str) -> bool {
    let has_wildcard = argument.contains(['*', '?']) && !argument.starts_with(r"\\?\");
    has_wildcard || below_home(argument).is_some()
}

fn below_home(argument: &str) -> Option<&str> {
    if argument == "~" { Some("") } else { argument.strip_prefix('~')?.strip_prefix(['/', '\\']) }
}

/// Expands a leading `~`, and the wildcards `*` and `?`. Returns the sorted matches, which may be none.
///
/// Case is ignored, and brackets are ordinary characters. A wildcard doesn't match a leading dot.
pub fn expand(pattern: &str, home: &Path) -> Vec<PathBuf> {
    let path = below_home(pattern).map_or_else(|| PathBuf::from(pattern), |relative| home.join(relative));
    if !pattern.contains(['*', '?']) {
        return vec![path];
    }
    let options = glob::MatchOptions {
        case_sensitive: false,
        require_literal_separator: true,
        require_literal_leading_dot: true,
    };
    let matches = glob::glob_with(&path.to_string_lossy().replace('[', "[[]"), options);
    matches.into_iter().flatten().flatten().collect()
}

#[cfg(test)]
mod tests {
    use std::fs;

    use super::*;

    #[test]
    fn backslash_escapes_only_on_unix() {
        assert_eq!(split(System::MacOs, r#"a\ b 'c d' "it's" ''"#), ["a b", "c d", "it's"]);
        let line = r#"C:\Users\O'Brien\a.py "D:\my work\b.py" 'c d'"#;
        assert_eq!(split(System::Windows, line), [r"C:\Users\O'Brien\a.py", r"D:\my work\b.py", "c d"]);
    }

    #[test]
    fn quoted_path_is_one_word() {
        for system in System::ALL {
            for path in ["a.py", r"C:\my work\a.py", "it's here", "'a", r"\\server\share"] {
                assert_eq!(split(system, &quote(system, path)), [path], "{system:?}");
            }
        }
    }

    #[test]
    fn program_lookup_finds_cmd_files_on_windows() {
        let bin = tempfile::tempdir().unwrap();
        // VS Code installs both files. `code` is a shell script, which Windows can't run.
        for name in ["code", "code.cmd"] {
            fs::write(bin.path().join(name), "").unwrap();
        }
        let command = command(System::Windows, "code --wait", bin.path().as_os_str());
        assert_eq!(command.get_program(), bin.path().join("code.cmd").as_os_str());
        assert_eq!(command.get_args().collect::<Vec<_>>(), ["--wait"]);
    }

    #[test]
    fn tilde_and_wildcards_are_expanded() {
        let home = tempfile::tempdir().unwrap();
        let dir = home.path().join("hw [1]");
        fs::create_dir(&dir).unwrap();
        for name in ["a.py", "b.PY", ".c.py", "d.txt"] {
            fs::write(dir.join(name), "").unwrap();
        }
        assert_eq!(expand("~/hw [1]/*.py", home.path()), [dir.join("a.py"), dir.join("b.PY")]);
        assert_eq!(expand("~/new.txt", home.path()), [home.path().join("new.txt")]);
        assert!(expand("~/*.java", home.path()).is_empty());
        assert!(!is_pattern("~notes") && !is_pattern(r"\\?\C:\a.py"));
    }
}
