//! Refusals about quizzes, the question bank and practice.

refusals! {
    no_question(course, number) NotFound: "the question bank of {course} has no question {number}",
        "check the number in the list";
    not_a_quiz(assignment) WrongType: "`{assignment}` is not a quiz: students submit work for it";
    no_quiz_attempt_of_yours() NotFound: "you have no such attempt";
    quiz_is_empty(slug) WrongState: "`{slug}` has no questions yet", "ask your instructor";
    wrong_access_code(slug) WrongAccessCode: "the access code for `{slug}` is missing or wrong",
        "ask your instructor";
    no_question_in_attempt(attempt, number) NotFound: "attempt {attempt} has no question {number}";
    no_quiz_attempt(assignment) NotFound: "there is no such attempt at `{assignment}`", "start one first";
    no_attempt_to_answer(attempt, assignment) NotFound: "you have no attempt {attempt} at `{assignment}`";
    quiz_not_open(slug, at) NotUnlocked: "`{slug}` opens at {at}", "start it after that";
    quiz_closed(slug, at) PastLockDate: "`{slug}` closed at {at}", "ask your instructor whether you can still take it";
    too_many_quiz_attempts(assignment, used) TooMany: "you have started `{assignment}` {used} times, which is the limit";
    cannot_draw_questions(slug) WrongState: "`{slug}` has archived questions, so it can't be started",
        "tell your instructor";
    question_changed(number, version) StaleRevision:
        "somebody else changed question {number}, which is at version {version} now",
        "read it again and repeat your change";
    no_version(number, version, latest) NotFound: "question {number} has no version {version}",
        "the latest is {latest}";
    no_questions_given() InvalidArgument: "no question is given";
    question_bank_full(course, held, limit) TooMany: "the question bank of {course} has {held} questions",
        "at most {limit} fit";
    bad_questions(problems, questions) BadRows: "{problems} of {questions} questions can't be used, and none was added",
        "correct them and add all of them again";
    empty_prompt() InvalidArgument: "the question's text is empty", "type the question";
    bad_difficulty(most) InvalidArgument: "difficulty must be from 1 to {most}";
    too_many_topics(most) TooMany: "a question can have at most {most} topics";
    too_many_options(most) TooMany: "a question can have at most {most} options";
    empty_option() InvalidArgument: "an option is empty";
    option_twice(option) InvalidArgument: "the option `{option}` is there twice";
    too_many_numbers(most) TooMany: "at most {most} numbers can be right";
    bad_number(value) InvalidArgument: "`{value}` is not a number",
        "write it like 3.14 or 6.02e3";
    bad_tolerance(tolerance) InvalidArgument: "`{tolerance}` is not a tolerance", "write it like 0.01";
    too_many_accepted(most) TooMany: "at most {most} answers can be accepted";
    practice_not_waiting(number) WrongState: "question {number} is not waiting for an answer", "ask for the next one";
    practice_withdrawn() WrongState: "this question can't be practised any more", "ask for the next one";
    no_questions_to_release() InvalidArgument: "no question is named", "give the questions' numbers in the bank";
    too_many_to_release(limit) TooMany: "at most {limit} questions can be named at once";
    question_archived(number) WrongState: "question {number} is archived",
        "read it, then restore it from the archive";
    quiz_asks_nothing(slug) WrongState: "`{slug}` has no questions yet";
    no_question_to_regrade(course, number) NotFound: "the question bank of {course} has no question {number}",
        "check the number in the list";
    question_or_topic() InvalidArgument: "the regrade names both a question and a topic", "name only one of them";
    also_right_for_topic() InvalidArgument: "another answer can only be accepted for one question, not for a topic";
    no_topic_to_regrade(topic) NotFound: "this quiz has no question on `{topic}`",
        "check the topic in the list";
    no_new_keys(topic) WrongState: "no question on `{topic}` was corrected after this quiz asked it",
        "correct the questions first";
    rewritten_since_asked(number) WrongState:
        "the text of question {number} has changed too, so its new key may not fit what students were asked",
        "restore the text, or regrade the questions one by one";
    too_many_to_regrade(topic, most) TooMany: "`{topic}` has more than {most} questions to regrade",
        "choose a narrower topic";
    no_regrade_rule() InvalidArgument: "the scoring rule is missing";
    answers_without_also_right() InvalidArgument: "options and answers can only be given with the rule \"also right\"";
    no_quiz_questions() InvalidArgument: "the quiz has no questions", "name questions or a pool";
    too_many_questions(most) TooMany: "a quiz can have at most {most} questions";
    question_or_pool() InvalidArgument: "an entry is both a question and a pool", "make it one of them";
    time_limit_too_long() InvalidArgument: "a time limit can be at most a week";
    unknown_quiz_setting() InvalidArgument: "this release doesn't know this value of keep, scores or answers";
    no_question_in_use(course, number) NotFound:
        "the question bank of {course} has no question {number} that is not archived";
    question_twice(number) InvalidArgument: "question {number} is in the quiz twice";
    no_pool_points() InvalidArgument: "the points of a pool's questions are missing";
    bad_pool_size(most) InvalidArgument: "a pool draws from 1 to {most} questions";
    pool_names_twice() InvalidArgument: "a pool names a question twice";
    pool_too_small(draw, left) InvalidArgument:
        "a pool draws {draw} questions, and the bank has only {left} for it that the quiz doesn't use already";
    points_are_fixed(slug, now, then) WrongState:
        "attempts at `{slug}` were started for {now} points, and these questions give {then}",
        "keep them at {now}";
    exam_running(course, exam) ExamRunning:
        "your exam {course}/{exam} is running, so you can't post, practise or ask the tutor",
        "finish it first";
    attempt_timed_out(number, slug, at) AttemptOver:
        "the time of attempt {number} at `{slug}` ended at {at}, and the answers saved by then count";
    attempt_submitted(number, slug, at) AttemptOver:
        "you submitted attempt {number} at `{slug}` at {at}, and the answers saved by then count";
    nothing_to_practise(course) NothingToPractise: "{course} has no questions to practise now",
        "ask your instructor to release some";
    nothing_to_practise_on(course, topic) NothingToPractise: "{course} has no questions on `{topic}` to practise now",
        "ask your instructor to release some";
    answer_is_typed() InvalidArgument: "this answer is typed, so no option can be chosen";
    answer_is_chosen() InvalidArgument: "this answer is chosen, not typed";
    one_option() InvalidArgument: "only one option can be chosen";
    no_such_option() InvalidArgument: "there is no such option";
    option_named_twice() InvalidArgument: "an option is named twice";
    order_all_options() InvalidArgument: "options are missing", "put all of them in order";
    two_options() InvalidArgument: "a multiple-choice question needs at least two options";
    no_right_option() InvalidArgument: "no option is marked as right";
    two_options_in_order() InvalidArgument: "an ordering needs at least two options, in the right order";
    ordering_has_no_marks() InvalidArgument: "the options of an ordering are not right or wrong", "leave the marks out";
    no_right_number() InvalidArgument: "the right number is missing";
    no_accepted_answer() InvalidArgument: "an accepted answer is missing";
    typed_has_no_options() InvalidArgument: "a question with a typed answer has no options";
    only_numeric_has_numbers() InvalidArgument: "only numeric questions have right numbers";
    only_text_is_accepted() InvalidArgument: "only questions with a short text have accepted answers";
    no_question_kind() InvalidArgument: "the kind is missing",
        "choose choice, choices, numeric, short_text, ordering or essay";
    no_right_essay() InvalidArgument: "a written answer is not just right or wrong",
        "write one feedback for everybody";
    essay_regrade() InvalidArgument: "this answer is graded by hand", "grade it again, give all points, or drop the question";
    essay_in_practice(number) WrongType: "question {number} is graded by hand, so it can't be practised";
    no_written_answers(slug) WrongState: "this attempt at `{slug}` has no written answers to grade",
        "set its grade as a whole";
    only_text_has_wildcards() InvalidArgument: "only questions with a short text have wildcards";
    only_text_ignores_spaces() InvalidArgument: "only questions with a short text can ignore spaces";
    only_text_is_case_sensitive() InvalidArgument: "only questions with a short text can be case-sensitive";
    only_choices_have_weights() InvalidArgument: "only the options of choice questions have weights";
    bad_option_weight(option, allowed) InvalidArgument: "the weight of the option `{option}` must be {allowed} percent", "change the weight, or whether the option is right";
    no_partial_credit() InvalidArgument: "only questions with several choices and orderings give partial credit";
    one_right_order() InvalidArgument: "an ordering can't be right in two ways",
        "give all points, or drop the question";
    no_text_also_right() InvalidArgument: "the answer that is also right is missing";
    number_also_right() InvalidArgument: "the answer that is also right must be a number";
    regraded_answer_is_typed() InvalidArgument: "this answer is typed, so it has no options";
    no_option_also_right() InvalidArgument: "the option that is also right is missing or unknown";
    regraded_answer_is_chosen() InvalidArgument: "this answer is chosen, not typed", "name the option";
    too_many_also_right() InvalidArgument: "these are too many options";
    answered_elsewhere(number) StaleRevision: "question {number} was answered in another window",
        "look at that answer, then give yours again";
    quiz_changed(slug, revision) StaleRevision:
        "somebody else has changed `{slug}`, which is at revision {revision} now",
        "read it again and repeat your change";
    no_original(number) InvalidArgument: "there is no earlier question {number} that this could be a variant of",
        "add the original first";
    variant_of_variant(number) InvalidArgument: "question {number} is a variant itself", "name its original";
    variant_in_pools() InvalidArgument: "a variant can't be in a quiz's pools", "set its pools to `none`";
    too_many_variants(number, most) TooMany: "question {number} can have at most {most} variants";
    original_is_fixed(number) InvalidArgument: "question {number} can't become a variant of another question",
        "add a new question instead";
    too_much_practice(most) TooMany: "a course can have at most {most} questions for practice", "withdraw some first";
}
