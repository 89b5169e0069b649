//! Refusals about checkers, checks and runners.

refusals! {
    not_a_runner() WrongRole: "only a runner's account can do this";
    runner_only_checks(user) WrongRole: "{user} is a runner's account, which can only run the autograder",
        "sign in with your own account";
    runner_from_the_start() InvalidArgument: "an account can't become a runner's, or stop being one",
        "create another account for the runner";
    runner_has_no_other_right() InvalidArgument: "a runner's account can't have other rights",
        "create an account for the runner alone";
    runners_join_no_course(user) InvalidArgument:
        "{user} is a runner's account, which can't be enrolled in a course";
    nothing_to_check(slug) WrongType: "`{slug}` takes no text and no files, so there is nothing to test";
    no_checker(slug) NotFound: "`{slug}` has no tests", "add them with `test set`";
    checker_changed(slug, version) StaleRevision: "the autograder for `{slug}` changed, and is now at version {version}",
        "look at it again";
    no_checker_files(slug) InvalidArgument: "the autograder for `{slug}` has no files yet", "upload them first";
    stopping_changes_no_settings() InvalidArgument: "the autograder's settings can't change while you stop or start it",
        "leave the settings out";
    check_takes_too_long(most) InvalidArgument: "a test run can take at most {most} seconds";
    bad_checker_total(most) InvalidArgument: "the autograder's total must be more than 0 and at most {most}";
    unknown_check_scores() InvalidArgument: "this release doesn't know this use of the scores";
    no_rubric_for_tests(slug) WrongState: "`{slug}` has no rubric whose criteria the tests could fill",
        "set the rubric first";
    criterion_without_tests(criterion) InvalidArgument: "no tests are named for the criterion `{criterion}`",
        "give names, numbers or tags of tests";
    criterion_filled_twice(criterion) InvalidArgument: "the criterion `{criterion}` is named twice",
        "name all its tests together";
    too_many_tests_named(limit) TooMany: "at most {limit} tests can be named for a criterion", "give them a tag";
    setup_needs_an_administrator() WrongRole: "only administrators can approve a setup.sh, because it reaches the network",
        "ask an administrator";
    checker_graded(grade) StaleRevision: "the autograder has graded this in the meantime: {grade}", "look at it again";
    checker_scored(criterion, points) StaleRevision: "the autograder gave {points} for {criterion} in the meantime",
        "look at it again";
    no_public_tests(slug) NotFound: "`{slug}` has no public tests now", "submit your work to have it tested";
    public_runs_off(slug) WrongState: "the public tests of `{slug}` can't be run on the server now",
        "ask your instructor";
    no_runner_is_working() WrongState: "no runner is connected to the server", "try again later, or tell your instructor";
    no_runs_left(limit, slug, hours, minutes) TooMany: "you have used all {limit} runs a day for `{slug}`",
        "try again in {hours} h {minutes} min, or submit your work";
    run_too_large(size, limit) TooLarge: "the files have {size} KiB, and a run on the server takes at most {limit} KiB",
        "name only the files that the tests need";
    no_public_run() NotFound: "this run has expired, or a newer one has replaced it", "run the tests again";
    no_outcome() InvalidArgument: "neither a report nor a failure is given";
    report_too_large(limit) TooLarge: "a report can have at most {limit} bytes", "shorten its texts";
    unknown_rerun_action() InvalidArgument: "the action for the rerun is missing", "start, apply, drop or undo it";
    no_rerun(slug) NotFound: "`{slug}` has no such rerun", "`test show` shows the latest one";
    rerun_is_open(slug) WrongState: "the results of the last rerun of `{slug}` are not applied yet",
        "apply or drop them first";
    rerun_goes_on(done, total) WrongState: "{done} of {total} are done", "wait for the rest";
    no_running_tests(slug) WrongState: "`{slug}` has no tests, or they are stopped", "`test show` shows which";
    nothing_to_retest(student) NotFound: "{student} has no such attempt";
    attempt_is_being_tested() WrongState: "this attempt is being tested already", "wait for its result";
    retest_awaits_consent() WrongState: "this attempt has a new result already",
        "an instructor applies it with `test rerun`";
    score_awaits_tests(student, assignment) WrongState: "the work of {student} for {assignment} waits for the tests or their rerun",
        "`test show` shows what is left";
    rerun_is_busy() WrongState: "the results are still being updated", "try again in a moment";
    rerun_was_applied() WrongState: "this rerun was applied already", "undo it instead";
    rerun_not_applied() WrongState: "this rerun is not applied", "there is nothing to undo";
}
