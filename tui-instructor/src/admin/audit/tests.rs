use lectern_proto::v1;

use super::{Accesses, AuditTrail};
use crate::tests::fake::data::{accesses, audit};
use crate::tests::fake::{Call, Fake, event};
use crate::tests::start_and_press;

pub fn answer(call: &mut Call<'_>, fake: &mut Fake) {
    call.query(|_: &AuditTrail| fake.if_busy(audit));
    call.query(|_: &Accesses| fake.if_busy(accesses));
}

#[test]
fn trail_reloads_after_a_new_entry() {
    for (pressed, course) in [("enter 8", "cs101"), ("U", "")] {
        let (mut program, _) = start_and_press(pressed);
        program.change(event(v1::EventKind::Audit));
        let courses: Vec<String> = program.sent::<AuditTrail>().into_iter().map(|it| it.filter.course).collect();
        assert_eq!(courses, [course; 2]);
    }
}

#[test]
fn server_log_leads_to_the_log_of_any_course() {
    start_and_press("U").0.assert_shows("Grades are in each course's own log.");

    let (program, _) = start_and_press("U L U");
    assert_eq!(program.last::<AuditTrail>().filter.course, "cs101");
}
