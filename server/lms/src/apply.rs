//! Applying one command of the log.

use lectern_proto::internal::{
    v1 as internal,
    v1::{Command, Outcome, command::Body, outcome},
};
use prost::Message;

use crate::access::actor::Actor;
use crate::access::context::{Context, Event, Tx};
use crate::access::gate;
use crate::clock;
use crate::requests::{
    accounts, announcements, assignments, attempts, auth, bulk, checks, codes, comments, courses, drafts, enrollments,
    extensions, final_grades, gates, graders, grades, grading_policy, groups, invitations, join_codes, links,
    materials, notifications, outages, overrides, quizzes, receipts, regrades, roster, rubrics, sections, ssh_keys,
    submissions, teams, terms, threads, time_correction, tutors, uploads,
};
use crate::rules::recorded_texts::Encoded;
use crate::rules::{idempotency, mail};
use crate::store::ids::IdSource;
use crate::store::overlay::Overlay;
use crate::store::refusal::{Failure, Refusal, Result};
use crate::store::words::because;
use crate::store::{Store, StoreError, levels, lookup};

/// The newest command format this program understands.
pub const COMMAND_VERSION: u32 = 1;

/// The result of applying a command.
#[derive(Clone, Debug, PartialEq)]
pub struct Applied {
    /// For the call that waits, and for repetitions of its key.
    pub outcome: Outcome,
    /// For watchers; empty when refused or repeated.
    pub events: Vec<Event>,
    /// BLAKE3 of the changes: a link of the replicas' hash chain.
    pub changes_digest: [u8; 32],
    /// Time after this command, Unix milliseconds.
    pub now_ms: i64,
}

/// The node cannot apply this entry and must stop: going on would let replicas diverge.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum ApplyError {
    /// The state cannot be read.
    #[error(transparent)]
    Store(#[from] StoreError),
    /// The entry does not decode.
    #[error("entry {index} is not a command this program can read ({problem}); run the newer lectern-server")]
    Undecodable {
        /// Which entry.
        index: u64,
        /// The decoder's error.
        problem: String,
    },
    /// The entry is from a newer version.
    #[error(
        "entry {index} has command format {version}, newer than this program understands; run the newer lectern-server"
    )]
    UnknownCommand {
        /// Which entry.
        index: u64,
        /// Its version.
        version: u32,
    },
    /// The entry is from before the first release.
    #[error(
        "entry {index} was written at feature level {level}, and this release begins at {}: start lectern-server 0.1 on this data \
         directory until it has caught up, stop it, and start this release",
        levels::FLOOR
    )]
    TooOld {
        /// Which entry.
        index: u64,
        /// The cluster's feature level then.
        level: u32,
    },
}

/// Applies the command of the entry at (`index`, `term`) and keeps its changes in `store`. Deterministic: the same
/// entries over the same tables give the same changes on every node.
pub fn apply(
    index: u64,
    term: u64,
    command: &[u8],
    store: &mut Overlay<'_>,
) -> std::result::Result<Applied, ApplyError> {
    let command =
        Command::decode(command).map_err(|problem| ApplyError::Undecodable { index, problem: problem.to_string() })?;
    let (Some(body), COMMAND_VERSION) = (&command.body, command.version) else {
        return Err(ApplyError::UnknownCommand { index, version: command.version });
    };
    let level = store.feature_level()?;
    if !levels::applies_alike(store, body)? {
        return Err(ApplyError::TooOld { index, level });
    }
    let (before_ms, stamp_ms) = (lookup::cluster(store)?.now_ms, command.stamped_at_ms);
    let is_corrected = matches!(body, Body::CorrectTime(_));
    let is_marked = level >= levels::CONFIRMED_TIME && command.unconfirmed_at_ms > 0;
    let context = Context {
        index,
        term,
        now_ms: if is_corrected { stamp_ms } else { before_ms.max(stamp_ms) },
        unconfirmed_at_ms: is_marked.then_some(command.unconfirmed_at_ms),
        feature_level: level,
    };
    let (outcome, events) = match run(&context, &command, body, store) {
        Ok(done) => done,
        Err(Failure::Store(error)) => return Err(error.into()),
        Err(Failure::Refused(refusal)) => {
            store.discard();
            (refused(&refusal, level), Vec::new())
        }
    };
    if before_ms != context.now_ms {
        crate::clock::record_time(store, context.now_ms)?;
    }
    let changes_digest = store.keep(level);
    Ok(Applied { outcome, events, changes_digest, now_ms: context.now_ms })
}

