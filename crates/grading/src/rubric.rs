//! Calculates rubric scores, in ten-thousandths of a point.

use lectern_proto::v1::{Criterion, Scoring};

/// Returns a criterion's score. `is_selected` reports whether the level with a given key is selected. Returns `None` if
/// the criterion requires exactly one selected level but no level is selected.
pub fn points(criterion: &Criterion, is_selected: impl Fn(&str) -> bool) -> Option<i64> {
    let mut selected = criterion.levels.iter().filter(|level| is_selected(&level.key)).map(|level| level.points);
    match criterion.scoring() {
        Scoring::One | Scoring::Unspecified => selected.next(),
        Scoring::Add => Some(selected.sum::<i64>().min(criterion.points)),
        Scoring::Deduct => Some((criterion.points - selected.sum::<i64>()).max(0)),
    }
}

/// Returns the points possible for a rubric, excluding extra credit criteria.
pub fn possible(criteria: &[Criterion]) -> i64 {
    criteria.iter().filter(|criterion| !criterion.extra).map(|criterion| criterion.points).sum()
}

/// Sums the scores that `points_of` returns for the criteria. Also returns whether every criterion has a score.
pub fn total(criteria: &[Criterion], points_of: impl Fn(&Criterion) -> Option<i64>) -> (i64, bool) {
    criteria.iter().map(points_of).fold((0, true), |(sum, complete), mark| match mark {
        Some(points) => (sum + points, complete),
        None => (sum, false),
    })
}

#[cfg(test)]
mod tests {
    use lectern_proto::v1::RatingLevel;
    use proptest::prelude::*;

    use super::*;

    fn criterion(scoring: Scoring, points: i64, levels: &[i64]) -> Criterion {
        let level =
            |(at, points): (usize, &i64)| RatingLevel { key: at.to_string(), points: *points, ..<_>::default() };
        Criterion {
            key: "it".into(),
            points,
            scoring: scoring.into(),
            levels: levels.iter().enumerate().map(level).collect(),
            ..Criterion::default()
        }
    }

    #[test]
    fn criterion_is_scored_in_each_scoring_mode() {
        let chosen = |scoring, chosen: &[&str]| points(&criterion(scoring, 5, &[1, 4, 3]), |key| chosen.contains(&key));
        assert_eq!([chosen(Scoring::One, &["1"]), chosen(Scoring::One, &[])], [Some(4), None]);
        assert_eq!([chosen(Scoring::Add, &["0", "2"]), chosen(Scoring::Add, &["1", "2"])], [Some(4), Some(5)]);
        assert_eq!(chosen(Scoring::Add, &[]), Some(0));
        assert_eq!([chosen(Scoring::Deduct, &["0"]), chosen(Scoring::Deduct, &["1", "2"])], [Some(4), Some(0)]);
        assert_eq!(chosen(Scoring::Deduct, &[]), Some(5));
    }

    proptest! {
        #[test]
        fn criterion_score_stays_within_bounds(
            most in 0..100_i64, levels in proptest::collection::vec(0..60_i64, 0..6), bits in 0..64_u8, kind in 1..=3,
        ) {
            let scoring = Scoring::try_from(kind).unwrap();
            let levels: Vec<i64> = levels.into_iter().map(|level| level.min(most)).collect();
            let applies = |key: &str| key.parse::<u8>().is_ok_and(|at| bits & (1 << at) != 0);
            let got = points(&criterion(scoring, most, &levels), applies);
            // Reference implementation: apply the selected levels one at a time.
            let mut slow = if scoring == Scoring::Deduct { Some(most) } else { None };
            for (_, level) in levels.iter().enumerate().filter(|(at, _)| bits & (1 << at) != 0) {
                slow = match (scoring, slow) {
                    (Scoring::One, Some(before)) => Some(before),
                    (Scoring::Deduct, Some(before)) => Some(if before > *level { before - level } else { 0 }),
                    (_, before) => Some((before.unwrap_or(0) + level).min(most)),
                };
            }
            if scoring == Scoring::Add {
                slow = Some(slow.unwrap_or(0));
            }
            prop_assert_eq!(got, slow);
            prop_assert!(got.is_none_or(|got| (0..=most).contains(&got)));
        }
    }
}
