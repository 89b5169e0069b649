//! Finds the programs that a checker's own scripts start.

mod shell;

use std::collections::{BTreeMap, BTreeSet};
use std::fs::File;
use std::io::{self, Read};
use std::path::Path;
use std::sync::LazyLock;

use fancy_regex::Regex;
use lectern_base::file_kind::Junk;
use lectern_frontend::bundle::project::Project;
use lectern_frontend::bundle::test_files::{extension, file_name};
use rustix::fs::FileType;

use crate::contracts::{Contract, autolab};
use crate::sandbox::safe_folder::Folder;

/// The size of the largest script that is read.
const MAX_SCRIPT_BYTES: u64 = 1 << 20;
/// Words that can come before a command's name. They may be followed by options and numbers.
const PREFIXES: [&str; 18] = [
    "if", "then", "elif", "else", "while", "until", "do", "!", "{", "time", "exec", "command", "env", "timeout",
    "nohup", "nice", "sudo", "stdbuf",
];
/// The options of pip and apt that take the next word as their value.
const OPTIONS_WITH_VALUE: [&str; 9] =
    ["-r", "--requirement", "-c", "-e", "-f", "-t", "--target", "-o", "--trusted-host"];
/// The path prefixes of system folders, which never contain submitted files.
const SYSTEM_PATHS: [&str; 5] = ["/usr/", "/bin", "/sbin", "/opt/", "/etc/"];
/// The ways that a script can refer to the home folder.
const HOME_PATHS: [&str; 3] = ["/root", "$HOME", "~"];
/// Compilers, interpreters and test tools. Students don't write commands with these names.
const KNOWN_TOOLS: &[&str] = &[
    "bats",
    "bundle",
    "cargo",
    "cc",
    "clang",
    "clang++",
    "cmake",
    "dotnet",
    "g++",
    "gcc",
    "gdb",
    "ghc",
    "go",
    "gradle",
    "java",
    "javac",
    "jq",
    "make",
    "mvn",
    "node",
    "npm",
    "npx",
    "perl",
    "php",
    "pip",
    "pip3",
    "pytest",
    "python",
    "python3",
    "ruby",
    "rustc",
    "shellcheck",
    "valgrind",
    "yarn",
];
/// Well-known Python packages that tests use. Only these are reported as missing without a submission, since any other
/// module may be one that students have to write.
pub const PYTHON_PACKAGES: [&str; 25] = [
    "black",
    "check50",
    "coverage",
    "flake8",
    "freezegun",
    "gradescope_utils",
    "hypothesis",
    "matplotlib",
    "mypy",
    "nose",
    "numpy",
    "pandas",
    "parameterized",
    "pip",
    "pycodestyle",
    "pyfakefs",
    "pygame",
    "pylint",
    "pytest",
    "requests",
    "ruff",
    "scipy",
    "sklearn",
    "timeout_decorator",
    "yaml",
];

