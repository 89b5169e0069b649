//! The list of a course's modules and materials, and the forms for adding and editing them.

use jiff::tz::TimeZone;
use lectern_proto::v1;
use lectern_tui_kit::action::{Action, OPEN, Scope};
use lectern_tui_kit::remote::Failure;
use lectern_tui_kit::render_context::RenderContext;
use lectern_tui_kit::screen::{Confirm, Tone};
use lectern_tui_kit::shared::material::{self, ReaderScreen};
use lectern_tui_kit::text;
use lectern_tui_kit::widgets::form::{Field, Form};
use lectern_tui_kit::widgets::list::List;
use lectern_tui_kit::widgets::table::{Column, Table, Width};
use ratatui::text::Line;

use super::keys::{EDIT_MODULE, MATERIALS_SCOPE, NEW_MODULE, WHO_OPENED};
use super::openings::Openings;
use crate::app::effects::{Change, Effect, Made, Message};
use crate::app::model::Model;
use crate::app::program::Cx;
use crate::courses::course::form::{check_slug, zone_of};
use crate::legacy::form::{FormAction, FormScreen};
use crate::legacy::import;
use crate::legacy::listing::{Listing, Rows, screen_of};
use crate::ui::fields::{changed, changed_date, check_number};
use crate::ui::keys::{ADD, DELETE, EDIT};
use crate::ui::labels;

/// A row of the list, which is either a material or an empty module.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Row {
    module: Option<v1::Module>,
    material: Option<v1::Material>,
}

/// The list of a course's materials, grouped by module.
pub struct Materials {
    /// The course's slug.
    pub course: String,
}

impl Materials {
    fn zone(&self, model: &Model) -> TimeZone {
        zone_of(&self.course, model)
    }

    fn module_deletion(&self, module: &v1::Module) -> (Confirm, Change) {
        let question = Confirm {
            question: format!("Delete the module {}?", text::clean(&module.name)),
            consequence: "It contains no materials.".into(),
            yes: "delete".into(),
        };
        let (course, module_id) = (self.course.clone(), module.module_id.clone());
        (question, Change::DeleteModule(v1::DeleteModuleRequest { course, module_id }))
    }
}

impl Listing for Materials {
    type Row = Row;
    type Value = material::Library;

    const EVENTS: &'static [v1::EventKind] = &[v1::EventKind::Module, v1::EventKind::Material];
    const ROW_ACTIONS: &'static [Action] = &[OPEN, EDIT, DELETE, WHO_OPENED];
    const NO_SELECTION_MESSAGE: &'static str = "No material is selected.";
    const DELETED_MESSAGE: &'static str = "Material deleted.";

    fn scope(&self) -> &'static Scope {
        &MATERIALS_SCOPE
    }

    fn list(&self) -> Rows<Self> {
        let key = |row: &Row| match (&row.material, &row.module) {
            (Some(material), _) => material.material_id.clone(),
            (None, Some(module)) => module.module_id.clone(),
            (None, None) => String::new(),
        };
        List::with_rows(Table::new(columns(), key, "No materials yet. Press a to add one."), "the materials", rows)
    }

    fn title(&self) -> String {
        "materials".into()
    }

    fn heading(&self, _rows: &Rows<Self>) -> String {
        "Materials".into()
    }

    fn course(&self) -> Option<&str> {
        Some(&self.course)
    }

    fn read(&self) -> Effect {
        Effect::Read(crate::app::effects::Read::Library(self.course.clone()))
    }

    fn extract_response(message: Message) -> Option<Result<Self::Value, Failure>> {
        match message {
            Message::Library(library) => Some(library),
            _ => None,
        }
    }

    fn form(&self, row: Option<&Row>, rows: &Rows<Self>, model: &Model) -> Option<FormScreen> {
        let (zone, modules) = (self.zone(model), modules(rows));
        match row {
            None => {
                let selected_module = rows.selected().and_then(|row| row.module.as_ref());
                Some(add_form(&self.course, modules, selected_module, zone))
            }
            Some(row) => row.material.as_ref().map(|material| edit_form(&self.course, material, modules, zone)),
        }
    }

    fn open(&self, row: &Row, cx: &mut Cx<'_>) -> bool {
        if let Some(material) = &row.material {
            cx.push(ReaderScreen::new(&self.course, material.clone()));
        }
        true
    }

    fn confirmation(&self, action: &Action, rows: &Rows<Self>) -> Option<(Confirm, Change)> {
        let row = rows.selected().filter(|_| *action == DELETE)?;
        let Some(material) = &row.material else { return Some(self.module_deletion(row.module.as_ref()?)) };
        let opened = match material.opened_count {
            0 => "No student has opened it.".into(),
            count => format!("{} opened it.", text::count(count, "student")),
        };
        let question = Confirm {
            question: format!("Delete the material {} ({})?", material.slug, text::clean(&material.title)),
            consequence: format!("{opened} This also deletes its file."),
            yes: "delete".into(),
        };
        let request = v1::DeleteMaterialRequest { course: self.course.clone(), material: material.slug.clone() };
        Some((question, Change::DeleteMaterial(request)))
    }

    fn change_applied(&self, made: Made, cx: &mut Cx<'_>) {
        let deleted = if matches!(made, Made::DeleteModule(_)) { "Module deleted." } else { Self::DELETED_MESSAGE };
        cx.toast(Tone::Good, deleted);
    }

    fn disabled(&self, action: &Action, rows: &Rows<Self>) -> Option<String> {
        let row = rows.selected();
        match *action {
            OPEN | EDIT | WHO_OPENED if row.is_some_and(|row| row.material.is_none()) => {
                Some(Self::NO_SELECTION_MESSAGE.into())
            }
            EDIT_MODULE if row.is_none_or(|row| row.module.is_none()) => Some("This material is in no module.".into()),
            ADD if rows.value().is_none() => Some("The list of modules is not loaded yet.".into()),
            _ => None,
        }
    }

    fn act(&mut self, action: &Action, rows: &mut Rows<Self>, cx: &mut Cx<'_>) -> bool {
        let module = match *action {
            WHO_OPENED => {
                if let Some(material) = rows.selected().and_then(|row| row.material.clone()) {
                    cx.push(screen_of(Openings { course: self.course.clone(), material }));
                }
                return true;
            }
            NEW_MODULE => None,
            EDIT_MODULE => rows.selected().and_then(|row| row.module.as_ref()),
            _ => return false,
        };
        cx.push(module_form(&self.course, module, self.zone(cx.model)));
        true
    }
}

