//! Fetches the text of a material from the cluster.

use lectern_client::{Client, ClientError, v1};
use lectern_material_text::Format;

/// The text of a material, ready to be quoted.
#[derive(Debug, Default, PartialEq)]
pub(crate) struct MaterialText {
    pub pages: Vec<v1::Page>,
    /// True if the text came from a node that runs an older release, which garbles formulas in PDFs.
    pub is_outdated: bool,
}

/// Fetches a material's text, skipping scanned pages that have no text. A formula that has no text is replaced by a
/// reference to its page.
pub(crate) async fn fetch_pages(
    client: &Client,
    course: &str,
    material: &v1::Material,
) -> Result<MaterialText, ClientError> {
    let mut text = read_all(client, course, &material.material_id).await?;
    text.pages = lectern_material_text::text(Format::of(material).unwrap_or(Format::Plain), text.pages);

    text.pages.retain(|page| !page.scanned);
    for page in &mut text.pages {
        page.text = lectern_extract::quotable(&page.text, page.number);
    }
    Ok(text)
}

async fn read_all(client: &Client, course: &str, material: &str) -> Result<MaterialText, ClientError> {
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
        text.pages.extend(read.pages);
        if last >= read.total_pages {
            return Ok(text);
        }
        first_page = last + 1;
    }
}
