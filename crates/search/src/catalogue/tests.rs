//! Tests for catalogue matching, access control and on-disk storage.

use super::*;

const NOW: i64 = 1_000;

fn page(number: u32, text: &str) -> Page {
    Page { number, text: text.into() }
}

fn item(key: &str, title: &str, visible_to: VisibleTo, pages: Vec<Page>) -> Item {
    Item {
        course: "c1".into(),
        key: key.into(),
        kind: "material",
        stamp: "s1".into(),
        text_stamp: "t1".into(),
        visible_to,
        text_from_ms: 0,
        title: title.into(),
        text: Some(pages),
    }
}

fn by_course(from_ms: i64) -> VisibleTo {
    VisibleTo::ByCourse { from_ms }
}

fn put(key: &str, text: &str) -> Change {
    Change::Put(item(key, "Notes", by_course(0), vec![page(1, text)]))
}

/// Writes an index of one item into a new directory, and closes it.
fn stored_index() -> tempfile::TempDir {
    let directory = tempfile::tempdir().unwrap();
    Catalogue::open(directory.path()).unwrap().apply(vec![put("m1", "stable")]).unwrap();
    directory
}

fn index_file(directory: &Path, extension: &str) -> std::path::PathBuf {
    let mut files = std::fs::read_dir(directory).unwrap().map(|file| file.unwrap().path());
    files.find(|path| path.extension().is_some_and(|it| it == extension)).unwrap()
}

fn catalogue(items: Vec<Item>) -> Catalogue {
    let catalogue = Catalogue::in_memory().unwrap();
    catalogue.apply(items.into_iter().map(Change::Put).collect()).unwrap();
    catalogue
}

/// Searches as `user`, and returns the item key and page of each hit.
fn search(catalogue: &Catalogue, user: &str, staff: bool, query: &str) -> Vec<(String, u32)> {
    let course = ["c1".to_owned()];
    let (staff_of, member_of): (&[String], &[String]) = if staff { (&course, &[]) } else { (&[], &course) };
    let scope = SearchScope { user, staff_of, member_of, now_ms: NOW, kinds: &[] };
    let found = catalogue.find(&scope, query).unwrap().map(Result::unwrap);
    found.map(|found| (found.key, found.page)).collect()
}

fn keys(found: Vec<(String, u32)>) -> Vec<String> {
    found.into_iter().map(|(key, _)| key).collect()
}

#[test]
fn matches_words_prefixes_and_phrases() {
    let pages = vec![page(1, "A loop repeats."), page(7, "Recursion calls itself, and needs no loops.")];
    let catalogue = catalogue(vec![item("m1", "Lecture notes", by_course(0), pages)]);
    let on_page =
        |query: &str| search(&catalogue, "ada", false, query).into_iter().map(|(_, page)| page).collect::<Vec<_>>();
    for query in ["recursion", "recu", "recursi", "itself calling", "the recursion of", "notes recurs", "Récursion"] {
        assert_eq!(on_page(query), [7], "{query}");
    }
    assert_eq!(on_page("loop"), [1, 7]);
    assert_eq!(on_page("\"loops\""), [7], "a quoted word is not stemmed");
    assert_eq!(on_page("\"needs no loops\""), [7]);
    assert_eq!(on_page("\"loop"), [1, 7], "an unclosed quote is not an exact match");
    let mut title_hits = on_page("lectu");
    title_hits.sort_unstable();
    assert_eq!(title_hits, [0, 1, 7], "a title match hits the item and each page");
    for query in ["recu ", "recursion iteration", "", "…", "AND OR (", "\"no needs\"", "\"notes A loop\"", "rec.*"] {
        assert_eq!(on_page(query), [0_u32; 0], "{query}");
    }
}

#[test]
fn searches_non_english_text() {
    let pages = vec![
        page(1, "归并排序是稳定的。程序"),
        page(2, "Die Übergröße des Hauptspeichers"),
        page(3, "Сортировка слиянием устойчива"),
        page(4, "ترتيب الدمج مستقر"),
    ];
    let catalogue = catalogue(vec![item("m1", "Notes", by_course(0), pages)]);
    for (query, on_page) in [
        ("排序", 1),
        ("归并", 1),
        ("ubergröße", 2),
        ("haupt", 2),
        ("СОРТИРОВКА", 3),
        ("слия", 3),
        ("الدمج", 4),
        ("ترت", 4),
    ] {
        assert_eq!(search(&catalogue, "ada", false, query), [("m1".to_owned(), on_page)], "{query}");
    }
    assert_eq!(search(&catalogue, "ada", false, "序归"), [], "both characters are there, but not together");
}

