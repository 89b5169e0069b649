//! Mean, median, quartiles and histograms. Results are calculated exactly and rounded once.

use crate::Percent;

/// The number of histogram buckets: ten that each span 10 %, plus one for 100 % and above.
pub const BUCKETS: usize = 11;

/// Summary statistics, in the same unit as the input: ten-thousandths of a point or hundredths of a percent.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Statistics {
    /// The number of values.
    pub count: usize,
    /// The smallest value.
    pub lowest: i64,
    /// The 25th percentile, interpolated between neighbouring values.
    pub lower_quartile: i64,
    /// The 50th percentile.
    pub median: i64,
    /// The 75th percentile.
    pub upper_quartile: i64,
    /// The largest value.
    pub highest: i64,
    /// The arithmetic mean.
    pub mean: i64,
}

impl Statistics {
    /// Calculates statistics, sorting `values` in place. Results are rounded half up. Returns `None` if there are no
    /// values.
    pub fn of(values: &mut [i64]) -> Option<Self> {
        values.sort_unstable();
        let (lowest, highest) = (*values.first()?, *values.last()?);
        let sum: i128 = values.iter().copied().map(i128::from).sum();
        let count = i128::try_from(values.len()).ok()?;
        Some(Self {
            count: values.len(),
            lowest,
            lower_quartile: quartile(values, 1),
            median: quartile(values, 2),
            upper_quartile: quartile(values, 3),
            highest,
            mean: div_half_up(sum, count),
        })
    }
}

/// Returns the value at position (n − 1) · quarters / 4, interpolating linearly. This is the inclusive quartile method
/// that spreadsheets use.
fn quartile(sorted: &[i64], quarters: usize) -> i64 {
    let position = (sorted.len() - 1) * quarters;
    let (at, rest) = (position / 4, i128::try_from(position % 4).expect("the remainder is less than 4"));
    let (below, above) = (i128::from(sorted[at]), i128::from(sorted[(at + 1).min(sorted.len() - 1)]));
    div_half_up(4 * below + rest * (above - below), 4)
}

/// Divides two numbers, rounding half up.
fn div_half_up(numerator: i128, denominator: i128) -> i64 {
    i64::try_from((2 * numerator + denominator).div_euclid(2 * denominator))
        .expect("the result lies between two i64 values")
}

/// Counts the percentages in each bucket. The buckets start at 0, 10, …, 90 and 100 %.
pub fn histogram(percents: impl IntoIterator<Item = Percent>) -> [u32; BUCKETS] {
    let mut buckets = [0; BUCKETS];
    for percent in percents {
        let bucket = usize::try_from(percent.0.max(0) / 1_000).unwrap_or(BUCKETS).min(BUCKETS - 1);
        buckets[bucket] += 1;
    }
    buckets
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    #[test]
    fn quartiles_interpolate_like_spreadsheets() {
        let stats = Statistics::of(&mut [40, 10, 20, 30]).unwrap();
        assert_eq!((stats.lower_quartile, stats.median, stats.upper_quartile), (18, 25, 33), "17.5 and 32.5 round up");
        assert_eq!((stats.lowest, stats.highest, stats.mean, stats.count), (10, 40, 25, 4));
        let one = Statistics::of(&mut [7]).unwrap();
        assert_eq!((one.lower_quartile, one.median, one.upper_quartile, one.mean), (7, 7, 7, 7));
        assert_eq!(Statistics::of(&mut []), None);
    }

    #[test]
    fn histogram_buckets_are_ten_percent_wide() {
        let buckets = histogram([0, 999, 1_000, 9_999, 10_000, 15_000].map(Percent));
        assert_eq!(buckets, [2, 1, 0, 0, 0, 0, 0, 0, 0, 1, 2]);
    }

    proptest! {
        #[test]
        fn statistics_are_in_order(mut values in prop::collection::vec(-1_000_000_i64..1_000_000, 1..50)) {
            let it = Statistics::of(&mut values).unwrap();
            let order = [it.lowest, it.lower_quartile, it.median, it.upper_quartile, it.highest];
            prop_assert!(order.is_sorted() && it.lowest <= it.mean && it.mean <= it.highest);
        }
    }
}
