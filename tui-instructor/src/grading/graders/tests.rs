use lectern_proto::v1;

use super::{Holds, Progress};
use crate::tests::fake::rubrics::progress;
use crate::tests::fake::{Call, Fake};
use crate::tests::start_and_press;

pub fn answer(call: &mut Call<'_>, fake: &mut Fake) {
    call.query(|_: &Progress| fake.if_busy(progress));
    call.query(|_: &Holds| fake.rubric.holds.clone());
    call.change(|_: &v1::AssignGradersRequest| v1::AssignGradersResponse { changed: 20, progress: Some(progress()) });
}

#[test]
fn form_proposes_the_current_graders() {
    let (program, _) = start_and_press("enter enter A e ctrl-s");
    assert_eq!(program.last::<v1::AssignGradersRequest>().graders, ["grace", "tom"]);
    program.assert_shows("20 students have a new grader.");
}