/// Returns the outcome and events of a command whose actor and key allow it to run. A refusal of its handler is an `Ok`
/// outcome: it is recorded under the key like a success.
fn run(context: &Context, command: &Command, body: &Body, store: &mut Overlay<'_>) -> Result<(Outcome, Vec<Event>)> {
    let actor = find_actor(context, command, body, store)?;
    checks::require_part(&actor, body)?;
    gate::require_students_command(&actor, body)?;
    if let Some(recorded) = idempotency::recorded(store, &actor, command)? {
        return Ok((recorded, Vec::new()));
    }
    let ids = IdSource::new(&command.id_seed).ok_or_else(because::bad_id_seed)?;
    let mut tx = Tx {
        context: context.clone(),
        actor,
        idempotency_key: command.idempotency_key.clone(),
        ids,
        events: Vec::new(),
        rows: Vec::new(),
        chunk_is_checked: command.chunk_is_checked,
        gate: command.gate.clone(),
        unknown_fields: command.unknown_fields.clone(),
        store: &mut *store,
    };
    let handled = handle(&mut tx, body).and_then(|response| {
        mail::mark(&mut tx)?;
        Ok(response)
    });
    let Tx { actor, mut events, rows, .. } = tx;
    let (outcome, recorded) = match handled {
        Ok(Encoded { response, recorded }) => {
            (Outcome { result: Some(outcome::Result::Response(response)), rows }, recorded)
        }
        Err(Failure::Refused(refusal)) => {
            store.discard();
            events.clear();
            (refused(&refusal, context.feature_level), None)
        }
        Err(error @ Failure::Store(_)) => return Err(error),
    };
    idempotency::record(store, context, &actor, command, &outcome, recorded, &events)?;
    Ok((outcome, events))
}

fn refused(refusal: &Refusal, feature_level: u32) -> Outcome {
    Outcome { result: Some(outcome::Result::Refusal(refusal.to_record(feature_level))), rows: Vec::new() }
}

fn find_actor(context: &Context, command: &Command, body: &Body, store: &Overlay<'_>) -> Result<Actor> {
    match body {
        Body::Advance(_)
        | Body::RaiseFeatureLevel(_)
        | Body::FoundCluster(_)
        | Body::NoteAccesses(_)
        | Body::NoteMail(_) => Ok(Actor::System),
        // A leader's own, or an administrator's.
        Body::SetReceiptKey(_) if command.token_id.is_empty() => Ok(Actor::System),
        Body::SetAdminCode(it) => Ok(Actor::Operator(it.operator.clone())),
        Body::CorrectTime(it) => Ok(Actor::Operator(it.operator.clone())),
        Body::PurgeDisks(it) => Ok(Actor::Operator(it.operator.clone())),
        Body::ActivateAccount(_)
        | Body::SignInWithClaims(_)
        | Body::SignInWithSshKey(_)
        | Body::EndGateConnection(_)
        | Body::IssueToken(internal::IssueToken { password_version: 1.., .. }) => Ok(Actor::Nobody),
        _ => Actor::by_token(store, &command.token_id, context.now_ms),
    }
}

/// Runs one handler and encodes its response.
macro_rules! call {
    ($handler:path, $tx:expr, $request:expr) => {
        Ok(Encoded::whole(&$handler($tx, $request)?))
    };
}

/// The same for a response with texts of its request.
macro_rules! call_sharing {
    ($handler:path, $tx:expr, $request:expr) => {
        Ok(Encoded::shared($handler($tx, $request)?, $request))
    };
}

