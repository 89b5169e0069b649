//! The jobs that fetch a file of grades, and open the form for saving it.

use lectern_proto::v1;

use super::{GradeTable, GradebookCsv, ScoresCsv};
use crate::app::Job;
use crate::app::model::AssignmentRef;
use crate::ui::private_files::save_as;
use crate::ui::table_file::Export;

/// Exports the whole gradebook. `rows` are some of its rows, which show whether the term is over.
pub fn gradebook(course: &str, rows: &[v1::GradebookRow]) -> Job {
    let name = format!("gradebook-{course}.csv");
    let warning = "Final Score and Final Grade count future work as 0. Use Current Score.";
    let warning = rows.iter().any(|row| !row.is_final).then(|| warning.to_owned());
    Job::query(GradebookCsv { course: course.into() }, move |GradeTable { csv, waiting_tests }, cx| {
        let warning = waiting_tests.into_iter().chain(warning).reduce(|first, second| format!("{first} {second}"));
        cx.push(save_as("Save the gradebook", &name, Export::Gradebook, csv, warning));
    })
}

/// Exports an assignment's scores by criterion or question.
pub fn scores(hw: AssignmentRef) -> Job {
    Job::query(ScoresCsv { hw: hw.clone() }, move |GradeTable { csv, waiting_tests }, cx| {
        let name = format!("{}-{}.csv", hw.course, hw.assignment);
        cx.push(save_as(&format!("Save the scores of {}", hw.assignment), &name, Export::Scores, csv, waiting_tests));
    })
}
