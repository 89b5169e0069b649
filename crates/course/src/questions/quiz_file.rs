//! Reads and writes a quiz's settings and question list as TOML.
//!
//! ```toml
//! time_limit = "45m"               # or none
//! keep = "highest"                 # highest, latest, average
//! scores = "after_attempt"         # after_attempt, after_close, never
//! answers = "after_close"
//! shuffle_options = true
//!
//! [[entry]]
//! item = 12                        # by its number in the bank
//!
//! [[entry]]
//! draw = 3                         # three of them, drawn for each attempt
//! topic = "loops"
//! points = "2"                     # each
//! ```

use lectern_grading::points;
use lectern_proto::v1::{ItemPool, QuizEntry, QuizSettings};
use serde::{Deserialize, Serialize};

use crate::questions::{Problem, names, span, toml_number, toml_problem};

#[derive(Deserialize, Serialize)]
#[serde(deny_unknown_fields)]
struct Quiz<E> {
    #[serde(default = "no_limit")]
    time_limit: String,
    #[serde(default = "highest")]
    keep: String,
    #[serde(default = "never")]
    scores: String,
    #[serde(default = "never")]
    answers: String,
    #[serde(default)]
    shuffle_questions: bool,
    #[serde(default)]
    shuffle_options: bool,
    #[serde(default)]
    exam: bool,
    #[serde(default)]
    access_code: String,
    #[serde(default = "Vec::new", rename = "entry")]
    entries: Vec<E>,
}

#[derive(Default, Deserialize, Serialize)]
#[serde(deny_unknown_fields)]
struct Entry {
    #[serde(skip_serializing_if = "Option::is_none")]
    item: Option<u32>,
    #[serde(skip_serializing_if = "Option::is_none")]
    draw: Option<u32>,
    #[serde(default, skip_serializing_if = "String::is_empty")]
    topic: String,
    #[serde(skip_serializing_if = "Option::is_none")]
    difficulty: Option<u32>,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    items: Vec<u32>,
    #[serde(skip_serializing_if = "Option::is_none")]
    #[serde(default, deserialize_with = "toml_number::optional")]
    points: Option<String>,
}

fn no_limit() -> String {
    "none".into()
}
fn highest() -> String {
    "highest".into()
}
fn never() -> String {
    "never".into()
}

/// Parses quiz settings from TOML.
pub fn read(text: &str) -> Result<QuizSettings, Problem> {
    let file: Quiz<toml::Spanned<Entry>> = toml::from_str(text).map_err(|error| toml_problem(text, &error))?;
    let setting_error = |message: String| {
        // The message starts with the name of a top-level setting. Report the line where that setting appears.
        let field = message.split_whitespace().next().unwrap_or_default().to_owned();
        let line = text.lines().position(|line| line.trim_start().starts_with(&field)).map_or(1, |at| at + 1);
        Problem::new(line, message)
    };
    let mut settings = QuizSettings {
        time_limit_seconds: span::parse(&file.time_limit)
            .map_err(|error| setting_error(format!("time_limit {error}")))?,
        keep: names::parse_keep(&file.keep).map_err(setting_error)?.into(),
        scores: names::parse_when("scores", &file.scores).map_err(setting_error)?.into(),
        answers: names::parse_when("answers", &file.answers).map_err(setting_error)?.into(),
        shuffle_questions: file.shuffle_questions,
        shuffle_options: file.shuffle_options,
        exam: file.exam,
        access_code: file.access_code,
        entries: Vec::new(),
    };
    for spanned in file.entries {
        let offset = spanned.span().start;
        let entry = entry(spanned.into_inner()).map_err(|message| Problem::at(text, offset, message))?;
        settings.entries.push(entry);
    }
    Ok(settings)
}

