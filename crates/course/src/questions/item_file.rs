//! Reads and writes questions in Lectern's TOML format.
//!
//! ```toml
//! [[item]]
//! kind = "choice"                  # choice, choices, numeric, short_text, ordering, essay
//! prompt = "What does `3 // 2` give?"
//! points = "2"
//! topics = ["numbers"]
//! difficulty = 1
//!
//! [[item.option]]                  # of an ordering, in the right order
//! text = "1"
//! right = true
//!
//! [[item.option]]
//! text = "1.5"
//! feedback = "That is `3 / 2`."
//! ```
//!
//! Numeric questions have `number = [{ value = "3.14", tolerance = "0.01" }]`. Short text questions have
//! `accepted = ["Ada Lovelace"]`. With `wildcards = true`, `accepted = ["*Lovelace*"]` accepts any answer that contains
//! the name. With `case_sensitive = true`, upper and lower case count. An essay has only a prompt, and is graded by
//! hand. An option with `weight = "25"` earns 25% of the points. A variant names its original's number, as in
//! `variant_of = 12`, and is in no pool.

use std::num::NonZeroU32;

use lectern_grading::points;
use lectern_proto::v1::{ItemContent, ItemOption, ItemPools, ItemSource, NumericAnswer};
use serde::{Deserialize, Serialize};

use crate::questions::{Problem, names, toml_number, toml_problem};

#[derive(Deserialize, Serialize)]
#[serde(deny_unknown_fields)]
struct File<I> {
    #[serde(default = "Vec::new", rename = "item")]
    items: Vec<I>,
}

#[derive(Deserialize, Serialize)]
#[serde(deny_unknown_fields)]
#[allow(clippy::struct_excessive_bools, reason = "each is a key of the file")]
struct Item {
    kind: String,
    prompt: String,
    #[serde(default = "one")]
    #[serde(deserialize_with = "toml_number::required")]
    points: String,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    topics: Vec<String>,
    #[serde(default = "easiest")]
    difficulty: u32,
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    partial_credit: bool,
    #[serde(default, skip_serializing_if = "String::is_empty")]
    feedback: String,
    #[serde(default, skip_serializing_if = "String::is_empty")]
    right_feedback: String,
    #[serde(default, skip_serializing_if = "String::is_empty")]
    wrong_feedback: String,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    accepted: Vec<String>,
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    wildcards: bool,
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    case_sensitive: bool,
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    ignore_spaces: bool,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pools: Option<Pools>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    source: Option<Source>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    variant_of: Option<NonZeroU32>,
    #[serde(default, rename = "option", skip_serializing_if = "Vec::is_empty")]
    options: Vec<ChoiceOption>,
    #[serde(default, rename = "number", skip_serializing_if = "Vec::is_empty")]
    numbers: Vec<Number>,
}

#[derive(Deserialize, Serialize)]
#[serde(deny_unknown_fields)]
struct ChoiceOption {
    text: String,
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    right: bool,
    #[serde(default, skip_serializing_if = "String::is_empty")]
    feedback: String,
    /// The percentage of the question's points that this option earns.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[serde(deserialize_with = "toml_number::optional")]
    weight: Option<String>,
}

#[derive(Deserialize, Serialize)]
#[serde(deny_unknown_fields)]
struct Number {
    #[serde(deserialize_with = "toml_number::required")]
    value: String,
    #[serde(default, skip_serializing_if = "String::is_empty")]
    #[serde(deserialize_with = "toml_number::required")]
    tolerance: String,
}

#[derive(Deserialize, Serialize)]
#[serde(rename_all = "snake_case")]
enum Pools {
    All,
    WithoutTopic,
    None,
}

#[derive(Default, Deserialize, Serialize)]
#[serde(default, deny_unknown_fields)]
struct Source {
    material: String,
    page: u32,
    section: String,
    key: String,
}

fn one() -> String {
    "1".into()
}

fn easiest() -> u32 {
    1
}

/// Parses questions from TOML. Fails if the file contains no questions.
pub fn read(text: &str) -> Result<Vec<ItemContent>, Problem> {
    let file: File<toml::Spanned<Item>> = toml::from_str(text).map_err(|error| toml_problem(text, &error))?;
    if file.items.is_empty() {
        return Err(Problem::new(1, "the file contains no [[item]]"));
    }
    let items = file.items.into_iter().map(|item| {
        let offset = item.span().start;
        to_content(item.into_inner()).map_err(|message| Problem::at(text, offset, message))
    });
    items.collect()
}

fn to_content(item: Item) -> Result<ItemContent, String> {
    let option = |it: ChoiceOption| {
        let weight = it.weight.as_deref().map_or(Ok(0), points::parse).map_err(|error| format!("weight: {error}"))?;
        Ok(ItemOption { text: it.text, right: it.right, feedback: it.feedback, weight })
    };
    let number = |it: Number| NumericAnswer { value: it.value, tolerance: it.tolerance };
    let pools = match item.pools {
        None if item.variant_of.is_some() => ItemPools::None,
        None | Some(Pools::All) => ItemPools::Unspecified,
        Some(Pools::WithoutTopic) => ItemPools::WithoutTopic,
        Some(Pools::None) => ItemPools::None,
    };
    Ok(ItemContent {
        kind: names::parse_kind(&item.kind)?.into(),
        points: points::parse(&item.points).map_err(|error| format!("points: {error}"))?,
        prompt: item.prompt,
        options: item.options.into_iter().map(option).collect::<Result<_, String>>()?,
        numbers: item.numbers.into_iter().map(number).collect(),
        accepted: item.accepted,
        topics: item.topics,
        difficulty: item.difficulty,
        feedback: item.feedback,
        partial_credit: item.partial_credit,
        right_feedback: item.right_feedback,
        wrong_feedback: item.wrong_feedback,
        wildcards: item.wildcards,
        case_sensitive: item.case_sensitive,
        ignore_spaces: item.ignore_spaces,
        pools: pools.into(),
        source: item
            .source
            .map(|Source { material, page, section, key }| Box::new(ItemSource { material, page, section, key })),
        variant_of: item.variant_of.map_or(0, NonZeroU32::get),
    })
}

