//! Rubrics: criteria, levels and scores for people and scripts.

use lectern_proto::v1::{self, Criterion, CriterionMark, Scoring};
use serde_json::json;

use crate::args::AssignmentRef;
use crate::{Result, Session, json, text};

/// Fetches the rubric of an assignment.
pub async fn get(assignment: &AssignmentRef, session: &Session) -> Result<v1::Rubric> {
    let request = v1::GetRubricRequest { course: assignment.course.clone(), assignment: assignment.assignment.clone() };
    Ok(session.call(request).await?.rubric.unwrap_or_default())
}

/// Prints the rubric of an assignment.
pub async fn show(assignment: &AssignmentRef, session: &Session) -> Result<()> {
    let rubric = get(assignment, session).await?;
    session.show(json!({ "rubric": json::rubric(&rubric) }), || describe(&rubric))
}

/// Describes a rubric for people.
pub fn describe(rubric: &v1::Rubric) -> String {
    if rubric.criteria.is_empty() {
        return format!("{}/{} has no rubric.", rubric.course_slug, rubric.assignment_slug);
    }
    let mut lines = Vec::new();
    for criterion in &rubric.criteria {
        lines.push(format!("{} ({})", text::clean(&criterion.title), worth(criterion)));
        if !criterion.description.is_empty() {
            lines.extend(text::clean_body(&criterion.description).lines().map(|line| format!("    {line}")));
        }
        for level in &criterion.levels {
            let more = if level.description.is_empty() { "" } else { ": " };
            let description = text::clean(&level.description);
            lines.push(format!(
                "  {:>5}  {}{more}{description}",
                level_points(criterion, level),
                text::clean(&level.title)
            ));
        }
    }
    lines.join("\n")
}

/// Describes the points of a criterion: `5 points`, and how levels add up.
pub fn worth(criterion: &Criterion) -> String {
    let how = match criterion.scoring() {
        Scoring::Add => ", what applies is added",
        Scoring::Deduct => ", what applies is deducted",
        Scoring::One | Scoring::Unspecified => "",
    };
    let extra = if criterion.extra { ", extra credit" } else { "" };
    format!("{}{how}{extra}", text::with_points(criterion.points))
}

/// Writes the points of a level: `3`, `+1`, `-2`.
pub fn level_points(criterion: &Criterion, level: &v1::RatingLevel) -> String {
    let sign = match criterion.scoring() {
        Scoring::Add => "+",
        Scoring::Deduct if level.points > 0 => "-",
        _ => "",
    };
    format!("{sign}{}", text::points(level.points))
}

/// Describes a rubric score with the titles of its levels: `4 of 5: For most inputs`.
pub fn mark_in_words(mark: &CriterionMark) -> String {
    let titles: Vec<String> = mark.level_titles.iter().map(|title| text::clean(title)).collect();
    let more = if titles.is_empty() { String::new() } else { format!(": {}", titles.join("; ")) };
    format!("{} of {}{more}", text::points(mark.points), text::points(mark.points_possible))
}

/// Writes an adjustment with its sign.
pub fn signed(adjustment: i64) -> String {
    format!("{}{}", if adjustment < 0 { "-" } else { "+" }, text::points(adjustment.abs()))
}

/// Lists the rubric scores, a line for each criterion with its comment below.
pub fn describe_marks(marks: &[CriterionMark], adjustment: i64) -> Vec<String> {
    let mut lines = Vec::new();
    for mark in marks.iter().filter(|mark| !mark.cleared) {
        lines.push(format!("{}: {}", text::clean(&mark.title), mark_in_words(mark)));
        lines.extend(text::clean_body(&mark.comment).lines().map(|line| format!("    {line}")));
    }
    if adjustment != 0 {
        lines.push(format!("Adjustment: {}", signed(adjustment)));
    }
    lines
}

/// Writes a grade's rubric scores and feedback as Markdown, for the student.
pub fn feedback_in_markdown(grade: &v1::Grade) -> String {
    let mut parts: Vec<String> = Vec::new();
    for mark in grade.marks.iter().filter(|mark| !mark.cleared) {
        let comment = if mark.comment.trim().is_empty() { String::new() } else { format!("\n\n{}", mark.comment) };
        parts.push(format!("**{}** {}{comment}", plain(&mark.title), plain(&mark_in_words(mark))));
    }
    if grade.adjustment != 0 {
        parts.push(format!("**Adjustment** {}", plain(&signed(grade.adjustment))));
    }
    if !parts.is_empty() && !grade.feedback.trim().is_empty() {
        parts.push("---".into());
    }
    parts.push(grade.feedback.clone());
    parts.join("\n\n").trim_end().into()
}

