//! Refusal messages about content for specific sections, attendance, exams in progress, and work that staff submit on a
//! student's behalf.

refusals! {
    section_has_assignment(section, slug) WrongState: "the assignment `{slug}` is for the section `{section}`",
        "change the assignment's sections first";
    section_has_announcement(section, title) WrongState: "the announcement `{title}` is for the section `{section}`",
        "delete the announcement first";
    not_your_section(section) WrongRole: "you are not a teaching assistant of the section `{section}`";
    beyond_your_sections(slug) WrongRole: "`{slug}` is also for students outside your sections", "ask an instructor";
    in_shared_formula(slug) WrongRole: "`{slug}` has a place in a formula for the whole class", "ask an instructor";
    beyond_reach() WrongRole: "this would change coursework that you may not change", "ask an instructor";
    room_needs_section() InvalidArgument: "you are a TA in several sections", "name the one that meets";
    no_attendance_for(slug) WrongType: "`{slug}` is a quiz, has a rubric or is graded anonymously",
        "take attendance in an assignment that has only points";
    room_code_too_long(hours) InvalidArgument: "a room code can last at most {hours} hours";
    wrong_room_code() WrongAccessCode: "this room code is wrong or has expired", "ask the staff in the room";
    room_code_of_other_section() WrongRole: "this room code is only for the students of its section",
        "ask the staff in the room";
    marked_absent(slug) WrongState: "the staff marked you as absent from `{slug}`", "ask the staff in the room";
    graded_before_check_in(slug) WrongState: "the staff have already recorded a result for you in `{slug}`",
        "ask the staff in the room";
    extra_credit_for_guest(student) WrongRole: "{student} is a guest, and can get at most the meeting's points";
    guest_has_grade(student) WrongRole: "{student} is in another section, whose staff have recorded a result",
        "ask an instructor";
    grade_is_not_attendance(student, slug) WrongState: "{student} has a grade in `{slug}` that is not from attendance",
        "change it as a grade";
    name_some_students(limit) InvalidArgument: "name from 1 to {limit} students";
    bad_presence() InvalidArgument: "the presence is unknown", "choose present or absent";
    select_examinees() InvalidArgument: "choose either students, a section or everyone";
    bad_added_time() InvalidArgument: "the time must be between a second and a week";
    not_taking_quiz(student, slug) WrongState: "{student} has no attempt in progress at `{slug}`",
        "reopen an attempt that has ended, or give an extension before it starts";
    attempt_has_no_end(student, slug) WrongState: "the attempt of {student} at `{slug}` has no end to postpone";
    nobody_taking_quiz(slug) WrongState: "none of these students has a timed attempt in progress at `{slug}`",
        "reopen attempts that have ended, or give an extension before they start";
    no_attempt_to_end(student, slug) WrongState: "{student} is not taking `{slug}` now, so there is nothing to end",
        "check the list of who has started";
    attempts_barred(slug) NoAttemptsLeft: "the staff have ended `{slug}` for you", "ask them to reopen it";
    nothing_to_reopen(student, slug) WrongState: "{student} has not started `{slug}`", "give an extension instead";
    attempt_still_open(student, slug) WrongState: "{student} is still taking `{slug}`", "add time instead";
    no_attempts_to_reopen(slug) WrongState: "none of these students has an attempt at `{slug}` that has ended";
    only_finished_attempts(slug, students) WrongState:
        "nobody in this sitting of `{slug}` has run out of time, and {students} finished",
        "add time for those who are still working, or include those who finished (`--include-finished`)";
    only_earlier_sittings(slug, students) WrongState:
        "no attempt has ended in this sitting of `{slug}`, and {students} took it earlier",
        "add time for those who are still working, or include earlier sittings (`--include-earlier`)";
    no_time_was_left(student) InvalidArgument: "{student} had no time left", "say how much time to give";
    too_many_attempts_to_reopen(student, limit) TooMany: "{student} has {limit} attempts, which is the limit";
    staff_submission_needs_reason() InvalidArgument: "the reason is missing", "say why you submit for the student";
    submitted_in_future(at) InvalidArgument: "{at} is in the future", "give the time when the student sent the work";
}
