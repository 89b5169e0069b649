//! Declares each setting of a course, its policy, groups, assignments and tests, once.
//!
//! A [`Setting`] has one name. `max_file_bytes` is the key in the course folder, the flag `--max-file-bytes` and the
//! form's field. The flag's help and the row in docs/reference/course-folder.md come from the same declaration.
//!
//! To add a setting, declare it in its subject's file, and add its field to the subject's struct in `kinds.rs`.

mod assignment;
mod checker;
mod course;
mod group;
mod policy;
pub mod scheme;

use std::fmt::Debug;

pub use assignment::check_date_order;
pub use course::update_request as update_course_request;
pub use policy::has_late_steps;

pub use crate::folder::schema::Edge;
use crate::folder::schema::{Key, Type};

/// An API message whose settings are declared.
pub trait Settings: Clone + Debug + Default + 'static {
    /// The settings, in the order in which a course folder has them.
    const ALL: &'static [Setting<Self>];

    /// Applies the rules that involve several settings, after the user has edited some of them.
    fn finish(&mut self, _before: &Self, _edited: &Edited) -> Result<(), Invalid> {
        Ok(())
    }
}

/// The settings that the user has given.
#[derive(Clone, Debug)]
pub struct Edited {
    /// Their names.
    pub names: Vec<&'static str>,
    /// True for a form, and false for flags.
    pub is_form: bool,
}

impl Edited {
    /// Returns true if the user has given this setting.
    pub fn has(&self, name: &str) -> bool {
        self.names.contains(&name)
    }
}

/// A value that a setting can't have.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{message}")]
pub struct Invalid {
    /// The setting's name.
    pub setting: &'static str,
    /// What is wrong.
    pub message: String,
}

impl Invalid {
    fn new(setting: &'static str, message: &str) -> Self {
        Self { setting, message: message.into() }
    }
}

/// Finds a setting's value in the message `T`.
pub type Place<T, V> = fn(&mut T) -> &mut V;

/// A setting's type, and its place in the message `T`.
pub enum Value<T> {
    /// One line of text.
    Text(Place<T, String>),
    /// The name of something else, which `none` removes.
    Name(Place<T, String>),
    /// A formula, which `none` removes.
    Formula(Place<T, String>),
    /// A document.
    Markdown(Place<T, String>),
    /// A list of words or names.
    List(Place<T, Vec<String>>),
    /// Yes or no.
    Switch(Place<T, bool>),
    /// A whole number.
    Count(Place<T, u32>),
    /// A whole number, for which 0 differs from none.
    OptionalCount(Place<T, Option<u32>>),
    /// A size in bytes.
    Bytes(Place<T, u64>),
    /// A limit on a check's time, in seconds.
    TimeLimit(Place<T, u32>),
    /// Points, in ten-thousandths.
    Points(Place<T, i64>),
    /// A percentage, in hundredths.
    Percent(Place<T, u32>),
    /// A percentage, for which 0 differs from none.
    OptionalPercent(Place<T, Option<u32>>),
    /// A time in Unix milliseconds.
    Date(Edge, Place<T, Option<i64>>),
    /// One value of an API enum.
    OneOf(&'static [Choice], Place<T, i32>),
    /// Some values of an API enum.
    SomeOf(&'static [Choice], Place<T, Vec<i32>>),
    /// A value with its own syntax. It is one text, or several if the setting has a separator.
    Custom {
        /// Formats the value.
        get: fn(&T) -> Vec<String>,
        /// Parses and stores the value. No text clears it.
        set: fn(&mut T, &[String]) -> Result<(), String>,
    },
    /// A value that only the course folder's reader and writer handle.
    FolderOnly,
}

/// A value of an API enum.
#[derive(Clone, Copy, Debug)]
pub struct Choice {
    /// The name in a course folder. Flags write it with hyphens.
    pub name: &'static str,
    /// What it means, for forms and help.
    pub label: &'static str,
    /// The number in the API.
    pub number: i32,
    /// Other names that flags accept.
    pub aliases: &'static [&'static str],
}

const fn choice(name: &'static str, label: &'static str, number: i32) -> Choice {
    Choice { name, label, number, aliases: &[] }
}

/// What stands between a list's items in a form.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Separator {
    /// A space or a comma, between words.
    Space,
    /// A comma, between items that may have spaces.
    Comma,
    /// A semicolon, between items that may have commas. A flag takes one item at a time.
    Semicolon,
}

/// How a setting's flag takes its value.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum FlagStyle {
    /// As the next argument.
    Plain,
    /// Only after `=`, so that a bare switch may stand before a positional argument.
    Equals,
    /// As a file's path.
    File,
    /// As text, or as a path given to a second flag that ends in `-file`.
    TextOrFile,
}

/// Checks typed text, and says what is wrong with it.
pub type Check = fn(&str) -> Result<(), String>;

/// One setting of the message `T`.
pub struct Setting<T> {
    /// The key in a course folder, and the name of the flag and of the form's field.
    pub name: &'static str,
    /// The type, and the place in the message.
    pub value: Value<T>,
    /// What it means: a phrase for the flag's help and the reference.
    pub help: &'static str,
    /// What an empty value or 0 means, such as `no limit`. If this is set, a form shows 0 as an empty field.
    pub empty: &'static str,
    /// The word with which a flag empties a name or a list.
    pub empty_word: &'static str,
    /// What applies if a course folder lacks the key, for the reference. By default, the same as `empty`.
    pub default: &'static str,
    /// More for the reference to say, in Markdown.
    pub note: &'static str,
    /// The field's label in a form.
    pub label: &'static str,
    /// The text below the field.
    pub hint: &'static str,
    /// Whether a form needs a value.
    pub is_required: bool,
    /// Set if the value is a list.
    pub separator: Option<Separator>,
    /// An additional check of typed text.
    pub check: Option<Check>,
    /// How the flag takes its value.
    pub flag_style: FlagStyle,
    /// Released spellings of the flag.
    pub aliases: &'static [&'static str],
    /// A released flag that means the opposite of this switch.
    pub opposite: Option<&'static str>,
    /// Why there is no flag, if there is none.
    pub no_flag: Option<&'static str>,
    /// Why there is no field, if there is none.
    pub no_field: Option<&'static str>,
    /// Why there is no key, if there is none.
    pub no_key: Option<&'static str>,
    /// The field of the struct in `kinds.rs`. Archives and merge bases store this name.
    stored_as: &'static str,
    format: Type,
}

