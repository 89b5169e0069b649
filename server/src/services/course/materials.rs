//! The material service: modules, materials, and the text and images of their pages.

use std::sync::Arc;
use std::time::Duration;

use lectern_documents::extract::{PageImage, TEXT_VERSION};
use lectern_lms::materials;
use lectern_proto::internal::v1::FileRecord;
use lectern_proto::v1;
use tonic::{Code, Request, Response, Status};

use super::pages::Format;
use crate::services::Api;
use crate::services::errors::{self, reasons};
use crate::services::metadata::Caller;

/// The number of pages to return if the request gives no count.
const DEFAULT_PAGES: u32 = 10;
const MAX_PAGES: u32 = 100;
/// The size limit for the pages in one response. The first page is returned even if it is larger.
const MAX_RESPONSE_BYTES: usize = 2 << 20;
/// The maximum width and height of a page's image, in pixels.
const MAX_IMAGE_SIDE: u16 = 2_048;
/// How long a call waits for a document's text. After a longer silence, the client would take this node for dead, and
/// start the same work on another.
const MAX_WAIT: Duration = Duration::from_secs(1);

/// The gRPC methods.
impl Api {
    pub(in crate::services) async fn read_pages(
        &self,
        request: Request<v1::ReadPagesRequest>,
    ) -> Result<Response<v1::ReadPagesResponse>, Status> {
        let caller = Caller::of(&request)?;
        let wanted = request.into_inner();
        let asked = wanted.clone();
        let (material, file) = self.query(&caller, move |view| materials::material_file(view, &asked)).await?;
        let pages = self.file_pages(caller.token_id, material.kind(), &file).await?;
        Ok(Response::new(excerpt(&pages, wanted.first_page, wanted.page_count)))
    }

    pub(in crate::services) async fn render_page(
        &self,
        request: Request<v1::RenderPageRequest>,
    ) -> Result<Response<v1::RenderPageResponse>, Status> {
        let caller = Caller::of(&request)?;
        let v1::RenderPageRequest { course, material, page, max_width, max_height } = request.into_inner();
        let asked = v1::ReadPagesRequest { course, material, ..Default::default() };
        let (material, file) = self.query(&caller, move |view| materials::material_file(view, &asked)).await?;
        if material.kind() != v1::MaterialKind::Pdf && !lectern_documents::extract::is_picture(&file.name) {
            let message = "only PDF, PNG and JPEG files can be shown; download this file to see it";
            return Err(errors::status(Code::FailedPrecondition, reasons::UNREADABLE_FILE, message));
        }
        let wanted = PageImage { page: page.max(1), max_width: side(max_width), max_height: side(max_height) };
        let png = self.file_image(caller.token_id, wanted, &file).await?;
        Ok(Response::new(v1::RenderPageResponse { png: png.to_vec() }))
    }
}

impl Api {
    /// Returns a file's text by page, reading the file with the permissions of the token's owner.
    pub(in crate::services) async fn file_pages(
        &self,
        token_id: Vec<u8>,
        kind: v1::MaterialKind,
        file: &FileRecord,
    ) -> Result<Arc<Vec<v1::Page>>, Status> {
        let format = match kind {
            v1::MaterialKind::Pdf => Format::Pdf,
            v1::MaterialKind::Text | v1::MaterialKind::Markdown => Format::Text,
            v1::MaterialKind::Other | v1::MaterialKind::Unspecified => Format::DetectText,
        };
        let account = self.account_of(&token_id).await?;
        let (api, file_id) = (self.clone(), file.file_id.clone());
        let read_chunk = move |digest: Vec<u8>| {
            let (api, token_id, file_id) = (api.clone(), token_id.clone(), file_id.clone());
            async move { api.read_chunk_as_user(&token_id, &file_id, &digest).await }
        };
        // The extraction continues, and the client's retry finds its result.
        let reading = tokio::time::timeout(MAX_WAIT, self.pages.for_account(&account, format, file, read_chunk));
        reading.await.unwrap_or_else(|_| Err(errors::busy("the document is still being read")))
    }

    /// Returns the image of a page, reading the file with the permissions of the token's owner.
    async fn file_image(
        &self,
        token_id: Vec<u8>,
        wanted: PageImage,
        file: &FileRecord,
    ) -> Result<Arc<Vec<u8>>, Status> {
        let account = self.account_of(&token_id).await?;
        let (api, file_id) = (self.clone(), file.file_id.clone());
        let read_chunk = move |digest: Vec<u8>| {
            let (api, token_id, file_id) = (api.clone(), token_id.clone(), file_id.clone());
            async move { api.read_chunk_as_user(&token_id, &file_id, &digest).await }
        };
        self.pages.image(&account, wanted, file, read_chunk).await
    }
}

/// Limits a requested width or height. 0 means the maximum.
fn side(pixels: u32) -> u16 {
    u16::try_from(pixels).ok().filter(|pixels| (1..MAX_IMAGE_SIDE).contains(pixels)).unwrap_or(MAX_IMAGE_SIDE)
}

/// Returns the requested pages, up to the response size limit. The first requested page is always included if it
/// exists.
pub(in crate::services) fn excerpt(pages: &[v1::Page], first_page: u32, page_count: u32) -> v1::ReadPagesResponse {
    let count = if page_count == 0 { DEFAULT_PAGES } else { page_count.min(MAX_PAGES) };
    let first = first_page.max(1) as usize - 1;
    let mut bytes = 0;
    let fitting = pages.iter().skip(first).take(count as usize).take_while(|page| {
        let is_first = bytes == 0;
        bytes += page.text.len() + 16;
        is_first || bytes <= MAX_RESPONSE_BYTES
    });
    let total_pages = u32::try_from(pages.len()).unwrap_or(u32::MAX);
    v1::ReadPagesResponse { pages: fitting.cloned().collect(), total_pages, text_version: TEXT_VERSION.into() }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn page_numbers(first_page: u32, page_count: u32, text: &str) -> Vec<u32> {
        let page = |number| v1::Page { number, text: text.into(), scanned: false };
        let pages: Vec<v1::Page> = (1..=30).map(page).collect();
        let response = excerpt(&pages, first_page, page_count);
        assert_eq!(response.total_pages, 30);
        response.pages.iter().map(|page| page.number).collect()
    }

    #[test]
    fn excerpt_respects_range_and_size_limit() {
        assert_eq!(page_numbers(0, 0, "short"), (1..=10).collect::<Vec<_>>());
        assert_eq!(page_numbers(29, 5, "short"), [29, 30]);
        assert_eq!(page_numbers(31, 5, "short"), [0_u32; 0]);
        assert_eq!(page_numbers(3, 5, &"x".repeat(MAX_RESPONSE_BYTES * 2)), [3]);
    }
}