/// Matches a Python call that starts a program or looks for one. Captures the function's name and its first string
/// argument.
static PYTHON_CALL: LazyLock<Regex> = LazyLock::new(|| {
    Regex::new(r#"(subprocess\.\w+|Popen|check_output|os\.system|which)\(\s*\[?\s*f?["']([^"'\n]+)"#)
        .expect("the regex is valid")
});

/// A checker's system requirements, as found in its scripts.
#[derive(Clone, Debug, Default)]
pub struct Needs {
    /// The programs that the scripts start, such as `gcc` or `/usr/bin/gcc`.
    pub programs: BTreeSet<String>,
    /// The interpreters in the `#!` lines of the checker's scripts.
    pub interpreters: BTreeSet<String>,
    /// The packages that the scripts run with `python -m`, as pairs such as `("python3", "pytest")`.
    pub modules: BTreeSet<(String, String)>,
    /// The commands that are allowed to be missing. These are shell functions, programs whose presence the checker
    /// tests first, and programs that have a fallback.
    pub optional: BTreeSet<String>,
    /// The folders that the checker adds to `PATH`.
    pub path: Vec<String>,
    /// True if a submission can define commands, for example because the tests `source` a student's script. A missing
    /// command may then be the student's mistake.
    pub has_student_commands: bool,
    /// True if the scripts run a file named `setup.sh`.
    pub runs_setup_script: bool,
    /// The names of the source files that the checker expects in a submission.
    pub submitted_files: BTreeSet<String>,
    /// The commands that may download packages.
    pub downloads: BTreeSet<String>,
    /// The packages that the scripts install with apt.
    pub system_packages: BTreeSet<String>,
    /// The requirements that the scripts pass to pip.
    pub python_packages: BTreeSet<String>,
}

impl Needs {
    /// Finds a bundle's requirements. Scans the commands that start its tests, the scripts that those commands mention,
    /// and all of its Python files.
    pub fn of(contract: &Contract, bundle: &Path) -> io::Result<Self> {
        if let Contract::Project(project) = contract {
            return Ok(Self::of_project(project, contract.commands()));
        }

        let mut files = BTreeMap::new();
        let folder = Folder::open(bundle)?;
        read_scripts(&folder, &mut files)?;
        let Contract::Autolab(lab) = contract else {
            return Ok(Self::scan(contract.commands(), &files, matches!(contract, Contract::Classroom(_))));
        };
        // Find the names of the files that students submit by scanning only the makefile. An Autolab bundle often has a
        // sample with the same name, so a full scan would mistake the student's file for one of the bundle's.
        let makefile = files.get_key_value(lab.makefile).map(|(name, text)| (name.clone(), text.clone()));
        let submitted_files = Self::scan(contract.commands(), &makefile.into_iter().collect(), false).submitted_files;
        // Ignore a missing or damaged archive here. The makefile's `tar` command reports it when the tests run.
        drop(folder.open_file(autolab::ARCHIVE).and_then(|archive| read_archived_scripts(archive, &mut files)));
        let mut needs = Self::scan(contract.commands(), &files, false);
        needs.submitted_files.extend(submitted_files);
        Ok(needs)
    }

    /// Scans only a project's commands. Its makefiles and scripts may do much that the tests don't need.
    fn of_project(project: &Project, commands: Vec<String>) -> Self {
        let mut needs = Self::scan(commands, &BTreeMap::new(), true);
        // The recipe knows from the manifest whether its own tool downloads anything.
        let programs = project.recipe.map_or_default(|recipe| recipe.programs);
        let is_recipes = |program: &str| programs.contains(&program.replace("npx", "npm").as_str());
        needs.downloads.retain(|command| !is_recipes(command.split(' ').next().unwrap_or_default()));
        if project.downloads {
            needs.downloads = [project.short_command().to_owned()].into();
        }
        needs
    }

    /// Returns true if students might be expected to define this command in their submission.
    pub fn may_be_submitted(&self, name: &str) -> bool {
        self.has_student_commands && !name.contains('/') && !KNOWN_TOOLS.contains(&name)
    }

    /// Scans the commands and the bundle's scripts. `is_overlaid` is true if submitted files can replace the bundle's
    /// files.
    fn scan(commands: Vec<String>, files: &BTreeMap<String, String>, is_overlaid: bool) -> Self {
        let mut scan = Scan { needs: Self::default(), files, is_overlaid, pending: commands, seen: BTreeSet::new() };
        for name in files.keys().filter(|name| extension(name) == "py") {
            scan.queue_file(name);
        }
        while let Some(script) = scan.pending.pop() {
            scan.script(&script);
        }
        let mut needs = scan.needs;
        needs.programs.retain(|program| !needs.optional.contains(program));
        needs
    }
}

/// Returns true for a folder that isn't scanned, because its scripts are a third party's.
fn has_foreign_scripts(folder: &str) -> bool {
    Junk::Cache.is_folder(folder) || Junk::Packages.is_folder(folder)
}

/// Collects the text of a folder's scripts, keyed by file name. Files that aren't scripts get an empty text.
fn read_scripts(folder: &Folder, files: &mut BTreeMap<String, String>) -> io::Result<()> {
    for entry in folder.entries()? {
        let name = entry.name.to_string_lossy().into_owned();
        match entry.kind {
            FileType::Directory if !has_foreign_scripts(&name) => {
                read_scripts(&folder.open_folder(&entry.name)?, files)?;
            }
            FileType::RegularFile => {
                add_file(files, name, folder.open_file(&entry.name)?);
            }
            _ => {}
        }
    }
    Ok(())
}

/// Collects the text of the scripts in an uncompressed tar archive, keyed by file name.
fn read_archived_scripts(archive: File, files: &mut BTreeMap<String, String>) -> io::Result<()> {
    for entry in tar::Archive::new(archive).entries_with_seek()? {
        let entry = entry?;
        let path = entry.path()?.to_string_lossy().into_owned();
        if entry.header().entry_type().is_file() && !path.split('/').any(has_foreign_scripts) {
            add_file(files, file_name(&path).into(), entry);
        }
    }
    Ok(())
}

/// Records a file's name, and its text if it may be a script. The texts of files with the same name are joined.
fn add_file(files: &mut BTreeMap<String, String>, name: String, content: impl Read) {
    let may_be_script = matches!(extension(&name), "" | "sh" | "bash" | "py");
    let known = files.entry(name).or_default();
    if may_be_script
        && let Ok(text) = io::read_to_string(content.take(MAX_SCRIPT_BYTES + 1))
        && (1..=MAX_SCRIPT_BYTES).contains(&(text.len() as u64))
    {
        known.extend([&*text, "\n"]);
    }
}

struct Scan<'a> {
    needs: Needs,
    files: &'a BTreeMap<String, String>,
    is_overlaid: bool,
    /// The shell scripts that are still to be read.
    pending: Vec<String>,
    /// The names of the files that were already queued, so that none is scanned twice.
    seen: BTreeSet<String>,
}

