use super::*;
use crate::fixture::{Class, RunResult, cs101, on, sample};
use lectern_proto::v1::CourseState;

fn question(visibility: ThreadVisibility, anonymous: bool) -> v1::CreateThreadRequest {
    v1::CreateThreadRequest { anonymous, ..sample::question("Why two phases?", "I do not see it.", visibility) }
}

fn ask(class: &mut Class, who: &str, request: v1::CreateThreadRequest) -> RunResult<v1::Thread> {
    Ok(class.send(who, request)?.thread.unwrap())
}

fn set_state(class: &mut Class, who: &str, number: u64, state: ThreadState) -> RunResult<ThreadState> {
    Ok(class.send(who, v1::SetThreadStateRequest { number, state: state.into(), ..cs101() })?.thread.unwrap().state())
}

fn mark_as_read(class: &mut Class, who: &str, thread_number: u64, through_message: u32) -> RunResult<()> {
    class.send(who, v1::MarkReadRequest { thread_number, through_message, ..cs101() }).map(drop)
}

fn list(class: &Class, who: &str, open_only: bool) -> Vec<u64> {
    let (mut token, mut numbers) = (String::new(), Vec::new());
    loop {
        let request = v1::ListThreadsRequest { open_only, page_size: 2, page_token: token, ..cs101() };
        let page = class.ask(who, &request).unwrap();
        assert!(page.threads.len() == 2 || page.next_page_token.is_empty(), "every page but the last is full");
        numbers.extend(page.threads.iter().map(|thread| thread.number));
        token = page.next_page_token;
        if token.is_empty() {
            return numbers;
        }
    }
}

#[test]
fn only_asker_and_staff_see_private_thread() {
    let mut class = Class::new();
    let thread = ask(&mut class, "ada", question(ThreadVisibility::Unspecified, false)).unwrap();
    assert_eq!((thread.number, thread.visibility(), thread.state()), (1, ThreadVisibility::Private, ThreadState::Open));
    assert_eq!(class.world.events[0].audience, Audience::UserAndStaff(class.ada.clone()));
    assert_eq!(class.view_of("bob").thread(1).unwrap_err(), "NOT_FOUND");
    assert_eq!(class.by("bob").reply(1, "Me neither").unwrap_err(), "NOT_FOUND");
    assert_eq!(set_state(&mut class, "bob", 1, ThreadState::Resolved).unwrap_err(), "NOT_FOUND");
    assert_eq!(mark_as_read(&mut class, "bob", 1, 0).unwrap_err(), "NOT_FOUND");
    assert_eq!(list(&class, "bob", false), [0_u64; 0]);
    for who in ["ada", "tom", "ines", "root"] {
        assert_eq!(list(&class, who, false), [1], "{who}");
        assert_eq!(class.view_of(who).thread(1).unwrap().messages.len(), 1, "{who}");
    }
    assert_eq!(class.view_of("eve").thread(1).unwrap_err(), "NOT_FOUND");
}

/// A staff reply marks the thread as answered, and a reply from the asker reopens it.
#[test]
fn state_of_thread_is_updated_by_replies() {
    let mut class = Class::new();
    ask(&mut class, "ada", question(ThreadVisibility::Course, false)).unwrap();
    let state = |response: v1::ReplyThreadResponse| response.thread.unwrap().state();
    assert_eq!(class.by("bob").reply(1, "Same here.").map(state), Ok(ThreadState::Open));
    let answer = class.by("tom").reply(1, "Because of the log.").unwrap();
    assert!(answer.message.as_ref().unwrap().from_staff && !answer.message.as_ref().unwrap().unread);
    assert_eq!(state(answer), ThreadState::Answered);
    assert_eq!(class.by("bob").reply(1, "Ah!").map(state), Ok(ThreadState::Answered));
    assert_eq!(class.by("ada").reply(1, "But why?").map(state), Ok(ThreadState::Open));
    assert_eq!(set_state(&mut class, "ada", 1, ThreadState::Resolved), Ok(ThreadState::Resolved));
    assert_eq!(list(&class, "tom", true), [0_u64; 0]);
    assert_eq!(set_state(&mut class, "ines", 1, ThreadState::Open), Ok(ThreadState::Open));
    assert_eq!(set_state(&mut class, "ines", 1, ThreadState::Answered).unwrap_err(), "INVALID_ARGUMENT");
    assert_eq!(set_state(&mut class, "bob", 1, ThreadState::Resolved).unwrap_err(), "WRONG_ROLE");
}

