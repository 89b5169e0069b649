//! Feature levels, which enable a new rule only once all nodes can apply it in the same way.
//!
//! Each new rule starts at a certain level, and checks it with `is_at_least` or `is_below`. A command asks its
//! transaction, and code that only reads asks the [`Store`]. Write the check as a plain condition, never inside a filter
//! or behind a helper, so that a search for the level finds every branch.
//!
//! A command that older releases can't read isn't proposed until the cluster reaches the command's level
//! ([`required_level`]). The API contract declares that level.
//!
//! The first release created clusters at level 1, and raised them to [`FLOOR`] as soon as their nodes had contacted
//! each other. Of the commands that ran before that raise, this release can replay those that created accounts and
//! courses (`is_replayable`). It can't replay commands that added anything to those courses.

use lectern_grading::quiz::has_practice_settings;
use lectern_proto::Release;
use lectern_proto::internal::v1::command::Body;
use lectern_proto::internal::v1::{CourseRecord, EnrollmentRecord};
use lectern_proto::v1::{
    self, AssignmentSettings, CourseState, EnrollmentState, EnrollmentType, GradeRule, ItemContent, ItemKind, MailKind,
    RegradeRule, change_grades_request::What, grade_rule::How,
};

use crate::store::tables::Table;
use crate::store::{Order, Store, StoreResult, consent, decode};

