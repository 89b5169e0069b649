//! Previews and describes how a change to the grading rules would affect a course's grades.

use std::collections::{BTreeMap, HashSet};

use lectern_frontend::features::json;
use lectern_frontend::session::{OptionalRead as _, Result, Session};
use lectern_frontend::text::{self as text, format};
use lectern_proto::v1;
use lectern_proto::v1::rule_change::Request;
use serde_json::{Value, json};

use super::review::{self, LetterKind};
use super::scores::wording;
use super::writes;
use crate::ui::records;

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
    pub total_changes: Vec<v1::TotalChange>,
    pub warnings: Vec<v1::ScoreWarning>,
    /// The course grades before the change, by username. They are loaded only if a letter changes.
    pub totals_before: BTreeMap<String, v1::CourseTotal>,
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
        self.total_changes.append(&mut page.total_changes);
        self.warnings.append(&mut page.warnings);
    }

    /// Returns true if a score falls, is frozen or stops counting. A subcommand says so even with `--json`.
    pub fn needs_warning(&self) -> bool {
        self.down > 0 || self.frozen > 0 || !self.warnings.is_empty()
    }

    pub fn changes_scores(&self) -> bool {
        self.up > 0 || self.down > 0
    }

    /// Returns true if any assignment score, letter grade or current grade changes.
    pub fn changes_grades(&self) -> bool {
        self.changes_scores() || self.letters > 0 || self.current_changes().next().is_some()
    }

    /// Returns true if `writes` change something that an instructor would call a grade. The final grade counts ungraded
    /// work as 0, so it doesn't count here if it only follows the amount of work.
    pub fn is_caused_by(&self, writes: &[Request]) -> bool {
        if !writes.iter().all(writes::changes_workload) {
            return self.changes_grades();
        }

        let only_final: HashSet<&str> =
            self.total_changes.iter().filter(|it| it.is_final).map(|it| username(it.student.as_ref())).collect();
        let changes_current_letter =
            self.letter_changes.iter().any(|it| !only_final.contains(username(it.student.as_ref())));
        self.changes_scores() || changes_current_letter || self.current_changes().next().is_some()
    }

    fn current_changes(&self) -> impl Iterator<Item = &v1::TotalChange> {
        self.total_changes.iter().filter(|change| !change.is_final)
    }

    /// Returns true if no grade changes, and none is frozen (kept at its old score instead of being lowered).
    pub fn is_empty(&self) -> bool {
        !self.changes_grades() && !self.needs_warning()
    }

    /// Returns the counts, such as `12 up, 3 down, 2 letters change`.
    pub fn summary(&self) -> String {
        if !self.changes_grades() && self.frozen == 0 && !self.warnings.is_empty() {
            return text::count(self.warnings.len(), "score is affected", "scores are affected");
        }

        let letters = text::count(self.letters, "letter changes", "letters change");
        let frozen = if self.frozen > 0 { format!(", {} frozen", self.frozen) } else { String::new() };
        if self.changes_scores() || !self.changes_grades() {
            return format!("{} up, {} down, {letters}{frozen}", self.up, self.down);
        }

        // "0 down" would be misleading here. A new formula or weight can lower every course grade without changing any
        // score.
        let count = |is_gone: bool| {
            let changes = self.current_changes().filter(|change| change.after.is_none() == is_gone);
            u32::try_from(changes.count()).unwrap_or(u32::MAX)
        };
        let mut changes = Vec::new();
        if self.letters > 0 {
            changes.push(letters);
        }
        if count(false) > 0 {
            changes.push(text::count(count(false), "current grade changes", "current grades change"));
        }
        if count(true) > 0 {
            changes.push(text::count(
                count(true),
                "student loses their current grade",
                "students lose their current grade",
            ));
        }

        let scores = match self.warnings.len() {
            0 => "the scores stay, but".to_owned(),
            hidden => text::count(hidden, "score stops counting, so", "scores stop counting, so"),
        };
        format!("{scores} {}{frozen}", changes.join(" and "))
    }

    /// Returns a table row for each changed letter grade, then for each changed score, and then for each changed
    /// current grade. A row holds the student, the assignment or the kind of grade, and the change.
    pub fn rows(&self) -> Vec<[String; 3]> {
        let name = |student: Option<&v1::PersonRef>| username(student).to_owned();
        let letters = review::students(self).into_iter().filter_map(|(username, student)| {
            let (kind, it) = student.letter()?;
            let grade = match kind {
                LetterKind::Current => "current letter",
                LetterKind::Final => "final letter",
                LetterKind::Unknown => "current or final letter",
            };
            let change = format!("{} becomes {}", letter_text(&it.before), letter_text(&it.after));
            Some([username.to_owned(), grade.into(), change])
        });
        let scores = self.scores.iter().map(|it| [name(it.student.as_ref()), it.assignment_slug.clone(), describe(it)]);
        let totals =
            self.current_changes().map(|it| [name(it.student.as_ref()), "current grade".into(), describe_total(it)]);
        let hidden = self
            .warnings
            .iter()
            .map(|it| [wording::username(it), it.assignment_slug.clone(), wording::describe_change(it)]);
        letters.chain(scores).chain(hidden).chain(totals).collect()
    }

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
        let total = |it: &v1::TotalChange| {
            json!({
                "student": json::person(it.student.as_ref()), "grade": if it.is_final { "final" } else { "current" },
                "before": it.before.map(format::percent_number), "after": it.after.map(format::percent_number),
                "before_is_score": it.before_is_calculated, "after_is_score": it.after_is_calculated,
            })
        };
        json!({
            "up": self.up, "down": self.down, "letters": self.letters, "posted_down": self.posted_down,
            "frozen": self.frozen, "typed_scores": self.typed_scores,
            "scores": self.scores.iter().map(score).collect::<Vec<_>>(),
            "letter_changes": self.letter_changes.iter().map(letter).collect::<Vec<_>>(),
            "total_changes": self.total_changes.iter().map(total).collect::<Vec<_>>(),
        })
    }
}

