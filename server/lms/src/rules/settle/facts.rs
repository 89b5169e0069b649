//! Reads everything that determines one student's grade for one assignment: attempts, scores and grading rules.

use std::cell::{OnceCell, RefCell};
use std::collections::BTreeMap;
use std::rc::Rc;

use lectern_grading::calendar::Calendar;
use lectern_grading::derive::{self, Attempt, Bank, Credit, Given, Raw, Resubmission, Score, Selection, Source, Work};
use lectern_grading::late::percent_to_score;
use lectern_grading::late_rule::Rule;
use lectern_grading::points;
use lectern_proto::internal::v1::{
    AssignmentRecord, CheckerRecord, CountedRecord, CourseRecord, CurvesRecord, GradeRecord, SubmissionRecord,
};
use lectern_proto::v1::{ChosenBy, GradingPolicy, KeepScore};

use crate::access::prelude::*;
use crate::records::allowances::Book;
use crate::records::assignment::{self, points_possible};
use crate::records::checks::{checker, of_attempt, share, unscored};
use crate::records::gradebook_rows::Cell;
use crate::records::origin::Origin;
use crate::records::quizzes::{attempt, quiz, time, written};
use crate::records::{audience, curves, dates, group, late_rules, policy, team_dates};
use crate::rules::checks::scores;
use crate::rules::missing::{self, Verdict};
use crate::rules::settle::Cause;
use crate::rules::settle::kept::Occasion;
use crate::rules::{minimum, waiver};

/// The event that starts the recalculation of a student's grade.
pub(super) enum Trigger<'a> {
    /// A grader, a rubric or tests gave this score.
    Given(&'a GradeRecord, Cause),
    /// The student's attempts, chosen attempt or quiz result changed. An automatic score is treated as newly entered.
    Work {
        cause: Cause,
        /// Whether the quiz's score replaces a score that a person entered.
        replace_person: bool,
    },
    /// The rules changed.
    Rules(RuleChange),
    /// Time has passed, or other work of the student has changed.
    Refresh,
    /// The score is only being explained to a user. Nothing is written.
    Explain,
}

impl Trigger<'_> {
    /// Says why a grade is calculated again. `is_target` is false for work that only shares late days with the work that
    /// changed.
    pub(super) fn occasion(&self, is_target: bool) -> Occasion {
        let is_idle = matches!(self, Self::Refresh);
        let mut occasion = Occasion { cause: Cause::Rules, rules: None, lower_since: None, is_idle };
        match *self {
            Self::Given(_, cause) | Self::Work { cause, .. } if is_target => occasion.cause = cause,
            Self::Rules(change) => {
                occasion.cause = Cause::of_rules(change.lower_since.is_some());
                occasion.lower_since = change.lower_since;
                occasion.rules = is_target.then_some(change);
            }
            _ => {}
        }
        occasion
    }
}

/// Options for recalculating grades after a rule change.
#[derive(Clone, Copy, Default)]
pub(super) struct RuleChange {
    /// The log index of the command that allowed lowering posted grades, or `None` if they must not be lowered.
    pub lower_since: Option<u64>,
    pub unfreeze: bool,
}

/// A course's rules, read once for many students.
pub(super) struct Rules<'a> {
    pub course: &'a CourseRecord,
    pub policy: GradingPolicy,
    calendar: OnceCell<Calendar>,
    allowances: OnceCell<Book>,
    assignments: OnceCell<Vec<AssignmentRecord>>,
    /// By the assignment's number.
    curves: RefCell<BTreeMap<u32, Rc<CurvesRecord>>>,
}

impl<'a> Rules<'a> {
    pub(super) fn read(store: &dyn Store, course: &'a CourseRecord) -> StoreResult<Self> {
        let policy = policy::read(store, course.id())?.policy.unwrap_or_default();
        Ok(Self {
            course,
            policy,
            calendar: OnceCell::new(),
            allowances: OnceCell::new(),
            assignments: OnceCell::new(),
            curves: RefCell::default(),
        })
    }