#[test]
fn anonymous_asker_is_hidden_from_other_students() {
    let mut class = Class::new();
    let mine = ask(&mut class, "ada", question(ThreadVisibility::Course, true)).unwrap();
    assert_eq!(mine.author.unwrap().username, "ada", "an anonymous author sees her own name");
    assert_eq!(class.world.events[0].audience, Audience::Course);
    class.by("bob").reply(1, "Good question.").unwrap();
    class.by("ada").reply(1, "Thanks.").unwrap();
    let shown = |who: &str| {
        let got = class.view_of(who).thread(1).unwrap();
        let name = |author: Option<PersonRef>| author.map_or(String::new(), |person| person.username);
        let mut names = vec![name(got.thread.unwrap().author)];
        names.extend(got.messages.into_iter().map(|message| name(message.author)));
        names
    };
    assert_eq!(shown("bob"), ["", "", "bob", ""]);
    assert_eq!(shown("ada"), ["ada", "ada", "bob", "ada"]);
    assert_eq!(shown("tom"), ["ada", "ada", "bob", "ada"]);
    let listed = class.ask("bob", &v1::ListThreadsRequest { ..cs101() }).unwrap();
    assert_eq!(listed.threads[0].author, None);
    let answered = class.by("bob").reply(1, "Welcome.").unwrap();
    assert_eq!(answered.thread.unwrap().author, None);
    let everything = format!("{listed:?} {:?}", class.view_of("bob").thread(1).unwrap());
    assert!(!everything.contains(&class.ada) && !everything.contains("ada\""), "{everything}");
    assert_eq!(ask(&mut class, "tom", question(ThreadVisibility::Course, true)).unwrap_err(), "INVALID_ARGUMENT");
}

#[test]
fn unread_count_depends_on_last_message_read() {
    let mut class = Class::new();
    ask(&mut class, "ada", question(ThreadVisibility::Course, false)).unwrap();
    class.by("tom").reply(1, "One.").unwrap();
    class.by("tom").reply(1, "Two.").unwrap();
    let unread = |class: &Class, who: &str| {
        let got = class.view_of(who).thread(1).unwrap();
        let flags: Vec<bool> = got.messages.iter().map(|message| message.unread).collect();
        (got.thread.unwrap().unread_count, flags)
    };
    assert_eq!(unread(&class, "ada"), (2, vec![false, true, true]));
    assert_eq!(unread(&class, "bob"), (3, vec![true, true, true]));
    assert_eq!(unread(&class, "tom").0, 0);
    mark_as_read(&mut class, "ada", 1, 2).unwrap();
    assert_eq!(class.world.events[0].audience, Audience::User(class.ada.clone()));
    assert_eq!(unread(&class, "ada"), (1, vec![false, false, true]));
    mark_as_read(&mut class, "ada", 1, 1).unwrap();
    assert!(class.world.events.is_empty(), "the read marker never moves back");
    assert_eq!(unread(&class, "ada").0, 1);
    mark_as_read(&mut class, "ada", 1, 0).unwrap();
    mark_as_read(&mut class, "bob", 1, 99).unwrap();
    assert_eq!((unread(&class, "ada").0, unread(&class, "bob").0), (0, 0));
    class.by("tom").reply(1, "Three.").unwrap();
    assert_eq!(unread(&class, "bob").0, 1);
}

