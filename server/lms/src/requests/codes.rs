//! One-time codes: they activate an invited account, or reset the password of an active one.
//!
//! Anyone with a code can become that person, so codes come from those who invited the person: an instructor makes them
//! for people invited by the roster of their course, an administrator for everybody. An administrator whom no other one
//! can help gets theirs from an operator of the cluster.

use lectern_proto::internal::v1::{SetAdminCode, SetCodes, UserRecord};
use lectern_proto::v1::{
    AccountRights, EnrollmentState, IssueAdminCodeRequest, IssueAdminCodeResponse, IssueCodesRequest,
    IssueCodesResponse, IssuedCode, User, UserState,
};

use crate::access::actor::{Actor, CourseAccess};
use crate::access::context::{Tx, View};
use crate::access::enrollment;
use crate::records::account::{self, state_in_words};
use crate::records::link;
use crate::requests::accounts;
use crate::requests::auth::{HASH_BYTES, require_lifetime};
use crate::rules::audit::{self, Entry};
use crate::store::keys::key2;
use crate::store::refusal::{Result, refuse};
use crate::store::words::because;
use crate::store::{Store, StoreExt, lookup, tables};

/// Stores the hashes of fresh one-time codes. An active account keeps its password beside the code until that is used.
/// Of two instructors who make the missing codes of a course at once, the second leaves those of the first alone.
/// The response names the people in the order asked for, with `code` empty: only the API layer knows the codes.
pub(crate) fn set_codes(tx: &mut Tx<'_, '_>, request: &SetCodes) -> Result<IssueCodesResponse> {
    let issuer = Issuer::new(tx.store, &tx.actor, &request.course)?;
    let mut response = IssueCodesResponse::default();
    for code in &request.codes {
        let record = account::existing(tx.store, &code.user_id)?;
        if request.only_missing && has_code(&record, tx.now_ms()) {
            response.kept += 1;
            continue;
        }
        issuer.require(tx.store, &record)?;
        response.codes.push(set_code(tx, record, &code.code_hash, request.lifetime_ms, &issuer.course_id)?);
    }
    Ok(response)
}

/// The same for one administrator, also a suspended one, by an operator whom the API layer has known. A new account is made
/// only where that is asked for: a slip of the pen makes no administrator.
pub(crate) fn set_admin_code(tx: &mut Tx<'_, '_>, request: &SetAdminCode) -> Result<IssueAdminCodeResponse> {
    let IssueAdminCodeRequest { username, create } = request.request.clone().unwrap_or_default();
    let username = account::username(&username)?;
    let record = match account::by_username(tx.store, &username)? {
        Some(record) if is_admin(&record) => record,
        None if create => accounts::create_admin(tx, username, &""),
        _ => {
            return refuse(because::no_administrator(&username));
        }
    };
    let code = set_code(tx, record, &request.code_hash, request.lifetime_ms, "")?;
    Ok(IssueAdminCodeResponse { code: Some(code) })
}

fn is_admin(record: &UserRecord) -> bool {
    let has_right = |user: &User| user.rights.unwrap_or_default().admin && user.state() != UserState::Deleted;
    record.user.as_ref().is_some_and(has_right)
}

/// Sets the code that opens an account, and replaces an earlier one.
fn set_code(
    tx: &mut Tx<'_, '_>,
    mut record: UserRecord,
    code_hash: &[u8],
    lifetime_ms: i64,
    course_id: &str,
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
    audit::write(tx, Entry { course_id, action, subject: &user.username, ..Entry::default() });
    Ok(IssuedCode {
        person: Some(lookup::person(tx.store, &user.user_id)?),
        sis_user_id: user.sis_user_id,
        email: user.email,
        code: String::new(),
        expires_at_ms: record.code_expires_at_ms,
    })
}

