//! Lists the work to compare, without the files that the course handed out. No submitted file is downloaded.

use std::collections::BTreeSet;

use lectern_base::file_kind::{Kind, Place};
use lectern_frontend::features::courses::material::{Library, Materials};
use lectern_frontend::features::coursework::assignment;
use lectern_frontend::session::args::AssignmentRef;
use lectern_frontend::session::{Error, Query as _, Result, Session};
use lectern_frontend::text;
use lectern_proto::v1;

use super::layout::{self, ComparedSubmission};
use crate::grading::handouts::Handouts;
use crate::grading::offline;
use crate::ui::records::summaries;

/// The work of an assignment, and of its earlier terms.
pub struct ComparedWork {
    pub hw: AssignmentRef,
    pub assignment: v1::Assignment,
    /// The attempt that counts for each student or team, with only their own files.
    pub submissions: Vec<(ComparedSubmission, v1::Submission)>,
    pub public_tests: Option<v1::FileRef>,
    /// The materials that have the name of a submitted file, which is probably an edited copy.
    pub templates: Vec<v1::FileRef>,
}

impl ComparedWork {
    pub async fn fetch(hw: &AssignmentRef, with: &[AssignmentRef], session: &Session) -> Result<Self> {
        if with.contains(hw) {
            return Err(Error::usage(format!("{hw} is compared anyway; name another one with --with")));
        }
        let assignment = assignment::get(hw, session).await?;
        let mut submissions = Vec::new();
        for (folder, work) in submitted(hw, false, session).await? {
            submissions.push((ComparedSubmission { earlier: None, folder }, work));
        }

        for other in with {
            let mut handouts = Handouts::of(other, session).await?;
            Box::pin(handouts.ignore_line_endings(&[], session)).await?;
            for (folder, mut work) in submitted(other, assignment.names_hidden, session).await? {
                work.files.retain(|file| !handouts.has(file));
                submissions.push((ComparedSubmission { earlier: Some(other.clone()), folder }, work));
            }
        }

        let mut handouts = Handouts::of(hw, session).await?;
        let due_at_ms = assignment.settings.as_ref().and_then(|it| it.due_at_ms).unwrap_or(i64::MAX);
        let library = Materials::of(&hw.course).run(session).await?;
        let mut templates = released_before(library, due_at_ms.min(text::now_ms()));
        for file in &templates {
            handouts.add(file);
        }
        for (_, work) in &mut submissions {
            work.files.retain(|file| !handouts.has(file));
        }

        let names: BTreeSet<&str> = submissions.iter().flat_map(|(_, work)| &work.files).map(file_name).collect();
        templates.retain(|file| names.contains(file_name(file)));

        // Only the remaining materials are worth a download.
        Box::pin(handouts.ignore_line_endings(&templates, session)).await?;
        for (_, work) in &mut submissions {
            work.files.retain(|file| !handouts.has(file));
        }
        Ok(Self { hw: hw.clone(), assignment, submissions, public_tests: handouts.public_tests, templates })
    }

    /// Returns the number of submissions, not counting earlier terms.
    pub fn current_count(&self) -> usize {
        self.submissions.iter().filter(|(author, _)| author.earlier.is_none()).count()
    }

    /// Fails if there is nothing to compare a submission with.
    pub fn require_two(&self) -> Result<()> {
        if self.current_count() == 0 || self.submissions.len() < 2 {
            return Err(Error::usage("a comparison needs at least two submissions"));
        }
        Ok(())
    }
}

fn file_name(file: &v1::FileRef) -> &str {
    file.name.rsplit('/').next().unwrap_or_default()
}

/// Returns an assignment's submissions, each with the name of its folder.
async fn submitted(
    hw: &AssignmentRef,
    without_names: bool,
    session: &Session,
) -> Result<Vec<(String, v1::Submission)>> {
    let rows = summaries(hw, false, session).await?;
    let (folders, rows): (Vec<String>, Vec<v1::SubmissionSummary>) =
        layout::folders(&rows, without_names).into_iter().map(|(folder, row)| (folder, row.clone())).unzip();
    let works = offline::fetch_submissions(hw, &rows, session).await?;
    Ok(folders.into_iter().zip(works).collect())
}

/// Returns the materials' files that students had at `at_ms`. A solution that came out later, or by accident,
/// must not excuse its copies. The time of a release by hand is unknown, so it counts as later.
fn released_before(Library { modules, materials }: Library, at_ms: i64) -> Vec<v1::FileRef> {
    let was_released = |material: &v1::Material| {
        let module = modules.iter().find(|it| it.module_id == material.module_id);
        let release_at_ms = material.release_at_ms.max(module.and_then(|it| it.release_at_ms));
        let is_by_hand = material.released_by_hand || module.is_some_and(|it| it.released_by_hand);
        !is_by_hand && material.created_at_ms.max(release_at_ms.unwrap_or(0)) < at_ms
    };
    materials
        .into_iter()
        .filter(was_released)
        .filter_map(|it| it.file)
        .filter(|it| !Kind::of_name(&it.name, Place::Materials).is_secret())
        .collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn later_solution_is_no_handout() {
        let material = |name: &str| v1::Material {
            file: Some(v1::FileRef { name: name.into(), ..Default::default() }),
            ..Default::default()
        };
        let materials = vec![
            material("example.py"),
            material("solution.py"),
            v1::Material { release_at_ms: Some(20), ..material("scheduled.py") },
            v1::Material { created_at_ms: 20, ..material("uploaded.py") },
            v1::Material { released_by_hand: true, ..material("released.py") },
        ];
        let files = released_before(Library { modules: Vec::new(), materials }, 10);
        assert_eq!(files.iter().map(file_name).collect::<Vec<_>>(), ["example.py"]);
    }
}
