//! The flags of declared settings.

use std::path::PathBuf;

use clap::builder::{PossibleValue, PossibleValuesParser};
use clap::{Arg, ArgAction, ArgMatches, Args, Command, FromArgMatches, value_parser};
use jiff::tz::TimeZone;
use lectern_course::settings::{Choice, Edge, Edited, FlagStyle, Separator, Setting, Settings, Value};
use lectern_frontend::session::{Error, input};

/// The settings of `T` that were given on the command line. Flatten this into a subcommand's arguments.
#[derive(Debug, Default)]
pub struct Flags<T> {
    /// The position in `T::ALL`, and the value.
    given: Vec<(usize, Given)>,
    settings: std::marker::PhantomData<T>,
}

#[derive(Debug)]
enum Given {
    Texts(Vec<String>),
    File(PathBuf),
}

impl<T: Settings> Flags<T> {
    /// Returns the names of the given settings.
    pub fn edited(&self) -> Edited {
        Edited { names: self.given.iter().map(|(index, _)| T::ALL[*index].name).collect(), is_form: false }
    }

    /// Returns `before` with the given settings. Dates are parsed in `zone`.
    pub fn apply(&self, before: &T, zone: &TimeZone) -> lectern_frontend::session::Result<T> {
        self.apply_with(before, zone, |_| {})
    }

    /// Like [`Self::apply`], but lets `adjust` change the settings before they are checked against each other.
    pub fn apply_with(
        &self,
        before: &T,
        zone: &TimeZone,
        adjust: impl FnOnce(&mut T),
    ) -> lectern_frontend::session::Result<T> {
        let mut settings = before.clone();
        for (index, given) in &self.given {
            let setting = &T::ALL[*index];
            let typed = match given {
                Given::File(path) => vec![input::read_text(path)?],
                Given::Texts(texts) if setting.flag_style == FlagStyle::TextOrFile => {
                    vec![input::text_or_stdin(&texts.concat())?]
                }
                Given::Texts(texts) => without_empty_word(setting, texts.clone()),
            };
            super::set(setting, &mut settings, &typed, zone).map_err(Error::usage)?;
        }
        adjust(&mut settings);
        settings.finish(before, &self.edited()).map_err(|invalid| Error::usage(invalid.message))?;
        Ok(settings)
    }

    #[cfg(test)]
    pub fn parse(flags: &[&str]) -> Result<Self, clap::Error> {
        let command = Self::augment_args(Command::new("test").no_binary_name(true));
        Self::from_arg_matches(&command.try_get_matches_from(flags)?)
    }
}

impl<T: Settings> FromArgMatches for Flags<T> {
    fn from_arg_matches(matches: &ArgMatches) -> Result<Self, clap::Error> {
        let given = T::ALL.iter().enumerate().filter(|(_, setting)| setting.no_flag.is_none());
        let given = given.filter_map(|(index, setting)| Some((index, read(setting, matches)?)));
        Ok(Self { given: given.collect(), ..Self::default() })
    }

    fn update_from_arg_matches(&mut self, matches: &ArgMatches) -> Result<(), clap::Error> {
        self.given.extend(Self::from_arg_matches(matches)?.given);
        Ok(())
    }
}

impl<T: Settings> Args for Flags<T> {
    fn augment_args(command: Command) -> Command {
        command.args(T::ALL.iter().filter(|setting| setting.no_flag.is_none()).flat_map(args))
    }

    fn augment_args_for_update(command: Command) -> Command {
        Self::augment_args(command)
    }
}

/// Returns the flags that turn `current` into `wanted`, each with its value. Documents are left out.
pub fn differences<T: Settings>(current: &T, wanted: &T) -> Vec<(String, String)> {
    let mut flags = Vec::new();
    for setting in T::ALL {
        let is_document = matches!(setting.flag_style, FlagStyle::File | FlagStyle::TextOrFile);
        let mut values = super::get(setting, wanted);
        if setting.no_flag.is_some() || is_document || values == super::get(setting, current) {
            continue;
        }

        if values.is_empty() {
            values.push(match setting.value {
                _ if has_empty_word(setting) => setting.empty_word.into(),
                Value::Text(_) => String::new(),
                Value::OneOf(..) | Value::SomeOf(..) => continue,
                _ => "0".into(),
            });
        }
        flags.extend(values.into_iter().map(|value| (setting.name.replace('_', "-"), value)));
    }
    flags
}

fn read<T>(setting: &Setting<T>, matches: &ArgMatches) -> Option<Given> {
    let file = |id: &str| matches.get_one(id).cloned().map(Given::File);
    let texts = || Some(Given::Texts(matches.get_many(setting.name)?.cloned().collect()));
    let opposite = || Some(Given::Texts(vec![(matches.get_one::<String>(setting.opposite?)? == "false").to_string()]));
    match setting.flag_style {
        FlagStyle::File => file(setting.name),
        FlagStyle::TextOrFile => texts().or_else(|| file(&format!("{}-file", setting.name))),
        FlagStyle::Plain | FlagStyle::Equals => texts().or_else(opposite),
    }
}