#[test]
fn hidden_items_do_not_affect_ranking() {
    let words = |text: &str| vec![page(1, text)];
    let mut items = vec![
        item("a", "A", by_course(0), words("pivot pivot median")),
        item("b", "B", by_course(0), words("median median pivot")),
    ];
    let order = |items: Vec<Item>| keys(search(&catalogue(items), "ada", false, "pivot median "));
    let before = order(items.clone());
    for number in 0..50 {
        items.push(item(&format!("x{number}"), "X", VisibleTo::ByPerson("bob".into()), words("median")));
    }
    assert_eq!(order(items), before, "private items must not affect others' ranking");
}

#[test]
fn long_book_does_not_hide_other_hits() {
    let book = (1..=2_500).map(|number| page(number, "An integral of an integral.")).collect();
    let asked = page(1, "I do not know what to do with the integral in the second part of the homework.");
    let catalogue = catalogue(vec![
        item("book", "The integral", by_course(0), book),
        item("question", "Homework", by_course(0), vec![asked]),
    ]);
    let keys = keys(search(&catalogue, "ada", false, "integral"));
    assert!(keys.ends_with(&["book".into(), "question".into()]), "{keys:?}");
    assert!(keys.len() < 50, "too many passages returned: {}", keys.len());
}

#[test]
fn splits_text_without_spaces() {
    let data = "[1,2,3],".repeat(5_000) + "median";
    let pages = vec![page(1, &data), page(2, &"排序".repeat(5_000))];
    let catalogue = catalogue(vec![item("m1", "Data", by_course(0), pages)]);
    assert!(catalogue.passage_count() > 8, "{}", catalogue.passage_count());
    assert_eq!(search(&catalogue, "ada", false, "median"), [("m1".to_owned(), 1)]);
    let mut whole = String::new();
    for piece in split_by_size(&data) {
        assert!(piece.len() <= MAX_PIECE_BYTES);
        whole += piece;
    }
    assert_eq!(whole, data);
}

#[test]
fn users_find_only_visible_items() {
    let text = |words: &str| vec![page(1, words)];
    let catalogue = catalogue(vec![
        item("open", "Open", by_course(0), text("secret")),
        item("later", "Later", by_course(NOW + 1), text("secret")),
        item("private", "Private", VisibleTo::ByPerson("bob".into()), text("secret")),
        item("staff", "Staff", VisibleTo::ByStaff, text("secret")),
    ]);
    let sorted = |user, staff| {
        let mut keys = keys(search(&catalogue, user, staff, "secret"));
        keys.sort();
        keys
    };
    assert_eq!(sorted("ada", false), ["open"]);
    assert_eq!(sorted("bob", false), ["open", "private"]);
    assert_eq!(sorted("tom", true), ["later", "open", "private", "staff"]);
    let stranger = SearchScope { user: "bob", staff_of: &[], member_of: &["c2".into()], now_ms: NOW, kinds: &[] };
    assert_eq!(catalogue.find(&stranger, "secret").unwrap().count(), 0);
}

/// An update without text keeps the text that is already indexed.
#[test]
fn applies_updates_and_removals() {
    let catalogue = catalogue(vec![item("m1", "Sorting", by_course(0), vec![page(3, "Merge sort is stable.")])]);
    let renamed = Item { text: None, stamp: "s2".into(), ..item("m1", "Searching", by_course(NOW + 1), Vec::new()) };
    catalogue.apply(vec![Change::Put(renamed.clone())]).unwrap();
    assert_eq!(search(&catalogue, "ada", false, "merge"), [], "the release date is now in the future");
    assert_eq!(search(&catalogue, "tom", true, "merge"), [("m1".to_owned(), 3)]);
    assert_eq!(keys(search(&catalogue, "tom", true, "sorting")), ["m1"], "the body text still matches");
    assert_eq!(search(&catalogue, "tom", true, "searching merge"), [("m1".to_owned(), 3)]);
    let stamps = Stamps { stamp: "s2".into(), text: "t1".into() };
    assert_eq!(catalogue.stamps_of("m1").unwrap(), Some(stamps.clone()));
    assert_eq!(catalogue.stamps("c1").unwrap(), BTreeMap::from([("m1".to_owned(), stamps)]));
    assert_eq!(catalogue.courses().unwrap().len(), 1);
    catalogue.apply(vec![Change::Remove("m1".into())]).unwrap();
    assert_eq!((search(&catalogue, "tom", true, "merge"), catalogue.passage_count()), (Vec::new(), 0));
    catalogue.apply(vec![Change::Put(renamed), Change::RemoveCourse("c1".into())]).unwrap();
    assert_eq!(catalogue.passage_count(), 0);
}