/// The level of the first release. New clusters start at this level.
pub const FLOOR: u32 = 8;
/// From this level, unconfirmed times are flagged and the cluster time can be corrected.
pub const CONFIRMED_TIME: u32 = 9;
/// From this level, short text answers are compared leniently, and feedback can depend on whether the answer is right.
pub const TYPED_ANSWERS: u32 = 9;
/// From this level, users can be in several sections, courses can have a SIS id, and imports can skip bad rows.
pub const SECTIONS: u32 = 9;
/// From this level, comments can refer to notebook cells, and students can get extra time on all quizzes of a course.
pub const CELLS_AND_EXTRA_TIME: u32 = 9;
/// From this level, refusals and audit entries are stored as a template name plus values. Each node renders the text
/// from these.
pub const PHRASES: u32 = 9;
/// From this level, students' programs can be checked automatically, and runner accounts can be created.
pub const CHECKS: u32 = 9;
/// From this level, quizzes can have essay questions, which a person grades.
pub const WRITTEN_ANSWERS: u32 = 9;
/// From this level, accounts have a sortable name that determines their order in lists.
pub const SORTABLE_NAMES: u32 = 9;
/// From this level, an assignment group can be a bonus group, and a curve is recorded with its resulting mean.
pub const BONUS_GROUPS: u32 = 9;
/// From this level, students' work is deleted some time after the course is completed. Administrators can also delete
/// the work manually.
pub const RETENTION: u32 = 9;
/// From this level, deletions cover all tables and the recorded responses to commands. Nodes also purge deleted data
/// from their files.
pub const COMPLETE_DELETION: u32 = 10;
/// From this level, users get email about answers, grades and due dates.
pub const MAIL: u32 = 9;
/// From this level, administrators can link and unlink accounts. When a user first signs in through an identity
/// provider, both the id and the username must match, and the user's earlier sessions end.
pub const ACCOUNT_LINKS: u32 = 10;
/// From this level, first sign-ins and imports check that a matching username or SIS id belongs to the same person.
pub const SAME_PERSON: u32 = 11;
/// From this level, users can add ssh keys and sign in through ssh gates.
pub const SSH: u32 = 9;
/// From this level, staff can publish answers for the tutor. At lower levels the related fields are ignored.
pub const PUBLISHED_ANSWERS: u32 = 9;
/// From this level, the hash chain covers a chunk's digest and length instead of its contents.
pub const CHUNKS_BY_DIGEST: u32 = 9;
/// From this level, groups and assignments can have late rules, courses can have allowances, and students can ask for
/// extensions. Late days are counted in the course's time zone.
pub const LATE_RULES: u32 = 10;
/// From this level, the units that a student is shown are the units that late work can spend.
pub const TRUE_BALANCES: u32 = 11;
/// From this level, a checker has a fixed total, and instructors are notified when checks fail.
pub const CHECKER_TOTALS: u32 = 10;
/// From this level, an update keeps the settings that its sender doesn't know.
pub const KEEP_UNKNOWN_FIELDS: u32 = 10;
/// From this level, staff can choose the attempt that counts. Students can't choose once the assignment has closed or
/// their grade is posted.
pub const ATTEMPT_LOCK: u32 = 10;
/// From this level, a student's extra time in a quiz is the sum of their own extra time, their section's extra time and
/// their accommodation.
pub const EXTRA_TIME_ADDS_UP: u32 = 10;
/// From this level, a similarity case is visible only to staff who can see both students.
pub const PRIVATE_CASES: u32 = 10;
/// From this level, a final grade can be a label such as Incomplete, or come from the student's own scheme.
pub const FINAL_LABELS: u32 = 10;
/// From this level, tutors and runners can join with a token.
pub const WORKER_TOKENS: u32 = 10;
/// From this level, a push stores its git history, replaced starter files are kept, and files can be executable.
pub const GIT_HISTORY: u32 = 10;
/// From this level, if a node resumes an unfinished join with a different token, that token counts as used too.
pub const ONE_TIME_JOINS: u32 = 10;
/// From this level, a course's dates can keep their local times of day when its time zone changes.
pub const KEEP_TIMES: u32 = 10;
/// From this level, a course stores the merge base for its folder, and modules and materials have revisions.
pub const COURSE_FOLDERS: u32 = 10;
/// From this level, students download pages without comments, pictures cause no notifications, and materials and
/// modules record a release by hand.
pub const HIDDEN_MATERIAL: u32 = 11;
/// From this level, the answer to a numeric question can be very large or very small.
pub const SCIENTIFIC_NUMBERS: u32 = 11;
/// From this level, runners report their pauses.
pub const RUNNER_PAUSES: u32 = 10;
/// From this level, a question's options can have weights.
pub const OPTION_WEIGHTS: u32 = 10;
/// From this level, assignments, announcements and excuses can be limited to specific sections.
pub const AUDIENCES: u32 = 10;
/// From this level, apply checks each write's role and reach, only meetings admit guests, and neither a hidden score
/// nor a teammate's reason shows to a student.
pub const REACH: u32 = 11;
/// From this level, administrators can change usernames.
pub const USERNAME_CHANGES: u32 = 10;
/// From this level, counts of submissions, grades and opened materials leave out students who left the course.
pub const FORMER_STUDENTS: u32 = 10;
/// From this level, a roster row that is skipped doesn't count as keeping an instructor in the course.
pub const LAST_INSTRUCTOR: u32 = 10;
/// From this level, grades are derived from facts and the current rules, and can be frozen.
pub const DERIVED_GRADES: u32 = 10;
/// From this level, courses can have calculated columns, a result table and prerequisites.
pub const FORMULAS: u32 = 10;
/// From this level, formulas are bound to assignments and groups, and course grades use the corrected calculation.
pub const BOUND_FORMULAS: u32 = 11;
/// From this level, mail also reports announcements, moved dates and decisions, and tells staff about questions and
/// requests.
pub const MORE_MAIL: u32 = 10;
/// From this level, an identity provider can omit a user's groups, and the provider's SIS ids are matched regardless of
/// leading zeros.
pub const PROVIDER_CLAIMS: u32 = 10;
/// From this level, coursework counts towards mastery, practice gets no harder after a wrong answer, and the tutor
/// records its confidence in each answer.
pub const ADAPTIVE_TUTOR: u32 = 10;
/// From this level, a student's latest results and mistakes are stored, and chats with the tutor aren't unread for
/// staff.
pub const TUTOR_CHAT: u32 = 11;
/// From this level, one command can carry several chunks, and an uploaded chunk replaces the stored copy.
pub const PACKED_CHUNKS: u32 = 11;
/// From this level, a pledge reuses the unchanged files of the student's previous attempt.
pub const REUSED_FILES: u32 = 11;
/// From this level, the records of who opened a deleted material are deleted in batches.
pub const BATCHED_OPENINGS: u32 = 11;
/// From this level, students can join a team that has saved a draft, until the team submits.
pub const JOIN_AFTER_DRAFT: u32 = 10;
/// From this level, students can run the public tests on a runner.
pub const PUBLIC_RUNS: u32 = 10;
/// From this level, checkers have images and trial runs, and corrected tests can inherit an approval for network
/// access. Courses can be marked as trusted, which approves their tests automatically.
pub const PREPARATION: u32 = 10;
/// From this level, tests can read a submission's metadata, and a check can take 40 minutes.
pub const CHECK_CONTRACTS: u32 = 10;
/// The level of release 0.4, for its changes that have no name above. The largest is that every change of a grade has a
/// cause, which decides whether a posted score may fall.
pub const V0_4: u32 = Release::V0_4.feature_level();
/// The level of release 0.5, for all of its changes to existing commands.
pub const V0_5: u32 = Release::V0_5.feature_level();
/// The level of release 0.6, for all of its changes to existing commands.
pub const V0_6: u32 = Release::V0_6.feature_level();
/// The level of release 0.7, for all of its changes to existing commands.
pub const V0_7: u32 = Release::V0_7.feature_level();
/// The level of release 0.8. Don't test for it directly: give each change a constant that names its behaviour.
const V0_8: u32 = Release::V0_8.feature_level();
/// From this level, a question can be a variant of another.
pub const QUESTION_VARIANTS: u32 = V0_8;
/// From this level, periods with full disks are recorded, and pledges outlast them.
pub const FULL_DISKS: u32 = V0_8;
/// From this level, students and staff are told which dates an outage touched.
pub const OUTAGE_NOTICES: u32 = V0_8;
/// From this level, practice comes in rounds, brings misses back, schedules reviews, finds a topic by its words, and
/// counts a question again on a later day.
pub const PRACTICE_ROUNDS: u32 = V0_8;
/// A withheld test score takes back the points for submitting, and a trial run lists the files that students write.
pub const WITHHELD_SCORES: u32 = V0_8;
/// From this level, imports of rosters and teams don't take one person's username for another's SIS id, or the reverse.
pub const IDS_AND_USERNAMES: u32 = V0_8;
/// From this level, a course can have help queues, and answers to tests.
pub const HELP_QUEUE: u32 = V0_8;
/// From this level, a student who rejoins a team's grade gets no rubric scores from a teammate with later work.
pub const STALE_TEAM_MARKS: u32 = V0_8;
/// From this level, a curve can leave out zeros or named students, and a section's curve records when it was given.
pub const CURVE_AUDIENCE: u32 = V0_8;
/// From this level, a downward curve takes its full points from a frozen grade that keeps an outdated late penalty.
pub const CURVES_ON_FROZEN_PENALTIES: u32 = V0_8;
/// From this level, the points for submitting keep the curves of a test score or a rubric total that is taken back.
pub const CURVED_POINTS_FOR_SUBMITTING: u32 = V0_8;
/// From this level, a granted regrade request records the raw score, so that its loss can be noticed beneath a curve.
pub const REGRADED_RAW_SCORES: u32 = V0_8;
/// From this level, an import's preview points out scores far above the maximum.
pub const HIGH_SCORE_NOTES: u32 = V0_8;
/// The highest level that this release supports.
pub const NEWEST: u32 = V0_8;

