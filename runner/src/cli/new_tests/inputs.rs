//! Reads the inputs, arguments and data files of new tests.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::{Component, Path, PathBuf};

use lectern_client::walk_directory;
use lectern_frontend::features::checks::runner::NewTestsArgs;
use lectern_frontend::session::{Error, Result, input};
use lectern_runner::{Example, Expected, Invocation};

use super::roles::{self, Case, Role};

/// The folder in which OSTEP's tester lets commands write.
const SCRATCH_FOLDER: &str = "tests-out/";

/// Files on this machine, by their relative names.
type Files = BTreeMap<String, PathBuf>;

/// All that the command line says about the tests.
#[derive(Debug, Default)]
pub struct Inputs {
    pub examples: Vec<Example>,
    /// The files that go beside the submission.
    pub data: Files,
    /// The files with what the solution should do.
    pub compared: Vec<String>,
    /// The files that no test uses.
    pub left_out: Vec<String>,
}

impl Inputs {
    pub fn read(args: &NewTestsArgs) -> Result<Self> {
        let mut inputs = Self::default();
        let mut named = Files::new();

        for path in &args.files {
            inputs.add_data(path)?;
        }

        // One folder may hold the inputs, and another their outputs.
        let mut listed = Files::new();
        for path in &args.inputs {
            let name = path.file_name().unwrap_or_default().to_string_lossy();
            if path.is_dir() {
                for file in walk_directory(path)?.files {
                    let is_taken = listed.contains_key(&file.name);
                    let key = if is_taken { format!("{name}/{}", file.name) } else { file.name };
                    insert(&mut listed, key, &file.path)?;
                }
            } else if matches!(path.try_exists(), Ok(false)) {
                let message = format!("there is no file {}. To give the input itself, use --input", path.display());
                return Err(Error::local_file(message));
            } else {
                insert(&mut named, name.into_owned(), path)?;
            }
        }

        inputs.add_cases(&listed, false)?;
        inputs.add_cases(&named, true)?;
        inputs.add_typed(&args.typed, &args.arguments)?;
        inputs.validate()?;
        Ok(inputs)
    }

    fn validate(&self) -> Result<()> {
        if self.examples.is_empty() {
            return Err(Error::usage("there are no inputs. Save the input of each test in a file, or use --input"));
        }

        let mut names = BTreeSet::new();
        match self.examples.iter().find(|example| !names.insert(example.name.clone())) {
            Some(second) => {
                Err(Error::usage(format!("two files give the same test name, `{}`. Rename one", second.name)))
            }
            None => Ok(()),
        }
    }

    /// Adds a file or folder under its relative path, or else under its name.
    fn add_data(&mut self, path: &Path) -> Result<()> {
        let place = if is_inside(path) { path.as_os_str() } else { path.file_name().unwrap_or_default() };
        let place = place.to_string_lossy();
        let place = place.trim_start_matches("./").trim_end_matches('/');

        if fs::metadata(path).map_err(|error| Error::io(path, error))?.is_dir() {
            let files = walk_directory(path)?.files.into_iter();
            self.data.extend(files.map(|file| (Path::new(place).join(file.name).display().to_string(), file.path)));
        } else {
            self.data.insert(place.into(), path.into());
        }
        Ok(())
    }

    fn add_cases(&mut self, files: &Files, are_explicit: bool) -> Result<()> {
        let names: Vec<&str> = files.keys().map(String::as_str).collect();
        let mut cases = roles::cases(&names, are_explicit);
        let mut unused: BTreeSet<&str> = names.iter().copied().collect();

        for case in &mut cases {
            let mentioned = self.add_mentioned(case, files)?;
            case.files.retain(|role, name| *role != Role::Note && !(*role == Role::Input && mentioned.contains(*name)));
            unused.retain(|name| !mentioned.contains(name));
        }

        // A file that a command reads is no test of its own.
        cases.retain(|case| case.has_command() || case.files.values().any(|name| unused.contains(name)));
        for case in &cases {
            self.examples.push(read_case(case, files)?);
            for (role, name) in &case.files {
                unused.remove(name);
                if matches!(role, Role::Output | Role::Errors | Role::ExitCode) {
                    self.compared.push((*name).to_owned());
                }
            }
        }

        unused.retain(|name| !self.data.values().any(|path| *path == files[*name]));
        self.left_out.extend(unused.into_iter().map(str::to_owned));
        Ok(())
    }

