//! Fetches the text of a material from the cluster.

use lectern_client::{Client, ClientError, v1};
use lectern_documents::material_text::Format;

/// Fetches a material's text, skipping scanned pages that have no text. A formula that has no text is replaced by a
/// reference to its page.
pub(crate) async fn fetch_pages(
    client: &Client,
    course: &str,
    material: &v1::Material,
) -> Result<Vec<v1::Page>, ClientError> {
    let pages = read_all(client, course, &material.material_id).await?;
    let mut pages = lectern_documents::material_text::text(Format::of(material).unwrap_or(Format::Plain), pages);

    pages.retain(|page| !page.scanned);
    for page in &mut pages {
        page.text = lectern_documents::extract::quotable(&page.text, page.number);
    }
    Ok(pages)
}

async fn read_all(client: &Client, course: &str, material: &str) -> Result<Vec<v1::Page>, ClientError> {
    const PAGES_PER_CALL: u32 = 100;
    let mut pages = Vec::new();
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
        let Some(last) = read.pages.last().map(|page| page.number) else { return Ok(pages) };
        pages.extend(read.pages);
        if last >= read.total_pages {
            return Ok(pages);
        }
        first_page = last + 1;
    }
}