fn modules(rows: &Rows<Materials>) -> &[v1::Module] {
    rows.value().map(|library| library.modules.as_slice()).unwrap_or_default()
}

/// Builds the rows in module order. An empty module gets a row of its own, and materials without a module come last.
fn rows(library: &material::Library) -> Vec<Row> {
    let mut rows: Vec<Row> = Vec::new();
    let module_rows = |module: Option<&v1::Module>| -> Vec<Row> {
        let id = module.map(|module| module.module_id.as_str()).unwrap_or_default();
        let inside = library.materials.iter().filter(|material| material.module_id == id);
        inside.map(|material| Row { module: module.cloned(), material: Some(material.clone()) }).collect()
    };
    for module in &library.modules {
        let before = rows.len();
        rows.extend(module_rows(Some(module)));
        if rows.len() == before {
            rows.push(Row { module: Some(module.clone()), material: None });
        }
    }
    rows.extend(module_rows(None));
    rows
}

fn module_field(modules: &[v1::Module]) -> Field {
    let none = (String::new(), "none".to_owned());
    let options = modules.iter().map(|module| (module.module_id.clone(), module.name.clone()));
    Field::choice("module", "Module", std::iter::once(none).chain(options))
}

/// Builds the form for adding a material, with `preselected` as the initial choice of module.
fn add_form(course: &str, modules: &[v1::Module], preselected: Option<&v1::Module>, zone: TimeZone) -> FormScreen {
    let form = Form::new([
        Field::paths("file", "File").required().hint("PDF, text, Markdown, or anything else"),
        Field::text("title", "Title").hint("its first heading or its name, when left empty"),
        Field::text("slug", "Short name").hint("made from the file's name, when left empty").check(check_slug),
        module_field(modules).value(preselected.map_or("", |module| &module.module_id)),
        Field::start_date("release", "Released"),
    ]);
    let course = course.to_owned();
    FormScreen::new("Add a material", "the new material", form, move |form| {
        let path = import::one_path(form, "file")?;
        let stem = path.file_stem().map(|stem| stem.to_string_lossy().into_owned()).unwrap_or_default();
        let slug = form.text("slug");
        let request = v1::CreateMaterialRequest {
            course: course.clone(),
            slug: if slug.is_empty() { crate::courses::materials::command::slug_of(&stem) } else { slug },
            title: form.text("title"),
            module_id: form.choice("module").to_owned(),
            upload_id: String::new(),
            release_at_ms: form.date("release"),
        };
        Ok(FormAction::from(Change::AddMaterial { path, request }))
    })
    .zone(zone)
    .file_fields(&["file"])
    .note("Students see it immediately, or from its release date.")
    .on_success(|made, cx| {
        if let Made::CreateMaterial(v1::CreateMaterialResponse { material: Some(material) }) = made {
            cx.toast(Tone::Good, format!("Added \"{}\".", text::clean(&material.title)));
        }
    })
}