impl<T> Setting<T> {
    const fn new(name: &'static str, label: &'static str, value: Value<T>, help: &'static str) -> Self {
        let format = match &value {
            Value::List(_) | Value::SomeOf(..) => Type::Texts,
            Value::Switch(_) => Type::Flag,
            Value::Count(_) | Value::OptionalCount(_) | Value::TimeLimit(_) => Type::Count,
            Value::Bytes(_) => Type::Bytes,
            Value::Points(_) => Type::Points,
            Value::Percent(_) | Value::OptionalPercent(_) => Type::Percentage,
            Value::Date(edge, _) => Type::Moment(*edge),
            _ => Type::Text,
        };
        let separator = if matches!(format, Type::Texts) { Some(Separator::Space) } else { None };
        Self {
            name,
            value,
            help,
            empty: "",
            empty_word: "none",
            default: "",
            note: "",
            label,
            hint: "",
            is_required: false,
            separator,
            check: None,
            flag_style: FlagStyle::Plain,
            aliases: &[],
            opposite: None,
            no_flag: None,
            no_field: None,
            no_key: None,
            stored_as: name,
            format,
        }
    }

    /// Declares a setting that has only a key. `reason` says why, or what edits it instead.
    const fn folder_only(name: &'static str, format: Type, help: &'static str, reason: &'static str) -> Self {
        Self { format, no_flag: Some(reason), no_field: Some(reason), ..Self::new(name, "", Value::FolderOnly, help) }
    }

    const fn empty(self, empty: &'static str) -> Self {
        Self { empty, ..self }
    }

    const fn empty_word(self, empty_word: &'static str) -> Self {
        Self { empty_word, ..self }
    }

    const fn default(self, default: &'static str) -> Self {
        Self { default, ..self }
    }

    const fn note(self, note: &'static str) -> Self {
        Self { note, ..self }
    }

    const fn hint(self, hint: &'static str) -> Self {
        Self { hint, ..self }
    }

    const fn required(self) -> Self {
        Self { is_required: true, ..self }
    }

    const fn separator(self, separator: Separator) -> Self {
        Self { separator: Some(separator), ..self }
    }

    const fn check(self, check: Check) -> Self {
        Self { check: Some(check), ..self }
    }

    const fn flag_style(self, flag_style: FlagStyle) -> Self {
        Self { flag_style, ..self }
    }

    const fn aliases(self, aliases: &'static [&'static str]) -> Self {
        Self { aliases, ..self }
    }

    const fn opposite(self, flag: &'static str) -> Self {
        Self { opposite: Some(flag), ..self }
    }

    const fn no_flag(self, reason: &'static str) -> Self {
        Self { no_flag: Some(reason), ..self }
    }

    const fn no_field(self, reason: &'static str) -> Self {
        Self { no_field: Some(reason), ..self }
    }

    const fn no_key(self, reason: &'static str) -> Self {
        Self { no_key: Some(reason), ..self }
    }

    const fn stored_as(self, stored_as: &'static str) -> Self {
        Self { stored_as, ..self }
    }

    const fn format(self, format: Type) -> Self {
        Self { format, ..self }
    }

    /// Returns the setting's row in the reference of the course folder, if it has a key.
    pub fn reference_row(&self) -> Option<String> {
        let default = match (self.default, self.format) {
            ("", _) if self.is_required => "required",
            ("", Type::Flag) => "false",
            ("", _) => self.empty,
            (default, _) => default,
        };
        let choices = match self.value {
            Value::OneOf(choices, _) | Value::SomeOf(choices, _) => choices,
            _ => &[],
        };
        let names: Vec<String> =
            choices.iter().filter(|it| it.number != 0).map(|it| format!("`{}`", it.name)).collect();
        let names = if names.is_empty() { String::new() } else { format!(": {}", names.join(", ")) };
        let Self { name, help, note, .. } = self;
        let row = format!("| `{name}` | {} | {default} | {help}{names}{note} |", self.format.name());
        self.no_key.is_none().then(|| row.replace("|  |", "| |"))
    }
}

/// Returns the place of each date that `T` declares.
pub fn dates<T: Settings>() -> impl Iterator<Item = Place<T, Option<i64>>> {
    T::ALL.iter().filter_map(|setting| match setting.value {
        Value::Date(_, place) => Some(place),
        _ => None,
    })
}

/// Returns the keys that `T` has in a course folder.
pub(crate) fn keys<T: Settings>() -> Vec<Key> {
    T::ALL.iter().filter(|it| it.no_key.is_none()).map(|it| (it.name, it.stored_as, it.format)).collect()
}

/// Why a late rule has no flag or field among the other settings.
const LATE_RULE_ELSEWHERE: &str = "`late set` and the list of late rules edit its steps";

/// Converts a protobuf enum name to lowercase and strips its prefix. Returns `None` for the unspecified value.
fn short_enum_name(name: &str, prefix: &str) -> Option<String> {
    let name = name.strip_prefix(prefix).unwrap_or(name).to_lowercase();
    Some(name).filter(|name| name != "unspecified")
}
