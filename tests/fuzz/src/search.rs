//! The fuzz target for search queries.

use std::sync::LazyLock;

use lectern_search::Page;
use lectern_search::catalogue::{Catalogue, Change, Item, SearchScope, VisibleTo};

const NOW_MS: i64 = 1_000;
const TEXT: &str = "Merge sort needs no loops. Recursion raises a KeyError if x // 2 is ½ in C++. Résumé: 排序算法";

/// Holds `TEXT` once for each audience. The student ada may see only `own` and `released`.
static CATALOGUE: LazyLock<Catalogue> = LazyLock::new(|| {
    let put = |key: &str, course: &str, visible_to: VisibleTo| {
        Change::Put(Item {
            course: course.into(),
            key: key.into(),
            kind: "material",
            stamp: "1".into(),
            text_stamp: "1".into(),
            visible_to,
            text_from_ms: 0,
            title: "Notes".into(),
            text: Some(vec![Page { number: 1, text: TEXT.into() }]),
        })
    };
    let changes = vec![
        put("own", "cs101", VisibleTo::ByPerson("ada".into())),
        put("released", "cs101", VisibleTo::ByCourse { from_ms: NOW_MS }),
        put("unreleased", "cs101", VisibleTo::ByCourse { from_ms: NOW_MS + 1 }),
        put("private", "cs101", VisibleTo::ByPerson("bob".into())),
        put("staff", "cs101", VisibleTo::ByStaff),
        put("other-course", "cs102", VisibleTo::ByCourse { from_ms: 0 }),
    ];
    let catalogue = Catalogue::in_memory().expect("an index can be created in memory");
    catalogue.apply(changes).expect("writing to memory cannot fail");
    assert!(is_found(&catalogue, "loops"));
    catalogue
});

/// Searches as a student. Any text must be a valid query, and ending the last word must not add results.
pub(crate) fn query(bytes: &[u8]) {
    let query = String::from_utf8_lossy(bytes);
    let matches_prefix = is_found(&CATALOGUE, &query);
    let matches_word = is_found(&CATALOGUE, &format!("{query} "));
    assert!(matches_prefix || !matches_word, "{query:?}");
}

/// Returns true if ada's search has hits. Asserts that they are the items she may see, and that excerpts quote `TEXT`.
fn is_found(catalogue: &Catalogue, query: &str) -> bool {
    let courses = ["cs101".to_owned()];
    let scope = SearchScope { user: "ada", staff_of: &[], member_of: &courses, now_ms: NOW_MS, kinds: &[] };
    let mut keys = Vec::new();
    for hit in catalogue.find(&scope, query).expect("any text is a valid query") {
        let hit = hit.expect("reading from memory cannot fail");
        let excerpt: String = hit.excerpt.iter().map(|part| part.text.as_str()).collect();
        assert!(TEXT.contains(&excerpt), "{hit:?}");
        keys.push(hit.key);
    }
    keys.sort();
    keys.dedup();
    assert!(keys.is_empty() || keys == ["own", "released"], "{query:?} finds {keys:?}");
    !keys.is_empty()
}
