use lectern_proto::internal::v1::command::Body;

use super::*;
use crate::fixture::{Class, HOUR_MS};

type TestResult<T> = std::result::Result<T, String>;

fn create(class: &mut Class, who: &str, name: &str) -> TestResult<v1::Section> {
    let request = v1::CreateSectionRequest { course: "cs101".into(), name: name.into() };
    let response: v1::CreateSectionResponse = class.world.run(who, Body::CreateSection(request))?;
    Ok(response.section.unwrap())
}

fn delete(class: &mut Class, section: &str) -> TestResult<v1::DeleteSectionResponse> {
    let request = v1::DeleteSectionRequest { course: "cs101".into(), section: section.into() };
    class.world.run("ines", Body::DeleteSection(request))
}

fn listed(class: &Class, who: &str) -> TestResult<Vec<(String, u32)>> {
    let request = v1::ListSectionsRequest { course: "cs101".into() };
    let sections = class.world.query(who, |view| list_sections(view, &request))?.sections;
    Ok(sections.into_iter().map(|section| (section.name, section.students)).collect())
}

fn join(class: &mut Class, user: &str, section: &str, only: Option<&str>) {
    let request = v1::UpdateEnrollmentRequest {
        course: "cs101".into(),
        user: user.into(),
        section: Some(section.into()),
        only_sections: only.map(|name| v1::SectionLimit { sections: vec![name.into()] }),
        ..v1::UpdateEnrollmentRequest::default()
    };
    class.world.run::<v1::UpdateEnrollmentResponse>("ines", Body::UpdateEnrollment(request)).unwrap();
}

#[test]
fn students_can_join_a_section_created_in_advance() {
    let mut class = Class::new();
    assert_eq!(create(&mut class, "ines", "B").unwrap().students, 0);
    create(&mut class, "ines", "A").unwrap();
    assert_eq!(create(&mut class, "ines", "B").unwrap_err(), "DUPLICATE_NAME");
    assert_eq!(create(&mut class, "tom", "C").unwrap_err(), "WRONG_ROLE");
    join(&mut class, "ada", "B", None);
    assert_eq!(listed(&class, "tom").unwrap(), [("A".to_owned(), 0), ("B".to_owned(), 1)]);
    assert_eq!(listed(&class, "ada").unwrap_err(), "WRONG_ROLE");
    join(&mut class, "tom", "A", Some("A"));
    assert_eq!(listed(&class, "tom").unwrap(), [("A".to_owned(), 0)], "tom sees only his own section");
}

#[test]
fn only_unused_section_can_be_deleted() {
    let mut class = Class::new();
    class.assignment("hw1", 10, |_| {});
    for name in ["A", "B"] {
        create(&mut class, "ines", name).unwrap();
    }
    join(&mut class, "ada", "B", None);
    assert_eq!(delete(&mut class, "B").unwrap_err(), "WRONG_STATE", "the section still has a member");
    join(&mut class, "ada", "A", None);
    let due = v1::OverriddenDate { at_ms: Some(class.world.now_ms + 2 * HOUR_MS) };
    let mut dates = v1::SetOverrideRequest {
        course: "cs101".into(),
        assignment: "hw1".into(),
        section: "B".into(),
        settings: Some(v1::OverrideSettings { due: Some(due), ..v1::OverrideSettings::default() }),
        ..v1::SetOverrideRequest::default()
    };
    class.world.run::<v1::SetOverrideResponse>("ines", Body::SetOverride(dates.clone())).unwrap();
    assert_eq!(delete(&mut class, "B").unwrap_err(), "WRONG_STATE", "hw1 has an override for the section");
    (dates.settings, dates.base_revision) = (None, 1);
    class.world.run::<v1::SetOverrideResponse>("ines", Body::SetOverride(dates)).unwrap();
    delete(&mut class, "B").unwrap();
    assert_eq!(listed(&class, "ines").unwrap(), [("A".to_owned(), 1)]);
    assert_eq!(delete(&mut class, "B").unwrap_err(), "NOT_FOUND");
}
