//! Measures the time to read, check and release one token.
//!
//! ```text
//! cargo run --release -p lectern-tutor --example relay
//! ```
//!
//! Runs 1,000 answers of 100 words through the stream reader and the release step, with a guarded answer key. The
//! output is one line of JSON.

#![allow(clippy::print_stdout)]

use std::time::Instant;

use lectern_proto::fingerprint::Fingerprint;
use lectern_tutor::leaks::Guard;
use lectern_tutor::release::Release;
use lectern_tutor::stream::Reader;

const ANSWERS: u32 = 1_000;
const WORDS: u32 = 100;

fn main() {
    let key = "the counter must be increased in the body of the loop ".repeat(20);
    let guard = Guard::new(Fingerprint::from_solution([3; 32], "4711", &key), "How many steps?");
    let words = ["The", "while", "loop", "repeats", "[1].", "Its", "condition", "holds", "[7, 2].", "12"];
    let start = Instant::now();
    for _ in 0..ANSWERS {
        let mut reader = Reader::default();
        let mut release = Release::new(guard.clone());
        let mut released = Vec::new();
        for word in words.iter().cycle().take(WORDS as usize) {
            let line = format!("{{\"message\":{{\"role\":\"assistant\",\"content\":\"{word} \"}},\"done\":false}}\n");
            released.extend(release.feed(&reader.feed(line.as_bytes())));
        }
        released.extend(release.finish());
        std::hint::black_box(released);
    }
    let ms_per_token = start.elapsed().as_secs_f64() * 1e3 / f64::from(ANSWERS * WORDS);
    println!("{{\"relay_ms_per_token\":{ms_per_token:.6}}}");
}
