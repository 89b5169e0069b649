use lectern_proto::v1;
use lectern_tui_kit::operation::Operation;

use super::{Terms, delete};
use crate::tests::fake::data::terms;
use crate::tests::fake::{Call, Fake};
use crate::tests::{keys, start_and_press};

pub fn answer(call: &mut Call<'_>, fake: &mut Fake) {
    call.query(|_: &Terms| fake.if_busy(terms));
    call.accept::<v1::CreateTermRequest>();
    call.accept::<v1::UpdateTermRequest>();
    call.accept::<v1::DeleteTermRequest>();
}

#[test]
fn deleting_a_term_asks_first() {
    let (mut program, mut fake) = start_and_press("L t g x");
    assert!(!program.operations().iter().any(Operation::is_change));
    keys(&mut program, &mut fake, "y");
    assert_eq!(program.last::<v1::DeleteTermRequest>(), delete(&terms()[0].term_id));
    program.assert_shows("Term deleted.");
}
