use lectern_proto::v1;

use super::Topics;
use super::stuck::{StuckStudent, StuckStudents};
use crate::tests::fake::{Call, Fake, data, quizzes};
use crate::tests::start_and_press;

fn stuck_students() -> Vec<StuckStudent> {
    let student = |number, percent, style: v1::ExplanationStyle| StuckStudent {
        person: data::person(number),
        mastery: v1::TopicMastery {
            answers: 10,
            right: percent / 10,
            percent: Some(percent),
            style: style.into(),
            ..Default::default()
        },
        has_asked: number > 0,
    };
    let struggling = v1::ExplanationStyle::WorkedExample;
    vec![student(0, 20, struggling), student(1, 30, struggling), student(2, 60, v1::ExplanationStyle::Hints)]
}

pub fn answer(call: &mut Call<'_>, fake: &mut Fake) {
    call.query(|_: &Topics| fake.if_busy(quizzes::topics));
    call.query(|_: &StuckStudents| fake.if_busy(stuck_students));
}

#[test]
fn different_count_is_explained() {
    let (program, _) = start_and_press("enter 4 T enter");
    program.assert_shows("2 struggling");
    program.assert_shows("4 by quizzes and practice alone");
}
