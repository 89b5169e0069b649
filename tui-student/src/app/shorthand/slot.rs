//! Finds the place in a command line where its course or assignment belongs.

use std::any::TypeId;
use std::ffi::OsString;

use clap::{Arg, Command};
use lectern_frontend::session::args::{AssignmentRef, CourseArg, NumberedArg, ScopeArg};

/// What a subcommand's first argument names.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Kind {
    Course,
    /// A course, or one of its assignments.
    Scope,
    Assignment,
    /// A quiz, a material or a thread. None of them has a working folder.
    Item,
}

impl Kind {
    fn of(argument: &Arg) -> Option<Self> {
        let named = if argument.get_id() == "assignment" { Self::Assignment } else { Self::Item };
        let kinds = [
            (TypeId::of::<CourseArg>(), Self::Course),
            (TypeId::of::<ScopeArg>(), Self::Scope),
            (TypeId::of::<AssignmentRef>(), named),
            (TypeId::of::<NumberedArg>(), Self::Item),
        ];
        kinds.into_iter().find(|(id, _)| argument.get_value_parser().type_id() == *id).map(|(_, kind)| kind)
    }
}

/// The place of a subcommand's first argument.
pub struct Slot<'a> {
    pub kind: Kind,
    arguments: &'a [OsString],
    index: usize,
}

impl<'a> Slot<'a> {
    /// Returns `None` if the subcommand takes no course, and nothing in one. `program` must be built.
    pub fn find(program: &Command, arguments: &'a [OsString]) -> Option<Self> {
        let mut command = program;
        let mut index = 1;
        while let Some(word) = arguments.get(index).and_then(|word| word.to_str()) {
            if word == "--" {
                index += 1;
                break;
            } else if let Some(subcommand) = command.find_subcommand(word) {
                command = subcommand;
            } else if command.get_arguments().any(|option| takes_next_word(option, word)) {
                index += 1;
            } else if word == "-" || !word.starts_with('-') {
                break;
            }
            index += 1;
        }

        let kind = Kind::of(command.get_positionals().next()?)?;
        (index <= arguments.len()).then_some(Self { kind, arguments, index })
    }

    /// Returns the word in this place, without the slash that a shell adds to a folder's name.
    pub fn word(&self) -> Option<&str> {
        Some(self.arguments.get(self.index)?.to_str()?.trim_end_matches('/'))
    }

    /// Returns the command line with `name` inserted here.
    pub fn with_name(&self, name: &str) -> Vec<OsString> {
        let mut arguments = self.arguments.to_vec();
        arguments.insert(self.index, name.into());
        arguments
    }

    /// Returns the command line with the word in this place turned into `COURSE/WORD`.
    pub fn with_course(&self, course: &str) -> Option<Vec<OsString>> {
        let is_slug = |word: &&str| word.starts_with(char::is_alphanumeric) && !word.contains(['.', '/', ' ']);
        let word = self.word().filter(is_slug)?;

        let mut arguments = self.arguments.to_vec();
        arguments[self.index] = format!("{course}/{word}").into();
        Some(arguments)
    }
}

/// Returns true if `word` names this option, and the next word is its value.
fn takes_next_word(option: &Arg, word: &str) -> bool {
    let mut long_names = option.get_long().into_iter().chain(option.get_all_aliases().unwrap_or_default());
    let is_named = long_names.any(|name| word.strip_prefix("--") == Some(name))
        || option.get_short().is_some_and(|letter| word == format!("-{letter}"));
    is_named && option.get_action().takes_values() && !option.is_require_equals_set()
}

#[cfg(test)]
mod tests {
    use std::sync::LazyLock;

    use clap::CommandFactory as _;

    use super::*;
    use crate::app::cli::Cli;

    static PROGRAM: LazyLock<Command> = LazyLock::new(|| {
        let mut program = Cli::command();
        program.build();
        program
    });

    fn split(line: &str) -> Vec<OsString> {
        ["lectern-student"].into_iter().chain(line.split_whitespace()).map(OsString::from).collect()
    }

    #[test]
    fn skips_options_and_their_values() {
        for (line, kind, completed) in [
            ("--profile submit grades list --json", Kind::Course, "--profile submit grades list --json X"),
            ("submit --comment hw1 a.py", Kind::Assignment, "submit --comment hw1 X a.py"),
            ("test run --remote a.py", Kind::Assignment, "test run --remote X a.py"),
            ("material download -o - notes", Kind::Item, "material download -o - X notes"),
            ("tutor -- --why", Kind::Scope, "tutor -- X --why"),
        ] {
            let arguments = split(line);
            let slot = Slot::find(&PROGRAM, &arguments).unwrap();
            assert_eq!((slot.kind, slot.with_name("X")), (kind, split(completed)));
        }
    }

    proptest::proptest! {
        #[test]
        fn keeps_every_word(line in "((submit|grade|list|--comment|--json|--|-|é|a/) ){0,6}") {
            let arguments = split(&line);
            if let Some(slot) = Slot::find(&PROGRAM, &arguments) {
                let mut completed = slot.with_name("X");
                completed.retain(|word| word != "X");
                proptest::prop_assert_eq!(&completed, &arguments);
            }
        }
    }
}
