//! Marks for the parts of a PDF page that have no text.

/// Stands for a formula that could not be turned into text. No part of the formula remains, since a part may be false.
pub const FORMULA_MARK: &str = "⟦formula⟧";

/// Stands for a picture or a drawing.
pub const PICTURE_MARK: &str = "⟦picture⟧";

/// The version of the text that is extracted from PDFs. Text of an older version may contain false formulas, so indexes
/// extract it again.
pub const TEXT_VERSION: u8 = 1;

/// Prepares the text of page `number` for quoting. Drops the marks of pictures between lines, and refers to the page in
/// place of any other mark.
pub fn quotable(text: &str, number: u32) -> String {
    let lines = text.split_inclusive('\n').filter(|line| line.trim() != PICTURE_MARK);
    let text = lines.collect::<String>().replace(FORMULA_MARK, &format!("(formula on page {number})"));
    text.replace(PICTURE_MARK, &format!("(picture on page {number})"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn quotes_refer_to_the_page() {
        let text = "The matrix is ⟦formula⟧.\n⟦picture⟧\nA byte has 2⁸ values.";
        assert_eq!(quotable(text, 3), "The matrix is (formula on page 3).\nA byte has 2⁸ values.");
    }
}
