use jiff::tz::TimeZone;
use lectern_proto::v1;

use super::format_drop_rules;
use crate::results::policy::{Policy, format_weight, weight_scaling_note};
use crate::tests::fake::data::{policy, stale};
use crate::tests::fake::{Call, Fake};
use crate::tests::{keys, start_and_press};
use crate::ui::settings::flags::Flags;

pub fn answer(call: &mut Call<'_>, _fake: &mut Fake) {
    call.accept::<v1::CreateAssignmentGroupRequest>();
    call.accept::<v1::UpdateAssignmentGroupRequest>();
    call.accept::<v1::DeleteAssignmentGroupRequest>();
}

#[test]
fn group_is_deleted_after_confirmation() {
    let (program, _) = start_and_press("enter 6 w x y");
    assert_eq!(program.last::<v1::DeleteAssignmentGroupRequest>().group, "g1");
    program.assert_shows("Group deleted.");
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

#[test]
fn form_merges_concurrent_changes() {
    type Save = v1::UpdateAssignmentGroupRequest;
    let (mut program, mut fake) = start_and_press("enter 6 w e end !");
    program.keys("ctrl-s");
    program.answer_change::<Save>(Err(stale()));
    let mut theirs = policy();
    theirs.groups.iter_mut().for_each(|group| group.revision = 6);
    program.answer_query::<Policy>(Ok(theirs));
    keys(&mut program, &mut fake, "ctrl-s");
    let request = program.last::<Save>();
    assert_eq!((request.revision, request.settings.unwrap_or_default().name), (6, "Homework!".into()));
}
