//! The list of a course's modules and materials.

use lectern_frontend::features::courses::material::Materials;
use lectern_frontend::features::courses::material_rows::{Entry, Folds};
use lectern_proto::v1;
use lectern_tui_kit::action::{Action, OPEN};
use lectern_tui_kit::list_screen::{ListScreen, Listing};
use lectern_tui_kit::render_context::RenderContext;
use lectern_tui_kit::screen::{About, Confirm, Screen};
use lectern_tui_kit::shared::material::{self, ReaderScreen};
use lectern_tui_kit::text;
use lectern_tui_kit::widgets::live_table::LiveTable;
use lectern_tui_kit::widgets::preview::Preview;
use lectern_tui_kit::widgets::table::{Column, Table, Width};
use ratatui::text::Line;

use super::keys::{EDIT_MODULE, MATERIALS_SCOPE, WHO_OPENED};
use super::source::{Source, editable_file};
use super::{delete, delete_module, form, openings};
use crate::app::previews::Pane;
use crate::app::{Cx, Instructor, Job, Rows};
use crate::ui::course_fields::zone_of;
use crate::ui::keys::{ADD, DELETE, EDIT};
use crate::ui::labels;

/// A row of the list, which is a material, a directory or an empty module.
#[derive(Clone, Debug, Default, PartialEq)]
struct Row {
    module: Option<v1::Module>,
    entry: Option<Entry>,
}

impl Row {
    fn material(&self) -> Option<&v1::Material> {
        self.entry.as_ref()?.material()
    }

    fn directory(&self) -> Option<&Entry> {
        self.entry.as_ref().filter(|entry| entry.material().is_none())
    }

    fn files(&self) -> &[v1::Material] {
        self.entry.as_ref().map_or_default(Entry::files)
    }
}

/// Returns the screen that lists the materials of the course with this slug, grouped by module.
pub fn list(course: &str) -> impl Screen<Instructor> + use<> {
    ListScreen::new(List { course: course.to_owned(), folds: Folds::default() })
}

struct List {
    course: String,
    folds: Folds,
}

impl Listing<Instructor> for List {
    type Row = Row;
    type Query = Materials;

    const HEADING: &'static str = "Materials";
    const ROW_ACTIONS: &[Action] = &[OPEN, EDIT, DELETE, WHO_OPENED];
    const NO_SELECTION_MESSAGE: &str = "No material is selected.";

    fn about(&self) -> About {
        About::new(&MATERIALS_SCOPE, "materials")
    }

    fn list(&self) -> Rows<Self> {
        let key = |row: &Row| match (&row.entry, &row.module) {
            (Some(entry), _) => entry.key(),
            (None, Some(module)) => module.module_id.clone(),
            (None, None) => String::new(),
        };
        let table = Table::new(columns(), key, format!("No materials yet. Press {ADD} to add one."));
        LiveTable::with_rows(
            Materials { course: self.course.clone() },
            table,
            "the materials",
            |it: &material::Library| arrange(it, &Folds::default()),
        )
    }

    fn disabled(&self, action: &Action, rows: &Rows<Self>) -> Option<String> {
        let row = rows.selected();
        match *action {
            EDIT | DELETE | WHO_OPENED if row.and_then(Row::directory).is_some() => {
                Some(format!("This is a folder. Press {OPEN} to list its files."))
            }
            OPEN | EDIT | WHO_OPENED if row.is_some_and(|row| row.entry.is_none()) => {
                Some(Self::NO_SELECTION_MESSAGE.into())
            }
            EDIT_MODULE if row.is_none_or(|row| row.module.is_none()) => Some("This material is in no module.".into()),
            ADD if rows.value().is_none() => Some("The list of modules is not loaded yet.".into()),
            _ => None,
        }
    }

    fn row_label(action: &Action, row: &Row) -> Option<&'static str> {
        (*action == EDIT && row.material().and_then(editable_file).is_some()).then_some("edit text")
    }

    fn act(&mut self, action: &Action, rows: &mut Rows<Self>, cx: &mut Cx<'_>) -> bool {
        if *action == OPEN
            && let Some(directory) = rows.selected().and_then(Row::directory)
        {
            self.folds.toggle(directory);
            let folds = self.folds.clone();
            rows.rearrange(move |it: &material::Library| arrange(it, &folds));
            return true;
        }

        let course = &self.course;
        let zone = zone_of(course, cx.model);
        let modules = rows.value().map_or_default(|library| &*library.modules);
        let module = rows.selected().and_then(|row| row.module.as_ref());
        match (*action, rows.selected().and_then(Row::material), module) {
            (ADD, ..) => cx.push(form::add(course, modules, zone)),
            (OPEN, Some(material), _) => cx.push(ReaderScreen::new(course, material.clone())),
            (EDIT, Some(material), _) => edit(course, material, modules, cx),
            (WHO_OPENED, Some(material), _) => cx.push(openings::list(course, material)),
            (DELETE, Some(material), _) => _ = cx.start(material_deletion(course, material)),
            (DELETE, None, Some(module)) => _ = cx.start(module_deletion(course, module)),
            (EDIT_MODULE, ..) => cx.push(form::module(course, module, zone)),
            _ => return false,
        }
        true
    }

    fn preview(&self, row: &Row, pane: &Pane<'_>) -> Option<Preview> {
        let Some(entry) = &row.entry else {
            let lines = pane.note(&format!("This module has no materials yet. Press {ADD} to add one."));
            return Some(Preview { title: row.module.as_ref()?.name.clone(), lines });
        };
        Some(material::preview(&self.course, entry, pane))
    }
}

