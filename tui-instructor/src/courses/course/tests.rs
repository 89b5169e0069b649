use lectern_proto::v1;

use super::AllCourses;
use crate::courses::folder::{CopyOptions, PreviewCopy};
use crate::tests::fake::data::course;
use crate::tests::fake::{Call, Fake};
use crate::ui::import::Preview;

pub fn answer(call: &mut Call<'_>, fake: &mut Fake) {
    call.query(|_: &AllCourses| fake.if_busy(|| vec![course()]));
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
