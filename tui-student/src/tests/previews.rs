//! Checks the previews of the course's tabs.

use lectern_proto::v1;

use super::fixtures::assignments;
use super::server::ServerMode;
use super::{loaded, open};
use crate::app::course_screen::{Course, TITLES};
use crate::courses::AssignmentList;

#[test]
fn every_course_tab_has_a_preview() {
    let previews: [&str; TITLES.len()] = ["accepts", "╭ ", "messages", "╭ ", "╭ "];
    for (tab, expected) in TITLES.into_iter().zip(previews) {
        let mut harness = loaded(Course::on_tab("cs101", tab));
        harness.check_preview(&mut ServerMode::Ready, expected);
    }
}

#[test]
fn hidden_task_is_not_previewed() {
    for content_hidden in [false, true] {
        let mut assignment = v1::Assignment { content_hidden, ..assignments().remove(0) };
        assignment.settings.as_mut().unwrap().description = "Prove the lemma.".into();

        let mut harness = open(Course::new("cs101"));
        harness.answer_query::<AssignmentList>(Ok(vec![assignment]));
        assert_eq!(harness.screen().contains("Prove the lemma."), !content_hidden);
    }
}