const _: () = assert!(Body::NEWEST_LEVEL <= NEWEST, "the contract declares a feature level above levels::NEWEST");

/// Returns the minimum feature level at which a command may be proposed.
pub fn required_level(body: &Body) -> u32 {
    body.rules().level.max(needed_by_fields(body))
}

/// Returns the feature level that a command's fields require. A field only matters if it was introduced later than its
/// command. The first matching arm wins, so higher levels come first. `tests/field_levels.rs` finds missing arms.
fn needed_by_fields(body: &Body) -> u32 {
    match body {
        Body::CreateItems(request) if request.items.iter().any(|it| it.variant_of != 0) => QUESTION_VARIANTS,
        Body::UpdateItem(request) if request.content.as_ref().is_some_and(|it| it.variant_of != 0) => QUESTION_VARIANTS,
        Body::Advance(advance) if advance.disks_full.is_some() => FULL_DISKS,
        Body::ChangeGrades(v1::ChangeGradesRequest { what: Some(What::Rule(rule)), .. })
            if rule.skip_zeros || !rule.except_users.is_empty() =>
        {
            CURVE_AUDIENCE
        }
        Body::EndQuizAttempts(request) if request.no_more_attempts => V0_7,
        Body::CreateItems(request) if request.items.iter().any(has_practice_settings) => V0_7,
        Body::UpdateItem(request) if request.content.as_ref().is_some_and(has_practice_settings) => V0_7,
        Body::ReleaseItems(request) if request.approve => V0_7,
        Body::ExtendForOutage(request) if request.extension.as_ref().is_some_and(|it| it.ended_at_ms.is_some()) => V0_7,
        Body::ChangeGrades(v1::ChangeGradesRequest { what: Some(What::Rule(rule)), .. })
            if !rule.section.is_empty() || matches!(rule.how, Some(How::LikeClass(_))) =>
        {
            V0_7
        }
        _ if keeps_curve(body) => V0_6,
        Body::ReportCheck(request) if request.report.iter().flat_map(|it| &it.tests).any(|it| !it.trace.is_empty()) => {
            V0_6
        }
        Body::CreateAnnouncement(request) if !request.assignment.is_empty() => V0_6,
        Body::ImportRoster(request) if request.by_hand => V0_6,
        Body::RegradeItem(request) if !request.topic.is_empty() => V0_6,
        Body::CreateItems(request) if request.items.iter().any(|it| it.case_sensitive) => V0_6,
        Body::UpdateItem(request) if request.content.as_ref().is_some_and(|it| it.case_sensitive) => V0_6,
        Body::ReopenQuizAttempts(request) if request.skip_finished || request.skip_earlier_sittings => V0_6,
        Body::ChangeGrades(request) if request.raw_scores || matches!(request.what, Some(What::Clear(_))) => V0_5,
        Body::Pledge(request) if request.content.is_some() => V0_5,
        _ if has_tutor_notes_or_topic(body) => V0_5,
        _ if uses_time_limit(body) => V0_5,
        Body::UpdateGradingPolicy(request)
            if request.policy.iter().flat_map(|it| &it.results).any(|row| row.passes.is_some()) =>
        {
            BOUND_FORMULAS
        }
        Body::PutChunk(request) if !request.more.is_empty() => PACKED_CHUNKS,
        Body::SetMailSettings(request) if request.kinds().any(|kind| kind > MailKind::Due) => MORE_MAIL,
        Body::AnswerAsTutor(request) if request.answer.as_ref().is_some_and(|it| it.confidence != 0) => ADAPTIVE_TUTOR,
        Body::SignInWithClaims(claims) if !claims.current_token_id.is_empty() => SAME_PERSON,
        Body::SignInWithClaims(claims) if claims.groups_unknown => PROVIDER_CLAIMS,
        Body::ChangeGrades(request) if !request.excuses.is_empty() => V0_4,
        Body::UpdateCourse(request) if !request.bind_formulas_like.is_empty() => BOUND_FORMULAS,
        Body::UpdateCourse(request) if request.keep_times => KEEP_TIMES,
        _ if has_late_rules(body) => LATE_RULES,
        _ if has_audience(body) => AUDIENCES,
        Body::SetChecker(request) if request.settings.as_ref().is_some_and(|it| it.runs_per_day.is_some()) => {
            PUBLIC_RUNS
        }
        Body::SetChecker(request) if request.total.is_some() => CHECKER_TOTALS,
        Body::SetFinalGrade(request) if !request.label.is_empty() || !request.levels.is_empty() => FINAL_LABELS,
        Body::ChooseAttempt(request) if !request.user.is_empty() => ATTEMPT_LOCK,
        Body::Pledge(request) if request.push.is_some() => GIT_HISTORY,
        Body::UpdateAssignment(request) if request.forget_starters => GIT_HISTORY,
        Body::SetChecker(request) if request.settings.as_ref().is_some_and(|it| it.history) => GIT_HISTORY,
        Body::UpdateModule(request) if request.base_revision.is_some() => COURSE_FOLDERS,
        Body::UpdateMaterial(request) if request.base_revision.is_some() => COURSE_FOLDERS,
        Body::SetChecker(request) if request.settings.as_ref().is_some_and(|it| !it.image.is_empty()) => PREPARATION,
        Body::ReportCheck(request) if request.trial.is_some() => PREPARATION,
        Body::LeaseChecks(request) if request.pause.is_some() => RUNNER_PAUSES,
        Body::UpdateUser(request) if request.username.is_some() => USERNAME_CHANGES,
        Body::CreateItems(request) if request.items.iter().any(has_weights) => OPTION_WEIGHTS,
        Body::UpdateItem(request) if request.content.as_ref().is_some_and(has_weights) => OPTION_WEIGHTS,
        _ if uses_derived_grades(body) => DERIVED_GRADES,
        _ if uses_formulas(body) => FORMULAS,
        _ if uses_typed_answers(body) => TYPED_ANSWERS,
        _ if uses_sections(body) => SECTIONS,
        _ if has_cells_or_extra_time(body) => CELLS_AND_EXTRA_TIME,
        _ if grants_runner_right(body) => CHECKS,
        _ if has_essays(body) => WRITTEN_ANSWERS,
        _ if has_bonus(body) => BONUS_GROUPS,
        Body::CreateUser(request) if !request.sortable_name.is_empty() => SORTABLE_NAMES,
        Body::UpdateUser(request) if request.sortable_name.is_some() => SORTABLE_NAMES,
        _ if deletes_work(body) => RETENTION,
        Body::CreateThread(request) if !request.answer.is_empty() => PUBLISHED_ANSWERS,
        _ => FLOOR,
    }
}

