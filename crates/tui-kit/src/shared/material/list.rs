//! The screen that lists a course's materials by module.

use lectern_frontend::features::courses::material::{Materials, file_to_save, path_of, without_pictures_of_pages};
use lectern_frontend::features::courses::material_rows::{Entry, Folds};
use lectern_proto::v1;
use ratatui::layout::Rect;
use ratatui::text::Line;

use super::{Library, ReaderScreen, Saver};
use crate::action::{Action, OPEN, REFRESH, Scope};
use crate::operation::LiveData;
use crate::previews::{ListShape, Previews};
use crate::render_context::{Canvas, RenderContext};
use crate::screen::{About, Cx, Event, Screen, UserInput};
use crate::shared::SharedScreens;
use crate::text;
use crate::widgets::live_table::LiveTable;
use crate::widgets::table::{Column, Table, Width};
use crate::widgets::{Outcome, Part};

/// A material or a directory, with the name of its module.
#[derive(Clone, Debug)]
struct Row {
    entry: Entry,
    module: String,
}

/// The list of a course's materials.
pub struct MaterialsScreen<P: SharedScreens> {
    course: String,
    scope: &'static Scope,
    list: LiveTable<Materials, Row>,
    folds: Folds,
    previews: Previews<P>,
    saver: Saver,
}

impl<P: SharedScreens> MaterialsScreen<P> {
    /// Creates the screen for the course with the slug `course`.
    pub fn new(course: &str, scope: &'static Scope) -> Self {
        Self {
            course: course.into(),
            scope,
            list: LiveTable::with_rows(Materials::of(course), table(), "the materials", |it: &Library| {
                rows(it, &Folds::default())
            }),
            folds: Folds::default(),
            previews: Previews::default(),
            saver: Saver::default(),
        }
    }

    fn reload(&mut self) {
        self.previews.reload();
        self.list.live().reload();
    }

    fn open(&mut self, cx: &mut Cx<'_, P>) {
        let Some(row) = self.list.selected() else { return };
        if let Some(material) = row.entry.material() {
            cx.push(ReaderScreen::new(&self.course, material.clone()));
        } else {
            self.folds.toggle(&row.entry);
            let folds = self.folds.clone();
            self.list.rearrange(move |it: &Library| rows(it, &folds));
        }
    }

    fn selected_file(&self) -> Option<&v1::FileRef> {
        self.list.selected()?.entry.material()?.file.as_ref()
    }
}

/// Builds the rows, sorted by module and then by position.
fn rows(library: &Library, folds: &Folds) -> Vec<Row> {
    let module_index = |id: &str| library.modules.iter().position(|module| module.module_id == id);
    let mut materials = without_pictures_of_pages(&library.materials);
    // Materials without a module come last.
    materials.sort_by_key(|it| (module_index(&it.module_id).unwrap_or(usize::MAX), it.position));

    let row = |entry: Entry| {
        let module = module_index(entry.module_id()).map_or_default(|at| library.modules[at].name.clone());
        Row { entry, module }
    };
    folds.entries(&materials).into_iter().map(row).collect()
}

impl<P: SharedScreens> Screen<P> for MaterialsScreen<P> {
    fn about(&self, _model: &P::Model) -> About {
        About::new(self.scope, "materials")
    }

    fn disabled(&self, action: &Action, _model: &P::Model) -> Option<String> {
        let no_selection = *action == OPEN && self.list.selected().is_none();
        no_selection
            .then(|| "No material is selected.".into())
            .or_else(|| self.saver.disabled(action, self.selected_file()))
    }

    fn queries(&mut self) -> Vec<&mut dyn LiveData<P>> {
        vec![&mut self.list, &mut self.previews]
    }

    fn on(&mut self, event: Event<'_, P>, cx: &mut Cx<'_, P>) {
        match event {
            Event::Resumed => self.reload(),
            event => self.saver.on(event, cx),
        }
    }

    fn act(&mut self, action: &Action, cx: &mut Cx<'_, P>) -> bool {
        let file = self.selected_file().map(file_to_save);
        match *action {
            OPEN => self.open(cx),
            REFRESH => self.reload(),
            _ => return self.saver.act_on_file(action, file.as_ref(), cx) || self.list.act(action),
        }
        true
    }

    fn part(&mut self) -> Option<&mut dyn Part> {
        Some(if self.saver.text_focus() { &mut self.saver } else { &mut self.list })
    }

    fn input(&mut self, input: UserInput<'_>, cx: &mut Cx<'_, P>) {
        let outcome = input.give_to(self.part());
        if !self.saver.on_outcome(outcome, cx) && outcome == Outcome::Chosen {
            cx.try_act(self, &OPEN);
        }
    }

    fn wakes_at(&self, _model: &P::Model, _now_ms: i64) -> Option<i64> {
        self.previews.wakes_at()
    }

    fn view(&self, model: &P::Model, area: Rect, canvas: &mut Canvas<'_>) {
        let area = self.saver.view(area, canvas);
        let area = self.previews.view(ListShape::of(self.list.table()), model, area, canvas, |pane| {
            Some(super::preview(&self.course, &self.list.selected()?.entry, pane))
        });
        let area = canvas.pane(area, "Materials", true);
        self.list.view(area, canvas);
    }
}

/// Returns true for a Word document. Its kind is `Other`, but the server can extract its text.
pub(super) fn is_word_document(material: &v1::Material) -> bool {
    material.file.as_ref().is_some_and(|file| lectern_documents::extract::is_docx(&file.name))
}

pub(super) fn is_notebook(material: &v1::Material) -> bool {
    lectern_documents::extract::is_notebook(path_of(material))
}

/// Returns a one-word label for the material's kind, such as `PDF`.
pub fn kind(material: &v1::Material) -> &'static str {
    match material.kind() {
        _ if is_word_document(material) => "Word",
        _ if is_notebook(material) => "notebook",
        _ if super::pictures::is_picture(material) => "picture",
        v1::MaterialKind::Pdf => "PDF",
        v1::MaterialKind::Text => "text",
        v1::MaterialKind::Markdown => "Markdown",
        v1::MaterialKind::Other | v1::MaterialKind::Unspecified => "file",
    }
}

fn table() -> Table<Row> {
    let mark = |row: &Row, ctx: &RenderContext| {
        let glyph = if row.entry.material().is_none_or(|it| it.opened) { "" } else { ctx.glyphs.unread };
        Line::styled(glyph, ctx.theme.info)
    };
    let columns = vec![
        Column::new("", Width::Fixed(1), mark),
        Column::text("title", Width::Fill(3), |row: &Row| row.entry.title()).min_width(24),
        Column::new("module", Width::Fill(2), |row: &Row, ctx| Line::styled(row.module.clone(), ctx.theme.dim))
            .drop_order(2),
        Column::new("kind", Width::Fixed(8), |row: &Row, _| Line::raw(row.entry.material().map_or("folder", kind)))
            .drop_order(1),
        Column::new("size", Width::Fixed(9), |row: &Row, ctx| {
            Line::styled(text::size(row.entry.size()), ctx.theme.dim)
        })
        .right()
        .drop_order(3),
        Column::new("state", Width::Fixed(6), |row: &Row, ctx| match row.entry.material() {
            Some(material) if material.opened => Line::styled("read", ctx.theme.dim),
            Some(_) => Line::styled("new", ctx.theme.info),
            None => Line::default(),
        })
        .drop_order(4),
    ];
    Table::new(columns, |row| row.entry.key(), "This course has no materials yet.")
}
