//! Plans the requests that create and update assignments, with their rubrics, quizzes, checkers and extensions.

use lectern_course::{Assignment, Checker, Kind, NEW_ACCESS_CODE, PartId, Quiz};
use lectern_proto::v1;

use super::{Planned, Planner, Write};

/// The length of a generated access code. It is short enough to write on a board.
const ACCESS_CODE_CHARS: usize = 8;

impl Planner<'_> {
    /// Plans the creation and update of assignments, without publishing any yet. `numbers[i]` is the number that the
    /// target course's question `i` has in the server's question bank.
    pub(super) fn assignments(&mut self, numbers: &[u32]) -> Planned {
        let (target, live) = (self.target, self.live);
        for assignment in &live.course.assignments {
            self.settings.insert(assignment.slug.clone(), assignment.settings()?);
        }
        self.remove_details();
        for assignment in &target.assignments {
            self.create_or_update(assignment)?;
        }
        for rubric in &target.rubrics {
            if self.differs(&PartId::new(Kind::Rubric, &rubric.assignment)) {
                self.set_rubric(&rubric.assignment, rubric.criteria()?);
            }
        }
        for quiz in &target.quizzes {
            self.set_quiz(quiz, numbers)?;
        }
        for checker in &target.checkers {
            self.set_checker(checker)?;
        }
        Ok(())
    }

    /// Plans the last changes to assignments: first sets the sections' deadline extensions, then each assignment's
    /// prerequisite and `published` flag.
    pub(super) fn finish_assignments(&mut self) -> Planned {
        let target = self.target;
        for extension in &target.overrides {
            let part = PartId::of_override(&extension.assignment, &extension.section);
            if self.differs(&part) {
                self.set_override(&part, extension.settings());
            }
        }
        for assignment in &target.assignments {
            let mut settings = assignment.settings()?;
            self.fill_access_code(&assignment.slug, &mut settings);
            self.update(assignment, settings, false);
        }
        Ok(())
    }

    /// Removes the rubrics, checkers and extensions that the target course doesn't have. This happens early, because
    /// they could conflict with their assignment's new settings.
    fn remove_details(&mut self) {
        for part in self.removed(Kind::Override) {
            self.set_override(&part, v1::OverrideSettings::default());
        }
        for part in self.removed(Kind::Checker) {
            let request = self.checker_request(&part);
            self.push(&part, Write::SetChecker(request));
        }
        for part in self.removed(Kind::Rubric) {
            self.set_rubric(&part.key, Vec::new());
        }
    }

    /// Creates or updates an assignment. Leaves out the settings that depend on later steps: publishing, a new
    /// prerequisite, and points that come from a rubric or quiz.
    fn create_or_update(&mut self, assignment: &Assignment) -> Planned {
        let (slug, mut settings) = (&assignment.slug, assignment.settings()?);
        self.fill_access_code(slug, &mut settings);
        let current = self.settings.get(slug).cloned();
        let before = current.clone().unwrap_or_default();
        if assignment.is_quiz() {
            let was_quiz = before.submission_types().any(|kind| kind == v1::SubmissionType::Quiz);
            settings.points_possible = if was_quiz { before.points_possible } else { 0 };
        } else if current.is_some() && self.wanted.contains_key(&PartId::new(Kind::Rubric, slug)) {
            settings.points_possible = before.points_possible;
        }
        settings.published &= before.published;
        if settings.prerequisite != before.prerequisite {
            // Set the new prerequisite later, because it may refer to something that doesn't exist yet. Until then,
            // keep the old prerequisite. But clear it if any calculated column is being removed, since it may refer to
            // that column.
            let keeps = |name: &String| self.target.policy.columns.iter().any(|column| column.name == *name);
            let keeps_columns = self.policy.columns.iter().all(|column| keeps(&column.name));
            settings.prerequisite = if keeps_columns { before.prerequisite } else { String::new() };
        }
        let part = PartId::new(Kind::Assignment, slug);
        let has_new_files = self.differs_in(&part, "attachments");
        if current.is_some() {
            self.update(assignment, settings, has_new_files);
            return Ok(());
        }
        self.settings.insert(slug.clone(), settings.clone());
        self.next_revision(&part);
        let request = v1::CreateAssignmentRequest {
            course: self.course.clone(),
            slug: slug.clone(),
            settings: Some(settings),
            ..Default::default()
        };
        self.push(&part, Write::CreateAssignment(request)).files =
            has_new_files.then(|| assignment.attachments.clone());
        Ok(())
    }

    /// Replaces a folder's placeholder with the assignment's current access code, or with a new one.
    fn fill_access_code(&self, slug: &str, settings: &mut v1::AssignmentSettings) {
        if settings.access_code == NEW_ACCESS_CODE {
            let current = self.settings.get(slug).map(|it| it.access_code.clone());
            settings.access_code = current.filter(|code| !code.is_empty()).unwrap_or_else(new_access_code);
        }
    }

    fn update(&mut self, assignment: &Assignment, settings: v1::AssignmentSettings, has_new_files: bool) {
        let before = self.settings.insert(assignment.slug.clone(), settings.clone());
        if before.as_ref() == Some(&settings) && !has_new_files {
            return;
        }
        let part = PartId::new(Kind::Assignment, &assignment.slug);
        let has_new_points = before.is_some_and(|before| before.points_possible != settings.points_possible);
        let request = v1::UpdateAssignmentRequest {
            course: self.course.clone(),
            assignment: assignment.slug.clone(),
            settings: Some(settings),
            reason: self.options.reason.into(),
            revision: self.next_revision(&part),
            lower: self.options.lower,
            scale_scores: self.options.scale && has_new_points,
            ..Default::default()
        };
        self.push(&part, Write::UpdateAssignment(request)).files =
            has_new_files.then(|| assignment.attachments.clone());
    }

    /// Returns the maximum points that an assignment should have once all changes are made.
    fn target_points(&self, slug: &str) -> i64 {
        self.target.assignments.iter().find(|it| it.slug == slug).map_or(0, |it| it.points)
    }

    /// Setting a rubric or quiz also sets the assignment's points on the server. Updates the planner's copy of the
    /// points to match, and returns true if they changed.
    fn derive_points(&mut self, slug: &str) -> bool {
        let points = self.target_points(slug);
        let settings = self.settings.entry(slug.into()).or_default();
        std::mem::replace(&mut settings.points_possible, points) != points
    }

    /// Sets a rubric, or removes it if there are no criteria.
    fn set_rubric(&mut self, slug: &str, criteria: Vec<v1::Criterion>) {
        let part = PartId::new(Kind::Rubric, slug);
        // The server increments the assignment's revision if a rubric is added or removed, or if the points change.
        if criteria.is_empty() || self.derive_points(slug) || self.is_new(&part) {
            self.next_revision(&PartId::new(Kind::Assignment, slug));
        }
        let request = v1::SetRubricRequest {
            course: self.course.clone(),
            assignment: slug.into(),
            criteria,
            base_revision: self.next_revision(&part),
            reason: self.options.reason.into(),
            lower: self.options.lower,
        };
        self.push(&part, Write::SetRubric(request));
    }

    fn set_quiz(&mut self, quiz: &Quiz, numbers: &[u32]) -> Planned {
        let (slug, part) = (&quiz.assignment, PartId::new(Kind::Quiz, &quiz.assignment));
        if !self.differs(&part) {
            return Ok(());
        }
        let mut settings = quiz.settings()?;
        for entry in &mut settings.entries {
            let pooled = entry.pool.iter_mut().flat_map(|pool| &mut pool.items);
            for item in pooled.chain([&mut entry.item]).filter(|item| **item > 0) {
                *item = numbers[*item as usize - 1];
            }
        }
        let mut note = None;
        if settings.access_code == NEW_ACCESS_CODE {
            let current = self.live.course.quizzes.iter().find(|it| it.assignment == *slug);
            settings.access_code = current.map(Quiz::settings).transpose()?.unwrap_or_default().access_code;
            if settings.access_code.is_empty() {
                settings.access_code = new_access_code();
                note = Some(format!("{slug} has a new access code. To see it: quiz file {}/{slug}", self.course));
            }
        }
        if self.derive_points(slug) {
            self.next_revision(&PartId::new(Kind::Assignment, slug));
        }
        let request = v1::SetQuizRequest {
            course: self.course.clone(),
            assignment: slug.clone(),
            settings: Some(settings),
            base_revision: self.next_revision(&part),
            reason: self.options.reason.into(),
            lower: self.options.lower,
        };
        self.push(&part, Write::SetQuiz(request)).note = note;
        Ok(())
    }

    /// Returns a `SetChecker` request without settings. Sent as it is, the request removes the assignment's checker.
    fn checker_request(&mut self, part: &PartId) -> v1::SetCheckerRequest {
        v1::SetCheckerRequest {
            course: self.course.clone(),
            assignment: part.key.clone(),
            base_version: u32::try_from(self.next_revision(part)).unwrap_or(u32::MAX),
            reason: self.options.reason.into(),
            ..Default::default()
        }
    }

    fn set_checker(&mut self, checker: &Checker) -> Planned {
        let (slug, part) = (&checker.assignment, PartId::new(Kind::Checker, &checker.assignment));
        if !self.differs(&part) {
            return Ok(());
        }
        let (has_new_tests, mut settings) = (self.differs_in(&part, "tests"), checker.settings()?);
        // An administrator approves a checker's setup script for specific files. Keep that approval only if the test
        // files and the image are unchanged.
        if let Some(current) = self.live.checkers.get(slug).filter(|_| !has_new_tests) {
            (settings.has_setup, settings.setup_approved) =
                (current.has_setup, current.setup_approved && current.image == settings.image);
            settings.reads_metadata = current.reads_metadata;
        }
        let total = match checker.total {
            0 if self.is_new(&part) => None,
            0 => Some(self.target_points(slug)).filter(|points| *points > 0 && self.differs_in(&part, "total")),
            total => Some(total),
        };
        let needs_upload = has_new_tests || self.differs_in(&part, "public");
        let solution_max_score = (self.is_new(&part) && checker.tests_maximum > 0).then_some(checker.tests_maximum);
        let request = v1::SetCheckerRequest {
            settings: Some(settings),
            total,
            solution_max_score,
            ..self.checker_request(&part)
        };
        let step = self.push(&part, Write::SetChecker(request));
        if needs_upload {
            (step.files, step.public) = (Some(checker.tests.clone()), checker.public.clone());
        }
        Ok(())
    }

    fn set_override(&mut self, part: &PartId, settings: v1::OverrideSettings) {
        let (assignment, section) = part.key.split_once('/').unwrap_or_default();
        let request = v1::SetOverrideRequest {
            course: self.course.clone(),
            assignment: assignment.into(),
            section: section.into(),
            settings: Some(settings),
            base_revision: self.next_revision(part),
            reason: self.options.reason.into(),
            lower: self.options.lower,
            ..Default::default()
        };
        self.push(part, Write::SetOverride(request));
    }
}

/// Generates an access code from the random characters at the end of an idempotency key.
fn new_access_code() -> String {
    let mut key = lectern_client::new_key();
    key.split_off(key.len() - ACCESS_CODE_CHARS)
}
