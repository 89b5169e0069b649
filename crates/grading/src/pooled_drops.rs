//! Chooses the drops of a course without weights, whose total is Σ score / Σ possible over all groups.
//!
//! What is best for a group's own percentage need not be best for that total, because the choice also decides how many
//! points the group is worth. So all groups rank their scores at the ratio of the whole course. Otherwise, the method
//! is that of [`drops::dropped_jointly`].

use std::cmp::Reverse;

use crate::drops::{self, Counted};

/// A group whose points are added to the course's.
#[derive(Debug)]
pub(crate) struct Pool {
    pub works: Vec<Counted>,
    pub lowest: usize,
    pub highest: usize,
    /// Whether the group adds its scores, but not its points possible.
    pub is_bonus: bool,
}

/// The indexes of the dropped scores of each group.
type Dropped = Vec<Vec<usize>>;

#[derive(Clone, Copy, Default)]
struct Sum {
    score: i128,
    possible: i128,
}

impl Sum {
    fn exceeds(self, other: Self) -> bool {
        self.score * other.possible > other.score * self.possible
    }
}

/// Returns the scores to drop from each group, in ascending order. The lowest are those that leave the best total, and
/// the highest are those that leave the worst. If the groups' own choices give the same total, returns those.
///
/// `extra_credit` is added to the scores.
pub(crate) fn dropped(pools: &[Pool], extra_credit: i64) -> Dropped {
    let own = pools.iter().map(|pool| drops::dropped_jointly(&pool.works, pool.lowest, pool.highest)).collect();
    let search = Search { pools, extra_credit, own };
    let own_sum = search.sum(&search.own);
    if own_sum.possible == 0 || search.own.iter().all(Vec::is_empty) {
        return search.own;
    }

    let mut best = search.choose_at(own_sum);
    loop {
        let next = search.choose_at(search.sum(&best));
        if !search.sum(&next).exceeds(search.sum(&best)) {
            break;
        }
        best = next;
    }

    let best_sum = search.sum(&best);
    if best_sum.exceeds(own_sum) || own_sum.exceeds(best_sum) { best } else { search.own }
}

struct Search<'a> {
    pools: &'a [Pool],
    extra_credit: i64,
    /// What each group would drop on its own. Only which scores are dropped can change, not how many.
    own: Dropped,
}

impl Search<'_> {
    /// Drops the scores that rank lowest at `ratio`, and then the highest of the rest.
    fn choose_at(&self, ratio: Sum) -> Dropped {
        let lowest: Dropped =
            self.pools.iter().zip(&self.own).map(|(pool, own)| pool.lowest_at(ratio, own.len())).collect();

        let mut worst = self.add_highest(&lowest, ratio);
        loop {
            let next = self.add_highest(&lowest, self.sum(&worst));
            if !self.sum(&worst).exceeds(self.sum(&next)) {
                return worst;
            }
            worst = next;
        }
    }

    /// Completes each group's drops with the scores that rank highest at `ratio`.
    fn add_highest(&self, lowest: &Dropped, ratio: Sum) -> Dropped {
        let mut dropped = lowest.clone();
        for (index, pool) in self.pools.iter().enumerate() {
            let mut rest = drops::droppable(&pool.works);
            rest.retain(|at| !lowest[index].contains(at));
            rest.sort_by_key(|at| Reverse((pool.gain(*at, ratio), *at)));
            rest.truncate(self.own[index].len() - lowest[index].len());

            dropped[index].extend(rest);
            dropped[index].sort_unstable();
        }
        dropped
    }

    fn sum(&self, dropped: &Dropped) -> Sum {
        let mut sum = Sum { score: self.extra_credit.into(), possible: 0 };
        for (pool, dropped) in self.pools.iter().zip(dropped) {
            for at in (0..pool.works.len()).filter(|at| !dropped.contains(at)) {
                sum.score += pool.share(at).score;
                sum.possible += pool.share(at).possible;
            }
        }
        sum
    }
}