    /// Returns the published assignments. Reads them on first use.
    pub(super) fn assignments(&self, store: &dyn Store) -> Result<&[AssignmentRecord]> {
        if let Some(assignments) = self.assignments.get() {
            return Ok(assignments);
        }

        let assignments = assignment::published_assignments(store, self.course.id())?;
        Ok(self.assignments.get_or_init(|| assignments))
    }

    /// Returns the allowances (e.g. late days) that a student can spend on late work.
    pub(super) fn bank(&self, store: &dyn Store, user_id: &UserId) -> StoreResult<Bank> {
        if let Some(book) = self.allowances.get() {
            return book.for_late_work(store, user_id);
        }

        let book = Book::open(store, self.course.id(), &self.policy)?;
        self.allowances.get_or_init(|| book).for_late_work(store, user_id)
    }

    fn curves(&self, store: &dyn Store, assignment: &AssignmentRecord) -> StoreResult<Rc<CurvesRecord>> {
        if let Some(record) = self.curves.borrow().get(&assignment.number) {
            return Ok(Rc::clone(record));
        }

        let record = Rc::new(curves::read(store, assignment)?);
        self.curves.borrow_mut().insert(assignment.number, Rc::clone(&record));
        Ok(record)
    }

    fn late_rule(&self, store: &dyn Store, assignment: &AssignmentRecord) -> StoreResult<Rule> {
        let calendar = self.calendar.get_or_init(|| late_rules::calendar(self.course, &self.policy)).clone();
        Ok(Rule { settings: late_rules::settings(store, &self.policy, assignment)?, calendar })
    }
}

/// The stored records of one student's work on one assignment.
pub(super) struct Facts<'a> {
    pub assignment: &'a AssignmentRecord,
    pub cell: Cell,
    pub grade: Option<GradeRecord>,
    /// The grade that is being entered, if any. It replaces the stored `grade`.
    pub given: Option<GradeRecord>,
    /// The curves that the given or stored grade skips.
    pub skipped_curve_ids: Vec<String>,
    pub counted: Option<CountedRecord>,
    /// The submissions by attempt number. Always includes the latest, but may omit those that can't affect the grade.
    pub submissions: BTreeMap<u32, SubmissionRecord>,
    /// The graders' feedback on each attempt at a quiz.
    pub quiz_feedback: BTreeMap<u32, String>,
    /// Whether the quiz grade is waiting for a person to score written answers.
    pub awaits_answers: bool,
    /// When to check again whether the work counts as missing.
    pub recheck_at_ms: Option<i64>,
}

/// The result of [`Facts::read`].
pub(super) struct Reading<'a> {
    pub facts: Facts<'a>,
    /// The facts as the input of `derive`.
    pub work: Work,
}

impl<'a> Facts<'a> {
    /// Reads the records, and converts them to the input of `derive`.
    pub(super) fn read(
        view: &View<'_>,
        rules: &Rules<'_>,
        assignment: &'a AssignmentRecord,
        cell: Cell,
        user_id: &UserId,
        trigger: &Trigger<'_>,
    ) -> Result<Reading<'a>> {
        let store = view.store;
        let key = (assignment.id(), user_id);
        let mut facts = Self {
            assignment,
            cell,
            grade: store.get(tables::Grades, key)?,
            given: if let Trigger::Given(record, _) = trigger { Some((*record).clone()) } else { None },
            skipped_curve_ids: Vec::new(),
            counted: store.get(tables::Counted, key)?,
            submissions: BTreeMap::new(),
            quiz_feedback: BTreeMap::new(),
            awaits_answers: false,
            recheck_at_ms: None,
        };
        facts.skipped_curve_ids = facts.record().map_or_default(|it| it.skipped_curve_ids.clone());

        let checker = facts.checker(store, user_id)?;
        let mut best_counts = false;
        if let Some(checker) = &checker {
            let newest = checker::newest(store, checker)?;
            best_counts = checker::settings(&newest).best_counts;
        }

        let is_quiz = quiz::is_quiz(assignment);
        let needs_all =
            is_quiz || best_counts || cell.late_days > 0 || matches!(trigger, Trigger::Rules(_) | Trigger::Explain);
        facts.read_submissions(store, user_id, needs_all)?;

