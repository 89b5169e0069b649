//! Gives a team's first score to the members whose rows have none, as `grade import` does.

use std::collections::{BTreeMap, BTreeSet};

use lectern_proto::v1;

/// What the sheet says about the teams that nobody has scored yet.
#[derive(Default)]
pub(super) struct TeamScores<'a> {
    /// The different scores in the members' rows, by team id.
    in_sheet: BTreeMap<&'a str, BTreeSet<i64>>,
}

impl<'a> TeamScores<'a> {
    /// `sheet` holds each student who has a score in the sheet, and `all` the whole class.
    pub(super) fn new(
        sheet: impl Iterator<Item = (&'a v1::SubmissionSummary, i64)>,
        all: &[v1::SubmissionSummary],
    ) -> Self {
        let mut scores = Self::default();
        for (row, score) in sheet {
            if let Some(team) = &row.team {
                scores.in_sheet.entry(&team.team_id).or_default().insert(score);
            }
        }

        for row in all.iter().filter(|row| has_score(row)) {
            if let Some(team) = &row.team {
                scores.in_sheet.remove(team.team_id.as_str());
            }
        }
        scores
    }

    /// Returns the first score of the student's team, if the members' rows agree on one.
    pub(super) fn for_member(&self, row: &v1::SubmissionSummary) -> Option<i64> {
        let scores = self.in_sheet.get(row.team.as_ref()?.team_id.as_str())?;
        scores.first().copied().filter(|_| scores.len() == 1)
    }
}

/// The score for missing work doesn't count.
fn has_score(row: &v1::SubmissionSummary) -> bool {
    row.grade.as_ref().is_some_and(|grade| !grade.automatic || grade.attempt > 0)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn member(team: &str) -> v1::SubmissionSummary {
        let team = v1::Team { team_id: team.into(), ..Default::default() };
        v1::SubmissionSummary { team: Some(team), ..Default::default() }
    }

    fn score_for_owl(sheet: &[(&str, i64)], class: &[v1::SubmissionSummary]) -> Option<i64> {
        let rows: Vec<_> = sheet.iter().map(|(team, score)| (member(team), *score)).collect();
        let scores = TeamScores::new(rows.iter().map(|(row, score)| (row, *score)), class);
        scores.for_member(&member("owls"))
    }

    #[test]
    fn rows_that_agree_score_their_team() {
        assert_eq!(score_for_owl(&[("owls", 9), ("owls", 9), ("larks", 5)], &[]), Some(9));
        assert_eq!(score_for_owl(&[("owls", 9), ("owls", 8)], &[]), None);
        assert_eq!(score_for_owl(&[("larks", 5)], &[]), None);
    }

    #[test]
    fn row_corrects_only_its_student_once_the_team_has_a_score() {
        let with_grade = |automatic| {
            let grade = v1::Grade { automatic, ..Default::default() };
            [v1::SubmissionSummary { grade: Some(grade), ..member("owls") }]
        };
        assert_eq!(score_for_owl(&[("owls", 9)], &with_grade(false)), None);
        assert_eq!(score_for_owl(&[("owls", 9)], &with_grade(true)), Some(9));
    }
}
