//! The course screen. Each tab holds a section. A section is a separate screen, created when its tab is first shown.

use std::cell::Cell;

use lectern_client::WatchItem;
use lectern_frontend::features::courses::course::{describe_storage, is_nearly_full};
use lectern_proto::v1;
use lectern_tui_kit::action::Action;
use lectern_tui_kit::operation::{Live, LiveData};
use lectern_tui_kit::render_context::Canvas;
use lectern_tui_kit::screen::{About, Children, Event, Screen, UserInput};
use lectern_tui_kit::selection::Selection;
use lectern_tui_kit::shared::discussion::{Announcements, Role, Threads};
use lectern_tui_kit::text;
use ratatui::layout::Rect;
use ratatui::text::{Line, Span};

use crate::admin::audit;
use crate::app::model::{Cache, Model};
use crate::app::program::{Cx, Instructor};
use crate::assignments::assignment;
use crate::assignments::assignment::keys::ASSIGNMENTS_SCOPE;
use crate::courses::{course, materials};
use crate::people::roster;
use crate::requests;
use crate::results::gradebook::screen::GradebookSection;
use crate::ui::keys::{ANNOUNCEMENTS_SCOPE, COURSE_SETTINGS, NEXT_SECTION, PREVIOUS_SECTION, SECTIONS, THREADS_SCOPE};
use crate::ui::roles;
use crate::ui::section_filter::filtered_list;

/// The sections of the course screen, in tab order.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Section {
    /// The list of assignments.
    Assignments,
    /// The roster.
    People,
    /// Modules and materials.
    Materials,
    /// Threads with students' questions.
    Threads,
    /// Announcements from the staff.
    Announcements,
    /// The grades of all students.
    Gradebook,
    /// Requests for extensions, late work and regrades.
    Requests,
    /// The audit log.
    Audit,
}

impl Section {
    /// All sections, in tab order.
    pub const ALL: [Self; 8] = [
        Self::Assignments,
        Self::People,
        Self::Materials,
        Self::Threads,
        Self::Announcements,
        Self::Gradebook,
        Self::Requests,
        Self::Audit,
    ];

    /// Returns the section's name. It appears on the tab, and the user can type it to jump to the section.
    pub fn long_name(self) -> &'static str {
        match self {
            Self::Assignments => "Assignments",
            Self::People => "People",
            Self::Materials => "Materials",
            Self::Threads => "Threads",
            Self::Announcements => "Announcements",
            Self::Gradebook => "Gradebook",
            Self::Requests => "Requests",
            Self::Audit => "Audit",
        }
    }

    /// Returns a name that is short enough for all tabs to fit into 80 columns, with their numbers.
    fn short_name(self) -> &'static str {
        match self {
            Self::Assignments => "Work",
            Self::Announcements => "Announce",
            other => other.long_name(),
        }
    }
}

/// Shows a course as a row of tabs above the active section.
pub struct CourseScreen {
    slug: String,
    course: Live<course::Course>,
    active_tab: usize,
    open_threads_only: bool,
    lowest_grades_first: bool,
    /// The requests that their tab shows at first.
    request_filter: requests::screen::Filter,
    /// Where each tab was drawn, for the mouse.
    tab_areas: [Cell<Rect>; 8],
    sections: Children<Instructor>,
}

impl CourseScreen {
    /// Creates the screen, with `section` as the active tab.
    pub fn new(slug: &str, section: Section) -> Self {
        let active_tab = Section::ALL.iter().position(|other| *other == section).unwrap_or(0);
        Self {
            slug: slug.to_owned(),
            course: Live::new(course::Course::of(slug)),
            active_tab,
            open_threads_only: false,
            lowest_grades_first: false,
            request_filter: requests::screen::Filter::default(),
            tab_areas: Default::default(),
            sections: Children::default(),
        }
    }

    /// Creates the screen with the list of unanswered threads.
    pub fn open_threads(slug: &str) -> Self {
        Self { open_threads_only: true, ..Self::new(slug, Section::Threads) }
    }

