//! One-time codes, which activate an invited account or reset the password of an active one.
//!
//! Anyone who has a code can take over the account, so issuing codes is restricted. An instructor can issue codes for
//! people who were invited through the roster of the instructor's course. An administrator can issue codes for anyone.
//! An administrator who needs a code gets it from another administrator, or else from a cluster operator.

use lectern_proto::internal::v1::{SetAdminCode, SetCodes, UserRecord};
use lectern_proto::v1::{
    AccountRights, EnrollmentState, IssueAdminCodeRequest, IssueAdminCodeResponse, IssueCodesRequest,
    IssueCodesResponse, IssuedCode, User, UserState,
};

use crate::access::actor::Actor;
use crate::access::prelude::*;
use crate::records::account::{self, state_label};
use crate::records::link;
use crate::requests::admin::accounts;
use crate::requests::admin::auth::{HASH_BYTES, require_lifetime};
use crate::rules::audit::Entry;

/// Stores the hashes of new one-time codes. An active account keeps its password until the code is used.
///
/// With `only_missing`, accounts that already have a valid code are skipped. Two instructors can then issue codes at
/// the same time without invalidating each other's codes.
///
/// The response lists the people in the same order as the request. Each `code` field is empty, because only the API
/// layer knows the codes.
pub(crate) fn set_codes(tx: &mut Tx<'_, '_>, request: &SetCodes) -> Result<IssueCodesResponse> {
    let issuer = Issuer::new(tx.store, &tx.actor, &request.course)?;
    let mut response = IssueCodesResponse::default();
    for code in &request.codes {
        let record = account::existing(tx.store, &code.user_id)?;
        if request.only_missing && has_valid_code(&record, tx.now_ms()) {
            response.kept += 1;
            continue;
        }
        issuer.require_may_issue(tx.store, &record)?;
        response.codes.push(set_code(tx, record, &code.code_hash, request.lifetime_ms, &issuer.course_id)?);
    }
    Ok(response)
}

/// Stores the hash of a one-time code for an administrator, even a suspended one. The caller is an operator, already
/// authenticated by the API layer.
///
/// A missing account is created only if the request sets `create`, so that a typo can't create an administrator.
pub(crate) fn set_admin_code(tx: &mut Tx<'_, '_>, request: &SetAdminCode) -> Result<IssueAdminCodeResponse> {
    let IssueAdminCodeRequest { username, create } = request.request.clone().unwrap_or_default();
    let username = account::validate_username(&username)?;
    let record = match account::by_username(tx.store, &username)? {
        Some(record) if is_admin(&record) => record,
        None if create => accounts::create_admin(tx, username, &""),
        _ => return refuse(because::no_administrator(&username)),
    };
    let code = set_code(tx, record, &request.code_hash, request.lifetime_ms, CourseId::EMPTY)?;
    Ok(IssueAdminCodeResponse { code: Some(code) })
}

fn is_admin(record: &UserRecord) -> bool {
    let has_right = |user: &User| user.rights.unwrap_or_default().admin && user.state() != UserState::Deleted;
    record.user.as_ref().is_some_and(has_right)
}

/// Stores a code hash on an account, replacing any earlier code, and writes an audit entry.
fn set_code(
    tx: &mut Tx<'_, '_>,
    mut record: UserRecord,
    code_hash: &[u8],
    lifetime_ms: i64,
    course_id: &CourseId,
) -> Result<IssuedCode> {
    require_lifetime(lifetime_ms)?;
    if code_hash.len() != HASH_BYTES {
        return refuse(because::bad_code_hash());
    }
    record.code_hash = code_hash.to_vec();
    record.code_expires_at_ms = tx.now_ms() + lifetime_ms;
    accounts::save(tx, &record);
    let user = record.user.unwrap_or_default();
    let action = if record.ever_activated { "account.reset-code" } else { "account.code" };
    Entry::new(course_id, action, &user.username).write(tx);
    Ok(IssuedCode {
        person: Some(lookup::person(tx.store, user.id())?),
        sis_user_id: user.sis_user_id,
        email: user.email,
        code: String::new(),
        expires_at_ms: record.code_expires_at_ms,
    })
}

