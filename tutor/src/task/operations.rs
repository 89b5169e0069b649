//! The operations that programming tasks ask for: the words that ask for each, and the code that performs it.

use std::sync::LazyLock;

use lectern_search::stemmed;

use super::code::Code;
use super::numbers::has_scale;
use super::wording::Wording;

/// Something that a program does.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Operation {
    Read,
    /// Prints what it has read.
    Echo,
    /// Goes through a falling list of numbers.
    Scale,
    Count,
    Repeat,
    Extreme,
    Sort,
    Align,
    Draw,
    Round,
    Digits,
    Divide,
    Remainder,
    Reverse,
    Sum,
    FoldCase,
    CharacterCodes,
    Dictionary,
    Random,
}

/// Each operation, the comma-separated phrases of a task that ask for it, and its signs in code without spaces.
const OPERATIONS: [(Operation, &str, &str); 17] = [
    (Operation::Read, "ask,read a,read an,read the,given,input,enter,function,returns", ""),
    (Operation::Count, "how many,count,length", "len( +=1 count length .size( sum( ++"),
    (Operation::Repeat, "each,every", ""),
    (Operation::Extreme, "most,largest,smallest,longest,shortest,highest,lowest,maximum,minimum", "max( min( sort"),
    (Operation::Sort, "sort,ordered by,ascending,descending,alphabetical order", "sort most_common"),
    (Operation::Align, "aligned,column,padded,centred,centered", "just( center( setw padstart \"\"* ''*"),
    (Operation::Draw, "stars,asterisks,bar chart,histogram", "\"*\" '*' \"#\" '#'"),
    (Operation::Digits, "digit", "%10 /10 /=10 ,10) instr("),
    (Operation::Round, "decimal,rounded to", "round( f} f\" tofixed"),
    (Operation::Divide, "quotient", "/ divmod"),
    (Operation::Remainder, "remainder,divisible,multiple of,odd", "% divmod"),
    (Operation::Reverse, "reverse,backwards", "::-1 revers"),
    (Operation::Sum, "sum,average,add up", "sum( +"),
    (Operation::FoldCase, "ignore case,to case,lower case,upper case,lowercase,uppercase", "lower upper casefold"),
    (Operation::CharacterCodes, "the alphabet of,in the alphabet,ascii", "ord( chr( abcdef ascii_"),
    (Operation::Dictionary, "dictionary", "={ dict( .get( counter( map<"),
    (Operation::Random, "random,shuffle", "rand shuffle"),
];

/// The phrases of each of the `OPERATIONS`, as stems.
static PHRASES: LazyLock<Vec<Vec<Vec<String>>>> =
    LazyLock::new(|| OPERATIONS.iter().map(|(_, phrases, _)| phrases.split(',').map(stemmed).collect()).collect());

impl Operation {
    /// Returns the operations that a part of a task asks for. `task` is the whole task, which may prescribe operators
    /// for all its parts.
    pub fn asked_for(prose: &str, sample: &str, task: &str) -> Vec<Operation> {
        let wording = Wording::new(prose);
        let is_prescribed = |operation| match operation {
            Operation::Divide => task.contains("`//`"),
            Operation::Remainder => task.contains("`%`"),
            _ => false,
        };
        let all = OPERATIONS.iter().map(|(operation, ..)| *operation).zip(PHRASES.iter());
        let asked = all.filter(|(it, phrases)| is_prescribed(*it) || phrases.iter().any(|it| wording.has_phrase(it)));
        let shown = [repeats_input(sample).then_some(Operation::Echo), has_scale(prose).then_some(Operation::Scale)];
        asked.map(|(operation, _)| operation).chain(shown.into_iter().flatten()).collect()
    }

    /// Returns true if `code` performs this operation.
    pub fn is_in(self, code: &Code) -> bool {
        let signs = OPERATIONS.iter().filter(|(operation, ..)| *operation == self).map(|(.., signs)| signs);
        signs.flat_map(|it| it.split_whitespace()).any(|sign| code.has_sign(sign))
            || match self {
                Operation::Read => code.takes_input(),
                Operation::Echo => code.prints_input(),
                Operation::Scale => has_scale(&code.statements),
                Operation::Repeat => code.has_loop(),
                Operation::Extreme => code.compares_variables(),
                Operation::Align => code.has_field_width(),
                _ => false,
            }
    }
}

/// Returns true if a sample run starts with a prompt and a word, as in `City: Oslo`, and prints that word again.
fn repeats_input(sample: &str) -> bool {
    let Some((first, rest)) = sample.trim_start().split_once('\n') else { return false };
    let typed = first.split_once([':', '?']).map_or("", |(_, typed)| typed.trim());
    typed.len() > 1 && typed.chars().all(char::is_alphabetic) && rest.contains(typed)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn operations_match_whatever_the_names() {
        let asked = Operation::asked_for("Ask for a city, and print it backwards.", "\nCity: Oslo\nOslo is olsO\n", "");
        assert_eq!(asked, [Operation::Read, Operation::Reverse, Operation::Echo]);
        let done = |code| asked.iter().filter(|it| it.is_in(&Code::new(code))).count();
        assert_eq!(done("x = input()\nprint(x, x[::-1])"), 3);
        assert_eq!(done("x = input()\nprint(len(x))  # x[::-1]"), 1);
    }
}