/// Threads that the caller can't see are skipped without making a page shorter.
#[test]
fn lists_visible_threads_newest_first() {
    let mut class = Class::new();
    for number in 1..=9 {
        let visibility = if number % 2 == 0 { ThreadVisibility::Course } else { ThreadVisibility::Private };
        ask(&mut class, "ada", question(visibility, false)).unwrap();
    }
    assert_eq!(list(&class, "bob", false), [8, 6, 4, 2]);
    assert_eq!(list(&class, "ada", false), [9, 8, 7, 6, 5, 4, 3, 2, 1]);
    class.by("tom").reply(6, "So.").unwrap();
    assert_eq!(list(&class, "bob", true), [8, 4, 2]);
}

#[test]
fn asker_can_only_reference_visible_assignment() {
    let mut class = Class::with_hw1();
    class.assignment("secret", 10, |settings| settings.published = false);
    let on =
        |slug: &str| v1::CreateThreadRequest { assignment: slug.into(), ..question(ThreadVisibility::Course, false) };
    assert_eq!(ask(&mut class, "ada", on("hw1")).unwrap().assignment_slug, "hw1");
    assert_eq!(ask(&mut class, "ada", on("secret")).unwrap_err(), "NOT_FOUND");
    assert_eq!(ask(&mut class, "ada", on("hw9")).unwrap_err(), "NOT_FOUND");
    assert_eq!(ask(&mut class, "tom", on("secret")).unwrap().assignment_slug, "secret");
    assert_eq!(
        class.view_of("ada").thread(2).unwrap().thread.unwrap().assignment_slug,
        "",
        "a thread doesn't reveal an unpublished assignment"
    );
}

/// Covers empty and overlong text, unknown and full threads, and completed courses.
#[test]
fn rejects_invalid_posts() {
    let mut class = Class::new();
    ask(&mut class, "ada", question(ThreadVisibility::Course, false)).unwrap();
    let untitled = v1::CreateThreadRequest { title: " ".into(), ..question(ThreadVisibility::Course, false) };
    assert_eq!(ask(&mut class, "ada", untitled).unwrap_err(), "INVALID_ARGUMENT");
    let wordy = v1::CreateThreadRequest { title: "x".repeat(201), ..question(ThreadVisibility::Course, false) };
    assert_eq!(ask(&mut class, "ada", wordy).unwrap_err(), "TOO_LONG");
    assert_eq!(class.by("ada").reply(1, "\n").unwrap_err(), "INVALID_ARGUMENT");
    assert_eq!(class.by("ada").reply(1, &"x".repeat(limits::BODY_BYTES + 1)).unwrap_err(), "TOO_LONG");
    assert_eq!(class.by("ada").reply(2, "Hello?").unwrap_err(), "NOT_FOUND");
    assert_eq!(ask(&mut class, "eve", question(ThreadVisibility::Course, false)).unwrap_err(), "NOT_FOUND");
    let mut full: ThreadRecord = class.world.store.get(tables::Threads, (class.course_id(), 1)).unwrap().unwrap();
    full.message_count = MAX_MESSAGES;
    let key = (class.course_id(), 1_u64);
    class.put(Table::Threads, tables::Threads.key(key), &full);
    assert_eq!(class.by("ada").reply(1, "One more").unwrap_err(), "TOO_MANY");
    class.set_course_state(CourseState::Completed);
    assert_eq!(class.by("ada").reply(1, "Hello?").unwrap_err(), "WRONG_STATE");
    assert_eq!(set_state(&mut class, "ada", 1, ThreadState::Resolved).unwrap_err(), "WRONG_STATE");
    assert_eq!(ask(&mut class, "ada", question(ThreadVisibility::Course, false)).unwrap_err(), "WRONG_STATE");
    mark_as_read(&mut class, "ada", 1, 0).unwrap();
}

