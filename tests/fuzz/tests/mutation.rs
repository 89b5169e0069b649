//! Random edits of a seed file.

use proptest::prelude::*;
use proptest::sample::{Index, select};

/// Texts that parsers often mishandle, separated by `|`: delimiters, extreme numbers, and characters of several bytes.
const TOKENS: &str = "| |\n|\r|\t|\0|\"|'|\\|/|..|.|,|;|:|=|-|+|*|^|_|$|%|#|&|`|(|)|[|]|{|}|<|>|0|1|-1|0.00001|9999|1e999|\
    2147483648|4294967295|9223372036854775807|99999999999999999999|é|ß|İ|字|🙂|\u{301}|\u{a0}|\u{2028}|\u{feff}";

/// One edit at a position.
#[derive(Clone, Debug)]
pub struct Mutation {
    at: Index,
    edit: Edit,
}

#[derive(Clone, Debug)]
enum Edit {
    /// Replaces a number of bytes.
    Replace(usize, Vec<u8>),
    /// Replaces the word or number at the position.
    ReplaceWord(&'static str),
    /// Inserts a piece of the input. Many copies of a piece make deep nesting.
    Copy {
        from: Index,
        length: usize,
        times: usize,
    },
    RemoveLine,
    Truncate,
}

/// Generates a few mutations. More would leave hardly any input valid.
pub fn mutations() -> impl Strategy<Value = Vec<Mutation>> {
    let token = || select(TOKENS.split('|').collect::<Vec<_>>());
    let inserted = prop_oneof![
        4 => token().prop_map(Vec::from),
        1 => any::<Vec<u8>>(),
        1 => any::<String>().prop_map(String::into_bytes),
    ];
    let times = prop_oneof![8 => Just(1), 1 => 2..500_usize];
    let edit = prop_oneof![
        6 => (select(vec![0, 0, 1, 2, 7]), inserted).prop_map(|(removed, bytes)| Edit::Replace(removed, bytes)),
        4 => token().prop_map(Edit::ReplaceWord),
        4 => (any::<Index>(), 1..20_usize, times).prop_map(|(from, length, times)| Edit::Copy { from, length, times }),
        2 => Just(Edit::RemoveLine),
        1 => Just(Edit::Truncate),
    ];
    prop::collection::vec((any::<Index>(), edit).prop_map(|(at, edit)| Mutation { at, edit }), 1..4)
}

impl Mutation {
    pub fn apply(&self, bytes: &mut Vec<u8>) {
        let (at, end) = (self.at.index(bytes.len() + 1), bytes.len());
        let around = |is_inside: fn(&&u8) -> bool| {
            let before = bytes[..at].iter().rev().take_while(is_inside).count();
            at - before..at + bytes[at..].iter().take_while(is_inside).count()
        };
        let (range, inserted) = match &self.edit {
            Edit::Replace(removed, inserted) => (at..end.min(at + removed), inserted.clone()),
            Edit::ReplaceWord(token) => (around(|byte| byte.is_ascii_alphanumeric()), Vec::from(*token)),
            Edit::Copy { from, length, times } => {
                let from = from.index(end + 1);
                (at..at, bytes[from..end.min(from + length)].repeat(*times))
            }
            Edit::RemoveLine => {
                let line = around(|byte| **byte != b'\n');
                (line.start..end.min(line.end + 1), Vec::new())
            }
            Edit::Truncate => (at..end, Vec::new()),
        };
        bytes.splice(range, inserted);
    }
}
