//! The screen that explains the student's course grade.

use lectern_tui_kit::operation::{Live, LiveData};
use lectern_tui_kit::placeholders;
use lectern_tui_kit::render_context::Canvas;
use lectern_tui_kit::screen::{About, Screen};
use lectern_tui_kit::widgets::scroll::Scroll;
use lectern_tui_kit::widgets::{Part, course_grade};
use ratatui::layout::Rect;

use super::keys::COURSE_GRADE_SCOPE;
use crate::app::model::Model;
use crate::app::program::Student;
use crate::grades::CourseGrade;

/// Shows how the course grade was calculated, and what the student needs to reach the next higher grade.
pub struct CourseGradeScreen {
    course: String,
    explanation: Live<CourseGrade>,
    scroll: Scroll,
}

impl CourseGradeScreen {
    pub fn new(course: &str) -> Self {
        Self {
            course: course.into(),
            explanation: Live::new(CourseGrade { course: course.into(), ..Default::default() }),
            scroll: Scroll::default(),
        }
    }
}

impl Screen<Student> for CourseGradeScreen {
    fn about(&self, _model: &Model) -> About {
        About::new(&COURSE_GRADE_SCOPE, "course grade")
    }

    fn queries(&mut self) -> Vec<&mut dyn LiveData<Student>> {
        vec![&mut self.explanation]
    }

    fn part(&mut self) -> Option<&mut dyn Part> {
        Some(&mut self.scroll)
    }

    fn view(&self, model: &Model, area: Rect, canvas: &mut Canvas<'_>) {
        let inner = canvas.text_pane(area, "Course grade", true);
        let area = placeholders::draw_load_state(self.explanation.remote(), "your course grade", inner, canvas);
        if let (Some(area), Some(explanation)) = (area, self.explanation.value()) {
            let during_term = !model.has_ended(&self.course, canvas.ctx.now_ms);
            course_grade::view(explanation, during_term, &self.scroll, area, canvas);
        }
    }
}
