//! The screen that explains one student's course grade.

use lectern_frontend::features::grading::course_grade::{explain, explain_during_term};
use lectern_proto::v1;
use lectern_tui_kit::action::Action;
use lectern_tui_kit::operation::{Live, LiveData};
use lectern_tui_kit::render_context::Canvas;
use lectern_tui_kit::screen::{About, Screen};
use lectern_tui_kit::widgets::scroll::Scroll;
use lectern_tui_kit::widgets::{Part, course_grade};
use lectern_tui_kit::{placeholders, text};
use ratatui::layout::{Constraint, Layout, Rect};

use super::keys::{AS_STUDENT, COURSE_GRADE_SCOPE};
use crate::app::model::Model;
use crate::app::program::{Cx, Instructor};
use crate::grading::grades::CourseGrade;
use crate::ui::labels;

/// Shows how a student's course grade is calculated. The user can switch between including and excluding unposted
/// grades.
pub struct CourseGradeScreen {
    query: CourseGrade,
    name: String,
    explanation: Live<CourseGrade>,
    scroll: Scroll,
}

impl CourseGradeScreen {
    pub fn new(course: &str, student: &v1::PersonRef) -> Self {
        let query = CourseGrade { course: course.into(), user: student.user_id.clone(), posted_only: false };
        Self {
            name: labels::name(Some(student)),
            explanation: Live::new(query.clone()),
            query,
            scroll: Scroll::default(),
        }
    }

    /// Returns the line about the final grade, if the explanation leaves it out. The student's view has no such line.
    fn final_grade_note(&self, explanation: &v1::ExplainCourseGradeResponse) -> Option<String> {
        if self.query.posted_only {
            return None;
        }

        let final_grade = explain(explanation).into_iter().next()?;
        let is_shown = explain_during_term(explanation).contains(&final_grade);
        if is_shown { None } else { Some(final_grade.text) }
    }
}

impl Screen<Instructor> for CourseGradeScreen {
    fn about(&self, _model: &Model) -> About {
        About::new(&COURSE_GRADE_SCOPE, "course grade")
    }

    fn queries(&mut self) -> Vec<&mut dyn LiveData<Instructor>> {
        vec![&mut self.explanation]
    }

    fn act(&mut self, action: &Action, _cx: &mut Cx<'_>) -> bool {
        if *action != AS_STUDENT {
            return self.scroll.act(action);
        }
        self.query.posted_only = !self.query.posted_only;
        self.explanation = Live::new(self.query.clone());
        true
    }

    fn part(&mut self) -> Option<&mut dyn Part> {
        Some(&mut self.scroll)
    }

    fn view(&self, _model: &Model, area: Rect, canvas: &mut Canvas<'_>) {
        let basis = if self.query.posted_only { "as the student sees it" } else { "with hidden grades" };
        let inner = canvas.text_pane(area, &format!("{}, {basis}", self.name), true);
        let area = placeholders::draw_load_state(self.explanation.remote(), "the course grade", inner, canvas);
        let (Some(area), Some(explanation)) = (area, self.explanation.value()) else { return };

        let mut note = Vec::new();
        if let Some(final_grade) = self.final_grade_note(explanation) {
            note.extend(text::wrapped(&final_grade, area.width, canvas.ctx.theme.dim));
        }
        let note_rows = u16::try_from(note.len()).unwrap_or(u16::MAX).min(area.height / 2);
        let [body, footer] = Layout::vertical([Constraint::Fill(1), Constraint::Length(note_rows)]).areas(area);

        // This leads with the final grade anyway once no work is open or the course is completed.
        course_grade::view(explanation, true, &self.scroll, body, canvas);
        canvas.lines(footer, note);
    }
}
