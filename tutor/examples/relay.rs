//! Measures the time to read, check and release one token. Also counts citations of passages that don't exist.
//!
//! ```text
//! cargo run --release -p lectern-tutor --example relay
//! ```
//!
//! Runs 1,000 answers of 100 words through the stream reader and the release step, with a guarded answer key. The
//! answers cite both existing and nonexistent passages. The output is one line of JSON.

#![allow(clippy::print_stdout)]

use std::time::Instant;

use lectern_fingerprint::Fingerprint;
use lectern_search::{Part, Passage};
use lectern_tutor::citations::Sources;
use lectern_tutor::code::CodeTracker;
use lectern_tutor::leaks::Guard;
use lectern_tutor::release::{Release, Released};
use lectern_tutor::stream::Reader;

const ANSWERS: u32 = 1_000;
const WORDS: u32 = 100;

fn passages() -> Vec<Passage> {
    let text = "A while loop repeats its body as long as its condition holds. ".repeat(12);
    let passage = |ordinal| Passage {
        material: "book".into(),
        material_title: "Book".into(),
        title: "Loops".into(),
        section: ordinal,
        ordinal,
        hash: String::new(),
        parts: vec![Part { page: ordinal + 1, text: text.clone() }],
        score: 1.0,
    };
    (0..5).map(passage).collect()
}

fn main() {
    let excerpts = passages();
    let key = "the counter must be increased in the body of the loop ".repeat(20);
    let sources = Sources::new(&excerpts);
    let guard = Guard::new(Fingerprint::from_solution([3; 32], "4711", &key), "How many steps?");
    let words = ["The", "while", "loop", "repeats", "[1].", "Its", "condition", "holds", "[7, 2].", "12"];
    let mut dangling = 0_u32;
    let start = Instant::now();
    for _ in 0..ANSWERS {
        let mut reader = Reader::default();
        let mut release = Release::new(guard.clone(), sources.clone());
        let mut released = Vec::new();
        for word in words.iter().cycle().take(WORDS as usize) {
            let line = format!("{{\"message\":{{\"role\":\"assistant\",\"content\":\"{word} \"}},\"done\":false}}\n");
            released.extend(release.feed(&reader.feed(line.as_bytes())));
        }
        released.extend(release.finish());
        for sentence in released {
            let Released::Sentence(cited) = sentence else { continue };
            let rechecked = sources.check(&cited.text, &mut CodeTracker::default());
            dangling += u32::from(rechecked.text != cited.text || cited.text.contains('['));
        }
    }
    let ms_per_token = start.elapsed().as_secs_f64() * 1e3 / f64::from(ANSWERS * WORDS);
    println!("{{\"relay_ms_per_token\":{ms_per_token:.6},\"dangling_citations\":{dangling}}}");
}
