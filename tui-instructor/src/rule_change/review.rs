//! Groups the effects of a rule change by student, and tells current from final grades.
//!
//! The server reports one letter for each student: the current one if that changes, and otherwise the final one. It
//! doesn't say which, so the letter is compared with the student's grades before the change.

use std::collections::BTreeMap;

use lectern_proto::v1;

use super::impact::{Impact, describe, letter_text, total_text, username};
use super::scores::wording;

/// The course grade that a changed letter belongs to.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LetterKind {
    Current,
    Final,
    Unknown,
}

/// What changes for one student.
#[derive(Default)]
pub struct Student<'a> {
    before: Option<&'a v1::CourseTotal>,
    letter: Option<&'a v1::LetterChange>,
    total: Option<&'a v1::TotalChange>,
    scores: Vec<&'a v1::ScoreChange>,
}

impl Student<'_> {
    /// Returns the letter that changes, if one does.
    pub fn letter(&self) -> Option<(LetterKind, &v1::LetterChange)> {
        let change = self.letter?;
        let fits_current = self.before.is_some_and(|it| it.current_level == change.before);
        let fits_final = self.before.is_some_and(|it| it.final_level == change.before);

        let kind = match (fits_current, fits_final) {
            (true, false) => LetterKind::Current,
            (false, true) => LetterKind::Final,
            _ if self.total.is_some_and(|it| it.is_final) => LetterKind::Final,
            // Once everything is graded, the two grades move together.
            (true, true) if self.before.is_some_and(|it| it.current == it.r#final) => LetterKind::Current,
            _ => LetterKind::Unknown,
        };
        Some((kind, change))
    }

    /// Describes how the current or the final grade changes, as in `88% to 91%, B to A`.
    fn change_of(&self, kind: LetterKind) -> Option<String> {
        let mut parts = Vec::new();
        if let Some(total) = self.total.filter(|it| it.is_final == (kind == LetterKind::Final)) {
            let before = total_text(total.before, total.before_is_calculated);
            parts.push(format!("{before} to {}", total_text(total.after, total.after_is_calculated)));
        }
        parts.extend(self.letter_change(kind));
        (!parts.is_empty()).then(|| parts.join(", "))
    }

    fn letter_change(&self, wanted: LetterKind) -> Option<String> {
        let (_, change) = self.letter().filter(|(kind, _)| *kind == wanted)?;
        Some(format!("{} to {}", letter_text(&change.before), letter_text(&change.after)))
    }
}

/// Returns the students whose scores, letter or current grade change, by username.
pub fn students(impact: &Impact) -> BTreeMap<&str, Student<'_>> {
    let mut all = BTreeMap::<&str, Student<'_>>::new();
    for change in &impact.letter_changes {
        all.entry(username(change.student.as_ref())).or_default().letter = Some(change);
    }
    for change in &impact.scores {
        all.entry(username(change.student.as_ref())).or_default().scores.push(change);
    }
    for change in &impact.total_changes {
        let name = username(change.student.as_ref());
        if !change.is_final || all.contains_key(name) {
            all.entry(name).or_default().total = Some(change);
        }
    }

    for (name, student) in &mut all {
        student.before = impact.totals_before.get(*name);
    }
    all
}

/// A row of the review. A student's further scores continue below their row, so that none is cut off.
#[derive(Debug, Default, PartialEq, Eq)]
pub struct Row {
    pub username: String,
    pub is_continuation: bool,
    pub current_grade: String,
    pub final_grade: String,
    pub detail: String,
}

/// Returns the rows of the review. Students whose letter changes come first.
pub fn rows(impact: &Impact) -> Vec<Row> {
    let mut students: Vec<_> = students(impact).into_iter().collect();
    students.sort_by_key(|(_, student)| student.letter.is_none());

    let mut rows = Vec::new();
    for (name, student) in students {
        let letter = student.letter_change(LetterKind::Unknown).map(|change| format!("{change}, current or final"));
        let scores = student.scores.iter().map(|it| format!("{}: {}", it.assignment_slug, describe(it)));
        let mut details = letter.into_iter().chain(scores);
        let unchanged = student.before.map(|it| total_text(it.current, it.is_score));

        rows.push(Row {
            username: name.into(),
            is_continuation: false,
            current_grade: student.change_of(LetterKind::Current).or(unchanged).unwrap_or_default(),
            final_grade: student.change_of(LetterKind::Final).unwrap_or_default(),
            detail: details.next().unwrap_or_default(),
        });
        rows.extend(details.map(|detail| Row {
            username: name.into(),
            is_continuation: true,
            detail,
            ..Row::default()
        }));
    }

    rows.extend(impact.warnings.iter().map(|warning| Row {
        username: wording::username(warning),
        detail: format!("{}: {}", warning.assignment_slug, wording::describe_change(warning)),
        ..Row::default()
    }));
    rows
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Ada's current grade rises by one point, and one of her letters changes.
    fn impact(current: (i64, &str), last: (i64, &str), [before, after]: [&str; 2]) -> Impact {
        let student = Some(v1::PersonRef { username: "ada".into(), ..Default::default() });
        let total = v1::CourseTotal {
            current: Some(current.0),
            current_level: current.1.into(),
            r#final: Some(last.0),
            final_level: last.1.into(),
            ..Default::default()
        };
        let letter = v1::LetterChange { student: student.clone(), before: before.into(), after: after.into() };
        let rise =
            v1::TotalChange { student, before: total.current, after: Some(current.0 + 100), ..Default::default() };
        Impact {
            letter_changes: vec![letter],
            total_changes: vec![rise],
            totals_before: [("ada".into(), total)].into(),
            ..Impact::default()
        }
    }

    #[test]
    fn letter_is_shown_under_its_own_grade() {
        for (impact, expected) in [
            (impact((9700, "A"), (5900, "F"), ["F", "D"]), ["97% to 98%", "F to D", ""]),
            (impact((8900, "B"), (5000, "F"), ["B", "A"]), ["89% to 90%, B to A", "", ""]),
            (impact((8900, "B"), (8900, "B"), ["B", "A"]), ["89% to 90%, B to A", "", ""]),
            (impact((8700, "B"), (8000, "B"), ["B", "C"]), ["87% to 88%", "", "B to C, current or final"]),
        ] {
            let cells: Vec<_> =
                rows(&impact).into_iter().map(|it| [it.current_grade, it.final_grade, it.detail]).collect();
            assert_eq!(cells, [expected]);
        }
    }

    #[test]
    fn subcommands_name_the_final_letter() {
        assert_eq!(impact((9700, "A"), (5900, "F"), ["F", "D"]).rows()[0], ["ada", "final letter", "F becomes D"]);
    }
}
