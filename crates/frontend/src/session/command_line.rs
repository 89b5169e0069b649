//! Parses the command line. With `--json`, usage errors are printed as JSON too.

use std::any::TypeId;
use std::ffi::{OsStr, OsString};
use std::path::PathBuf;
use std::process::ExitCode;

use clap::Parser;
use clap::error::ErrorKind;
use lectern_base::platform::{System, shell};

use crate::session::{Error, output};

/// Parses the command line. For `--help` or a usage error, prints the message and returns the exit code as `Err`.
pub fn parse<C: Parser>() -> Result<C, ExitCode> {
    parse_or_complete(|_| None)
}

/// Like [`parse`], but lets `complete` replace an invalid command line with a valid one.
pub fn parse_or_complete<C: Parser>(
    complete: impl FnOnce(&[OsString]) -> Option<Vec<OsString>>,
) -> Result<C, ExitCode> {
    let try_parse = |arguments: &[OsString]| -> Result<Result<C, clap::Error>, ExitCode> {
        if System::CURRENT != System::Windows {
            return Ok(C::try_parse_from(arguments));
        }
        let expanded = expand_paths::<C>(arguments).map_err(|error| output::fail(&error, asks_for_json(arguments)))?;
        Ok(C::try_parse_from(expanded))
    };

    let arguments: Vec<OsString> = std::env::args_os().collect();
    let mut parsed = try_parse(&arguments)?;
    if parsed.as_ref().is_err_and(clap::Error::use_stderr)
        && let Some(completed) = complete(&arguments)
    {
        parsed = try_parse(&completed)?;
    }

    parsed.map_err(|error| {
        if error.use_stderr() && asks_for_json(&arguments) {
            return output::fail(&Error::usage(error_message(&error)), true);
        }
        // If the output is closed, there is nowhere to report the failure.
        let _ = error.print();
        ExitCode::from(u8::try_from(error.exit_code()).unwrap_or(2))
    })
}

/// Expands wildcards and `~` in the arguments that are paths. Shells on Windows leave this to the program.
fn expand_paths<C: Parser>(arguments: &[OsString]) -> Result<Vec<OsString>, Error> {
    let is_pattern = |argument: &OsString| argument.to_str().is_some_and(shell::is_pattern);
    let paths = if arguments.iter().any(is_pattern) { path_values(C::command(), arguments) } else { Vec::new() };
    let mut expanded = Vec::new();
    for argument in arguments {
        if !is_pattern(argument) || !paths.contains(argument) {
            expanded.push(argument.clone());
            continue;
        }
        let pattern = argument.to_string_lossy();
        let matches = shell::expand(&pattern, &lectern_base::platform::fs::home_dir());
        if matches.is_empty() {
            return Err(Error::local_file(format!("no file matches {pattern}")));
        }
        expanded.extend(matches.into_iter().map(PathBuf::into_os_string));
    }
    Ok(expanded)
}

/// Returns the values of all arguments that are paths. Returns none if the command line is invalid.
fn path_values(mut root: clap::Command, arguments: &[OsString]) -> Vec<OsString> {
    let Ok(matches) = root.try_get_matches_from_mut(arguments) else { return Vec::new() };
    let (mut values, mut level) = (Vec::new(), Some((&root, &matches)));
    while let Some((command, matches)) = level {
        for arg in command.get_arguments().filter(|arg| arg.get_value_parser().type_id() == TypeId::of::<PathBuf>()) {
            let raw = matches.try_get_raw(arg.get_id().as_str()).ok().flatten();
            values.extend(raw.into_iter().flatten().map(OsStr::to_owned));
        }
        level = matches.subcommand().and_then(|(name, matches)| Some((command.find_subcommand(name)?, matches)));
    }
    values
}

/// Reports a usage error when `--json` is given without a subcommand. The full-screen interface has no JSON output.
pub fn no_subcommand() -> ExitCode {
    output::fail(&Error::usage("--json needs a subcommand"), true)
}

fn asks_for_json(arguments: &[OsString]) -> bool {
    arguments.iter().take_while(|argument| *argument != "--").any(|argument| argument == "--json")
}

/// Returns clap's error message on one line, without the usage text and tips.
fn error_message(error: &clap::Error) -> String {
    if error.kind() == ErrorKind::DisplayHelpOnMissingArgumentOrSubcommand {
        return "a subcommand is missing".into();
    }
    let full_text = error.to_string();
    let first_paragraph = full_text.split("\n\n").next().unwrap_or_default();
    first_paragraph.trim_start_matches("error: ").lines().map(str::trim).collect::<Vec<_>>().join(" ")
}

#[cfg(test)]
mod tests {
    use clap::Subcommand;

    use super::*;

    #[derive(Parser, Debug)]
    struct Cli {
        #[arg(long, global = true)]
        json: bool,
        #[command(subcommand)]
        command: Option<Command>,
    }

    #[derive(Subcommand, Debug)]
    enum Command {
        #[command(subcommand)]
        Grade(Grade),
    }

    #[derive(Subcommand, Debug)]
    enum Grade {
        Set { user: String, score: u32 },
    }

    fn parse_error(arguments: &[&str]) -> String {
        error_message(&Cli::try_parse_from(arguments).unwrap_err())
    }

    #[derive(Parser)]
    enum WithPaths {
        Submit {
            paths: Vec<PathBuf>,
            #[arg(long)]
            comment: String,
        },
    }

    #[test]
    fn expands_only_paths() {
        let dir = tempfile::tempdir().unwrap();
        let path = |name: &str| dir.path().join(name).into_os_string();
        for name in ["a.py", "b.py"] {
            std::fs::write(path(name), "").unwrap();
        }
        let start = ["lectern".into(), "submit".into(), "--comment".into(), path("?.py")];
        let expand = |pattern: &str| expand_paths::<WithPaths>(&[&start[..], &[path(pattern)]].concat());
        assert_eq!(expand("*.py").unwrap(), [&start[..], &[path("a.py"), path("b.py")]].concat());
        assert!(expand("*.java").unwrap_err().to_string().starts_with("no file matches"));
    }

    #[test]
    fn usage_errors_fit_on_one_line() {
        assert_eq!(parse_error(&["s", "--json", "bogus"]), "unrecognized subcommand 'bogus'");
        assert_eq!(parse_error(&["s", "grade"]), "a subcommand is missing");
        assert!(parse_error(&["s", "grade", "set", "--json"]).contains("<USER> <SCORE>"));
        assert!(parse_error(&["s", "grade", "set", "ada", "abc"]).starts_with("invalid value 'abc' for '<SCORE>'"));
    }

    #[test]
    fn json_flag_is_only_detected_before_double_dash() {
        let has_json_flag =
            |arguments: &[&str]| asks_for_json(&arguments.iter().map(OsString::from).collect::<Vec<_>>());
        assert!(has_json_flag(&["s", "grade", "set", "--json"]) && has_json_flag(&["s", "--json", "bogus"]));
        assert!(!has_json_flag(&["s", "grade"]) && !has_json_flag(&["s", "submit", "--", "--json"]));
    }
}
