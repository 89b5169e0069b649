use super::*;
use crate::fixture::{Class, HOUR_MS, cs101};
use lectern_proto::v1::{OverriddenDate, OverrideSettings};

/// Returns the hits that the user would get if every document in the course matched. Each hit is (kind, title, whether
/// the text matched).
fn found(class: &Class, who: &str) -> Vec<(SearchKind, String, bool)> {
    let hits = class.world.query(who, |view| check_candidates(view, candidates(class))).unwrap();
    hits.into_iter().map(|hit| (hit.kind(), hit.title, hit.page > 0)).collect()
}

/// Returns two candidates for each document in the course: a title match and a text match.
fn candidates(class: &Class) -> Vec<Candidate> {
    let (store, course_id) = (&class.world.store, &class.course_id);
    let metas = documents(store, CourseId::new(course_id))
        .unwrap()
        .into_iter()
        .map(|it| document_meta(store, CourseId::new(course_id), &it).unwrap().unwrap());
    let both = metas.flat_map(|meta| {
        [0, 1].map(|page| Candidate {
            course_id: course_id.clone(),
            name: meta.document.name(),
            stamp: meta.stamp.clone(),
            text_stamp: meta.text_stamp.clone(),
            page,
            excerpt: Vec::new(),
        })
    });
    both.collect()
}

/// Returns the pages of the candidates that ada gets as hits.
fn pages_found(class: &Class, candidates: &[Candidate]) -> Vec<u32> {
    let hits = class.world.query("ada", |view| check_candidates(view, candidates.to_vec())).unwrap();
    hits.iter().map(|hit| hit.page).collect()
}

#[test]
fn hits_are_filtered_by_current_visibility() {
    let mut class = Class::new();
    let later = class.world.now_ms + HOUR_MS;
    class.assignment("locked", 1, |it| (it.unlock_at_ms, it.due_at_ms) = (Some(later), Some(later)));
    class.assignment("hidden", 1, |it| it.published = false);
    class.by("bob").create_thread("Mine", "Why?", ThreadVisibility::Private).unwrap();
    let (locked, hidden) = ("Title of locked".to_owned(), "Title of hidden".to_owned());
    let (assignment, thread) = (SearchKind::Assignment, SearchKind::Thread);
    assert_eq!(found(&class, "ada"), [(assignment, locked.clone(), false)]);
    let own = [(thread, "Mine".to_owned(), false), (thread, "Mine".to_owned(), true)];
    assert_eq!(found(&class, "bob")[1..], own);
    let staff: Vec<String> = found(&class, "tom").into_iter().map(|(_, title, _)| title).collect();
    assert_eq!(staff, [&locked, &locked, &hidden, &hidden, "Mine", "Mine"]);
    assert_eq!(found(&class, "eve"), []);
    class.world.now_ms = later;
    assert_eq!(found(&class, "ada").len(), 2, "the assignment is now unlocked");
}

#[test]
fn drops_hits_in_text_edited_since_indexing() {
    let mut class = Class::new();
    class.assignment("hw1", 1, |it| it.description = "the model solution, by mistake".into());
    let before = candidates(&class);
    class.by("ines").update_assignment("hw1", |it| it.description.clear()).unwrap();
    assert_eq!(pages_found(&class, &before), [0], "only the unchanged title still matches");
}

/// Also checks that an extension can make an assignment's text searchable earlier for one student.
#[test]
fn user_can_search_only_own_courses() {
    let mut class = Class::new();
    let scope = |class: &Class, who: &str, course: &str| class.world.query(who, |view| scope(view, course));
    assert_eq!(scope(&class, "ada", "").unwrap().member_of, [class.course_id.clone()]);
    assert_eq!(scope(&class, "tom", "").unwrap().staff_of, [class.course_id.clone()]);
    assert_eq!(scope(&class, "root", "").unwrap().staff_of, [""; 0]);
    assert_eq!(scope(&class, "root", "cs101").unwrap().staff_of, [class.course_id.clone()]);
    assert_eq!(scope(&class, "eve", "cs101").unwrap_err(), "NOT_FOUND");
    let (now_ms, later) = (class.world.now_ms, class.world.now_ms + HOUR_MS);
    let id = class.assignment("hw1", 1, |it| (it.unlock_at_ms, it.due_at_ms) = (Some(later), Some(later)));
    let hw1 = DocumentId::Assignment(id);
    let opens =
        |class: &Class| document_meta(&class.world.store, class.course_id(), &hw1).unwrap().unwrap().text_from_ms;
    assert_eq!(opens(&class), later);
    let unlock = Some(OverriddenDate { at_ms: Some(now_ms) });
    class.set_override("hw1", "ada", OverrideSettings { unlock, ..OverrideSettings::default() });
    assert_eq!(opens(&class), now_ms);
    assert_eq!((found(&class, "ada").len(), found(&class, "bob").len()), (2, 1));
}

