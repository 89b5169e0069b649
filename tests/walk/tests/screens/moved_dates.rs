use lectern_proto::v1;
use lectern_walk::class;

use super::{select, staff, student_at};

/// The app works out the moved date itself, so it must agree with the server.
#[test]
fn extension_shows_the_date_that_an_outage_moved() {
    let server = class();
    let outage = server.call("ines", &v1::ListOutagesRequest::default()).unwrap().outages[0];
    let due = Some(v1::OverriddenDate { at_ms: Some(outage.started_at_ms + 1) });
    let request = v1::SetOverrideRequest {
        course: "cs1".into(),
        assignment: "double".into(),
        user: "eva".into(),
        settings: Some(v1::OverrideSettings { due, ..Default::default() }),
        ..Default::default()
    };
    server.call("ines", &request).unwrap();

    let request = v1::GetAssignmentRequest { course: "cs1".into(), assignment: "double".into() };
    let due_at_ms = server.call("eva", &request).unwrap().assignment.unwrap().settings.unwrap().due_at_ms.unwrap();
    assert!(due_at_ms > outage.ended_at_ms);

    let mut ines = staff(&server, "ines", "enter");
    select(&mut ines, "double");
    ines.press("o");
    let minutes = due_at_ms / 60_000;
    ines.assert_shows(&format!("{:02}:{:02}", minutes / 60 % 24, minutes % 60));
}

#[test]
fn student_reads_why_the_due_date_moved() {
    let mut bob = student_at(&class(), "bob", "cs1/essay");
    bob.assert_shows("moved after an outage");

    // An extension has moved this one.
    bob.choose("cs1/double");
    bob.assert_shows("What to do");
    bob.assert_hides("outage");
}
