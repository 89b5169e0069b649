//! Room codes: six-digit codes that staff show in class, and that students type in to record their attendance.

use lectern_proto::internal::v1::{AssignmentRecord, CheckInRecord, RoomCodeRecord};
use lectern_proto::v1::{self, EventKind};

use super::{admits_guests, assists_in, can_attend, host_section, is_absence, open_meeting, record, room};
use crate::access::prelude::*;
use crate::records::assignment::{self, points_possible};
use crate::records::missed_work::MeetingTimes;
use crate::records::{dates, effective_attempt, extension, grade};
use crate::rules::audit;
use crate::store::keys::NO_ID;
use crate::store::phrases::audit_messages;
use crate::store::tables::Prefix;

/// How long a code works by default. A short lifetime makes it harder to share the code with absent students.
const DEFAULT_SECONDS: u32 = 5 * 60;
const MAX_HOURS: u32 = 12;
/// The maximum number of courses to search for the code that a student typed, starting with their newest course.
const MAX_COURSES: usize = 100;

/// Creates a check-in code for a class meeting. Replaces any previous code for the same assignment and section.
pub(crate) fn open_room_code(
    tx: &mut Tx<'_, '_>,
    request: &v1::OpenRoomCodeRequest,
) -> Result<v1::OpenRoomCodeResponse> {
    let access = tx.course(&request.course, Role::Staff)?;
    let assignment = open_meeting(&*tx.store, &access, &request.assignment)?;
    let section_id = room(&*tx.store, &access, &request.section)?;
    if section_id.is_none() && access.is_limited() {
        return refuse(because::room_needs_section());
    }
    if request.seconds > MAX_HOURS * 3600 {
        return refuse(because::room_code_too_long(&MAX_HOURS));
    }
    let seconds = if request.seconds == 0 { DEFAULT_SECONDS } else { request.seconds };
    let score = request.score.unwrap_or(points_possible(&assignment));
    grade::check_score(&assignment, score)?;

    let (course_id, now_ms) = (assignment.course_id(), tx.now_ms());
    let mut taken = Vec::new();
    for (key, other) in all(&*tx.store, course_id)? {
        if is_valid(&*tx.store, &other, now_ms)? {
            taken.push(other.code);
        } else {
            tx.delete_row(tables::RoomCodes, key);
        }
    }
    // Students can't predict the code. It is derived from an id generated from the Raft leader's random seed, and no
    // student sees any id that this command generates.
    let code = loop {
        let code = digits(&tx.ids.next_id());
        if !taken.contains(&code) {
            break code;
        }
    };
    let is_for_guests =
        assignment::is_meeting(&assignment) && !(access.is_limited() && score > points_possible(&assignment));
    let members_only = !admits_guests(&access, &assignment) || (section_id.is_some() && !is_for_guests);
    let key = (course_id, assignment.id(), section_id.as_deref().unwrap_or(NO_ID));
    let record = RoomCodeRecord {
        assignment_id: assignment.assignment_id.clone(),
        section_id: section_id.clone().unwrap_or_default(),
        code,
        opened_by_user_id: tx.actor.user_id().into(),
        opened_at_ms: now_ms,
        expires_at_ms: now_ms + i64::from(seconds) * 1000,
        score,
        members_only,
    };
    tx.put(tables::RoomCodes, key, &record);
    audit::Entry::new(course_id, "attendance.open", &format!("{}/{}", access.course.slug, assignment.slug))
        .after(&audit_messages::room_code_until(&dates::rfc3339(record.expires_at_ms)))
        .write(tx);
    tx.event(EventKind::Grading, course_id, &assignment.assignment_id, Audience::Staff);
    Ok(v1::OpenRoomCodeResponse { code: Some(to_proto(&*tx.store, course_id, record)?) })
}

/// Deletes a meeting's check-in code for one section, or for all sections that the caller can see. With `mark_absent`,
/// also marks the students who didn't come as absent.
pub(crate) fn close_room_code(
    tx: &mut Tx<'_, '_>,
    request: &v1::CloseRoomCodeRequest,
) -> Result<v1::CloseRoomCodeResponse> {
    let access = tx.course(&request.course, Role::Staff)?;
    let assignment = open_meeting(&*tx.store, &access, &request.assignment)?;
    let section_id = room(&*tx.store, &access, &request.section)?;
    let (course_id, assignment_id) = (assignment.course_id(), assignment.id());
    let mut response = v1::CloseRoomCodeResponse::default();
    let times = MeetingTimes::read(&*tx.store, &assignment)?;
    for (key, code) in all(&*tx.store, (course_id, assignment_id))? {
        if assists_in(&access, &code.section_id) && section_id.as_ref().is_none_or(|id| *id == code.section_id) {
            response.closed += u32::from(is_valid(&*tx.store, &code, tx.now_ms())?);
            tx.delete_row(tables::RoomCodes, key);
        }
    }
    tx.event(EventKind::Grading, course_id, assignment_id, Audience::Staff);
    if !request.mark_absent {
        return Ok(response);
    }
    for student in enrollment::of_course(&*tx.store, course_id)? {
        let (store, user_id) = (&*tx.store, student.user_id());
        let was_expected = enrollment::is_current_student(&student)
            && access.sees(&student)
            && section_id.as_ref().is_none_or(|id| sections::contains(&student, id))
            && grade::grade(store, assignment_id, user_id)?.is_none()
            && effective_attempt::attempt(store, assignment_id, user_id)? == 0
            && !extension::in_effect(store, &assignment, user_id)?.excused
            && !times.was_away(store, &assignment, &student)?;
        if was_expected {
            let mark = CheckInRecord { section_id: section_id.clone().unwrap_or_default(), ..CheckInRecord::default() };
            let grader_id = tx.actor.user_id().to_owned();
            record(tx, &access, &assignment, user_id, (mark, 0), grader_id.into())?;
            response.marked_absent += 1;
        }
    }
    Ok(response)
}

