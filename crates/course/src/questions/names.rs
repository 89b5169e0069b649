//! The names of question kinds and of quiz and rubric settings, as used in files and on the command line.

use lectern_proto::v1::{ItemKind, KeepScore, ResultsWhen, Scoring};

const KINDS: [(ItemKind, &str); 6] = [
    (ItemKind::Choice, "choice"),
    (ItemKind::Choices, "choices"),
    (ItemKind::Numeric, "numeric"),
    (ItemKind::ShortText, "short_text"),
    (ItemKind::Ordering, "ordering"),
    (ItemKind::Essay, "essay"),
];
const KEEP_SCORES: [(KeepScore, &str); 3] =
    [(KeepScore::Highest, "highest"), (KeepScore::Latest, "latest"), (KeepScore::Average, "average")];
const RESULTS_WHEN: [(ResultsWhen, &str); 3] = [
    (ResultsWhen::AfterAttempt, "after_attempt"),
    (ResultsWhen::AfterClose, "after_close"),
    (ResultsWhen::Never, "never"),
];
const SCORINGS: [(Scoring, &str); 3] = [(Scoring::One, "one"), (Scoring::Add, "add"), (Scoring::Deduct, "deduct")];

/// Returns the name of a question kind, such as `short_text`. The name is empty if the kind is unspecified.
pub fn kind_name(kind: ItemKind) -> &'static str {
    name_of(&KINDS, kind)
}

/// Returns the name of a `KeepScore` value, such as `highest`. The value selects which attempt's score is kept.
pub fn keep_name(keep: KeepScore) -> &'static str {
    name_of(&KEEP_SCORES, keep)
}

/// Returns the name of a `ResultsWhen` value, such as `after_close`. Defaults to `never`.
pub fn when_name(when: ResultsWhen) -> &'static str {
    name_of(&RESULTS_WHEN, if when == ResultsWhen::Unspecified { ResultsWhen::Never } else { when })
}

/// Returns the name of a rubric scoring mode, such as `deduct`. Defaults to `one`.
pub fn scoring_name(scoring: Scoring) -> &'static str {
    name_of(&SCORINGS, if scoring == Scoring::Unspecified { Scoring::One } else { scoring })
}

pub(crate) fn parse_scoring(name: &str) -> Result<Scoring, String> {
    parse_name(&SCORINGS, "scoring", name)
}

pub(crate) fn parse_kind(name: &str) -> Result<ItemKind, String> {
    parse_name(&KINDS, "kind", name)
}

pub(crate) fn parse_keep(name: &str) -> Result<KeepScore, String> {
    parse_name(&KEEP_SCORES, "keep", name)
}

pub(crate) fn parse_when(field: &str, name: &str) -> Result<ResultsWhen, String> {
    parse_name(&RESULTS_WHEN, field, name)
}

fn name_of<T: Copy + PartialEq>(names: &[(T, &'static str)], value: T) -> &'static str {
    names.iter().find(|(it, _)| *it == value).map_or("", |(_, name)| name)
}

fn parse_name<T: Copy>(names: &[(T, &'static str)], field: &str, name: &str) -> Result<T, String> {
    let found = names.iter().find(|(_, it)| *it == name).map(|(value, _)| *value);
    found.ok_or_else(|| {
        let all: Vec<&str> = names.iter().map(|(_, name)| *name).collect();
        format!("{field} `{name}` is none of {}", all.join(", "))
    })
}
