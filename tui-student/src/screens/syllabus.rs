//! The screen that shows a course's syllabus.

use lectern_client::WatchItem;
use lectern_proto::v1;
use lectern_tui_kit::action::{Action, REFRESH, Scope};
use lectern_tui_kit::live_query::LiveQuery;
use lectern_tui_kit::program::concerns;
use lectern_tui_kit::remote::RequestId;
use lectern_tui_kit::render_context::Canvas;
use lectern_tui_kit::screen::{Cx, Screen};
use lectern_tui_kit::shared::material::{InlinePictures, LinksScreen, SHOW_LINKS};
use lectern_tui_kit::subject::Subject;
use lectern_tui_kit::widgets::Part;
use lectern_tui_kit::widgets::markdown::MarkdownView;
use lectern_tui_kit::{placeholders, text};
use ratatui::layout::Rect;
use ratatui::text::Line;

use crate::actions::SYLLABUS_SCOPE;
use crate::effects::{Effect, Message, Read};
use crate::model::Model;
use crate::program::Student;

/// Shows a course's syllabus as rendered Markdown.
pub struct SyllabusScreen {
    slug: String,
    course: LiveQuery<v1::Course>,
    syllabus: MarkdownView,
    pictures: InlinePictures,
}

impl SyllabusScreen {
    /// Creates the screen for the course with the given slug.
    pub fn new(course: &str) -> Self {
        Self {
            slug: course.into(),
            course: LiveQuery::default(),
            syllabus: MarkdownView::with_links(),
            pictures: InlinePictures::default(),
        }
    }

    fn load(&mut self, cx: &mut Cx<'_, Student>) {
        self.course.load(cx, Effect::Read(Read::Course(self.slug.clone())));
    }
}

impl Screen<Student> for SyllabusScreen {
    fn scope(&self) -> &'static Scope {
        &SYLLABUS_SCOPE
    }

    fn subject(&self) -> Option<Subject> {
        Some(Subject::course(&self.slug))
    }

    fn title(&self, _model: &Model) -> String {
        "syllabus".into()
    }

    fn disabled(&self, action: &Action, _model: &Model) -> Option<String> {
        (*action == SHOW_LINKS && !self.syllabus.has_links()).then(|| "The syllabus has no links.".into())
    }

    fn opened(&mut self, cx: &mut Cx<'_, Student>) {
        self.load(cx);
    }

    fn act(&mut self, action: &Action, cx: &mut Cx<'_, Student>) -> bool {
        match *action {
            REFRESH => self.load(cx),
            SHOW_LINKS => cx.push(LinksScreen::new(&self.slug, &self.syllabus, Vec::new())),
            _ => return self.syllabus.act(action),
        }
        true
    }

    fn part(&self) -> Option<&dyn Part> {
        Some(&self.syllabus)
    }

    fn part_mut(&mut self) -> Option<&mut dyn Part> {
        Some(&mut self.syllabus)
    }

    fn received(&mut self, request: RequestId, message: Message, cx: &mut Cx<'_, Student>) {
        if self.pictures.awaits(request) {
            return self.pictures.received(message, &mut self.syllabus, cx);
        }
        let Message::Course(course) = message else { return };
        if self.course.finish(request, course)
            && let Some(course) = self.course.value()
        {
            self.syllabus.set(&course.syllabus);
            self.pictures.load(&self.slug, &self.syllabus, cx);
        }
        if self.course.is_stale() {
            self.load(cx);
        }
    }

    fn changed(&mut self, change: &WatchItem, cx: &mut Cx<'_, Student>) {
        if concerns(change, None, &[v1::EventKind::Course]) {
            self.load(cx);
        }
    }

    fn view(&self, _model: &Model, area: Rect, canvas: &mut Canvas<'_>) {
        let Some(area) = placeholders::draw_load_state(self.course.remote(), "the syllabus", area, canvas) else {
            return;
        };
        let title = self.course.value().map(|course| text::clean(&course.title)).unwrap_or_default();
        let inner = canvas.pane(area, &title, true);
        if self.syllabus.is_empty() {
            canvas.line(inner, Line::styled("This course has no syllabus yet.", canvas.ctx.theme.dim));
        } else {
            self.syllabus.view(inner, canvas, true);
        }
    }
}
