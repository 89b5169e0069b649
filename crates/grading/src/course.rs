//! Calculates a student's group and course totals, applying drop rules and weights.

use num_bigint::BigUint;
use num_rational::Ratio;

use crate::drops::{self, Counted};
use crate::points::POINT;
use crate::pooled_drops::{self, Pool};
use crate::{Edition, Percent};

/// A weight of 100 %.
const FULL_WEIGHT: u64 = 10_000;

/// The grading rules of an assignment group.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Rules {
    /// The weight relative to the other groups, in hundredths of a percent. 0 means no weight.
    pub weight: u32,
    /// The number of lowest scores to drop.
    pub drop_lowest: u32,
    /// The number of highest scores to drop. The lowest scores are dropped first.
    pub drop_highest: u32,
    /// Whether this is a bonus group. A bonus group can raise the course total but never lower it.
    pub bonus: bool,
}

/// A student's result for one assignment.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Work {
    /// The points possible.
    pub possible: i64,
    /// The effective score, or `None` if ungraded.
    pub score: Option<i64>,
    /// Whether the student is excused. Excused work never counts, even if it has a score.
    pub excused: bool,
    /// Whether the work is exempt from the group's drop rules.
    pub never_drop: bool,
}

/// An assignment group with one student's results.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Group {
    /// The group's weight and drop rules.
    pub rules: Rules,
    /// The student's results, in the course's assignment order.
    pub work: Vec<Work>,
}

/// A group's sums after dropping scores.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Tally {
    /// The sum of the kept scores.
    pub score: i64,
    /// The sum of the points possible for the kept scores.
    pub possible: i64,
    /// The indexes of the dropped scores in [`Group::work`], in ascending order.
    pub dropped: Vec<usize>,
}

/// A group's sums for the current and the final grade.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct GroupTotals {
    /// The sums over graded work only.
    pub current: Tally,
    /// The sums with ungraded work counted as 0.
    pub r#final: Tally,
}

/// A student's totals for a course.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Course {
    /// The totals of each group, in input order.
    pub groups: Vec<GroupTotals>,
    /// The current grade, which only counts graded work. `None` if no work counts yet.
    pub current: Option<Percent>,
    /// The final grade, which counts ungraded work as 0. `None` if no work counts.
    pub r#final: Option<Percent>,
    /// The totals of each group if it drops what is best for its own percentage.
    pub(crate) groups_alone: Vec<GroupTotals>,
    /// The current grade before rounding.
    pub(crate) exact_current: Share,
    /// The final grade before rounding.
    pub(crate) exact_final: Share,
}

/// An exact share of the course's points, where 1 is 100 %. The denominator is 0 if no work counts.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Share {
    pub numerator: BigUint,
    pub denominator: BigUint,
}

impl Share {
    fn rounded(&self) -> Option<Percent> {
        Percent::from_fraction(&self.numerator, &self.denominator)
    }

    fn exceeds(&self, other: &Self) -> bool {
        &self.numerator * &other.denominator > &other.numerator * &self.denominator
    }
}

/// How the totals are calculated.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Method {
    pub edition: Edition,
    /// Whether a course without weights drops what is best for its total.
    pub pools_drops: bool,
}

impl Method {
    pub const CURRENT: Self = Self { edition: Edition::Current, pools_drops: true };
}

/// Which of the two course grades is calculated.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Kind {
    Current,
    Final,
}

impl GroupTotals {
    fn of(&self, kind: Kind) -> &Tally {
        if kind == Kind::Final { &self.r#final } else { &self.current }
    }

    fn set(&mut self, kind: Kind, tally: Tally) {
        match kind {
            Kind::Current => self.current = tally,
            Kind::Final => self.r#final = tally,
        }
    }
}

impl Course {
    /// Calculates a student's totals from their results in each group.
    pub fn calculate(groups: &[Group]) -> Self {
        Self::calculate_as(groups, Method::CURRENT)
    }

