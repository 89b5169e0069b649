//! User accounts. Admins and imports create them. Deleting an account only marks it as deleted.
//!
//! An account is `invited` until its one-time code is used, and `active` afterwards. Admins can suspend it, reinstate
//! it, or delete it permanently. A deleted account keeps its record, work and audit trail, and its username is never
//! reused. A rename frees the old username.

use lectern_proto::internal::v1::{ClusterRecord, FoundCluster, UserRecord, Words};
use lectern_proto::v1::{
    AccountRights, CreateUserRequest, CreateUserResponse, EnrollmentState, EventKind, GetUserRequest, GetUserResponse,
    LinkState, ListUsersRequest, ListUsersResponse, UpdateUserRequest, UpdateUserResponse, User, UserEnrollment,
    UserState,
};

use crate::access::prelude::*;
use crate::records::{account, link};
use crate::requests::admin::{auth, identities};
use crate::requests::people::enrollments;
use crate::rules::audit::Entry;
use crate::rules::unknown_fields;
use crate::store::lookup::{self, CLUSTER_KEY};
use crate::store::phrases;
use crate::store::phrases::{Value, audit_messages, names};
use crate::store::refusal::Failure;

/// The lifetime of the first administrator's code, in milliseconds: 30 days.
const BOOTSTRAP_CODE_LIFETIME_MS: i64 = 30 * 24 * 60 * 60 * 1000;

/// Applies the cluster's first command. Stores the cluster id and invites the first admin with a one-time code.
pub(crate) fn found_cluster(tx: &mut Tx<'_, '_>, request: &FoundCluster) -> Result<()> {
    let before = lookup::cluster(tx.store)?;
    if !before.cluster_id.is_empty() {
        return refuse(because::already_founded(&before.cluster_id));
    }
    if request.cluster_id.is_empty() {
        return refuse(because::no_cluster_id());
    }
    let cluster = ClusterRecord {
        cluster_id: request.cluster_id.clone(),
        feature_level: lectern_proto::FORMAT,
        last_migration: tables::LAST_MIGRATION,
        now_ms: before.now_ms,
        founded_at_ms: tx.now_ms(),
    };
    tx.put(tables::Cluster, CLUSTER_KEY, &cluster);
    let mut record =
        create_admin(tx, account::validate_username(&request.admin_username)?, &audit_messages::cluster_founded());
    record.code_hash.clone_from(&request.admin_code_hash);
    record.code_expires_at_ms = tx.now_ms() + BOOTSTRAP_CODE_LIFETIME_MS;
    save(tx, &record);
    Ok(())
}

/// Stores a new admin account. The caller must check that the username is available.
pub(crate) fn create_admin(tx: &mut Tx<'_, '_>, username: String, reason: &dyn Value) -> UserRecord {
    let rights = AccountRights { admin: true, ..AccountRights::default() };
    create(tx, User { name: username.clone(), username, rights: Some(rights), ..User::default() }, reason)
}

/// Creates an account in the invited state. An admin issues its one-time code separately.
pub(crate) fn create_user(tx: &mut Tx<'_, '_>, request: &CreateUserRequest) -> Result<CreateUserResponse> {
    tx.actor.require_admin()?;
    let user = User {
        username: account::validate_username(&request.username)?,
        sis_user_id: validate::optional_line("sis_user_id", &request.sis_user_id)?,
        name: validate::line("name", &request.name)?,
        email: account::validate_email(&request.email)?,
        time_zone: request.time_zone.clone(),
        rights: request.rights,
        sortable_name: validate::optional_line("sortable_name", &request.sortable_name)?,
        ..User::default()
    };
    validate::time_zone(&user.time_zone)?;
    check_service_account_rights(user.rights.unwrap_or_default())?;
    if tx.store.contains(tables::UsersByName, &user.username)? {
        return refuse(because::username_taken(&user.username));
    }
    require_free_sis_id(tx.store, &user)?;
    Ok(CreateUserResponse { user: create(tx, user, &"").user })
}

/// Checks that no other account has this user's SIS id. Any number of accounts can have an empty SIS id.
fn require_free_sis_id(store: &dyn Store, user: &User) -> Result<()> {
    let owner = account::by_sis_id(store, &user.sis_user_id)?.and_then(|record| record.user);
    let Some(owner) = owner.filter(|owner| owner.user_id != user.user_id) else { return Ok(()) };
    let (id, username) = (&user.sis_user_id, &owner.username);
    match owner.state() {
        UserState::Deleted => refuse(because::sis_id_of_deleted(&id, &username)),
        _ => refuse(because::sis_id_taken(&id, &username)),
    }
}

