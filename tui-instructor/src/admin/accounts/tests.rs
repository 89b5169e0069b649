use lectern_test_kit::screens::Harness;

use super::Accounts;
use crate::home::Me;
use crate::home::screen::HomeScreen;
use crate::tests::fake::data::accounts;
use crate::tests::fake::{Call, Fake, NOW, Scenario, unreachable_failure};
use crate::tests::signed_in;

pub fn answer(call: &mut Call<'_>, fake: &mut Fake) {
    call.query(|_: &Accounts| fake.if_busy(accounts));
}

#[test]
fn accounts_screen_requires_admin() {
    let mut fake = Fake::new(Scenario::Busy);
    let mut model = signed_in();
    model.me = None;
    let mut program = Harness::new(model, HomeScreen::default(), NOW);
    program.serve_with(&mut fake, |call| call.refuse::<Me>(unreachable_failure()));
    program.keys("A");
    program.assert_shows("Only administrators can open this.");
}