/// Returns true if the command asks to keep a grade's curves with a new score.
fn keeps_curve(body: &Body) -> bool {
    match body {
        Body::SetGrade(request) => request.keep_curve,
        Body::ChangeGrades(request) => request.keep_curve,
        Body::GiveFeedback(request) => request.keep_curve,
        Body::DecideRegrade(request) => request.keep_curve,
        _ => false,
    }
}

/// Returns true if the command uses a field introduced with [`FORMULAS`].
fn uses_formulas(body: &Body) -> bool {
    match body {
        Body::UpdateGradingPolicy(request) => {
            request.policy.as_ref().is_some_and(|it| !it.columns.is_empty() || !it.results.is_empty() || it.show_points)
        }
        Body::CreateAssignment(request) => request.settings.as_ref().is_some_and(|it| !it.prerequisite.is_empty()),
        Body::UpdateAssignment(request) => request.settings.as_ref().is_some_and(|it| !it.prerequisite.is_empty()),
        Body::SetOverride(request) => request.settings.as_ref().is_some_and(|it| it.admitted),
        _ => false,
    }
}

/// Returns true if a question in the command uses a field introduced with [`TYPED_ANSWERS`].
fn uses_typed_answers(body: &Body) -> bool {
    let uses_new_fields = |content: &ItemContent| {
        content.wildcards || !content.right_feedback.is_empty() || !content.wrong_feedback.is_empty()
    };
    match body {
        Body::CreateItems(request) => request.items.iter().any(uses_new_fields),
        Body::UpdateItem(request) => request.content.as_ref().is_some_and(uses_new_fields),
        _ => false,
    }
}

