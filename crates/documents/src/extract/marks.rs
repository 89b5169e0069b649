//! Marks: placeholders for the parts of a PDF page that can't be shown as text.

/// The placeholder for a formula that could not be turned into text. It replaces the whole formula, since a fragment
/// could be misleading.
pub const FORMULA_MARK: &str = "⟦formula⟧";

/// The placeholder for a picture or a drawing.
pub const PICTURE_MARK: &str = "⟦picture⟧";

/// The version of PDF text extraction. Older versions may have misread formulas, so search indexes extract a document
/// again if its text has an older version.
pub const TEXT_VERSION: u8 = 1;

/// Prepares the text of page `number` for quoting. Removes the picture placeholders that are on a line of their own,
/// and replaces all other placeholders with a reference to the page.
pub fn quotable(text: &str, number: u32) -> String {
    let lines = text.split_inclusive('\n').filter(|line| line.trim() != PICTURE_MARK);
    let text = lines.collect::<String>().replace(FORMULA_MARK, &format!("(formula on page {number})"));
    text.replace(PICTURE_MARK, &format!("(picture on page {number})"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn formula_placeholder_is_quoted_as_page_reference() {
        let text = "The matrix is ⟦formula⟧.\n⟦picture⟧\nA byte has 2⁸ values.";
        assert_eq!(quotable(text, 3), "The matrix is (formula on page 3).\nA byte has 2⁸ values.");
    }
}
