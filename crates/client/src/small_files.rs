//! Downloads small files in batches, because a round trip for each would take far longer than their bytes.

use std::collections::{BTreeMap, VecDeque};

use lectern_proto::{CHUNK_BYTES, PACKED_BYTES, PACKED_FILES, v1};

use crate::Client;

/// Reads ahead in a list of files. It holds one batch in memory at a time.
pub struct SmallFiles<'a> {
    client: &'a Client,
    /// The id and size of each small file that hasn't been asked for yet.
    waiting: VecDeque<(String, u64)>,
    /// The current batch, by file id. A file has no content if the node left it out.
    batch: BTreeMap<String, Option<Vec<u8>>>,
}

impl<'a> SmallFiles<'a> {
    /// Prepares to read `files`, in this order.
    pub fn new<'f>(client: &'a Client, files: impl IntoIterator<Item = &'f v1::FileRef>) -> Self {
        let small = files.into_iter().filter(|file| file.size <= CHUNK_BYTES as u64);
        Self { client, waiting: small.map(|file| (file.file_id.clone(), file.size)).collect(), batch: BTreeMap::new() }
    }

    /// Returns a file's verified content, or `None` if the caller must [`download`](crate::download) the file.
    ///
    /// That is so for a large or lone file, and after any error. A download copes
    /// with slow links and damaged nodes, and reports errors precisely.
    pub async fn get(&mut self, file: &v1::FileRef) -> Option<Vec<u8>> {
        if !self.batch.contains_key(&file.file_id) {
            let skipped = self.waiting.iter().position(|(file_id, _)| *file_id == file.file_id)?;
            self.waiting.drain(..skipped);
            self.read_batch().await;
        }
        let content = self.batch.get(&file.file_id)?.clone()?;
        (blake3::hash(&content).as_bytes()[..] == file.digest[..]).then_some(content)
    }

    async fn read_batch(&mut self) {
        let mut file_ids = Vec::new();
        let mut room = PACKED_BYTES;
        while file_ids.len() < PACKED_FILES
            && let Some((file_id, size)) = self.waiting.pop_front_if(|(_, size)| *size <= room)
        {
            room -= size;
            file_ids.push(file_id);
        }
        self.batch = file_ids.iter().map(|file_id| (file_id.clone(), None)).collect();
        if file_ids.len() < 2 {
            return;
        }
        match self.client.call(v1::ReadFilesRequest { file_ids }).await {
            Ok(response) => self.batch.extend(response.files.into_iter().map(|file| (file.file_id, Some(file.data)))),
            Err(error) => {
                tracing::debug!(%error, "files could not be read together; they are downloaded one by one");
                self.waiting.clear();
            }
        }
    }
}
