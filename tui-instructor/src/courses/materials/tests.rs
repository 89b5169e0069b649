use lectern_features::courses::material::Materials;
use lectern_proto::v1;
use lectern_tui_kit::operation::Operation;

use super::{Add, Openings, Update, title_of};
use crate::tests::fake::data::{library, openings};
use crate::tests::fake::{Call, Fake};
use crate::tests::{keys, start_and_press};

pub fn answer(call: &mut Call<'_>, fake: &mut Fake) {
    call.query(|_: &Materials| fake.if_busy(library));
    call.query(|_: &Openings| fake.if_busy(openings));
    call.accept::<Add>();
    call.accept::<Update>();
    call.accept::<v1::DeleteMaterialRequest>();
    call.accept::<v1::CreateModuleRequest>();
    call.accept::<v1::UpdateModuleRequest>();
    call.accept::<v1::DeleteModuleRequest>();
}

#[test]
fn material_gets_only_a_chosen_module() {
    let (mut program, mut fake) = start_and_press("enter 3 a");
    program.type_text("notes.md");
    keys(&mut program, &mut fake, "ctrl-s");
    assert_eq!(program.last::<Add>().request.module_id, "");

    keys(&mut program, &mut fake, "a n tab tab tab right ctrl-s");
    assert_eq!(program.last::<Add>().request.module_id, "m1");
}

#[test]
fn deleting_material_asks_for_confirmation() {
    let (mut program, mut fake) = start_and_press("enter 3 x");
    program.assert_shows("Delete the material notes-1 (Values and names)?");
    keys(&mut program, &mut fake, "n");
    assert!(!program.operations().iter().any(Operation::is_change));
    keys(&mut program, &mut fake, "x y");
    let request = program.last::<v1::DeleteMaterialRequest>();
    assert_eq!(request.material, "notes-1");
}

#[test]
fn deletes_empty_module_after_confirmation() {
    let (mut program, mut fake) = start_and_press("enter 3 j x");
    program.assert_shows("Delete the module Week 2?");
    keys(&mut program, &mut fake, "y");
    assert_eq!(program.last::<v1::DeleteModuleRequest>().module_id, "m2");
    program.assert_shows("Module deleted.");
}

/// A colleague has scheduled a solution for later release. Correcting that material's title must not release it early.
#[test]
fn forms_send_only_edited_fields() {
    let (program, _) = start_and_press("enter 3 e ctrl-s j M ctrl-s");
    let request =
        v1::UpdateMaterialRequest { course: "cs101".into(), material: "notes-1".into(), ..Default::default() };
    assert_eq!(program.last::<Update>(), Update { file: None, request });
    let request = v1::UpdateModuleRequest { course: "cs101".into(), module_id: "m2".into(), ..Default::default() };
    assert_eq!(program.last::<v1::UpdateModuleRequest>(), request);
}

#[test]
fn title_is_the_first_heading_or_the_name() {
    let dir = tempfile::tempdir().unwrap();
    let title = |name: &str, text: &str| {
        std::fs::write(dir.path().join(name), text).unwrap();
        title_of(&dir.path().join(name))
    };
    assert_eq!(title("week4.md", "# Week 4: Dictionaries\n"), "Week 4: Dictionaries");
    assert_eq!([title("plain.md", "No heading."), title("loop.py", "# a comment")], ["plain", "loop"]);
}
