//! Chooses which scores a group's drop rules remove.
//!
//! Dropping the `n` lowest scores means removing the `n` scores whose removal maximises Σ score / Σ possible. The
//! removed scores aren't always the lowest percentages. For example, among 1/2, 59/100 and 9/10, the lowest percentage
//! is 1/2, but dropping 59/100 gives the best result (10/12). Dropping the `n` highest scores minimises the ratio
//! instead.
//!
//! The optimal set is found with Dinkelbach's method (see Kane and Kane, *Dropping Lowest Grades*). Let `q = S / P` be
//! the current ratio, where `S` is Σ score and `P` is Σ possible. Keep the required number of scores, choosing those
//! with the largest `score − q · possible`. The ratio of the kept scores is at least `q`. If that ratio equals `q`, the
//! set is optimal. Otherwise, repeat with the new ratio. The search terminates because the ratio rises with each step
//! and there are finitely many sets. To avoid fractions, the code ranks scores by `score · P − possible · S`.
//!
//! Ties are broken in favour of keeping earlier scores.

/// A score that counts towards a group's total, before any are dropped.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Counted {
    /// The points earned.
    pub score: i64,
    /// The points possible.
    pub possible: i64,
    /// Whether the score is exempt from dropping.
    pub never_drop: bool,
}

/// Returns the indexes of the scores that a rule may drop. Extra credit is never dropped.
pub(crate) fn droppable(works: &[Counted]) -> Vec<usize> {
    (0..works.len()).filter(|at| works[*at].possible > 0 && !works[*at].never_drop).collect()
}

/// Returns the indexes of the scores to drop, in ascending order. Always keeps at least one score that isn't extra
/// credit.
pub fn dropped(works: &[Counted], lowest: usize, highest: usize) -> Vec<usize> {
    let candidates = droppable(works);
    let has_protected_score = works.iter().any(|work| work.possible > 0 && work.never_drop);
    let min_kept = usize::from(!has_protected_score);
    let kept = keep(works, candidates.clone(), lowest, min_kept, Goal::Maximise);
    let kept = keep(works, kept, highest, min_kept, Goal::Minimise);
    candidates.into_iter().filter(|at| kept.binary_search(at).is_err()).collect()
}

/// Like [`dropped`], but chooses the lowest scores for the best result after the highest are dropped too. Choosing the
/// two sets one after the other can turn a higher score into a lower result, if the points possible differ.
///
/// This is strategy iteration (Hoffman and Karp): rank the scores at the current ratio, drop the lowest, and let the
/// highest be chosen again, until the ratio stops rising.
pub fn dropped_jointly(works: &[Counted], lowest: usize, highest: usize) -> Vec<usize> {
    let mut best = dropped(works, lowest, highest);
    if lowest == 0 || best.len() <= lowest {
        return best;
    }

    let candidates = droppable(works);
    loop {
        let (score, possible) = remaining(works, &best);
        let mut ranked = candidates.clone();
        ranked.sort_by_key(|at| i128::from(works[*at].score) * possible - i128::from(works[*at].possible) * score);
        let kept = keep(works, ranked.split_off(lowest), best.len() - lowest, 0, Goal::Minimise);
        let next: Vec<usize> = candidates.iter().copied().filter(|at| kept.binary_search(at).is_err()).collect();
        let (next_score, next_possible) = remaining(works, &next);
        if next_score * possible <= score * next_possible {
            return best;
        }
        best = next;
    }
}

/// Whether to maximise or minimise the ratio of the kept scores.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Goal {
    Maximise,
    Minimise,
}

/// Removes scores from `candidates`. `drop` is the number to remove, but at least `min_kept` scores are kept. Returns
/// the kept indexes in ascending order.
fn keep(works: &[Counted], candidates: Vec<usize>, drop: usize, min_kept: usize, goal: Goal) -> Vec<usize> {
    let count = candidates.len().saturating_sub(drop).max(min_kept);
    if count >= candidates.len() {
        return candidates;
    }
    // Never-drop scores and extra credit count regardless of which candidates are kept.
    let base = sums(works.iter().filter(|work| work.possible == 0 || work.never_drop));
    let ratio = |chosen: &[usize]| {
        let chosen = sums(chosen.iter().map(|at| &works[*at]));
        (base.0 + chosen.0, base.1 + chosen.1)
    };
    let mut chosen = candidates[..count].to_vec();
    loop {
        let (score, possible) = ratio(&chosen);
        let gain = |at: &usize| {
            let gain = i128::from(works[*at].score) * possible - i128::from(works[*at].possible) * score;
            if goal == Goal::Maximise { gain } else { -gain }
        };
        let mut best = candidates.clone();
        best.sort_by_key(|at| (std::cmp::Reverse(gain(at)), *at));
        best.truncate(count);
        best.sort_unstable();
        let (best_score, best_possible) = ratio(&best);
        if best_score * possible == score * best_possible {
            return best;
        }
        chosen = best;
    }
}

/// Returns the total score and points possible that remain after dropping. `dropped` must be in ascending order.
fn remaining(works: &[Counted], dropped: &[usize]) -> (i128, i128) {
    sums((0..works.len()).filter(|at| dropped.binary_search(at).is_err()).map(|at| &works[at]))
}