    /// Adds the files that a test's commands mention, such as `tests/1.in`, and returns their names.
    fn add_mentioned<'a>(&mut self, case: &Case, files: &'a Files) -> Result<BTreeSet<&'a str>> {
        let mut mentioned = BTreeSet::new();
        for name in [Role::Command, Role::Arguments, Role::Setup].iter().filter_map(|role| case.files.get(role)) {
            for word in paths_in(&read_text(&files[*name])?) {
                let matching = files.iter().filter(|(_, path)| path.ends_with(&word));
                let is_sibling = |other: &str| Path::new(other).parent() == Path::new(name).parent();
                let Some((found, path)) = matching.max_by_key(|(other, _)| is_sibling(other)) else { continue };

                // Without its folder, the name of an expected output means a file that the program writes.
                if word.contains('/') || !roles::is_output(found) {
                    mentioned.insert(found.as_str());
                    insert(&mut self.data, word, path)?;
                }
            }
        }
        Ok(mentioned)
    }

    /// Pairs typed inputs and arguments by their order. A single one of either applies to every test.
    fn add_typed(&mut self, inputs: &[String], arguments: &[String]) -> Result<()> {
        if inputs.len() != arguments.len() && inputs.len().min(arguments.len()) > 1 {
            return Err(Error::usage("give --input and --args equally often, or one of them once for all tests"));
        }

        for word in arguments.iter().flat_map(|line| paths_in(line)) {
            if Path::new(&word).is_file() {
                self.add_data(Path::new(&word))?;
            }
        }

        let mut count = inputs.len().max(arguments.len());
        if let [shared] = arguments {
            for example in self.examples.iter_mut().filter(|it| it.invocation == Invocation::Plain) {
                example.invocation = Invocation::Arguments(shared.clone());
                count = inputs.len();
            }
        }

        let taken: BTreeSet<String> = self.examples.iter().map(|example| example.name.clone()).collect();
        let names = (1..=count + taken.len()).map(|number| format!("input-{number}"));
        for (index, name) in names.filter(|name| !taken.contains(name)).take(count).enumerate() {
            let pick = |list: &[String]| list.get(index).or(list.first()).cloned();
            let input = unescape(&pick(inputs).unwrap_or_default());
            let invocation = pick(arguments).map_or(Invocation::Plain, Invocation::Arguments);
            self.examples.push(Example { name, input, invocation, ..Example::default() });
        }
        Ok(())
    }
}

fn insert(files: &mut Files, name: String, path: &Path) -> Result<()> {
    match files.insert(name, path.into()) {
        Some(other) if fs::canonicalize(&other).ok() != fs::canonicalize(path).ok() => {
            Err(Error::usage(format!("{} and {} have the same name. Rename one", other.display(), path.display())))
        }
        _ => Ok(()),
    }
}

fn read_case(case: &Case, files: &Files) -> Result<Example> {
    let path = |role: Role| case.files.get(&role).map(|name| files[*name].as_path());
    let line = |role: Role| path(role).map(|path| read_text(path).map(|text| text.trim().to_owned())).transpose();
    let printed = |role: Role| -> Result<Option<String>> {
        let bytes = path(role).map(|path| fs::read(path).map_err(|error| Error::io(path, error))).transpose()?;
        Ok(bytes.map(|bytes| lectern_base::encoding::decode(&bytes).text.into_owned()))
    };

    let mut setup = line(Role::Setup)?.unwrap_or_default();
    let invocation = match (line(Role::Command)?, line(Role::Arguments)?) {
        (Some(command), _) => Invocation::Command(command),
        (None, Some(arguments)) => Invocation::Arguments(arguments.replace('\n', " ")),
        (None, None) => Invocation::Plain,
    };
    if invocation.text().contains(SCRATCH_FOLDER) {
        setup = format!("mkdir -p {SCRATCH_FOLDER}\n{setup}");
    }

    let exit_code = line(Role::ExitCode)?.map(|text| text.parse::<i32>()).transpose();
    let exit_code =
        exit_code.map_err(|_| Error::local_file(format!("the exit code of `{}` is not a number", case.name)))?;
    Ok(Example {
        name: case.name.into(),
        input: path(Role::Input).map(read_text).transpose()?.unwrap_or_default(),
        invocation,
        setup,
        expected: Expected { output: printed(Role::Output)?, errors: printed(Role::Errors)?, exit_code },
        ..Example::default()
    })
}

fn read_text(path: &Path) -> Result<String> {
    Ok(input::read_text(path)?.replace("\r\n", "\n"))
}

/// Returns the words of a command that could be relative paths.
fn paths_in(command: &str) -> Vec<String> {
    let words = shell_words::split(command).unwrap_or_default();
    let parts = words.iter().flat_map(|word| word.split(['<', '|', ';', '=', '(', ')']));
    let paths = parts.map(|part| part.trim_start_matches("./")).filter(|part| is_inside(Path::new(part)));
    paths.map(str::to_owned).collect()
}

fn is_inside(path: &Path) -> bool {
    path.file_name().is_some() && path.components().all(|part| matches!(part, Component::Normal(_) | Component::CurDir))
}

/// Turns `\n` into a line break and `\\` into a backslash, and ends the last line.
fn unescape(typed: &str) -> String {
    let text = typed.split(r"\\").map(|part| part.replace(r"\n", "\n")).collect::<Vec<_>>().join("\\");
    if text.is_empty() || text.ends_with('\n') { text } else { text + "\n" }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn typed_inputs_become_numbered_tests() {
        let typed = [r"2\n-3".into(), r"a\\n".into(), String::new()];
        let mut inputs = Inputs::default();
        inputs.add_typed(&typed, &["-n".into()]).unwrap();

        let found: Vec<_> = inputs.examples.iter().map(|it| (&*it.name, &*it.input, it.invocation.text())).collect();
        assert_eq!(found, [("input-1", "2\n-3\n", "-n"), ("input-2", "a\\n\n", "-n"), ("input-3", "", "-n")]);
        assert!(inputs.add_typed(&typed, &typed[..2]).is_err());
    }

    #[test]
    fn data_files_stay_inside_the_tests() {
        assert_eq!(paths_in("./a <in/1 '2 3' ../4 /etc/5 . --from=6"), ["a", "in/1", "2 3", "--from", "6"]);
    }
}
