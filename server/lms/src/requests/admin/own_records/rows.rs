//! Turns the rows of each table into exported records.

use lectern_proto::internal::v1::{
    AccessRecord, AnnouncementRecord, AssignmentRecord, DraftRevisionRecord, EnrollmentRecord, ExtensionRequestRecord,
    FinalGradeRecord, GradeRecord, LearnerRecord, MailPersonRecord, OverrideRecord, PledgeRecord, PracticeRecord,
    QuizAttemptRecord, SavedCommentRecord, SkillRecord, SubmissionRecord, TeamSetRecord, TestAnswerRecord,
    ThreadMessageRecord, ThreadRecord, TicketRecord, TopicPracticeRecord, UsageRecord, UserRecord,
};
use lectern_proto::v1::{self, ChosenBy, CourseState};

use super::fields::Record;
use super::{Owner, Scope, Source, is_hidden_case};
use crate::access::prelude::*;
use crate::records::{
    anonymous, assignment, effective_attempt, file, git_history, grade, help_queue, line_comments, submission, team,
};
use crate::store::decode;
use crate::store::keys::ID_BYTES;

/// The offset of the student's id in a key of the `Accesses` table. It follows the course id, the day, and the id of
/// the staff member who read the student's work.
const STUDENT_OF_ACCESS: usize = 2 * ID_BYTES + size_of::<i64>();

/// Returns the exported records for a row. Returns no records if the row is about somebody else.
pub(super) fn export(
    view: &View<'_>,
    scope: &Scope,
    source: &Source,
    key: &[u8],
    value: &[u8],
) -> Result<Vec<v1::OwnRecord>> {
    let (table, mut assignment_slug) = (source.table, "");
    let records = match source.owner {
        Owner::None if scope.course.course_id.is_empty() => of_account(table, key, value)?,
        Owner::None => Vec::from_iter(of_course(view, scope, table, key, value)?),
        Owner::Thread(number) => Vec::from_iter(message(view, number, decode(table, value)?)),
        Owner::Assignment(index) => {
            let assignment = &scope.assignments[index];
            assignment_slug = &assignment.slug;
            if table == Table::Counted {
                Vec::from_iter(counted_attempt(view, scope, assignment)?)
            } else {
                of_assignment(view, assignment, table, key, value)?
            }
        }
    };
    let located = |Record(record)| v1::OwnRecord {
        course_slug: scope.course.slug.clone(),
        course_deleted: scope.course.state() == CourseState::Deleted,
        assignment_slug: assignment_slug.into(),
        ..record
    };
    Ok(records.into_iter().map(located).collect())
}

/// Decodes a row's value as a timestamp.
fn time_of(value: &[u8]) -> Option<i64> {
    value.try_into().ok().map(i64::from_be_bytes)
}

fn of_account(table: Table, key: &[u8], value: &[u8]) -> Result<Vec<Record>> {
    let id = String::from_utf8_lossy(&key[ID_BYTES..]);
    Ok(match table {
        Table::Users => {
            let record: UserRecord = decode(table, value)?;
            let user = record.user.unwrap_or_default();
            let account = Record::new("account")
                .text("username", user.username)
                .text("name", user.name)
                .text("sortable_name", user.sortable_name)
                .text("email", user.email)
                .text("sis_user_id", user.sis_user_id)
                .text("time_zone", user.time_zone);
            let identities = record.identities.into_iter().map(|identity| {
                Record::new("identity")
                    .text("provider", identity.provider)
                    .text("subject", identity.subject)
                    .text("username", identity.username)
                    .time("linked_at", (identity.linked_at_ms > 0).then_some(identity.linked_at_ms))
                    .flag("by_admin", identity.by_admin)
                    .text("given_email", identity.given_email)
                    .text("given_sis_user_id", identity.given_sis_user_id)
            });
            [account].into_iter().chain(identities).collect()
        }
        Table::MailPeople => {
            let record: MailPersonRecord = decode(table, value)?;
            let off =
                record.off().map(|kind| Record::new("mail_off").variant("mail", kind.as_str_name(), "MAIL_KIND_"));
            let refused = Record::new("mail_refused")
                .text("address", &record.refused_address)
                .text("refusal", &record.refusal)
                .time("at", record.refused_at_ms);
            off.chain((!record.refused_address.is_empty()).then_some(refused)).collect()
        }
        Table::MailSent => vec![Record::new("mail_sent").text("about", id).time("at", time_of(value))],
        Table::NotificationReads => vec![Record::new("notification_read").text("id", id).time("at", time_of(value))],
        Table::AnnouncementReads => vec![Record::new("announcement_read").text("id", id)],
        Table::ThreadReads => vec![Record::new("thread_read").text("id", id)],
        Table::ItemsSeen => vec![Record::new("question_seen").text("id", id).time("at", time_of(value))],
        _ => Vec::new(),
    })
}

