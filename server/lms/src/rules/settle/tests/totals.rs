//! The course grades in a preview. These courses have no grading scheme.

use lectern_proto::v1;
use lectern_proto::v1::rule_change::Request;

use crate::fixture::{Class, cs101, on};
use crate::rules::settle::fixture::update;

/// Ada has 85 and Bob has 60 of 100 points. A second assignment is still ungraded.
fn graded_class() -> Class {
    let mut class = Class::new();
    for slug in ["essay", "exam"] {
        class.create_work("ines", slug, |_| {}).unwrap();
    }
    class.give_points("essay", "ada", 85);
    class.give_points("essay", "bob", 60);
    class
}

/// Returns each listed student with the grade before and after, and whether it is the final grade.
fn totals(class: &Class, who: &str, request: Request) -> Vec<String> {
    let changes = vec![v1::RuleChange { request: Some(request) }];
    let preview = class.ask(who, &v1::PreviewRuleChangesRequest { changes, ..cs101() }).unwrap();
    let describe = |it: v1::TotalChange| {
        let grade = if it.is_final { "final" } else { "current" };
        format!("{} {grade} {:?} {:?}", it.student.unwrap().username, it.before, it.after)
    };

    let mut rows: Vec<_> = preview.total_changes.into_iter().map(describe).collect();
    rows.sort();
    rows
}

#[test]
fn first_weight_blanks_current_grades() {
    let settings = Some(v1::AssignmentGroupSettings { name: "Homework".into(), weight: 6000, ..Default::default() });
    let request = v1::CreateAssignmentGroupRequest { slug: "homework".into(), settings, ..cs101() };

    let rows = totals(&graded_class(), "ines", Request::CreateAssignmentGroup(request));
    assert_eq!(rows, ["ada current Some(8500) None", "bob current Some(6000) None"]);
}

#[test]
fn ungraded_work_moves_only_final_grades() {
    let rows = totals(&graded_class(), "ines", Request::DeleteAssignment(on("exam")));
    assert_eq!(rows, ["ada final Some(4250) Some(8500)", "bob final Some(3000) Some(6000)"]);
}

#[test]
fn new_title_moves_no_grade() {
    let class = graded_class();
    let request = update(&class, "essay", false, |it| it.title = "Essay 1".into());
    assert_eq!(totals(&class, "ines", request), [""; 0]);
}

#[test]
fn limited_assistant_sees_only_their_section() {
    let mut class = graded_class();
    class.send("ines", v1::CreateSectionRequest { name: "A".into(), ..cs101() }).unwrap();
    class.put_in_toms_section("ada", "A");

    class.create_work("ines", "lab", |it| it.sections = vec!["A".into()]).unwrap();
    assert_eq!(totals(&class, "tom", Request::DeleteAssignment(on("lab"))), ["ada final Some(2833) Some(4250)"]);
}
