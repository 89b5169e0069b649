//! Says where a project's results come from. The solution's run decides that once, and the [plan](crate::bundle::plan) keeps it.

use std::collections::BTreeSet;

use lectern_grading::points;
use serde_json::{Value, json};

use crate::bundle::classroom::parse_points;

/// The place of scores that a command prints.
pub const PRINTED: &str = "output";
/// The start of the place of a printed total. The rest is its line, as in `Total: …/100`.
pub const LINE: &str = "line:";
/// Gradescope's visibilities, apart from the default.
const HIDING: [&str; 3] = ["after_due_date", "after_published", "hidden"];

/// Where the results of a project's tests come from.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub enum Results {
    /// A test tool's report or lines.
    #[default]
    Tool,
    /// The project's own scores, in the format of Gradescope's `results.json`.
    Scores(Scores),
    /// The lines that hand-written tests print.
    Lines {
        /// The solution's other lines with a verdict, such as its summary.
        ignored: Vec<String>,
    },
    /// The exit code of the whole command.
    ExitCode {
        /// True if the command was seen to fail for wrong work.
        is_proven: bool,
    },
}

/// What the solution's run has shown about a project's own scores.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Scores {
    /// The path of the file, [`PRINTED`], or a [`LINE`].
    pub place: String,
    /// The score of correct work, without extra credit.
    pub total: i64,
    /// When students see the overall result. It is empty if they do at once.
    pub visibility: String,
    /// The top-level fields of the JSON that the solution's run printed. They tell it from other output.
    pub fields: BTreeSet<String>,
}

impl Scores {
    /// Says where the scores are, as the subject of a sentence.
    pub fn describe_place(&self) -> String {
        if let Some(line) = self.place.strip_prefix(LINE) {
            return format!("the line `{}`", crate::text::clean(line));
        }
        if self.place == PRINTED { "the JSON that the command prints".into() } else { crate::text::clean(&self.place) }
    }
}

impl Results {
    /// Returns the project's own scores, if those count.
    pub fn scores(&self) -> Option<&Scores> {
        if let Self::Scores(scores) = self { Some(scores) } else { None }
    }

    /// Returns `None` if a field is missing, wrong or unknown.
    pub(crate) fn from_json(value: &Value) -> Option<Self> {
        let fields = value.as_object()?;
        let (results, field_count) = match fields.get("kind")?.as_str()? {
            "scores" => {
                let place = fields.get("place")?.as_str()?.to_owned();
                let total = parse_maximum(fields.get("total")?).filter(|total| *total > 0)?;
                let visibility = parse_visibility(fields.get("visibility")?)?;
                let own = fields.get("fields").map(|own| serde_json::from_value(own.clone()).ok());
                let count = 4 + usize::from(own.is_some());
                let fields = own.unwrap_or_else(|| Some(BTreeSet::new()))?;
                (Self::Scores(Scores { place, total, visibility, fields }), count)
            }
            "lines" => {
                let lines = fields.get("ignored")?.as_array()?;
                let ignored = lines.iter().map(|line| line.as_str().map(str::to_owned)).collect::<Option<_>>()?;
                (Self::Lines { ignored }, 2)
            }
            "exit code" => (Self::ExitCode { is_proven: fields.get("proven")?.as_bool()? }, 2),
            _ => return None,
        };
        (fields.len() == field_count).then_some(results)
    }

    /// Returns `None` for the default, which a plan leaves out.
    pub(crate) fn to_json(&self) -> Option<Value> {
        Some(match self {
            Self::Tool => return None,
            Self::Scores(Scores { place, total, visibility, fields }) => {
                let visibility = if visibility.is_empty() { "visible" } else { visibility };
                let total = points::format(*total);
                json!({"kind": "scores", "place": place, "total": total, "visibility": visibility, "fields": fields})
            }
            Self::Lines { ignored } => json!({"kind": "lines", "ignored": ignored}),
            Self::ExitCode { is_proven } => json!({"kind": "exit code", "proven": is_proven}),
        })
    }
}

/// Reads a number of points that isn't negative.
pub(crate) fn parse_maximum(value: &Value) -> Option<i64> {
    parse_points(value).filter(|points| *points >= 0)
}

/// Reads one of Gradescope's visibilities. `visible` becomes an empty string.
pub(crate) fn parse_visibility(value: &Value) -> Option<String> {
    match value.as_str()? {
        "visible" => Some(String::new()),
        name => HIDING.contains(&name).then(|| name.to_owned()),
    }
}