fn topic_practice(practice: TopicPracticeRecord) -> Record {
    let misses = u32::try_from(practice.misses.len()).unwrap_or(u32::MAX);
    let record = Record::new("topic_practice").text("topic", practice.topic).number("open_misses", misses);
    let record = record.number("reviews_passed", practice.reviews_passed);
    match practice.review_at_ms {
        Some(at_ms) => record.time("review_at", at_ms),
        None => record,
    }
}

fn of_course(view: &View<'_>, scope: &Scope, table: Table, key: &[u8], value: &[u8]) -> Result<Option<Record>> {
    let user_id = view.actor.user_id();
    let is_caller_at = |offset: usize| key[offset..].starts_with(user_id.as_bytes());
    let assignment = |id: &[u8]| scope.assignments.iter().find(|it| it.assignment_id.as_bytes() == id);
    let slug = |id: &[u8]| assignment(id).map_or_default(|it| it.slug.clone());
    Ok(match table {
        Table::Enrollments => Some(enrollment(view, &decode(table, value)?)?),
        // Students see a final grade once the course is completed.
        Table::FinalGrades if scope.course.state() == CourseState::Completed => {
            let record: FinalGradeRecord = decode(table, value)?;
            final_grade(&record)
        }
        Table::TimeRequests => {
            let it: lectern_proto::internal::v1::TimeRequestRecord = decode(table, value)?;
            let record = Record::new("extension_request").text("assignment", slug(it.assignment_id.as_bytes()));
            let record = record.time("requested_at", it.requested_at_ms).number("seconds", it.seconds);
            Some(record.text("reason", it.reason).text("answer", it.answer))
        }
        Table::StudentAllowances => {
            let record: lectern_proto::internal::v1::StudentAllowancesRecord = decode(table, value)?;
            let added: u32 = record.extra.iter().map(|extra| extra.units).sum();
            let paid: u32 = record.payments.iter().map(|payment| payment.units).sum();
            Some(Record::new("allowances").number("units_added", added).number("units_paid_for_extensions", paid))
        }
        Table::Usage => Some(Record::new("storage").number("bytes", decode::<UsageRecord>(table, value)?.bytes)),
        Table::Learners => {
            let learner: LearnerRecord = decode(table, value)?;
            let record = Record::new("learning").number("answers", learner.answers);
            Some(match learner.chosen_style() {
                lectern_proto::v1::ExplanationStyle::Unspecified => record,
                style => record.variant("chosen_style", style.as_str_name(), "EXPLANATION_STYLE_"),
            })
        }
        Table::Skills => {
            let skill: SkillRecord = decode(table, value)?;
            let record = Record::new("skill").text("topic", skill.topic).time("answered_at", skill.answered_at_ms);
            let wrong: Vec<String> = skill.mistakes.into_iter().map(|mistake| mistake.answer).collect();
            let record = if wrong.is_empty() { record } else { record.text("wrong_answers", wrong.join("\n")) };
            Some(record.number("answers", skill.answers).number("right", skill.right))
        }
        Table::Practice => {
            let practice: PracticeRecord = decode(table, value)?;
            Some(Record::new("practice").number("questions_asked", practice.number).flag("last_done", practice.done))
        }
        Table::TopicPractice => Some(topic_practice(decode(table, value)?)),
        Table::SavedComments => {
            let comment: SavedCommentRecord = decode(table, value)?;
            Some(Record::new("saved_comment").text("text", comment.text).time("saved_at", comment.saved_at_ms))
        }
        Table::MaterialsOpened if is_caller_at(2 * ID_BYTES) => {
            let (course_id, material_id, _) = tables::MaterialsOpened.parts(key);
            let material = view.store.get(tables::Materials, (course_id, material_id))?.unwrap_or_default();
            Some(Record::new("material_opened").text("material", material.slug).time("at", time_of(value)))
        }
        Table::StarterFetches => {
            let (_, _, assignment_id, _) = tables::StarterFetches.parts(key);
            let record = Record::new("starter_fetched").text("assignment", slug(assignment_id.as_bytes()));
            Some(record.time("at", time_of(value)))
        }
        Table::Accesses if is_caller_at(STUDENT_OF_ACCESS) => {
            let (access, id) = (decode::<AccessRecord>(table, value)?, &key[STUDENT_OF_ACCESS + ID_BYTES..]);
            let record = Record::new("read_by_staff").text("assignment", slug(id)).time("at", access.first_at_ms);
            // Leave out reads of anonymously graded work, which the access log also hides from everybody.
            (!assignment(id).is_some_and(anonymous::is_active)).then_some(record)
        }
        Table::ExtensionRequests => {
            let request: ExtensionRequestRecord = decode(table, value)?;
            let assignment_slug = slug(request.assignment_id.as_bytes());
            late_work(view, request)?.map(|record| record.text("assignment", assignment_slug))
        }
        Table::Announcements => {
            let it: AnnouncementRecord = decode(table, value)?;
            let record = Record::new("announcement").text("title", it.title).text("body", it.body);
            (it.author_user_id == user_id).then_some(record.time("created_at", it.created_at_ms))
        }
        Table::TeamSets => {
            let set: TeamSetRecord = decode(table, value)?;
            let team = team::team_in_set(view.store, &set.set_id, user_id)?;
            team.map(|team| Record::new("team").text("team_set", set.name).text("name", team.name))
        }
        Table::LiveTickets | Table::EndedTickets => ticket(view, decode(table, value)?)?,
        Table::TestAnswers => test_answer(view, decode(table, value)?),
        Table::Threads => {
            let it: ThreadRecord = decode(table, value)?;
            if is_hidden_case(view, &it)? {
                return Ok(None);
            }
            let record = Record::new("thread").number("thread", it.number).text("title", it.title);
            let record = record.flag("anonymous", it.anonymous).time("created_at", it.created_at_ms);
            (it.author_user_id == user_id).then_some(record)
        }
        _ => None,
    })
}