/// Checks the calling student in with a room code, and awards the code's points. The staff member who created the code
/// is recorded as the grader.
pub(crate) fn check_in(tx: &mut Tx<'_, '_>, request: &v1::CheckInRequest) -> Result<v1::CheckInResponse> {
    let (access, code) = find(&tx.view(), request)?;
    access.require_open()?;
    let assignment = open_meeting(&*tx.store, &access, &code.assignment_id)?;
    let student = access.enrollment.clone().unwrap_or_default();
    if (code.members_only && !sections::contains(&student, &code.section_id))
        || !can_attend(&*tx.store, &assignment, &student)?
    {
        return refuse(because::room_code_of_other_section());
    }
    let before = grade::grade(&*tx.store, assignment.id(), student.user_id())?;
    let repeated = before.as_ref().is_some_and(|grade| grade.check_in.as_ref().is_some_and(|mark| mark.present));
    let grade = match before {
        Some(before) if repeated => before,
        Some(before) if !is_absence(&before) => return refuse(because::graded_before_check_in(&assignment.slug)),
        // Only a person may replace an absence that has a score.
        Some(before) if before.check_in.is_some() && before.entered_score > before.curve_points => {
            return refuse(because::graded_before_check_in(&assignment.slug));
        }
        // Staff marked the student absent after the code was created, so the student isn't in the room. A code can only
        // replace an absence that was recorded before the code existed.
        Some(before) if before.check_in.is_some() && grade::given_at_ms(&before) > code.opened_at_ms => {
            return refuse(because::marked_absent(&assignment.slug));
        }
        _ => {
            let mark = CheckInRecord { present: true, by_code: true, section_id: code.section_id };
            record(tx, &access, &assignment, student.user_id(), (mark, code.score), code.opened_by_user_id)?
        }
    };
    let host = host_section(&grade, &student).map(|id| sections::name(&*tx.store, student.course_id(), id));
    Ok(v1::CheckInResponse {
        course_slug: access.course.slug.clone(),
        assignment_slug: assignment.slug.clone(),
        title: assignment::title(&assignment).into(),
        score: grade.posted.then(|| grade::score(&grade)),
        points_possible: points_possible(&assignment),
        repeated,
        guest_in: host.transpose()?.unwrap_or_default(),
    })
}

/// Returns an assignment's unexpired check-in codes, for the sections in which the caller may take attendance.
pub(super) fn list(view: &View<'_>, access: &CourseAccess, assignment: &AssignmentRecord) -> Result<Vec<v1::RoomCode>> {
    let mut codes = Vec::new();
    for (_, code) in all(view.store, (assignment.course_id(), assignment.id()))? {
        if assists_in(access, &code.section_id) && is_valid(view.store, &code, view.now_ms)? {
            codes.push(to_proto(view.store, assignment.course_id(), code)?);
        }
    }
    Ok(codes)
}

/// Finds the valid code that the student typed. Spaces and dashes are ignored.
fn find(view: &View<'_>, request: &v1::CheckInRequest) -> Result<(CourseAccess, RoomCodeRecord)> {
    let typed: String = request.code.chars().filter(|c| !c.is_whitespace() && *c != '-').collect();
    for access in enrollment::open_courses(view, &request.course, MAX_COURSES)? {
        if !access.is_student() {
            continue;
        }
        for (_, code) in all(view.store, access.course.id())? {
            if code.code == typed && is_valid(view.store, &code, view.now_ms)? {
                return Ok((access, code));
            }
        }
    }
    refuse(because::wrong_room_code())
}

fn all(store: &dyn Store, prefix: impl Prefix<tables::RoomCodes>) -> StoreResult<Vec<(Vec<u8>, RoomCodeRecord)>> {
    store.records(tables::RoomCodes, prefix, None, Order::Ascending, usize::MAX)
}

/// Returns true if a code still works. If the code would expire during an outage, it is extended like a deadline.
fn is_valid(store: &dyn Store, code: &RoomCodeRecord, now_ms: i64) -> StoreResult<bool> {
    Ok(now_ms <= dates::after_outages(store, code.expires_at_ms)?)
}

/// Derives six digits from a random id.
fn digits(id: &str) -> String {
    let [a, b, c, d, ..] = *blake3::hash(id.as_bytes()).as_bytes();
    format!("{:06}", u32::from_be_bytes([a, b, c, d]) % 1_000_000)
}

fn to_proto(store: &dyn Store, course_id: &CourseId, record: RoomCodeRecord) -> StoreResult<v1::RoomCode> {
    let section = match &*record.section_id {
        "" => String::new(),
        id => sections::name(store, course_id, id)?,
    };
    Ok(v1::RoomCode { code: record.code, section, expires_at_ms: record.expires_at_ms, score: record.score })
}
