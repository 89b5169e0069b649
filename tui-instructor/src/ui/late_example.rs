//! The live example below a late penalty.

use lectern_frontend::text;
use lectern_grading::late_rule::Rule;
use lectern_proto::{POINT, v1};

const SCORE: i64 = 90 * POINT;
const DAYS_LATE: [i64; 2] = [1, 3];
const DAY_MS: i64 = 86_400_000;

/// Says what the steps do to a score, apart from any late days.
pub fn example(steps: Vec<v1::LateStep>) -> String {
    let rule = Rule { settings: v1::LateRule { steps, ..Default::default() }, ..Rule::default() };
    let results = DAYS_LATE.map(|days| {
        let score = SCORE - rule.price(SCORE, 100 * POINT, days * DAY_MS, 0).deducted;
        format!("{} after {}", text::points(score), text::count(days.unsigned_abs(), "day", "days"))
    });
    format!("{} of 100 becomes {}", text::points(SCORE), results.join(", and "))
}
