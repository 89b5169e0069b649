//! Refusals about the help queue, and about answers to tests.

refusals! {
    no_help_queue(course) NotFound: "no help queue is open in `{course}`";
    no_help_queue_at(place, places) NotFound: "there is no help queue at `{place}`", "choose one of: {places}";
    which_help_queue(places) InvalidArgument: "the course has several help queues", "name one of: {places}";
    bad_help_queue_closing(hours) InvalidArgument: "a help queue must close within the next {hours} hours";
    too_many_help_queues(limit) TooMany: "{limit} help queues were opened recently, which is the limit",
        "use one of their places again";
    help_queue_closed(place) WrongState: "the help queue at `{place}` has closed", "ask in the forum instead";
    help_queue_full(limit) TooMany: "{limit} students are in the help queue, which is the limit", "try again later";
    already_in_help_queue() DuplicateName: "you are already in the help queue", "leave it first to ask something else";
    teammate_in_help_queue(user) DuplicateName: "your teammate {user} is already in the help queue",
        "wait with them, because a team has one place";
    not_in_help_queue(course) NotFound: "you are not in the help queue of `{course}`";
    ticket_needs_assignment() InvalidArgument: "a test, a check-off or files belong to an assignment",
        "name the assignment";
    no_check_off(slug) WrongState: "your instructor hasn't allowed check-offs for `{slug}`",
        "join without asking for one";
    anonymous_ticket(slug) WrongState: "`{slug}` is graded anonymously, so a ticket can't carry your work",
        "join without files";
    your_turn_has_come() WrongState: "it is your turn already", "leave the queue if you no longer need help";
    bad_ticket_state() InvalidArgument: "a student can only pause, resume or leave";
    no_ticket(course, number) NotFound: "`{course}` has no ticket {number} that you can see";
    ticket_not_in_queue(course, number) NotFound: "ticket {number} is not in the help queue of `{course}`",
        "look at the queue again";
    ticket_is_taken(number, user) WrongState: "{user} has taken ticket {number}", "take another one";
    ticket_of_other_section(number) WrongRole: "ticket {number} is from a student outside your sections",
        "take it first";
    student_cannot_come(number) WrongState: "the student of ticket {number} is taking an exam or has left the course",
        "take another one";
    no_ticket_taken() WrongState: "you haven't taken a ticket", "take one, or name its number";
    no_ticket_action() InvalidArgument: "the action for the tickets is missing";
    no_ticket_change() WrongState: "none of your changes in the help queue can be undone";
    ticket_has_no_thread_state(number) WrongType: "thread {number} is a ticket of the help queue, and can't be reopened",
        "ask a new question instead";
    no_test_in_results(test, slug) NotFound: "no recent result of `{slug}` has a test named `{test}`",
        "copy the name from a result";
    no_test_answer(test, slug) NotFound: "the test `{test}` of `{slug}` has no answer";
    test_answer_too_long(limit) TooLong: "an answer to a test can have at most {limit} characters", "shorten it";
    too_many_test_answers(limit, slug) TooMany: "`{slug}` has {limit} answers to tests, which is the limit",
        "delete one first";
}