/// Returns the ids of the users for whom the API layer should generate codes. Also returns a response that counts the
/// skipped users. Refuses the request if `set_codes` would refuse it.
///
/// If the request names no users, this selects the course's invited members who have never activated their account.
/// Members who have a valid code are skipped unless `renew` is set.
pub fn people_for_codes(view: &View<'_>, request: &IssueCodesRequest) -> Result<(Vec<String>, IssueCodesResponse)> {
    let issuer = Issuer::new(view.store, view.actor, &request.course)?;
    let (mut user_ids, mut skipped) = (Vec::new(), IssueCodesResponse::default());
    if !request.users.is_empty() {
        for name in &request.users {
            let record = account::existing(view.store, name)?;
            issuer.require_may_issue(view.store, &record)?;
            user_ids.push(record.user.unwrap_or_default().user_id);
        }
        return Ok((user_ids, skipped));
    }
    if issuer.course_id.is_empty() {
        return refuse(because::codes_for_nobody());
    }
    for enrollment in enrollment::of_course(view.store, &issuer.course_id)? {
        let record = account::existing(view.store, &enrollment.user_id)?;
        if enrollment.state() != EnrollmentState::Invited || !awaits_activation(&record) {
            continue;
        }
        if !issuer.may_issue_in_course(view.store, &record)? {
            skipped.left_out += 1;
        } else if has_valid_code(&record, view.now_ms) && !request.renew {
            skipped.kept += 1;
        } else {
            user_ids.push(enrollment.user_id);
        }
    }
    if user_ids.is_empty() && skipped.kept == 0 && skipped.left_out > 0 {
        return refuse(because::codes_by_administrators());
    }
    Ok((user_ids, skipped))
}

/// Returns true if the account has a code that hasn't expired.
fn has_valid_code(record: &UserRecord, now_ms: i64) -> bool {
    !record.code_hash.is_empty() && record.code_expires_at_ms > now_ms
}

/// Returns true if the account is invited and still has to be activated with a code. An account that is linked to an
/// identity provider is activated by its owner's sign-in instead.
fn awaits_activation(record: &UserRecord) -> bool {
    !link::is_in_use(record) && record.user.as_ref().is_some_and(|user| user.state() == UserState::Invited)
}

/// The user who issues codes, and the course that they issue them for.
struct Issuer {
    user_id: UserIdBuf,
    admin: bool,
    /// Empty if an administrator issues codes without specifying a course.
    course_id: CourseIdBuf,
}

impl Issuer {
    fn new(store: &dyn Store, actor: &Actor, course: &str) -> Result<Self> {
        let (user_id, admin) = (actor.user()?.id().to_owned(), actor.rights().admin);
        if course.is_empty() {
            actor.require_admin()?;
            return Ok(Self { user_id, admin, course_id: CourseIdBuf::default() });
        }
        let access = CourseAccess::open(store, actor, course)?;
        access.require_instructor()?;
        Ok(Self { user_id, admin, course_id: access.course.id().to_owned() })
    }

    /// Refuses unless this issuer may issue a code for the account.
    fn require_may_issue(&self, store: &dyn Store, record: &UserRecord) -> Result<()> {
        let user = record.user.clone().unwrap_or_default();
        if !matches!(user.state(), UserState::Invited | UserState::Active) {
            return refuse(because::no_code_for_state(&user.username, &state_label(user.state())));
        }
        if self.admin || self.may_issue_in_course(store, record)? {
            return Ok(());
        }
        refuse(because::not_your_code_to_issue(&user.username))
    }

    /// Returns true if the account is an invited member of the course that has never been activated.
    ///
    /// If the issuer is an instructor, three more conditions apply. The account must have been created by the roster of
    /// a course that the instructor teaches. It must have no account rights. It must have no role in a course that the
    /// instructor doesn't teach. Without these conditions, an instructor could enrol another course's student, or a
    /// user whom an administrator invited, and then take over the account with a code.
    fn may_issue_in_course(&self, store: &dyn Store, record: &UserRecord) -> Result<bool> {
        let user = record.user.clone().unwrap_or_default();
        let member = store.get(tables::Enrollments, (&self.course_id, user.id()))?;
        let member = member.is_some_and(|enrollment| enrollment::is_current(enrollment.state()));
        if !member || !awaits_activation(record) {
            return Ok(false);
        }
        if self.admin {
            return Ok(true);
        }
        if user.rights.unwrap_or_default() != AccountRights::default() {
            return Ok(false);
        }
        if !self.teaches(store, CourseId::new(&record.made_by_course_id))? {
            return Ok(false);
        }
        for enrollment in enrollment::of_user(store, user.id())? {
            // Students of a completed course can still read their grades there.
            let grants_access = enrollment::grants_access(&enrollment) || enrollment::is_current(enrollment.state());
            if grants_access && !self.teaches(store, enrollment.course_id())? {
                return Ok(false);
            }
        }
        Ok(true)
    }

    fn teaches(&self, store: &dyn Store, course_id: &CourseId) -> Result<bool> {
        let Some(course) = lookup::course(store, course_id)? else { return Ok(false) };
        Ok(CourseAccess::from_record(store, &self.user_id, false, course)?.is_instructor())
    }
}

#[cfg(test)]
mod tests;
