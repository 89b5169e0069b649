//! Refusals about assignments with a time limit.

refusals! {
    conflicts_with_time_limit(setting) InvalidArgument: "`time_limit` and `{setting}` can't be combined",
        "change one of them";
    needs_time_limit() InvalidArgument: "`access_code` and `exam` need a `time_limit`",
        "set a time limit; for a quiz, use the quiz's own settings";
    extension_conflicts_with_time_limit(setting) InvalidArgument:
        "`time_limit` and an extension's `{setting}` can't be combined",
        "move the due and closing dates to the same time, give extra time, or excuse the student";
    time_limit_is_fixed(slug) WrongState: "`{slug}` has opened, so its time limit can't be added or removed",
        "create another assignment";
    timed_is_not_a_quiz(slug) WrongType: "`{slug}` is a timed assignment, not a quiz",
        "students use `start`; with an app older than 0.5, update it or use ssh";
    timed_not_started(slug) NotUnlocked: "`{slug}` has a time limit, and you haven't started it",
        "run `start` first; with an app older than 0.5, update it or use ssh";
    timed_is_over(slug, at) AttemptOver: "your time for `{slug}` ended at {at}", "ask the staff if you need it reopened";
}
