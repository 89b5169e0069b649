//! The course that is used to test automatic checks, and the requests that its students and instructor send.

use std::fmt;
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicU32, Ordering};

use lectern_client::v1::{self, RerunAction};
use lectern_client::{Client, ClientError, LocalFile, upload_files};

use super::POINT;
use crate::chaos::check::outcomes::{Work, program};
use crate::chaos::dice::Dice;
use crate::chaos::retry::{call_with_retries, until_ok};
use crate::chaos::school::School;
use crate::chaos::service::Service as _;

const COURSE: &str = "checked";

/// An acknowledged submission.
#[derive(Clone, Copy, Debug)]
pub struct Submitted {
    pub work: Work,
    student: u32,
    attempt: u32,
}

impl Submitted {
    /// Builds the request that reads this submission's check.
    pub fn check_request(self) -> v1::GetCheckRequest {
        let (assignment, user) = (slug(self.work.assignment), School::username(self.student));
        v1::GetCheckRequest { course: COURSE.into(), assignment, user, attempt: self.attempt }
    }
}

impl fmt::Display for Submitted {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "assignment {}, student {}, attempt {}", self.work.assignment, self.student, self.attempt)
    }
}

/// A handle to the course. Its clients retry failed calls.
pub struct Course {
    instructor: Client,
    students: Vec<Client>,
    /// The folder from which checkers are uploaded.
    programs: PathBuf,
    /// The number of assignments that have a checker.
    assignments: AtomicU32,
}

fn slug(assignment: u32) -> String {
    format!("tested{assignment}")
}

impl Course {
    /// Creates the course, enrols all students of `school`, and adds the first assignment.
    pub async fn create(school: &School, home: &Path) -> Result<Self, ClientError> {
        let instructor = school.admin().clone();
        let (slug, code, title) = (COURSE.into(), COURSE.into(), "Checked by runners".into());
        call_with_retries(&instructor, v1::CreateCourseRequest { slug, code, title, ..Default::default() }).await?;
        let state = Some(v1::CourseState::Available.into());
        call_with_retries(&instructor, v1::UpdateCourseRequest { course: COURSE.into(), state, ..Default::default() })
            .await?;
        let mut students = Vec::new();
        for student in 0..school.students() {
            let (user, kind) = (School::username(student), v1::EnrollmentType::Student.into());
            call_with_retries(
                &instructor,
                v1::EnrollRequest { course: COURSE.into(), user, r#type: kind, ..Default::default() },
            )
            .await?;
            students.push(school.student_client(student));
        }
        let course = Self { instructor, students, programs: home.join("checkers"), assignments: AtomicU32::new(0) };
        course.add_assignment(0).await?;
        Ok(course)
    }

    /// Returns the number of assignments.
    pub fn assignments(&self) -> u32 {
        self.assignments.load(Ordering::Relaxed)
    }

    async fn add_assignment(&self, assignment: u32) -> Result<(), ClientError> {
        let settings = Some(v1::AssignmentSettings {
            title: slug(assignment),
            points_possible: 10 * POINT,
            submission_types: vec![v1::SubmissionType::Text.into()],
            published: true,
            ..Default::default()
        });
        let request = v1::CreateAssignmentRequest {
            course: COURSE.into(),
            slug: slug(assignment),
            settings,
            ..Default::default()
        };
        call_with_retries(&self.instructor, request).await?;
        // Retry, because uploads are refused while disks are full.
        let request = until_ok(|| self.upload_next_version(assignment, 0)).await?;
        call_with_retries(&self.instructor, request).await?;
        self.assignments.store(assignment + 1, Ordering::Relaxed);
        Ok(())
    }

    /// Uploads the checker program for the version after `base_version`. Returns the request that installs the program.
    async fn upload_next_version(
        &self,
        assignment: u32,
        base_version: u32,
    ) -> Result<v1::SetCheckerRequest, ClientError> {
        let path = self.programs.join(slug(assignment));
        let written =
            std::fs::create_dir_all(&self.programs).and_then(|()| std::fs::write(&path, program(base_version + 1)));
        written.map_err(|error| ClientError::io(&path, error))?;
        let files = [LocalFile::named(path, "run_autograder")];
        let upload_id = upload_files(&self.instructor, COURSE, &files, &|_| {}).await?;
        let settings =
            Some(v1::CheckerSettings { upload_id, scores: v1::CheckScores::Grade.into(), ..Default::default() });
        let (course, assignment) = (COURSE.into(), slug(assignment));
        Ok(v1::SetCheckerRequest { course, assignment, settings, base_version, ..Default::default() })
    }

    /// Submits `work` as `student`. If the work is for the next assignment, that assignment doesn't exist yet and is
    /// created first.
    pub async fn submit(&self, student: u32, work: Work) -> Result<Submitted, ClientError> {
        if work.assignment == self.assignments() {
            self.add_assignment(work.assignment).await?;
        }
        let (assignment, text) = (slug(work.assignment), format!("value {}\n", work.value));
        let request = v1::SubmitRequest { course: COURSE.into(), assignment, text, ..Default::default() };
        let attempt =
            call_with_retries(&self.students[student as usize], request).await?.submission.unwrap_or_default().attempt;
        Ok(Submitted { work, student, attempt })
    }

    /// Fetches an assignment's checker, with the counts of its checks.
    pub async fn checker(&self, assignment: u32) -> Result<v1::GetCheckerResponse, ClientError> {
        let request = v1::GetCheckerRequest { course: COURSE.into(), assignment: slug(assignment) };
        call_with_retries(&self.instructor, request).await
    }

    /// Performs the instructor's next step. The instructor repeats these steps in order: set a new checker version,
    /// start a rerun, apply the rerun, and sometimes undo the rerun.
    pub async fn step(&self, assignment: u32, dice: &mut Dice) -> Result<(), ClientError> {
        let found = self.checker(assignment).await?;
        let version = found.checker.unwrap_or_default().version;
        let action = match &found.rerun {
            Some(rerun) if rerun.busy || rerun.done < rerun.total => {
                if dice.chance(75) {
                    return Ok(());
                }
                None
            }
            Some(rerun) if !rerun.applied => Some(RerunAction::Apply),
            Some(rerun) if !rerun.undone && dice.chance(30) => Some(RerunAction::Undo),
            rerun => (rerun.as_ref().map_or(1, |rerun| rerun.version) < version).then_some(RerunAction::Start),
        };
        let Some(action) = action else {
            return self.instructor.call(self.upload_next_version(assignment, version).await?).await.map(drop);
        };
        let request = v1::RerunChecksRequest {
            course: COURSE.into(),
            assignment: slug(assignment),
            action: action.into(),
            rerun_id: found.rerun.unwrap_or_default().rerun_id,
            ..Default::default()
        };
        self.instructor.call(request).await.map(drop)
    }
}
