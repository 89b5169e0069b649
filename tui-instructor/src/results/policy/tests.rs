use jiff::tz::TimeZone;
use lectern_course::settings::scheme;
use lectern_proto::v1;

use super::command::penalty_lines;
use super::{format_levels, format_scheme, parse_levels};
use crate::ui::settings::flags::Flags;

fn apply(flags: &[&str], before: &v1::GradingPolicy) -> Result<v1::GradingPolicy, String> {
    Flags::parse(flags).unwrap().apply(before, &TimeZone::UTC).map_err(|error| error.to_string())
}

#[test]
fn grading_levels_survive_a_round_trip() {
    let parsed = parse_levels("A=90 B+=87.5 F=0").unwrap();
    assert_eq!(format_levels(&parsed), "A=90 B+=87.5 F=0");
    assert_eq!(parse_levels(&format_levels(&parsed)), Ok(parsed));
    assert_eq!(parse_levels("none"), Ok(Vec::new()));
    assert!(parse_levels("A=90").is_err());
}

#[test]
fn scheme_in_points_becomes_result_table() {
    let mut policy = v1::GradingPolicy::default();
    assert!(scheme::set(&mut policy, "A=1900 B=750 F=0").unwrap_err().contains("F=0 points"));
    scheme::set(&mut policy, "A=1900 B=750.5 F=0 points").unwrap();
    assert_eq!((&*policy.results[1].condition, policy.show_points), ("points >= 750.5", true));
    assert_eq!(format_scheme(&policy), "A=1900 B=750.5 F=0 points");
    scheme::set(&mut policy, "A=90 F=0").unwrap();
    assert_eq!((policy.results.len(), policy.levels.len()), (0, 2));
}

#[test]
fn late_options_are_refused_for_a_rule_with_steps() {
    let rule = v1::LateRule { steps: vec![v1::LateStep::default(); 2], ..Default::default() };
    let policy = v1::GradingPolicy { late_rule: Some(rule), ..Default::default() };
    assert!(apply(&["--late-percent=0"], &policy).unwrap_err().contains("late set"));
    assert!(apply(&["--late-floor=80"], &policy).is_err());
    assert!(apply(&["--late-days=2"], &policy).is_ok());
    assert!(apply(&["--late-percent=5", "--late-every=day"], &policy).is_ok());
}

/// Also checks that a late deduction requires `--late-every`.
#[test]
fn omitted_options_keep_current_policy() {
    let before = v1::GradingPolicy { late_days: 3, missing_percent: Some(0), ..Default::default() };
    assert!(apply(&["--late-percent=10"], &before).unwrap_err().contains("--late-every"));
    let after = apply(&["--late-percent=10", "--late-every=day", "--late-floor=50"], &before).unwrap();
    assert_eq!((after.late_days, after.missing_percent), (3, Some(0)));
    assert_eq!(penalty_lines(&after)[0], "Late    10% off per day or part of a day, down to 50%");
    assert_eq!(apply(&["--missing=none"], &before).unwrap().missing_percent, None);
}
