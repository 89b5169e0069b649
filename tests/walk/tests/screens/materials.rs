use std::time::Duration;

use lectern_proto::v1;
use lectern_walk::{Server, class};

use super::{class_file, focus, staff};

fn material(server: &Server, slug: &str) -> Option<v1::Material> {
    let request = v1::ListMaterialsRequest { course: "cs1".into(), ..Default::default() };
    server.call("ines", &request).unwrap().materials.into_iter().find(|it| it.slug == slug)
}

fn module(server: &Server, name: &str) -> Option<v1::Module> {
    let request = v1::ListModulesRequest { course: "cs1".into(), ..Default::default() };
    server.call("ines", &request).unwrap().modules.into_iter().find(|it| it.name == name)
}

#[test]
fn material_gets_only_a_chosen_module() {
    let server = class();
    let mut ines = staff(&server, "ines", "enter 3 a");
    ines.paste(&class_file("short.md"));
    ines.press("ctrl-s");
    ines.assert_shows("Added \"short\". Students can see it now.");
    assert_eq!(material(&server, "short").unwrap().module_id, "");

    ines.press("a");
    ines.paste(&class_file("double.py"));
    focus(&mut ines, "Module");
    ines.press("right ctrl-s");
    assert_eq!(material(&server, "double").unwrap().module_id, module(&server, "Week 1").unwrap().module_id);
}

#[test]
fn material_is_deleted_after_confirmation() {
    let server = class();
    let mut ines = staff(&server, "ines", "enter 3 x");
    ines.assert_shows("Delete the material notes (Loops)?");

    ines.press("n");
    assert!(material(&server, "notes").is_some());

    ines.press("x y");
    assert_eq!(material(&server, "notes"), None);
}

#[test]
fn empty_module_is_deleted_after_confirmation() {
    let server = class();
    server.run("ines module create cs1 'Week 2'");
    let mut ines = staff(&server, "ines", "enter 3 G x");
    ines.assert_shows("Delete the module Week 2?");

    ines.press("y");
    ines.assert_shows("Module deleted.");
    assert_eq!(module(&server, "Week 2"), None);
}

/// A colleague schedules a solution for later. Saving a form that was already open must not release it early.
#[test]
fn material_form_saves_only_edited_fields() {
    let server = class();
    server.run("ines module create cs1 'Week 2'");
    let mut ines = staff(&server, "ines", "enter 3 e");

    server.run("tom material edit cs1/notes --title Solution --module 'Week 2' --release 2026-12-01");
    let theirs = material(&server, "notes").unwrap();
    ines.press("ctrl-s");

    ines.assert_shows("notes saved.");
    assert_eq!(v1::Material { revision: theirs.revision, ..material(&server, "notes").unwrap() }, theirs);
}

#[test]
fn module_form_saves_only_edited_fields() {
    let server = class();
    server.run("ines module create cs1 'Week 2'");
    let mut ines = staff(&server, "ines", "enter 3 G M");

    server.run("tom module edit cs1 'Week 2' --name Solutions --position 1 --release 2026-12-01");
    let theirs = module(&server, "Solutions").unwrap();
    ines.press("ctrl-s");

    ines.assert_shows("Module saved.");
    assert_eq!(v1::Module { revision: theirs.revision, ..module(&server, "Solutions").unwrap() }, theirs);
}

#[test]
fn preview_says_that_more_pages_follow() {
    let mut ines = staff(&class(), "ines", "enter 3 end");
    // A preview loads once the selection rests.
    ines.wait(Duration::from_secs(1));
    ines.assert_shows("p01 is one of many paragraphs");

    ines.press(&"shift-down ".repeat(8));
    ines.assert_shows("… Open it to read on.");
}
