//! Fetches the text of a material from the cluster.

use lectern_client::{Client, ClientError, v1};

/// The text of a material, ready to be quoted.
#[derive(Debug, Default, PartialEq)]
pub(crate) struct MaterialText {
    pub pages: Vec<v1::Page>,
    /// True if the text came from a node that runs an older release, which garbles formulas in PDFs.
    pub is_outdated: bool,
}

/// Fetches all pages of a material, skipping scanned pages that have no text. A formula that has no text is replaced
/// by a reference to its page.
pub(crate) async fn fetch_pages(client: &Client, course: &str, material: &str) -> Result<MaterialText, ClientError> {
    const PAGES_PER_CALL: u32 = 100;
    let mut text = MaterialText::default();
    let mut first_page = 1;
    loop {
        let request = v1::ReadPagesRequest {
            course: course.into(),
            material: material.into(),
            first_page,
            page_count: PAGES_PER_CALL,
        };
        let read = client.call(request).await?;
        // If the pages are long, the cluster returns fewer than requested.
        let Some(last) = read.pages.last().map(|page| page.number) else { return Ok(text) };
        text.is_outdated |= read.text_version < u32::from(lectern_extract::TEXT_VERSION);
        let quotable = |page: v1::Page| v1::Page { text: lectern_extract::quotable(&page.text, page.number), ..page };
        text.pages.extend(read.pages.into_iter().filter(|page| !page.scanned).map(quotable));
        if last >= read.total_pages {
            return Ok(text);
        }
        first_page = last + 1;
    }
}
