use lectern_proto::v1;

use super::accepted_message;
use crate::tests::fake::{Call, Fake};

pub fn answer(call: &mut Call<'_>, _fake: &mut Fake) {
    call.accept::<v1::DecideExtensionRequestRequest>();
}

#[test]
fn message_says_when_earlier_attempt_still_counts() {
    let message = |attempt| accepted_message(2, " of Ada", Some(v1::Counted { attempt, ..v1::Counted::default() }));
    assert_eq!(message(1), "Granted. Attempt 1 of Ada still counts. `submission choose` makes attempt 2 count.");
    assert_eq!(message(2), "Granted as attempt 2 of Ada.");
}
