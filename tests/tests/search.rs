//! End-to-end tests of search: page numbers in hits, permissions, and nodes whose index is missing, damaged or out of
//! date.

use std::fmt::Write as _;
use std::fs;
use std::path::Path;

use lectern_tests::cluster::{Cluster, TIMEOUT};
use lectern_tests::{Class, Person, wait};
use serde_json::Value;

/// Searches as `person` and returns the sorted titles of the hits.
fn search_titles(person: &Person, query: &str) -> Vec<String> {
    let hits = person.run(&["search", query]).json();
    let hits = hits["hits"].as_array().expect("hits").iter();
    let mut titles: Vec<String> = hits.map(|hit| hit["title"].as_str().expect("a title").to_owned()).collect();
    titles.sort();
    titles
}

/// Waits until a search returns exactly `titles`, giving the index time to catch up. Fails immediately if any other
/// title appears.
#[track_caller]
fn await_hits(person: &Person, query: &str, titles: &[&str]) {
    let what = format!("{titles:?} to be found by `{query}`");
    wait::until_true(&what, || {
        let found = search_titles(person, query);
        assert!(found.iter().all(|title| titles.contains(&title.as_str())), "{found:?}, but only {titles:?}");
        found == titles
    });
}

/// Writes a three-page text file that mentions quicksort's pivot on page 2, and returns its path.
fn write_notes(class: &Class) -> String {
    let mut notes = String::new();
    for line in 1..=130 {
        let text = if line == 70 { "Quicksort picks a pivot." } else { "Nothing happens here." };
        writeln!(notes, "{line}: {text}").expect("writing to a String cannot fail");
    }
    class.file("notes.txt", notes)
}

/// On every node, users only find content that they may see, and hits include the page number. A deleted or damaged
/// index is rebuilt.
#[test]
#[ignore = "slow"]
fn search_respects_permissions_on_every_node() {
    let mut class = Class::with_nodes(3);
    let other = class.another_student("grace");
    let later = class.file("later.txt", "The pivot is the median.");
    class.instructor.run(&["material", "add", "cs101", &write_notes(&class), "--title", "Notes"]).ok();
    class.instructor.run(&["material", "add", "cs101", &later, "--title", "Later", "--release", "+1d"]).ok();
    class.assignment("locked", &["--unlock", "+1d", "--due", "+2d", "--description", "Choose the pivot at random."]);
    let ask = ["thread", "ask", "cs101", "--title", "Mine", "--body", "Which pivot?", "--private"];
    class.student.run(&ask).ok();
    let ask = ["thread", "ask", "cs101", "--title", "Ours", "--body", "Is a pivot sorted?", "--anonymous"];
    class.student.run(&ask).ok();
    for node in 1..=3 {
        let via_node = |person: &Person| person.via(&class.cluster.endpoint(node));
        await_hits(&via_node(&class.instructor), "pivot", &["Later", "Mine", "Notes", "Ours", "locked"]);
        await_hits(&via_node(&class.student), "pivot", &["Mine", "Notes", "Ours"]);
        await_hits(&via_node(&other), "pivot", &["Notes", "Ours"]);
        // Before an assignment opens, students can find it by its title but not by its description.
        await_hits(&via_node(&other), "locked", &["locked"]);
        await_hits(&via_node(&other), "locked random", &[]);
        let metrics = class.cluster.metrics(node);
        let mut searches = metrics.lines().filter(|line| line.starts_with("lectern_searches_total"));
        assert!(searches.any(|line| !line.ends_with(" 0")), "this node did not serve the search");
    }
    await_hits(&other, "picks pivo", &["Notes"]);
    let hits = other.run(&["search", "picks", "pivo"]).json();
    assert_eq!((&hits["hits"][0]["slug"], &hits["hits"][0]["page"]), (&"notes".into(), &2.into()), "{hits}");
    let anonymous = other.run(&["search", "sorted"]).ok().stdout;
    assert!(anonymous.contains("Ours") && !anonymous.contains("ada") && !anonymous.contains("Ada"), "{anonymous}");

    // A node rebuilds an index that was deleted or damaged.
    class.cluster.terminate(1);
    fs::remove_dir_all(class.cluster.data_dir(1).join("search")).expect("the index directory exists");
    class.cluster.start_node(1);
    await_search_served_by(&class.cluster, 1, &other);
    class.cluster.terminate(2);
    corrupt_index(&class.cluster.data_dir(2).join("search"));
    class.cluster.start_node(2);
    await_search_served_by(&class.cluster, 2, &other);
    assert!(class.cluster.log(2).contains("the search index is rebuilt"), "{}", class.cluster.log(2));
    class.cluster.assert_none_stopped();
}