#[test]
fn events_determine_which_documents_are_reindexed() {
    let mut class = Class::new();
    for number in 0..120 {
        class.by("tom").create_thread(&format!("Question {number}"), "Why?", ThreadVisibility::Course).unwrap();
    }
    let event = class.world.events.iter().find(|event| event.kind == v1::EventKind::Thread).unwrap().clone();
    assert_eq!(touched(&class.world.store, &event).unwrap(), Touched::Documents(vec![DocumentId::Thread(120)]));
    let oldest = class.ask("tom", &v1::ListThreadsRequest { page_size: 500, ..cs101() });
    let thread_id = oldest.unwrap().threads.pop().unwrap().thread_id;
    let event = Event { id: thread_id, ..event };
    assert_eq!(touched(&class.world.store, &event).unwrap(), Touched::Documents(vec![DocumentId::Thread(1)]));
    let grade = Event { kind: v1::EventKind::Grade, ..event.clone() };
    assert_eq!(touched(&class.world.store, &grade).unwrap(), Touched::Nothing);
    let module = Event { kind: v1::EventKind::Module, ..event.clone() };
    assert_eq!(touched(&class.world.store, &module).unwrap(), Touched::Course);
    let course = Event { kind: v1::EventKind::Course, ..event };
    assert_eq!(touched(&class.world.store, &course).unwrap(), Touched::Nothing, "an enrolment needs no reindexing");
    class.set_course_state(CourseState::Deleted);
    assert_eq!(touched(&class.world.store, &course).unwrap(), Touched::Course);
}

#[test]
fn document_name_is_parsed_back_to_same_id() {
    let id = "01K4000000000000000000001A".to_owned();
    for document in [
        DocumentId::Material(id.clone()),
        DocumentId::Assignment(id.clone()),
        DocumentId::Announcement(id),
        DocumentId::Thread(7),
    ] {
        assert_eq!(DocumentId::from_name(&document.name()), Some(document));
    }
    for invalid in ["", "m", "mnonsense", "tx", "é", "x7"] {
        assert_eq!(DocumentId::from_name(invalid), None, "{invalid}");
    }
}

#[test]
fn hidden_messages_are_not_searchable() {
    let mut class = Class::new();
    class.by("bob").create_thread("Ours", "Why?", ThreadVisibility::Course).unwrap();
    let before = candidates(&class);
    assert_eq!(pages_found(&class, &before), [0, 1]);
    // The clock hasn't advanced, so the stamp must change without a new timestamp.
    class.send("tom", v1::HideMessageRequest { number: 1, message: 1, ..cs101() }).unwrap();
    assert_eq!(pages_found(&class, &before), [0], "the thread matches but the hidden message doesn't");
    let thread = DocumentId::Thread(1);
    assert_eq!(text(&class.world.store, class.course_id(), &thread).unwrap(), Some(Text::Pages(Vec::new())));
    class.send("tom", v1::MakeThreadPrivateRequest { number: 1, ..cs101() }).unwrap();
    assert_eq!((pages_found(&class, &before), found(&class, "ada")), (vec![], vec![]));
}

#[test]
fn drops_stale_hits_in_edited_announcement() {
    let mut class = Class::new();
    let created = class.by("tom").announce("Room", "Room 5").unwrap();
    let before = candidates(&class);
    // The clock hasn't advanced, so the stamp must change without a new timestamp.
    let update = v1::UpdateAnnouncementRequest {
        announcement_id: created.announcement.unwrap().announcement_id,
        body: Some("Room 7".into()),
        ..cs101()
    };
    class.send("tom", update).unwrap();
    assert_eq!(pages_found(&class, &before), [0], "the unchanged title still matches");
}

#[test]
fn hits_per_document_are_limited() {
    let hits = |kind: SearchKind| {
        let mut hits = Hits::default();
        hits.add((0..9).map(|page| v1::SearchHit { kind: kind.into(), page, ..v1::SearchHit::default() }).collect());
        hits.into_first(9).iter().map(|hit| hit.page).collect::<Vec<_>>()
    };
    assert_eq!(hits(SearchKind::Thread), [1]);
    assert_eq!(hits(SearchKind::Material), [1, 2, 3]);
}