/// Opens a material's form. For Markdown notes, first fetches their text.
fn edit(course: &str, material: &v1::Material, modules: &[v1::Module], cx: &mut Cx<'_>) {
    let zone = zone_of(course, cx.model);
    let Some(file) = editable_file(material) else { return cx.push(form::edit(course, material, modules, zone, None)) };

    let source = Source(file.clone());
    let course = course.to_owned();
    let material = material.clone();
    let modules = modules.to_vec();
    cx.start(Job::query(source, move |notes, cx| cx.push(form::edit(&course, &material, &modules, zone, Some(notes)))));
}

fn material_deletion(course: &str, material: &v1::Material) -> Job {
    let opened = match material.opened_count {
        0 => "No student has opened it.".into(),
        count => format!("{} opened it.", text::count(count, "student")),
    };
    Job::save(delete(course, &material.slug)).saying("Material deleted.").confirm(Confirm {
        question: format!("Delete the material {} ({})?", material.slug, material.title),
        consequence: format!("{opened} This also deletes its file."),
        yes: "delete".into(),
    })
}

fn module_deletion(course: &str, module: &v1::Module) -> Job {
    Job::save(delete_module(course, &module.module_id)).saying("Module deleted.").confirm(Confirm {
        question: format!("Delete the module {}?", module.name),
        consequence: "It contains no materials.".into(),
        yes: "delete".into(),
    })
}

/// Builds the rows in module order. An empty module gets a row of its own, and materials without a module come last.
fn arrange(library: &material::Library, folds: &Folds) -> Vec<Row> {
    let mut rows: Vec<Row> = Vec::new();
    let module_rows = |module: Option<&v1::Module>| -> Vec<Row> {
        let id = module.map_or_default(|module| module.module_id.as_str());
        let inside: Vec<_> = library.materials.iter().filter(|material| material.module_id == id).collect();
        folds.entries(&inside).into_iter().map(|entry| Row { module: module.cloned(), entry: Some(entry) }).collect()
    };
    for module in &library.modules {
        let before = rows.len();
        rows.extend(module_rows(Some(module)));
        if rows.len() == before {
            rows.push(Row { module: Some(module.clone()), entry: None });
        }
    }
    rows.extend(module_rows(None));
    rows
}

fn release_cell(row: &Row, ctx: &RenderContext) -> Line<'static> {
    if row.files().windows(2).any(|pair| pair[0].release_at_ms != pair[1].release_at_ms) {
        return Line::styled("varies", ctx.theme.warn);
    }

    let at = release_time(row);
    if at.is_none_or(|at| at <= ctx.now_ms)
        && let Some(texts) = row.material().and_then(lectern_frontend::features::courses::material::shown_with)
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
    let material = row.files().first().and_then(|material| material.release_at_ms);
    module.max(material)
}

fn columns() -> Vec<Column<Row>> {
    vec![
        Column::new("module", Width::Fill(1), |row: &Row, ctx| {
            let name = row.module.as_ref().map(|module| module.name.clone());
            Line::styled(name.unwrap_or_else(|| ctx.glyphs.dash.into()), ctx.theme.dim)
        })
        .min_width(14),
        Column::new("material", Width::Fill(2), |row: &Row, ctx| match &row.entry {
            Some(entry) => Line::raw(entry.title()),
            None => Line::styled("(empty module)", ctx.theme.dim),
        })
        .min_width(26),
        Column::new("kind", Width::Fixed(8), |row: &Row, _| {
            Line::raw(row.entry.as_ref().map_or("", |entry| entry.material().map_or("folder", material::kind)))
        })
        .drop_order(3),
        Column::new("size", Width::Fixed(9), |row: &Row, _| {
            Line::raw(row.entry.as_ref().map_or_default(|entry| text::size(entry.size())))
        })
        .right()
        .drop_order(4),
        Column::new("visible", Width::Fixed(22), release_cell).drop_order(1),
        Column::new("opened", Width::Fixed(6), |row: &Row, ctx| match row.material() {
            Some(material) => labels::count(material.opened_count, ctx),
            None => Line::default(),
        })
        .right()
        .drop_order(2),
    ]
}
