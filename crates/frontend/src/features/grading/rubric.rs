//! Formats rubrics and rubric scores as text, Markdown and JSON.

use lectern_proto::v1::{self, Criterion, CriterionMark, Scoring};
use serde_json::json;

use crate::features::json;
use crate::session::args::AssignmentRef;
use crate::session::{Result, Session};
use crate::text;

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

/// Formats a rubric's criteria and levels as plain text.
pub fn describe(rubric: &v1::Rubric) -> String {
    if rubric.criteria.is_empty() {
        return format!("{}/{} has no rubric.", rubric.course_slug, rubric.assignment_slug);
    }
    let mut lines = Vec::new();
    for criterion in &rubric.criteria {
        lines.push(format!("{} ({})", text::clean(&criterion.title), describe_points(criterion)));
        if !criterion.description.is_empty() {
            lines.extend(text::clean_body(&criterion.description).lines().map(|line| format!("    {line}")));
        }
        for level in &criterion.levels {
            let separator = if level.description.is_empty() { "" } else { ": " };
            let description = text::clean(&level.description);
            let title = text::clean(&level.title);
            lines.push(format!("  {:>5}  {title}{separator}{description}", level_points(criterion, level)));
        }
    }
    lines.join("\n")
}

/// Describes a criterion's points, such as `5 points`, and says whether its levels add or deduct points.
pub fn describe_points(criterion: &Criterion) -> String {
    let how = match criterion.scoring() {
        Scoring::Add => ", what applies is added",
        Scoring::Deduct => ", what applies is deducted",
        Scoring::One | Scoring::Unspecified => "",
    };
    let extra = if criterion.extra { ", extra credit" } else { "" };
    format!("{}{how}{extra}", text::with_points(criterion.points))
}

/// Formats a level's points, such as `3`, `+1` or `-2`. The sign is shown if the criterion's levels add or deduct
/// points.
pub fn level_points(criterion: &Criterion, level: &v1::RatingLevel) -> String {
    let sign = match criterion.scoring() {
        Scoring::Add => "+",
        Scoring::Deduct if level.points > 0 => "-",
        _ => "",
    };
    format!("{sign}{}", text::points(level.points))
}

/// Formats a rubric score with the titles of the selected levels, such as `4 of 5: For most inputs`.
pub fn describe_mark(mark: &CriterionMark) -> String {
    let titles: Vec<String> = mark.level_titles.iter().map(|title| text::clean(title)).collect();
    let levels = if titles.is_empty() { String::new() } else { format!(": {}", titles.join("; ")) };
    format!("{} of {}{levels}", text::points(mark.points), text::points(mark.points_possible))
}

/// Formats a score adjustment with an explicit `+` or `-` sign.
pub fn format_adjustment(adjustment: i64) -> String {
    format!("{}{}", if adjustment < 0 { "-" } else { "+" }, text::points(adjustment.abs()))
}

/// Formats rubric scores with one line per criterion, followed by that criterion's comment. If `adjustment` isn't zero,
/// it is listed last.
pub fn describe_marks(marks: &[CriterionMark], adjustment: i64) -> Vec<String> {
    let mut lines = Vec::new();
    for mark in marks.iter().filter(|mark| !mark.cleared) {
        lines.push(format!("{}: {}", text::clean(&mark.title), describe_mark(mark)));
        lines.extend(text::clean_body(&mark.comment).lines().map(|line| format!("    {line}")));
    }
    if adjustment != 0 {
        lines.push(format!("Adjustment: {}", format_adjustment(adjustment)));
    }
    lines
}

