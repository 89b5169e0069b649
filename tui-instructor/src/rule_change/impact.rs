//! Previews and describes how a change to the grading rules would affect a course's grades.

use lectern_client::Reason;
use lectern_features::json;
use lectern_proto::v1::rule_change::Request;
use lectern_proto::{Release, v1};
use lectern_session::{Error, Result, Session};
use lectern_text as text;
use serde_json::{Value, json};

use super::writes;

/// The effect of a change on all students. See `PreviewRuleChangesResponse` for the fields.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Impact {
    pub up: u32,
    pub down: u32,
    pub letters: u32,
    pub posted_down: u32,
    pub frozen: u32,
    pub typed_scores: u32,
    pub scores: Vec<v1::ScoreChange>,
    pub letter_changes: Vec<v1::LetterChange>,
}

impl Impact {
    fn add(&mut self, mut page: v1::PreviewRuleChangesResponse) {
        self.up += page.up;
        self.down += page.down;
        self.letters += page.letters;
        self.posted_down += page.posted_down;
        self.frozen += page.frozen;
        self.typed_scores += page.typed_scores;
        self.scores.append(&mut page.scores);
        self.letter_changes.append(&mut page.letter_changes);
    }

    /// Returns true if any assignment score or letter grade changes.
    pub fn changes_grades(&self) -> bool {
        self.up > 0 || self.down > 0 || self.letters > 0
    }

    /// Returns true if no grade changes, and none is frozen (kept at its old score instead of being lowered).
    pub fn is_empty(&self) -> bool {
        !self.changes_grades() && self.frozen == 0
    }

    /// Returns the counts, such as `12 up, 3 down, 2 letters change`.
    pub fn summary(&self) -> String {
        let letters = text::count(self.letters, "letter changes", "letters change");
        let frozen = if self.frozen > 0 { format!(", {} frozen", self.frozen) } else { String::new() };
        // Don't print "0 down" here, which would be misleading. A new formula or weight can lower every letter grade
        // without changing any score.
        if self.up == 0 && self.down == 0 && self.letters > 0 {
            return format!("the scores stay, but {letters}{frozen}");
        }
        format!("{} up, {} down, {letters}{frozen}", self.up, self.down)
    }

    /// Returns a table row for each changed letter grade, and then for each changed score. A row holds the student, the
    /// assignment (or "course grade"), and the change.
    pub fn rows(&self) -> Vec<[String; 3]> {
        let username = |student: Option<&v1::PersonRef>| student.map(|it| it.username.clone()).unwrap_or_default();
        let letter = |letter: &str| if letter.is_empty() { "none".into() } else { text::clean(letter) };
        let letters = self.letter_changes.iter().map(|it| {
            let change = format!("{} becomes {}", letter(&it.before), letter(&it.after));
            [username(it.student.as_ref()), "course grade".into(), change]
        });
        let scores =
            self.scores.iter().map(|it| [username(it.student.as_ref()), it.assignment_slug.clone(), describe(it)]);
        letters.chain(scores).collect()
    }

    /// Converts the impact to JSON.
    pub fn to_json(&self) -> Value {
        let score = |it: &v1::ScoreChange| {
            json!({
                "student": json::person(it.student.as_ref()), "assignment": it.assignment_slug,
                "before": it.before.map(text::points), "after": it.after.map(text::points),
                "possible_before": text::points(it.possible_before), "possible_after": text::points(it.possible_after),
                "posted": it.posted, "frozen": it.frozen,
            })
        };
        let letter = |it: &v1::LetterChange| json!({"student": json::person(it.student.as_ref()), "before": it.before, "after": it.after});
        json!({
            "up": self.up, "down": self.down, "letters": self.letters, "posted_down": self.posted_down,
            "frozen": self.frozen, "typed_scores": self.typed_scores,
            "scores": self.scores.iter().map(score).collect::<Vec<_>>(),
            "letter_changes": self.letter_changes.iter().map(letter).collect::<Vec<_>>(),
        })
    }
}

fn describe(change: &v1::ScoreChange) -> String {
    let score = |score: Option<i64>, possible: i64| match score {
        None => "no score".to_owned(),
        Some(score) if change.possible_before == change.possible_after => text::points(score),
        Some(score) => format!("{} of {}", text::points(score), text::points(possible)),
    };
    let (before, after) = (score(change.before, change.possible_before), score(change.after, change.possible_after));
    match (change.frozen, change.posted) {
        (true, _) => format!("frozen at {before}"),
        (false, true) => format!("{before} becomes {after} (posted)"),
        (false, false) => format!("{before} becomes {after}"),
    }
}

/// Asks the server how `requests`, applied in order, would change grades. They must all be for the same course. Returns
/// `None` if the server is too old for previews.
pub async fn preview(requests: &[Request], lower: bool, session: &Session) -> Result<Option<Impact>> {
    let mut impact = Impact::default();
    let Some(first) = requests.first() else { return Ok(Some(impact)) };
    if requests.len() == 1 && !writes::may_change_rules(first, session).await {
        return Ok(Some(impact));
    }
    let changes = requests.iter().map(|write| v1::RuleChange { request: Some(writes::with_lower(write, lower)) });
    let mut request = v1::PreviewRuleChangesRequest {
        course: writes::course(first).to_owned(),
        changes: changes.collect(),
        page_token: String::new(),
    };
    loop {
        let mut page = match session.call(request.clone()).await {
            Ok(page) => page,
            Err(error) if is_too_old(&error, session).await => return Ok(None),
            Err(error) => return Err(error),
        };
        request.page_token = std::mem::take(&mut page.next_page_token);
        impact.add(page);
        if request.page_token.is_empty() {
            return Ok(Some(impact));
        }
    }
}

/// Returns true if a preview failed because the server is too old. A server without the preview RPC gives the same
/// error as an unreachable one, and a partly upgraded cluster refuses with `WRONG_STATE`. Both errors have other causes
/// too, so this also checks the cluster's feature level.
async fn is_too_old(error: &Error, session: &Session) -> bool {
    (error.is_transient() || error.has_reason(Reason::WrongState))
        && session.supports(Release::V0_3).await.is_ok_and(|has_previews| !has_previews)
}

#[cfg(test)]
mod tests {
    use lectern_proto::POINT;

    use super::*;

    #[test]
    fn summary_adds_up_all_preview_pages() {
        let mut impact = Impact::default();
        impact.add(v1::PreviewRuleChangesResponse { up: 10, down: 3, letters: 1, ..Default::default() });
        assert_eq!(impact.summary(), "10 up, 3 down, 1 letter changes");
        impact.add(v1::PreviewRuleChangesResponse { up: 2, letters: 1, frozen: 4, ..Default::default() });
        assert_eq!(impact.summary(), "12 up, 3 down, 2 letters change, 4 frozen");
        assert_eq!(Impact { letters: 2, ..Impact::default() }.summary(), "the scores stay, but 2 letters change");
    }

    #[test]
    fn score_change_is_described_with_old_and_new_score() {
        let change = v1::ScoreChange { before: Some(9 * POINT), after: Some(7 * POINT), ..Default::default() };
        assert_eq!(describe(&change), "9 becomes 7");
        assert_eq!(describe(&v1::ScoreChange { frozen: true, ..change.clone() }), "frozen at 9");
        let scaled = v1::ScoreChange { possible_before: 10 * POINT, possible_after: 8 * POINT, posted: true, ..change };
        assert_eq!(describe(&scaled), "9 of 10 becomes 7 of 8 (posted)");
    }
}
