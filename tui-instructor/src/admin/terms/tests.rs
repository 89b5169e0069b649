use super::Terms;
use crate::tests::fake::data::terms;
use crate::tests::fake::{Call, Fake};

pub fn answer(call: &mut Call<'_>, fake: &mut Fake) {
    call.query(|_: &Terms| fake.if_busy(terms));
}
