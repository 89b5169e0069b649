use std::io::{Cursor, Write as _};

use proptest::prelude::*;
use proptest::test_runner::RngSeed;
use serde_json::{Value, json};
use zip::ZipWriter;
use zip::write::SimpleFileOptions;

use super::*;

const TOP: &str = "topComparisons.json";
const MAPPINGS: &str = "submissionMappings.json";
const COMPARISON: &str = "comparisons/submissions_ada-submissions_bob.json";

fn position(line: usize) -> Value {
    json!({"line": line, "column": 0, "tokenListIndex": 0})
}

/// Returns the files of a small JPlag result, in the documented format.
fn files() -> Vec<(&'static str, String)> {
    let similarities = json!({"AVG": 0.75, "MAX": 0.9, "LONGEST_MATCH": 12.0, "MAXIMUM_LENGTH": 20.0});
    let ids = json!({"submissions_ada": "submissions/ada", "submissions_bob": "submissions/bob"});
    let file = "submissions_ada-submissions_bob.json";
    let by_ids = json!({"submissions_ada": {"submissions_bob": file}, "submissions_bob": {"submissions_ada": file}});
    let matched = json!({
        "firstFileName": "submissions_ada\\src\\main.py", "secondFileName": "submissions_bob/main.py",
        "startInFirst": position(2), "endInFirst": position(3), "startInSecond": position(1), "endInSecond": position(2),
        "lengthOfFirst": 12, "lengthOfSecond": 12,
    });
    let comparison = json!({
        "firstSubmissionId": "submissions_ada", "secondSubmissionId": "submissions_bob", "similarities": similarities,
        "matches": [matched], "firstSimilarity": 0.9, "secondSimilarity": 0.6,
    });
    // The comparison file lists these two submissions in the opposite order.
    let top = json!([{"firstSubmission": "submissions_bob", "secondSubmission": "submissions_ada", "similarities": similarities}]);
    vec![
        (TOP, top.to_string()),
        (MAPPINGS, json!({"submissionIds": ids, "submissionIdsToComparisonFileName": by_ids}).to_string()),
        (COMPARISON, comparison.to_string()),
        ("files/submissions_ada/src/main.py", "# ada\ndef f(x):\n\treturn x\n".into()),
        ("files/submissions_bob/main.py", "def g(y):\n\treturn y\n".into()),
    ]
}

fn zipped(files: &[(&str, String)]) -> Vec<u8> {
    let mut zip = ZipWriter::new(Cursor::new(Vec::new()));
    for (name, content) in files {
        zip.start_file(*name, SimpleFileOptions::default()).unwrap();
        zip.write_all(content.as_bytes()).unwrap();
    }
    zip.finish().unwrap().into_inner()
}

fn zipped_with_change(name: &str, content: Option<&str>) -> Vec<u8> {
    let mut files = files();
    files.retain(|(other, _)| *other != name);
    files.extend(content.map(|content| (TOP, content.to_owned())).filter(|_| name == TOP));
    if name != TOP {
        files.extend(content.map(|content| (COMPARISON, content.to_owned())));
    }
    zipped(&files)
}

/// Reads all pairs and passages from a result archive.
fn read_all(bytes: &[u8]) -> Result<(Vec<Pair>, Vec<Passage>)> {
    let mut report = Report::read(Cursor::new(bytes))?;
    let pairs: Vec<Pair> = report.pairs().collect();
    let mut passages = Vec::new();
    for pair in 0..pairs.len() {
        passages.extend(report.passages(pair)?);
    }
    Ok((pairs, passages))
}

#[test]
fn sides_of_a_passage_are_in_same_order_as_names_in_the_pair() {
    let (pairs, passages) = read_all(&zipped(&files())).unwrap();
    let names = ["submissions/bob", "submissions/ada"].map(str::to_owned);
    assert_eq!(pairs, [Pair { names, average: 0.75, highest: 0.9 }]);
    let range = |file: &str, first_line, lines: [&str; 2]| LineRange {
        file: file.into(),
        first_line,
        lines: lines.map(str::to_owned).into(),
    };
    let ranges =
        [range("main.py", 1, ["def g(y):", "    return y"]), range("src/main.py", 2, ["def f(x):", "    return x"])];
    assert_eq!(passages, [Passage { ranges }]);
}

#[test]
fn error_for_invalid_report_explains_the_cause() {
    let reversed_range = files()[2].1.replace("\"line\":3", "\"line\":1");
    for (bytes, expected) in [
        (b"no zip file".to_vec(), "cannot be used"),
        (zipped(&[("overview.json", "{}".into())]), "run JPlag 6.2 or newer"),
        (zipped_with_change(TOP, None), "topComparisons.json"),
        (zipped_with_change(TOP, Some("[{}]")), "missing field `firstSubmission`"),
        (zipped_with_change(COMPARISON, None), COMPARISON),
        (zipped_with_change(COMPARISON, Some("{")), COMPARISON),
        (zipped_with_change(COMPARISON, Some(&reversed_range)), "has no lines 2 to 1"),
        (zipped_with_change("files/submissions_bob/main.py", None), "files/submissions_bob/main.py"),
    ] {
        let error = read_all(&bytes).unwrap_err().to_string();
        assert!(error.contains(expected), "{expected}: {error}");
    }
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 200, rng_seed: RngSeed::Fixed(7), ..ProptestConfig::default() })]

    #[test]
    fn corrupt_report_does_not_panic(changes in prop::collection::vec((any::<prop::sample::Index>(), any::<u8>()), 1..6)) {
        let mut bytes = zipped(&files());
        for (at, byte) in changes {
            let at = at.index(bytes.len());
            bytes[at] = byte;
        }
        drop(read_all(&bytes));
    }

    #[test]
    fn accepted_line_ranges_are_never_empty(start in 0..6_usize, end in 0..6_usize) {
        let comparison = files()[2].1.replace("\"line\":2", &format!("\"line\":{start}")).replace("\"line\":3", &format!("\"line\":{end}"));
        if let Ok((_, passages)) = read_all(&zipped_with_change(COMPARISON, Some(&comparison))) {
            prop_assert!(passages.iter().flat_map(|passage| &passage.ranges).all(|place| !place.lines.is_empty()));
        }
    }
}

#[test]
fn reads_result_of_jplag_6_0() {
    let overview = json!({
        "submission_id_to_display_name": {"ada": "ada", "bob": "bob"},
        "submission_ids_to_comparison_file_name": {"bob": {"ada": "bob-ada.json"}},
        "top_comparisons": [{"first_submission": "bob", "second_submission": "ada", "similarities": {"AVG": 0.5}}],
    });
    let comparison = json!({"id1": "bob", "matches": [{
        "firstFile": "bob/b.py", "secondFile": "ada/a.py",
        "startInFirst": position(1), "endInFirst": position(1), "startInSecond": position(2), "endInSecond": position(2),
    }]});
    let bytes = zipped(&[
        (OVERVIEW, overview.to_string()),
        ("bob-ada.json", comparison.to_string()),
        ("files/bob/b.py", "y = 1\n".into()),
        ("files/ada/a.py", "# ada\nx = 1\n".into()),
    ]);
    let passages = Report::read(Cursor::new(bytes)).unwrap().passages(0).unwrap();
    assert_eq!(passages[0].ranges.each_ref().map(|range| &*range.lines[0]), ["y = 1", "x = 1"]);
}