fn sums<'a>(works: impl Iterator<Item = &'a Counted>) -> (i128, i128) {
    works.fold((0, 0), |(score, possible), work| (score + i128::from(work.score), possible + i128::from(work.possible)))
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    fn work(score: i64, possible: i64) -> Counted {
        Counted { score, possible, never_drop: false }
    }

    #[test]
    fn dropping_lowest_scores_maximises_remaining_ratio() {
        // Dropping the small quiz (2/10) leaves 80 %, while dropping the large paper (80/100) leaves 20 %.
        assert_eq!(dropped(&[work(2, 10), work(80, 100)], 1, 0), [0]);
        // 1/2 is a lower percentage than 59/100, but dropping 59/100 gives a better total.
        assert_eq!(dropped(&[work(1, 2), work(59, 100), work(9, 10)], 1, 0), [1]);
    }

    #[test]
    fn never_drops_a_protected_score_or_the_last_score() {
        let never = Counted { never_drop: true, ..work(0, 10) };
        assert_eq!(dropped(&[never, work(5, 10), work(9, 10)], 1, 0), [1]);
        assert_eq!(dropped(&[never, work(5, 10)], 5, 5), [1], "the protected score is kept");
        assert_eq!(dropped(&[work(5, 10), work(9, 10)], 7, 7), [0]);
        assert_eq!(dropped(&[work(5, 10)], 1, 1), Vec::<usize>::new());
        assert_eq!(dropped(&[], 1, 1), Vec::<usize>::new());
    }

    #[test]
    fn keeps_extra_credit_and_earlier_tied_scores() {
        assert_eq!(dropped(&[work(3, 0), work(5, 10), work(9, 10)], 1, 0), [1]);
        assert_eq!(dropped(&[work(5, 10), work(5, 10), work(5, 10)], 1, 0), [2]);
        assert_eq!(dropped(&[work(5, 10), work(50, 100)], 1, 0), [1]);
        assert_eq!(dropped(&[work(1, 10), work(5, 10), work(9, 10)], 1, 1), [0, 2]);
    }

    /// Returns all combinations of `count` indexes from `from`.
    fn combinations(from: &[usize], count: usize) -> Vec<Vec<usize>> {
        match (from, count) {
            (_, 0) => vec![Vec::new()],
            ([], _) => Vec::new(),
            ([first, rest @ ..], _) => {
                let with = combinations(rest, count - 1).into_iter().map(|set| [vec![*first], set].concat());
                with.chain(combinations(rest, count)).collect()
            }
        }
    }

    /// Finds the best set to keep by trying every combination. On ties, prefers keeping earlier scores.
    fn brute_force_keep(
        works: &[Counted],
        candidates: &[usize],
        drop: usize,
        min_kept: usize,
        maximise: bool,
    ) -> Vec<usize> {
        let count = candidates.len().saturating_sub(drop).max(min_kept).min(candidates.len());
        let always: Vec<&Counted> = works.iter().filter(|work| work.possible == 0 || work.never_drop).collect();
        let ratio = |set: &Vec<usize>| sums(always.iter().copied().chain(set.iter().map(|at| &works[*at])));
        let mut best: Option<Vec<usize>> = None;
        for set in combinations(candidates, count) {
            let better = best.as_ref().is_none_or(|best| {
                let ((s, p), (bs, bp)) = (ratio(&set), ratio(best));
                if maximise { s * bp > bs * p } else { s * bp < bs * p }
            });
            if better {
                best = Some(set);
            }
        }
        best.unwrap_or_default()
    }

    fn brute_force_dropped(works: &[Counted], lowest: usize, highest: usize) -> Vec<usize> {
        let candidates: Vec<usize> =
            (0..works.len()).filter(|at| works[*at].possible > 0 && !works[*at].never_drop).collect();
        let min_kept = usize::from(!works.iter().any(|work| work.possible > 0 && work.never_drop));
        let kept = brute_force_keep(works, &candidates, lowest, min_kept, true);
        let kept = brute_force_keep(works, &kept, highest, min_kept, false);
        candidates.into_iter().filter(|at| !kept.contains(at)).collect()
    }

    fn any_work(points: i64) -> impl Strategy<Value = Counted> {
        (0..=points, 0..=points, prop::bool::weighted(0.15)).prop_map(|(score, possible, never_drop)| Counted {
            score,
            possible,
            never_drop,
        })
    }

    proptest! {
        #![proptest_config(ProptestConfig { cases: 2_000, ..ProptestConfig::default() })]

        #[test]
        fn higher_score_never_lowers_what_remains(
            mut works in prop::collection::vec(any_work(30), 3..7),
            more in 1_i64..5,
            lowest in 1_usize..3,
        ) {
            let (score, possible) = remaining(&works, &dropped_jointly(&works, lowest, 1));
            works[0].score += more;
            let (new_score, new_possible) = remaining(&works, &dropped_jointly(&works, lowest, 1));
            prop_assert!(new_score * possible >= score * new_possible);
        }

        // Small values exercise ties, and large values exercise the biggest products.
        #[test]
        fn dropped_scores_agree_with_brute_force_search(
            works in prop::strategy::Union::new([
                prop::collection::vec(any_work(4), 0..9),
                prop::collection::vec(any_work(100), 0..9),
                prop::collection::vec(any_work(10_000_000_000), 0..9),
            ]),
            lowest in 0_usize..5,
            highest in 0_usize..4,
        ) {
            let (fast, slow) = (dropped(&works, lowest, 0), brute_force_dropped(&works, lowest, 0));
            prop_assert_eq!(fast.len(), slow.len());
            let ((s, p), (best_s, best_p)) = (remaining(&works, &fast), remaining(&works, &slow));
            prop_assert_eq!(s * best_p, best_s * p, "dropping the lowest leaves the most");
            prop_assert_eq!(&fast, &slow, "of equal choices the earlier works are kept");
            prop_assert_eq!(dropped(&works, lowest, highest), brute_force_dropped(&works, lowest, highest));
        }
    }
}
