//! Sample explanations of course grades, and sample admission lists (who meets an assignment's prerequisite).

use lectern_proto::POINT;
use lectern_proto::v1::{self, ConditionState};

fn exam_condition(percent: i64, state: ConditionState) -> v1::ExplainedCondition {
    let value = |percent: i64| Some(v1::CalculatedValue { value: Some(percent * POINT), ..Default::default() });
    v1::ExplainedCondition {
        formula: "percent(exam) >= 40".into(),
        state: state.into(),
        subject: "percent(exam)".into(),
        value: value(percent),
        comparison: ">=".into(),
        needed: value(40),
    }
}

/// Returns the explanation of a course grade. The student passes only if a grade that isn't posted yet is counted.
pub fn course_grade(posted_only: bool) -> Box<v1::ExplainCourseGradeResponse> {
    let row = |condition| Some(v1::ExplainedRow { label: "pass".into(), conditions: vec![condition] });
    Box::new(if posted_only {
        let next = row(exam_condition(0, ConditionState::Open));
        v1::ExplainCourseGradeResponse { next, open: vec!["exam".into()], ..Default::default() }
    } else {
        v1::ExplainCourseGradeResponse { reached: row(exam_condition(55, ConditionState::Met)), ..Default::default() }
    })
}

pub fn admissions() -> Vec<v1::StudentAdmission> {
    let student = |name: &str, percent, state| v1::StudentAdmission {
        student: Some(v1::PersonRef { user_id: name.into(), username: name.to_lowercase(), name: name.into() }),
        admission: Some(v1::Admission {
            admitted: state == ConditionState::Met,
            waived: false,
            conditions: vec![exam_condition(percent, state)],
        }),
        ..Default::default()
    };
    vec![student("Ada", 55, ConditionState::Met), student("Bob", 39, ConditionState::NotMet)]
}
