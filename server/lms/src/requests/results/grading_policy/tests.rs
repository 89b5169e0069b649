use lectern_proto::POINT;

use super::*;
use crate::fixture::{Class, RunResult, cs101, on};

fn set(
    class: &mut Class,
    who: &str,
    revision: u64,
    levels: &[(&str, i64)],
) -> RunResult<v1::UpdateGradingPolicyResponse> {
    let level = |(name, from): &(&str, i64)| v1::GradingLevel { name: (*name).into(), from: *from };
    let request = v1::UpdateGradingPolicyRequest {
        policy: Some(GradingPolicy { levels: levels.iter().map(level).collect(), ..GradingPolicy::default() }),
        revision,
        ..cs101()
    };
    class.send(who, request)
}

const LETTERS: [(&str, i64); 3] = [("A", 9_000), ("B", 8_000), ("F", 0)];

#[test]
fn instructor_sets_scheme_and_members_read_it() {
    let mut class = Class::new();
    assert_eq!(set(&mut class, "tom", 0, &LETTERS).unwrap_err(), "WRONG_ROLE");
    assert_eq!(set(&mut class, "ines", 0, &[("A", 9_000)]).unwrap_err(), "INVALID_ARGUMENT");
    assert_eq!(set(&mut class, "ines", 0, &[("\u{202e}A", 0)]).unwrap_err(), "INVALID_ARGUMENT");
    assert_eq!(set(&mut class, "ines", 0, &LETTERS).unwrap().revision, 1);
    assert_eq!(set(&mut class, "ines", 0, &LETTERS).unwrap_err(), "STALE_REVISION");
    let request = v1::GetGradingPolicyRequest { ..cs101() };
    for who in ["ada", "tom", "ines"] {
        let read = class.ask(who, &request).unwrap();
        assert_eq!((read.policy.unwrap().levels.len(), read.revision), (3, 1), "{who}");
    }
    assert_eq!(class.ask("eve", &request).unwrap_err(), "NOT_FOUND");
}

#[test]
fn letter_grade_uses_rounded_percentage() {
    let mut class = Class::new();
    class.assignment("hw1", 20, |settings| settings.post_manually = false);
    set(&mut class, "ines", 0, &LETTERS).unwrap();
    let request = v1::SetGradeRequest {
        user: "ada".into(),
        // 89.995 %, which is shown as 90.00.
        score: 17 * POINT + 9_990,
        ..on("hw1")
    };
    class.send("tom", request).unwrap();
    let total = class.view_of("ada").my_grades().unwrap().total.unwrap();
    assert_eq!((total.current, total.current_level.as_str()), (Some(9_000), "A"));
}