/// Waits until a restarted node answers a search itself. Until then, the client falls back to another node.
fn await_search_served_by(cluster: &Cluster, node: u32, person: &Person) {
    let via_node = person.via(&cluster.endpoint(node));
    wait::until_true("a search answered by the node itself", || {
        let is_found = via_node.run(&["search", "quicksort"]).stdout.contains("Notes");
        is_found && cluster.metrics(node).contains("lectern_searches_total")
    });
}

/// Flips a byte in the middle of each index data file, skipping the JSON and lock files.
fn corrupt_index(directory: &Path) {
    for file in fs::read_dir(directory).expect("the index directory exists") {
        let path = file.expect("the directory entry is readable").path();
        if path.extension().is_none_or(|kind| kind == "json" || kind == "lock") {
            continue;
        }
        let mut bytes = fs::read(&path).expect("the index file is readable");
        let middle = bytes.len() / 2;
        if let Some(byte) = bytes.get_mut(middle) {
            *byte ^= 0xff;
            fs::write(&path, bytes).expect("the index file is writable");
        }
    }
}

/// After installing a snapshot, a node finds the content added while it was down, and no longer finds removed content.
#[test]
#[ignore = "slow"]
fn index_catches_up_after_snapshot() {
    let mut class = Class::with_config(3, "[limits]\nlog_keep_entries = 20\n");
    let notes = write_notes(&class);
    class.instructor.run(&["material", "add", "cs101", &notes, "--title", "Notes"]).ok();
    let follower = class.cluster.await_follower();
    let via_node = class.student.via(&class.cluster.endpoint(follower));
    await_hits(&via_node, "pivot", &["Notes"]);
    class.cluster.terminate(follower);
    class.instructor.run(&["material", "remove", "cs101/notes"]).ok();
    for number in 0..60 {
        let title = format!("Question {number}");
        class.instructor.run(&["thread", "ask", "cs101", "--title", &title, "--body", "Where is the pivot?"]).ok();
    }
    class.cluster.start_node(follower);
    let all = wait::until("everything to be found", TIMEOUT, || {
        let hits = via_node.run(&["search", "pivot", "--limit", "60"]);
        let hits = if hits.code == 0 { hits.json() } else { return None };
        (hits["hits"].as_array()?.len() == 60).then_some(hits)
    });
    assert!(!all.to_string().contains("Notes"), "{all}");
    let installed = class.cluster.metric_sum(follower, "lectern_snapshots_installed_total");
    assert!(installed > 0, "it came by the log:\n{}", class.cluster.metrics(follower));
}

