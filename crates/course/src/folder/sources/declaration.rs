//! The settings of a `task.md` that describe its source.

use globset::{GlobBuilder, GlobMatcher};
use serde_json::Value;
use unicode_normalization::UnicodeNormalization as _;

use super::places::is_within;
use super::roles::Role;
use crate::check::is_safe_path;
use crate::folder::selection::prefixes;
use crate::folder::{ANNOUNCEMENTS, QUESTIONS, file_name};
use crate::parts::Fields;

/// The names of the settings. All but the last need the first.
pub(in crate::folder) const SETTINGS: [&str; 9] =
    ["source", "solution", "run", "build", "readme", "include", "beside", "tests", "withhold"];

/// A wrong setting.
#[derive(Debug)]
pub(in crate::folder) struct Mistake {
    pub setting: &'static str,
    pub message: String,
}

impl Mistake {
    fn new(setting: &'static str, advice: &str) -> Self {
        Self { setting, message: format!("`{setting}`: {advice}") }
    }
}

/// A file or directory of the solution.
#[derive(Clone, Debug)]
pub(in crate::folder) struct SolutionPath {
    pub path: String,
    /// The name under which students submit this file, if the settings give one.
    pub name: Option<String>,
}

/// An entry of `withhold`.
#[derive(Clone, Debug)]
struct Pattern {
    entry: String,
    glob: GlobMatcher,
}

impl Pattern {
    fn parse(entry: &str) -> Result<Self, Mistake> {
        let pattern: String = entry.trim_start_matches('!').trim_end_matches('/').nfc().collect();
        let depth = if pattern.contains('/') { "" } else { "**/" };
        let pattern = format!("{depth}{}", pattern.trim_start_matches("./").trim_start_matches('/'));

        let glob =
            GlobBuilder::new(&pattern).literal_separator(true).backslash_escape(true).case_insensitive(true).build();
        let glob = glob.map_err(|error| Mistake::new("withhold", &format!("`{entry}`: {}", error.kind())))?;
        Ok(Self { entry: entry.into(), glob: glob.compile_matcher() })
    }

    fn matches(&self, name: &str) -> bool {
        prefixes(name).any(|prefix| self.glob.is_match(prefix))
    }

    /// Returns true if the entry is about this very file, or about such names as Lectern keeps back. `!src/` is neither,
    /// so it doesn't hand out a solution in that directory.
    fn singles_out(&self, name: &str) -> bool {
        let entry = self.entry.trim_start_matches('!').trim_start_matches("./").trim_matches('/');
        file_name(entry).eq_ignore_ascii_case(file_name(name))
            || Role::of(entry) != Role::Starter
            || Role::of(&format!("{entry}/x")) != Role::Starter
    }
}

/// What a `task.md` says about its source. Paths start at the course folder.
#[derive(Clone, Debug)]
pub(in crate::folder) struct Declaration {
    pub path: String,
    pub solution: Vec<SolutionPath>,
    pub run: Option<String>,
    pub build: Option<String>,
    pub readme: Option<String>,
    /// The files and directories that several projects share. Each goes to the top of the source.
    pub include: Vec<String>,
    /// The files and directories that the project reaches through `../`. They keep their places.
    pub beside: Vec<String>,
    /// A directory with more files for the tests.
    pub tests: Option<String>,
    pub withhold: Withhold,
}

impl Declaration {
    /// Returns `None` for an assignment without a source.
    pub fn parse(settings: &Fields) -> Result<Option<Self>, Mistake> {
        let Some(path) = text(settings, "source")? else {
            if let Some(name) = SETTINGS.into_iter().find(|name| *name != "withhold" && settings.contains_key(*name)) {
                return Err(Mistake::new(name, "this needs a `source`, the directory with the assignment's files"));
            }
            return Ok(None);
        };

        Ok(Some(Self {
            path: inside("source", &path)?,
            solution: solution(settings.get("solution"))?,
            run: text(settings, "run")?,
            build: text(settings, "build")?,
            readme: text(settings, "readme")?.map(|path| inside("readme", &path)).transpose()?,
            tests: text(settings, "tests")?.map(|path| nearby("tests", &path)).transpose()?,
            include: paths(settings, "include")?,
            beside: paths(settings, "beside")?,
            withhold: Withhold::parse(settings)?,
        }))
    }
}

/// The setting `withhold`. An entry keeps files from students, and one that starts with `!` hands them out.
#[derive(Clone, Debug)]
pub(in crate::folder) struct Withhold(Vec<Pattern>);

