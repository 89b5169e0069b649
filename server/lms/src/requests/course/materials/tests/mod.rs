mod hidden;

use super::*;
use crate::fixture::{Class, HOUR_MS, RunResult, cs101, sample};
use lectern_proto::internal::v1::Advance;
use lectern_proto::v1::CourseState;

fn create_module(class: &mut Class, name: &str, release_at_ms: Option<i64>) -> v1::Module {
    class.send("tom", v1::CreateModuleRequest { name: name.into(), release_at_ms, ..cs101() }).unwrap().module.unwrap()
}

fn create(
    class: &mut Class,
    file: &str,
    change: impl FnOnce(&mut v1::CreateMaterialRequest),
) -> RunResult<v1::Material> {
    let upload_id = class.upload("tom", &[(file, b"content")]);
    let mut request = sample::material(file.split('.').next().unwrap(), &format!("Title of {file}"), upload_id);
    change(&mut request);
    Ok(class.send("tom", request)?.material.unwrap())
}

fn update(
    class: &mut Class,
    slug: &str,
    change: impl FnOnce(&mut v1::UpdateMaterialRequest),
) -> RunResult<v1::Material> {
    let mut request = v1::UpdateMaterialRequest { material: slug.into(), ..cs101() };
    change(&mut request);
    Ok(class.send("tom", request)?.material.unwrap())
}

fn visible_slugs(class: &Class, who: &str) -> Vec<String> {
    class.view_of(who).materials().unwrap().into_iter().map(|material| material.slug).collect()
}

fn get(class: &Class, who: &str, material: &str) -> RunResult<v1::Material> {
    Ok(class.ask(who, &v1::GetMaterialRequest { material: material.into(), ..cs101() })?.material.unwrap())
}

/// Both the material and its module must be released.
#[test]
fn student_sees_only_released_materials() {
    let mut class = Class::new();
    let soon = Some(class.world.now_ms + HOUR_MS);
    let week2 = create_module(&mut class, "Week 2", soon);
    create(&mut class, "open.md", |_| {}).unwrap();
    create(&mut class, "dated.pdf", |request| request.release_at_ms = soon).unwrap();
    let inside = create(&mut class, "inside.txt", |request| request.module_id = week2.module_id).unwrap();
    let file_id = inside.file.unwrap().file_id;
    let pages = v1::ReadPagesRequest { material: "inside".into(), ..cs101() };
    assert_eq!(visible_slugs(&class, "ada"), ["open"]);
    assert_eq!(visible_slugs(&class, "tom"), ["open", "dated", "inside"]);
    for hidden in ["dated", "inside", &inside.material_id] {
        assert_eq!(get(&class, "ada", hidden).unwrap_err(), "NOT_FOUND", "{hidden}");
    }
    assert_eq!(class.world.query("ada", |view| files::open_file(view, &file_id)).unwrap_err(), "NOT_FOUND");
    assert_eq!(class.world.query("ada", |view| material_file(view, &pages)).unwrap_err(), "NOT_FOUND");
    assert_eq!(class.ask("ada", &v1::ListModulesRequest { ..cs101() }).unwrap().modules, []);

    class.world.now_ms += HOUR_MS;
    assert_eq!(visible_slugs(&class, "ada"), ["open", "dated", "inside"]);
    assert!(class.can_open("ada", &file_id));
    assert_eq!(class.world.query("ada", |view| material_file(view, &pages)).unwrap().1.name, "inside.txt");
    assert_eq!(class.world.query("eve", |view| files::open_file(view, &file_id)).unwrap_err(), "NOT_FOUND");
    class.set_course_state(CourseState::Unpublished);
    assert_eq!(class.world.query("ada", |view| files::open_file(view, &file_id)).unwrap_err(), "NOT_FOUND");
}

