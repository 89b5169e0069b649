use lectern_proto::v1;

use super::SavedComments;
use crate::tests::fake::rubrics::comments;
use crate::tests::fake::{Call, Fake};
use crate::tests::{keys, start_and_press};

pub fn answer(call: &mut Call<'_>, fake: &mut Fake) {
    call.query(|_: &SavedComments| fake.if_busy(comments));
    call.accept::<v1::SaveCommentRequest>();
    call.accept::<v1::DeleteCommentRequest>();
}

#[test]
fn deleting_asks_first_and_reloads_the_list() {
    let (mut program, mut fake) = start_and_press("enter enter enter alt-c x");
    assert_eq!(program.sent::<v1::DeleteCommentRequest>(), []);
    keys(&mut program, &mut fake, "y");
    assert_eq!(program.sent::<v1::DeleteCommentRequest>(), [super::delete("cs101", "k1")]);
    assert_eq!(program.sent::<SavedComments>().len(), 2);
}