/// Returns true if a word such as `none` empties the setting.
fn has_empty_word<T>(setting: &Setting<T>) -> bool {
    use Value::{Custom, Date, Formula, List, Name, OptionalCount, OptionalPercent};
    let value = &setting.value;
    matches!(value, Name(_) | Formula(_) | List(_) | OptionalCount(_) | OptionalPercent(_) | Date(..) | Custom { .. })
}

fn without_empty_word<T>(setting: &Setting<T>, mut typed: Vec<String>) -> Vec<String> {
    if has_empty_word(setting) && typed == [setting.empty_word] {
        typed.clear();
    } else if takes_commas(setting) {
        typed.retain(|item| !item.is_empty());
    }
    typed
}

fn takes_commas<T>(setting: &Setting<T>) -> bool {
    matches!(setting.separator, Some(Separator::Space | Separator::Comma))
}

/// clap keeps names for the whole run. Few are made, and only when it builds the command.
fn keep(name: String) -> &'static str {
    name.leak()
}

/// Returns a setting's flag, and the second flag that a few settings have.
fn args<T: Settings>(setting: &'static Setting<T>) -> Vec<Arg> {
    let long = keep(setting.name.replace('_', "-"));
    let arg = Arg::new(setting.name).long(long).aliases(setting.aliases.iter().copied()).help(help(setting));
    let arg = arg.value_name(value_name(setting)).value_delimiter(takes_commas(setting).then_some(','));
    let arg = arg.action(if setting.separator.is_some() { ArgAction::Append } else { ArgAction::Set });
    let switch = |arg: Arg| arg.num_args(0..=1).default_missing_value("true").value_parser(["true", "false"]);
    let file = |arg: Arg| arg.value_name("FILE").value_parser(value_parser!(PathBuf));
    let mut args = vec![match setting.value {
        _ if setting.flag_style == FlagStyle::File => file(arg),
        Value::Switch(_) => switch(arg).require_equals(setting.flag_style == FlagStyle::Equals),
        Value::OneOf(choices, _) | Value::SomeOf(choices, _) => {
            arg.value_parser(PossibleValuesParser::new(choices.iter().map(possible_value)))
        }
        _ => arg.value_parser(move |text: &str| {
            super::check(setting, &without_empty_word(setting, vec![text.to_owned()])).map(|()| text.to_owned())
        }),
    }];
    if setting.flag_style == FlagStyle::TextOrFile {
        let name = keep(format!("{}-file", setting.name));
        let help = format!("A file with {}; `-` for standard input", setting.help);
        args.push(file(Arg::new(name).long(keep(format!("{long}-file")))).conflicts_with(setting.name).help(help));
    }
    args.extend(setting.opposite.map(|name| switch(Arg::new(name).long(name)).conflicts_with(setting.name).hide(true)));
    args
}

fn possible_value(choice: &Choice) -> PossibleValue {
    let in_folder = choice.name.contains('_').then_some(choice.name);
    let value = PossibleValue::new(keep(choice.name.replace('_', "-")));
    let value = value.aliases(choice.aliases.iter().copied().chain(in_folder));
    value.help((choice.label != choice.name).then_some(choice.label))
}

fn value_name<T>(setting: &Setting<T>) -> &'static str {
    match setting.value {
        Value::Switch(_) => "BOOL",
        Value::Count(_) | Value::OptionalCount(_) | Value::Bytes(_) => "N",
        Value::TimeLimit(_) => "TIME",
        Value::Percent(_) | Value::OptionalPercent(_) => "PERCENT",
        Value::Date(..) => "DATE",
        _ => keep(setting.name.to_uppercase()),
    }
}

/// Returns a flag's help: what the setting means, and how to type it.
fn help<T>(setting: &Setting<T>) -> String {
    let subject = if setting.flag_style == FlagStyle::File { "a file with " } else { "" };
    let mut help = format!("{subject}{}", setting.help);
    help[..1].make_ascii_uppercase();
    help += match (&setting.value, setting.flag_style) {
        (Value::Date(Edge::Start, _), _) => ". Write `mon`, `2026-10-01 08:00` or `+1d`",
        (Value::Date(Edge::End, _), _) => ". Write `fri`, `Jan 19 17:00` or `+7d`; 23:59 means 23:59:59",
        (Value::TimeLimit(_), _) => ", such as 60s, at most 40m",
        (_, FlagStyle::TextOrFile) => "; `-` for standard input",
        (_, FlagStyle::Equals) => "; add `=false` to turn this off",
        _ if takes_commas(setting) => ". Separate several with commas",
        _ if setting.separator.is_some() => ". May be given several times",
        _ => "",
    };
    let word = match setting.value {
        _ if setting.empty.is_empty() => return help,
        _ if has_empty_word(setting) => format!("`{}`", setting.empty_word),
        Value::Text(_) => "\"\"".into(),
        Value::Points(_) => return help,
        _ => "0".into(),
    };
    format!("{help}; {word} means {}", setting.empty)
}