/// Exports a ticket of the help queue. Its question is exported as a message.
fn ticket(view: &View<'_>, ticket: TicketRecord) -> Result<Option<Record>> {
    if !help_queue::is_member(&ticket, view.actor.user_id()) {
        return Ok(None);
    }

    let mut files = Vec::new();
    if !ticket.run_id.is_empty() && ticket.user_id == view.actor.user_id() {
        files = file::file_refs(view.store, &help_queue::work::file_ids(view.store, &ticket)?)?;
    }
    let status = ticket.status.unwrap_or_default();
    let record = Record::new("help_ticket")
        .number("thread", ticket.number)
        .variant("state", status.state().as_str_name(), "TICKET_STATE_")
        .text("seat", ticket.seat)
        .text("test", ticket.test)
        .flag("check_off", ticket.check_off)
        .time("joined_at", ticket.joined_at_ms)
        .time("taken_at", status.taken_at_ms)
        .time("ended_at", status.ended_at_ms);
    Ok(Some(record.files(files)))
}

fn test_answer(view: &View<'_>, answer: TestAnswerRecord) -> Option<Record> {
    (answer.author_user_id == view.actor.user_id()).then(|| {
        let record = Record::new("test_answer").text("test", answer.test).text("text", answer.text);
        record.time("written_at", answer.written_at_ms)
    })
}