pub(super) fn username(student: Option<&v1::PersonRef>) -> &str {
    student.map_or("", |student| &student.username)
}

pub(super) fn letter_text(letter: &str) -> String {
    if letter.is_empty() { "none".into() } else { text::clean(letter) }
}

pub(super) fn total_text(hundredths: Option<i64>, is_calculated: bool) -> String {
    match hundredths {
        None => "no grade".to_owned(),
        Some(value) if is_calculated => format::percent_number(value),
        Some(_) => format::percent(hundredths),
    }
}

fn describe_total(change: &v1::TotalChange) -> String {
    let before = total_text(change.before, change.before_is_calculated);
    let after = total_text(change.after, change.after_is_calculated);
    format!("{before} becomes {after}")
}

pub(super) fn describe(change: &v1::ScoreChange) -> String {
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

/// Asks the server how `requests`, applied in order, would change grades. They must all be for the same course.
pub async fn preview(requests: &[Request], lower: bool, session: &Session) -> Result<Impact> {
    let mut impact = Impact::default();
    let Some(first) = requests.first() else { return Ok(impact) };
    if requests.len() == 1 && !writes::may_change_rules(first, session).await {
        return Ok(impact);
    }
    let changes = requests.iter().map(|write| v1::RuleChange { request: Some(writes::with_lower(write, lower)) });
    let mut request = v1::PreviewRuleChangesRequest {
        course: writes::course(first).to_owned(),
        changes: changes.collect(),
        page_token: String::new(),
    };
    loop {
        let mut page = session.call(request.clone()).await?;
        request.page_token = std::mem::take(&mut page.next_page_token);
        impact.add(page);
        if request.page_token.is_empty() {
            break;
        }
    }

    if !impact.letter_changes.is_empty() {
        let book = records::gradebook(&request.course, session).await.if_available()?.unwrap_or_default();
        let totals = book.rows.into_iter().filter_map(|row| Some((row.student?.username, row.total?)));
        impact.totals_before = totals.collect();
    }
    Ok(impact)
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

    fn ada() -> v1::PersonRef {
        v1::PersonRef { username: "ada".into(), ..Default::default() }
    }

    fn total(after: Option<i64>, is_final: bool) -> v1::TotalChange {
        v1::TotalChange { student: Some(ada()), before: Some(8750), after, is_final, ..Default::default() }
    }

    #[test]
    fn course_without_letters_shows_current_grades() {
        let mut impact = Impact::default();
        impact.add(v1::PreviewRuleChangesResponse { total_changes: vec![total(None, false)], ..Default::default() });
        assert_eq!(impact.rows(), [["ada", "current grade", "87.5% becomes no grade"]]);
        assert_eq!(impact.summary(), "the scores stay, but 1 student loses their current grade");

        let json = &impact.to_json()["total_changes"][0];
        assert_eq!(
            [&json["grade"], &json["before"], &json["after"]],
            [&json!("current"), &json!("87.5"), &Value::Null]
        );

        impact.total_changes = vec![v1::TotalChange { after_is_calculated: true, ..total(Some(350), false) }];
        assert_eq!(impact.rows()[0][2], "87.5% becomes 3.5");
        assert_eq!(impact.summary(), "the scores stay, but 1 current grade changes");
    }

    #[test]
    fn more_or_less_work_ahead_is_no_change_of_grades() {
        let deletion = [Request::DeleteAssignment(v1::DeleteAssignmentRequest::default())];
        let policy = [Request::UpdateGradingPolicy(v1::UpdateGradingPolicyRequest::default())];
        let mut impact = Impact { total_changes: vec![total(Some(9500), true)], ..Impact::default() };
        assert!(impact.is_empty() && impact.rows().is_empty());

        impact.letters = 1;
        impact.letter_changes = vec![v1::LetterChange { student: Some(ada()), before: "B".into(), after: "A".into() }];
        assert!(!impact.is_caused_by(&deletion) && impact.is_caused_by(&policy));

        // Without a change of the final grade, the letter is that of the current grade.
        impact.total_changes.clear();
        assert!(impact.is_caused_by(&deletion));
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
