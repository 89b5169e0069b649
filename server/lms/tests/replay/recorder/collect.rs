//! Collects the cases for a replay. `scripts/record-replay` adds this module to a copy of the domain.
//!
//! A case is a command and the state before it. As in a fuzzer's corpus, a case is kept only if it takes a new branch.
//! The counters are those of <https://clang.llvm.org/docs/SanitizerCoverage.html#inline-8bit-counters>. They are
//! global, so the tests must run one at a time.

#![allow(unsafe_code)]

use std::collections::HashMap;
use std::fs::File;
use std::io::Write;
use std::mem::{Discriminant, discriminant};
use std::sync::{LazyLock, Mutex};
use std::{env, ptr, thread};

use lectern_proto::internal::v1::{Command, command::Body};
use prost::Message;

use crate::{ALL_TABLES, Applied, ApplyError, Order, Overlay, Store, Table};

/// Larger cases would dominate the size of the replay.
const MAX_CASE_BYTES: usize = 400_000;

static mut COUNTERS_START: *mut u8 = ptr::null_mut();
static mut COUNTERS_END: *mut u8 = ptr::null_mut();
static CORPUS: LazyLock<Mutex<Corpus>> = LazyLock::new(Mutex::default);

#[derive(Default)]
struct Corpus {
    /// The branches taken so far. Commands that change grades share their rules, so each kind has its own set.
    taken: HashMap<Option<Discriminant<Body>>, Vec<u64>>,
    /// The latest test whose state grew too large.
    oversized_test: String,
}

#[unsafe(no_mangle)]
extern "C" fn __sanitizer_cov_8bit_counters_init(start: *mut u8, end: *mut u8) {
    // SAFETY: this runs before `main`, on one thread.
    unsafe {
        COUNTERS_START = start;
        COUNTERS_END = end;
    }
}

/// Runs `work`, and returns one byte for each branch, which is 1 if the branch was taken.
fn with_coverage<T>(work: impl FnOnce() -> T) -> (T, Vec<u64>) {
    const LOW_BITS: u64 = 0x7f7f_7f7f_7f7f_7f7f;

    // SAFETY: the bounds enclose the counters, and no other thread runs instrumented code.
    unsafe {
        let length = COUNTERS_END.offset_from_unsigned(COUNTERS_START);
        let mut words = vec![0_u64; length.div_ceil(8)];
        COUNTERS_START.write_bytes(0, length);
        let result = work();
        COUNTERS_START.copy_to(words.as_mut_ptr().cast(), length);

        // Iterators are too slow here, because this code is instrumented and not optimised.
        let mut rest = &mut words[..];
        while let [word, tail @ ..] = rest {
            if *word != 0 {
                *word = ((((*word & LOW_BITS) + LOW_BITS) | *word) & !LOW_BITS) >> 7;
            }
            rest = tail;
        }
        (result, words)
    }
}

fn has_new_branch(mut branches: &[u64], mut taken: &[u64]) -> bool {
    while let ([new, more_new @ ..], [old, more_old @ ..]) = (branches, taken) {
        if *new & !*old != 0 {
            return true;
        }
        branches = more_new;
        taken = more_old;
    }
    false
}

/// Applies a command, and appends it to the file `REPLAY_CASES` if it takes a new branch.
pub fn apply(index: u64, term: u64, command: &[u8], store: &mut Overlay<'_>) -> Result<Applied, ApplyError> {
    let test = thread::current().name().unwrap().to_owned();
    if CORPUS.lock().unwrap().oversized_test == test {
        return crate::apply::apply(index, term, command, store);
    }

    let (applied, branches) = with_coverage(|| crate::apply::apply(index, term, command, store));
    let applied = applied?;
    let body = Command::decode(command).unwrap().body.unwrap();

    let kind = store.kept.contains_key(&Table::Grades).then(|| discriminant(&body));
    let mut corpus = CORPUS.lock().unwrap();
    let taken = corpus.taken.entry(kind).or_insert_with(|| vec![0; branches.len()]);
    if !has_new_branch(&branches, taken) {
        return Ok(applied);
    }

    let case = encode_case(&test, index, command, store.base);
    if case.len() <= MAX_CASE_BYTES {
        taken.iter_mut().zip(branches).for_each(|(old, new)| *old |= new);
        let path = env::var("REPLAY_CASES").unwrap();
        File::options().create(true).append(true).open(path).unwrap().write_all(&case).unwrap();
    } else if cfg!(test) {
        corpus.oversized_test = test;
    }
    Ok(applied)
}

/// Encodes a case as length-prefixed parts. An empty part ends the rows.
fn encode_case(test: &str, index: u64, command: &[u8], state: &dyn Store) -> Vec<u8> {
    let mut case = Vec::new();
    let mut push = |part: &[u8]| {
        case.extend_from_slice(&(part.len() as u32).to_le_bytes());
        case.extend_from_slice(part);
    };
    push(if cfg!(test) { test.as_bytes() } else { b"the term simulator" });
    push(&index.to_le_bytes());
    push(&(state.batch_size(usize::MAX) as u64).to_le_bytes());
    push(command);
    for &table in ALL_TABLES {
        for (key, value) in state.range(table, &[], None, Order::Ascending, usize::MAX).unwrap() {
            push(&[table as u8]);
            push(&key);
            push(&value);
        }
    }
    push(&[]);
    case
}
