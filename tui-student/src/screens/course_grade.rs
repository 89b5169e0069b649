//! The screen that explains the student's course grade.

use crossterm::event::MouseEvent;
use lectern_client::WatchItem;
use lectern_proto::v1;
use lectern_tui_kit::action::{Action, REFRESH, Scope};
use lectern_tui_kit::live_query::LiveQuery;
use lectern_tui_kit::placeholders;
use lectern_tui_kit::remote::RequestId;
use lectern_tui_kit::render_context::Canvas;
use lectern_tui_kit::screen::{Cx, Screen};
use lectern_tui_kit::widgets::course_grade;
use lectern_tui_kit::widgets::scroll::Scroll;
use ratatui::layout::Rect;

use crate::actions::COURSE_GRADE_SCOPE;
use crate::effects::{Effect, Message, Read};
use crate::model::Model;
use crate::program::Student;
use crate::screens::grades::affects_grades;

/// Shows how the course grade was calculated, and what the student needs to reach the next higher grade.
pub struct CourseGradeScreen {
    course: String,
    explanation: LiveQuery<Box<v1::ExplainCourseGradeResponse>>,
    scroll: Scroll,
}

impl CourseGradeScreen {
    /// Creates the screen for the course with the given slug.
    pub fn new(course: &str) -> Self {
        Self { course: course.into(), explanation: LiveQuery::default(), scroll: Scroll::default() }
    }

    fn load(&mut self, cx: &mut Cx<'_, Student>) {
        self.explanation.load(cx, Effect::Read(Read::CourseGrade(self.course.clone())));
    }
}

impl Screen<Student> for CourseGradeScreen {
    fn scope(&self) -> &'static Scope {
        &COURSE_GRADE_SCOPE
    }

    fn title(&self, _model: &Model) -> String {
        "course grade".into()
    }

    fn opened(&mut self, cx: &mut Cx<'_, Student>) {
        self.load(cx);
    }

    fn act(&mut self, action: &Action, cx: &mut Cx<'_, Student>) -> bool {
        if *action == REFRESH {
            self.load(cx);
            return true;
        }
        self.scroll.act(action)
    }

    fn mouse(&mut self, event: MouseEvent, _cx: &mut Cx<'_, Student>) {
        self.scroll.mouse(event);
    }

    fn received(&mut self, request: RequestId, message: Message, cx: &mut Cx<'_, Student>) {
        let Message::CourseGrade(explanation) = message else { return };
        self.explanation.finish(request, explanation);
        if self.explanation.is_stale() {
            self.load(cx);
        }
    }

    fn changed(&mut self, change: &WatchItem, cx: &mut Cx<'_, Student>) {
        if affects_grades(change) {
            self.load(cx);
        }
    }

    fn view(&self, model: &Model, area: Rect, canvas: &mut Canvas<'_>) {
        let inner = canvas.pane(area, "Course grade", true);
        let area = placeholders::draw_load_state(self.explanation.remote(), "your course grade", inner, canvas);
        if let (Some(area), Some(explanation)) = (area, self.explanation.value()) {
            let during_term = !model.has_ended(&self.course, canvas.ctx.now_ms);
            course_grade::view(explanation, during_term, &self.scroll, area, canvas);
        }
    }
}
