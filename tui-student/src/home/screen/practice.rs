//! The home screen's line about practice: the reviews that are due, or else the student's weakest topic.

use lectern_frontend::features::quizzes::rounds::{short_level, topic_name};
use lectern_proto::v1;
use lectern_tui_kit::operation::Ticket;
use lectern_tui_kit::screen::Cx;
use lectern_tui_kit::text;

use crate::app::open;
use crate::app::program::Student;
use crate::practice::{Suggestion, WeakestTopic};

/// What the home screen knows about practice.
#[derive(Default)]
pub(super) struct PracticeLine {
    /// The number of reviews that are due, by the course's slug.
    reviews: Vec<(String, u32)>,
    /// The courses for which a topic was requested.
    courses: Vec<String>,
    request: Ticket<Option<Suggestion>>,
    suggestion: Option<Suggestion>,
}

impl PracticeLine {
    /// Takes a new home. Choosing a topic reads whole question banks, so it is only repeated after practice.
    pub(super) fn update(&mut self, home: &v1::GetHomeResponse, cx: &mut Cx<'_, Student>) {
        let with_reviews = home.courses.iter().filter(|course| course.reviews_due > 0);
        self.reviews = with_reviews.map(|course| (course.slug.clone(), course.reviews_due)).collect();

        let studied = cx.model.current_courses().filter(|course| !cx.model.is_staff_in(course));
        let courses: Vec<String> = studied.map(str::to_owned).collect();
        if std::mem::take(&mut cx.model.has_practised) || courses != self.courses {
            self.request = cx.fetch(WeakestTopic(courses.clone()));
            self.courses = courses;
        }
    }

    pub(super) fn on_answers(&mut self) {
        if let Some(result) = self.request.take() {
            self.suggestion = result.unwrap_or_default();
        }
    }

    /// Opens the topics of the course that the line names first. Returns false if there is no line.
    pub(super) fn open(&self, cx: &mut Cx<'_, Student>) -> bool {
        let reviewed = self.reviews.first().map(|(course, _)| course);
        let Some(course) = reviewed.or(self.suggestion.as_ref().map(|it| &it.course)) else { return false };
        open::practice(course, cx);
        true
    }

    /// Says what there is to practise, if anything.
    pub(super) fn message(&self) -> Option<String> {
        if !self.reviews.is_empty() {
            let describe = |(course, count): &(String, u32)| format!("{} in {course}", text::count(*count, "topic"));
            return Some(format!(
                "Due for review: {}.",
                self.reviews.iter().map(describe).collect::<Vec<_>>().join(", ")
            ));
        }

        let Suggestion { course, mastery } = self.suggestion.as_ref()?;
        Some(format!("Up next in {course}: {} ({}).", topic_name(&mastery.topic), short_level(mastery)))
    }
}