/// Returns true if any of a question's options has a weight.
pub(crate) fn has_weights(content: &ItemContent) -> bool {
    content.options.iter().any(|option| option.weight != 0)
}

/// Returns true if the command uses a field introduced with [`DERIVED_GRADES`].
fn uses_derived_grades(body: &Body) -> bool {
    let gives_points = |settings: Option<&AssignmentSettings>| settings.is_some_and(|it| it.points_for_submitting);
    consent::allows_lowering(body)
        || match body {
            Body::CreateAssignment(request) => gives_points(request.settings.as_ref()),
            Body::UpdateAssignment(request) => gives_points(request.settings.as_ref()),
            Body::DecideRegrade(request) => request.entered_score.is_some(),
            Body::RegradeItem(request) => request.regrade.as_ref().is_some_and(|it| it.rule() == RegradeRule::NewKey),
            Body::ChangeGrades(request) => {
                matches!(request.what, Some(What::Rule(GradeRule { how: Some(How::ScaleFrom(_)), .. })))
            }
            _ => false,
        }
}

/// Returns true if the command uses a field introduced with [`SECTIONS`].
fn uses_sections(body: &Body) -> bool {
    match body {
        Body::UpdateCourse(request) => request.sis_course_id.is_some(),
        Body::Enroll(request) => !request.more_sections.is_empty(),
        Body::UpdateEnrollment(request) => !request.more_sections.is_empty(),
        _ => false,
    }
}