fn final_grade(record: &FinalGradeRecord) -> Option<Record> {
    let exported = Record::new("final_grade");
    let level =
        |level: &lectern_proto::v1::GradingLevel| format!("{}={}", level.name, lectern_grading::Percent(level.from));
    match record.percent {
        Some(percent) => Some(exported.number("hundredths_of_percent", percent)),
        None if !record.label.is_empty() => Some(exported.text("label", &*record.label)),
        None if record.levels.is_empty() => None,
        None => Some(exported.text("scheme", record.levels.iter().map(level).collect::<Vec<_>>().join(" "))),
    }
}

fn enrollment(view: &View<'_>, enrollment: &EnrollmentRecord) -> Result<Record> {
    let mut sections = Vec::new();
    for id in [&enrollment.section_id].into_iter().chain(&enrollment.more_section_ids) {
        sections.extend(view.store.get(tables::Sections, (enrollment.course_id(), id))?.map(|it| it.name));
    }
    Ok(Record::new("enrollment")
        .variant("role", enrollment.r#type().as_str_name(), "ENROLLMENT_TYPE_")
        .variant("state", enrollment.state().as_str_name(), "ENROLLMENT_STATE_")
        .text("sections", sections.join(", "))
        .number("extra_time_percent", enrollment.extra_time_percent)
        .time("created_at", enrollment.created_at_ms))
}

fn late_work(view: &View<'_>, request: ExtensionRequestRecord) -> Result<Option<Record>> {
    let user_id = view.actor.user_id();
    let is_member = request.member_user_ids.iter().any(|id| id == user_id);
    let is_requester = submission::user_of(request.submitter.as_ref()) == user_id;
    if !is_requester && !is_member {
        return Ok(None);
    }
    let record = Record::new("late_work_request")
        .variant("state", request.state().as_str_name(), "EXTENSION_STATE_")
        .time("offered_at", request.offered_at_ms)
        .text("text", request.text)
        .text("comment", request.comment)
        .text("reason", if is_requester { request.reason } else { String::new() })
        .files(file::file_refs(
            view.store,
            &[&request.file_ids, git_history::own_pack(request.git.as_ref())].concat(),
        )?);
    Ok(Some(record))
}

fn message(view: &View<'_>, thread: u64, message: ThreadMessageRecord) -> Option<Record> {
    (message.author_user_id == view.actor.user_id()).then(|| {
        Record::new("message")
            .number("thread", thread)
            .number("number", message.number)
            .text("body", message.body)
            .flag("hidden", !message.hidden_by_user_id.is_empty())
            .time("created_at", message.created_at_ms)
    })
}

fn of_assignment(
    view: &View<'_>,
    assignment: &AssignmentRecord,
    table: Table,
    key: &[u8],
    value: &[u8],
) -> Result<Vec<Record>> {
    let user_id = view.actor.user_id();
    Ok(match table {
        Table::Submissions => {
            let it = team::with_text(view.store, decode::<SubmissionRecord>(table, value)?)?;
            let record = Record::new("submission")
                .number("attempt", it.attempt)
                .time("submitted_at", it.submitted_at_ms)
                .flag("by_team", it.member_user_ids.len() > 1)
                .text("text", it.text)
                .text("comment", it.comment);
            let record = match it.by_staff {
                Some(by_staff) => record.text("submitted_by_staff_because", by_staff.reason),
                None => record,
            };
            let mut records = vec![record.files(file::file_refs(view.store, &it.file_ids)?)];
            if let Some(git) = it.git {
                let packs = file::file_refs(view.store, &git_history::pack_ids(&git))?;
                records.push(
                    Record::new("git_push").number("attempt", it.attempt).text("commit", git.commit).files(packs),
                );
            }
            records
        }
        Table::Pledges => {
            vec![Record::new("upload").time("started_at", decode::<PledgeRecord>(table, value)?.pledged_at_ms)]
        }
        Table::DraftRevisions => {
            let it: DraftRevisionRecord = decode(table, value)?;
            let is_own = key[ID_BYTES..].starts_with(user_id.as_bytes());
            let record = Record::new("draft")
                .number("revision", it.revision)
                .flag("by_team", !is_own)
                .time("saved_at", it.saved_at_ms)
                .text("device", it.device_label)
                .text("text", it.text);
            if is_own || it.writer_user_id == user_id { vec![record] } else { Vec::new() }
        }
        Table::QuizAttempts => quiz_attempt(decode(table, value)?),
        Table::Grades => posted_grade(view, assignment, &decode(table, value)?)?,
        Table::Overrides => {
            let it = decode::<OverrideRecord>(table, value)?.settings.unwrap_or_default();
            let record = Record::new("extension")
                .time("opens_at", it.unlock.and_then(|date| date.at_ms))
                .time("due_at", it.due.and_then(|date| date.at_ms))
                .time("closes_at", it.lock.and_then(|date| date.at_ms))
                .number("extra_attempts", it.extra_attempts)
                .number("extra_seconds", it.extra_seconds);
            vec![record.flag("excused", it.excused)]
        }
        _ => Vec::new(),
    })
}

/// Returns a quiz attempt and its answers. Questions and scores are left out, because the quiz's settings decide when a
/// student may see those.
fn quiz_attempt(it: QuizAttemptRecord) -> Vec<Record> {
    let attempt = Record::new("quiz_attempt")
        .number("attempt", it.attempt)
        .time("started_at", it.started_at_ms)
        .time("completed_at", it.completed_at_ms);
    let answers = (1_u32..).zip(it.questions).filter_map(|(number, question)| {
        let answer = question.answer?;
        let chosen: Vec<String> = answer.chosen.iter().map(u32::to_string).collect();
        let record = Record::new("quiz_answer").number("attempt", it.attempt).number("question", number);
        Some(record.text("chosen", chosen.join(", ")).text("text", answer.text).time("saved_at", question.saved_at_ms))
    });
    [attempt].into_iter().chain(answers).collect()
}

/// Returns a grade with its feedback, rubric scores and line comments, if the grade is posted.
fn posted_grade(view: &View<'_>, assignment: &AssignmentRecord, stored: &GradeRecord) -> Result<Vec<Record>> {
    if !stored.posted || !assignment::is_published(assignment) {
        return Ok(Vec::new());
    }
    let grade = grade::to_proto(view.store, assignment, stored)?;
    let mut records = vec![
        Record::new("grade")
            .number("attempt", grade.attempt)
            .points("score", grade.score)
            .points("points_deducted", grade.points_deducted)
            .time("graded_at", grade.graded_at_ms)
            .text("feedback", grade.feedback)
            .files(grade.feedback_files),
    ];
    records.extend(grade.marks.into_iter().map(|mark| {
        let record = Record::new("rubric_score").text("criterion", mark.criterion);
        record.points("points", mark.points).text("comment", mark.comment)
    }));
    let holder = line_comments::holder(view.store, assignment, stored.user_id(), stored.attempt)?;
    for comment in line_comments::all(view.store, (assignment.id(), &holder, stored.attempt))? {
        let record = Record::new("line_comment").text("file", file::file_ref(view.store, &comment.file_id)?.name);
        records.push(record.number("cell", comment.cell).number("line", comment.line).text("text", comment.text));
    }
    Ok(records)
}

/// Exports which of the caller's attempts counts for the grade, and who chose it. Returns `None` if a quiz hides which
/// attempt scored better.
fn counted_attempt(view: &View<'_>, scope: &Scope, assignment: &AssignmentRecord) -> Result<Option<Record>> {
    let access = CourseAccess { course: scope.course.clone(), enrollment: None, admin: false };
    let counted = effective_attempt::visible(view, &access, assignment, view.actor.user_id())?.counted;
    let chosen_by = match counted.chosen_by() {
        ChosenBy::Staff => "staff",
        ChosenBy::Posting => "posting",
        ChosenBy::Unspecified if counted.chosen_at_ms.is_some() => "student",
        ChosenBy::Unspecified => "rule",
    };
    let record = Record::new("counted_attempt")
        .number("attempt", counted.attempt)
        .text("chosen_by", chosen_by)
        .time("chosen_at", counted.chosen_at_ms);
    Ok((counted.attempt > 0).then_some(record))
}