fn edit_form(course: &str, material: &v1::Material, modules: &[v1::Module], zone: TimeZone) -> FormScreen {
    let form = Form::new([
        Field::text("title", "Title").required().value(&material.title),
        module_field(modules).value(&material.module_id),
        Field::start_date("release", "Released").date_value(material.release_at_ms, &zone),
        Field::paths("file", "New file").hint("replaces the file; empty: it stays"),
    ]);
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
        if form.text("file").is_empty() {
            return Ok(FormAction::from(Change::UpdateMaterial(request)));
        }
        Ok(FormAction::from(Change::ReplaceMaterial { path: import::one_path(form, "file")?, request }))
    })
    .zone(zone)
    .file_fields(&["file"])
    .on_success(|made, cx| {
        if let Made::UpdateMaterial(v1::UpdateMaterialResponse { material: Some(material) }) = made {
            cx.toast(Tone::Good, format!("{} saved.", material.slug));
        }
    })
}

fn module_form(course: &str, module: Option<&v1::Module>, zone: TimeZone) -> FormScreen {
    let name = module.map(|module| module.name.clone()).unwrap_or_default();
    let position = module.map(|module| module.position.to_string()).unwrap_or_default();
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
        Ok(FormAction::from(match &before {
            None => {
                let (name, release_at_ms) = (form.text("name"), form.date("release"));
                Change::CreateModule(v1::CreateModuleRequest { course: course.clone(), name, release_at_ms })
            }
            Some(before) => Change::UpdateModule(v1::UpdateModuleRequest {
                course: course.clone(),
                module_id: before.module_id.clone(),
                name: changed(form, "name", &before.name),
                position: form
                    .text("position")
                    .parse::<u32>()
                    .ok()
                    .filter(|new_position| *new_position != before.position),
                release_at_ms: changed_date(form, "release", before.release_at_ms),
                base_revision: None,
            }),
        }))
    })
    .zone(zone)
    .on_success(|_, cx| cx.toast(Tone::Good, "Module saved."))
}

fn release_cell(row: &Row, ctx: &RenderContext) -> Line<'static> {
    let at = release_time(row);
    if at.is_none_or(|at| at <= ctx.now_ms)
        && let Some(texts) = row.material.as_ref().and_then(lectern_cli::courses::material::shown_with)
    {
        return Line::styled(texts, ctx.theme.dim);
    }
    match at {
        Some(lectern_proto::NEVER) => Line::styled("never", ctx.theme.warn),
        None => Line::styled("now", ctx.theme.dim),
        Some(at) if at <= ctx.now_ms => Line::styled(format!("since {}", ctx.time(at)), ctx.theme.dim),
        Some(at) => Line::styled(format!("from {}", ctx.time(at)), ctx.theme.warn),
    }
}

/// Returns the time when a row becomes visible to students. This is the module's release time or the material's,
/// whichever is later.
fn release_time(row: &Row) -> Option<i64> {
    let module = row.module.as_ref().and_then(|module| module.release_at_ms);
    let material = row.material.as_ref().and_then(|material| material.release_at_ms);
    module.max(material)
}

fn columns() -> Vec<Column<Row>> {
    let material_text =
        |row: &Row, get_text: fn(&v1::Material) -> String| row.material.as_ref().map(get_text).unwrap_or_default();
    vec![
        Column::new("module", Width::Fill(1), |row: &Row, ctx| {
            let name = row.module.as_ref().map(|module| module.name.clone());
            Line::styled(name.unwrap_or_else(|| ctx.glyphs.dash.into()), ctx.theme.dim)
        })
        .min_width(14),
        Column::new("material", Width::Fill(2), move |row: &Row, ctx| match &row.material {
            Some(material) => Line::raw(material.title.clone()),
            None => Line::styled("(empty module)", ctx.theme.dim),
        })
        .min_width(26),
        Column::new("kind", Width::Fixed(8), move |row: &Row, _| {
            Line::raw(material_text(row, |it| material::kind(it).into()))
        })
        .drop_order(3),
        Column::new("size", Width::Fixed(9), move |row: &Row, _| {
            Line::raw(material_text(row, |it| it.file.as_ref().map(|file| text::size(file.size)).unwrap_or_default()))
        })
        .right()
        .drop_order(4),
        Column::new("visible", Width::Fixed(22), release_cell).drop_order(1),
        Column::new("opened", Width::Fixed(6), |row: &Row, ctx| match &row.material {
            Some(material) => labels::count(material.opened_count, ctx),
            None => Line::default(),
        })
        .right()
        .drop_order(2),
    ]
}