/// Returns true if the command uses a field introduced with [`CELLS_AND_EXTRA_TIME`].
fn has_cells_or_extra_time(body: &Body) -> bool {
    match body {
        Body::CommentOnLine(request) => request.cell > 0,
        Body::UpdateEnrollment(request) => request.extra_time_percent.is_some(),
        _ => false,
    }
}

/// Returns true if the command turns an account into a runner account.
fn grants_runner_right(body: &Body) -> bool {
    match body {
        Body::CreateUser(request) => request.rights.is_some_and(|rights| rights.runner),
        Body::UpdateUser(request) => request.rights.is_some_and(|rights| rights.runner),
        _ => false,
    }
}

/// Returns true if the command can cause students' work to be deleted.
fn deletes_work(body: &Body) -> bool {
    match body {
        Body::UpdateCourse(request) => request.with_work,
        Body::EraseUser(request) => request.with_work,
        _ => false,
    }
}

/// Returns true if the command limits an assignment or an announcement to some sections.
fn has_audience(body: &Body) -> bool {
    match body {
        Body::CreateAssignment(request) => request.settings.as_ref().is_some_and(|it| !it.sections.is_empty()),
        Body::UpdateAssignment(request) => request.settings.as_ref().is_some_and(|it| !it.sections.is_empty()),
        Body::CreateAnnouncement(request) => !request.sections.is_empty(),
        _ => false,
    }
}

/// Returns true if the command sets notes for the tutor, or records the topic of a tutor's answer.
fn has_tutor_notes_or_topic(body: &Body) -> bool {
    let has_notes = |settings: &AssignmentSettings| !settings.tutor_notes.is_empty();
    match body {
        Body::UpdateCourse(request) => request.tutor_notes.is_some(),
        Body::CreateAssignment(request) => request.settings.as_ref().is_some_and(has_notes),
        Body::UpdateAssignment(request) => request.settings.as_ref().is_some_and(has_notes),
        Body::AnswerAsTutor(request) => request
            .answer
            .as_ref()
            .is_some_and(|it| !it.topic.is_empty() || it.citations.iter().any(|cited| !cited.heading.is_empty())),
        _ => false,
    }
}

/// Returns true if the command sets up or starts a timed assignment.
fn uses_time_limit(body: &Body) -> bool {
    let is_used = |it: &AssignmentSettings| it.time_limit_seconds > 0 || !it.access_code.is_empty() || it.exam;
    match body {
        Body::CreateAssignment(request) => request.settings.as_ref().is_some_and(is_used),
        Body::UpdateAssignment(request) => request.settings.as_ref().is_some_and(is_used),
        Body::StartQuizAttempt(request) => request.timed_assignment,
        _ => false,
    }
}

/// Returns true if the command contains an essay question.
fn has_essays(body: &Body) -> bool {
    let is_essay = |content: &ItemContent| content.kind() == ItemKind::Essay;
    match body {
        Body::CreateItems(request) => request.items.iter().any(is_essay),
        Body::UpdateItem(request) => request.content.as_ref().is_some_and(is_essay),
        _ => false,
    }
}

/// Returns true if the command sets a late rule, an allowance, days off or a retake.
fn has_late_rules(body: &Body) -> bool {
    let of_assignment = |it: &AssignmentSettings| it.late_rule.is_some() || it.retake.is_some();
    let of_group = |it: &v1::AssignmentGroupSettings| it.late_rule.is_some();
    let of_policy =
        |it: &v1::GradingPolicy| it.late_rule.is_some() || !it.allowances.is_empty() || it.days_off.is_some();
    match body {
        Body::CreateAssignment(request) => request.settings.as_ref().is_some_and(of_assignment),
        Body::UpdateAssignment(request) => request.settings.as_ref().is_some_and(of_assignment),
        Body::CreateAssignmentGroup(request) => request.settings.as_ref().is_some_and(of_group),
        Body::UpdateAssignmentGroup(request) => request.settings.as_ref().is_some_and(of_group),
        Body::UpdateGradingPolicy(request) => request.policy.as_ref().is_some_and(of_policy),
        _ => false,
    }
}