#[test]
fn index_persists_until_version_changes() {
    let directory = stored_index();
    let open = || Catalogue::open(directory.path()).unwrap();
    let again = open();
    assert_eq!(again.passage_count(), 2);
    assert!(again.bytes() > 0);
    drop(again);
    std::fs::write(directory.path().join("lectern-version"), "0").unwrap();
    assert_eq!(open().passage_count(), 0);
}

#[test]
fn corrupt_file_is_detected_by_integrity_check() {
    let directory = tempfile::tempdir().unwrap();
    let catalogue = Catalogue::open(directory.path()).unwrap();
    catalogue.apply(vec![put("m1", "stable")]).unwrap();
    catalogue.check().unwrap();
    let stored = index_file(directory.path(), "store");
    let mut bytes = std::fs::read(&stored).unwrap();
    bytes[0] ^= 1;
    std::fs::write(&stored, bytes).unwrap();
    assert!(catalogue.check().unwrap_err().to_string().contains("not as it was written"));
}

#[test]
fn damaged_index_cannot_be_opened() {
    let directory = stored_index();
    let terms = index_file(directory.path(), "term");
    let mut bytes = std::fs::read(&terms).unwrap();
    // A tantivy file ends with a footer (which holds the checksum), the footer's length and a magic number. Corrupt the
    // section offsets just before the footer, because tantivy trusts those offsets without checking.
    let footer_len = u32::from_le_bytes(bytes[bytes.len() - 8..][..4].try_into().unwrap()) as usize;
    let end = bytes.len() - 8 - footer_len;
    bytes[end - 4..end].fill(0xff);
    std::fs::write(&terms, bytes).unwrap();
    let Err(error) = Catalogue::open(directory.path()) else { panic!("it was opened") };
    assert!(error.to_string().contains("not as it was written"), "{error}");
}

/// On a full disk, rewriting the version file would leave it empty and force a rebuild.
#[test]
fn reopening_does_not_rewrite_version_file() {
    let directory = tempfile::tempdir().unwrap();
    let path = directory.path().join("search");
    drop(Catalogue::open(&path).unwrap());
    let version = path.join("lectern-version");
    let long_ago = std::time::UNIX_EPOCH + std::time::Duration::from_secs(1_000_000_000);
    std::fs::File::options().write(true).open(&version).unwrap().set_modified(long_ago).unwrap();
    drop(Catalogue::open(&path).unwrap());
    assert_eq!(std::fs::metadata(&version).unwrap().modified().unwrap(), long_ago);
}

#[test]
#[ignore = "slow"]
fn replacing_text_frees_disk_space() {
    let directory = tempfile::tempdir().unwrap();
    let catalogue = Catalogue::open(directory.path()).unwrap();
    let text = |seed: u32| {
        let words = (0..4_000).map(|n: u32| format!("{:x}", (n ^ seed).wrapping_mul(2_654_435_761)));
        words.collect::<Vec<String>>().join(" ")
    };
    let replace = |seed| catalogue.apply(vec![put("m1", &text(seed))]).unwrap();
    replace(0);
    let initial_bytes = catalogue.bytes();
    (1..12).for_each(replace);
    let bytes = catalogue.bytes();
    assert!(bytes < 4 * initial_bytes, "the index grew to {bytes} bytes from {initial_bytes}");
}

#[test]
fn update_leaves_other_segments_untouched() {
    let directory = tempfile::tempdir().unwrap();
    let segments = || tantivy::Index::open_in_dir(directory.path()).unwrap().searchable_segment_ids().unwrap();
    let catalogue = Catalogue::open(directory.path()).unwrap();
    catalogue.apply((0..500).map(|number| put(&format!("m{number}"), "stable")).collect()).unwrap();
    let large = segments();
    catalogue.apply(vec![put("a", "stable"), put("b", "stable")]).unwrap();
    let small = segments().into_iter().find(|file| !large.contains(file)).unwrap();
    catalogue.apply(vec![put("a", "not stable")]).unwrap();
    catalogue.close().unwrap();
    let after = segments();
    assert!(large.iter().all(|file| after.contains(file)), "the unchanged segment is not rewritten");
    assert!(!after.contains(&small), "the half-deleted segment is rewritten");
}

proptest::proptest! {
    #![proptest_config(proptest::prelude::ProptestConfig::with_cases(64))]

    #[test]
    #[ignore = "slow"]
    fn accepts_any_query_text(query in ".{0,400}") {
        let catalogue = catalogue(vec![item("m1", "f(x) = \"x^2\" + 1?", by_course(0), vec![page(1, "排序 re\u{301}sume\u{301}")])]);
        for (key, _) in search(&catalogue, "ada", false, &query) {
            proptest::prop_assert_eq!(key, "m1");
        }
    }
}
