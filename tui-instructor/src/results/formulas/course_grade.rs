//! The screen that explains one student's course grade.

use crossterm::event::MouseEvent;
use lectern_client::WatchItem;
use lectern_proto::v1;
use lectern_tui_kit::action::{Action, REFRESH, Scope};
use lectern_tui_kit::live_query::LiveQuery;
use lectern_tui_kit::placeholders;
use lectern_tui_kit::program::concerns;
use lectern_tui_kit::remote::RequestId;
use lectern_tui_kit::render_context::Canvas;
use lectern_tui_kit::screen::Screen;
use lectern_tui_kit::widgets::course_grade;
use lectern_tui_kit::widgets::scroll::Scroll;
use ratatui::layout::Rect;

use super::keys::{AS_STUDENT, COURSE_GRADE_SCOPE};
use crate::app::effects::{Effect, Message, Read};
use crate::app::model::Model;
use crate::app::program::{Cx, Instructor};
use crate::ui::labels;

/// Shows how a student's course grade is calculated. The user can switch between including and excluding unposted
/// grades.
pub struct CourseGradeScreen {
    request: v1::ExplainCourseGradeRequest,
    name: String,
    explanation: LiveQuery<Box<v1::ExplainCourseGradeResponse>>,
    scroll: Scroll,
}

impl CourseGradeScreen {
    /// Creates the screen for a student of the course with the given slug.
    pub fn new(course: &str, student: &v1::PersonRef) -> Self {
        let request =
            v1::ExplainCourseGradeRequest { course: course.into(), user: student.user_id.clone(), posted_only: false };
        Self {
            request,
            name: labels::name(Some(student)),
            explanation: LiveQuery::default(),
            scroll: Scroll::default(),
        }
    }

    fn load(&mut self, cx: &mut Cx<'_>) {
        self.explanation.load(cx, Effect::Read(Read::CourseGrade(self.request.clone())));
    }
}

impl Screen<Instructor> for CourseGradeScreen {
    fn scope(&self) -> &'static Scope {
        &COURSE_GRADE_SCOPE
    }

    fn title(&self, _model: &Model) -> String {
        "course grade".into()
    }

    fn opened(&mut self, cx: &mut Cx<'_>) {
        self.load(cx);
    }

    fn act(&mut self, action: &Action, cx: &mut Cx<'_>) -> bool {
        match *action {
            AS_STUDENT => {
                self.request.posted_only = !self.request.posted_only;
                self.explanation = LiveQuery::default();
            }
            REFRESH => {}
            _ => return self.scroll.act(action),
        }
        self.load(cx);
        true
    }

    fn mouse(&mut self, event: MouseEvent, _cx: &mut Cx<'_>) {
        self.scroll.mouse(event);
    }

    fn received(&mut self, request: RequestId, message: Message, cx: &mut Cx<'_>) {
        let Message::CourseGrade(explanation) = message else { return };
        self.explanation.finish(request, explanation);
        if self.explanation.is_stale() {
            self.load(cx);
        }
    }

    fn changed(&mut self, change: &WatchItem, cx: &mut Cx<'_>) {
        use v1::EventKind::{Assignment, Grade, Grading, Submission};
        if concerns(change, cx.model.course_id(&self.request.course), &[Assignment, Grade, Grading, Submission]) {
            self.load(cx);
        }
    }

    fn view(&self, _model: &Model, area: Rect, canvas: &mut Canvas<'_>) {
        let basis = if self.request.posted_only { "as the student sees it" } else { "with hidden grades" };
        let inner = canvas.pane(area, &format!("{}, {basis}", self.name), true);
        let area = placeholders::draw_load_state(self.explanation.remote(), "the course grade", inner, canvas);
        if let (Some(area), Some(explanation)) = (area, self.explanation.value()) {
            course_grade::view(explanation, self.request.posted_only, &self.scroll, area, canvas);
        }
    }
}