impl Withhold {
    pub fn parse(settings: &Fields) -> Result<Self, Mistake> {
        let patterns: Vec<Pattern> =
            texts(settings, "withhold")?.iter().map(|entry| Pattern::parse(entry)).collect::<Result<_, _>>()?;
        if !settings.contains_key("source") && patterns.iter().any(|pattern| !pattern.entry.starts_with('!')) {
            let advice =
                "without a `source`, this only takes entries such as \"!name\". Keep other files out of starter/";
            return Err(Mistake::new("withhold", advice));
        }
        Ok(Self(patterns))
    }

    /// Returns true if the instructor has chosen to hand out this very file.
    pub fn hands_out(&self, name: &str) -> bool {
        let pattern = self.0.iter().rev().find(|pattern| pattern.matches(name));
        pattern.is_some_and(|pattern| pattern.entry.starts_with('!') && pattern.singles_out(name))
    }

    /// Returns whether `withhold` keeps a file from students, or `None` if it doesn't name it. The last match decides.
    pub fn decides(&self, name: &str) -> Option<bool> {
        let pattern = self.0.iter().rev().find(|pattern| pattern.matches(name))?;
        let is_withheld = !pattern.entry.starts_with('!');
        (is_withheld || Role::of(name) == Role::Starter || pattern.singles_out(name)).then_some(is_withheld)
    }

    /// Returns true if `withhold` keeps back a file at the top of the source by its very name, not by a wildcard.
    pub fn keeps_by_name(&self, name: &str) -> bool {
        let is_named = self.0.iter().any(|pattern| file_name(&pattern.entry).eq_ignore_ascii_case(name));
        is_named && self.decides(name) == Some(true)
    }

    /// Returns an entry of `withhold` that matches none of the source's files.
    pub fn unused_entry(&self, names: &[&str]) -> Option<&str> {
        let unused = self.0.iter().find(|pattern| !names.iter().any(|name| pattern.matches(name)));
        unused.map(|pattern| pattern.entry.as_str())
    }
}

fn text(settings: &Fields, name: &'static str) -> Result<Option<String>, Mistake> {
    match settings.get(name) {
        None => Ok(None),
        Some(Value::String(text)) if !text.trim().is_empty() => Ok(Some(text.trim().into())),
        Some(_) => Err(Mistake::new(name, "write a string in quotes that isn't empty")),
    }
}

fn tidy(path: &str) -> String {
    path.trim_start_matches("./").trim_end_matches('/').nfc().collect()
}

/// Validates a path below the course folder.
fn inside(setting: &'static str, path: &str) -> Result<String, Mistake> {
    let path = tidy(path);
    if !is_safe_path(&path) {
        return Err(Mistake::new(setting, "write a path inside the course's folder, such as \"labs/lab1\""));
    }
    if setting != "solution" && [QUESTIONS, ANNOUNCEMENTS].iter().any(|own| is_within(&path, own.trim_end_matches('/')))
    {
        return Err(Mistake::new(setting, "Lectern uses that directory itself; choose another"));
    }
    Ok(path)
}

/// Validates a path that may also be in a repository beside the course folder. It can't go further, because a course
/// from somebody else could then upload any file of this machine.
fn nearby(setting: &'static str, path: &str) -> Result<String, Mistake> {
    let path = tidy(path);
    let is_valid = match path.strip_prefix("../") {
        Some(beside) => is_safe_path(beside) && !beside.starts_with('.'),
        None => is_safe_path(&path),
    };
    if !is_valid {
        let advice = "write a path inside the course's folder or beside it, such as \"../private/lab1\"";
        return Err(Mistake::new(setting, advice));
    }
    Ok(path)
}

fn solution(value: Option<&Value>) -> Result<Vec<SolutionPath>, Mistake> {
    let wrong = || Mistake::new("solution", "write a path, or a table such as { \"list.py\" = \"lab1/solved.py\" }");
    match value {
        None => Ok(Vec::new()),
        Some(Value::String(path)) => Ok(vec![SolutionPath { path: nearby("solution", path)?, name: None }]),
        Some(Value::Object(files)) if !files.is_empty() => {
            let mut paths = Vec::new();
            for (name, path) in files {
                let path = nearby("solution", path.as_str().ok_or_else(wrong)?)?;
                paths.push(SolutionPath { path, name: Some(inside("solution", name)?) });
            }
            Ok(paths)
        }
        Some(_) => Err(wrong()),
    }
}

fn paths(settings: &Fields, name: &'static str) -> Result<Vec<String>, Mistake> {
    texts(settings, name)?.iter().map(|path| inside(name, path)).collect()
}

fn texts(settings: &Fields, name: &'static str) -> Result<Vec<String>, Mistake> {
    let Some(value) = settings.get(name) else { return Ok(Vec::new()) };
    serde_json::from_value(value.clone())
        .map_err(|_| Mistake::new(name, "write a list of strings, such as [\"a\", \"b\"]"))
}
