//! Parses the command line. With `--json`, usage errors are printed as JSON too.

use std::ffi::OsString;
use std::process::ExitCode;

use clap::Parser;
use clap::error::ErrorKind;

use crate::{Error, output};

/// Parses the command line. For `--help` or a usage error, prints the message and returns the exit code as `Err`.
pub fn parse<C: Parser>() -> Result<C, ExitCode> {
    let arguments: Vec<OsString> = std::env::args_os().collect();
    C::try_parse_from(&arguments).map_err(|error| {
        if error.use_stderr() && asks_for_json(&arguments) {
            return output::fail(&Error::usage(error_message(&error)), true);
        }
        // If the output is closed, there is nowhere to report the failure.
        let _ = error.print();
        ExitCode::from(u8::try_from(error.exit_code()).unwrap_or(2))
    })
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
