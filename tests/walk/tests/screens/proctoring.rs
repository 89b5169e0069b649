use lectern_proto::v1;
use lectern_walk::class;

use super::{select, staff_at};

#[test]
fn ending_a_quiz_bars_new_attempts_until_reopening() {
    let server = class();
    let start = v1::StartQuizAttemptRequest { course: "cs1".into(), assignment: "quiz".into(), ..Default::default() };
    let mut tom = staff_at(&server, "tom", "cs1/quiz");
    tom.choose("Watch a running quiz or exam");
    select(&mut tom, "cleo");

    tom.press("E ctrl-s");
    tom.assert_shows("barred");
    assert!(server.call("cleo", &start).is_err());

    tom.press("r ctrl-s");
    assert!(server.call("cleo", &start).unwrap().resumed);
}