#[test]
fn long_messages_are_split_into_smaller_pages() {
    let mut class = Class::new();
    ask(&mut class, "ada", question(ThreadVisibility::Course, false)).unwrap();
    for _ in 0..40 {
        class.by("tom").reply(1, &"x".repeat(limits::BODY_BYTES)).unwrap();
    }
    let (mut token, mut pages) = (String::new(), Vec::new());
    loop {
        let request = v1::GetThreadRequest { number: 1, page_size: 500, page_token: token, ..cs101() };
        let page = class.ask("ada", &request).unwrap();
        pages.push(page.messages.len());
        token = page.next_page_token;
        if token.is_empty() {
            break;
        }
    }
    assert_eq!(pages, [17, 16, 8]);
}

#[test]
fn filters_threads_by_assignment() {
    let mut class = Class::with_hw1();
    class.assignment("secret", 10, |settings| settings.published = false);
    let about_hw1 = v1::CreateThreadRequest { assignment: "hw1".into(), ..question(ThreadVisibility::Course, false) };
    let on_hw1 = ask(&mut class, "ada", about_hw1).unwrap();
    ask(&mut class, "ada", question(ThreadVisibility::Course, false)).unwrap();
    let listed = |assignment: &str| {
        let page = class.ask("bob", &v1::ListThreadsRequest { ..on(assignment) })?;
        Ok(page.threads.into_iter().map(|thread| thread.number).collect::<Vec<_>>())
    };
    assert_eq!(listed("hw1"), Ok(vec![on_hw1.number]));
    assert_eq!(listed("").map(|all| all.len()), Ok(2));
    assert_eq!(listed("secret"), Err::<Vec<u64>, String>("NOT_FOUND".into()));
}

#[test]
fn hourly_post_limit_applies_only_to_students() {
    let mut class = Class::new();
    let thread = || question(ThreadVisibility::Course, false);
    for _ in 0..limits::THREADS_PER_HOUR {
        class.world.now_ms += 1;
        ask(&mut class, "ada", thread()).unwrap();
    }
    assert_eq!(ask(&mut class, "ada", thread()).unwrap_err(), "TOO_MANY");
    for _ in limits::THREADS_PER_HOUR..limits::MESSAGES_PER_HOUR {
        class.by("ada").reply(1, "And another thing.").unwrap();
    }
    assert_eq!(class.by("ada").reply(1, "And another thing.").unwrap_err(), "TOO_MANY");
    ask(&mut class, "bob", thread()).expect("the thread limit is per user");
    for _ in 0..=limits::MESSAGES_PER_HOUR {
        class.by("tom").reply(1, "Patience.").unwrap();
    }
    class.world.now_ms += crate::fixture::HOUR_MS;
    class.by("ada").reply(1, "An hour later.").unwrap();
    ask(&mut class, "ada", thread()).unwrap();
}

#[test]
fn endorsing_student_reply_marks_thread_answered() {
    let mut class = Class::new();
    ask(&mut class, "ada", question(ThreadVisibility::Course, true)).unwrap();
    class.by("bob").reply(1, "One to promise, one to do it.").unwrap();
    class.by("ada").reply(1, "Why promise?").unwrap();
    let mut endorse = |who: &str, message: u32, withdraw: bool| -> RunResult<Option<String>> {
        let endorsed = class.send(who, v1::EndorseAnswerRequest { number: 1, message, withdraw, ..cs101() })?;
        Ok(endorsed.message.unwrap().endorsed_by.map(|person| person.username))
    };
    assert_eq!(endorse("bob", 2, false).unwrap_err(), "WRONG_ROLE");
    for no_answer in [1, 3, 4] {
        assert_eq!(endorse("tom", no_answer, false).unwrap_err(), "NOT_FOUND", "{no_answer}");
    }
    assert_eq!(endorse("tom", 2, false), Ok(Some("tom".into())));
    let seen = class.view_of("ada").thread(1).unwrap();
    assert_eq!(seen.thread.unwrap().state(), ThreadState::Answered);
    assert_eq!(seen.messages[1].endorsed_by.as_ref().unwrap().username, "tom");
}

