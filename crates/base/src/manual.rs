//! Generates manual pages and shell completions from a program's clap definition.
//!
//! A program adds `ManualCommand` to its subcommands and calls `ManualCommand::run`.

use std::fmt::Write as _;
use std::path::{Path, PathBuf};
use std::{fs, io};

use clap::{Command, Subcommand};
use clap_complete::Shell;
use clap_mangen::Man;

/// Subcommands that print shell completions and manual pages.
#[derive(Subcommand, Debug)]
pub enum ManualCommand {
    /// Print completions for a shell.
    Completions {
        /// The shell to print completions for.
        shell: Shell,
    },
    /// Print the manual page. Pipe it to `man -l -` to read it.
    Man {
        /// Write the pages for the program and all subcommands to this folder instead.
        #[arg(long, value_name = "FOLDER")]
        dir: Option<PathBuf>,
        /// Print the `--help` of every command instead, for generating the reference. Each text follows a form feed and
        /// a line with the command's name.
        #[arg(long, hide = true, conflicts_with = "dir")]
        help_texts: bool,
    },
}

impl ManualCommand {
    /// Runs the subcommand and returns the output to print. `appendix` is roff text to append to the main manual page.
    pub fn run(&self, mut program: Command, appendix: &[u8]) -> io::Result<Vec<u8>> {
        match self {
            Self::Completions { shell } => {
                let (name, mut text) = (program.get_name().to_owned(), Vec::new());
                clap_complete::generate(*shell, &mut program, name, &mut text);
                Ok(text)
            }
            Self::Man { help_texts: true, .. } => Ok(help_texts(program).into_bytes()),
            Self::Man { dir: None, .. } => Ok(page(program, appendix)),
            Self::Man { dir: Some(folder), .. } => match write_pages(program, appendix, folder) {
                Ok(()) => Ok(Vec::new()),
                Err(error) => Err(io::Error::new(error.kind(), format!("{}: {error}", folder.display()))),
            },
        }
    }
}

/// Renders the program's main manual page as roff, followed by `appendix`.
pub fn page(program: Command, appendix: &[u8]) -> Vec<u8> {
    let mut text = Vec::new();
    Man::new(program).manual("Lectern").render(&mut text).expect("writing to memory cannot fail");
    text.extend_from_slice(appendix);
    text
}

fn help_texts(mut program: Command) -> String {
    let mut texts = String::new();
    for line in command_lines(&program) {
        // clap returns the help as an error.
        if let Err(help) = program.try_get_matches_from_mut(line.split(' ').chain(["--help"])) {
            let _ = write!(texts, "\x0c{line}\n{help}");
        }
    }
    texts
}

/// Returns the words that run `command` and each of its subcommands.
fn command_lines(command: &Command) -> Vec<String> {
    let name = command.get_name();
    let mut lines = vec![name.to_owned()];
    for line in command.get_subcommands().flat_map(command_lines) {
        lines.push(format!("{name} {line}"));
    }
    lines
}

fn write_pages(program: Command, appendix: &[u8], folder: &Path) -> io::Result<()> {
    fs::create_dir_all(folder)?;
    clap_mangen::generate_to(program.clone(), folder)?;
    fs::write(folder.join(Man::new(program.clone()).get_filename()), page(program, appendix))
}
