//! Tests that a long term doesn't make the home dearer, and that remembered results follow changes and time.

use lectern_proto::v1::{self, CourseState};

use crate::fixture::{Class, HOUR_MS, cs101, sample};
use crate::requests::messages::notifications::MAX_AGE_MS;

/// Returns ada's home, after comparing it with that of a node that remembers nothing.
fn home(class: &mut Class) -> v1::GetHomeResponse {
    let load = |class: &Class| class.view_of("ada").home().unwrap();
    let remembered = load(class);
    let probe = std::mem::take(&mut class.world.store.probe);
    assert_eq!(remembered, load(class));
    class.world.store.probe = probe;
    remembered
}

fn rows_of_home(class: &Class, who: &str) -> usize {
    class.world.store.probe.take();
    class.view_of(who).home().unwrap();
    class.world.store.probe.take().rows()
}

fn play_week(class: &mut Class, week: u64) {
    class.world.now_ms += 7 * 24 * HOUR_MS;
    let slug = format!("hw{week}");
    class.assignment(&slug, 10, |_| {});
    class.submit("ada", &slug, "my work", "").unwrap();
    class.send("ines", v1::CreateAnnouncementRequest { title: slug.clone(), ..cs101() }).unwrap();
    for number in 1..=30 {
        class.by("ines").create_thread("Why?", "I wonder.", v1::ThreadVisibility::Course).unwrap();
        class.by("ada").mark_thread_read(week * 30 + number).unwrap();
    }
}

#[test]
fn late_home_reads_as_few_rows_as_the_first() {
    let mut class = Class::new();
    play_week(&mut class, 0);
    home(&mut class);
    let first = rows_of_home(&class, "ada");
    for week in 1..12 {
        play_week(&mut class, week);
    }
    home(&mut class);
    assert_eq!(rows_of_home(&class, "ada"), first);

    // After a post, only the first reader of the class reads the threads, and nobody reads their marks again.
    for _ in 0..20 {
        class.by("ines").create_thread("Why?", "I wonder.", v1::ThreadVisibility::Course).unwrap();
        rows_of_home(&class, "bob");
        assert_eq!(rows_of_home(&class, "ada"), first);
    }

    class.set_course_state(CourseState::Completed);
    home(&mut class);
    assert!(rows_of_home(&class, "ada") <= first);
}

#[test]
fn unread_count_follows_posts_and_reads() {
    let mut class = Class::new();
    let mut unread = 0;
    for number in 1..=40 {
        class.by("ines").create_thread("Why?", "I wonder.", v1::ThreadVisibility::Course).unwrap();
        unread += 1;
        assert_eq!(home(&mut class).courses[0].unread_messages, unread);
        if [1, 2, 3, 30].contains(&number) {
            class.by("ada").mark_thread_read(number).unwrap();
            unread -= 1;
            assert_eq!(home(&mut class).courses[0].unread_messages, unread);
        }
    }
}

#[test]
fn home_follows_time_without_writes() {
    let mut class = Class::new();
    let start_ms = class.world.now_ms;
    class.assignment("hw1", 10, |settings| {
        settings.due_at_ms = Some(start_ms + 2 * HOUR_MS);
        settings.lock_at_ms = Some(start_ms + 4 * HOUR_MS);
    });
    let notes = sample::material("notes", "Notes", class.upload("ines", &[("notes.md", b"Notes")]));
    class.send("ines", v1::CreateMaterialRequest { release_at_ms: Some(start_ms + HOUR_MS), ..notes }).unwrap();
    let mut after = |elapsed_ms: i64| {
        class.world.now_ms = start_ms + elapsed_ms;
        let home = home(&mut class);
        (home.due.first().map(|due| due.missing), home.courses[0].unread_notifications)
    };
    assert_eq!(after(0), (Some(false), 0));
    assert_eq!(after(HOUR_MS), (Some(false), 1));
    assert_eq!(after(3 * HOUR_MS), (Some(true), 1));
    assert_eq!(after(5 * HOUR_MS), (None, 1));
    assert_eq!(after(HOUR_MS + MAX_AGE_MS), (None, 0));
    assert_eq!(after(0), (Some(false), 0), "an operator has corrected the time");
}
