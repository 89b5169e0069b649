//! Refusals about late rules, allowances and requests for an extension.

refusals! {
    too_many_late_steps(most) TooMany: "a late rule can have at most {most} steps";
    late_steps_out_of_order() InvalidArgument: "each step of a late rule must begin later than the one before",
        "give the steps different values of `after`";
    bad_late_step() InvalidArgument: "a step of the late rule has an unknown unit or deducts too many points";
    late_time_too_long(days) InvalidArgument: "late rules and extensions can cover at most {days} days";
    partial_working_day() InvalidArgument: "a closing time in working days must be a whole number of days";
    no_allowance(name, known) NotFound: "the course has no allowance `{name}`", "use one of {known}, or create it first";
    refusing_needs_allowance() InvalidArgument: "the rule refuses work when its allowance is empty, but has no allowance",
        "name one, or close the assignment at its due date";
    allowance_name_taken(name) InvalidArgument: "the name `{name}` is taken", "give each allowance its own name";
    too_many_allowances(most) TooMany: "a course can have at most {most} allowances";
    bad_units(most) InvalidArgument: "the number of units must be between 1 and {most}";
    allowance_in_use(name, by) WrongState: "`{by}` still spends the allowance `{name}`", "change that first";
    retake_spends_late_days() InvalidArgument: "a retake can't spend late days", "create an allowance for it";
    earns_back_too_much() InvalidArgument: "students can earn back at most 100% of what they gain";
    earning_back_needs_share() InvalidArgument: "the rule has a time or a cost for resubmitting, but earns nothing back",
        "give `earn-back` a share, such as 80%";
    earning_back_does_not_fit() InvalidArgument:
        "students can't earn back points on a quiz, a timed exam, work without submissions or points for submitting",
        "set `earn-back` to none in the assignment's late rule";
    resubmissions_need_scaling(slug) WrongState:
        "`{slug}` has typed scores for resubmissions, which can't keep their points", "scale the scores with the points";
    bad_weekend() InvalidArgument: "the weekend must have one to six days, numbered from 1 for Monday";
    bad_holiday(text) InvalidArgument: "`{text}` is not a date", "write it as 2026-12-25";
    too_many_holidays(most) TooMany: "a course can have at most {most} holidays";
    too_few_extra_units(name, allowance, extra) InvalidArgument:
        "{name} was given only {extra} more of `{allowance}`",
        "take back at most that many. The other units can't be taken away, so for a penalty, lower the score instead";
    retake_unpaid(slug, cost, allowance, name, left) WrongState:
        "`{slug}` costs {cost} of the allowance `{allowance}`, and {name} has {left} left",
        "an instructor can add more";
    lateness_unpaid(slug, allowance) WrongState:
        "`{slug}` is late, and too little of the allowance `{allowance}` is left to pay for that", "ask your instructor";
    no_due_date_to_move(slug) WrongState: "`{slug}` has no due date to extend";
    no_time_given() InvalidArgument: "the length of the extension is missing", "give a time, such as 2d";
    no_assignments_to_postpone(most) InvalidArgument: "name between 1 and {most} assignments";
    time_requests_off(slug) WrongState: "`{slug}` doesn't accept extension requests", "ask your instructor";
    too_late_to_ask(slug) WrongState: "`{slug}` is past its due date, so you can't ask for an extension here",
        "ask your instructor";
    time_request_needs_reason() InvalidArgument: "your instructor decides on this request and needs a reason",
        "say why you need more time";
    no_pending_time_request(name, slug) NotFound: "{name} has no pending extension request for `{slug}`",
        "list the requests to see their state";
    time_request_changed(name) StaleRevision: "{name} has changed the request", "read it again";
}
