use lectern_proto::v1;
use lectern_walk::{Server, class};

use super::practice::release_sums;
use super::{select, staff_at};

/// Answers until five answers have counted. A round repeats missed questions, and those don't count.
fn practise_sums(server: &Server, username: &str, answer: &str) {
    let answer_next = |_: &u32| {
        let next = v1::PractiseRequest { course: "cs1".into(), topic: "sums".into() };
        let number = server.call(username, &next).unwrap().question.unwrap().number;
        let answer = Some(v1::Answer { text: answer.into(), ..Default::default() });
        server.call(username, &v1::AnswerPracticeRequest { course: "cs1".into(), number, answer }).unwrap().counted
    };
    assert_eq!((0..20).filter(answer_next).take(5).count(), 5);
}

#[test]
fn struggling_count_opens_its_students() {
    let server = class();
    release_sums(&server);
    for (username, answer) in [("ada", "1"), ("dan", "1"), ("eva", "0")] {
        practise_sums(&server, username, answer);
    }

    for (username, count) in [("ines", "2 struggling"), ("lena", "1 struggling")] {
        let mut user = staff_at(&server, username, "cs1/threads");
        user.press("T");
        select(&mut user, "sums");
        user.assert_shows(count);

        user.press("enter");
        user.assert_shows(count);
        user.assert_shows("Name of ada");
        user.assert_hides("Name of eva");
        assert_eq!(user.screen().contains("Name of dan"), username == "ines");
    }
}