/// Stores a new account in the invited state. The caller must check that the username and SIS id are available.
pub(crate) fn create(tx: &mut Tx<'_, '_>, user: User, reason: &dyn Value) -> UserRecord {
    let user = User {
        user_id: tx.ids.next_id(),
        state: UserState::Invited.into(),
        rights: Some(user.rights.unwrap_or_default()),
        created_at_ms: tx.now_ms(),
        ..user
    };
    tx.put_raw(tables::UsersByName, &user.username, user.user_id.clone().into_bytes());
    index_sis_id(tx, "", &user);
    let after = phrases::joined(", ", [names::state_invited()].into_iter().chain(right_names(user.rights)).collect());
    let subject = &user.username;
    Entry::for_cluster("account.create", subject).after(&after).reason(reason).write(tx);
    let record = UserRecord { user: Some(user), ..UserRecord::default() };
    save(tx, &record);
    record
}

/// Stores an account and notifies its owner and the admins.
pub(crate) fn save(tx: &mut Tx<'_, '_>, record: &UserRecord) {
    let id = record.user.as_ref().expect("every account record holds its user").id().to_owned();
    tx.put(tables::Users, &id, record);
    tx.event(EventKind::Account, CourseId::EMPTY, &id, Audience::Admins);
    tx.event(EventKind::Account, CourseId::EMPTY, &id, Audience::User(id.to_string()));
}

/// Updates an account's username, name, email address, SIS id, time zone, rights or state.
pub(crate) fn update_user(tx: &mut Tx<'_, '_>, request: &UpdateUserRequest) -> Result<UpdateUserResponse> {
    if !only_changes_own_time_zone(tx, request)? {
        tx.actor.require_admin()?;
    }
    let mut record = account::existing(tx.store, &request.user)?;
    let mut user = record.user.clone().unwrap_or_default();
    let before = user.clone();
    if before.state() == UserState::Deleted {
        return refuse(because::account_deleted(&before.username));
    }
    let reason = validate::optional_line("reason", &request.reason)?;
    if let Some(username) = &request.username {
        rename(tx, &mut record, &mut user, username)?;
    }
    if let Some(name) = &request.name {
        user.name = validate::line("name", name)?;
    }
    if let Some(address) = &request.email {
        user.email = account::validate_email(address)?;
    }
    if let Some(zone) = &request.time_zone {
        validate::time_zone(zone)?;
        user.time_zone.clone_from(zone);
    }
    if let Some(sis_user_id) = &request.sis_user_id {
        user.sis_user_id = validate::optional_line("sis_user_id", sis_user_id)?;
        require_free_sis_id(tx.store, &user)?;
    }
    if let Some(name) = &request.sortable_name {
        user.sortable_name = validate::optional_line("sortable_name", name)?;
    }
    let rights = unknown_fields::keep_optional(tx, request.rights.as_ref(), user.rights.as_ref())?;
    let old_rights = before.rights.unwrap_or_default();
    let rights = rights.unwrap_or(old_rights);
    user.rights = Some(rights);
    if rights.tutor != old_rights.tutor {
        return refuse(because::tutor_from_the_start());
    }
    if rights.runner != old_rights.runner {
        return refuse(because::runner_from_the_start());
    }
    check_service_account_rights(rights)?;
    if request.state.is_some() {
        user.set_state(next_state(&record, request.state())?);
    }
    if is_active_admin(&before) && !is_active_admin(&user) {
        require_another_admin(tx.store, user.id())?;
    }
    write_audit(tx, &before, &user, &reason);
    if user.sis_user_id != before.sis_user_id {
        index_sis_id(tx, &before.sis_user_id, &user);
    }
    let state = user.state();
    if user.rights != before.rights && !record.ever_activated {
        // Revoke the pending one-time code, which was issued under the old rights. Otherwise, an instructor could use a
        // code issued earlier to take over an admin account.
        identities::clear_code(&mut record);
    }
    record.user = Some(user.clone());
    if rights.admin && !old_rights.admin && record.ever_activated {
        record.was_promoted = true;
        if link::has_old(&record) {
            identities::secure(tx, &mut record, &audit_messages::became_administrator())?;
        }
    }
    if request.state.is_some() && matches!(state, UserState::Suspended | UserState::Deleted) {
        identities::clear_code(&mut record);
        auth::revoke_all(tx, user.id(), None)?;
    }
    if state == UserState::Deleted {
        record.password_hash.clear();
        record.password_version += 1;
        enrollments::leave_all(tx, user.id())?;
    }
    save(tx, &record);
    Ok(UpdateUserResponse { user: Some(user) })
}

