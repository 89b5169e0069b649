//! Recognises the files that tools leave in a folder.

use crate::file_kind::{extension, file_name, folders};

/// These names hold a build only at the top. Deeper down, they may be packages.
const TOP_BUILT_FOLDERS: [&str; 4] = ["build", "dist", "obj", "target"];
/// These mark a `.env.*` file as an example without real passwords.
const EXAMPLE_EXTENSIONS: [&str; 4] = ["example", "sample", "template", "dist"];

/// Who has left a file behind. Not every sort is unwanted everywhere: tests may bring their packages along, and a
/// student may have to submit a build.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Junk {
    /// The Finder's and the Explorer's notes.
    System,
    /// An editor's swap, lock and backup files.
    Editor,
    /// Caches, and git's own folder.
    Cache,
    /// The settings of an IDE that belong to one machine.
    Settings,
    /// Installed packages.
    Packages,
    /// The results of a build or a merge.
    Built,
    /// Files with passwords or keys.
    Password,
}

impl Junk {
    /// The names of the folders that hold only such files.
    fn folders(self) -> &'static [&'static str] {
        match self {
            Self::System => &["__MACOSX"],
            Self::Cache => {
                &[".git", ".ipynb_checkpoints", ".mypy_cache", ".pytest_cache", ".ruff_cache", "__pycache__"]
            }
            Self::Settings => &[".idea", ".vs"],
            Self::Packages => &[".gradle", ".stack-work", ".tox", ".venv", "node_modules", "site-packages", "venv"],
            Self::Built => &["CMakeFiles", "_build", "cmake-build-debug", "dist-newstyle"],
            Self::Editor | Self::Password => &[],
        }
    }

    /// The names of such files. A `*` stands for any text.
    fn files(self) -> &'static [&'static str] {
        match self {
            Self::System => &[".DS_Store", "._*", "Thumbs.db", "desktop.ini"],
            Self::Editor => &[".*.swp", ".*.swo", ".*.swx", "*~", "~$*", ".#*", "#*#"],
            Self::Cache => &[".git"],
            Self::Built => &[
                "*.bak", "*.class", "*.cmi", "*.cmo", "*.cmx", "*.exe", "*.gcda", "*.gcno", "*.o", "*.orig", "*.pyc",
                "*.rej",
            ],
            Self::Password => &[".env", ".env.*", ".netrc", ".pypirc", "id_dsa", "id_ecdsa", "id_ed25519", "id_rsa"],
            Self::Settings | Self::Packages => &[],
        }
    }

    /// Returns true if a folder with this name holds only such files.
    pub fn is_folder(self, name: &str) -> bool {
        self.folders().contains(&name)
    }

    /// Returns true if the file at `path` is of this sort, or is in such a folder.
    pub fn matches(self, path: &str) -> bool {
        match self {
            Self::Password if EXAMPLE_EXTENSIONS.contains(&extension(path).as_str()) => false,
            Self::Built if path.split_once('/').is_some_and(|(top, _)| TOP_BUILT_FOLDERS.contains(&top)) => true,
            _ => {
                let is_named = self.files().iter().any(|pattern| fits(pattern, file_name(path)));
                is_named || folders(path).any(|folder| self.is_folder(folder))
            }
        }
    }
}

fn fits(pattern: &str, name: &str) -> bool {
    match pattern.split_once('*') {
        Some((start, end)) => name.strip_prefix(start).is_some_and(|rest| rest.ends_with(end)),
        None => pattern == name,
    }
}

/// Returns true for the files that nobody wants anywhere.
pub fn is_clutter(path: &str) -> bool {
    [Junk::System, Junk::Editor, Junk::Cache].iter().any(|junk| junk.matches(path))
}

/// Returns true for what a build, a package manager or an IDE leaves in a project. It may hold the solution.
pub fn is_leftover(path: &str) -> bool {
    [Junk::Settings, Junk::Packages, Junk::Built, Junk::Password].iter().any(|junk| junk.matches(path))
}

/// Returns the lines of a `.gitignore` for these sorts of junk.
pub fn ignore_patterns(sorts: &[Junk]) -> Vec<String> {
    let folders = sorts.iter().flat_map(|junk| junk.folders()).map(|folder| format!("{folder}/"));
    let files = sorts.iter().flat_map(|junk| junk.files()).map(|file| file.replace('#', "\\#"));
    folders.chain(files).collect()
}

/// Returns true if a file that starts with these bytes is a program, object file or library of Linux or macOS.
pub fn is_compiled(start: &[u8]) -> bool {
    const MAGIC_NUMBERS: [&[u8]; 4] = [b"\x7fELF", b"!<arch>\n", b"\xcf\xfa\xed\xfe", b"\xca\xfe\xba\xbe"];
    MAGIC_NUMBERS.iter().any(|magic| start.starts_with(magic))
}

/// Returns true for a `.pem` or `.key` file that starts like a private key.
pub fn is_private_key(path: &str, start: &[u8]) -> bool {
    let first_line = start.split(|byte| *byte == b'\n').next().unwrap_or_default();
    matches!(extension(path).as_str(), "key" | "pem") && first_line.trim_ascii().ends_with(b"PRIVATE KEY-----")
}