    pub(crate) fn calculate_as(groups: &[Group], method: Method) -> Self {
        let alone = |group: &Group| GroupTotals {
            current: tally_alone(group, Kind::Current, method.edition),
            r#final: tally_alone(group, Kind::Final, method.edition),
        };
        let groups_alone: Vec<GroupTotals> = groups.iter().map(alone).collect();
        let rules: Vec<Rules> = groups.iter().map(|group| group.rules).collect();

        let mut totals = groups_alone.clone();
        let is_weighted = rules.iter().any(|rules| rules.weight > 0 && !rules.bonus);
        let has_drops = rules.iter().any(|rules| rules.drop_lowest > 0 || rules.drop_highest > 0);
        if method.pools_drops && has_drops && !is_weighted {
            for kind in [Kind::Current, Kind::Final] {
                totals = with_best_drops(groups, &rules, &totals, kind);
            }
        }

        let total = if method.edition == Edition::Level10 { level10_total } else { total };
        let exact_current = total(&rules, &totals, Kind::Current);
        let exact_final = total(&rules, &totals, Kind::Final);
        let current = exact_current.rounded();
        let r#final = exact_final.rounded();
        Self { groups: totals, current, r#final, groups_alone, exact_current, exact_final }
    }
}

impl Group {
    /// Returns the work that counts before any is dropped, with its indexes in [`Self::work`].
    fn counted(&self, kind: Kind) -> impl Iterator<Item = (usize, Counted)> {
        let counts = move |work: &Work| !work.excused && (kind == Kind::Final || work.score.is_some());
        self.work.iter().enumerate().filter(move |(_, work)| counts(work)).map(|(at, work)| {
            let Work { possible, score, never_drop, .. } = *work;
            (at, Counted { score: score.unwrap_or(0), possible, never_drop })
        })
    }

    fn pool(&self, kind: Kind) -> Pool {
        Pool {
            works: self.counted(kind).map(|(_, work)| work).collect(),
            lowest: self.rules.drop_lowest as usize,
            highest: self.rules.drop_highest as usize,
            is_bonus: self.rules.bonus,
        }
    }

    /// Sums the work that counts. `dropped` holds positions among that work, in ascending order.
    fn tally(&self, kind: Kind, dropped: &[usize]) -> Tally {
        let mut tally = Tally::default();
        for (position, (at, work)) in self.counted(kind).enumerate() {
            if dropped.binary_search(&position).is_ok() {
                tally.dropped.push(at);
            } else {
                tally.score += work.score;
                tally.possible += work.possible;
            }
        }
        tally
    }
}

/// Sums a group's scores after the drops that are best for its own percentage.
fn tally_alone(group: &Group, kind: Kind, edition: Edition) -> Tally {
    let Pool { works, lowest, highest, .. } = group.pool(kind);
    let choose = if edition == Edition::Level10 { drops::dropped } else { drops::dropped_jointly };
    group.tally(kind, &choose(&works, lowest, highest))
}

/// Returns `totals` with the drops that are best for the total of a course without weights.
fn with_best_drops(groups: &[Group], rules: &[Rules], totals: &[GroupTotals], kind: Kind) -> Vec<GroupTotals> {
    let (pooled, bonuses): (Vec<usize>, Vec<usize>) = (0..groups.len()).partition(|at| rules[*at].weight == 0);
    let pools: Vec<Pool> = pooled.iter().map(|at| groups[*at].pool(kind)).collect();
    let choose = |extra_credit: i64| {
        let mut totals = totals.to_vec();
        for (&at, dropped) in pooled.iter().zip(pooled_drops::dropped(&pools, extra_credit)) {
            totals[at].set(kind, groups[at].tally(kind, &dropped));
        }
        totals
    };
    let without_bonus = choose(0);

    // A bonus for work without points adds those points, unless that is more than its weight.
    let tallies = bonuses.iter().map(|at| totals[*at].of(kind));
    let extra_credit: i64 = tallies.filter(|tally| tally.possible == 0).map(|tally| tally.score).sum();
    if extra_credit == 0 {
        return without_bonus;
    }
    let with_bonus = choose(extra_credit);
    let is_better = total(rules, &with_bonus, kind).exceeds(&total(rules, &without_bonus, kind));
    if is_better { with_bonus } else { without_bonus }
}

/// The exact sum of weight · score / possible over several groups. The denominator is the product of the groups'
/// reduced denominators.
struct WeightedSum {
    numerator: BigUint,
    denominator: BigUint,
    /// The sum of the groups' weights.
    total_weight: u64,
}

impl WeightedSum {
    fn of<'a>(groups: impl Iterator<Item = (u32, &'a Tally)>) -> Self {
        let mut sum = Self { numerator: BigUint::ZERO, denominator: BigUint::from(1_u32), total_weight: 0 };
        for (weight, tally) in groups.filter(|(weight, tally)| *weight > 0 && tally.possible != 0) {
            // Reducing each group's fraction usually keeps the sum within 128 bits, where formulas are fast.
            let (score, possible) =
                Ratio::new(tally.score.max(0).unsigned_abs(), tally.possible.unsigned_abs()).into_raw();
            sum.numerator = sum.numerator * possible + &sum.denominator * score * weight;
            sum.denominator *= possible;
            sum.total_weight += u64::from(weight);
        }
        sum
    }
}

