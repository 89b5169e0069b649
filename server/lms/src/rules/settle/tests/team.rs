use lectern_grading::late_rule::LATE_DAYS;
use lectern_proto::v1::rule_change::Request;
use lectern_proto::v1::{self, GradingPolicy};

use crate::fixture::late::rule;
use crate::fixture::{Class, HOUR_MS, cs101};
use crate::rules::settle::fixture::{apply, caches, daily, extend, new_policy, recalculate, score, set_grade, update};

/// Returns a policy that deducts 20 % a day. Besides late days, each student has a `tokens` allowance of one unit.
fn policy(team: &str, allowance: &str, late_days: u32) -> GradingPolicy {
    let options =
        [("steps", "deduct=20,every=1d"), ("team", team), ("allowance", allowance), ("latest-counts", "true")];
    let allowances = vec![v1::Allowance { name: "tokens".into(), units: 1 }];
    GradingPolicy { late_rule: Some(rule(&options)), allowances, ..daily(20, late_days) }
}

/// Creates a class in which Ada is late with `hw1`, and then with the `lab` that she shares with Bob.
fn late_team(policy: GradingPolicy) -> Class {
    let mut class = Class::new();
    class.set_policy(policy).unwrap();
    class.team_up();
    class.submit_as_team("lab");
    class.assignment("hw1", 10, |_| {});
    submit_late(&mut class, "ada", "hw1", 1);
    submit_late(&mut class, "ada", "lab", 2);
    class
}

fn submit_late(class: &mut Class, user: &str, slug: &str, attempt: u32) {
    class.world.now_ms += 2 * HOUR_MS;
    class.submit(user, slug, "work", "").unwrap();
    set_grade(class, slug, user, attempt, 10, false);
}

fn lab_scores(class: &Class) -> [i64; 2] {
    ["ada", "bob"].map(|user| score(class, "lab", user).unwrap().0)
}

#[test]
fn team_late_day_limit_follows_current_policy() {
    let cases = [
        (policy("all", LATE_DAYS, 1), [8, 8]),
        (policy("all", LATE_DAYS, 2), [10, 10]),
        (policy("each", LATE_DAYS, 1), [8, 10]),
        (policy("all", "tokens", 2), [8, 8]),
    ];
    for (first, _) in &cases {
        for (last, expected) in &cases {
            let mut class = late_team(first.clone());
            apply(&mut class, |class| new_policy(class, last.clone(), true));
            assert_eq!(lab_scores(&class), *expected, "from {first:?} to {last:?}");
            let settled = caches(&class);
            apply(&mut class, |_| recalculate(true));
            assert_eq!(caches(&class), settled);
        }
    }
}

#[test]
fn reducing_late_days_freezes_posted_team_grade() {
    let mut class = late_team(policy("all", LATE_DAYS, 2));
    apply(&mut class, |class| new_policy(class, policy("all", LATE_DAYS, 1), false));
    assert_eq!(score(&class, "lab", "bob"), Some((10, true)));
}

#[test]
fn refunding_late_day_also_raises_teammates_grade() {
    for refund in ["waiver", "excuse", "due date"] {
        let mut class = late_team(policy("all", LATE_DAYS, 1));
        let now_ms = Some(class.world.now_ms);
        match refund {
            "waiver" => set_grade(&mut class, "hw1", "ada", 1, 10, true),
            "excuse" => drop(apply(&mut class, |class| extend(class, "hw1", false, |it| it.excused = true))),
            _ => drop(apply(&mut class, |class| update(class, "hw1", false, |it| it.due_at_ms = now_ms))),
        }
        assert_eq!(lab_scores(&class), [10, 10], "{refund}");
    }
}

#[test]
fn erasing_student_leaves_teammates_grade_unchanged() {
    for (late_days, expected) in [(1, 8), (2, 10)] {
        let mut class = late_team(policy("all", LATE_DAYS, late_days));
        class.erase_with_work("ada");
        class.advance(1_000);
        apply(&mut class, |_| recalculate(true));
        assert_eq!(score(&class, "lab", "bob"), Some((expected, false)));
    }
}

#[test]
fn team_resubmission_reuses_spent_late_days() {
    let mut class = late_team(policy("all", LATE_DAYS, 2));
    submit_late(&mut class, "bob", "lab", 3);
    assert_eq!(lab_scores(&class), [10, 10]);
}

/// Giving Ada another late day lets her team with Bob spend one on the first lab. That uses up Bob's only late day, so
/// his second lab, with Cy, now gets a deduction.
#[test]
fn granting_late_day_affects_teammates_later_teams() {
    let mut class = late_team(policy("all", LATE_DAYS, 1));
    class.add_student("cy");
    class.by("ines").set_team("labs", "Alpha", &["bob", "cy"]).unwrap();
    class.submit_as_team("lab2");
    class.change_settings("lab2", |settings| settings.post_manually = true);
    submit_late(&mut class, "cy", "lab2", 1);
    assert_eq!(score(&class, "lab2", "cy"), Some((10, false)));

    let request = v1::GiveUnitsRequest { user: "ada".into(), allowance: LATE_DAYS.into(), units: 1, ..cs101() };
    let preview = apply(&mut class, |_| Request::GiveUnits(request));
    assert_eq!((preview.up, preview.down, score(&class, "lab2", "cy")), (2, 2, Some((8, false))));
}
