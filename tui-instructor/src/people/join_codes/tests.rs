use lectern_client::CreatedSecret;
use lectern_proto::v1;
use lectern_tui_kit::remote::Failure;

use super::{Create, JoinCodes, state};
use crate::tests::fake::data::join_codes;
use crate::tests::fake::{Call, Fake};
use crate::tests::start_and_press;

pub fn answer(call: &mut Call<'_>, fake: &mut Fake) {
    call.query(|_: &JoinCodes| fake.if_busy(join_codes));
    call.change(|_: &Create| CreatedSecret {
        response: v1::CreateJoinCodeResponse { join_code: join_codes().pop(), code: "7KQM-X2PA-94TV".into() },
        revoked: Vec::new(),
    });
}

#[test]
fn change_keeps_its_key_only_while_its_outcome_is_unknown() {
    let (mut program, _) = start_and_press("enter 2 J");
    let mut key_of_try = |transient| {
        program.keys("x y");
        let key = program.pending().last().unwrap().key().to_owned();
        program.answer_change::<v1::RevokeJoinCodeRequest>(Err(Failure { transient, ..Failure::local("no") }));
        key
    };
    let [lost, refused, next] = [true, false, false].map(&mut key_of_try);
    assert_eq!(lost, refused);
    assert_ne!(refused, next);
}

#[test]
fn state_says_why_a_code_no_longer_works() {
    let code = || v1::JoinCode { uses: 2, ..Default::default() };
    assert_eq!(state(&v1::JoinCode { works: true, ..code() }), "active");
    assert_eq!(state(&v1::JoinCode { revoked_at_ms: Some(1), ..code() }), "revoked");
    assert_eq!(state(&v1::JoinCode { max_uses: 2, ..code() }), "used up");
    assert_eq!(state(&code()), "expired");
}
