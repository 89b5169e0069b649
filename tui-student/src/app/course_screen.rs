//! The course screen. It has five tabs, each of which is a nested screen.

use std::cell::Cell;

use lectern_tui_kit::action::Action;
use lectern_tui_kit::list_screen::ListScreen;
use lectern_tui_kit::render_context::Canvas;
use lectern_tui_kit::screen::{About, Children, Cx, Event, Screen, UserInput};
use lectern_tui_kit::selection::Selection;
use lectern_tui_kit::shared::discussion::{Announcements, Role, Threads};
use lectern_tui_kit::shared::material::MaterialsScreen;
use lectern_tui_kit::subject::Subject;
use lectern_tui_kit::text;
use ratatui::layout::Rect;
use ratatui::text::Span;

use crate::app::model::Model;
use crate::app::program::Student;
use crate::assignments::keys::ASSIGNMENTS_SCOPE;
use crate::assignments::list::Assignments;
use crate::courses::keys::{ANNOUNCEMENTS_SCOPE, MATERIALS_SCOPE, THREADS_SCOPE};
use crate::grades::list::GradesTab;
use crate::ui::keys::{NEXT_TAB, PREVIOUS_TAB, TAB_1, TAB_2, TAB_3, TAB_4, TAB_5};

/// The tab titles, in display order.
pub const TITLES: [&str; 5] = ["Assignments", "Materials", "Threads", "Announcements", "Grades"];

/// Shows a course as a tab bar above the active tab.
pub struct Course {
    slug: String,
    /// Each tab is created when it is first opened, and keeps its state after that.
    tabs: Children<Student>,
    active: usize,
    /// Where each tab title was last drawn, for handling mouse clicks.
    title_areas: Cell<[Rect; 5]>,
}

impl Course {
    /// Creates the screen for a course, with the Assignments tab active.
    pub fn new(slug: &str) -> Self {
        Self { slug: slug.into(), tabs: Children::default(), active: 0, title_areas: Cell::default() }
    }

    /// Creates the screen with the given tab active. `title` is one of [`TITLES`], in any case.
    pub fn on_tab(slug: &str, title: &str) -> Self {
        let active = TITLES.iter().position(|it| it.eq_ignore_ascii_case(title)).unwrap_or(0);
        Self { active, ..Self::new(slug) }
    }

    fn create_tab(slug: &str, tab: usize) -> Box<dyn Screen<Student>> {
        match tab {
            0 => Box::new(ListScreen::new(Assignments::new(slug))),
            1 => Box::new(MaterialsScreen::new(slug, &MATERIALS_SCOPE)),
            2 => Box::new(ListScreen::new(Threads::new(slug, Role::Student, &THREADS_SCOPE))),
            3 => Box::new(ListScreen::new(Announcements::new(slug, Role::Student, &ANNOUNCEMENTS_SCOPE))),
            _ => Box::new(GradesTab::new(slug)),
        }
    }

    fn select_tab(&mut self, tab: usize, cx: &mut Cx<'_, Student>) {
        self.active = tab;
        let is_new = self.tabs.show(tab, || Self::create_tab(&self.slug, tab));
        if let Some(screen) = self.tabs.shown_mut().filter(|_| !is_new) {
            screen.on(Event::Resumed, cx);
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
    fn about(&self, model: &Model) -> About {
        About::new(self.tabs.scope(model).unwrap_or(&ASSIGNMENTS_SCOPE), &self.slug)
    }

    fn children(&self) -> Option<&Children<Student>> {
        Some(&self.tabs)
    }

    fn children_mut(&mut self) -> Option<&mut Children<Student>> {
        Some(&mut self.tabs)
    }

    fn subject(&self) -> Option<Subject> {
        Some(Subject::course(&self.slug))
    }

    fn selection(&self, model: &Model, _opened_for: Selection) -> Selection {
        let course = Selection::of_course(&self.slug);
        self.tabs.shown().map_or_else(|| course.clone(), |tab| tab.selection(model, course.clone()))
    }

    fn on(&mut self, event: Event<'_, Student>, cx: &mut Cx<'_, Student>) {
        if let Event::Opened = event {
            self.select_tab(self.active, cx);
        }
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
            _ => return false,
        }
        true
    }

    fn input(&mut self, input: UserInput<'_>, cx: &mut Cx<'_, Student>) {
        match self.title_areas.get().iter().position(|area| input.clicks(*area)) {
            Some(tab) => self.select_tab(tab, cx),
            None => cx.pass_input(self, input),
        }
    }

    fn view(&self, model: &Model, area: Rect, canvas: &mut Canvas<'_>) {
        self.view_tab_bar(Rect { height: 1, ..area }, canvas);
        // Leave a blank line below the tab bar if the screen is tall enough.
        let used = if area.height > 14 { 2 } else { 1 };
        let below = Rect { y: area.y + used, height: area.height.saturating_sub(used), ..area };
        if let Some(tab) = self.tabs.shown() {
            tab.view(model, below, canvas);
        }
    }
}
