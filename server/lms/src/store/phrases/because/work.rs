//! Refusals about assignments, submissions, files and teams.

refusals! {
    no_assignment_for_you(name, course) NotFound: "{course} has no assignment `{name}` that you can see",
        "check the name in the list of assignments";
    no_assignment_settings() InvalidArgument: "the settings are missing";
    unknown_settings(list) WrongState: "this change could erase settings of `{list}` that your program doesn't know",
        "update the program, or edit entries without adding or removing others";
    choice_after_closing(slug) WrongState: "`{slug}` has closed, so only the staff can change which attempt counts",
        "ask your instructor";
    choice_after_posting(slug) WrongState:
        "the grade for `{slug}` is posted, so only the staff can change which attempt counts", "ask your instructor";
    quiz_has_no_teams() InvalidArgument: "each student takes a quiz alone", "leave the team set out";
    max_file_bytes(limit) InvalidArgument: "max_file_bytes can be at most {limit}";
    unknown_tutor_ceiling() InvalidArgument: "this release doesn't know this value of tutor_ceiling";
    max_text_bytes(limit) InvalidArgument: "max_text_bytes can be at most {limit}";
    dates_out_of_order(earlier, later) InvalidArgument: "the {earlier} is after the {later}", "change one of them";
    no_submission_type() InvalidArgument: "submission_types is empty",
        "name what students submit: text, files, directory, on_paper, quiz or none";
    submission_type_twice() InvalidArgument: "a submission type is named twice";
    submission_type_alone() InvalidArgument: "on_paper, none and quiz can't be combined with another submission type";
    too_many_assignment_topics(limit) TooMany: "an assignment can have at most {limit} topics";
    too_many_extensions(most) TooMany: "at most {most} file name extensions can be allowed";
    bad_extension(extension) InvalidArgument: "`{extension}` is not a file name extension", "write it like `pdf`";
    extensions_without_files() InvalidArgument: "extensions are allowed, but students submit no files here",
        "allow files, or leave the extensions out";
    file_name_taken(name) DuplicateName: "two files are named `{name}`, if upper and lower case count as the same",
        "rename one of them";
    nobody_called(name, course) NotFound: "{course} has no student `{name}`", "look the username up in the roster";
    no_team_set(name, course, known) NotFound: "{course} has no team set `{name}`", "it has {known}";
    teams_are_fixed(slug) WrongState: "students have worked on `{slug}`, so its teams can't change";
    assignment_exists(course, slug) DuplicateName: "{course} has an assignment `{slug}` already",
        "choose another short name";
    too_many_assignments(course, limit) TooMany: "{course} has {limit} assignments, which is the limit";
    nothing_to_remind_of(slug) WrongState: "students can't submit `{slug}`, because it is not published or takes no submissions";
    reminder_tells_names(slug) WrongState: "`{slug}` is graded anonymously, and a section would show who has submitted",
        "remind all sections";
    cannot_unpublish(slug) WrongState: "students have worked on `{slug}`, so it can't be unpublished";
    cannot_delete_assignment(slug) WrongState: "`{slug}` has students' work or grades, so it can't be deleted";
    kind_is_fixed(slug) WrongState: "students have worked on `{slug}`, so it can't become a quiz or stop being one";
    points_of_questions(possible) InvalidArgument: "a quiz gives the points of its questions, which are {possible}",
        "change the points of its questions instead";
    quiz_chooses_itself(assignment) WrongType: "`{assignment}` is a quiz, so its settings decide which attempt counts";
    nothing_submitted(slug) NotFound: "nothing was submitted for `{slug}`";
    no_such_attempt(attempt, slug, attempts) NotFound: "`{slug}` has no attempt {attempt}",
        "the latest is attempt {attempts}";
    no_attempt_of_yours(attempt, slug) NotFound: "you have no attempt {attempt} at `{slug}`";
    draft_changed(seen, latest) InvalidArgument: "you changed revision {seen} of the draft, and the latest is {latest}",
        "read the draft again";
    no_draft(assignment) NotFound: "you have no draft for `{assignment}`";
    no_draft_revision(revision, oldest, latest) NotFound: "your draft has no revision {revision}",
        "{oldest} to {latest} are kept";
    bad_commit_id() InvalidArgument: "a commit id has 40 or 64 lower-case hexadecimal digits";
    push_is_behind() StaleRevision: "newer work was submitted during this push", "run `git pull --no-rebase`, then push again";
    anonymous_history(slug) WrongRole: "`{slug}` is graded anonymously, and commits contain names",
        "post its grades first";
    anonymous_tests_read_history(slug) WrongState:
        "the tests of `{slug}` can't read the git history while grading is anonymous, because commits contain names";
    no_late_work_request(id, course) NotFound: "{course} has no late-work request `{id}`";
    late_work_decided(state) WrongState: "this request was {state} already, which is final";
    too_many_late_work_requests(requests, assignment) TooMany:
        "you have made {requests} late-work requests for `{assignment}`",
        "wait for the decision";
    newer_work_counts(attempt) WrongState: "attempt {attempt} is newer and would still count", "decline this request";
    no_file(file_id) NotFound: "there is no file `{file_id}` that you can read";
    dates_changed() StaleRevision: "dates of the course have changed since you looked", "look at the plan again";
    bad_outage_time() InvalidArgument: "the extra time must be between one second and four weeks";
    bad_outage_period() InvalidArgument: "the period must end after it begins, and last at most four weeks";
    outage_not_over() InvalidArgument: "the period ends in the future", "extend the dates when the outage is over";
    no_outage() NotFound: "no outage began then", "list the outages for their times";
    too_many_dates_to_move(most) TooMany: "this would move more than {most} dates at once",
        "choose a shorter time after the outage, and change the rest by hand";
    no_override_to_end(name) NotFound: "{name} has no extension here";
    extension_for_nobody() InvalidArgument: "the student or the section is missing", "name who the extension is for";
    extension_for_both() InvalidArgument: "both a student and a section are named", "name one of them";
    no_section_in_roster(name, course) NotFound: "{course} has no section `{name}`", "look at the roster for the names";
    too_many_extra_attempts(most) InvalidArgument: "at most {most} attempts can be added";
    too_much_quiz_time() InvalidArgument: "at most a week can be added to the time of a quiz";
    extra_time_is_for_quizzes() InvalidArgument: "only quizzes and timed assignments have extra time",
        "give this assignment another due date";
    extended_dates_out_of_order(earlier, later) InvalidArgument:
        "with this extension the {earlier} is after the {later}",
        "change both";
    no_receipts_yet() WrongState:
        "receipts begin when all nodes run the new release, and submitted work is safe until then",
        "ask again later";
    bad_receipt_key() InvalidArgument: "a receipt key needs a salt and a public key of 32 bytes each, and an id";
    bad_text_digest(field) InvalidArgument: "{field} must be the 32 bytes of a BLAKE3 digest, or empty";
    no_open_pledge(id) NotFound: "you have no open submission `{id}`: it was submitted, or its time has passed";
    not_open_yet(slug, at) NotUnlocked: "`{slug}` opens at {at}", "submit after that";
    wrong_submission_type(slug, given, taken) WrongType: "`{slug}` doesn't take {given}", "it takes {taken}";
    wrong_extension(file, slug, allowed) WrongType: "`{slug}` doesn't take files such as `{file}`",
        "it takes {allowed}";
    nothing_to_submit() InvalidArgument: "there is nothing to submit", "give a text or files";
    submission_expired() UploadExpired: "this submission was made or withdrawn already, or its time has passed",
        "submit the files again";
    other_words_than_announced(what) DigestMismatch: "this is not the {what} that was announced with the files",
        "submit both again, or leave the {what} out";
    teams_need_all_sections() WrongRole: "you see only some sections, and teams are made by staff who see all of them";
    team_set_exists(course, name) DuplicateName: "{course} has a team set `{name}` already", "choose another name";
    too_many_team_sets(limit) TooMany: "a course can have at most {limit} team sets";
    team_set_in_use(slug, set) WrongState: "the teams of {set} work on `{slug}`", "change that assignment first";
    too_many_team_members(limit) TooMany: "a team can have at most {limit} members";
    team_has_worked(team) WrongState: "{team} has work, so it can't be deleted", "take its members out instead";
    bad_team_size(limit) InvalidArgument: "a team can have 1 to {limit} members";
    team_full(team, set, most) TooMany: "{team} is full: teams of {set} have at most {most} members";
    in_no_team(set) NotFound: "you are in no team of {set}";
    team_has_begun(team) WrongState: "{team} has started its work, so only the staff can change its members";
    team_shares_extension() WrongState:
        "your team shares an extension, and its work would be overdue if you left", "ask the staff to move you";
    teams_by_staff(set) WrongState: "the staff make the teams of {set}", "ask them for a change";
    team_size_limit(limit) InvalidArgument: "a team can have at most {limit} members";
    no_team(name, set) NotFound: "{set} has no team `{name}`", "list the teams for their names";
    too_many_teams(limit) TooMany: "a team set can have at most {limit} teams";
    team_would_be_too_large(team, limit) TooMany: "{team} would have more than {limit} members";
    no_file_in_upload(index) InvalidArgument: "the upload has no file {index}", "they count from 0";
    chunk_changed(index, file) DigestMismatch:
        "chunk {index} of `{file}` was sent with other bytes before, so the file has changed",
        "start a new upload";
    upload_expired() UploadExpired: "the time of this upload has passed", "start a new one";
    no_upload(id) NotFound: "you have no open upload `{id}`: it was used, or its time has passed", "start a new one";
    no_files() InvalidArgument: "no files are named", "name at least one";
    too_many_files(count, limit) TooMany: "{count} files are too many for one upload",
        "send at most {limit}, or pack some together";
    bad_file_digest(file) InvalidArgument: "the digest of `{file}` is not 32 bytes of BLAKE3";
    upload_too_large(total, limit) TooLarge: "the files have {total} bytes together", "at most {limit} are allowed";
    file_is_too_large(name, size, limit) TooLarge: "`{name}` has {size} bytes", "at most {limit} are allowed";
    no_chunk(name, index) InvalidArgument: "`{name}` has no chunk {index}", "they count from 0";
    bad_chunk_length(index, name, size, length) InvalidArgument:
        "chunk {index} of `{name}` has {size byte} and must have {length}";
    chunk_digest(index, name) DigestMismatch: "chunk {index} of `{name}` doesn't match its checksum", "send it again";
    chunks_missing(missing, of) ChunksMissing: "the upload lacks {missing} of {of chunk}", "finish it and try again";
    file_digest(name) DigestMismatch: "`{name}` doesn't match its checksum, so it has changed", "start again";
    too_many_uploads(limit, course) TooMany: "you have {limit} open uploads in {course}",
        "finish or withdraw one first";
    file_name_control(name) InvalidArgument: "file name `{name}` has control characters", "rename the file";
    file_name_backslash(name) InvalidArgument: "file name `{name}` has a backslash", "separate directories with `/`";
    file_name_directory(name) InvalidArgument:
        "file name `{name}` has a directory, which only directory submissions can have";
    file_name_empty_part(name) InvalidArgument: "file name `{name}` is empty, absolute or has an empty part",
        "give a relative path such as `src/main.c`";
    file_name_dots(name) InvalidArgument: "file name `{name}` has a part `.` or `..`",
        "give a path inside the directory";
    file_name_long_part(name) InvalidArgument: "file name `{name}` has a part longer than 255 bytes", "rename it";
    file_name_space(name) InvalidArgument: "file name `{name}` begins or ends with a space", "rename the file";
    your_storage_full(used, quota, bytes) QuotaExceeded:
        "your storage in this course is full: {used} of {quota} bytes are used, and {bytes} more don't fit",
        "ask the staff for more";
    course_storage_full(used, quota, bytes) QuotaExceeded:
        "the course's storage is full: {used} of {quota} bytes are used, and {bytes} more don't fit",
        "ask the staff for more";
    team_changed(team, members) StaleRevision: "{team} has changed since you looked",
        "look at it again; now it has {members}";
    assignment_changed(slug) StaleRevision: "somebody else has changed `{slug}`",
        "read it again and repeat your change";
    extension_changed(revision) StaleRevision:
        "somebody else has changed this extension, which is at revision {revision} now",
        "read it again, then set it again";
    no_attempts_left(used, allowed, slug) NoAttemptsLeft: "you have used {used} of {allowed attempt} at `{slug}`",
        "ask your instructor for another one";
}