/// Serializes questions to TOML that [`read`] can parse.
pub fn write(items: &[ItemContent]) -> String {
    let option = |it: &ItemOption| ChoiceOption {
        text: it.text.clone(),
        right: it.right,
        feedback: it.feedback.clone(),
        weight: (it.weight != 0).then(|| points::format(it.weight)),
    };
    let number = |it: &NumericAnswer| Number { value: it.value.clone(), tolerance: it.tolerance.clone() };
    let item = |it: &ItemContent| Item {
        kind: names::kind_name(it.kind()).into(),
        prompt: it.prompt.clone(),
        points: points::format(it.points),
        topics: it.topics.clone(),
        difficulty: it.difficulty,
        partial_credit: it.partial_credit,
        feedback: it.feedback.clone(),
        right_feedback: it.right_feedback.clone(),
        wrong_feedback: it.wrong_feedback.clone(),
        accepted: it.accepted.clone(),
        wildcards: it.wildcards,
        case_sensitive: it.case_sensitive,
        ignore_spaces: it.ignore_spaces,
        pools: match it.pools() {
            ItemPools::Unspecified => (it.variant_of != 0).then_some(Pools::All),
            ItemPools::WithoutTopic => Some(Pools::WithoutTopic),
            ItemPools::None => (it.variant_of == 0).then_some(Pools::None),
        },
        variant_of: NonZeroU32::new(it.variant_of),
        source: it.source.as_deref().cloned().map(|ItemSource { material, page, section, key }| Source {
            material,
            page,
            section,
            key,
        }),
        options: it.options.iter().map(option).collect(),
        numbers: it.numbers.iter().map(number).collect(),
    };
    let file = File { items: items.iter().map(item).collect() };
    toml::to_string_pretty(&file).expect("the items serialize to TOML")
}

#[cfg(test)]
mod tests {
    use lectern_proto::v1::ItemKind;

    use super::*;

    const FILE: &str = r#"
[[item]]
kind = "choice"
prompt = "What does `3 // 2` give?"
points = "2.5"
topics = ["numbers"]

[[item.option]]
text = "1"
right = true

[[item.option]]
text = "1.5"
feedback = "That is `3 / 2`."

[[item]]
kind = "numeric"
prompt = """
How long is a circle
of diameter 1?"""
difficulty = 3
right_feedback = "Yes."
wrong_feedback = "Divide by the diameter."
number = [{ value = "3.14", tolerance = "0.01" }]

[[item]]
kind = "short_text"
prompt = "Who?"
accepted = ["*Lovelace*"]
wildcards = true
case_sensitive = true
ignore_spaces = true
pools = "none"
source = { material = "notes", page = 2, section = "History", key = "a1" }

[[item]]
kind = "essay"
prompt = "Why does a loop end?"
feedback = "Its condition is no longer true."
"#;

    #[test]
    fn questions_round_trip() {
        let items = read(FILE).unwrap();
        assert_eq!((items[0].kind(), items[0].points, items[0].options.len()), (ItemKind::Choice, 25_000, 2));
        assert_eq!((items[1].difficulty, items[1].points, &*items[1].numbers[0].tolerance), (3, 10_000, "0.01"));
        assert_eq!((&*items[1].right_feedback, &*items[1].wrong_feedback), ("Yes.", "Divide by the diameter."));
        assert!(items[2].wildcards && items[2].case_sensitive);
        assert!(items[2].ignore_spaces && items[2].pools() == ItemPools::None && items[2].source.is_some());
        assert_eq!(items[3].kind(), ItemKind::Essay);
        assert_eq!(read(&write(&items)).unwrap(), items);
    }

    #[test]
    fn variant_is_in_no_pool() {
        let text = "[[item]]\nkind = 'numeric'\nprompt = '2 + 3'\nvariant_of = 12\n";
        for (setting, pools) in [("", ItemPools::None), ("pools = 'all'", ItemPools::Unspecified)] {
            let items = read(&format!("{text}{setting}")).unwrap();

            assert_eq!((items[0].variant_of, items[0].pools()), (12, pools));
            assert_eq!(read(&write(&items)).unwrap(), items);
        }
    }

    #[test]
    fn errors_include_a_line_number() {
        for (text, line, expected) in [
            ("", 1, "no [[item]]"),
            ("[[item]]\nkind = \"choice\"\nprompt = 3\n", 3, "expected a string"),
            ("[[item]]\nkind = \"choice\"\nprompt = \"a\"\noptions = []\n", 4, "unknown field"),
            ("\n[[item]]\nkind = \"poem\"\nprompt = \"a\"\n", 2, "none of choice"),
            ("[[item]]\nkind = \"choice\"\nprompt = \"a\"\npoints = \"many\"\n", 1, "points: write points"),
            ("[[item\n", 1, ""),
        ] {
            let problem = read(text).unwrap_err();
            assert_eq!(problem.line, line, "{text}: {problem}");
            assert!(problem.message.contains(expected), "{text}: {problem}");
        }
    }
}
