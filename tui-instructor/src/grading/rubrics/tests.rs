use lectern_frontend::session::args::AssignmentRef;
use lectern_proto::v1;
use lectern_test_kit::screens::Harness;
use lectern_tui_kit::program::KitAnswer;
use lectern_tui_kit::remote::Failure;
use lectern_tui_kit::screen::{KitWork, Work};

use super::screen::RubricScreen;
use super::to_toml;
use crate::app::Instructor;
use crate::tests::fake::{Call, Fake, rubric};
use crate::tests::start_on;

pub fn answer(call: &mut Call<'_>, _fake: &mut Fake) {
    call.change(|_: &v1::SetRubricRequest| v1::SetRubricResponse { rubric: Some(rubric()), changed: 2, more: false });
}

#[test]
fn edited_text_is_unsaved_until_the_server_has_it() {
    let mut fake = Fake::with_rubric();
    let mut program = start_on(RubricScreen::new(AssignmentRef::new("cs101", "hw1")), &mut fake);
    let edited = to_toml(&rubric().criteria[1..]);
    // Returns the text that the editor opened with.
    let edit = |program: &mut Harness<Instructor>| {
        program.keys("E");
        let editor = program.take_kit().unwrap();
        program.finish_kit(&editor, KitAnswer::Edited(Ok(edited.clone())));
        let Work::Kit(KitWork::Edit { text, .. }) = editor.work else { panic!("no editor") };
        text
    };
    edit(&mut program);
    program.answer_change::<v1::SetRubricRequest>(Err(Failure::local("no")));
    assert_eq!(edit(&mut program), edited);
    program.serve(&mut fake);
    program.assert_shows("2 grades have a new score");
    assert_ne!(edit(&mut program), edited);
}
