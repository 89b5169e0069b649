//! GIFT, Moodle's format for questions in plain text.
//!
//! ```text
//! $CATEGORY: course/Loops          the last part becomes the topic
//! // a remark
//! ::Title:: What is 2 + 3? {~6 #Too much. =5 ~%-50%1 ####Add them.}
//! The sun rises in the {=east ~west}.
//! How long is a circle of diameter 1? {#3.14:0.01}
//! Who wrote the first program? {=Ada Lovelace =Lovelace}
//! Python is compiled. {FALSE}
//! Why does a loop end? {}
//! ```
//!
//! An empty line, a title or a category begins a question. The model is Moodle's own reader
//! (`question/format/gift/format.php`), which differs from its documentation here and there.

mod answers;
mod blocks;
mod question;
mod text;

pub(crate) use answers::weight;
use blocks::{Block, Part};
pub(crate) use text::{find, plain, unescape};

use crate::Problem;
use crate::encoding::{Decoded, decode};
use crate::html::Format;
use crate::imported::Imported;
use crate::moodle::File;

/// The questions of a file.
pub(crate) fn read(bytes: &[u8]) -> Result<Imported, Problem> {
    let Decoded { text, doubt } = decode(bytes);
    let (mut file, mut texts) = (File::default(), Vec::new());
    if let Some(doubt) = doubt {
        file.note(doubt.line, doubt.message, 0);
    }
    for part in blocks::split(&text)? {
        match part {
            Part::Category(path) => {
                begin_passage(&mut file, &mut texts);
                file.category(&path);
            }
            Part::Block(block) if question::is_text(&block.text) => texts.push(block),
            Part::Block(block) => {
                let block = with_question(block, &mut texts);
                begin_passage(&mut file, &mut texts);
                let asked = question::without_title(&block.text);
                file.question(question::read(&block.text), asked, &block.tags, block.lines[0])?;
            }
        }
    }
    begin_passage(&mut file, &mut texts);
    Ok(file.finish())
}

/// An answer behind an empty line belongs to the texts before it.
fn with_question(block: Block, texts: &mut Vec<Block>) -> Block {
    let answer = question::without_title(&block.text);
    if !answer.starts_with('{') || texts.is_empty() {
        return block;
    }
    let texts = std::mem::take(texts);
    let words = texts.iter().map(|text| &*text.text).chain([answer]).collect::<Vec<_>>().join("\n\n");
    Block {
        text: words,
        lines: texts[0].lines.clone(),
        tags: [&texts[0].tags[..], &block.tags[..]].concat().into(),
        ..Block::default()
    }
}

/// Texts between questions are what the next ones are about.
fn begin_passage(file: &mut File, texts: &mut Vec<Block>) {
    let texts = std::mem::take(texts);
    let Some(line) = texts.first().map(|text| text.lines[0]) else { return };
    let mut missing = Vec::new();
    let words =
        texts.iter().map(|text| question::markdown(question::without_title(&text.text), Format::Loose, &mut missing));
    let words = words.filter(|words| !words.is_empty()).collect::<Vec<_>>().join("\n\n");
    file.text(words, &missing, line);
}

#[cfg(test)]
mod tests;