/// Returns a grade's rubric scores and feedback for the student. Each section has a heading in Markdown, and the text
/// that the grader typed. Either may be empty.
pub fn feedback_sections(grade: &v1::Grade) -> Vec<(String, String)> {
    let mut sections = Vec::new();
    for mark in grade.marks.iter().filter(|mark| !mark.cleared) {
        let heading = format!("**{}** {}", escape_markdown(&mark.title), escape_markdown(&describe_mark(mark)));
        sections.push((heading, mark.comment.clone()));
    }

    let adjustment = grade.adjustment;
    if adjustment != 0 {
        sections.push((format!("**Adjustment** {}", escape_markdown(&format_adjustment(adjustment))), String::new()));
    }

    if !grade.feedback.trim().is_empty() {
        let rule = if sections.is_empty() { "" } else { "---" };
        sections.push((rule.to_owned(), feedback(grade)));
    }
    sections
}

/// Returns a grade's overall feedback. If that is about an earlier attempt, it says so.
pub fn feedback(grade: &v1::Grade) -> String {
    match grade.feedback_attempt {
        Some(attempt) => format!("Feedback on attempt {attempt}:\n\n{}", grade.feedback),
        None => grade.feedback.clone(),
    }
}

/// Formats each line comment with its location, such as `minutes.py, line 3 (Tom Thumb): Why?`. In a notebook the
/// location includes the cell: `walk.ipynb, cell 2, line 3`.
pub fn line_comments(submission: &v1::Submission) -> Vec<String> {
    let comment = |it: &v1::LineComment| {
        let file = submission.files.iter().find(|file| file.file_id == it.file_id);
        let file_prefix = file.map_or_default(|file| format!("{}, ", text::clean(&file.name)));
        let author = it.author.as_ref().map_or_default(|author| text::clean(&author.name));
        let cell = if it.cell > 0 { format!("cell {}, ", it.cell) } else { String::new() };
        format!("{file_prefix}{cell}line {} ({author}): {}", it.line, text::clean_body(&it.text))
    };
    submission.line_comments.iter().map(comment).collect()
}

/// Formats a rubric as Markdown, for students to read before they start.
pub fn to_markdown(rubric: &v1::Rubric) -> String {
    let mut lines = vec!["## Rubric".to_owned()];
    for criterion in &rubric.criteria {
        lines.push(format!("\n**{}** ({})\n", escape_markdown(&criterion.title), describe_points(criterion)));
        if !criterion.description.is_empty() {
            lines.push(format!("{}\n", criterion.description));
        }
        for level in &criterion.levels {
            let separator = if level.description.is_empty() { "" } else { ": " };
            let points = escape_markdown(&level_points(criterion, level));
            let title = escape_markdown(&level.title);
            let description = escape_markdown(&text::clean(&level.description));
            lines.push(format!("- {points}  {title}{separator}{description}"));
        }
    }
    lines.join("\n")
}

/// Escapes Markdown's special characters so that the text is shown literally.
fn escape_markdown(input: &str) -> String {
    let mut escaped = String::with_capacity(input.len());
    for c in input.chars() {
        if matches!(c, '\\' | '*' | '_' | '`' | '[' | ']' | '<' | '#' | '~') {
            escaped.push('\\');
        }
        escaped.push(c);
    }
    escaped
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn formats_scores_as_text_and_markdown() {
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
        let section = |heading: &str, text: &str| (heading.to_owned(), text.to_owned());
        let expected = [section("**Right** 4 of 6: Mostly", "Try 0.\nAnd -1."), section("---", "*Good.*")];
        assert_eq!(feedback_sections(&grade), expected);
        let grade = v1::Grade { marks: Vec::new(), ..grade };
        assert_eq!(feedback_sections(&grade), [section("", "*Good.*")]);
        assert_eq!(feedback(&v1::Grade { feedback_attempt: Some(1), ..grade }), "Feedback on attempt 1:\n\n*Good.*");
    }

    #[test]
    fn rubric_shows_points_for_each_level() {
        let rubric = v1::Rubric { criteria: lectern_course::questions::example_rubric(), ..v1::Rubric::default() };
        let output = describe(&rubric);
        assert!(output.contains("Style (4 points, what applies is deducted)\n     -1  Unclear names"), "{output}");
        let output = to_markdown(&rubric);
        assert!(output.contains("**Right** (6 points)\n\n- 6  Always\n- 4  Mostly"), "{output}");
    }
}
