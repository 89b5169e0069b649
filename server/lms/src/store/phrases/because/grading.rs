//! Refusals about grades, rubrics, regrades, and grade and feedback files.

refusals! {
    anonymous_by_number(slug, prefix) WrongState: "`{slug}` is graded anonymously until its grades are posted",
        "name the work by its number in the list, such as `{prefix}4821`";
    anonymous_receipt(slug) WrongState: "`{slug}` is graded anonymously, and a receipt names its student",
        "ask again when the grades are posted";
    unknown_rule_change() InvalidArgument: "this server can't preview one of the changes";
    too_many_rule_changes(most) InvalidArgument: "a preview takes at most {most} changes";
    too_many_to_recalculate(most) InvalidArgument: "at most {most} students can be named",
        "leave out the names to recalculate the whole course";
    two_regrade_scores() InvalidArgument: "the new score is given both before and after the late penalty",
        "give only one";
    regrade_score_and_marks() InvalidArgument: "a regrade changes either the whole score or parts of it", "give only one";
    regrade_beneath_typed_total() WrongState: "this score was typed, so its parts don't count",
        "give a new total, or clear the typed score first";
    regrade_half_scored() WrongState: "some parts of this work would have no score", "score those too";
    rubric_over_unscaled_score(points) WrongState: "a typed score is more than twice the assignment's {points} points",
        "scale it or type it again before you change the rubric";
    curve_would_lower(slug) WrongState: "out of other points, the curve of {slug} would lower posted scores",
        "scale the scores with the points, or undo the curve first";
    curved_work_needs_points(slug) WrongState: "{slug} has a curve, which can't be scaled to 0 points", "undo the curve first";
    scaled_from_nothing() InvalidArgument: "scores out of 0 points can't be scaled";
    no_new_key(number) WrongState: "question {number} has no such corrected version",
        "correct the question first";
    not_in_your_sections(name) NotFound: "`{name}` is in none of your sections", "choose someone from the list";
    no_longer_a_student(name, course) NotFound: "`{name}` is no longer a student of {course}",
        "choose someone from the list";
    cannot_be_anonymous() InvalidArgument:
        "only text, files and directories that students submit here can be graded anonymously";
    anonymous_is_posted_by_hand() InvalidArgument:
        "anonymous grades are posted by hand, all at once, because that shows the names",
        "turn on posting by hand";
    too_late_for_anonymous(slug) WrongState: "grades of `{slug}` are posted already, so names can't be hidden";
    shares_tell_names(slug) WrongState: "`{slug}` was divided among its graders by name, which would show who is who",
        "unassign the graders, hide the names, then assign them again";
    names_stay_hidden(slug) WrongState:
        "students have submitted work for `{slug}`, so its names stay hidden until the grades are posted";
    no_assignment(name, course) NotFound: "{course} has no assignment `{name}`",
        "run `assignment list {course}`";
    grading_unpublished(course, assignment) WrongState: "{course}/{assignment} is not published",
        "publish it before grading";
    score_too_high(score, possible, assignment, most) InvalidArgument:
        "{score} points are more than twice the {possible} that {assignment} gives",
        "enter at most {most}, extra credit included";
    attempt_required(name, latest) AttemptRequired: "{name} has submitted work, the latest is attempt {latest}",
        "look at it and name the attempt that you grade";
    nothing_submitted_by(name, seen) NotFound: "{name} has submitted nothing, so there is no attempt {seen}";
    no_attempt_of(name, seen, latest) NotFound: "{name} has no attempt {seen}", "the latest is attempt {latest}";
    no_grade_yet() StaleRevision: "there is no grade yet", "set it with base_revision 0";
    bad_formula(place, position, problem, excerpt) InvalidArgument:
        "{place} is wrong at character {position}: {problem}", "see {excerpt}";
    formula_uses(place, name) WrongState: "{place} uses `{name}`", "change that formula first";
    too_many_formulas(columns, rows) TooMany: "a course has at most {columns} columns and {rows} result rows";
    bad_column_name(name, most) InvalidArgument: "`{name}` can't be the name of a column",
        "use at most {most} letters, digits, `_` and `-`, starting with a letter, and not total, points or letter";
    column_name_taken(name) DuplicateName: "a column, group or assignment is already called `{name}`",
        "choose another name for the column";
    bad_result_label(label, most) InvalidArgument: "`{label}` can't be a label",
        "write a row as LABEL: CONDITION, with at most {most} characters before the colon";
    label_names_no_column(label) InvalidArgument: "the label `{label}` names no column",
        "add the column first, or leave out the braces";
    letter_needs_scheme(label) InvalidArgument: "the result table uses `{label}`, which needs a grading scheme";
    result_without_condition(label) InvalidArgument: "the row `{label}` has no condition, but is not the last row",
        "write it as LABEL: CONDITION";
    no_last_result() InvalidArgument: "the last row of the result table has a condition",
        "add a row with only a label, for the students who meet no condition";
    scheme_unused(label) WrongState: "the result table gives the course grade, so the scheme would have no effect",
        "clear the table, or give it a row with the label `{label}`";
    scheme_out_of_reach(level, percent) InvalidArgument: "nobody can reach the {percent}% that {level} needs",
        "if these are points, add the word points to the scheme";
    not_admitted(assignment, conditions) NotAdmitted:
        "you are not admitted to `{assignment}`, because your posted grades don't meet {conditions}",
        "ask your instructor";
    no_prerequisite(assignment) WrongState: "`{assignment}` has no prerequisite, so everybody is admitted";
    no_group(name) NotFound: "there is no assignment group `{name}`", "create it first";
    more_than_all_points() InvalidArgument: "late penalties and limits can be at most 100% of the points";
    no_late_interval() InvalidArgument: "the interval of late penalties is missing", "choose hour or day";
    too_many_late_days(most) InvalidArgument: "at most {most} late days can be given";
    quiz_has_no_rubric(slug) WrongState: "`{slug}` has a rubric, and a quiz can't have one", "remove the rubric first";
    points_of_rubric(slug, possible) InvalidArgument: "`{slug}` gives the points of its rubric, which are {possible}",
        "change the rubric instead";
    empty_grade_file() BadRows: "the file is empty";
    no_grade_change() InvalidArgument: "the grade change is missing", "give a file, a rule, or a change to undo";
    final_score_with_curve() InvalidArgument: "a curve can't be added to a final score", "give the raw score instead";
    nobody_to_clear() InvalidArgument: "the student is missing", "name the students whose scores to clear";
    no_score_to_clear(name, assignment) NotFound: "{name} has no score for {assignment}";
    score_is_automatic(name) InvalidArgument: "the score of {name} is automatic, so there is nothing to clear",
        "type a score to replace it";
    score_is_rubric_total(name) InvalidArgument: "the score of {name} is the total of the rubric",
        "clear its criteria instead";
    grade_has_files(name) InvalidArgument: "removing the grade of {name} would delete its feedback files",
        "remove the files first";
    no_assignment_named() InvalidArgument: "the assignment is missing", "name the assignment whose grades change";
    no_rule() InvalidArgument: "the kind of curve is missing", "choose to add, scale, lift or fill in";
    no_curve_to_copy(slug) WrongState: "{slug} has no curve",
        "curve the class first";
    curves_changed(slug) WrongState: "the curves or the points of {slug} have changed since", "give the curve again instead";
    scaled_with_points() WrongState: "these scores were scaled together with the assignment's points",
        "set the former points again, and scale the scores back";
    section_and_students() InvalidArgument: "a curve is either for a section or for named students";
    left_out_of_other_rule() InvalidArgument: "only a new curve for the class or a section can leave out scores";
    too_many_left_out(max) InvalidArgument: "a curve can leave out at most {max} named students",
        "curve a section instead";
    section_of_anonymous_work(slug) WrongState: "{slug} is graded anonymously, so it can't be curved by section",
        "post its grades first";
    scaled_to_nothing() InvalidArgument: "scores can't be scaled to 0 points";
    too_many_named_for_rule(most) TooMany: "at most {most} students can be named at once",
        "leave out the names to include everyone";
    no_grade_change_to_undo(id, course) NotFound: "{course} has no change `{id}` that can be undone",
        "list the changes for their ids";
    undone_already() WrongState: "this change is undone already", "to redo it, undo the change that undid it";
    undo_outside_your_sections() WrongRole: "this change is about students who are in none of your sections",
        "ask an instructor to undo it";
    student_has_no_attempt(student, attempt, assignment) NotFound:
        "{student} has no attempt {attempt} at `{assignment}`";
    empty_comment() InvalidArgument: "the comment is empty";
    too_many_comments(limit) TooMany: "this attempt has {limit} comments, which is the limit";
    comment_gone() NotFound: "this comment was deleted", "write a new one";
    not_your_comment(author) WrongRole: "this comment is by {author}, so only they or an instructor can change it";
    file_of_other_attempt() NotFound: "this file is not part of the attempt";
    no_line(name, line, lines) InvalidArgument: "{name} has no line {line}", "it has {lines}";
    text_has_no_cells() InvalidArgument: "a text has lines, not cells", "leave the cell out";
    empty_saved_comment() InvalidArgument: "the comment is empty", "delete it if you no longer need it";
    too_many_saved_comments(limit) TooMany: "{limit} comments are saved there, which is the limit", "delete one first";
    no_saved_comment() NotFound: "you have no such saved comment", "list your comments to see them";
    too_much_feedback(limit) TooMany: "at most {limit} students can get feedback at once", "send the rest afterwards";
    named_twice() DuplicateName: "is named twice", "keep one of the two";
    feedback_without_score() InvalidArgument: "there is no score yet", "give a score with the feedback";
    other_feedback_files() InvalidArgument: "the upload has other files than the feedback names", "upload them again";
    bad_final_grade() InvalidArgument: "a final grade must be from 0 to 1000%";
    several_final_grades() InvalidArgument: "a final grade is a percentage, a label or a scheme", "give only one";
    long_final_label(max) InvalidArgument: "a final grade can have at most {max} characters";
    grades_not_calculable(students) WrongState: "the final grade cannot be calculated for {students}",
        "`gradebook final` says why; correct the formula, or set the grade with `grade final`";
    gradebook_changed() StaleRevision: "the assignments changed during the export", "export the gradebook again";
    sections_tell_names(slug) WrongState: "`{slug}` is graded anonymously, and a section would show who is who",
        "divide the work evenly";
    no_graders() InvalidArgument: "no grader is named", "name the graders, or a section with its grader";
    not_a_grader(name, course) NotFound: "`{name}` is not on the staff of {course}",
        "enrol them as a teaching assistant first";
    no_section_to_grade(course, section) NotFound: "{course} has no section `{section}`",
        "list the sections for their names";
    anonymous_is_posted_together(assignment) WrongState:
        "`{assignment}` is graded anonymously, so all its grades are posted together",
        "leave out the names";
    too_many_to_post(limit) TooMany: "at most {limit} students can be named at once",
        "leave out the names to include everyone with a grade";
    nothing_to_post(student, assignment) NotFound: "{student} has no grade for {assignment}", "set it first";
    rubric_is_half_scored(student, assignment) WrongState: "{student} has an unscored criterion in {assignment}",
        "score it first";
    no_policy() InvalidArgument: "the grading policy is missing";
    group_exists(course, slug) DuplicateName: "{course} has an assignment group `{slug}` already",
        "choose another short name";
    too_many_groups(course, limit) TooMany: "{course} has {limit} assignment groups, which is the limit";
    group_in_use(slug, members) WrongState: "the group `{slug}` has assignments: {members}",
        "take them out of the group first";
    no_group_in(name, course) NotFound: "{course} has no assignment group `{name}`", "list the groups for their names";
    group_weight() InvalidArgument: "a group's weight can be at most 100%";
    too_many_dropped(most) InvalidArgument: "a course has at most {most} assignments to drop or to keep";
    unknown_never_drop(name) NotFound: "never_drop names `{name}`, which is not an assignment";
    anonymous_totals(assignments) WrongState: "{assignments}: graded anonymously and not posted",
        "post the grades first";
    no_grade_to_question(slug) WrongState: "you have no posted grade for `{slug}` to ask about";
    too_late_for_regrade(assignment, at) WrongState: "regrades of `{assignment}` could be requested until {at}";
    too_many_regrades(most) TooMany: "{most} regrades of this work were requested, which is the limit",
        "write to your instructor";
    denied_with_score() InvalidArgument: "a declined request leaves the grade as it is", "give no score";
    same_score(score) InvalidArgument: "the score is {score} already", "give a new one, or decline the request";
    cannot_route_to(name, course) NotFound:
        "`{name}` is not on the staff of {course}, or doesn't see everyone whose grade it is",
        "look at the roster";
    regrade_decided() WrongState: "this request is decided, which is final", "request another regrade";
    not_yours_to_withdraw() WrongRole: "only the person who made a request can withdraw it", "grant or decline it";
    not_a_regrade(course, number) NotFound: "{course}/{number} is not a regrade request", "reply to it instead";
    regrade_already(outcome) WrongState: "this request was {outcome} already, which is final";
    no_rubric(assignment) WrongState: "`{assignment}` has no rubric",
        "set a score as a whole, or create a rubric first";
    no_rubric_scores() InvalidArgument: "no rubric score is given", "name a criterion";
    no_criterion_among(key, known) NotFound: "the rubric has no criterion `{key}`", "it has {known}";
    no_level(key, level) NotFound: "`{key}` has no level `{level}`";
    one_level(key, levels) InvalidArgument: "`{key}` takes one level, not {levels}";
    level_or_points(key) InvalidArgument: "`{key}` has neither a level nor points",
        "choose one of its levels, or give its points";
    criterion_points(key, most, given) InvalidArgument: "`{key}` gives from 0 to {most} points, not {given}";
    criterion_without_score(title) StaleRevision: "`{title}` has no score yet", "set it with revision 0";
    adjustment_too_large() InvalidArgument: "an adjustment can be at most a million points";
    no_criterion(assignment, name, known) NotFound: "`{assignment}` has no criterion `{name}`", "it has {known}";
    quiz_takes_no_rubric(slug) WrongType: "`{slug}` is a quiz, which is scored automatically and takes no rubric";
    rubric_not_open(assignment) NotUnlocked:
        "`{assignment}` has not opened for you, and its rubric is shown from then on";
    too_many_criteria(limit) TooMany: "a rubric can have at most {limit} criteria";
    criterion_key_taken(key) DuplicateName: "two criteria have the key `{key}`", "give each its own";
    unknown_scoring(key) InvalidArgument: "this release doesn't know how `{key}` is scored";
    no_levels(key) InvalidArgument: "`{key}` has no levels to add or deduct";
    too_many_levels(key, limit) TooMany: "`{key}` has more than {limit} levels";
    level_key_taken(criterion, key) DuplicateName: "`{criterion}` has two levels with the key `{key}`",
        "give each its own";
    rubric_points(of, key, most) InvalidArgument: "`{of}`, `{key}` must be from 0 to {most} points";
    missing_policy_graded(grade) StaleRevision: "the missing policy has graded this: it is now {grade}",
        "read it again, then set it again";
    quiz_graded(grade) StaleRevision: "this was graded automatically: it is now {grade}", "read it again, then set it again";
    graded_by(name, username, grade, revision) StaleRevision:
        "{name} ({username}) has graded this: it is now {grade}, revision {revision}",
        "read it again, then set it again";
    grades_changed() StaleRevision: "grades or submissions have changed since you looked, so nothing was done",
        "look at the preview again";
    grades_changed_to(latest) StaleRevision:
        "grades or submissions have changed since you looked, so nothing was done (the latest: {latest})",
        "look at the preview again";
    nobody_to_scale(assignment) WrongState: "nobody has a grade in `{assignment}`, so there is nothing to scale";
    only_zeros_to_scale(assignment) WrongState: "every score in `{assignment}` is 0, so there is nothing to scale";
    bad_feedback(students, subject, problem) BadRows:
        "the feedback of {students student} can't be saved, so none was ({subject}: {problem})";
    students_without_sis_id(students, names) WrongState:
        "the SIS id is missing for {students student}: {names}",
        "give them one, or leave them out";
    you_asked_already(course, number) WrongState: "you have requested this regrade already, in {course}/{number}",
        "add to it there";
    team_asked_already(course, number) WrongState: "your team has requested this regrade already, in {course}/{number}",
        "add to it there";
    rubric_score_cleared(name, username, title) StaleRevision: "{name} ({username}) has removed the score of `{title}`",
        "look at it, then set yours again";
    rubric_score_given(name, username, title, points) StaleRevision:
        "{name} ({username}) has given {points} for `{title}`",
        "look at it, then set yours again";
    policy_changed() StaleRevision: "somebody else has changed the grading policy",
        "read it again and repeat your change";
    rubric_feedback_changed() StaleRevision: "somebody else has changed the feedback or the adjustment",
        "look at it, then write yours again";
    rubric_changed(slug, revision) StaleRevision:
        "somebody else has changed the rubric of `{slug}`, which is at revision {revision} now",
        "read it again and repeat your change";
    group_changed(slug) StaleRevision: "somebody else has changed the group `{slug}`",
        "read it again and repeat your change";
    final_grade_changed(student, revision) StaleRevision:
        "somebody else has set the final grade of {student}, which is at revision {revision} now",
        "look at it again and repeat your change";
    scheme_names(most) InvalidArgument:
        "each level of a grading scheme needs its own name of 1 to {most} characters, such as B+";
    scheme_order() InvalidArgument: "the levels of a grading scheme must go from high to low",
        "begin each at another percentage from 0 to 1000";
    scheme_bottom() InvalidArgument:
        "the last level of a grading scheme must begin at 0, so that every percentage has a name";
    scheme_too_long(most) InvalidArgument: "a grading scheme can have at most {most} levels";
    too_many_grade_changes(limit) TooMany: "more than {limit} grades would change at once", "do it in parts";
}