#[test]
fn watchers_are_notified_at_release_time() {
    let mut class = Class::new();
    let soon = class.world.now_ms + HOUR_MS;
    let material = create(&mut class, "a.pdf", |request| request.release_at_ms = Some(soon)).unwrap();
    let creation_event = class.world.events.iter().find(|event| event.kind == EventKind::Material).unwrap();
    assert_eq!(creation_event.audience, Audience::Staff);
    // Postponing the release leaves a stale entry in the schedule. No event may be sent when that entry comes due.
    update(&mut class, "a", |request| request.release_at_ms = Some(soon + HOUR_MS)).unwrap();
    let was_notified = |class: &Class| class.world.events.iter().any(|event| event.id == material.material_id);
    class.world.now_ms = soon;
    class.send("", Advance::default()).unwrap();
    assert!(!was_notified(&class));
    class.world.now_ms = soon + HOUR_MS;
    class.send("", Advance::default()).unwrap();
    assert!(was_notified(&class));
    assert_eq!(class.world.events[0].audience, Audience::Course);
}

#[test]
fn lists_materials_by_module_and_position() {
    let mut class = Class::new();
    let (one, two) = (create_module(&mut class, "One", None), create_module(&mut class, "Two", None));
    for (slug, module_id) in [("a", &two.module_id), ("b", &one.module_id), ("c", &one.module_id)] {
        create(&mut class, slug, |request| request.module_id.clone_from(module_id)).unwrap();
    }
    create(&mut class, "d", |_| {}).unwrap();
    assert_eq!(visible_slugs(&class, "ada"), ["d", "b", "c", "a"]);
    update(&mut class, "c", |request| request.position = Some(0)).unwrap();
    assert_eq!(visible_slugs(&class, "ada"), ["d", "c", "b", "a"]);
    let mut request = v1::ListMaterialsRequest { page_size: 3, ..cs101() };
    let page = class.ask("ada", &request).unwrap();
    assert_eq!(page.materials.len(), 3);
    request.page_token = page.next_page_token;
    let page = class.ask("ada", &request).unwrap();
    assert_eq!((&*page.materials[0].slug, &*page.next_page_token), ("a", ""));
}

#[test]
fn detects_kind_from_file_extension() {
    for (name, kind) in [
        ("a.PDF", MaterialKind::Pdf),
        ("a.txt", MaterialKind::Text),
        ("a.b.md", MaterialKind::Markdown),
        ("a.zip", MaterialKind::Other),
        ("pdf", MaterialKind::Other),
    ] {
        assert_eq!(kind_of(name), kind, "{name}");
    }
}

#[test]
fn rejects_invalid_material_requests() {
    let mut class = Class::new();
    create(&mut class, "a.pdf", |_| {}).unwrap();
    let twice = create(&mut class, "a.txt", |_| {});
    assert_eq!(twice.unwrap_err(), "DUPLICATE_NAME");
    assert_eq!(create(&mut class, "b.txt", |request| request.slug = "B!".into()).unwrap_err(), "INVALID_ARGUMENT");
    assert_eq!(create(&mut class, "b.txt", |request| request.title = " ".into()).unwrap_err(), "INVALID_ARGUMENT");
    assert_eq!(create(&mut class, "b.txt", |request| request.module_id = "x".into()).unwrap_err(), "NOT_FOUND");
    assert_eq!(create(&mut class, "b.txt", |request| request.upload_id = "x".into()).unwrap_err(), "NOT_FOUND");
    let two_files = class.upload("tom", &[("a", b"x"), ("b", b"y")]);
    assert_eq!(create(&mut class, "b.txt", |request| request.upload_id = two_files).unwrap_err(), "INVALID_ARGUMENT");
    let other_users_upload = class.upload("ines", &[("a", b"x")]);
    assert_eq!(create(&mut class, "b.txt", |request| request.upload_id = other_users_upload).unwrap_err(), "NOT_FOUND");
    for (who, reason) in [("ada", "WRONG_ROLE"), ("eve", "NOT_FOUND")] {
        let refused = class.send(who, v1::DeleteMaterialRequest { material: "a".into(), ..cs101() });
        assert_eq!(refused.unwrap_err(), reason, "{who}");
    }
}

#[test]
fn replacing_or_deleting_material_removes_file() {
    let mut class = Class::new();
    let before = create(&mut class, "a.pdf", |_| {}).unwrap().file.unwrap();
    let upload_id = Some(class.upload("tom", &[("new.md", b"other content")]));
    let after = update(&mut class, "a", |request| request.upload_id = upload_id).unwrap();
    assert_eq!((after.kind(), &*after.file.as_ref().unwrap().name), (MaterialKind::Markdown, "new.md"));
    assert_eq!(class.world.query("tom", |view| files::open_file(view, &before.file_id)).unwrap_err(), "NOT_FOUND");
    class.send("tom", v1::DeleteMaterialRequest { material: "a".into(), ..cs101() }).unwrap();
    class.advance(0);
    for table in [Table::Materials, Table::MaterialsBySlug, Table::Files, Table::Chunks, Table::ChunkHolds] {
        assert_eq!(class.world.store.len(table), 0, "{table:?}");
    }
    create(&mut class, "a.pdf", |_| {}).expect("the slug is free again");
}