#[test]
#[ignore = "slow"]
fn hidden_or_deleted_content_disappears_from_results_at_once() {
    let class = Class::with_nodes(1);
    let as_instructor = |args: &[&str]| class.instructor.run(args).json();
    for name in ["delayed", "replaced", "removed"] {
        let file = class.file(&format!("{name}.txt"), "The pivot is the median.");
        as_instructor(&["material", "add", "cs101", &file, "--title", name]);
    }
    class.assignment("withdrawn", &["--description", "Choose a pivot."]);
    as_instructor(&["announcement", "post", "cs101", "--title", "taken back", "--body", "The pivot is on Monday."]);
    as_instructor(&["thread", "ask", "cs101", "--title", "taken down", "--body", "The pivot is 42."]);
    await_hits(&class.student, "pivot", &["delayed", "removed", "replaced", "taken back", "taken down", "withdrawn"]);
    as_instructor(&["thread", "hide", "cs101/1", "1"]);
    assert_eq!(search_titles(&class.student, "pivot"), ["delayed", "removed", "replaced", "taken back", "withdrawn"]);
    as_instructor(&["material", "update", "cs101/delayed", "--release", "+1d"]);
    assert_eq!(search_titles(&class.student, "pivot"), ["removed", "replaced", "taken back", "withdrawn"]);
    let other = class.file("other.txt", "Nothing of that kind.");
    as_instructor(&["material", "update", "cs101/replaced", "--file", &other]);
    assert_eq!(search_titles(&class.student, "pivot"), ["removed", "taken back", "withdrawn"]);
    as_instructor(&["material", "remove", "cs101/removed"]);
    assert_eq!(search_titles(&class.student, "pivot"), ["taken back", "withdrawn"]);
    as_instructor(&["assignment", "update", "cs101/withdrawn", "--published", "false"]);
    assert_eq!(search_titles(&class.student, "pivot"), ["taken back"]);
    let announced = as_instructor(&["announcement", "list", "cs101"]);
    let id = announced["announcements"][0]["id"].as_str().expect("an id");
    as_instructor(&["announcement", "remove", "cs101", id]);
    assert_eq!(search_titles(&class.student, "pivot"), [""; 0]);
    class.instructor.run(&["roster", "remove", "cs101", "ada"]).ok();
    assert_eq!(search_titles(&class.student, "replaced"), [""; 0], "a removed student gets no results");
}

#[test]
#[ignore = "slow"]
fn handles_unicode_and_special_characters() {
    let class = Class::with_nodes(1);
    let text = "Résumé of the 归并排序 lecture: \u{202e}pivot\u{202c} and f(x) = x^2; Сортировка слиянием.";
    let file = class.file("notes.txt", text);
    class.instructor.run(&["material", "add", "cs101", &file, "--title", "Notes"]).ok();
    await_hits(&class.student, "pivot", &["Notes"]);
    for query in ["resume", "排序", "сорт", "f(x) = x^2", "\"merge\" OR lecture", "\u{202e}pivot", "PIVOT\u{0301}"]
    {
        let expected = if query.contains("merge") { vec![] } else { vec!["Notes"] };
        assert_eq!(search_titles(&class.student, query), expected, "{query}");
    }
    for query in ["", "   ", ".*", "(", "\"", "\\", "title:notes^9 ~ [a TO z}", "\u{1b}[2J", "💥", "序排"] {
        assert_eq!(search_titles(&class.student, query), [""; 0], "{query:?}");
    }
    class.student.run(&["search", &"pivot ".repeat(200)]).refused(1, "TOO_LONG");
    class.student.run(&["search", "pivot", "--course", "cs999"]).refused(1, "NOT_FOUND");
    let hits: Value = class.student.run(&["search", "pivot", "--kind", "thread"]).json();
    assert_eq!(hits["hits"], Value::Array(Vec::new()));
}

/// A node that can't create its index still serves other requests.
#[test]
#[ignore = "slow"]
fn search_uses_another_node_when_node_has_no_index() {
    let mut class = Class::with_nodes(3);
    let file = class.file("notes.txt", "Quicksort picks a pivot.");
    class.instructor.run(&["material", "add", "cs101", &file, "--title", "Notes"]).ok();
    await_hits(&class.student, "pivot", &["Notes"]);
    class.cluster.terminate(2);
    let index = class.cluster.data_dir(2).join("search");
    fs::remove_dir_all(&index).expect("the index directory exists");
    fs::write(&index, "a file where a directory should be").expect("the index file is writable");
    class.cluster.restart_and_catch_up(2);
    let via_node = class.student.via(&class.cluster.endpoint(2));
    via_node.run(&["thread", "ask", "cs101", "--title", "Here", "--body", "Does it write?"]).ok();
    await_hits(&via_node, "pivot", &["Notes"]);
    let metrics = class.cluster.metrics(2);
    let mut searches = metrics.lines().filter(|line| line.starts_with("lectern_searches_total"));
    assert!(searches.all(|line| line.ends_with(" 0")), "this node must not serve the search");
    class.cluster.assert_none_stopped();
}
