use lectern_proto::v1::{EnrollmentType, ListAuditRequest, ListAuditResponse};

use super::*;
use crate::fixture::{ADMIN, DAY_MS, all_pages, sample};
use crate::store::encode;
use crate::store::overlay::Change;
use crate::testing::World;

#[test]
fn entries_are_listed_newest_first_for_authorized_users() {
    let mut world = World::new();
    world.person("root", ADMIN);
    let course_id = world.course("cs101");
    for (username, kind) in [("ines", EnrollmentType::Instructor), ("tom", EnrollmentType::Ta)] {
        world.member(&course_id, username, kind);
    }
    for username in ["a", "b", "c"] {
        world.send("root", sample::user(username, "N")).unwrap();
    }
    let ask = |by: &str, course: &str, page_token: &str| {
        let request = ListAuditRequest {
            course: course.into(),
            page_size: 2,
            page_token: page_token.into(),
            ..Default::default()
        };
        world.ask(by, &request)
    };
    let subjects =
        |page: &ListAuditResponse| -> Vec<String> { page.entries.iter().map(|it| it.subject.clone()).collect() };
    let first = ask("root", "", "").unwrap();
    assert_eq!(subjects(&first), ["c", "b"]);
    assert_eq!(first.entries[0].actor.as_ref().unwrap().username, "root");
    assert_eq!(first.entries[0].index, world.index);
    let second = ask("root", "", &first.next_page_token).unwrap();
    assert_eq!((subjects(&second), second.next_page_token), (vec!["a".to_owned()], String::new()));
    assert!(ask("ines", "cs101", "").unwrap().entries.is_empty());
    assert_eq!(ask("ines", "", "").unwrap_err(), "WRONG_ROLE");
    assert_eq!(ask("tom", "cs101", "").unwrap_err(), "WRONG_ROLE");
    assert_eq!(ask("ines", "cs101", &first.next_page_token).unwrap_err(), "INVALID_ARGUMENT", "another list's token");
}

#[test]
fn entries_are_filtered_by_actor_or_action_or_text_or_time() {
    let mut world = World::new();
    for admin in ["root", "rita"] {
        world.person(admin, ADMIN);
    }
    let begin = world.now_ms;
    for (who, username) in [("root", "ada"), ("rita", "bob"), ("root", "adam")] {
        world.send(who, sample::user(username, "N")).unwrap();
        world.now_ms += DAY_MS;
    }
    let found = |request: ListAuditRequest| -> Vec<String> {
        let listed = world.ask("root", &request).unwrap();
        assert_eq!(listed.next_page_token, "");
        listed.entries.into_iter().map(|entry| entry.subject).collect()
    };
    assert_eq!(found(ListAuditRequest { actor: "root".into(), ..Default::default() }), ["adam", "ada"]);
    assert_eq!(found(ListAuditRequest { contains: "ADA".into(), ..Default::default() }), ["adam", "ada"]);
    assert_eq!(found(ListAuditRequest { action: "account".into(), ..Default::default() }).len(), 3);
    assert!(found(ListAuditRequest { action: "grade".into(), ..Default::default() }).is_empty());
    let between = |since: i64, until: i64| {
        found(ListAuditRequest { since_ms: Some(begin + since), until_ms: Some(begin + until), ..Default::default() })
    };
    assert_eq!(between(0, DAY_MS - 1), ["ada"]);
    assert_eq!(between(1, DAY_MS), ["bob"]);
    assert_eq!(between(DAY_MS, 9 * DAY_MS), ["adam", "bob"]);
}

#[test]
fn time_filter_finds_out_of_order_entries() {
    let mut world = World::new();
    world.person("root", ADMIN);
    let begin = world.now_ms;
    // Entries are listed by descending id. An id is assigned when a request is made, but the timestamp is assigned when
    // the request is applied. So the id order can differ from the time order.
    for (at_ms, subject) in [(begin + 1, "slow"), (begin + 3, "second"), (begin - 1, "before"), (begin + 4, "first")] {
        let audit_id = world.id();
        let record = AuditRecord { audit_id: audit_id.clone(), at_ms, subject: subject.into(), ..Default::default() };
        let (table, key) = (Table::Audit, tables::Audit.key((CourseId::NONE, &audit_id)));
        world.store.commit(vec![Change { table, key, value: Some(encode(&record)) }]);
    }
    let found = all_pages(|page_token| {
        let request = ListAuditRequest { since_ms: Some(begin), page_size: 2, page_token, ..Default::default() };
        let page = world.ask("root", &request).unwrap();
        (page.entries.into_iter().map(|entry| entry.subject).collect::<Vec<_>>(), page.next_page_token)
    });
    assert_eq!(found, ["first", "second", "slow"]);
}