    /// Creates the screen with the gradebook, sorted so that the lowest course grades come first.
    pub fn lowest_grades(slug: &str) -> Self {
        Self { lowest_grades_first: true, ..Self::new(slug, Section::Gradebook) }
    }

    /// Creates the screen with the requests that pass `filter`.
    pub fn requests(slug: &str, filter: requests::screen::Filter) -> Self {
        Self { request_filter: filter, ..Self::new(slug, Section::Requests) }
    }

    fn create_section(&self, section: Section, model: &Model) -> Box<dyn Screen<Instructor>> {
        let slug = self.slug.as_str();

        match section {
            Section::Assignments => Box::new(assignment::screen::list(slug)),
            Section::People => Box::new(roster::screen::list(slug)),
            Section::Materials => Box::new(materials::screen::list(slug)),
            Section::Threads => {
                let threads = Threads::new(slug, Role::Staff, &THREADS_SCOPE).open_only(self.open_threads_only);
                Box::new(filtered_list(slug, threads))
            }
            Section::Announcements => {
                Box::new(filtered_list(slug, Announcements::new(slug, Role::Staff, &ANNOUNCEMENTS_SCOPE)))
            }
            Section::Gradebook => Box::new(GradebookSection::new(slug).lowest_first(self.lowest_grades_first)),
            Section::Requests => Box::new(requests::screen::list(slug, self.request_filter, model)),
            Section::Audit => Box::new(audit::screen::list(slug)),
        }
    }

    /// Switches to the tab at `index`, wrapping around. The first visit creates the section and loads its data.
    fn show(&mut self, index: usize, model: &Model) {
        self.active_tab = index % self.tabs(model).len();
        let mut sections = std::mem::take(&mut self.sections);
        sections.show(self.active_tab, || self.create_section(Section::ALL[self.active_tab], model));
        self.sections = sections;
    }

    /// Returns the tabs that the user may open. The last one, the audit log, is for instructors.
    fn tabs(&self, model: &Model) -> &'static [Section] {
        let [for_all_staff @ .., _audit] = &Section::ALL;
        if roles::is_instructor(&self.slug, model) { &Section::ALL } else { for_all_staff }
    }

    /// Returns the tabs' labels in the longest form that fits into `width`. A tab always keeps its number.
    fn labels(&self, tabs: &[Section], width: u16) -> Vec<String> {
        let numbered = |name: fn(Section) -> &'static str, margin: &str| -> Vec<String> {
            tabs.iter().zip(1..).map(|(section, number)| format!(" {number} {}{margin}", name(*section))).collect()
        };
        let fits = |labels: &Vec<String>| text::width(&labels.concat()) <= usize::from(width);

        let forms =
            [numbered(Section::long_name, " "), numbered(Section::long_name, ""), numbered(Section::short_name, "")];
        forms.into_iter().find(fits).unwrap_or_else(|| {
            let mut labels = numbered(|_| "", "");
            if let Some(active) = labels.get_mut(self.active_tab) {
                *active = format!("{active}{} ", tabs[self.active_tab].long_name());
            }
            labels
        })
    }

    fn view_tabs(&self, tabs: &[Section], area: Rect, canvas: &mut Canvas<'_>) {
        let theme = canvas.ctx.theme;
        let mut spans = Vec::new();
        let mut tab = Rect { width: 0, ..area };
        for (index, label) in self.labels(tabs, area.width).into_iter().enumerate() {
            tab = Rect { x: tab.right(), width: u16::try_from(text::width(&label)).unwrap_or(0), ..area };
            self.tab_areas[index].set(tab);

            if index == self.active_tab {
                spans.push(Span::styled(label, theme.selected));
            } else {
                // The coloured numbers set the tabs apart where only one space does.
                let (number, name) = label.split_at(" 1".len());
                spans.extend([Span::styled(number.to_owned(), theme.key), Span::styled(name.to_owned(), theme.dim)]);
            }
        }
        canvas.line(area, Line::from(spans));
    }
}

