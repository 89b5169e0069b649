use lectern_proto::v1;

use super::{Counts, Request, Requests};
use crate::tests::fake::{Call, Fake, data};
use crate::tests::{keys, start_and_press};

pub fn answer(call: &mut Call<'_>, fake: &mut Fake) {
    let all = || Request::merge(vec![data::time_request()], data::late_work_requests(), data::regrades());
    call.query(|_: &Requests| fake.if_busy(all));
}

/// Returns the list of a course that has only these requests.
pub fn listed(late_work: Vec<v1::ExtensionRequest>, regrades: Vec<v1::Thread>) -> Vec<Request> {
    Request::merge(Vec::new(), late_work, regrades)
}

#[test]
fn count_names_a_single_kind() {
    assert_eq!(Counts { late_work: 2, ..Counts::default() }.label(), "2 late-work requests");
    assert_eq!(Counts { extensions: 1, late_work: 0, regrades: 2 }.label(), "3 requests");
}

#[test]
fn kind_filter_toggles() {
    let (mut program, mut fake) = start_and_press("r E");
    program.assert_shows("Extension requests in cs101");
    program.assert_hides("late work");

    keys(&mut program, &mut fake, "E");
    for kind in ["extension", "late work", "regrade "] {
        program.assert_shows(kind);
    }
}
