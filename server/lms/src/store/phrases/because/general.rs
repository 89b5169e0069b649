//! Refusals about malformed requests.

refusals! {
    bad_id_seed() InvalidArgument: "the command's id seed is not a ULID";
    bad_time(field) InvalidArgument: "{field} must be a time from 1970 to 9999";
    too_many_readings(limit) TooMany: "at most {limit} readings can be noted at once";
    bad_reading() InvalidArgument: "a reading needs the ids of course, assignment, student and reader";
    idempotency_key_too_long(most) TooLong: "the idempotency key has more than {most} characters",
        "use a ULID or a UUID";
    key_reused() KeyReused: "this idempotency key was used for another request", "use a new key for each request";
    answer_deleted() WrongState: "this request was already handled, but its answer was deleted for data protection",
        "check the result before you repeat it";
    page_of_another_list() InvalidArgument: "page_token belongs to another list", "start again with an empty one";
    bad_page_token() InvalidArgument: "page_token is not one that a list returned", "start again with an empty one";
    bad_slug(field, name) InvalidArgument: "{field} `{name}` can't be used",
        "use 1 to 40 of a-z, 0-9 and '-', beginning with a letter or digit, such as `hw3`";
    empty(field) InvalidArgument: "{field} is empty";
    control_characters(field) InvalidArgument: "{field} has control characters", "remove them";
    bad_time_zone(name) InvalidArgument: "`{name}` is not a time zone", "write it like Europe/Berlin";
    bad_points(field) InvalidArgument: "{field} must be from 0 to 1000000 points";
    too_long(field, bytes, limit) TooLong: "{field} has {bytes byte}", "shorten it to at most {limit}";
}
