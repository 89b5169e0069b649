use lectern_proto::v1;

use super::started::NewDates;
use super::{ExtensionRequests, Target};
use crate::tests::fake::{Call, Fake, data, dates};
use crate::tests::{keys, start_and_press};

pub fn answer(call: &mut Call<'_>, _fake: &mut Fake) {
    call.query(|_: &ExtensionRequests| vec![data::time_request()]);
    call.change(|request: &v1::SetOverrideRequest| v1::SetOverrideResponse {
        r#override: Some(v1::Override { settings: request.settings, ..Default::default() }),
    });
    call.accept::<v1::PostponeDatesRequest>();
    call.accept::<NewDates<v1::PostponeDatesRequest>>();
    call.accept::<NewDates<v1::SetOverrideRequest>>();
    call.accept::<v1::DecideTimeRequestRequest>();
}

#[test]
fn instructor_can_grant_shorter_extension_than_requested() {
    let (mut program, mut fake) = start_and_press("enter 7 E y");
    program.assert_shows("asks for 2 days more: I have the flu.");
    program.keys("ctrl-u");
    program.type_text("1d");
    keys(&mut program, &mut fake, "ctrl-s");
    let request = program.last::<v1::DecideTimeRequestRequest>();
    assert_eq!((request.grant, request.seconds), (true, 86_400));
}

#[test]
fn extension_form_accepts_duration_in_words() {
    let (mut program, mut fake) = start_and_press("enter enter o tab i l l ctrl-s");
    program.assert_hides("Never closes");
    program.assert_shows("Type how much more time");
    program.type_text("a week");
    keys(&mut program, &mut fake, "ctrl-s");
    let request = program.last::<v1::PostponeDatesRequest>();
    assert_eq!((request.seconds, &*request.reason), (604_800, "ill"));
}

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