/// Combines the group totals into a course percentage.
///
/// Full marks in a bonus group add its weight, and higher scores add no more. If the regular weights sum to more than
/// 100 %, the bonus is scaled down like them. In a course without weights, a bonus without a weight adds its points.
/// In a course with weights, if all of a bonus group's work is worth 0 points, each point adds one percentage point.
fn total(rules: &[Rules], groups: &[GroupTotals], kind: Kind) -> Share {
    let bonuses = rules.iter().zip(groups).filter(|(rules, _)| rules.bonus && rules.weight > 0);
    let groups = || rules.iter().zip(groups.iter().map(|group| group.of(kind)));
    let regular = || groups().filter(|(rules, _)| !rules.bonus);
    let regular_weight: u64 = regular().map(|(rules, _)| u64::from(rules.weight)).sum();
    let regular_points: i64 = regular().map(|(_, tally)| tally.possible).sum();
    let unsigned = |points: i64| u128::from(points.max(0).unsigned_abs());
    let mut share = if regular_weight == 0 {
        let score = groups().filter(|(rules, _)| rules.weight == 0).map(|(_, tally)| tally.score).sum();
        Share { numerator: unsigned(score).into(), denominator: unsigned(regular_points).into() }
    } else {
        let sum = WeightedSum::of(regular().map(|(rules, tally)| (rules.weight, tally)));
        Share { numerator: sum.numerator, denominator: sum.denominator * sum.total_weight }
    };
    for (rules, group) in bonuses {
        let tally = group.of(kind);
        let most = Ratio::new(u128::from(rules.weight), regular_weight.max(FULL_WEIGHT).into());
        let earned = match tally.possible {
            0 if regular_weight == 0 && regular_points > 0 => {
                Ratio::new(unsigned(tally.score), unsigned(regular_points))
            }
            0 if group.r#final.possible == 0 => Ratio::new(unsigned(tally.score), unsigned(100 * POINT)),
            0 => most * Ratio::new(unsigned(tally.score), unsigned(group.r#final.possible)),
            possible => most * Ratio::new(unsigned(tally.score), unsigned(possible)),
        };
        let (numerator, denominator) = earned.min(most).into_raw();
        share.numerator = share.numerator * denominator + &share.denominator * numerator;
        share.denominator *= denominator;
    }
    share
}

/// The course percentage of [`Edition::Level10`], in which a bonus can add more than its weight.
fn level10_total(rules: &[Rules], groups: &[GroupTotals], kind: Kind) -> Share {
    let groups = || rules.iter().zip(groups.iter().map(|group| group.of(kind)));
    let regular_weight: u64 = rules.iter().filter(|rules| !rules.bonus).map(|rules| u64::from(rules.weight)).sum();
    if regular_weight == 0 {
        let possible = |(rules, tally): (&Rules, &Tally)| if rules.bonus { 0 } else { tally.possible };
        let unsigned = |points: i64| BigUint::from(points.max(0).unsigned_abs());
        return Share {
            numerator: unsigned(groups().map(|(_, tally)| tally.score).sum()),
            denominator: unsigned(groups().map(possible).sum()),
        };
    }
    let weighted_sum = |bonus: bool| {
        let of_kind = groups().filter(|(rules, _)| rules.bonus == bonus);
        WeightedSum::of(of_kind.map(|(rules, tally)| (rules.weight, tally)))
    };
    let (counted, extra) = (weighted_sum(false), weighted_sum(true));
    let numerator = counted.numerator * &extra.denominator * regular_weight
        + extra.numerator * &counted.denominator * counted.total_weight;
    Share { numerator, denominator: counted.denominator * counted.total_weight * extra.denominator * regular_weight }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    fn work(score: Option<i64>, possible: i64) -> Work {
        Work { possible: possible * POINT, score: score.map(|score| score * POINT), ..Work::default() }
    }

    fn group(weight: u32, drop_lowest: u32, work: Vec<Work>) -> Group {
        Group { rules: Rules { weight: weight * 100, drop_lowest, ..Rules::default() }, work }
    }

    /// Returns the current and the final grade.
    fn totals(groups: &[Group]) -> [String; 2] {
        let course = Course::calculate(groups);
        [course.current, course.r#final].map(|percent| percent.map_or_else(|| "none".into(), |it| it.to_string()))
    }

    #[test]
    fn ungraded_work_lowers_final_but_not_current_grade() {
        let groups = [group(0, 0, vec![work(Some(8), 10), work(None, 10)])];
        assert_eq!(totals(&groups), ["80.00", "40.00"]);
    }

    #[test]
    fn excused_work_never_counts() {
        let excused = Work { excused: true, ..work(Some(0), 100) };
        assert_eq!(totals(&[group(0, 0, vec![work(Some(8), 10), excused])]), ["80.00", "80.00"]);
        assert_eq!(totals(&[group(0, 0, vec![excused])]), ["none", "none"]);
    }

    #[test]
    fn weight_is_ignored_when_group_has_no_counted_work() {
        let homework = group(60, 0, vec![work(Some(9), 10)]);
        let exam = group(40, 0, vec![work(None, 50)]);
        assert_eq!(totals(&[homework.clone(), exam.clone()]), ["90.00", "54.00"]);
        let exam = group(40, 0, vec![work(Some(25), 50)]);
        assert_eq!(totals(&[homework.clone(), exam]), ["74.00", "74.00"]);
        let unweighted = group(0, 0, vec![work(Some(0), 1_000)]);
        assert_eq!(totals(&[homework.clone(), unweighted]), ["90.00", "90.00"], "a group without weight doesn't count");
        let only_extra = group(40, 0, vec![work(Some(5), 0)]);
        assert_eq!(
            totals(&[homework, only_extra]),
            ["90.00", "90.00"],
            "a group with no possible points doesn't count"
        );
    }

    #[test]
    fn bonus_group_never_lowers_total() {
        let bonus = |score| {
            let group = group(5, 0, vec![work(score, 10)]);
            Group { rules: Rules { bonus: true, ..group.rules }, ..group }
        };
        let graded =
            |exam, extra| [group(40, 0, vec![work(Some(9), 10)]), group(60, 0, vec![work(exam, 10)]), bonus(extra)];
        assert_eq!(totals(&graded(Some(8), Some(10))), ["89.00", "89.00"]);
        assert_eq!(totals(&graded(Some(8), None)), ["84.00", "84.00"], "skipping the bonus doesn't lower the total");
        assert_eq!(totals(&graded(None, Some(10))), ["95.00", "41.00"], "the bonus adds 5 % before the exam is graded");
        assert_eq!(totals(&[bonus(Some(10))]), ["none", "none"], "a bonus alone gives no total");
        assert_eq!(totals(&[group(0, 0, vec![work(Some(8), 20)]), bonus(Some(2))]), ["41.00", "41.00"]);
    }

    #[test]
    fn zero_point_work_is_extra_credit() {
        assert_eq!(totals(&[group(0, 0, vec![work(Some(8), 10), work(Some(1), 0)])]), ["90.00", "90.00"]);
        assert_eq!(totals(&[group(0, 0, vec![work(Some(8), 0)])]), ["none", "none"]);
    }

    #[test]
    fn zero_point_bonus_adds_percentage_points() {
        for (score, expected) in [(3, "83.00"), (9, "85.00")] {
            let mut bonus = group(5, 0, vec![work(Some(score), 0)]);
            bonus.rules.bonus = true;
            assert_eq!(totals(&[group(100, 0, vec![work(Some(8), 10)]), bonus]), [expected, expected]);
        }
    }

    #[test]
    fn reports_dropped_work_by_index() {
        let excused = Work { excused: true, ..work(Some(0), 10) };
        let course =
            Course::calculate(&[group(0, 1, vec![excused, work(Some(9), 10), work(None, 10), work(Some(2), 10)])]);
        assert_eq!(course.groups[0].current.dropped, [3]);
        assert_eq!(course.groups[0].r#final.dropped, [2]);
        assert_eq!((course.groups[0].r#final.score, course.groups[0].r#final.possible), (11 * POINT, 20 * POINT));
    }

    #[test]
    fn drops_without_weights_maximise_the_total() {
        let course = |small| {
            [group(0, 1, vec![work(Some(small), 10), work(Some(85), 100)]), group(0, 0, vec![work(Some(50), 100)])]
        };
        assert_eq!(totals(&course(8)), ["67.50", "67.50"]);
        assert_eq!(totals(&course(9)), ["67.50", "67.50"], "9 of 10 is dropped, although it beats 85 of 100");

        let earlier = Method { edition: Edition::Level15, pools_drops: false };
        assert_eq!(Course::calculate_as(&course(9), earlier).r#final, Some(Percent(5_364)));
    }

    #[test]
    fn drops_with_weights_maximise_the_group() {
        let homework = group(50, 1, vec![work(Some(9), 10), work(Some(85), 100)]);
        assert_eq!(totals(&[homework, group(50, 0, vec![work(Some(50), 100)])]), ["70.00", "70.00"]);
    }

    #[test]
    fn total_is_rounded_half_up_once() {
        // The average of 1/3 and 1/6 is exactly 1/4. (Averaging the rounded percentages, 33.33 and 16.67, also happens
        // to give 25.00.)
        assert_eq!(totals(&[group(1, 0, vec![work(Some(1), 3)]), group(1, 0, vec![work(Some(1), 6)])])[0], "25.00");
        // Exactly 89.995 %, which rounds up.
        assert_eq!(totals(&[group(1, 0, vec![work(Some(17_999), 20_000)])])[0], "90.00");
        assert_eq!(totals(&[group(1, 0, vec![work(Some(179_989), 200_000)])])[0], "89.99");
    }

    #[test]
    fn large_totals_stay_exact() {
        let max_points = 1_000_000 * POINT;
        let one = |score| Group {
            rules: Rules { weight: u32::MAX, ..Rules::default() },
            work: vec![Work { possible: max_points - score, score: Some((max_points - score) / 2), ..Work::default() }],
        };
        let groups: Vec<Group> = (0..100).map(|at| one(2 * at)).collect();
        assert_eq!(Course::calculate(&groups).current, Some(Percent(5_000)));
    }

    fn any_group() -> impl Strategy<Value = Group> {
        let any_work = (0_i64..40, prop::option::of(0_i64..50), prop::bool::weighted(0.2))
            .prop_map(|(possible, score, excused)| Work { possible, score, excused, never_drop: false });
        (0_u32..5, 0_u32..3, 0_u32..2, prop::collection::vec(any_work, 0..6)).prop_map(
            |(weight, drop_lowest, drop_highest, work)| Group {
                rules: Rules { weight, drop_lowest, drop_highest, bonus: false },
                work,
            },
        )
    }

    /// Reference implementation of the course total. Only works for small numbers.
    fn reference_total(groups: &[Group], course: &Course, kind: Kind) -> Option<Percent> {
        let is_weighted = groups.iter().any(|group| group.rules.weight > 0);
        let mut earned = Ratio::from_integer(0_i64);
        let mut possible = 0_i64;
        for (group, totals) in groups.iter().zip(&course.groups) {
            let tally = if kind == Kind::Final { &totals.r#final } else { &totals.current };
            let weight = i64::from(group.rules.weight);
            if !is_weighted {
                earned += tally.score;
                possible += tally.possible;
            } else if tally.possible > 0 {
                earned += Ratio::new(weight * tally.score, tally.possible);
                possible += weight;
            }
        }
        (possible > 0).then(|| Percent((earned * 10_000_i64 / possible).round().to_integer()))
    }

    proptest! {
        #[test]
        fn totals_match_reference_implementation(groups in prop::collection::vec(any_group(), 0..5)) {
            let course = Course::calculate(&groups);
            prop_assert_eq!(course.current, reference_total(&groups, &course, Kind::Current));
            prop_assert_eq!(course.r#final, reference_total(&groups, &course, Kind::Final));
        }

        #[test]
        fn bonus_adds_at_most_its_weight(mut groups in prop::collection::vec(any_group(), 1..4), mut bonus in any_group()) {
            let without = Course::calculate(&groups).r#final;
            bonus.rules = Rules { weight: 500, bonus: true, ..bonus.rules };
            groups.push(bonus);
            let with = Course::calculate(&groups).r#final;
            prop_assert!(without <= with && with <= without.map(|percent| Percent(percent.0 + 500)));
        }

        #[test]
        fn higher_score_never_lowers_total(
            mut groups in prop::collection::vec(any_group(), 1..4),
            more in 1_i64..20,
            place: prop::sample::Index,
            has_weights: bool,
            has_bonus: bool,
        ) {
            if !has_weights {
                for group in &mut groups {
                    group.rules.weight = 0;
                }
            }
            if groups.len() > 1 {
                groups[0].rules.bonus = has_bonus;
                // See `with_best_drops` for a weighted bonus of work without points.
                groups[0].work.retain(|work| !has_bonus || work.possible > 0);
            }
            let before = Course::calculate(&groups);
            let scored: Vec<&mut Work> =
                groups.iter_mut().flat_map(|group| &mut group.work).filter(|work| work.score.is_some()).collect();
            if scored.is_empty() { return Ok(()); }
            let at = place.index(scored.len());
            let work = scored.into_iter().nth(at).unwrap();
            work.score = work.score.map(|score| score + more);
            let after = Course::calculate(&groups);
            prop_assert!(after.current >= before.current && after.r#final >= before.r#final);
        }
    }
}
