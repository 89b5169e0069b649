//! The class in which every walk starts. The apps' own subcommands build it from `class/term.txt`.

use std::fs;
use std::path::{Path, PathBuf};
use std::sync::{Arc, LazyLock};

use lectern_client::Progress;
use lectern_frontend::session::{self, Observer, RetryMemory};
use lectern_instructor::Instructor;
use lectern_proto::v1;
use lectern_student::Student;
use lectern_tui_kit::headless::Simulated;
use lectern_tui_kit::program::Program as _;

use crate::long_text::LongText;
use crate::machine::Machine;
use crate::server::Server;
use crate::user::User;

const HOUR_MS: i64 = 3_600_000;
const WIDE_TEXT: &str = "with a title that goes on for longer than any column has room for, even on a wide screen";

pub(crate) const STUDENTS: [&str; 5] = ["ada", "bob", "cleo", "dan", "eva"];

/// Returns a new server that holds the class.
pub fn class() -> Server {
    static CLASS: LazyLock<Server> = LazyLock::new(build);
    CLASS.fork()
}

/// Returns the folder with the class's script and files.
pub(crate) fn folder() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("class")
}

/// Copies a folder of text files, and passes each text through `edit`.
pub(crate) fn copy_folder(from: &Path, to: &Path, edit: &mut dyn FnMut(&str) -> String) {
    fs::create_dir_all(to).expect("a temporary folder can be created");
    let mut names: Vec<_> = fs::read_dir(from).expect("the folder exists").flatten().map(|it| it.file_name()).collect();
    names.sort();

    for name in names {
        let source = from.join(&name);
        if source.is_dir() {
            copy_folder(&source, &to.join(name), edit);
        } else {
            let text = fs::read_to_string(source).expect("the file is text");
            fs::write(to.join(name), edit(&text)).expect("a temporary file can be written");
        }
    }
}

fn build() -> Server {
    let server = Server::found();
    add_accounts(&server);

    let mut texts = LongText::unused();
    let mut expand = |template: &str| {
        let mut text = template.replace("{wide}", WIDE_TEXT);
        while text.contains("{long}") {
            text = text.replacen("{long}", &texts.next().expect("a number is left").text(), 1);
        }
        text
    };
    let mut shell = Shell::new(&server);
    let files = shell.machine.work_folder();
    copy_folder(&folder().join("files"), &files, &mut expand);

    let script = fs::read_to_string(folder().join("term.txt")).expect("the script exists");
    let mut errors = Vec::new();
    for line in script.lines() {
        let words = shell_words::split(line).expect("the quotes are balanced");
        let resolve = |word: &String| match word.strip_prefix("./") {
            Some(name) => files.join(name).display().to_string(),
            None => expand(word),
        };
        let words: Vec<String> = words.iter().map(resolve).collect();
        errors.extend(shell.run_line(&words).err().map(|error| format!("{line}\n  {error}")));
    }
    assert!(errors.is_empty(), "the class can't be built:\n{}", errors.join("\n"));

    server
}

fn add_accounts(server: &Server) {
    let world = &mut server.state().world;
    world.person("admin", v1::AccountRights { admin: true, ..Default::default() });
    world.person("ines", v1::AccountRights { course_creator: true, ..Default::default() });
    for username in ["tom", "lena"].iter().chain(&STUDENTS) {
        world.person(username, v1::AccountRights::default());
    }
}

impl Server {
    /// Runs a line like those of `class/term.txt`, such as `ines grade post cs1/essay`. Panics if it fails.
    #[track_caller]
    pub fn run(&self, line: &str) {
        let words = shell_words::split(line).expect("the quotes are balanced");
        Shell::new(self).run_line(&words).expect(line);
    }
}

impl User<Student> {
    /// Creates a working folder on the user's machine. The app would create it in the directory that all tests share.
    pub fn start_folder(&self, username: &str, assignment: &str) {
        let folder = self.machine.work_folder().display().to_string();
        let parser = Student::command_line().expect("the app has subcommands");
        let arguments = parser.get_matches_from([username, "start", assignment, "--dir", &folder]);

        self.machine.run_subcommand::<Student>(username, &arguments).expect("the folder can be created");
    }
}

/// Runs subcommands without printing anything.
struct Shell {
    machine: Machine,
    student_parser: clap::Command,
    instructor_parser: clap::Command,
}

struct NoProgress;

impl Observer for NoProgress {
    fn progress(&self, _progress: Progress) {}
}

impl Shell {
    fn new(server: &Server) -> Self {
        Self {
            machine: Machine::new(server),
            student_parser: Student::command_line().expect("the app has subcommands"),
            instructor_parser: Instructor::command_line().expect("the app has subcommands"),
        }
    }

    fn run_line(&mut self, words: &[String]) -> Result<(), Box<dyn std::error::Error>> {
        let Some(first) = words.first() else { return Ok(()) };
        let server = self.machine.server.clone();
        let duration_ms = || words[1].parse::<i64>().map(|hours| hours * HOUR_MS);

        match first.as_str() {
            "!" if self.run_line(&words[1..]).is_ok() => return Err("this must fail".into()),
            "!" => {}
            // The subcommand would print the answer.
            "ask-tutor" => server.state().start_tutor_thread(&words[1], &words[2], &words[3])?,
            "hours" => server.state().pass_time(duration_ms()?),
            "outage-hours" => server.state().pass_time_without_leader(duration_ms()?),
            username if STUDENTS.contains(&username) => {
                let arguments = self.student_parser.try_get_matches_from_mut(words)?;
                self.machine.run_subcommand::<Student>(username, &arguments)?;
            }
            username => {
                let arguments = self.instructor_parser.try_get_matches_from_mut(words)?;
                self.machine.run_subcommand::<Instructor>(username, &arguments)?;
            }
        }

        server.state().pass_time(1_000);
        Ok(())
    }
}

impl Machine {
    fn run_subcommand<P: Simulated>(&self, username: &str, arguments: &clap::ArgMatches) -> session::Result<()> {
        let session = self.session(username).for_screen(Arc::new(NoProgress), RetryMemory::default());
        self.block_on(P::run_subcommand(arguments, session))
    }
}
