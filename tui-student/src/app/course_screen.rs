//! The course screen. It has five tabs, each of which is a nested screen.

use std::cell::Cell;

use crossterm::event::{KeyEvent, MouseEvent, MouseEventKind};
use lectern_tui_kit::action::{Action, Scope};
use lectern_tui_kit::list_screen::ListScreen;
use lectern_tui_kit::operation::LiveData;
use lectern_tui_kit::program::KitAnswer;
use lectern_tui_kit::remote::RequestId;
use lectern_tui_kit::render_context::Canvas;
use lectern_tui_kit::screen::{Cx, Screen, Unsaved};
use lectern_tui_kit::selection::Selection;
use lectern_tui_kit::shared::discussion::{Announcements, Role, Threads};
use lectern_tui_kit::shared::material::MaterialsScreen;
use lectern_tui_kit::subject::Subject;
use lectern_tui_kit::text;
use ratatui::layout::{Position, Rect};
use ratatui::text::Span;

use crate::app::effects::Message;
use crate::app::model::Model;
use crate::app::program::Student;
use crate::assignments::keys::ASSIGNMENTS_SCOPE;
use crate::assignments::list::Assignments;
use crate::courses::keys::{ANNOUNCEMENTS_SCOPE, MATERIALS_SCOPE, THREADS_SCOPE};
use crate::grades::list::GradesTab;
use crate::ui::keys::{NEXT_TAB, PREVIOUS_TAB, TAB_1, TAB_2, TAB_3, TAB_4, TAB_5};

/// The tab titles, in display order.
pub const TITLES: [&str; 5] = ["Assignments", "Materials", "Threads", "Announcements", "Grades"];

/// Draws a course's tab bar and forwards input to the active tab.
pub struct Course {
    slug: String,
    /// Each tab is created when it is first opened, and keeps its state after that.
    tabs: [Option<Box<dyn Screen<Student>>>; 5],
    active: usize,
    /// Where each tab title was last drawn, for handling mouse clicks.
    title_areas: Cell<[Rect; 5]>,
}

impl Course {
    /// Creates the screen for a course, with the Assignments tab active.
    pub fn new(slug: &str) -> Self {
        Self { slug: slug.into(), tabs: Default::default(), active: 0, title_areas: Cell::default() }
    }

    /// Creates the screen with the given tab active. `tab` is an index into [`TITLES`].
    pub fn on_tab(slug: &str, tab: usize) -> Self {
        Self { active: tab.min(TITLES.len() - 1), ..Self::new(slug) }
    }

    /// Creates the screen with the Materials tab active.
    pub fn materials(slug: &str) -> Self {
        Self::on_tab(slug, 1)
    }

    /// Creates the screen with the Announcements tab active.
    pub fn announcements(slug: &str) -> Self {
        Self::on_tab(slug, 3)
    }

    fn create_tab(&self, tab: usize) -> Box<dyn Screen<Student>> {
        match tab {
            0 => Box::new(ListScreen::new(Assignments::new(&self.slug))),
            1 => Box::new(MaterialsScreen::new(&self.slug, &MATERIALS_SCOPE)),
            2 => Box::new(ListScreen::new(Threads::new(&self.slug, Role::Student, &THREADS_SCOPE))),
            3 => Box::new(ListScreen::new(Announcements::new(&self.slug, Role::Student, &ANNOUNCEMENTS_SCOPE))),
            _ => Box::new(GradesTab::new(&self.slug)),
        }
    }

    fn select_tab(&mut self, tab: usize, cx: &mut Cx<'_, Student>) {
        self.active = tab;
        if let Some(screen) = &mut self.tabs[tab] {
            screen.resumed(cx);
        } else {
            let mut screen = self.create_tab(tab);
            screen.opened(cx);
            self.tabs[tab] = Some(screen);
        }
    }

    fn tab(&self) -> Option<&dyn Screen<Student>> {
        self.tabs[self.active].as_deref()
    }

