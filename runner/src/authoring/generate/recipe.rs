//! Finds the commands that build and start a solution in Python, C or Java.

use lectern_diagnosis::SourceFile;
use lectern_frontend::bundle::project::names::stem;
use lectern_frontend::bundle::test_files::extension;
use lectern_frontend::session::{Error, Result};

use super::{Example, Invocation};

/// Where a C program is built.
const PROGRAM: &str = "/tmp/program";

/// The shell commands for a program.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Recipe {
    /// Compiles the program once, before the tests.
    pub build: Option<String>,
    /// Starts the program.
    pub run: String,
}

impl Recipe {
    /// Finds the file that starts the program. Builds go to `/tmp`, so that a submitted binary never counts.
    pub fn detect(files: &[SourceFile]) -> Result<Self> {
        let programs: Vec<&SourceFile> = files.iter().filter(|file| is_program(file, files)).collect();
        let [main] = programs[..] else {
            let names: Vec<&str> = programs.iter().map(|file| &*file.name).collect();
            let found = if names.is_empty() {
                "no program in Python, C or Java".into()
            } else {
                format!("several programs: {}", names.join(", "))
            };
            return Err(Error::usage(format!(
                "the solution has {found}. Say how to start it with --run, and --build if needed"
            )));
        };
        let path = quote(&main.name);
        Ok(match extension(&main.name) {
            "c" => {
                let sources: Vec<String> =
                    files.iter().filter(|it| extension(&it.name) == "c").map(|it| quote(&it.name)).collect();
                Self { build: Some(format!("gcc -Wall -o {PROGRAM} {} -lm", sources.join(" "))), run: PROGRAM.into() }
            }
            "java" => {
                let package =
                    main.text.lines().find_map(|line| line.trim().strip_prefix("package ")?.split(';').next());
                let name = stem(&main.name);
                let class = package.map_or_else(|| name.to_owned(), |it| format!("{}.{name}", it.trim()));
                let root = main.name.strip_suffix(&format!("/{}.java", class.replace('.', "/"))).unwrap_or(".");
                // With the default class path, javac would use a submitted class file instead of compiling its source.
                Self {
                    build: Some(format!("javac -d /tmp/classes -cp /tmp/classes -sourcepath {} {path}", quote(root))),
                    run: format!("java -cp /tmp/classes {}", quote(&class)),
                }
            }
            _ => Self { build: None, run: format!("python3 {path}") },
        })
    }

    /// Gives a C program the name by which the examples' commands start it, such as `./wgrep`.
    #[must_use]
    pub fn named_as_in(self, examples: &[Example]) -> Self {
        let commands = examples.iter().filter(|it| matches!(it.invocation, Invocation::Command(_)));
        let mut words = commands.flat_map(|it| it.invocation.text().split([' ', '\n', ';', '|', '<', '(']));
        let is_program = |name: &str| name == "a.out" || !(name.is_empty() || name.contains(['.', '/']));
        let named = words.find(|word| word.strip_prefix("./").is_some_and(is_program));

        match named {
            Some(name) if self.run == PROGRAM => {
                Self { build: self.build.map(|build| build.replacen(PROGRAM, &quote(name), 1)), run: quote(name) }
            }
            _ => self,
        }
    }
}

fn is_program(file: &SourceFile, all: &[SourceFile]) -> bool {
    let name = stem(&file.name);
    match extension(&file.name) {
        "c" | "java" => file.text.match_indices("main").any(|(at, word)| {
            let before = &file.text[..at];
            (before.is_empty() || before.ends_with(char::is_whitespace))
                && file.text[at + word.len()..].trim_start().starts_with('(')
        }),
        "py" => {
            let others = all.iter().filter(|it| it.name != file.name && !is_python_support(stem(&it.name)));
            let mut imports = others.flat_map(|it| it.text.lines()).filter(|line| line.contains("import "));
            !is_python_support(name) && !imports.any(|line| line.split([' ', ',', '.']).any(|word| word == name))
        }
        _ => false,
    }
}

fn is_python_support(stem: &str) -> bool {
    stem.starts_with("test_") || matches!(stem, "__init__" | "conftest" | "setup")
}

fn quote(path: &str) -> String {
    format!("{}{}", if path.starts_with('-') { "./" } else { "" }, shell_words::quote(path))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn detect(files: &[(&str, &str)]) -> Result<Recipe> {
        Recipe::detect(
            &files.iter().map(|&(name, text)| SourceFile { name: name.into(), text: text.into() }).collect::<Vec<_>>(),
        )
    }

    #[test]
    fn finds_the_file_that_starts_the_program() {
        assert_eq!(detect(&[("my $a.py", "import util"), ("util.py", "")]).unwrap().run, "python3 'my $a.py'");
        let c = detect(&[("a.c", "int main (void)"), ("b.c", "int domain()")]).unwrap();
        assert_eq!(c.build.unwrap(), "gcc -Wall -o /tmp/program a.c b.c -lm");
        let java = detect(&[("src/hw/A.java", "package hw;\r\nvoid main(")]).unwrap();
        assert!(java.build.unwrap().ends_with("-sourcepath src src/hw/A.java") && java.run.ends_with(" hw.A"));
        assert!(
            detect(&[("a.py", ""), ("b.py", "")]).unwrap_err().to_string().contains("several programs: a.py, b.py")
        );
    }
}