impl Scan<'_> {
    /// Queues the shell commands in a bundle file, unless the file was already queued.
    fn queue_file(&mut self, name: &str) {
        let Some(text) = self.files.get(name).filter(|_| self.seen.insert(name.to_owned())) else { return };
        let interpreter = text.lines().next().and_then(|line| line.strip_prefix("#!")).unwrap_or_default();
        let extension = extension(name);
        if extension != "py" {
            self.needs.interpreters.extend(interpreter.split_whitespace().next().map(str::to_owned));
            self.pending.push(interpreter.into());
        }
        if extension == "py" || interpreter.contains("python") {
            for call in PYTHON_CALL.captures_iter(text.as_str()).flatten() {
                self.pending.push(if &call[1] == "which" { format!("which {}", &call[2]) } else { call[2].into() });
            }
        } else if name.ends_with("akefile") {
            let recipes = text.lines().filter_map(|line| line.strip_prefix('\t'));
            let recipes: Vec<&str> = recipes.map(|line| line.trim_start_matches(['@', '-', '+'])).collect();
            // `$(CC)` is a Makefile variable. Add an extra `$` so that `CC` isn't mistaken for a program.
            self.pending.push(recipes.join("\n").replace("$(", "$($"));
        } else if interpreter.contains("sh")
            || !extension.is_empty()
            || name == "run_autograder" && interpreter.is_empty()
        {
            self.pending.push(text.clone());
        }
    }

    fn script(&mut self, script: &str) {
        let commands = shell::commands(script);
        for (index, command) in commands.iter().enumerate() {
            let words: Vec<&str> = command.words.iter().map(String::as_str).collect();
            // A command with a fallback is optional, like `python` in `python main.py || python3 main.py`.
            let fallback = commands.get(index + 1).filter(|_| command.has_fallback && words.len() > 1);
            if fallback.is_some_and(|next| next.words[1..] == command.words[1..] && next.words[0] != words[0]) {
                self.needs.optional.insert(words[0].into());
            }
            for word in &words {
                self.word(word);
            }
            self.command(&words);
        }
    }

    /// Records any file or `PATH` folders that a word mentions.
    fn word(&mut self, word: &str) {
        for folder in word.strip_prefix("PATH=").into_iter().flat_map(|path| path.split(':')) {
            if let Some(rest) = HOME_PATHS.iter().find_map(|home| folder.strip_prefix(home)) {
                self.needs.path.push(format!("/root{rest}"));
            } else if is_system_path(folder) {
                self.needs.path.push(folder.into());
            } else if folder != "$PATH" {
                self.needs.has_student_commands = true;
            }
        }
        let name = file_name(word);
        if word.contains("submission/") || !self.files.contains_key(name) {
            if is_plain(name) && lectern_frontend::text::languages::is_code(name) {
                self.needs.submitted_files.insert(name.into());
            }
        } else {
            self.queue_file(name);
        }
    }

    fn command(&mut self, mut words: &[&str]) {
        let mut has_prefix = false;
        loop {
            match *words {
                ["function" | "which" | "type" | "hash", ref names @ ..] | ["command", "-v" | "-V", ref names @ ..] => {
                    return self
                        .needs
                        .optional
                        .extend(names.iter().take_while(|name| **name != "{").map(|&name| name.into()));
                }
                ["[" | "[[" | "test", .., "-x" | "-e" | "-f", path] | ["[" | "[[", .., "-x" | "-e" | "-f", path, _] => {
                    return self.needs.optional.extend(is_system_path(path).then(|| path.into()));
                }
                ["lectern-check", "student", ref rest @ ..] => words = rest,
                [first, ref rest @ ..] if PREFIXES.contains(&file_name(first)) => (words, has_prefix) = (rest, true),
                [first, ref rest @ ..] if first.contains('=') || has_prefix && is_option_or_number(first) => {
                    words = rest;
                }
                [name, ref arguments @ ..] => return self.program(name, arguments),
                [] => return,
            }
        }
    }

    /// Records a command that may download packages.
    fn download(&mut self, name: &str, arguments: &[&str]) {
        let (program, rest) = match (file_name(name), arguments) {
            (python, ["-m", "pip", rest @ ..]) if python.starts_with("python") => ("pip", rest),
            ("sh" | "bash", [script, rest @ ..]) => (file_name(script), rest),
            other => other,
        };
        let install = rest.iter().position(|word| *word == "install");
        // Skip the value of an option such as `-r`, since it isn't a package name.
        let pairs = install.map(|at| rest[at..].windows(2)).into_iter().flatten();
        let operands = pairs.filter(|pair| !OPTIONS_WITH_VALUE.contains(&pair[0])).map(|pair| pair[1]);
        let is_package = |word: &&str| word.starts_with(char::is_alphanumeric) && !word.contains(['/', '$']);
        let packages = operands.filter(is_package).map(str::to_owned);
        match program.trim_end_matches(|c: char| c == '.' || c.is_ascii_digit()) {
            "apt" | "apt-get" if install.is_some() => self.needs.system_packages.extend(packages),
            "pip" if install.is_some() => self.needs.python_packages.extend(packages),
            "npm" if rest.iter().any(|word| matches!(*word, "install" | "i" | "ci")) => {}
            "npx" | "mvn" | "mvnw" | "gradle" | "gradlew" | "cargo" => {}
            _ => return,
        }
        self.needs.downloads.insert([&[name][..], arguments].concat().join(" "));
    }

    fn program(&mut self, name: &str, arguments: &[&str]) {
        self.download(name, arguments);
        let is_shell = matches!(file_name(name), "sh" | "bash" | "source" | ".");
        let is_setup = |word: &&str| file_name(word) == "setup.sh";
        self.needs.runs_setup_script |= is_setup(&name) || is_shell && arguments.iter().any(is_setup);
        match (file_name(name), arguments) {
            ("source" | ".", [file, ..]) => {
                let is_installed = is_system_path(file) || HOME_PATHS.iter().any(|home| file.starts_with(home));
                let is_own =
                    !self.is_overlaid && !file.contains("submission") && self.files.contains_key(file_name(file));
                if file_name(file) == "activate" {
                    self.needs.path.push(file.trim_end_matches("activate").into());
                } else if !is_installed && !is_own {
                    self.needs.has_student_commands = true;
                }
                return;
            }
            ("bats", _) => self.needs.has_student_commands = true,
            ("make", _) => self.queue_file("Makefile"),
            ("sh" | "bash" | "su", [.., "-c", script]) => self.pending.push((*script).into()),
            (python, ["-m", module, ..]) if python.starts_with("python") && PYTHON_PACKAGES.contains(module) => {
                self.needs.modules.insert((name.into(), (*module).into()));
            }
            _ => {}
        }
        if is_plain(name) || is_system_path(name) && is_plain(&name.replace('/', "")) {
            self.needs.programs.insert(name.into());
        }
    }
}