fn hide(class: &mut Class, who: &str, message: u32, withdraw: bool) -> RunResult<()> {
    let request =
        v1::HideMessageRequest { number: 1, message, withdraw, reason: "gives the solution away".into(), ..cs101() };
    class.send(who, request).map(drop)
}

/// A hidden message also doesn't count as unread for anyone.
#[test]
fn only_author_and_staff_see_hidden_message() {
    let mut class = Class::new();
    ask(&mut class, "ada", question(ThreadVisibility::Course, false)).unwrap();
    class.by("bob").reply(1, "The answer is 42.").unwrap();
    class.by("tom").reply(1, "Think of the log.").unwrap();
    let visible_and_unread = |class: &Class, who: &str| {
        let got = class.view_of(who).thread(1).unwrap();
        let home = class.view_of(who).home().unwrap();
        let numbers: Vec<u32> = got.messages.iter().map(|message| message.number).collect();
        (numbers, got.thread.unwrap().unread_count, home.courses[0].unread_messages)
    };
    assert_eq!(visible_and_unread(&class, "ada"), (vec![1, 2, 3], 2, 2));
    for (who, message, reason) in [("ada", 2, "WRONG_ROLE"), ("eve", 2, "NOT_FOUND"), ("tom", 9, "NOT_FOUND")] {
        assert_eq!(hide(&mut class, who, message, false).unwrap_err(), reason, "{who}");
    }
    hide(&mut class, "tom", 2, false).unwrap();
    assert_eq!(class.world.events[0].audience, Audience::Course, "the whole course is notified to reload");
    assert_eq!(visible_and_unread(&class, "ada"), (vec![1, 3], 1, 1));
    assert_eq!(visible_and_unread(&class, "bob"), (vec![1, 2, 3], 1, 1));
    assert_eq!(visible_and_unread(&class, "ines"), (vec![1, 2, 3], 2, 2));
    assert_eq!(class.view_of("bob").thread(1).unwrap().messages[1].hidden_by.as_ref().unwrap().username, "tom");
    let trail = v1::ListAuditRequest { action: "thread.hide".into(), ..cs101() };
    let trail = class.ask("ines", &trail).unwrap().entries;
    assert_eq!((&*trail[0].subject, &*trail[0].reason), ("cs101/1 message 2", "gives the solution away"));
    hide(&mut class, "ines", 2, true).unwrap();
    assert_eq!(visible_and_unread(&class, "ada"), (vec![1, 2, 3], 2, 2));
}

#[test]
fn making_thread_private_hides_it_from_classmates() {
    let mut class = Class::new();
    ask(&mut class, "ada", question(ThreadVisibility::Course, false)).unwrap();
    class.by("bob").reply(1, "The answer is 42.").unwrap();
    let make_private = |class: &mut Class, who: &str| -> RunResult<ThreadVisibility> {
        Ok(class.send(who, v1::MakeThreadPrivateRequest { number: 1, ..cs101() })?.thread.unwrap().visibility())
    };
    assert_eq!(make_private(&mut class, "ada").unwrap_err(), "WRONG_ROLE");
    assert_eq!(make_private(&mut class, "tom"), Ok(ThreadVisibility::Private));
    assert_eq!(class.world.events[0].audience, Audience::Course, "users who lost access are notified too");
    assert_eq!(class.view_of("bob").thread(1).unwrap_err(), "NOT_FOUND");
    assert_eq!((list(&class, "bob", false), list(&class, "ada", false)), (vec![], vec![1]));
    class.by("ada").reply(1, "Thanks.").unwrap();
    assert_eq!(class.world.events[0].audience, Audience::UserAndStaff(class.ada.clone()));
    assert_eq!(make_private(&mut class, "ines"), Ok(ThreadVisibility::Private));
    assert!(class.world.events.is_empty(), "an unchanged visibility emits no event");
}
