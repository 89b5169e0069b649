use lectern_proto::v1;

use super::{CourseGrade, Marks, Scores, set_score};
use crate::app::model::AssignmentRef;
use crate::tests::fake::formulas::course_grade;
use crate::tests::fake::{Call, Fake};

pub fn answer(call: &mut Call<'_>, fake: &mut Fake) {
    call.query(|query: &CourseGrade| *course_grade(query.posted_only));
    call.query(|_: &Scores| Vec::new());
    call.query(|query: &Marks| v1::GetMarkingResponse {
        marking: fake.rubric.marking(&query.work_ref.user),
        grade: None,
    });
    call.change(|_: &v1::PostGradesRequest| v1::PostGradesResponse { changed: 1 });
}

#[test]
fn new_score_keeps_the_waiver_only_for_the_same_attempt() {
    let current = v1::Grade {
        attempt: 1,
        revision: 4,
        late_waived: true,
        own: true,
        feedback: "Good.".into(),
        ..Default::default()
    };
    let set = |attempt| set_score(&AssignmentRef::new("cs101", "hw1"), "ada", 7, attempt, Some(current.clone()));
    assert!(set(1).waive_late && !set(2).waive_late);
    assert_eq!((set(2).base_revision, &*set(2).feedback, set(2).only_this_student), (4, "Good.", true));
}
