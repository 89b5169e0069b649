//! The forms that add and edit materials and modules.

use jiff::tz::TimeZone;
use lectern_proto::v1;
use lectern_tui_kit::form_screen::FieldError;
use lectern_tui_kit::screen::Tone;
use lectern_tui_kit::text;
use lectern_tui_kit::widgets::form::{Field, Form};

use super::source::{self, Rewrite};
use super::{Add, Update};
use crate::app::{Cx, FormScreen, Job};
use crate::ui::course_fields::check_slug;
use crate::ui::fields::{changed, changed_date, check_number};
use crate::ui::import::one_path;

const WITHHELD: &str = "It looks like a solution, so it is hidden until you edit its release date.";

/// Returns true if a saved material is hidden, although the user has asked for another date.
fn is_withheld(material: &v1::Material, typed_ms: Option<i64>) -> bool {
    material.release_at_ms == Some(lectern_proto::NEVER) && material.release_at_ms != typed_ms
}

fn module_field(modules: &[v1::Module]) -> Field {
    let none = (String::new(), "no module".to_owned());
    let options = modules.iter().map(|module| (module.module_id.clone(), module.name.clone()));
    Field::choice("module", "Module", std::iter::once(none).chain(options))
}

pub fn add(course: &str, modules: &[v1::Module], zone: TimeZone) -> FormScreen {
    let form = Form::new([
        Field::paths("file", "File").required().hint("PDF, text, Markdown, or anything else"),
        Field::text("title", "Title").hint("its first heading or its name, when left empty"),
        Field::text("slug", "Short name").hint("made from the file's name, when left empty").check(check_slug),
        module_field(modules),
        Field::start_date("release", "Released"),
    ]);
    let course = course.to_owned();
    let modules = modules.to_vec();
    let course_zone = zone.clone();
    FormScreen::new("Add a material", "the new material", form, move |form| {
        let file = one_path(form, "file")?;
        let request = v1::CreateMaterialRequest {
            course: course.clone(),
            slug: form.text("slug"),
            title: form.text("title"),
            module_id: form.choice("module").to_owned(),
            upload_id: String::new(),
            release_at_ms: form.date("release"),
        };
        let typed_ms = request.release_at_ms;
        let module = modules.iter().find(|module| module.module_id == request.module_id);
        let release_ms = request.release_at_ms.max(module.and_then(|module| module.release_at_ms));
        let course = course.clone();
        let zone = course_zone.clone();
        Ok(Job::change(Add { file, request }, move |material, cx| {
            let state = cx.model.home_course(&course).map_or_default(v1::HomeCourse::state);
            let visibility = if is_withheld(&material, typed_ms) {
                WITHHELD.into()
            } else {
                describe_visibility(release_ms, state, cx.now_ms, &zone)
            };
            cx.toast(Tone::Good, format!("Added \"{}\". {visibility}", material.title));
        }))
    })
    .zone(zone)
    .file_fields(&["file"])
    .note("Students see it immediately, or from its release date.")
}

/// Says from when students see a new material. `release_ms` is the later of its own date and its module's.
pub(super) fn describe_visibility(
    release_ms: Option<i64>,
    course: v1::CourseState,
    now_ms: i64,
    zone: &TimeZone,
) -> String {
    match release_ms {
        Some(lectern_proto::NEVER) => "It is hidden from students.".into(),
        Some(at) if at > now_ms => {
            format!("Students see it from {} {}.", text::time(at, now_ms, zone), text::zone_name(at, zone))
        }
        _ if course == v1::CourseState::Unpublished => "Students see it once the course is published.".into(),
        _ => "Students can see it now.".into(),
    }
}

