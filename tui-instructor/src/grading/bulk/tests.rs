use lectern_proto::v1::change_grades_request::What;
use lectern_proto::{POINT, v1};

use super::{BulkChange, PastChanges, PreviewChange};
use crate::tests::fake::data::grade_changes;
use crate::tests::fake::{Call, Fake, data};
use crate::tests::{keys, start_and_press};
use crate::ui::import::Preview;

pub fn answer(call: &mut Call<'_>, fake: &mut Fake) {
    call.query(|_: &PastChanges| fake.if_busy(grade_changes));
    call.query(|query: &PreviewChange| preview(query, 1));
    call.change(|_: &BulkChange| v1::ChangeGradesResponse {
        changed: 18,
        change_id: "b9".into(),
        ..Default::default()
    });
}

fn preview(query: &PreviewChange, plan: u8) -> Preview<BulkChange> {
    let rows = vec![
        data::import_row(2, v1::ImportAction::Update, "Chen Ning hw1", "9 becomes 7"),
        data::import_row(3, v1::ImportAction::Unchanged, "Ada Lovelace hw1", "stays 8: was changed since"),
    ];
    let planned = Some(v1::ChangeGradesRequest { plan: vec![plan], ..Default::default() });
    Preview {
        change: BulkChange { planned, ..query.change.clone() },
        rows,
        counts: vec![(1, "changed"), (1, "unchanged")],
    }
}

#[test]
fn curve_can_subtract_points() {
    let (mut program, _) = start_and_press("enter 6 l ~");
    program.type_text("-2");
    program.keys("shift-tab");
    program.type_text("question 3 was published before");
    program.keys("ctrl-s");
    let Some(What::Rule(v1::GradeRule { how, .. })) = program.last::<PreviewChange>().change.import.what else {
        panic!("no curve")
    };
    assert_eq!(how, Some(v1::grade_rule::How::Add(-2 * POINT)));
}

#[test]
fn stale_curve_preview_is_reloaded() {
    let (mut program, mut fake) = start_and_press("enter 6 u enter");
    program.keys("ctrl-s");
    program.answer_change::<BulkChange>(Err(data::stale_with("grades changed since you looked")));
    program.serve_with(&mut fake, |call| call.query(|query: &PreviewChange| preview(query, 2)));
    program.assert_shows("Failed: grades changed since you looked");
    keys(&mut program, &mut fake, "ctrl-s");
    assert_eq!(program.last::<BulkChange>().planned.unwrap().plan, [2]);
    program.assert_shows("Done: 18 changed, 0 unchanged.");
}

#[test]
fn preview_is_named_after_its_change() {
    for (pressed, title) in [("enter 6 ~ 2 shift-tab x ctrl-s", "/ curve"), ("enter 6 u enter", "/ undo")] {
        let (program, _) = start_and_press(pressed);
        program.assert_shows("Preview, not saved yet");
        program.assert_shows(title);
    }
}
