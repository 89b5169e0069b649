//! Manages the tool's own columns and their scores (Assignment and Grade Services 2.0, which calls a column a line item).
//!
//! No request here has a `limit`: with one, Moodle 4.5 crashes on results, and sends malformed links for columns.

use std::collections::BTreeMap;
use std::time::Duration;

use http::{Method, StatusCode};
use serde::{Deserialize, Deserializer, Serialize, Serializer};
use serde_json::json;
use url::Url;

use crate::lti::client::{parse, refusal};
use crate::lti::retry::Retries;
use crate::lti::{Error, Moodle, Response, json};

const LINE_ITEM: &str = "application/vnd.ims.lis.v2.lineitem+json";
const LINE_ITEM_CONTAINER: &str = "application/vnd.ims.lis.v2.lineitemcontainer+json";
const RESULT_CONTAINER: &str = "application/vnd.ims.lis.v2.resultcontainer+json";
const SCORE: &str = "application/vnd.ims.lis.v1.score+json";
const TAG: &str = "lectern";
const UNITS_PER_POINT: f64 = 10_000.0;
/// Moodle refuses a score from the same second as the cell's last change.
const CONFLICT_PAUSE: Duration = Duration::from_secs(1);
const CONFLICT_TRIES: usize = 4;

/// A score in ten-thousandths of a point. Moodle's numbers are rounded to that, so that equal scores compare equal.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Points(pub i64);

impl Serialize for Points {
    #[expect(clippy::cast_precision_loss, reason = "scores are far below 2^53")]
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_f64(self.0 as f64 / UNITS_PER_POINT)
    }
}

impl<'de> Deserialize<'de> for Points {
    #[expect(clippy::cast_possible_truncation, reason = "the number is rounded, and the cast saturates")]
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        Ok(Self((f64::deserialize(deserializer)? * UNITS_PER_POINT).round() as i64))
    }
}

/// What the tool decides about a column.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Deserialize)]
pub struct ColumnSettings {
    /// The column's name in Moodle's gradebook.
    #[serde(deserialize_with = "json::text")]
    pub label: String,
    /// The points possible, which must be above 0.
    #[serde(rename = "scoreMaximum")]
    pub maximum: Points,
    /// The tool's own id for the work. Moodle doesn't keep it unique.
    #[serde(rename = "resourceId", default, deserialize_with = "json::text")]
    pub resource_id: String,
}

impl ColumnSettings {
    fn to_json(&self) -> String {
        json!({ "label": self.label, "scoreMaximum": self.maximum, "resourceId": self.resource_id, "tag": TAG })
            .to_string()
    }
}

/// One of the tool's columns in Moodle.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
pub struct Column {
    /// The column's address.
    pub id: String,
    /// Its name and maximum.
    #[serde(flatten)]
    pub settings: ColumnSettings,
}

impl Column {
    /// Returns the address of the column, or of a service whose name follows its path.
    fn url(&self, service: &str) -> Result<Url, Error> {
        let mut url = Url::parse(&self.id).map_err(|_| Error::Malformed("a column has no valid address".into()))?;
        url.set_path(&format!("{}{service}", url.path()));
        Ok(url)
    }
}

/// What a column holds for one person.
#[derive(Clone, Debug, Default, PartialEq, Eq, Deserialize)]
#[serde(default)]
pub struct Cell {
    /// The score, unless the cell is empty.
    #[serde(rename = "resultScore")]
    pub score: Option<Points>,
    /// The maximum that the score is out of.
    #[serde(rename = "resultMaximum")]
    pub maximum: Option<Points>,
    /// The teacher's feedback. Moodle sends it only beside a score.
    #[serde(deserialize_with = "json::text")]
    pub comment: String,
}

impl Cell {
    /// Returns true if the cell has `score` out of `maximum`. Unless its site allows more, Moodle stores 12 of 10 as 10.
    pub fn holds(&self, score: Option<Points>, maximum: Points) -> bool {
        let (Some(stored), Some(score)) = (self.score, score) else { return self.score == score };
        self.maximum == Some(maximum) && (stored == score || stored == score.min(maximum))
    }
}

/// A column's cells by Moodle's user id. An empty cell may be missing.
pub type Cells = BTreeMap<String, Cell>;

#[derive(Deserialize)]
struct ResultRow {
    #[serde(rename = "userId", deserialize_with = "json::text")]
    user_id: String,
    #[serde(flatten)]
    cell: Cell,
}

/// Why Moodle didn't take one score. Other cells may still work.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum ScoreRefusal {
    /// An internal error, with Moodle's reason. That is also its answer to a score for a locked cell.
    #[error("Moodle could not save it ({0}); the cell may be locked")]
    NotSaved(String),
    /// A bad request, with Moodle's reason. That is also its answer if the person has no role that gets grades.
    #[error("Moodle refused it ({0}); check that this person is a student there")]
    Invalid(String),
    /// The cell's last change is dated later than the score.
    #[error("Moodle has a newer change of this cell; try again in a minute")]
    NewerChange,
}

impl Moodle {
    /// Lists the tool's columns. Moodle hides all others from it.
    pub async fn columns(&self) -> Result<Vec<Column>, Error> {
        let pages: Vec<Vec<Column>> = self.pages(self.address.columns(), LINE_ITEM_CONTAINER).await?;
        Ok(pages.concat())
    }

