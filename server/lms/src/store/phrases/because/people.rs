//! Refusals about accounts, signing in and permissions.

refusals! {
    token_unknown() NotSignedIn: "you are signed out", "sign in again";
    token_expired() NotSignedIn: "your session has expired", "sign in again";
    suspended() AccountInactive: "this account is suspended", "ask an administrator";
    not_signed_in() NotSignedIn: "you are not signed in", "sign in first";
    not_a_tutor() WrongRole: "only a tutor's account can do this";
    not_an_administrator() WrongRole: "only administrators can do this", "`whoami` shows who is signed in";
    no_course_of_yours(course) NotFound: "you have no course `{course}`", "run `course list`";
    not_an_instructor(course) WrongRole: "only instructors of {course} can do this";
    not_staff(course) WrongRole: "only the staff of {course} can do this";
    not_a_student(course) WrongRole: "only students of {course} can do this";
    course_completed(course) WrongState: "{course} is completed and can't be changed";
    you_completed_the_course(course) WrongState:
        "you have completed {course}: you can read your work there, but not change it";
    too_many_sections(limit) TooMany: "a course can have at most {limit} sections";
    not_enrolled_as_student(name, course) NotFound: "`{name}` is not a student of {course}",
        "look the username up in the roster";
    only_assistants_are_limited() InvalidArgument: "only teaching assistants can be limited to sections",
        "leave the sections out";
    no_section_among(name, course, known) NotFound: "{course} has no section `{name}`", "choose one of: {known}";
    no_account(name) NotFound: "no account `{name}`", "check the spelling";
    bad_username(name, limit) InvalidArgument: "`{name}` can't be a username",
        "use 1 to {limit} of a-z, 0-9 and . _ @ + -, beginning with a letter or digit";
    bad_email(email) InvalidArgument: "`{email}` is not an email address", "write it like ada@example.org";
    tutors_join_no_course(user) InvalidArgument: "{user} is a tutor's account, which serves all courses and joins none";
    account_is(user, state) AccountInactive: "the account {user} is {state}", "ask an administrator";
    already_founded(cluster_id) WrongState: "this cluster exists already, as {cluster_id}";
    no_cluster_id() InvalidArgument: "cluster_id is empty";
    username_taken(user) DuplicateName: "the username `{user}` is taken", "choose another one";
    account_deleted(user) WrongState: "{user} is deleted, which can't be undone";
    tutor_from_the_start() InvalidArgument: "an account can't become a tutor's, or stop being one",
        "create another account for the tutor";
    tutor_has_no_other_right() InvalidArgument: "a tutor's account can't have other rights",
        "create an account for the tutor alone";
    never_activated() WrongState: "this account was never activated", "issue a code so that its owner can activate it";
    activated_before() WrongState: "this account was activated before", "choose the state `active` instead";
    no_account_state() InvalidArgument: "the state is missing", "choose active, suspended or deleted";
    last_administrator() WrongState: "this is the last active administrator",
        "make another account an administrator and have it activated first";
    no_account_for_you(user) NotFound: "there is no account `{user}` that you can see", "check the spelling";
    this_account_is(state) AccountInactive: "this account is {state}", "ask an administrator";
    bad_credentials() BadCredentials: "username and password don't match";
    bad_token_id() InvalidArgument: "a token's id must be the 32-byte hash of a fresh secret";
    bad_token_lifetime() InvalidArgument: "a token can last from one day to 365 days";
    too_many_tokens(tokens) TooMany: "you have {tokens} named tokens", "revoke one that you no longer use";
    no_password_hash() InvalidArgument: "password_hash is empty";
    bad_code() BadCredentials: "username and code don't match, or the code was used already";
    code_expired() BadCredentials: "this code has expired", "ask the person who sent it for a new one";
    password_changed() BadCredentials: "the password has been changed", "sign in again";
    no_token() NotFound: "you have no such token", "list your tokens for their ids";
    no_administrator(username) NotFound: "`{username}` is not an administrator",
        "check the spelling, or create a new administrator with `--new`";
    worker_account_unusable(username) WrongState: "the account `{username}` is suspended, deleted or somebody else's",
        "have an administrator reactivate it, or add the machine under another host name";
    bad_code_hash() InvalidArgument: "a code's hash must have 32 bytes";
    codes_for_nobody() InvalidArgument: "nobody is named", "name people, or a course whose invited members get codes";
    codes_by_administrators() WrongRole:
        "the people without a code were invited by an administrator, or are in other instructors' courses, too",
        "ask an administrator for their codes";
    no_code_for_state(user, state) AccountInactive: "{user} is {state}, and only accounts in use get codes";
    not_your_code_to_issue(user) WrongRole:
        "instructors can issue codes only to people whom their own roster invited and who never signed in",
        "ask an administrator about {user}";
    no_invitation(course) NotFound: "you have no invitation to `{course}`";
    completed_takes_nobody(course) WrongState: "{course} is completed, so nobody can join it";
    join_code_in_the_past() InvalidArgument: "this expiry date has passed already", "choose a later one";
    too_many_join_codes(course, most) TooMany: "{course} has had {most} join codes, which is the limit";
    no_join_code(number, course) NotFound: "{course} has no join code {number}", "list the codes for their numbers";
    bad_join_code() BadCredentials: "this code is mistyped, expired, revoked or used up",
        "ask your instructor for another one";
    in_course_already(course) DuplicateName: "you are enrolled in {course} already";
    your_enrollment_is(course, state) WrongState: "your enrolment in {course} is {state}", "ask your instructor";
    sis_id_taken(id, username) DuplicateName: "the account `{username}` has the SIS id `{id}`",
        "correct it there first";
    sis_id_of_deleted(id, username) DuplicateName: "the deleted account `{username}` has the SIS id `{id}`",
        "erase that account permanently to free the id";
    no_subject() InvalidArgument: "the identity provider did not say who this is";
    nobody_added_you(user) NotFound: "you signed in at your institution, but `{user}` has no account here yet",
        "ask your instructor or an administrator to add you";
    account_of_another(user) WrongState: "the account `{user}` belongs to another person at your institution",
        "if it is yours, ask an administrator to link it to you with `account link`";
    username_is_not_enough(user) WrongState: "`{user}` has special rights, so a matching username is not enough",
        "ask an administrator to link the account to you with `account link`";
    owner_unconfirmed() WrongState: "an account has your username or id, but it may be somebody else's",
        "if it is yours, sign in with its Lectern password or one-time code and then run `sign-in` again, or ask an administrator for `account link`";
    id_and_username_disagree(username) WrongState:
        "your institution's id for you and your username `{username}` don't match the same account",
        "ask an administrator to link your account with `account link`";
    linked_twice(current, pending) WrongState: "you are linked to two accounts, `{current}` and `{pending}`",
        "ask an administrator to remove the wrong link with `account unlink`";
    old_link_unconfirmed(user, username) WrongState:
        "you are linked to the account `{user}`, but neither your username nor your id matches it",
        "ask an administrator to run `account link {user} --username {username}` if it is yours, or else `account unlink {user}`";
    link_was_removed(user) WrongState: "an administrator has unlinked you from the account `{user}`",
        "if it is yours, ask them to link it again";
    link_needs_one_name() InvalidArgument: "a link needs either a username or a subject",
        "give the person's username at the provider";
    linked_elsewhere(name, user) DuplicateName: "`{name}` is already linked to the account `{user}`",
        "unlink that account first";
    service_account_not_linked(user) InvalidArgument: "`{user}` belongs to a tutor or a runner, so it can't be linked";
    not_linked(user) NotFound: "`{user}` has no such link", "`account show` lists its links";
    sign_out_needs_one_target() InvalidArgument: "name either one account or the old links";
}
