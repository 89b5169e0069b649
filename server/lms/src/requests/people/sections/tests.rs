use super::*;
use crate::fixture::{Class, HOUR_MS, RunResult, cs101, on};

fn create(class: &mut Class, who: &str, name: &str) -> RunResult<v1::Section> {
    Ok(class.send(who, v1::CreateSectionRequest { name: name.into(), ..cs101() })?.section.unwrap())
}

fn delete(class: &mut Class, section: &str) -> RunResult<v1::DeleteSectionResponse> {
    class.send("ines", v1::DeleteSectionRequest { section: section.into(), ..cs101() })
}

fn listed(class: &Class, who: &str) -> RunResult<Vec<(String, u32)>> {
    let sections = class.ask(who, &v1::ListSectionsRequest { ..cs101() })?.sections;
    Ok(sections.into_iter().map(|section| (section.name, section.students)).collect())
}

#[test]
fn students_can_join_a_section_created_in_advance() {
    let mut class = Class::new();
    assert_eq!(create(&mut class, "ines", "B").unwrap().students, 0);
    create(&mut class, "ines", "A").unwrap();
    assert_eq!(create(&mut class, "ines", "B").unwrap_err(), "DUPLICATE_NAME");
    assert_eq!(create(&mut class, "tom", "C").unwrap_err(), "WRONG_ROLE");
    class.move_to("ada", "B");
    assert_eq!(listed(&class, "tom").unwrap(), [("A".to_owned(), 0), ("B".to_owned(), 1)]);
    assert_eq!(listed(&class, "ada").unwrap_err(), "WRONG_ROLE");
    class.move_to("tom", "A");
    class.limit_to("tom", &["A"]);
    assert_eq!(listed(&class, "tom").unwrap(), [("A".to_owned(), 0)], "tom sees only his own section");
}

#[test]
fn only_unused_section_can_be_deleted() {
    let mut class = Class::with_hw1();
    for name in ["A", "B"] {
        create(&mut class, "ines", name).unwrap();
    }
    class.move_to("ada", "B");
    assert_eq!(delete(&mut class, "B").unwrap_err(), "WRONG_STATE", "the section still has a member");
    class.move_to("ada", "A");
    let due = v1::OverriddenDate { at_ms: Some(class.world.now_ms + 2 * HOUR_MS) };
    let mut dates = v1::SetOverrideRequest {
        section: "B".into(),
        settings: Some(v1::OverrideSettings { due: Some(due), ..v1::OverrideSettings::default() }),
        ..on("hw1")
    };
    class.send("ines", dates.clone()).unwrap();
    assert_eq!(delete(&mut class, "B").unwrap_err(), "WRONG_STATE", "hw1 has an override for the section");
    (dates.settings, dates.base_revision) = (None, 1);
    class.send("ines", dates).unwrap();
    delete(&mut class, "B").unwrap();
    assert_eq!(listed(&class, "ines").unwrap(), [("A".to_owned(), 1)]);
    assert_eq!(delete(&mut class, "B").unwrap_err(), "NOT_FOUND");
}