        let mut work = Work {
            possible: points_possible(assignment),
            excused: cell.excused || audience::is_exempt(store, assignment, user_id)?,
            points_for_submitting: assignment.settings.as_ref().is_some_and(|it| it.points_for_submitting),
            given: facts.given_score(store, user_id)?,
            ..Work::default()
        };
        // The points for submitting don't replace a person's score, even if only its kept score is left.
        work.points_for_submitting &= !facts.awaits_grader();
        facts.add_attempts(store, rules, user_id, &mut work)?;

        if is_quiz {
            let replace_person = matches!(trigger, Trigger::Work { replace_person: true, .. });
            facts.add_quiz(store, user_id, replace_person, &mut work)?;
        } else {
            work.selection = facts.selection(&work, best_counts);
            // A deadline's sweep can overtake the job that ends the counting of the best attempt.
            let overtakes_rule = matches!(trigger, Trigger::Refresh)
                && !best_counts
                && facts.counted.is_some_and(|counted| counted.kept);
            // Test results normally become grades in `checks/scores.rs`. But a change of rules can make another attempt
            // count. Reading its result here lets previews show the new score.
            let may_switch = overtakes_rule || matches!(trigger, Trigger::Rules(_));
            let reads_results = checker.is_some_and(|checker| !checker.stopped) && may_switch;
            if reads_results && work.given.is_some_and(|given| matches!(given.raw, Raw::Share(..))) {
                work.results = Some(Source::Tests);
            }
            if best_counts || work.results.is_some() {
                facts.add_test_results(store, user_id, &mut work)?;
            }
            if reads_results {
                facts.follow_rubric_tests(store, user_id, &mut work)?;
            }
        }

        if work.attempts.is_empty() && work.given.is_none() && !facts.awaits_grader() {
            facts.add_missing(view, rules, user_id, &mut work)?;
        }