#[allow(clippy::too_many_lines, reason = "one arm for each command")]
fn handle(tx: &mut Tx<'_, '_>, body: &Body) -> Result<Encoded> {
    match body {
        Body::Advance(it) => call!(clock::advance, tx, it),
        Body::RaiseFeatureLevel(it) => call!(clock::raise_feature_level, tx, it),
        Body::FoundCluster(it) => call!(accounts::found_cluster, tx, it),
        Body::SetReceiptKey(it) => call!(receipts::set_receipt_key, tx, it),
        Body::CorrectTime(it) => call!(time_correction::correct_time, tx, it),
        Body::IssueToken(it) => call!(auth::issue_token, tx, it),
        Body::ActivateAccount(it) => call!(auth::activate_account, tx, it),
        Body::SignOut(it) => call!(auth::sign_out, tx, it),
        Body::SetPassword(it) => call!(auth::set_password, tx, it),
        Body::RevokeToken(it) => call!(auth::revoke_token, tx, it),
        Body::SetCodes(it) => call!(codes::set_codes, tx, it),
        Body::SetAdminCode(it) => call!(codes::set_admin_code, tx, it),
        Body::TouchToken(it) => call!(auth::touch_token, tx, it),
        Body::CreateUser(it) => call!(accounts::create_user, tx, it),
        Body::UpdateUser(it) => call!(accounts::update_user, tx, it),
        Body::ImportUsers(it) => call!(roster::import_users, tx, it),
        Body::LinkAccount(it) => call!(links::link_account, tx, it),
        Body::UnlinkAccount(it) => call!(links::unlink_account, tx, it),
        Body::LinkProvider(it) => call!(links::link_provider, tx, it),
        Body::UnlinkProvider(it) => call!(links::unlink_provider, tx, it),
        Body::SignOutAccounts(it) => call!(links::sign_out_accounts, tx, it),
        Body::CreateCourse(it) => call_sharing!(courses::create_course, tx, it),
        Body::UpdateCourse(it) => call_sharing!(courses::update_course, tx, it),
        Body::Enroll(it) => call!(enrollments::enroll, tx, it),
        Body::UpdateEnrollment(it) => call!(enrollments::update_enrollment, tx, it),
        Body::ImportRoster(it) => call!(roster::import_roster, tx, it),
        Body::BeginUpload(it) => call!(uploads::begin_upload, tx, it),
        Body::PutChunk(it) => call!(uploads::put_chunk, tx, it),
        Body::CreateModule(it) => call!(materials::create_module, tx, it),
        Body::UpdateModule(it) => call!(materials::update_module, tx, it),
        Body::CreateMaterial(it) => call!(materials::create_material, tx, it),
        Body::UpdateMaterial(it) => call!(materials::update_material, tx, it),
        Body::DeleteModule(it) => call!(materials::delete_module, tx, it),
        Body::DeleteMaterial(it) => call!(materials::delete_material, tx, it),
        Body::MarkOpened(it) => call!(materials::mark_opened, tx, it),
        Body::CreateAssignment(it) => call_sharing!(assignments::create_assignment, tx, it),
        Body::UpdateAssignment(it) => call_sharing!(assignments::update_assignment, tx, it),
        Body::DeleteAssignment(it) => call!(assignments::delete_assignment, tx, it),
        Body::Pledge(it) => call!(submissions::pledge, tx, it),
        Body::Submit(it) => call_sharing!(submissions::submit, tx, it),
        Body::WithdrawPledge(it) => call!(submissions::withdraw_pledge, tx, it),
        Body::ChooseAttempt(it) => call!(attempts::choose_attempt, tx, it),
        Body::SaveDraft(it) => call!(drafts::save_draft, tx, it),
        Body::DecideExtensionRequest(it) => Ok(Encoded::decision(extensions::decide_extension_request(tx, it)?)),
        Body::SetGrade(it) => call_sharing!(grades::set_grade, tx, it),
        Body::PostGrades(it) => call!(grades::post_grades, tx, it),
        Body::CreateAssignmentGroup(it) => call!(groups::create_assignment_group, tx, it),
        Body::UpdateAssignmentGroup(it) => call!(groups::update_assignment_group, tx, it),
        Body::DeleteAssignmentGroup(it) => call!(groups::delete_assignment_group, tx, it),
        Body::UpdateGradingPolicy(it) => call!(grading_policy::update_grading_policy, tx, it),
        Body::SetOverride(it) => call!(overrides::set_override, tx, it),
        Body::SetFinalGrade(it) => call!(final_grades::set_final_grade, tx, it),
        Body::CreateThread(it) => call!(threads::create_thread, tx, it),
        Body::ReplyThread(it) => call_sharing!(threads::reply_thread, tx, it),
        Body::SetThreadState(it) => call!(threads::set_thread_state, tx, it),
        Body::CreateAnnouncement(it) => call_sharing!(announcements::create_announcement, tx, it),
        Body::UpdateAnnouncement(it) => call_sharing!(announcements::update_announcement, tx, it),
        Body::DeleteAnnouncement(it) => call!(announcements::delete_announcement, tx, it),
        Body::MarkRead(it) => call!(notifications::mark_read, tx, it),
        Body::AskInstructor(it) => call!(threads::ask_instructor, tx, it),
        Body::EndorseAnswer(it) => call!(threads::endorse_answer, tx, it),
        Body::AnswerAsTutor(it) => call!(threads::answer_as_tutor, tx, it),
        Body::HideMessage(it) => call!(threads::hide_message, tx, it),
        Body::MakeThreadPrivate(it) => call!(threads::make_thread_private, tx, it),
        Body::RegisterTutor(it) => call!(tutors::register_tutor, tx, it),
        Body::LeaveTutor(it) => call!(tutors::leave_tutor, tx, it),
        Body::CreateItems(it) => call!(quizzes::create_items, tx, it),
        Body::UpdateItem(it) => call!(quizzes::update_item, tx, it),
        Body::ArchiveItem(it) => call!(quizzes::archive_item, tx, it),
        Body::SetQuiz(it) => call!(quizzes::set_quiz, tx, it),
        Body::StartQuizAttempt(it) => call!(quizzes::start_quiz_attempt, tx, it),
        Body::SaveAnswer(it) => call!(quizzes::save_answer, tx, it),
        Body::FinishQuizAttempt(it) => call!(quizzes::finish_quiz_attempt, tx, it),
        Body::RegradeItem(it) => call!(quizzes::regrade_item, tx, it),
        Body::SetJoinCode(it) => call!(join_codes::set_join_code, tx, it),
        Body::RevokeJoinCode(it) => call!(join_codes::revoke_join_code, tx, it),
        Body::JoinByCode(it) => call!(join_codes::join_by_code, tx, it),
        Body::AnswerInvitation(it) => call!(invitations::answer_invitation, tx, it),
        Body::CreateTerm(it) => call!(terms::create_term, tx, it),
        Body::UpdateTerm(it) => call!(terms::update_term, tx, it),
        Body::DeleteTerm(it) => call!(terms::delete_term, tx, it),
        Body::CreateTeamSet(it) => call!(teams::create_team_set, tx, it),
        Body::UpdateTeamSet(it) => call!(teams::update_team_set, tx, it),
        Body::DeleteTeamSet(it) => call!(teams::delete_team_set, tx, it),
        Body::SetTeam(it) => call!(teams::set_team, tx, it),
        Body::DeleteTeam(it) => call!(teams::delete_team, tx, it),
        Body::DrawTeams(it) => call!(teams::draw_teams, tx, it),
        Body::ImportTeams(it) => call!(teams::import_teams, tx, it),
        Body::JoinTeam(it) => call!(teams::join_team, tx, it),
        Body::LeaveTeam(it) => call!(teams::leave_team, tx, it),
        Body::CreateSection(it) => call!(sections::create_section, tx, it),
        Body::DeleteSection(it) => call!(sections::delete_section, tx, it),
        Body::ChangeGrades(it) => call!(bulk::change_grades, tx, it),
        Body::RequestRegrade(it) => call!(regrades::request_regrade, tx, it),
        Body::DecideRegrade(it) => call!(regrades::decide_regrade, tx, it),
        Body::RouteRegrade(it) => call!(regrades::route_regrade, tx, it),
        Body::ExtendForOutage(it) => call!(outages::extend_for_outage, tx, it),
        Body::SetRubric(it) => call!(rubrics::set_rubric, tx, it),
        Body::SetMarks(it) => call!(rubrics::set_marks, tx, it),
        Body::SaveComment(it) => call!(comments::save_comment, tx, it),
        Body::DeleteComment(it) => call!(comments::delete_comment, tx, it),
        Body::CommentOnLine(it) => call!(comments::comment_on_line, tx, it),
        Body::AssignGraders(it) => call!(graders::assign_graders, tx, it),
        Body::HoldGrading(it) => call!(graders::hold_grading, tx, it),
        Body::NoteAccesses(it) => call!(crate::requests::accesses::note_accesses, tx, it),
        Body::EraseUser(it) => call!(crate::requests::erasure::erase_user, tx, it),
        Body::GiveFeedback(it) => call!(crate::requests::feedback::give_feedback, tx, it),
        Body::Practise(it) => call!(quizzes::practise, tx, it),
        Body::AnswerPractice(it) => call!(quizzes::answer_practice, tx, it),
        Body::ReleaseItems(it) => call!(quizzes::release_items, tx, it),
        Body::SetChecker(it) => call!(checks::set_checker, tx, it),
        Body::LeaseChecks(it) => Ok(Encoded::leases(checks::lease_checks(tx, it)?)),
        Body::ReportCheck(it) => call!(checks::report_check, tx, it),
        Body::RerunChecks(it) => call!(checks::rerun_checks, tx, it),
        Body::SetMailSettings(it) => call!(crate::requests::mail::set_mail_settings, tx, it),
        Body::NoteMail(it) => call!(crate::requests::mail::note_mail, tx, it),
        Body::AddSshKey(it) => call!(ssh_keys::add_ssh_key, tx, it),
        Body::RemoveSshKey(it) => call!(ssh_keys::remove_ssh_key, tx, it),
        Body::SignInWithSshKey(it) => call!(ssh_keys::sign_in_with_ssh_key, tx, it),
        Body::AddGate(it) => call!(gates::add_gate, tx, it),
        Body::RemoveGate(it) => call!(gates::remove_gate, tx, it),
        Body::EndGateConnection(it) => call!(gates::end_connection, tx, it),
        Body::PurgeDisks(it) => call!(crate::requests::retention::purge_disks, tx, it),
        Body::SetRetention(it) => call!(crate::requests::retention::set_retention, tx, it),
        Body::SignInWithClaims(it) => call!(crate::requests::identities::sign_in_with_claims, tx, it),
    }
}

#[cfg(test)]
#[path = "apply_tests.rs"]
mod tests;
