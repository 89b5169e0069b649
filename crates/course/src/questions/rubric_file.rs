//! Reads and writes a rubric as TOML.
//!
//! ```toml
//! [[criterion]]
//! key = "right"                    # stays when the words change; made from the title where it is left out
//! title = "It computes what was asked"
//! points = "5"
//! scoring = "one"                  # one level is chosen; or add, or deduct, what applies
//!
//! [[criterion.level]]
//! title = "For every input"
//! points = "5"
//!
//! [[criterion.level]]
//! title = "For most inputs"
//! description = "One or two cases of the sheet fail."
//! points = "3"
//! ```
//!
//! If a criterion has no levels, the grader enters points directly. `extra = true` makes a criterion extra credit.

use std::collections::BTreeSet;

use lectern_grading::points;
use lectern_proto::v1::{Criterion, RatingLevel, Scoring};
use serde::{Deserialize, Serialize};

use crate::questions::{Problem, key_from, names, toml_number, toml_problem};

#[derive(Deserialize, Serialize)]
#[serde(deny_unknown_fields)]
struct Rubric<C> {
    #[serde(default = "Vec::new", rename = "criterion")]
    criteria: Vec<C>,
}

#[derive(Deserialize, Serialize)]
#[serde(deny_unknown_fields)]
struct TomlCriterion<L> {
    #[serde(default)]
    key: String,
    title: String,
    #[serde(default, skip_serializing_if = "String::is_empty")]
    description: String,
    #[serde(deserialize_with = "toml_number::required")]
    points: String,
    #[serde(default = "one")]
    scoring: String,
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    extra: bool,
    #[serde(default = "Vec::new", rename = "level")]
    levels: Vec<L>,
}

#[derive(Deserialize, Serialize)]
#[serde(deny_unknown_fields)]
struct TomlLevel {
    #[serde(default)]
    key: String,
    title: String,
    #[serde(default, skip_serializing_if = "String::is_empty")]
    description: String,
    #[serde(deserialize_with = "toml_number::required")]
    points: String,
}

fn one() -> String {
    "one".into()
}

/// Parses a rubric's criteria from TOML.
pub fn read(text: &str) -> Result<Vec<Criterion>, Problem> {
    type Spanned<T> = toml::Spanned<T>;
    let file: Rubric<Spanned<TomlCriterion<Spanned<TomlLevel>>>> =
        toml::from_str(text).map_err(|error| toml_problem(text, &error))?;
    let mut criteria = Vec::new();
    for spanned in file.criteria {
        let offset = spanned.span().start;
        let it = spanned.into_inner();
        let to_problem = |message: String| Problem::at(text, offset, message);
        let mut levels = Vec::new();
        for spanned in it.levels {
            let offset = spanned.span().start;
            let level = spanned.into_inner();
            let points = parse_points(&level.points).map_err(|message| Problem::at(text, offset, message))?;
            levels.push(RatingLevel { key: level.key, title: level.title, description: level.description, points });
        }
        fill_keys(levels.iter_mut().map(|it| (&mut it.key, it.title.as_str())).collect(), "level");

        criteria.push(Criterion {
            key: it.key,
            points: parse_points(&it.points).map_err(to_problem)?,
            scoring: names::parse_scoring(&it.scoring).map_err(to_problem)?.into(),
            title: it.title,
            description: it.description,
            levels,
            extra: it.extra,
        });
    }

    fill_keys(criteria.iter_mut().map(|it| (&mut it.key, it.title.as_str())).collect(), "part");
    Ok(criteria)
}

fn parse_points(text: &str) -> Result<i64, String> {
    points::parse(text).map_err(|error| format!("points: {error}"))
}

/// Derives each missing key from the title beside it.
fn fill_keys(parts: Vec<(&mut String, &str)>, fallback: &str) {
    let mut taken: BTreeSet<String> = parts.iter().map(|(key, _)| String::clone(key)).collect();
    for (key, title) in parts {
        if key.is_empty() {
            *key = key_from(title, fallback, |candidate| taken.contains(candidate));
            taken.insert(key.clone());
        }
    }
}

