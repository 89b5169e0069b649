use super::*;
use crate::fixture::{Class, HOUR_MS, RunResult, cs101};

fn create(class: &mut Class, who: &str, name: &str, dates: (Option<i64>, Option<i64>)) -> RunResult<v1::Term> {
    let request = v1::CreateTermRequest { name: name.into(), starts_at_ms: dates.0, ends_at_ms: dates.1 };
    Ok(class.send(who, request)?.term.unwrap())
}

fn set_course_term(class: &mut Class, term: &str) -> RunResult<v1::Course> {
    Ok(class.send("ines", v1::UpdateCourseRequest { term: Some(term.into()), ..cs101() })?.course.unwrap())
}

fn courses_in_term(class: &Class, term: &str) -> Vec<String> {
    let request = v1::ListCoursesRequest { all: true, term: term.into(), ..Default::default() };
    let courses = class.ask("root", &request).unwrap().courses;
    courses.into_iter().map(|course| course.slug).collect()
}

/// Also checks that only administrators can create terms.
#[test]
fn course_is_assigned_to_term_by_name() {
    let mut class = Class::new();
    assert_eq!(create(&mut class, "ines", "Autumn 2026", (None, None)).unwrap_err(), "WRONG_ROLE");
    assert_eq!(
        set_course_term(&mut class, "autumn 2026").unwrap().in_term,
        None,
        "the term is free text until terms are defined"
    );
    let now = class.world.now_ms;
    let autumn = create(&mut class, "root", "Autumn 2026", (Some(now), Some(now + HOUR_MS))).unwrap();
    let course = set_course_term(&mut class, "AUTUMN 2026").unwrap();
    assert_eq!((&*course.term, course.in_term), ("Autumn 2026", Some(autumn)));
    assert_eq!(set_course_term(&mut class, "Autum 2026").unwrap_err(), "NOT_FOUND");
    assert_eq!(set_course_term(&mut class, "").unwrap().term, "", "a course needs no term");
}

#[test]
fn course_stays_in_renamed_term() {
    let mut class = Class::new();
    set_course_term(&mut class, "Autumn").unwrap();
    create(&mut class, "root", "Autumn", (None, None)).unwrap();
    let rename = v1::UpdateTermRequest { term: "autumn".into(), name: "Fall".into(), ..Default::default() };
    class.send("root", rename).unwrap();
    assert_eq!(courses_in_term(&class, "Fall"), ["cs101"]);
    assert_eq!(courses_in_term(&class, "Autumn"), ["cs101"], "the term's former name still matches");
    assert_eq!(courses_in_term(&class, "Spring"), [""; 0]);
    assert_eq!(courses_in_term(&class, ""), ["cs101", "hist1"]);
    assert_eq!(create(&mut class, "root", "AUTUMN", (None, None)).unwrap_err(), "DUPLICATE_NAME");
    let delete = v1::DeleteTermRequest { term: "Fall".into() };
    class.send("root", delete.clone()).unwrap();
    assert_eq!(courses_in_term(&class, "Autumn"), ["cs101"], "words again");
    assert_eq!(class.send("root", delete).unwrap_err(), "NOT_FOUND");
}

#[test]
fn rejects_invalid_term_dates() {
    let mut class = Class::new();
    for (dates, refused) in [((Some(5), Some(5)), true), ((Some(-1), None), true), ((Some(5), Some(6)), false)] {
        assert_eq!(create(&mut class, "root", "Odd", dates).is_err(), refused, "{dates:?}");
    }
}
