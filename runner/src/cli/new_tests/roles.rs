//! Sorts the files of a folder into test cases, by their names.

use std::collections::{BTreeMap, BTreeSet};

use lectern_frontend::bundle::protection::WITHHELD_FILES;

/// What a file says about its test.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Role {
    Command,
    Arguments,
    Input,
    Setup,
    Output,
    Errors,
    ExitCode,
    Note,
}

impl Role {
    fn of_word(word: &str) -> Option<Self> {
        Some(match word {
            "run" | "cmd" => Self::Command,
            "args" | "arg" | "argv" => Self::Arguments,
            "in" | "input" | "inputs" | "stdin" => Self::Input,
            "pre" => Self::Setup,
            "out" | "output" | "outputs" | "stdout" | "expected" | "expect" | "exp" | "ans" | "answer" | "answers" => {
                Self::Output
            }
            "err" | "stderr" => Self::Errors,
            "rc" | "exitcode" => Self::ExitCode,
            "desc" | "md" => Self::Note,
            _ => return None,
        })
    }

    /// Some extensions are too common as words to mean anything elsewhere in a name.
    fn of_extension(extension: &str) -> Option<Self> {
        match extension {
            "a" | "ok" | "ref" | "res" | "result" | "sol" | "gold" | "correct" => Some(Self::Output),
            "exit" | "status" | "ret" => Some(Self::ExitCode),
            other => Self::of_word(other),
        }
    }

    fn starts_case(self) -> bool {
        matches!(self, Self::Command | Self::Arguments | Self::Input)
    }
}

/// The files of one test.
#[derive(Debug)]
pub struct Case<'a> {
    pub name: &'a str,
    pub files: BTreeMap<Role, &'a str>,
}

impl Case<'_> {
    pub fn has_command(&self) -> bool {
        self.files.contains_key(&Role::Command) || self.files.contains_key(&Role::Arguments)
    }
}

/// What a file's name says.
struct Name<'a> {
    path: &'a str,
    stem: &'a str,
    /// The words that the files of one test share. It is `1` for both `input1.txt` and `expected/1.txt`.
    key: Vec<String>,
    role: Option<Role>,
    /// True if the extension or the whole name gives the role. A word, as in `out-of-range.txt`, counts only in a pair.
    is_certain: bool,
}

impl<'a> Name<'a> {
    fn parse(path: &'a str) -> Self {
        let plain = path.strip_suffix(".txt").unwrap_or(path);
        let (before, last) = plain.rsplit_once(['.', '/']).unwrap_or((plain, ""));
        let has_extension = plain[before.len()..].starts_with('.');
        let last = last.to_lowercase();
        let certain = if has_extension { Role::of_extension(&last) } else { Role::of_word(&last) };
        let stem = if certain.is_some() && has_extension { before } else { plain };

        let characters: Vec<char> = stem.to_lowercase().chars().collect();
        let runs =
            characters.chunk_by(|a, b| a.is_alphabetic() == b.is_alphabetic() && a.is_numeric() == b.is_numeric());
        let mut key: Vec<String> = runs.filter(|run| run[0].is_alphanumeric()).map(String::from_iter).collect();

        // Only an extension makes a command of a file, because commands are run.
        let roles = key.iter().filter_map(|word| Role::of_word(word));
        let by_word = roles.filter(|role| !matches!(role, Role::Command | Role::Setup | Role::Note)).max();
        key.retain(|word| Role::of_word(word).is_none());
        Self { path, stem, key, role: certain.or(by_word), is_certain: certain.is_some() }
    }
}

/// Returns the test cases among `paths`. If the user named each file, one that belongs to no other is an input.
pub fn cases<'a>(paths: &[&'a str], are_explicit: bool) -> Vec<Case<'a>> {
    let usable =
        paths.iter().copied().filter(|path| are_explicit || !(is_hidden(path) || WITHHELD_FILES.contains(path)));
    let mut names: Vec<Name> = usable.map(Name::parse).collect();

    // `args1.txt` holds arguments if there is an `input1.txt` or `output1.txt`. Alone, `no-args.txt` is an input.
    let paired = names.iter().filter(|name| matches!(name.role, Some(Role::Input | Role::Output)));
    let paired: BTreeSet<Vec<String>> = paired.map(|name| name.key.clone()).collect();
    for name in names.iter_mut().filter(|name| name.role == Some(Role::Arguments)) {
        name.is_certain |= paired.contains(&name.key);
        name.role = name.is_certain.then_some(Role::Arguments);
    }

    // Of `2.out` and `2.in.a`, the shorter stem is the output.
    names.sort_by_key(|name| (name.role.unwrap_or(Role::Input), name.stem.len()));
    let is_described = names.iter().any(|name| name.is_certain && name.role == Some(Role::Command));

    let mut by_key: BTreeMap<Vec<String>, Vec<Case>> = BTreeMap::new();
    for name in names {
        let role = name.role.unwrap_or(Role::Input);
        let related = by_key.entry(name.key).or_default();
        let open = related.iter_mut().filter(|case| !case.files.contains_key(&role));

        if let Some(case) = open.max_by_key(|case| (case.name == name.stem, case.has_command())) {
            case.files.insert(role, name.path);
        } else if name.is_certain && role.starts_case() {
            related.push(Case { name: name.stem, files: [(role, name.path)].into() });
        } else if are_explicit || !name.is_certain {
            related.push(Case { name: name.stem, files: [(Role::Input, name.path)].into() });
        }
    }

    let mut cases: Vec<Case> = by_key.into_values().flatten().collect();
    if is_described {
        cases.retain(Case::has_command);
    } else if !are_explicit && cases.iter().any(|case| case.files.len() > 1) {
        cases.retain(|case| case.files.len() > 1 || !is_tool(case.name));
    }
    cases.sort_by_key(|case| case.files.values().next().copied());
    cases
}

pub fn is_output(path: &str) -> bool {
    Name::parse(path).role == Some(Role::Output)
}

pub fn is_hidden(path: &str) -> bool {
    path.split('/').any(|part| part.starts_with('.'))
}

/// Returns true for source files, scripts and the like.
pub fn is_tool(path: &str) -> bool {
    let last = path.rsplit(['.', '/']).next();
    matches!(last, Some("py" | "sh" | "c" | "h" | "cc" | "cpp" | "java" | "Makefile" | "README"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn pairs_files_by_whole_words() {
        for (files, expected) in [
            ("inside.txt outside.txt out-of-range.txt", "inside.txt | out-of-range.txt | outside.txt"),
            ("03 03.a 4.in 4.exp 4.err gen.py", "03 03.a | 4.in 4.exp 4.err"),
            ("input1.txt expected_output1.txt README.md", "input1.txt expected_output1.txt"),
            ("4.run 4.in 4.stdin 4.out", "4.run 4.in 4.out"),
            ("in/a.txt out/a.txt", "in/a.txt out/a.txt"),
            ("-1.in 1.in -1.out 1.out", "-1.in -1.out | 1.in 1.out"),
            ("t/args t/stdin t/stdout", "t/args t/stdin t/stdout"),
            ("args1 out1 no no-args", "args1 out1 | no | no-args"),
            ("1.run 1.rc 1.in.a 1.out 7a.in", "1.run 1.out 1.rc"),
        ] {
            let paths: Vec<&str> = files.split(' ').collect();
            let joined = |case: Case| case.files.into_values().collect::<Vec<_>>().join(" ");
            let found: Vec<String> = cases(&paths, false).into_iter().map(joined).collect();
            assert_eq!(found.join(" | "), expected);
        }
    }
}