#[test]
fn only_empty_module_can_be_deleted() {
    let mut class = Class::new();
    let week1 = create_module(&mut class, "Week 1", None).module_id;
    create(&mut class, "a.pdf", |request| request.module_id.clone_from(&week1)).unwrap();
    let delete = |class: &mut Class, who: &str| {
        class.send(who, v1::DeleteModuleRequest { module_id: week1.clone(), ..cs101() }).map(|_| ())
    };
    assert_eq!(delete(&mut class, "tom"), Err("WRONG_STATE".into()));
    update(&mut class, "a", |request| request.module_id = Some(String::new())).unwrap();
    assert_eq!(delete(&mut class, "ada"), Err("WRONG_ROLE".into()));
    assert_eq!(delete(&mut class, "tom"), Ok(()));
    assert_eq!(class.world.store.len(Table::Modules), 0);
    assert!(class.world.events.iter().any(|event| event.kind == EventKind::Module && event.id == week1));
    assert_eq!(delete(&mut class, "tom"), Err("NOT_FOUND".into()));
}

#[test]
fn student_who_reopens_material_is_counted_once() {
    let mut class = Class::new();
    create(&mut class, "a.pdf", |_| {}).unwrap();
    for who in ["ada", "ada", "bob", "tom"] {
        class.send(who, v1::MarkOpenedRequest { material: "a".into(), ..cs101() }).unwrap();
    }
    assert!(get(&class, "ada", "a").unwrap().opened);
    assert_eq!(get(&class, "ada", "a").unwrap().opened_count, 0, "the open count is hidden from students");
    let staff_view = get(&class, "tom", "a").unwrap();
    assert_eq!((staff_view.opened, staff_view.opened_count), (false, 2));
}

#[test]
fn staff_see_when_students_first_opened_material() {
    let mut class = Class::new();
    create(&mut class, "a.pdf", |_| {}).unwrap();
    let begin = class.world.now_ms;
    for who in ["bob", "ada", "bob"] {
        class.world.now_ms += 1;
        class.send(who, v1::MarkOpenedRequest { material: "a".into(), ..cs101() }).unwrap();
    }
    let openings = |who: &str, page_token: &str| -> RunResult<(Vec<(String, i64)>, String)> {
        let request =
            v1::ListOpeningsRequest { material: "a".into(), page_size: 1, page_token: page_token.into(), ..cs101() };
        let page = class.ask(who, &request)?;
        let opened = page.openings.into_iter().map(|it| (it.student.unwrap().username, it.opened_at_ms - begin));
        Ok((opened.collect(), page.next_page_token))
    };
    let (first, token) = openings("tom", "").unwrap();
    let (second, end) = openings("tom", &token).unwrap();
    assert_eq!([first, second], [[("ada".to_owned(), 2)], [("bob".to_owned(), 1)]]);
    assert_eq!(end, "");
    assert_eq!(openings("ada", "").unwrap_err(), "WRONG_ROLE", "students can't list who opened a material");
}

#[test]
fn refuses_update_of_stale_revision() {
    let mut class = Class::new();
    create(&mut class, "a.md", |_| {}).unwrap();
    let mut update_first_revision = || update(&mut class, "a", |request| request.base_revision = Some(0));
    assert_eq!(update_first_revision().unwrap().revision, 1);
    assert_eq!(update_first_revision().unwrap_err(), "STALE_REVISION");

    let module_id = create_module(&mut class, "Week 1", None).module_id;
    let request = v1::UpdateModuleRequest { module_id, base_revision: Some(0), ..cs101() };
    let mut send = || class.send("tom", request.clone());
    assert_eq!(send().unwrap().module.unwrap().revision, 1);
    assert_eq!(send().unwrap_err(), "STALE_REVISION");
}
