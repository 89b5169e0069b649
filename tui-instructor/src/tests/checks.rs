//! Tests of the screens for similar submissions, and of a change of time zone.

use lectern_proto::v1;

use super::{keys, settle_altered, start_and_press};
use crate::app::effects::{Change, Effect, Message, Read};

#[test]
fn similar_passages_are_shown_side_by_side() {
    let (mut program, mut fake) = start_and_press("enter enter % ctrl-s");
    program.assert_shows("75 %");
    keys(&mut program, &mut fake, "enter");
    let screen = program.screen();
    assert!(screen.lines().any(|line| line.contains("9 def f(x):") && line.contains("2 def g(y):")), "{screen}");
    keys(&mut program, &mut fake, "a");
    program.type_text("Same typo.");
    keys(&mut program, &mut fake, "ctrl-s");
    let Some(Change::CreateThread(case)) = fake.changes.last() else { panic!("{:?}", fake.changes) };
    assert!(case.body.starts_with("Same typo.") && case.visibility() == v1::ThreadVisibility::Private);
}

/// Exporting submissions for the similarity check renames any existing result file. If a refresh exported them again,
/// it would hide the result that the user has just produced.
#[test]
fn refreshing_similarity_screen_does_not_export_again() {
    let (mut program, mut fake) = start_and_press("enter enter %");
    program.keys("ctrl-s");
    settle_altered(&mut program, &mut fake, |message| {
        if let Message::Comparison(Ok(comparison)) = message {
            comparison.pairs = None;
        }
    });
    program.assert_shows("java -jar jplag.jar");
    program.keys("ctrl-r");
    assert!(program.effects().any(|effect| matches!(effect, Effect::Read(Read::Comparison(it)) if !it.export)));
}

#[test]
fn changing_time_zone_keeps_local_times() {
    let (mut program, mut fake) = start_and_press("enter S tab tab tab tab");
    program.keys(&["backspace"; 6].join(" "));
    program.type_text("Lisbon");
    keys(&mut program, &mut fake, "ctrl-s");
    let request = program.last::<crate::rule_change::Reviewed<v1::UpdateCourseRequest>>().0;
    assert_eq!((request.time_zone.as_deref(), request.keep_times), (Some("Europe/Lisbon"), true));
}
