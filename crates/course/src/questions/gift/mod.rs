//! Imports GIFT, Moodle's plain text format for questions.
//!
//! ```text
//! $CATEGORY: course/Loops          gives the topics `loops` and `course/loops`
//! // a remark
//! ::Title:: What is 2 + 3? {~6 #Too much. =5 ~%-50%1 ####Add them.}
//! The sun rises in the {=east ~west}.
//! How long is a circle of diameter 1? {#3.14:0.01}
//! Who wrote the first program? {=Ada Lovelace =Lovelace}
//! Python is compiled. {FALSE}
//! Why does a loop end? {}
//! ```
//!
//! A new question starts after an empty line, or at a title or category. This parser follows Moodle's parser
//! (`question/format/gift/format.php`), which doesn't always match the GIFT documentation.

mod answers;
mod blocks;
mod question;
mod text;

pub(crate) use answers::parse_weight;
use blocks::{Block, Part};
pub(crate) use text::{find_unescaped, unescape, unescaped_chars};

use crate::questions::Problem;
use crate::questions::encoding::{Decoded, decode};
use crate::questions::html::Format;
use crate::questions::imported::Imported;
use crate::questions::moodle::Importer;

pub(crate) fn read(bytes: &[u8]) -> Result<Imported, Problem> {
    let Decoded { text, warning } = decode(bytes);
    let (mut file, mut texts) = (Importer::default(), Vec::new());
    if let Some(doubt) = warning {
        file.note(doubt.line, doubt.message, 0);
    }
    for part in blocks::split(&text)? {
        match part {
            Part::Category(path) => {
                begin_passage(&mut file, &mut texts);
                file.start_category(&path);
            }
            Part::Block(block) if question::is_text(&block.text) => texts.push(block),
            Part::Block(block) => {
                let block = attach_prompt(block, &mut texts);
                begin_passage(&mut file, &mut texts);
                let body = question::without_title(&block.text);
                file.add_question(question::read(&block.text), body, &block.tags, block.lines[0])?;
            }
        }
    }
    begin_passage(&mut file, &mut texts);
    Ok(file.finish())
}

/// Rejoins a question whose answers are separated from its prompt by an empty line. If `block` starts with `{`, the
/// pending `texts` become the question's prompt.
fn attach_prompt(block: Block, texts: &mut Vec<Block>) -> Block {
    let answer = question::without_title(&block.text);
    if !answer.starts_with('{') || texts.is_empty() {
        return block;
    }
    let texts = std::mem::take(texts);
    let joined = texts.iter().map(|text| &*text.text).chain([answer]).collect::<Vec<_>>().join("\n\n");
    Block {
        text: joined,
        lines: texts[0].lines.clone(),
        tags: [&texts[0].tags[..], &block.tags[..]].concat().into(),
        ..Block::default()
    }
}

/// Turns the pending `texts` into a passage, i.e. introductory text for the questions that follow.
fn begin_passage(file: &mut Importer, texts: &mut Vec<Block>) {
    let texts = std::mem::take(texts);
    let Some(line) = texts.first().map(|text| text.lines[0]) else { return };
    let mut missing = Vec::new();
    let markdown =
        texts.iter().map(|text| question::markdown(question::without_title(&text.text), Format::Auto, &mut missing));
    let markdown = markdown.filter(|markdown| !markdown.is_empty()).collect::<Vec<_>>().join("\n\n");
    file.start_passage(markdown, &missing, line);
}

#[cfg(test)]
mod tests;
