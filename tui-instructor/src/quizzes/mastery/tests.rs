use super::Topics;
use crate::tests::fake::{Call, Fake, quizzes};

pub fn answer(call: &mut Call<'_>, fake: &mut Fake) {
    call.query(|_: &Topics| fake.if_busy(quizzes::topics));
}