/// Returns true if a word is a file name without variables or patterns.
fn is_plain(word: &str) -> bool {
    let is_allowed = |c: char| c.is_ascii_alphanumeric() || "._+-".contains(c);
    word.len() <= 100 && word.starts_with(|c: char| c.is_ascii_alphanumeric()) && word.chars().all(is_allowed)
}

fn is_system_path(path: &str) -> bool {
    SYSTEM_PATHS.iter().any(|folder| path.starts_with(folder))
}

fn is_option_or_number(word: &str) -> bool {
    word.starts_with(|c: char| c == '-' || c.is_ascii_digit())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn scan(command: &str, files: &[(&str, &str)]) -> Needs {
        let files = files.iter().map(|&(name, text)| (name.to_owned(), text.to_owned())).collect();
        Needs::scan(vec![command.into()], &files, false)
    }

    fn programs(needs: &Needs) -> String {
        needs.programs.iter().map(String::as_str).collect::<Vec<_>>().join(" ")
    }

    #[test]
    fn programs_are_found_in_shell_commands() {
        for (command, expected) in [
            ("CC=gcc timeout 5s valgrind ./main; $RUN x", "valgrind"),
            ("if ! lectern-check student ruby a.rb; then /opt/lint a.rb; fi", "/opt/lint fi ruby"),
            ("bash -c 'cargo test'", "bash cargo"),
            ("command -v gdb && gdb main; [ -x /opt/a ] && /opt/a", ""),
            ("python a.py || python3 a.py; pytest || true", "pytest python3 true"),
            ("report() { jq .; }; report", "jq"),
        ] {
            assert_eq!(programs(&scan(command, &[])), expected, "{command}");
        }
    }

    #[test]
    fn package_downloads_are_found_in_shell_commands() {
        let script = "sudo -H apt-get install -y jq; python3 -m pip install -r a.txt six==1; sh ./mvnw test; npm test";
        let needs = scan(script, &[]);
        assert_eq!(needs.downloads.len(), 3);
        assert_eq!((needs.system_packages, needs.python_packages), (["jq".into()].into(), ["six==1".into()].into()));
    }

    #[test]
    fn scripts_mentioned_in_commands_are_also_scanned() {
        let files = [
            ("run_autograder", "#!/usr/bin/env zsh\n./compile.sh /autograder/submission/main.c; make"),
            ("compile.sh", "clang main.c"),
            ("Makefile", "all: x\n\t@$(CC) x.c\n\t-(cd a; lint x.c)"),
            ("test_a.py", "subprocess.run(['valgrind', 'main'])\nif shutil.which('gdb'): os.system('gdb main')"),
            ("setup.sh", "apt-get install clang"),
        ];
        let needs = scan("./run_autograder", &files);
        assert_eq!(programs(&needs), "cd clang lint make valgrind zsh");
        assert!(needs.submitted_files.contains("main.c"));
    }

    #[test]
    fn known_tools_are_never_expected_from_students() {
        for (command, tool) in [("bats test.bats", "bats"), ("export PATH=$JAVA_HOME/bin:$PATH; javac A.java", "javac")]
        {
            let needs = scan(command, &[]);
            assert!(needs.programs.contains(tool) && !needs.may_be_submitted(tool), "{command}");
            assert!(needs.may_be_submitted("greet"), "{command}");
        }
    }

    #[test]
    fn detects_when_submission_can_define_commands() {
        for (command, expected) in [
            ("source submission/lib.sh; greet", true),
            ("PATH=$PATH:. hello", true),
            ("export PATH=\"$HOME/bin:${PATH}\"; . venv/bin/activate", false),
        ] {
            assert_eq!(scan(command, &[]).has_student_commands, expected, "{command}");
        }
    }
}