fn entry(entry: Entry) -> Result<QuizEntry, String> {
    let points = entry.points.as_deref().map_or(Ok(0), points::parse).map_err(|error| format!("points: {error}"))?;
    if points < 0 {
        return Err("points can't be negative".into());
    }
    match (entry.item, entry.draw) {
        (Some(item), None) => {
            if !entry.topic.is_empty() || entry.difficulty.is_some() || !entry.items.is_empty() {
                return Err("topic, difficulty and items only work with `draw`".into());
            }
            Ok(QuizEntry { item, pool: None, points })
        }
        (None, Some(draw)) => {
            let (topic, difficulty, items) = (entry.topic, entry.difficulty.unwrap_or(0), entry.items);
            Ok(QuizEntry { item: 0, pool: Some(ItemPool { draw, topic, difficulty, items }), points })
        }
        _ => Err("an entry needs either an `item`, or the number of questions to `draw`".into()),
    }
}

/// Serializes quiz settings to TOML that [`read`] can parse.
pub fn write(settings: &QuizSettings) -> String {
    let entry = |it: &QuizEntry| {
        let points = (it.points > 0).then(|| points::format(it.points));
        match &it.pool {
            None => Entry { item: Some(it.item), points, ..Entry::default() },
            Some(pool) => Entry {
                item: None,
                draw: Some(pool.draw),
                topic: pool.topic.clone(),
                difficulty: (pool.difficulty > 0).then_some(pool.difficulty),
                items: pool.items.clone(),
                points,
            },
        }
    };
    let keep = names::keep_name(settings.keep());
    let file = Quiz {
        time_limit: span::format(settings.time_limit_seconds),
        keep: if keep.is_empty() { highest() } else { keep.into() },
        scores: names::when_name(settings.scores()).into(),
        answers: names::when_name(settings.answers()).into(),
        shuffle_questions: settings.shuffle_questions,
        shuffle_options: settings.shuffle_options,
        exam: settings.exam,
        access_code: settings.access_code.clone(),
        entries: settings.entries.iter().map(entry).collect(),
    };
    toml::to_string(&file).expect("the quiz serializes to TOML")
}

#[cfg(test)]
mod tests {
    use lectern_proto::v1::{KeepScore, ResultsWhen};

    use super::*;

    const FILE: &str = r#"time_limit = "45m"
keep = "average"
scores = "after_attempt"
answers = "after_close"
shuffle_options = true
exam = true
access_code = "swordfish"

[[entry]]
item = 12

[[entry]]
draw = 3
topic = "loops"
difficulty = 2
items = [1, 2, 3, 4]
points = "2.5"
"#;

    #[test]
    fn quiz_round_trips() {
        let quiz = read(FILE).unwrap();
        assert_eq!(
            (quiz.time_limit_seconds, quiz.keep(), quiz.scores()),
            (2_700, KeepScore::Average, ResultsWhen::AfterAttempt)
        );
        let pool = quiz.entries[1].pool.clone().unwrap();
        assert_eq!((pool.draw, pool.difficulty, pool.items.len(), quiz.entries[1].points), (3, 2, 4, 25_000));
        assert_eq!(read(&write(&quiz)).unwrap(), quiz);
    }

    #[test]
    fn errors_include_line_number() {
        for (text, line, expected) in [
            ("\ntime_limit = \"soon\"\n", 2, "not a time"),
            ("keep = \"best\"\n", 1, "none of highest"),
            ("exam = true\nanswers = \"later\"\n", 2, "none of after_attempt"),
            ("[[entry]]\nitem = 1\n\n[[entry]]\npoints = \"2\"\n", 4, "needs either an `item`"),
            ("[[entry]]\nitem = 1\ntopic = \"loops\"\n", 1, "only work with `draw`"),
            ("[[entry]]\nitem = 1\npoints = \"-1\"\n", 1, "negative"),
            ("[[entry]]\nitem = -1\n", 2, ""),
        ] {
            let problem = read(text).unwrap_err();
            assert_eq!(problem.line, line, "{text}: {problem}");
            assert!(problem.message.contains(expected), "{text}: {problem}");
        }
    }
}
