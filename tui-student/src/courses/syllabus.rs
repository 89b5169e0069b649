//! The screen that shows a course's syllabus.

use lectern_tui_kit::action::Action;
use lectern_tui_kit::operation::{Live, LiveData};
use lectern_tui_kit::render_context::Canvas;
use lectern_tui_kit::screen::{About, Cx, Event, Screen};
use lectern_tui_kit::shared::material::{InlinePictures, LinksScreen, SHOW_LINKS};
use lectern_tui_kit::subject::Subject;
use lectern_tui_kit::widgets::Part;
use lectern_tui_kit::widgets::markdown::MarkdownView;
use lectern_tui_kit::{placeholders, text};
use ratatui::layout::Rect;
use ratatui::text::Line;

use super::keys::SYLLABUS_SCOPE;
use crate::app::model::Model;
use crate::app::program::Student;
use crate::courses::CourseDetails;

pub struct SyllabusScreen {
    slug: String,
    course: Live<CourseDetails>,
    syllabus: MarkdownView,
    pictures: InlinePictures,
}

impl SyllabusScreen {
    pub fn new(course: &str) -> Self {
        Self {
            slug: course.into(),
            course: Live::new(CourseDetails(course.into())),
            syllabus: MarkdownView::with_links(),
            pictures: InlinePictures::default(),
        }
    }
}

impl Screen<Student> for SyllabusScreen {
    fn about(&self, _model: &Model) -> About {
        About::new(&SYLLABUS_SCOPE, "syllabus")
    }

    fn subject(&self) -> Option<Subject> {
        Some(Subject::course(&self.slug))
    }

    fn disabled(&self, action: &Action, _model: &Model) -> Option<String> {
        (*action == SHOW_LINKS && !self.syllabus.has_links()).then(|| "The syllabus has no links.".into())
    }

    fn queries(&mut self) -> Vec<&mut dyn LiveData<Student>> {
        vec![&mut self.course]
    }

    fn act(&mut self, action: &Action, cx: &mut Cx<'_, Student>) -> bool {
        match *action {
            SHOW_LINKS => cx.push(LinksScreen::new(&self.slug, &self.syllabus, Vec::new())),
            _ => return self.syllabus.act(action),
        }
        true
    }

    fn part(&mut self) -> Option<&mut dyn Part> {
        Some(&mut self.syllabus)
    }

    fn on(&mut self, event: Event<'_, Student>, cx: &mut Cx<'_, Student>) {
        if let Event::Answered = event {
            self.pictures.answered(&mut self.syllabus, cx);
            if let Some(course) = self.course.arrived() {
                self.syllabus.set(&course.syllabus);
                self.pictures.load(&self.slug, &self.syllabus, cx);
            }
        }
    }

    fn view(&self, _model: &Model, area: Rect, canvas: &mut Canvas<'_>) {
        let Some(area) = placeholders::draw_load_state(self.course.remote(), "the syllabus", area, canvas) else {
            return;
        };
        let title = self.course.value().map_or_default(|course| text::clean(&course.title));
        let inner = canvas.text_pane(area, &title, true);
        if self.syllabus.is_empty() {
            canvas.line(inner, Line::styled("This course has no syllabus yet.", canvas.ctx.theme.dim));
        } else {
            self.syllabus.view(inner, canvas, true);
        }
    }
}