impl Pool {
    /// Returns the lowest scores to drop at `ratio`, but no more than `most`. Of equal scores, the later ones go first.
    fn lowest_at(&self, ratio: Sum, most: usize) -> Vec<usize> {
        let mut ranked = drops::droppable(&self.works);
        ranked.sort_by_key(|at| (self.gain(*at, ratio), Reverse(*at)));
        ranked.truncate(self.lowest.min(most));
        ranked
    }

    /// Returns what a score adds to the course's sums.
    fn share(&self, at: usize) -> Sum {
        let Counted { score, possible, .. } = self.works[at];
        Sum { score: score.into(), possible: if self.is_bonus { 0 } else { possible.into() } }
    }

    /// Returns a number that is positive if keeping the score raises `ratio`.
    fn gain(&self, at: usize, ratio: Sum) -> i128 {
        let share = self.share(at);
        share.score * ratio.possible - share.possible * ratio.score
    }
}

#[cfg(test)]
mod tests {
    use num_rational::Ratio;
    use proptest::prelude::*;

    use super::*;

    /// Returns every way to drop `count` more scores from a group.
    fn choices(pool: &Pool, dropped: &[usize], count: usize) -> Vec<Vec<usize>> {
        let mut rest = drops::droppable(&pool.works);
        rest.retain(|at| !dropped.contains(at));

        let masks = (0_u32..1 << rest.len()).filter(|mask| mask.count_ones() as usize == count);
        let subset = |mask: u32| (0..rest.len()).filter(move |bit| mask >> bit & 1 == 1).map(|bit| rest[bit]);
        masks.map(|mask| dropped.iter().copied().chain(subset(mask)).collect()).collect()
    }

    /// Returns every way to drop `counts` more scores from the groups.
    fn all_choices(pools: &[Pool], dropped: &Dropped, counts: &[usize]) -> Vec<Dropped> {
        let mut all = vec![Dropped::new()];
        for (index, pool) in pools.iter().enumerate() {
            let mut longer = Vec::new();
            for choice in choices(pool, &dropped[index], counts[index]) {
                longer.extend(all.iter().map(|earlier| [earlier.clone(), vec![choice.clone()]].concat()));
            }
            all = longer;
        }
        all
    }

    fn total(pools: &[Pool], dropped: &Dropped) -> Option<Ratio<i64>> {
        let mut score = 0;
        let mut possible = 0;
        for (pool, dropped) in pools.iter().zip(dropped) {
            for (_, work) in pool.works.iter().enumerate().filter(|(at, _)| !dropped.contains(at)) {
                score += work.score;
                possible += if pool.is_bonus { 0 } else { work.possible };
            }
        }
        (possible > 0).then(|| Ratio::new(score, possible))
    }

    fn brute_force_total(pools: &[Pool]) -> Option<Ratio<i64>> {
        let mut lowest = Vec::new();
        let mut highest = Vec::new();
        for pool in pools {
            let keeps_one = pool.works.iter().any(|work| work.possible > 0 && work.never_drop);
            let most = drops::droppable(&pool.works).len().saturating_sub(usize::from(!keeps_one));
            lowest.push(pool.lowest.min(most));
            highest.push(pool.highest.min(most.saturating_sub(pool.lowest)));
        }

        let worst = |dropped: &Dropped| all_choices(pools, dropped, &highest).iter().map(|it| total(pools, it)).min();
        all_choices(pools, &vec![Vec::new(); pools.len()], &lowest).iter().filter_map(worst).max().flatten()
    }

    fn any_pool() -> impl Strategy<Value = Pool> {
        let work = (0_i64..30, 0_i64..30, prop::bool::weighted(0.15));
        let work = work.prop_map(|(score, possible, never_drop)| Counted { score, possible, never_drop });
        (prop::collection::vec(work, 0..5), 0_usize..3, 0_usize..2, prop::bool::weighted(0.2))
            .prop_map(|(works, lowest, highest, is_bonus)| Pool { works, lowest, highest, is_bonus })
    }

    proptest! {
        #![proptest_config(ProptestConfig { cases: 2_000, ..ProptestConfig::default() })]

        #[test]
        fn total_agrees_with_brute_force_search(pools in prop::collection::vec(any_pool(), 1..4)) {
            prop_assert_eq!(total(&pools, &dropped(&pools, 0)), brute_force_total(&pools));
        }
    }
}