/// Returns true if the command makes an assignment group a bonus group.
fn has_bonus(body: &Body) -> bool {
    let settings = match body {
        Body::CreateAssignmentGroup(request) => request.settings.as_ref(),
        Body::UpdateAssignmentGroup(request) => request.settings.as_ref(),
        _ => None,
    };
    settings.is_some_and(|settings| settings.bonus)
}

/// Returns true if `level` is below [`FLOOR`], which only happens in clusters created by the first release.
///
/// Level 0 is excluded: it means that the cluster has not been created yet.
pub(crate) fn is_below_floor(level: u32) -> bool {
    (1..FLOOR).contains(&level)
}

/// Returns true if this release applies the command to this state exactly as the first release did.
///
/// This is always true at [`FLOOR`] and above. Below that level, it is true only while the state holds just accounts
/// and empty courses, and the command adds nothing else.
pub(crate) fn is_replayable(store: &dyn Store, body: &Body) -> StoreResult<bool> {
    if !is_below_floor(store.feature_level()?) || !has_courses(store)? {
        return Ok(true);
    }
    Ok(match body {
        // Naming an instructor could invite another user, and higher levels record that invitation in the user's
        // account.
        Body::CreateCourse(request) => request.instructor.is_empty(),
        Body::Advance(_)
        | Body::RaiseFeatureLevel(_)
        | Body::IssueToken(_)
        | Body::TouchToken(_)
        | Body::RevokeToken(_)
        | Body::SignOut(_)
        | Body::CreateUser(_) => !is_too_old(store)?,
        _ => false,
    })
}

fn has_courses(store: &dyn Store) -> StoreResult<bool> {
    Ok(!store.range(Table::Courses, &[], None, Order::Ascending, 1)?.is_empty())
}

/// Returns true if the state is below [`FLOOR`] and has a course that is in use. This release can't run on such a
/// state.
///
/// A course is in use if it is no longer unpublished, has assignments, or has members other than active instructors.
pub fn is_too_old(store: &dyn Store) -> StoreResult<bool> {
    if !is_below_floor(store.feature_level()?) || !has_courses(store)? {
        return Ok(false);
    }
    let has_assignments = !store.range(Table::Assignments, &[], None, Order::Ascending, 1)?.is_empty();
    let mut is_empty = !has_assignments;
    for (_, course) in store.range(Table::Courses, &[], None, Order::Ascending, usize::MAX)? {
        let course: CourseRecord = decode(Table::Courses, &course)?;
        is_empty &= course.state() == CourseState::Unpublished;
    }
    for (_, enrollment) in store.range(Table::Enrollments, &[], None, Order::Ascending, usize::MAX)? {
        let enrollment: EnrollmentRecord = decode(Table::Enrollments, &enrollment)?;
        is_empty &= enrollment.r#type() == EnrollmentType::Instructor && enrollment.state() == EnrollmentState::Active;
    }
    Ok(!is_empty)
}

/// Returns the error message that tells the operator how to upgrade a state that is too old.
pub fn too_old_message(level: u32) -> String {
    format!(
        "this state is at feature level {level}, and this release begins at {FLOOR}: start lectern-server 0.1 on this data directory \
         until `lectern-monitor status` shows level {FLOOR}, stop it, and start this release; nothing was changed here"
    )
}

#[cfg(test)]
mod tests {
    use lectern_proto::v1::{CreateItemsRequest, UpdateItemRequest};

    use super::*;

    #[test]
    fn new_question_features_require_their_level() {
        let plain = ItemContent { accepted: vec!["ada".into()], ..ItemContent::default() };
        for (content, level) in [
            (plain.clone(), FLOOR),
            (ItemContent { wildcards: true, ..plain.clone() }, TYPED_ANSWERS),
            (ItemContent { right_feedback: "Yes.".into(), ..plain.clone() }, TYPED_ANSWERS),
            (ItemContent { wrong_feedback: "No.".into(), ..plain.clone() }, TYPED_ANSWERS),
            (ItemContent { kind: ItemKind::Essay.into(), ..ItemContent::default() }, WRITTEN_ANSWERS),
        ] {
            let items = vec![plain.clone(), content.clone()];
            assert_eq!(required_level(&Body::CreateItems(CreateItemsRequest { items, ..Default::default() })), level);
            let update = UpdateItemRequest { content: Some(content), ..Default::default() };
            assert_eq!(required_level(&Body::UpdateItem(update)), level);
        }
    }
}
