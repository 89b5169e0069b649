//! Refusals about courses, enrolments, sections and materials.

refusals! {
    cannot_create_courses() WrongRole: "only administrators and course creators can create courses";
    course_exists(course) DuplicateName: "the short name `{course}` is taken", "choose another one";
    cannot_fill_course(course, instructor) WrongRole: "only its instructors can fill {course}",
        "make yourself the instructor, and add {instructor} afterwards";
    too_much_grace(most) InvalidArgument: "grace_seconds can be at most {most}, which is a day";
    quota_by_administrators(limit) WrongRole: "only an administrator can give a course more than {limit} bytes";
    student_quota_above_course(bytes) InvalidArgument:
        "a student's quota can't be larger than the course's, which is {bytes} bytes";
    no_course_state() InvalidArgument: "the state is missing", "choose unpublished, available or completed";
    complete_unpublished() WrongState: "an unpublished course can't be completed", "publish it first";
    reopen_first() WrongState: "this course is completed", "make it available again first";
    students_saw_course() WrongRole: "students have seen this course, so only an administrator can delete it",
        "complete it instead";
    course_has_work(course) WrongState: "`{course}` has students' work or grades, which are kept",
        "complete it instead";
    already_enrolled(user, course) DuplicateName: "{user} is enrolled in {course} already", "update that enrolment";
    not_enrolled(user, course) NotFound: "{user} is not enrolled in {course}", "enrol them first";
    no_enrollment_state() InvalidArgument: "the state is missing", "choose active, completed, inactive or deleted";
    no_first_section() InvalidArgument: "more sections are given, but no first one", "name the first section, too";
    too_much_extra_time(most) InvalidArgument: "at most {most}% can be added to the time of each quiz";
    no_observers() InvalidArgument: "observers are not supported";
    no_role() InvalidArgument: "the role is missing", "choose student, ta or instructor";
    last_instructor(course) WrongState: "{course} would have no instructor left", "add another one first";
    module_in_use(material, module) WrongState: "`{material}` is in the module `{module}`",
        "delete or move its materials first";
    material_exists(course, slug) DuplicateName: "{course} has a material `{slug}` already",
        "choose another short name";
    material_is_one_file(files) InvalidArgument: "the upload has {files} files, and a material is exactly one";
    too_many_materials(course, limit) TooMany: "{course} has {limit} of these, which is the limit", "delete some first";
    no_material(name) NotFound: "this course has no material `{name}`";
    material_changed(name) StaleRevision: "somebody else has changed `{name}`", "read it again and repeat your change";
    bad_base_entry(name) InvalidArgument: "the base entry `{name}` has no name, or its fields are too large";
    too_many_base_entries(limit) TooMany: "the limit is {limit} base entries";
    no_module(id) NotFound: "this course has no module `{id}`";
    section_exists(course, name) DuplicateName: "{course} has a section `{name}` already", "choose another name";
    no_section(section, course) NotFound: "{course} has no section `{section}`", "list the sections for their names";
    too_many_terms(limit) TooMany: "there are {limit} terms, which is the limit";
    term_ends_before_it_starts() InvalidArgument: "the term ends before it starts", "change one of the dates";
    term_exists(term) DuplicateName: "another term is or was called `{term}`", "choose another name";
    section_is_default(section) WrongState: "{section} is the section that every course has, so it can't be deleted";
    section_has_members(section, members) WrongState:
        "{section} has {members member}, with the teaching assistants who are limited to it",
        "move them first";
    section_has_join_code(section, number) WrongState: "join code {number} leads to {section}", "revoke it first";
    section_has_dates(section, assignment) WrongState: "`{assignment}` has other dates for {section}",
        "delete that extension first";
    no_term(name) NotFound: "there is no term `{name}`", "list the terms for their names";
    no_term_among(name, known) NotFound: "there is no term `{name}`", "choose one of: {known}";
    no_retention() InvalidArgument: "the retention period is missing",
        "give a number of months, or keep the work";
    kept_too_briefly(months, least) InvalidArgument:
        "work can't be deleted after {months month}; this installation keeps it for at least {least month}",
        "choose a longer time";
    kept_too_long(most) InvalidArgument: "at most {most} months can be given", "keep the work instead";
    least_of_installation() InvalidArgument: "the minimum retention period applies to all courses",
        "an administrator sets it without naming a course";
    work_is_deleted(course) WrongState: "the students' work in {course} was deleted, so the course stays completed",
        "copy the course to teach it again";
    only_completed_with_work(course) WrongState: "{course} is not completed", "complete it before you delete it with its work";
    course_changed(course, revision) StaleRevision: "somebody else has changed {course} (revision {revision})",
        "read it again and repeat your change";
}