    fn with_tab<T>(&mut self, call: impl FnOnce(&mut (dyn Screen<Student> + 'static)) -> T) -> Option<T> {
        self.tabs[self.active].as_deref_mut().map(call)
    }

    fn each_tab(&mut self, mut call: impl FnMut(&mut dyn Screen<Student>)) {
        for tab in self.tabs.iter_mut().flatten() {
            call(&mut **tab);
        }
    }

    /// Draws the tab bar. If the titles don't all fit, inactive tabs show only their number.
    fn view_tab_bar(&self, area: Rect, canvas: &mut Canvas<'_>) {
        let theme = canvas.ctx.theme;
        let needed: usize = TITLES.iter().map(|title| title.len() + 5).sum();
        let all_fit = usize::from(area.width) >= needed;
        let mut title_areas = [Rect::ZERO; 5];
        let mut x = area.x;
        for (index, title) in TITLES.iter().enumerate() {
            let active = index == self.active;
            let label = if active || all_fit { format!(" {} {title} ", index + 1) } else { format!(" {} ", index + 1) };
            let label = if active && canvas.ctx.plain { format!("[{}]", label.trim()) } else { label };
            let width = u16::try_from(text::width(&label)).unwrap_or(u16::MAX);
            let cell = Rect { x, width: width.min(area.right().saturating_sub(x)), ..area };
            canvas.line(cell, Span::styled(label, if active { theme.selected } else { theme.dim }));
            title_areas[index] = cell;
            x = x.saturating_add(width + 1);
        }
        self.title_areas.set(title_areas);
    }
}

impl Screen<Student> for Course {
    fn scope(&self) -> &'static Scope {
        self.tab().map_or(&ASSIGNMENTS_SCOPE, Screen::scope)
    }

    fn subject(&self) -> Option<Subject> {
        Some(Subject::course(&self.slug))
    }

    fn title(&self, _model: &Model) -> String {
        self.slug.clone()
    }

    fn selection(&self, model: &Model, _opened_for: Selection) -> Selection {
        let course = Selection::of_course(&self.slug);
        self.tab().map_or_else(|| course.clone(), |tab| tab.selection(model, course.clone()))
    }

    fn disabled(&self, action: &Action, model: &Model) -> Option<String> {
        self.tab().and_then(|tab| tab.disabled(action, model))
    }

    fn opened(&mut self, cx: &mut Cx<'_, Student>) {
        self.select_tab(self.active, cx);
    }

    fn resumed(&mut self, cx: &mut Cx<'_, Student>) {
        self.with_tab(|tab| tab.resumed(cx));
    }

    fn act(&mut self, action: &Action, cx: &mut Cx<'_, Student>) -> bool {
        let count = TITLES.len();
        match *action {
            TAB_1 => self.select_tab(0, cx),
            TAB_2 => self.select_tab(1, cx),
            TAB_3 => self.select_tab(2, cx),
            TAB_4 => self.select_tab(3, cx),
            TAB_5 => self.select_tab(4, cx),
            NEXT_TAB => self.select_tab((self.active + 1) % count, cx),
            PREVIOUS_TAB => self.select_tab((self.active + count - 1) % count, cx),
            _ => return self.with_tab(|tab| tab.act(action, cx)).unwrap_or(false),
        }
        true
    }

    fn text_focus(&self) -> bool {
        self.tab().is_some_and(Screen::text_focus)
    }

    fn key(&mut self, key: KeyEvent, cx: &mut Cx<'_, Student>) {
        self.with_tab(|tab| tab.key(key, cx));
    }

    fn paste(&mut self, text: &str, cx: &mut Cx<'_, Student>) {
        self.with_tab(|tab| tab.paste(text, cx));
    }

    fn mouse(&mut self, event: MouseEvent, cx: &mut Cx<'_, Student>) {
        let at = Position::new(event.column, event.row);
        match self.title_areas.get().iter().position(|name| name.contains(at)) {
            Some(tab) if matches!(event.kind, MouseEventKind::Down(_)) => self.select_tab(tab, cx),
            _ => drop(self.with_tab(|tab| tab.mouse(event, cx))),
        }
    }

    fn received(&mut self, request: RequestId, message: Message, cx: &mut Cx<'_, Student>) {
        // Send the message to every tab. Each tab recognizes its own request ids.
        self.each_tab(|tab| tab.received(request, message.clone(), cx));
    }

    fn on_kit_answer(&mut self, request: RequestId, answer: KitAnswer, cx: &mut Cx<'_, Student>) {
        self.each_tab(|tab| tab.on_kit_answer(request, answer.clone(), cx));
    }

    fn confirmed(&mut self, request: RequestId, cx: &mut Cx<'_, Student>) {
        self.each_tab(|tab| tab.confirmed(request, cx));
    }

    fn queries(&mut self) -> Vec<&mut dyn LiveData<Student>> {
        // The other tabs reload when they are selected.
        self.tabs[self.active].as_mut().map_or_default(|tab| tab.queries())
    }

    fn answered(&mut self, cx: &mut Cx<'_, Student>) {
        self.each_tab(|tab| tab.answered(cx));
    }

    fn saved(&mut self) {
        self.with_tab(Screen::saved);
    }

    fn on_quit(&mut self, cx: &mut Cx<'_, Student>) {
        self.each_tab(|tab| tab.on_quit(cx));
    }

    fn unsaved(&self, model: &Model) -> Option<Unsaved> {
        self.tabs.iter().flatten().find_map(|tab| tab.unsaved(model))
    }

    fn wakes_at(&self, model: &Model, now_ms: i64) -> Option<i64> {
        self.tab().and_then(|tab| tab.wakes_at(model, now_ms))
    }

    fn view(&self, model: &Model, area: Rect, canvas: &mut Canvas<'_>) {
        self.view_tab_bar(Rect { height: 1, ..area }, canvas);
        // Leave a blank line below the tab bar if the screen is tall enough.
        let used = if area.height > 14 { 2 } else { 1 };
        let below = Rect { y: area.y + used, height: area.height.saturating_sub(used), ..area };
        if let Some(tab) = self.tab() {
            tab.view(model, below, canvas);
        }
    }
}