/// Builds the form for changing a material. With the `notes` of a Markdown file, it edits them too.
pub(super) fn edit(
    course: &str,
    material: &v1::Material,
    modules: &[v1::Module],
    zone: TimeZone,
    notes: Option<String>,
) -> FormScreen {
    let file_name = material.file.as_ref().map_or("the file", |file| &file.name);
    let text_field = notes.as_ref().map(|notes| {
        Field::body("text", "Text").max_bytes(source::MAX_BYTES).required().value(notes).hint("Markdown").rows(8)
    });
    let form = Form::new(text_field.into_iter().chain([
        Field::text("title", "Title").required().value(&material.title),
        module_field(modules).value(&material.module_id),
        Field::start_date("release", "Released").date_value(material.release_at_ms, &zone),
        Field::paths("file", "New file").hint(format!("replaces {file_name}; empty: it stays")),
    ]));
    let (course, before) = (course.to_owned(), material.clone());
    FormScreen::new(format!("Material {}", material.slug), "this change", form, move |form| {
        let request = v1::UpdateMaterialRequest {
            course: course.clone(),
            material: before.slug.clone(),
            title: changed(form, "title", &before.title),
            module_id: Some(form.choice("module").to_owned()).filter(|module| *module != before.module_id),
            position: None,
            release_at_ms: changed_date(form, "release", before.release_at_ms),
            upload_id: None,
            base_revision: None,
        };
        let file = if form.text("file").is_empty() { None } else { Some(one_path(form, "file")?) };
        let typed_ms = request.release_at_ms.or(before.release_at_ms);
        let report = move |material: v1::Material, cx: &mut Cx<'_>| {
            if is_withheld(&material, typed_ms) {
                return cx.toast(Tone::Plain, format!("{} saved. {WITHHELD}", material.slug));
            }
            cx.toast(Tone::Good, format!("{} saved.", material.slug));
        };

        let Some(old_text) = notes.as_ref().filter(|_| form.is_edited("text")) else {
            return Ok(Job::change(Update { file, request }, report));
        };
        if file.is_some() {
            return Err(FieldError { field: "file", message: "Either edit the text or give a new file.".into() });
        }

        // Keep the file's line endings, so that a course folder's plan shows only the edit.
        let ending = if old_text.contains("\r\n") { "\r\n" } else { "\n" };
        let text = form.text("text").replace('\n', ending);

        // A colleague's edit must not be overwritten.
        let request = v1::UpdateMaterialRequest { base_revision: Some(before.revision), ..request };
        Ok(Job::change(Rewrite { file: before.file.clone().unwrap_or_default(), text, request }, report))
    })
    .zone(zone)
    .file_fields(&["file"])
}

pub fn module(course: &str, module: Option<&v1::Module>, zone: TimeZone) -> FormScreen {
    let name = module.map_or_default(|module| module.name.clone());
    let position = module.map_or_default(|module| module.position.to_string());
    let release = module.and_then(|module| module.release_at_ms);
    let mut fields = vec![
        Field::text("name", "Name").required().value(&name),
        Field::start_date("release", "Released").date_value(release, &zone),
    ];
    if module.is_some() {
        fields.push(Field::text("position", "Position").value(&position).hint("from 1").check(check_number));
    }
    let (course, before) = (course.to_owned(), module.cloned());
    let title = if module.is_some() { format!("Module {name}") } else { "New module".into() };
    FormScreen::new(title, "this module", Form::new(fields), move |form| {
        let job = match &before {
            None => {
                let (name, release_at_ms) = (form.text("name"), form.date("release"));
                Job::save(v1::CreateModuleRequest { course: course.clone(), name, release_at_ms })
            }
            Some(before) => Job::save(v1::UpdateModuleRequest {
                course: course.clone(),
                module_id: before.module_id.clone(),
                name: changed(form, "name", &before.name),
                position: form.text("position").parse().ok().filter(|typed: &u32| *typed != before.position),
                release_at_ms: changed_date(form, "release", before.release_at_ms),
                base_revision: None,
            }),
        };
        Ok(job.saying("Module saved."))
    })
    .zone(zone)
}