        let record = rules.curves(store, assignment)?;
        work.curves = curves::to_apply(&record, assignment, user_id, &facts.skipped_curve_ids);
        Ok(Reading { facts, work })
    }

    /// Returns the checker whose results apply to the student.
    fn checker(&self, store: &dyn Store, user_id: &UserId) -> Result<Option<CheckerRecord>> {
        let Some(checker) = checker::of(store, self.assignment)? else { return Ok(None) };
        if !checker.removed {
            return Ok(Some(checker));
        }

        // Removing the tests changes no score, so their results still apply until the student submits again.
        let is_tested = of_attempt(store, self.assignment.id(), user_id, self.cell.attempts)?.is_some();
        Ok(if is_tested { Some(checker) } else { None })
    }

    /// Adds each attempt's test result to `work`.
    fn add_test_results(&self, store: &dyn Store, user_id: &UserId, work: &mut Work) -> StoreResult<()> {
        for attempt in &mut work.attempts {
            let result = share::of_result(store, self.assignment, user_id, attempt.number)?;
            attempt.result = result.map(|(score, total)| Raw::Share(score, total));
            if work.results.is_some() {
                attempt.is_ungraded = share::of_grade(store, self.assignment, user_id, attempt.number)?.is_none();
            }
        }
        Ok(())
    }

    /// Returns the grade that is being entered, or else the stored grade.
    pub(super) fn record(&self) -> Option<&GradeRecord> {
        self.given.as_ref().or(self.grade.as_ref())
    }

    /// Returns true if a person's score has lost its total, because a criterion is unscored.
    pub(super) fn awaits_grader(&self) -> bool {
        self.record().is_some_and(|grade| grade.raw_score.is_none() && Origin::of(grade).is_person())
    }

    /// Returns true if a grade is being entered with the stored grade's attempt and waiver.
    pub(super) fn rescores_same_attempt(&self) -> bool {
        let Some(stored) = &self.grade else { return false };
        let Some(given) = &self.given else { return false };
        stored.attempt == given.attempt && stored.late_waived == given.late_waived
    }

    /// Returns the attempt that counts according to the stored records, or 0 if there is none.
    pub(super) fn stored_counted(&self) -> u32 {
        self.counted.map_or(self.last_attempt(), |counted| counted.attempt)
    }

    pub(super) fn last_attempt(&self) -> u32 {
        self.submissions.keys().next_back().copied().unwrap_or(0)
    }

    /// Returns the stored grade as a score.
    pub(super) fn stored_score(&self) -> Option<Score> {
        let grade = self.grade.as_ref()?;
        let units = self.submissions.get(&grade.attempt).map_or(0, |submission| submission.late_days);
        Some(Score {
            source: self.source(grade),
            attempt: grade.attempt,
            entered: curves::shown_raw_score(grade),
            curved: grade.curve_points,
            deducted: grade.points_deducted,
            waived: grade.late_waived,
            units: if grade.attempt == self.stored_counted() { units } else { units.min(self.cell.late_days) },
        })
    }

    pub(super) fn source(&self, grade: &GradeRecord) -> Source {
        let for_submitting = self.assignment.settings.as_ref().is_some_and(|it| it.points_for_submitting);
        match Origin::of(grade) {
            Origin::Missing => Source::Missing,
            Origin::Attempt if quiz::is_quiz(self.assignment) && !for_submitting => Source::Quiz,
            Origin::Attempt => Source::Submitting,
            Origin::Tests => Source::Tests,
            Origin::Typed | Origin::Rubric | Origin::RubricByTests => Source::Person,
        }
    }

    /// Reads the student's attempts. Unless `all` is set, skips those that can't count and have no grade.
    fn read_submissions(&mut self, store: &dyn Store, user_id: &UserId, all: bool) -> StoreResult<()> {
        let prefix = (self.assignment.id(), user_id);
        // Unless all attempts are needed, read one at a time, newest first. Each may contain a long text, and the
        // newest is usually enough.
        let page = if all { limits::ATTEMPTS_SCANNED } else { 1 };
        let mut after: Option<Vec<u8>> = None;
        let mut on_time_ms = None;
        while self.submissions.len() < limits::ATTEMPTS_SCANNED {
            let rows = store.records(tables::Submissions, prefix, after.as_deref(), Order::Descending, page)?;
            let mut is_done = all || rows.is_empty();
            for (key, submission) in rows {
                if !submission.late {
                    on_time_ms = on_time_ms.max(Some(submission.submitted_at_ms));
                }
                // Attempts older than an on-time attempt aren't selected, so stop once only such attempts remain.
                is_done |= on_time_ms.is_some_and(|on_time_ms| submission.stamped_at_ms <= on_time_ms);
                after = Some(key);
                self.submissions.insert(submission.attempt, submission);
            }

            if is_done {
                break;
            }
        }

        let stored_attempt = self.grade.as_ref().map_or(0, |grade| grade.attempt);
        let given_attempt = self.given.as_ref().map_or(0, |grade| grade.attempt);
        self.read_skipped(store, user_id, &[stored_attempt, given_attempt, self.stored_counted()])?;

        let first_attempts: Vec<u32> = self.first_attempts().collect();
        self.read_skipped(store, user_id, &first_attempts)
    }

    /// Reads those of the attempts that were skipped.
    fn read_skipped(&mut self, store: &dyn Store, user_id: &UserId, numbers: &[u32]) -> StoreResult<()> {
        for &number in numbers {
            if number > 0
                && !self.submissions.contains_key(&number)
                && let Some(submission) = store.get(tables::Submissions, (self.assignment.id(), user_id, number))?
            {
                self.submissions.insert(number, submission);
            }
        }
        Ok(())
    }

    /// Returns the numbers of the attempts that resubmissions improve on.
    fn first_attempts(&self) -> impl Iterator<Item = u32> {
        self.submissions.values().filter_map(|submission| Some(submission.resubmission?.first_attempt))
    }

    /// Converts what an attempt improves on to the input of `derive`.
    fn resubmission(&self, submission: &SubmissionRecord) -> Option<Resubmission> {
        let stored = submission.resubmission?;
        let raw = |score| if stored.out_of > 0 { Raw::Share(score, stored.out_of) } else { Raw::Points(score) };

        let is_final = self.record().is_some_and(|grade| grade.attempt == submission.attempt && grade.waived_by_final);
        let credit = if is_final {
            Credit::Final
        } else if stored.earns_nothing {
            Credit::Nothing
        } else {
            Credit::Share
        };

        let first_attempt = stored.first_attempt;
        Some(Resubmission { first_attempt, first: raw(stored.first_score), best: raw(stored.best_score), credit })
    }

    /// Returns the score that a person or the tests gave. Ignores automatic scores (e.g. for missing work), because
    /// they are outputs of the derivation, not inputs.
    fn given_score(&self, store: &dyn Store, user_id: &UserId) -> StoreResult<Option<Given>> {
        let Some(grade) = self.record().filter(|grade| !grade.automatic) else { return Ok(None) };
        let source = self.source(grade);
        let given = |raw| Some(Given { source, attempt: grade.attempt, raw, waived: grade.late_waived });

        if let Some(minimum) = grade.minimum {
            return Ok(given(Raw::Points(minimum::raw_score(minimum, self.assignment))));
        }

        if source == Source::Tests
            && let Some((score, total)) = share::of_grade(store, self.assignment, user_id, grade.attempt)?
        {
            return Ok(given(Raw::Share(score, total)));
        }

        let Some(mut raw_score) = grade.raw_score else { return Ok(None) };
        // A score of the tests keeps its share even if their result is no longer used, as after a rubric was added.
        if source == Source::Tests {
            let possible = points_possible(self.assignment);
            raw_score = points::share(raw_score, grade.points_possible, possible).unwrap_or(raw_score);
        }

        Ok(given(Raw::Points(raw_score)))
    }

    /// Adds the attempts to `work`. Only reads the dates and the late rule if an attempt needs them.
    fn add_attempts(&self, store: &dyn Store, rules: &Rules<'_>, user_id: &UserId, work: &mut Work) -> StoreResult<()> {
        let mut dates = None;
        if self.submissions.values().any(|submission| submission.late) {
            dates = Some(team_dates::Dates::of(store, rules.course, self.assignment, user_id)?);
        }
        if dates.is_some() || self.first_attempts().next().is_some() {
            work.rule = rules.late_rule(store, self.assignment)?;
        }

        work.grace_ms = i64::from(dates::grace_seconds(rules.course, self.assignment)) * 1000;
        for submission in self.submissions.values() {
            let SubmissionRecord { team_id, member_user_ids, .. } = submission;
            let due_ms = match &dates {
                Some(dates) => {
                    dates.for_authors(store, rules.course, self.assignment, team_id, member_user_ids)?.due_at_ms
                }
                None => None,
            };

            // A rubric's total and a quiz's result bring their own waivers, but not that of an attempt they improve on.
            let brings_waiver = self.assignment.rubric || quiz::is_quiz(self.assignment);
            let mut waived = false;
            if submission.late && (!brings_waiver || self.first_attempts().any(|first| first == submission.attempt)) {
                waived = self.is_waived(store, user_id, submission.attempt)?;
            }

            work.attempts.push(Attempt {
                number: submission.attempt,
                submitted_ms: submission.submitted_at_ms,
                receipt_due_ms: submission.due_at_ms,
                receipt_late: submission.late,
                due_ms,
                waived,
                resubmission: self.resubmission(submission),
                is_withheld: unscored::forfeits_points_for_submitting(
                    store,
                    self.assignment,
                    user_id,
                    submission.attempt,
                )?,
                ..Attempt::default()
            });
        }
        Ok(())
    }

    /// Returns true if an attempt's late penalty is waived. A grade that is being entered decides for its own attempt.
    fn is_waived(&self, store: &dyn Store, user_id: &UserId, attempt: u32) -> StoreResult<bool> {
        if let Some(given) = self.given.as_ref().filter(|given| given.attempt == attempt) {
            return Ok(given.late_waived);
        }
        waiver::is_stored(store, self.assignment, user_id, attempt)
    }

    fn selection(&self, work: &Work, best_counts: bool) -> Selection {
        // Posting a grade can pin the graded attempt as the one that counts. Ignore that pin if an extension has since
        // turned a later attempt from late to on time.
        let is_released = |choice: &CountedRecord| {
            let is_extended = |it: &Attempt| it.number > choice.attempt && it.receipt_late && !work.is_late(it);
            choice.chosen_by() == ChosenBy::Posting && work.attempts.iter().any(is_extended)
        };

        // A resubmission counts even if its result is worse, because it keeps the earlier score.
        let last_on_time = work.attempts.iter().rfind(|attempt| !attempt.receipt_late);
        let is_resubmitted = last_on_time.is_some_and(|attempt| attempt.resubmission.is_some());
        match self.counted.filter(|choice| choice.chosen_at_ms.is_some() && !is_released(choice)) {
            Some(choice) => Selection::Chosen(choice.attempt),
            None if best_counts && !is_resubmitted => Selection::Best,
            None => Selection::OnTime,
        }
    }

    /// Updates a rubric score that came entirely from automated tests. If a different attempt now counts, uses the
    /// rubric total from that attempt's test results.
    fn follow_rubric_tests(&self, store: &dyn Store, user_id: &UserId, work: &mut Work) -> StoreResult<()> {
        let Some(graded) = self.record().filter(|it| Origin::of(it) == Origin::RubricByTests) else { return Ok(()) };
        let attempt = derive::derive(std::slice::from_ref(&*work), &Bank::new())[0].counted;
        if attempt != graded.attempt
            && let Some(total) = scores::rubric_total(store, self.assignment, user_id, attempt)?
        {
            work.given = Some(Given { source: Source::Person, attempt, raw: Raw::Points(total), waived: false });
        }
        Ok(())
    }

    /// Adds a quiz's results to `work`. The earlier grade is kept while written answers still need manual scoring.
    fn add_quiz(
        &mut self,
        store: &dyn Store,
        user_id: &UserId,
        replace_person: bool,
        work: &mut Work,
    ) -> StoreResult<()> {
        let keep = quiz::read(store, self.assignment)?.and_then(|quiz| quiz.settings).unwrap_or_default().keep();
        let prefix = (self.assignment.id(), user_id);
        let mut unscored = Vec::new();
        let last = self.last_attempt();
        let mut never_scored = Vec::new();
        let mut reopened = None;
        for taken in store.scan(tables::QuizAttempts, prefix, limits::QUIZ_ATTEMPTS)? {
            let submitted = work.attempts.iter_mut().find(|it| it.number == taken.attempt);
            let Some(submitted) = submitted else { continue };
            if attempt::is_in_progress(&taken) {
                continue;
            }

            // Reopening a quiz attempt continues it as a new attempt, which replaces it once it has a score.
            if taken.reopened && taken.attempt < last {
                if written::unmarked_count(&taken) == 0 {
                    let waived = written::marking(store, &taken)?.waive_late;
                    reopened = Some(Attempt { result: Some(Raw::Points(taken.score)), waived, ..*submitted });
                }
                continue;
            }

            if let Some(due_ms) = submitted.due_ms.as_mut() {
                *due_ms += time::continued_for_ms(store, &taken)?;
            }

            let marking = written::marking(store, &taken)?;
            submitted.result = Some(Raw::Points(taken.score));
            submitted.waived = marking.waive_late;
            if marking.overall_revision > 0 {
                self.quiz_feedback.insert(taken.attempt, marking.feedback);
            }

            if written::unmarked_count(&taken) > 0 {
                unscored.push(taken.attempt);
                if marking.marks.is_empty() {
                    never_scored.push(taken.attempt);
                }
            }
        }

        if work.points_for_submitting {
            return Ok(());
        }

        let selection = match keep {
            KeepScore::Latest => Selection::Last,
            KeepScore::Average => Selection::Mean,
            KeepScore::Highest | KeepScore::Unspecified => Selection::FirstBest,
        };

        let waiting = unscored.iter().find(|number| keep != KeepScore::Latest || **number == last);
        if let Some(&next) = waiting {
            let stored = self.stored_quiz_score(&never_scored);
            let is_scored = |it: &&Attempt| it.number < next && it.result.is_some() && !unscored.contains(&it.number);
            let mut attempts: Vec<Attempt> = work.attempts.iter().filter(is_scored).copied().collect();
            if let Some(reopened) = reopened
                && reopened.number < next
                && attempts.iter().all(|it| it.number < reopened.number)
            {
                attempts.push(reopened);
            }

            let so_far = Work { attempts, selection, results: Some(Source::Quiz), given: None, ..work.clone() };
            let earlier = score_so_far(so_far, stored);

            work.selection = Selection::Chosen(next);
            work.given = work.given.or(earlier);
            self.awaits_answers = true;
            return Ok(());
        }

        work.results = Some(Source::Quiz);
        work.selection = selection;
        if replace_person && work.given.take().is_some() {
            self.skipped_curve_ids.clear();
        }
        Ok(())
    }

    /// Returns the score that the quiz gave earlier, unless its attempt is one of `never_scored`.
    fn stored_quiz_score(&self, never_scored: &[u32]) -> Option<Given> {
        let grade = self.record()?;
        if Origin::of(grade) != Origin::Attempt || never_scored.contains(&grade.attempt) {
            return None;
        }

        let raw = Raw::Points(grade.raw_score?);
        Some(Given { source: Source::Quiz, attempt: grade.attempt, raw, waived: grade.late_waived })
    }

    /// Sets the score for missing work in `work`. It comes from the grading policy, unless a bulk grade change has
    /// set it.
    fn add_missing(&mut self, view: &View<'_>, rules: &Rules<'_>, user_id: &UserId, work: &mut Work) -> Result<()> {
        let Some(settings) = &self.assignment.settings else { return Ok(()) };
        let mut by_policy = rules.policy.missing_percent.map(|percent| percent_to_score(percent, work.possible));
        if by_policy > Some(0) && group::is_bonus(view.store, self.assignment)? {
            // The policy softens the loss for required work. Skipping optional work loses nothing.
            by_policy = Some(0);
        }

        if let Some(grade) = self.record()
            && let dates = dates::effective(view.store, rules.course, self.assignment, user_id)?
            && dates.is_missing(settings, view.now_ms)
        {
            if missing::is_moved_into_absence(view.store, self.assignment, &dates, user_id)? {
                by_policy = None;
            }

            // A score out of 0 points has no share to scale.
            let scaled = points::share(grade.raw_score(), grade.points_possible, work.possible);
            let adjusted = scaled.unwrap_or(grade.raw_score().max(by_policy.unwrap_or(0)));
            work.missing = if grade.adjusted_by_user_id.is_empty() { by_policy } else { Some(adjusted) };
        } else if by_policy.is_some() && !work.excused {
            match missing::classify(view, rules.course, self.assignment, user_id)? {
                Verdict::Missing => work.missing = by_policy,
                Verdict::RecheckAt(time_ms) => self.recheck_at_ms = Some(time_ms),
                Verdict::NotMissing => {}
            }
        }
        Ok(())
    }
}

/// Returns a quiz's score from the `earlier` attempts before the one that waits for a person. The `stored` score stays if
/// its attempt is not among them, for example because it was reopened.
fn score_so_far(mut earlier: Work, stored: Option<Given>) -> Option<Given> {
    if let Some(stored) = stored {
        if earlier.attempts.iter().all(|it| it.number != stored.attempt) {
            return Some(stored);
        }

        // The best attempt depends on the late days that it had, and the waiting attempt now decides those.
        if earlier.selection == Selection::FirstBest {
            earlier.selection = Selection::Chosen(stored.attempt);
        }
    }

    let Score { source, attempt, entered, waived, .. } = derive::derive(&[earlier], &Bank::new())[0].score?;
    Some(Given { source, attempt, raw: Raw::Points(entered), waived })
}
