use jiff::tz::TimeZone;
use lectern_proto::v1;

use super::contents::{Contents, LoadContents};
use super::format_drop_rules;
use crate::results::policy::{format_weight, weight_scaling_note};
use crate::tests::fake::data::{assignments, policy};
use crate::tests::fake::{Call, Fake};
use crate::ui::settings::flags::Flags;

pub fn answer(call: &mut Call<'_>, _fake: &mut Fake) {
    call.query(|_: &LoadContents| Contents { groups: policy().groups, assignments: assignments() });
}

#[test]
fn weight_example_uses_the_other_weights() {
    let contents = Contents { groups: policy().groups, assignments: Vec::new() };
    assert_eq!(contents.weight_example("g1", 6_000, false), "80% in this group earns 48% of the course grade.");
    assert!(
        contents.weight_example("", 2_500, false).starts_with("The weights add up to 125%, so this counts as 20%.")
    );
    assert_eq!(contents.weight_example("", 500, true), "80% in this group adds 4% to the course grade.");
}

#[test]
fn moving_work_into_a_group_without_weight_stops_it_counting() {
    let mut contents = Contents { groups: policy().groups, assignments: assignments() };
    contents.assignments[0].settings.as_mut().unwrap().group = "g1".into();
    let warning = |picked: &str| contents.uncounted_warning(&v1::AssignmentGroupSettings::default(), &[picked.into()]);
    assert!(warning("hw1").unwrap().starts_with("1 assignment would stop"));
    assert_eq!(warning("hw2"), None, "it doesn't count now either");
}

#[test]
fn explains_scaling_unless_weights_add_up_to_100() {
    let group = |slug: &str, weight| v1::AssignmentGroup {
        slug: slug.into(),
        settings: Some(v1::AssignmentGroupSettings { weight, ..Default::default() }),
        ..Default::default()
    };
    let groups = [group("hw", 4_000), group("ex", 6_000), group("bonus", 500), group("none", 0)];
    assert_eq!(weight_scaling_note(&groups[..2]), None);
    assert_eq!(weight_scaling_note(&groups[3..]), None);
    let note = weight_scaling_note(&groups).unwrap();
    assert!(note.starts_with("The weights add up to 105%, so they are scaled: hw 38.1%, "), "{note}");
    assert!(note.contains("bonus 4.76%.\nFor extra credit"), "{note}");
    assert!(!weight_scaling_note(&groups[..1]).unwrap().contains("extra credit"));
    let mut groups = groups;
    groups[2].settings.as_mut().unwrap().bonus = true;
    assert_eq!(weight_scaling_note(&groups), None, "bonus groups don't count toward the total weight");
    assert_eq!(format_weight(groups[2].settings.as_ref().unwrap()), "+5%");
}

#[test]
fn omitted_options_keep_current_settings() {
    let before = v1::AssignmentGroupSettings {
        name: "Homework".into(),
        weight: 4_000,
        drop_lowest: 1,
        never_drop: vec!["id".into()],
        ..Default::default()
    };
    let apply = |flag| Flags::parse(&[flag]).unwrap().apply(&before, &TimeZone::UTC).unwrap();
    let after = apply("--drop-highest=2");
    assert_eq!(after, v1::AssignmentGroupSettings { drop_highest: 2, ..before.clone() });
    assert_eq!(format_drop_rules(&after), "1 lowest, 2 highest, never 1 of them");
    assert!(apply("--never-drop=none").never_drop.is_empty());
}
