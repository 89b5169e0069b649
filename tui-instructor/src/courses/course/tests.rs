use lectern_proto::v1;

use super::{AllCourses, Course, Create, SetState};
use crate::courses::folder::{CopyOptions, PreviewCopy};
use crate::tests::fake::data::{course, stale};
use crate::tests::fake::{Call, Fake};
use crate::tests::{keys, start_and_press};
use crate::ui::import::Preview;

pub fn answer(call: &mut Call<'_>, fake: &mut Fake) {
    call.query(|_: &AllCourses| fake.if_busy(|| vec![course()]));
    call.change(|_: &Create| course());
    call.accept::<SetState>();
    call.change(|request: &v1::UpdateCourseRequest| v1::UpdateCourseResponse {
        course: Some(v1::Course { state: request.state.unwrap_or(course().state), ..course() }),
        moved_dates: 0,
    });
    call.change(|options: &CopyOptions| options.to.clone());
    call.query(|PreviewCopy(options): &PreviewCopy| {
        let row = v1::ImportRow {
            action: v1::ImportAction::Create.into(),
            subject: "hw1".into(),
            message: "due Mon 2027-04-12 23:59; in cs101 it was Tue 2026-11-24 23:59".into(),
            ..Default::default()
        };
        Preview { change: options.clone(), rows: vec![row], counts: vec![(1, "assignments")] }
    });
}

#[test]
fn form_preserves_concurrent_syllabus_edit() {
    type Save = v1::UpdateCourseRequest;
    let (mut program, mut fake) = start_and_press("enter S tab end !");
    program.keys("ctrl-s");
    program.answer_change::<Save>(Err(stale()));
    program.answer_query::<Course>(Ok(v1::Course { revision: 3, syllabus: "Loops and proofs.".into(), ..course() }));
    keys(&mut program, &mut fake, "ctrl-s");
    let request = program.last::<Save>();
    assert_eq!((request.base_revision, request.syllabus), (Some(3), None));
    assert_eq!(request.title.as_deref(), Some("Introduction to Programming!"));
}
