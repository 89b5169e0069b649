//! Tests of the screens for similar submissions, and of a change of time zone.

use lectern_proto::v1;

use super::{keys, start_and_press};

#[test]
fn changing_time_zone_keeps_local_times() {
    let (mut program, mut fake) = start_and_press("enter S tab tab tab tab");
    program.keys(&["backspace"; 6].join(" "));
    program.type_text("Lisbon");
    keys(&mut program, &mut fake, "ctrl-s");
    let request = program.last::<v1::UpdateCourseRequest>();
    assert_eq!((request.time_zone.as_deref(), request.keep_times), (Some("Europe/Lisbon"), true));
}