    /// Creates a column. Repeating this creates a second one, so after a failure, list the columns first.
    pub async fn create_column(&self, settings: &ColumnSettings) -> Result<Column, Error> {
        let mut retries = Retries::new();
        loop {
            match self.send_once(Method::POST, &self.address.columns(), LINE_ITEM, &settings.to_json()).await {
                Ok(response) => return parse(&response),
                Err(error) => retries.wait(error).await?,
            }

            // The failed try may have created it.
            let columns = self.columns().await?;
            if let Some(column) = columns.into_iter().find(|it| it.settings.resource_id == settings.resource_id) {
                return Ok(column);
            }
        }
    }

    /// Changes a column's name and maximum. With a new maximum, Moodle rescales the scores, and turns empty cells into
    /// zeros.
    pub async fn edit_column(&self, column: &Column, settings: &ColumnSettings) -> Result<Column, Error> {
        parse(&self.send(Method::PUT, &column.url("")?, LINE_ITEM, &settings.to_json()).await?)
    }

    /// Reads a column's cells.
    pub async fn cells(&self, column: &Column) -> Result<Cells, Error> {
        self.read_cells(column.url("/results")?).await
    }

    async fn cell(&self, column: &Column, user_id: &str) -> Result<Cell, Error> {
        let mut url = column.url("/results")?;
        url.query_pairs_mut().append_pair("user_id", user_id);
        Ok(self.read_cells(url).await?.remove(user_id).unwrap_or_default())
    }

    async fn read_cells(&self, url: Url) -> Result<Cells, Error> {
        let pages: Vec<Vec<ResultRow>> = self.pages(url, RESULT_CONTAINER).await?;
        Ok(pages.into_iter().flatten().map(|row| (row.user_id, row.cell)).collect())
    }

    /// Sets a person's score, which must not be negative, or clears it. A score replaces the cell's feedback too, so pass
    /// the `comment` that was read.
    pub async fn set_score(
        &self,
        column: &Column,
        user_id: &str,
        score: Option<Points>,
        mut comment: String,
    ) -> Result<Option<ScoreRefusal>, Error> {
        for _ in 0..CONFLICT_TRIES {
            let refusal = self.post_score(column, user_id, score, &comment).await?;
            if refusal != Some(ScoreRefusal::NewerChange) {
                return Ok(refusal);
            }

            let cell = self.cell(column, user_id).await?;
            if cell.holds(score, column.settings.maximum) {
                return Ok(None);
            }
            comment = cell.comment;
            tokio::time::sleep(CONFLICT_PAUSE).await;
        }
        Ok(Some(ScoreRefusal::NewerChange))
    }

    async fn post_score(
        &self,
        column: &Column,
        user_id: &str,
        score: Option<Points>,
        comment: &str,
    ) -> Result<Option<ScoreRefusal>, Error> {
        // The specification requires fractions of a second, and a time zone.
        let timestamp = format!("{:.3}", self.token(None).await?.moodle_time());
        let mut body = json!({
            "userId": user_id,
            "timestamp": timestamp,
            "activityProgress": if score.is_some() { "Completed" } else { "Initialized" },
            "gradingProgress": if score.is_some() { "FullyGraded" } else { "NotReady" },
        });
        if let Some(score) = score {
            body["scoreGiven"] = json!(score);
            body["scoreMaximum"] = json!(column.settings.maximum);
        }
        if !comment.is_empty() {
            body["comment"] = comment.into();
        }

        let response = self.send(Method::POST, &column.url("/scores")?, SCORE, &body.to_string()).await?;
        match response.status() {
            status if status.is_success() => Ok(None),
            StatusCode::BAD_REQUEST => Ok(Some(ScoreRefusal::Invalid(reason(&response)))),
            StatusCode::CONFLICT => Ok(Some(ScoreRefusal::NewerChange)),
            StatusCode::INTERNAL_SERVER_ERROR => Ok(Some(ScoreRefusal::NotSaved(reason(&response)))),
            _ => Err(refusal(&response)),
        }
    }
}

/// Returns Moodle's reason for an error, or the status if it gave none.
fn reason(response: &Response) -> String {
    let reason = json::reason(response, "reason");
    if reason.is_empty() { format!("status {}", response.status().as_u16()) } else { reason }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    #[test]
    fn cell_holds_a_rounded_or_capped_score() {
        let cell = |score: f64| -> Cell {
            serde_json::from_value(json!({ "resultScore": score, "resultMaximum": 10 })).unwrap()
        };
        let ten = Points(100_000);

        assert!(cell(3.333_33).holds(Some(Points(33_333)), ten));
        assert!(!cell(3.3334).holds(Some(Points(33_333)), ten));
        assert!(cell(10.0).holds(Some(Points(120_000)), ten) && cell(12.0).holds(Some(Points(120_000)), ten));
        assert!(!cell(8.0).holds(Some(Points(80_000)), Points(200_000)));
        assert!(!cell(0.0).holds(None, ten) && !Cell::default().holds(Some(Points(0)), ten));
        assert!(Cell::default().holds(None, ten));
    }

    proptest! {
        #[test]
        fn points_survive_json(units in 0..1_000_000_000_000_i64) {
            let text = serde_json::to_string(&Points(units)).unwrap();
            prop_assert_eq!(serde_json::from_str::<Points>(&text).unwrap(), Points(units));
        }
    }
}