/// Comments on lines, each with its place: `minutes.py, line 3 (Tom Thumb): Why?`, or in a notebook `walk.ipynb, cell 2, line 3`.
pub fn line_comments(submission: &v1::Submission) -> Vec<String> {
    let comment = |it: &v1::LineComment| {
        let file = submission.files.iter().find(|file| file.file_id == it.file_id);
        let place = file.map(|file| format!("{}, ", text::clean(&file.name))).unwrap_or_default();
        let author = it.author.as_ref().map(|author| text::clean(&author.name)).unwrap_or_default();
        let cell = if it.cell > 0 { format!("cell {}, ", it.cell) } else { String::new() };
        format!("{place}{cell}line {} ({author}): {}", it.line, text::clean_body(&it.text))
    };
    submission.line_comments.iter().map(comment).collect()
}

/// Writes the comments on lines of the graded work as Markdown.
pub fn line_comments_in_markdown(submission: &v1::Submission) -> String {
    let comments = line_comments(submission).into_iter().map(|comment| format!("- {}", plain(&comment)));
    comments.collect::<Vec<_>>().join("\n")
}

/// Writes a rubric as Markdown, for students to read before they start.
pub fn in_markdown(rubric: &v1::Rubric) -> String {
    let mut lines = vec!["## How it is judged".to_owned()];
    for criterion in &rubric.criteria {
        lines.push(format!("\n**{}** ({})\n", plain(&criterion.title), worth(criterion)));
        if !criterion.description.is_empty() {
            lines.push(format!("{}\n", criterion.description));
        }
        for level in &criterion.levels {
            let more = if level.description.is_empty() { "" } else { ": " };
            let (title, description) = (plain(&level.title), plain(&text::clean(&level.description)));
            lines.push(format!("- {}  {title}{more}{description}", plain(&level_points(criterion, level))));
        }
    }
    lines.join("\n")
}

/// Escapes a text, so that nothing in it is markup.
fn plain(words: &str) -> String {
    let mut plain = String::with_capacity(words.len());
    for letter in words.chars() {
        if matches!(letter, '\\' | '*' | '_' | '`' | '[' | ']' | '<' | '#' | '~') {
            plain.push('\\');
        }
        plain.push(letter);
    }
    plain
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn marks_read_as_the_rubrics_words() {
        let mark = CriterionMark {
            title: "Right".into(),
            level_titles: vec!["Mostly".into()],
            points: 40_000,
            points_possible: 60_000,
            comment: "Try 0.\nAnd -1.".into(),
            ..CriterionMark::default()
        };
        let cleared = CriterionMark { cleared: true, ..mark.clone() };
        let lines = describe_marks(&[mark.clone(), cleared], -10_000);
        assert_eq!(lines, ["Right: 4 of 6: Mostly", "    Try 0.", "    And -1.", "Adjustment: -1"]);
        let grade = v1::Grade { marks: vec![mark], feedback: "*Good.*".into(), ..v1::Grade::default() };
        let words = feedback_in_markdown(&grade);
        assert_eq!(words, "**Right** 4 of 6: Mostly\n\nTry 0.\nAnd -1.\n\n---\n\n*Good.*");
        assert_eq!(feedback_in_markdown(&v1::Grade { feedback: "Good.".into(), ..v1::Grade::default() }), "Good.");
    }

    #[test]
    fn a_rubric_says_what_each_level_gives_or_costs() {
        let rubric = v1::Rubric { criteria: lectern_items::example_rubric(), ..v1::Rubric::default() };
        let words = describe(&rubric);
        assert!(words.contains("Style (4 points, what applies is deducted)\n     -1  Unclear names"), "{words}");
        let words = in_markdown(&rubric);
        assert!(words.contains("**Right** (6 points)\n\n- 6  Always\n- 4  Mostly"), "{words}");
    }
}