/// Changes an account's username. Other records refer to the account by id, so they need no update.
fn rename(tx: &mut Tx<'_, '_>, record: &mut UserRecord, user: &mut User, username: &str) -> Result<()> {
    let username = account::validate_username(username)?;
    if username == user.username {
        return Ok(());
    }
    if tx.store.contains(tables::UsersByName, &username)? {
        return refuse(because::username_taken(&username));
    }
    tx.delete(tables::UsersByName, &user.username);
    tx.put_raw(tables::UsersByName, &username, user.user_id.clone().into_bytes());
    record.former_usernames.retain(|former| *former != username);
    record.former_usernames.push(std::mem::replace(&mut user.username, username));
    Ok(())
}

/// Returns true if the request only changes the caller's own time zone. Users can't change their own name, email
/// address or SIS id, because other people rely on these details to identify a user.
fn only_changes_own_time_zone(tx: &Tx<'_, '_>, request: &UpdateUserRequest) -> Result<bool> {
    let (user, time_zone) = (request.user.clone(), request.time_zone.clone());
    let time_zone_only = UpdateUserRequest { user, time_zone, ..UpdateUserRequest::default() };
    let target = lookup::user(tx.store, &request.user)?.and_then(|record| record.user);
    let is_own = target.is_some_and(|user| user.user_id == tx.actor.user_id());
    Ok(is_own && *request == time_zone_only)
}

/// Updates the SIS id index, replacing the old id with the user's current one.
pub(crate) fn index_sis_id(tx: &mut Tx<'_, '_>, old_sis_id: &str, user: &User) {
    if !old_sis_id.is_empty() {
        tx.delete(tables::UsersBySis, old_sis_id);
    }
    if !user.sis_user_id.is_empty() {
        tx.put_raw(tables::UsersBySis, &user.sis_user_id, user.user_id.clone().into_bytes());
    }
}

/// Checks that a tutor or runner account has no other rights, so that an attacker gains nothing by taking over the
/// machine that uses the account.
fn check_service_account_rights(rights: AccountRights) -> Result<()> {
    let has_others = rights.admin || rights.course_creator || rights.operator;
    if rights.tutor && has_others {
        return refuse(because::tutor_has_no_other_right());
    }
    if rights.runner && (has_others || rights.tutor) {
        return refuse(because::runner_has_no_other_right());
    }
    Ok(())
}

/// Returns an account's new state when a request asks for the state `requested`. Reactivating a suspended account that
/// was never used makes the account invited, since it has no password.
fn next_state(record: &UserRecord, requested: UserState) -> Result<UserState> {
    let is_suspended = record.user.as_ref().is_some_and(|user| user.state() == UserState::Suspended);
    match requested {
        UserState::Suspended | UserState::Deleted => Ok(requested),
        UserState::Active if record.ever_activated => Ok(requested),
        UserState::Invited if !record.ever_activated => Ok(requested),
        UserState::Active if is_suspended => Ok(UserState::Invited),
        UserState::Active => refuse(because::never_activated()),
        UserState::Invited => refuse(because::activated_before()),
        UserState::Unspecified => refuse(because::no_account_state()),
    }
}

pub(crate) fn write_audit(tx: &mut Tx<'_, '_>, before: &User, after: &User, reason: &dyn Value) {
    let rights = |user: &User| phrases::joined(", ", right_names(user.rights));
    let changes = [
        ("account.rights", rights(before), rights(after)),
        ("account.state", account::state_label(before.state()), account::state_label(after.state())),
        ("account.username", before.username.to_words(), after.username.to_words()),
        ("account.name", before.name.to_words(), after.name.to_words()),
        ("account.email", before.email.to_words(), after.email.to_words()),
        ("account.sis-id", before.sis_user_id.to_words(), after.sis_user_id.to_words()),
        ("account.sortable-name", before.sortable_name.to_words(), after.sortable_name.to_words()),
    ];
    let subject = &before.username;
    for (action, before, after) in changes.iter().filter(|(_, before, after)| before != after) {
        Entry::for_cluster(action, subject).before(before).after(after).reason(reason).write(tx);
    }
}

fn is_active_admin(user: &User) -> bool {
    user.state() == UserState::Active && user.rights.unwrap_or_default().admin
}

fn require_another_admin(store: &dyn Store, user_id: &UserId) -> Result<()> {
    if has_other_admin(store, user_id, |_| true)? { Ok(()) } else { refuse(because::last_administrator()) }
}

