use lectern_proto::v1;

use super::Target;
use crate::tests::fake::dates;

#[test]
fn target_finds_only_its_own_extension() {
    let all = dates::overrides();
    let revision = |user: &str, section: &str| {
        Target { user: user.into(), section: section.into() }.find(&all).map(|it| it.revision)
    };
    let id = &all[0].student.as_ref().unwrap().user_id;
    assert_eq!([revision("BLAISE", ""), revision(id, ""), revision("", "Section B")], [Some(2), Some(2), Some(1)]);
    assert_eq!([revision("ada", ""), revision("", "Section A")], [None, None]);
}

#[test]
fn one_new_date_moves_both_in_timed_work() {
    let dates = |due, lock| {
        let date = |at_ms| Some(v1::OverriddenDate { at_ms: Some(at_ms) });
        v1::OverrideSettings { due: date(due), lock: date(lock), ..Default::default() }
    };
    let joined = [dates(1, 2), dates(2, 1), dates(2, 3)].map(|typed| super::join_dates(typed, &dates(1, 1)));
    assert_eq!(joined, [dates(2, 2), dates(2, 2), dates(2, 3)]);
}