/// Serializes a rubric's criteria to TOML that [`read`] can parse.
pub fn write(criteria: &[Criterion]) -> String {
    let level = |it: &RatingLevel| TomlLevel {
        key: it.key.clone(),
        title: it.title.clone(),
        description: it.description.clone(),
        points: points::format(it.points),
    };
    let criterion = |it: &Criterion| TomlCriterion {
        key: it.key.clone(),
        title: it.title.clone(),
        description: it.description.clone(),
        points: points::format(it.points),
        scoring: names::scoring_name(it.scoring()).into(),
        extra: it.extra,
        levels: it.levels.iter().map(level).collect(),
    };
    let file = Rubric { criteria: criteria.iter().map(criterion).collect() };
    toml::to_string(&file).expect("the rubric serializes to TOML")
}

/// Returns an example rubric to use as a starting point.
pub fn example() -> Vec<Criterion> {
    let level = |title: &str, points: i64| RatingLevel {
        key: key_from(title, "level", |_| false),
        title: title.into(),
        points: points * lectern_proto::POINT,
        ..RatingLevel::default()
    };
    let criterion = |title: &str, points: i64, scoring: Scoring, levels| Criterion {
        key: key_from(title, "part", |_| false),
        title: title.into(),
        points: points * lectern_proto::POINT,
        scoring: scoring.into(),
        levels,
        ..Criterion::default()
    };
    vec![
        criterion("Right", 6, Scoring::One, vec![level("Always", 6), level("Mostly", 4), level("Not yet", 0)]),
        criterion("Style", 4, Scoring::Deduct, vec![level("Unclear names", 1), level("Duplicated code", 2)]),
    ]
}

#[cfg(test)]
mod tests {
    use super::*;

    const FILE: &str = r#"[[criterion]]
title = "It is right!"
points = "5"

[[criterion.level]]
title = "Always"
points = "5"

[[criterion.level]]
key = "mostly"
title = "For most inputs"
description = "One or two fail."
points = "2.5"

[[criterion]]
key = "style"
title = "Stil"
points = "2"
scoring = "deduct"
extra = true
level = [{ title = "Names", points = "1" }]
"#;

    #[test]
    fn rubric_round_trips() {
        let criteria = read(FILE).unwrap();
        let keys: Vec<_> = criteria.iter().map(|it| (&*it.key, it.points, it.scoring(), it.extra)).collect();
        assert_eq!(keys, [("it-is-right", 50_000, Scoring::One, false), ("style", 20_000, Scoring::Deduct, true)]);
        let levels: Vec<_> = criteria[0].levels.iter().map(|it| (&*it.key, it.points)).collect();
        assert_eq!(levels, [("always", 50_000), ("mostly", 25_000)]);
        assert_eq!(read(&write(&criteria)).unwrap(), criteria);
        assert_eq!(read(&write(&example())).unwrap(), example());
    }

    fn keys_of(titles: &[&str]) -> Vec<String> {
        let tables: Vec<String> =
            titles.iter().map(|it| format!("[[criterion]]\ntitle = '{it}'\npoints = 1")).collect();
        read(&tables.join("\n")).unwrap().into_iter().map(|it| it.key).collect()
    }

    #[test]
    fn titles_in_any_script_get_distinct_keys() {
        let long = "word ".repeat(20);
        let keys = keys_of(&["Ясность", "论据", "Задача 1", "Стиль 1", "C", "C++", "?", "?", &long, &long]);
        assert_eq!(keys.iter().collect::<BTreeSet<_>>().len(), keys.len());
        assert!(keys.iter().all(|key| key.is_ascii() && (1..=40).contains(&key.len())), "{keys:?}");
        assert_eq!(keys_of(&["论据"])[0], keys[1], "scores must stay with their criterion");
    }

    #[test]
    fn errors_include_line_number() {
        for (text, line, expected) in [
            ("[[criterion]]\ntitle = \"a\"\n", 1, "points"),
            ("[[criterion]]\ntitle = 'a\u{a0}b'\npoints\u{a0}= 1\n", 3, "column 7 has a no-break space"),
            ("\n[[criterion]]\ntitle = \"a\"\npoints = \"many\"\n", 2, "points"),
            ("[[criterion]]\ntitle = \"a\"\npoints = \"1\"\nscoring = \"guess\"\n", 1, "none of one, add, deduct"),
            (
                "[[criterion]]\ntitle = \"a\"\npoints = \"1\"\n\n[[criterion.level]]\ntitle = \"b\"\npoints = \"x\"\n",
                5,
                "points",
            ),
        ] {
            let problem = read(text).unwrap_err();
            assert_eq!(problem.line, line, "{text}: {problem}");
            assert!(problem.message.contains(expected), "{text}: {problem}");
        }
    }
}