/// Returns whom the API layer is to make codes for: the named accounts, or everyone in the course who was invited, never
/// activated, and has no code that works, unless all are to be renewed. Refused as the command would be. Returns user
/// ids, and the answer but for their codes: how many others there are.
pub fn people_for_codes(view: &View<'_>, request: &IssueCodesRequest) -> Result<(Vec<String>, IssueCodesResponse)> {
    let issuer = Issuer::new(view.store, view.actor, &request.course)?;
    let (mut user_ids, mut others) = (Vec::new(), IssueCodesResponse::default());
    if !request.users.is_empty() {
        for name in &request.users {
            let record = account::existing(view.store, name)?;
            issuer.require(view.store, &record)?;
            user_ids.push(record.user.unwrap_or_default().user_id);
        }
        return Ok((user_ids, others));
    }
    if issuer.course_id.is_empty() {
        return refuse(because::codes_for_nobody());
    }
    for enrollment in enrollment::of_course(view.store, &issuer.course_id)? {
        let record = account::existing(view.store, &enrollment.user_id)?;
        if enrollment.state() != EnrollmentState::Invited || !is_unused(&record) {
            continue;
        }
        if !issuer.may(view.store, &record)? {
            others.left_out += 1;
        } else if has_code(&record, view.now_ms) && !request.renew {
            others.kept += 1;
        } else {
            user_ids.push(enrollment.user_id);
        }
    }
    if user_ids.is_empty() && others.kept == 0 && others.left_out > 0 {
        return refuse(because::codes_by_administrators());
    }
    Ok((user_ids, others))
}

/// Returns whether the account has a code that works.
fn has_code(record: &UserRecord, now_ms: i64) -> bool {
    !record.code_hash.is_empty() && record.code_expires_at_ms > now_ms
}

/// Returns whether an account waits for its first code to be used. A linked account waits for its owner instead.
fn is_unused(record: &UserRecord) -> bool {
    !link::is_in_use(record) && record.user.as_ref().is_some_and(|user| user.state() == UserState::Invited)
}

/// The issuer of codes, and their authority.
struct Issuer {
    user_id: String,
    admin: bool,
    /// Empty for an admin who names no course.
    course_id: String,
}

impl Issuer {
    fn new(store: &dyn Store, actor: &Actor, course: &str) -> Result<Self> {
        let (user_id, admin) = (actor.user()?.user_id.clone(), actor.rights().admin);
        if course.is_empty() {
            actor.require_admin()?;
            return Ok(Self { user_id, admin, course_id: String::new() });
        }
        let access = CourseAccess::open(store, actor, course)?;
        access.require_instructor()?;
        Ok(Self { user_id, admin, course_id: access.course.course_id })
    }

    /// Refuses unless a code may be issued for this account.
    fn require(&self, store: &dyn Store, record: &UserRecord) -> Result<()> {
        let user = record.user.clone().unwrap_or_default();
        if !matches!(user.state(), UserState::Invited | UserState::Active) {
            return refuse(because::no_code_for_state(&user.username, &state_in_words(user.state())));
        }
        if self.admin || self.may(store, record)? {
            return Ok(());
        }
        refuse(because::not_your_code_to_issue(&user.username))
    }

    /// Returns whether the account is an invited, never activated member of the course. For an instructor it must also
    /// have come by a roster of theirs, and carry no more than they could give: no rights of the installation, no role
    /// in a course they do not teach. Otherwise enrolling whom an administrator invited, or another course's student,
    /// and issuing a code for them would be a way to become them.
    fn may(&self, store: &dyn Store, record: &UserRecord) -> Result<bool> {
        let user = record.user.clone().unwrap_or_default();
        let member = store.record(tables::Enrollments, &key2(&self.course_id, &user.user_id))?;
        let member = member.is_some_and(|enrollment| enrollment::is_current(enrollment.state()));
        if !member || !is_unused(record) {
            return Ok(false);
        }
        if self.admin {
            return Ok(true);
        }
        if user.rights.unwrap_or_default() != AccountRights::default() {
            return Ok(false);
        }
        if !self.teaches(store, &record.made_by_course_id)? {
            return Ok(false);
        }
        for enrollment in enrollment::of_user(store, &user.user_id)? {
            // Students of a completed course can still read their grades there.
            let opens = enrollment::lets_in(&enrollment) || enrollment::is_current(enrollment.state());
            if opens && !self.teaches(store, &enrollment.course_id)? {
                return Ok(false);
            }
        }
        Ok(true)
    }

    fn teaches(&self, store: &dyn Store, course_id: &str) -> Result<bool> {
        let Some(course) = lookup::course(store, course_id)? else { return Ok(false) };
        Ok(CourseAccess::to_record(store, &self.user_id, false, course)?.is_instructor())
    }
}

#[cfg(test)]
#[path = "codes_tests.rs"]
mod tests;
