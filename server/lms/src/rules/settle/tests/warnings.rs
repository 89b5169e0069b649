//! The preview of a score write shows only what its caller may see. The term simulator checks that it misses nothing.

use lectern_proto::POINT;
use lectern_proto::v1::score_write::Request;
use lectern_proto::v1::{self, ScoreWarningKind as Kind};

use super::clearing::points;
use super::rubric_by_tests;
use crate::fixture::{Class, RunResult, cs101, on};
use crate::rules::settle::fixture::{mark, set_grade};

/// Previews a 4 for Ada. Returns each warning's kind, and whether it is about her.
fn preview(class: &Class, who: &str) -> RunResult<Vec<(Kind, bool)>> {
    let request =
        v1::SetGradeRequest { user: "ada".into(), score: 4 * POINT, attempt: 1, base_revision: 1, ..on("hw1") };
    let write = Some(v1::ScoreWrite { request: Some(Request::SetGrade(request)) });

    let warnings = class.ask(who, &v1::PreviewScoreWriteRequest { course: "cs101".into(), write })?.warnings;
    Ok(warnings.iter().map(|it| (it.kind(), it.is_named)).collect())
}

#[test]
fn teammate_is_listed_only_within_the_callers_sections() {
    let mut class = Class::new();
    class.team_up();
    class.submit_as_team("hw1");
    set_grade(&mut class, "hw1", "ada", 1, 6, false);
    class.send("ines", v1::CreateSectionRequest { name: "A".into(), ..cs101() }).unwrap();
    class.move_to("ada", "A");
    class.limit_to("tom", &["A"]);

    assert_eq!(preview(&class, "ines").unwrap(), [(Kind::ReplacesTyped, true), (Kind::ReplacesTyped, false)]);
    assert_eq!(preview(&class, "tom").unwrap(), [(Kind::ReplacesTyped, true)]);
    assert!(preview(&class, "ada").is_err());
    assert_eq!(points(&class, "ada"), Some(6));
}

/// Any other typed total follows the marks without a warning.
#[test]
fn mark_that_raises_a_typed_zero_warns() {
    for (typed, expected) in [(0, vec![Kind::ReplacesTyped]), (5, Vec::new())] {
        let (mut checked, _) = rubric_by_tests();
        checked.submit("ada", "0");
        let class = &mut checked.class;
        mark(class, "hw1", "tests", 8, "");
        set_grade(class, "hw1", "ada", 1, typed, false);

        let change = v1::MarkChange {
            criterion: "tests".into(),
            points: Some(9 * POINT),
            base_revision: 1,
            ..Default::default()
        };
        let request = v1::SetMarksRequest { user: "ada".into(), attempt: 1, marks: vec![change], ..on("hw1") };
        let write = Some(v1::ScoreWrite { request: Some(Request::SetMarks(request)) });
        let preview = v1::PreviewScoreWriteRequest { course: "cs101".into(), write };
        let warnings = class.ask("ines", &preview).unwrap().warnings;

        let kinds: Vec<Kind> = warnings.iter().map(v1::ScoreWarning::kind).collect();
        assert_eq!(kinds, expected, "{typed}");
        assert!(warnings.iter().all(|it| it.was_typed && it.former_marks.is_empty()));
    }
}
