//! Fuzz targets for how the tutor finds and quotes passages of course material.

use std::sync::LazyLock;

use lectern_search::{Asker, Audience, Change, Index, Material, Page, Part, Passage, Section, Subject};
use lectern_tutor::extract::Outline;
use lectern_tutor::quotation::TextFormat;

/// Parts of quoting take quadratic time.
const MAX_PASSAGE_BYTES: usize = 2_000;
const MAX_EXTRACT_WORDS: usize = 12;

const STUDENT: Asker<'static> = Asker { course: "cs101", now_ms: 1_000, allowed_materials: None };
const TEXT: &str = "A for loop is a statement that repeats. The last value is called a sentinel.\n\n>>> 7 // 2\n3\n\n\
                    | Exam | Friday |";

/// Holds `TEXT` once for each audience. `STUDENT` may see only `released`.
static INDEX: LazyLock<Index> = LazyLock::new(|| {
    let put = |id: &str, course: &str, from_ms: i64| {
        Change::Put(Material {
            course: course.into(),
            id: id.into(),
            title: "Notes".into(),
            audience: Audience::Students { from_ms },
            sections: vec![Section { title: "Loops".into(), pages: vec![Page { number: 1, text: TEXT.into() }] }],
        })
    };
    let changes = [
        put("released", "cs101", STUDENT.now_ms),
        put("unreleased", "cs101", STUDENT.now_ms + 1),
        put("other-course", "cs102", 0),
    ];

    let index = Index::in_memory().expect("an index can be created in memory");
    index.apply(&changes, "1").expect("writing to memory cannot fail");
    assert!(index.search(&STUDENT, "sentinel").is_ok_and(|found| !found.is_empty()));
    index
});

/// Searches for a student's question. Any text must be a valid question, and find only released material.
pub(crate) fn tutor_question(bytes: &[u8]) {
    let question = String::from_utf8_lossy(bytes);
    let candidates = INDEX.candidates(&STUDENT, &question).expect("any text is a valid question");

    assert!(candidates.passages().iter().all(|passage| passage.material == "released"), "{candidates:?}");
    assert!(candidates.rank_by_keywords().iter().all(|passage| passage.score.is_finite()), "{candidates:?}");
    assert!(!candidates.is_sure_by_keywords() || candidates.is_on_topic(), "{candidates:?}");
}

/// Quotes a passage for the question in the first line. Form feeds separate its pages.
///
/// An extract must contain the best sentence. Plus signs show whether text was lost or repeated.
pub(crate) fn tutor_quote(bytes: &[u8]) {
    let input = String::from_utf8_lossy(&bytes[..bytes.len().min(MAX_PASSAGE_BYTES)]);
    let Some((question, text)) = input.split_once('\n') else { return };

    let passage = passage(text);
    let subject = Subject::of(question);
    let score = |text: &str| subject.coverage(text);
    let plus_signs = |text: &str| text.matches('+').count();

    for format in [TextFormat::Markdown, TextFormat::Plain] {
        let outline = Outline::new(&passage, format);
        assert_eq!(plus_signs(&outline.markdown(&outline.all())), plus_signs(text), "{outline:?}");

        let best = outline.best(0, score);
        let around = outline.around_best(MAX_EXTRACT_WORDS, score);
        assert!(best.is_empty() || around.contains(&best.start), "{around:?} of {outline:?}");

        for range in [around, outline.with_example(best)] {
            assert_eq!(plus_signs(&outline.markdown(&range)), plus_signs(&outline.text(&range)), "{outline:?}");
        }
    }
}

fn passage(text: &str) -> Passage {
    Passage {
        material: "notes".into(),
        material_title: "Notes".into(),
        title: "Loops".into(),
        section: 0,
        ordinal: 0,
        hash: String::new(),
        parts: (1..).zip(text.split('\x0c')).map(|(page, text)| Part { page, text: text.into() }).collect(),
        score: 1.0,
    }
}