impl Screen<Instructor> for CourseScreen {
    fn about(&self, model: &Model) -> About {
        About::new(self.sections.scope(model).unwrap_or(&ASSIGNMENTS_SCOPE), &self.slug)
    }

    fn children(&self) -> Option<&Children<Instructor>> {
        Some(&self.sections)
    }

    fn children_mut(&mut self) -> Option<&mut Children<Instructor>> {
        Some(&mut self.sections)
    }

    fn selection(&self, model: &Model, _opened_for: Selection) -> Selection {
        let course = Selection::of_course(&self.slug);
        self.sections.shown().map_or_else(|| course.clone(), |section| section.selection(model, course.clone()))
    }

    fn disabled(&self, action: &Action, model: &Model) -> Option<String> {
        let is_loaded = model.cache.courses.contains_key(&self.slug);
        (*action == COURSE_SETTINGS && !is_loaded).then(|| "The course is not loaded yet.".into())
    }

    fn act(&mut self, action: &Action, cx: &mut Cx<'_>) -> bool {
        if let Some(index) = SECTIONS.iter().position(|section| section == action) {
            self.show(index, cx.model);
            return true;
        }
        match *action {
            NEXT_SECTION => self.show(self.active_tab + 1, cx.model),
            PREVIOUS_SECTION => self.show(self.active_tab + self.tabs(cx.model).len() - 1, cx.model),
            COURSE_SETTINGS => {
                if let Some(course) = cx.model.cache.courses.get(&self.slug) {
                    cx.push(course::form::edit(course));
                }
            }
            _ => return false,
        }
        true
    }

    fn input(&mut self, input: UserInput<'_>, cx: &mut Cx<'_>) {
        match self.tab_areas.iter().position(|area| input.clicks(area.get())) {
            Some(tab) => self.show(tab, cx.model),
            None => cx.pass_input(self, input),
        }
    }

    fn queries(&mut self) -> Vec<&mut dyn LiveData<Instructor>> {
        vec![&mut self.course]
    }

    fn on(&mut self, event: Event<'_, Instructor>, cx: &mut Cx<'_>) {
        match event {
            Event::Opened => self.show(self.active_tab, cx.model),
            Event::Answered => {
                if let Some(course) = self.course.arrived() {
                    cx.model.cache.courses.insert(self.slug.clone(), course.clone());
                }
            }
            _ => {}
        }
    }

    fn needs_while_hidden(&self, change: &WatchItem, _model: &Model) -> bool {
        Cache::shared_data_changes(change)
    }

    fn view(&self, model: &Model, area: Rect, canvas: &mut Canvas<'_>) {
        let (tabs, mut below) = split_first_row(area);
        self.view_tabs(self.tabs(model), tabs, canvas);
        for warning in model.cache.courses.get(&self.slug).map(warnings).into_iter().flatten().flatten() {
            let (row, rest) = split_first_row(below);
            canvas.line(row, Line::styled(canvas.ctx.key_hint(&warning), canvas.ctx.theme.warn));
            below = rest;
        }
        if let Some(section) = self.sections.shown() {
            section.view(model, below, canvas);
        }
    }
}

/// Returns the warnings shown on every tab: the course is unpublished or completed, or its storage is nearly full.
fn warnings(course: &v1::Course) -> [Option<String>; 2] {
    let state_warning = match course.state() {
        v1::CourseState::Unpublished => {
            Some(format!("Students cannot see this course yet. Press {COURSE_SETTINGS} to publish it in its settings."))
        }
        v1::CourseState::Completed => Some(format!(
            "This course is completed and read-only. Press {COURSE_SETTINGS} to reopen it in its settings."
        )),
        _ => None,
    };
    [state_warning, Some(course).filter(|course| is_nearly_full(course)).and_then(describe_storage)]
}

fn split_first_row(area: Rect) -> (Rect, Rect) {
    let row = Rect { height: area.height.min(1), ..area };
    (row, Rect { y: area.y + row.height, height: area.height - row.height, ..area })
}