/// Returns true if an active admin other than `user_id` matches `filter`.
pub(crate) fn has_other_admin(store: &dyn Store, user_id: &UserId, filter: fn(&UserRecord) -> bool) -> Result<bool> {
    const BATCH: usize = 500;
    let mut after: Option<Vec<u8>> = None;
    loop {
        let rows = store.records(tables::Users, (), after.as_deref(), Order::Ascending, BATCH)?;
        let is_other = |user: &User| user.user_id != user_id && is_active_admin(user);
        if rows.iter().any(|(_, record)| record.user.as_ref().is_some_and(is_other) && filter(record)) {
            return Ok(true);
        }
        if rows.len() < BATCH {
            return Ok(false);
        }
        after = rows.into_iter().next_back().map(|(key, _)| key);
    }
}

/// Returns an account. Users can see their own account, staff can see members of their courses, and admins can see
/// everyone.
pub fn get_user(view: &View<'_>, request: &GetUserRequest) -> Result<GetUserResponse> {
    let me = view.actor.user()?;
    let not_found = || because::no_account_for_you(&request.user);
    let record = lookup::user(view.store, &request.user)?.ok_or_else(not_found)?;
    let user = record.user.clone().unwrap_or_default();
    let visible = user.user_id == me.user_id
        || view.actor.rights().admin
        || (!view.actor.is_guest() && is_staff_of(view.store, me.user_id(), user.id())?);
    if !visible {
        return Err(not_found().into());
    }
    let admin = view.actor.rights().admin;
    let mut links = link::list(&record);
    links.retain(|link| admin || (user.user_id == me.user_id && link.state() != LinkState::Blocked));
    Ok(GetUserResponse {
        links,
        enrollments: visible_enrollments(view, user.id())?,
        code_expires_at_ms: (admin && !record.code_hash.is_empty()).then_some(record.code_expires_at_ms),
        user: Some(user),
    })
}

/// Returns the user's enrolments that the caller can see. Users see their own enrolments, staff see those in their
/// courses, and admins see all. Courses that the caller can't open are skipped.
fn visible_enrollments(view: &View<'_>, user_id: &UserId) -> Result<Vec<UserEnrollment>> {
    let own = view.actor.user_id() == user_id;
    let mut visible = Vec::new();
    for enrollment in enrollment::of_user(view.store, user_id)? {
        let access = match CourseAccess::open(view.store, view.actor, &enrollment.course_id) {
            Ok(access) if own || access.oversees(view.store, user_id)? => access,
            Ok(_) | Err(Failure::Refused(_)) => continue,
            Err(error) => return Err(error),
        };
        if enrollment.state() != EnrollmentState::Deleted {
            visible.push(UserEnrollment {
                course_id: enrollment.course_id,
                course_slug: access.course.slug,
                course_title: access.course.title,
                r#type: enrollment.r#type,
                state: enrollment.state,
            });
        }
    }
    Ok(visible)
}

/// Returns true if `staff_id` is on the staff of one of `member_id`'s courses and can see that member there.
fn is_staff_of(store: &dyn Store, staff_id: &UserId, member_id: &UserId) -> Result<bool> {
    for enrollment in enrollment::of_user(store, member_id)? {
        if enrollment.state() == EnrollmentState::Deleted {
            continue;
        }
        let Some(course) = lookup::course(store, &enrollment.course_id)? else { continue };
        if CourseAccess::from_record(store, staff_id, false, course)?.oversees(store, member_id)? {
            return Ok(true);
        }
    }
    Ok(false)
}

/// Lists accounts ordered by username. Requires an admin.
pub fn list_users(view: &View<'_>, request: &ListUsersRequest) -> Result<ListUsersResponse> {
    view.actor.require_admin()?;
    let page = PageRequest::new(request.page_size, &request.page_token)?;
    let search_text = request.contains.to_lowercase();
    let pick = |_: &[u8], user_id: &[u8]| {
        let record = view.store.get(tables::Users, UserId::decode(user_id))?;
        let user = record.and_then(|record| record.user);
        Ok(user.filter(|user| user.username.contains(&search_text) || user.name.to_lowercase().contains(&search_text)))
    };
    let (users, next_page_token) = paging::collect(view.store, tables::UsersByName, (), Order::Ascending, &page, pick)?;
    Ok(ListUsersResponse { users, next_page_token })
}

/// Returns the names of the granted rights, for the audit trail.
fn right_names(rights: Option<AccountRights>) -> Vec<Words> {
    let rights = rights.unwrap_or_default();
    let named: [(bool, fn() -> Words); 5] = [
        (rights.admin, names::right_admin),
        (rights.course_creator, names::right_course_creator),
        (rights.operator, names::right_operator),
        (rights.tutor, names::right_tutor),
        (rights.runner, names::right_runner),
    ];
    named.into_iter().filter(|(has, _)| *has).map(|(_, name)| name()).collect()
}

#[cfg(test)]
mod tests;
