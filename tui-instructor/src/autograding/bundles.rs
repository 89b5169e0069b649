//! Packs and unpacks the zip files that hold a checker's tests.
//!
//! Tests are compared by their unpacked files, because zipping the same files twice can produce different bytes.

use std::fs::File;
use std::io::{self, Cursor, Read as _, Write as _};
use std::path::{Path, PathBuf};

use lectern_base::file_kind::Junk;
use lectern_client::private_file;
use lectern_course::StoredFile;
use lectern_frontend::bundle::plan::{PLAN_FILE, TestPlan, is_runner_guard};
use lectern_frontend::bundle::{Bundle, Choices, MAX_FILES};
use lectern_frontend::features::checks::visibility;
use lectern_frontend::features::coursework::transfer;
use lectern_frontend::files::zip_file::{check_size, decode_entry_name, is_zip};
use lectern_frontend::session::{Error, Result, Session};
use lectern_frontend::text::format;
use lectern_proto::v1;
use zip::write::SimpleFileOptions;
use zip::{DateTime, ZipArchive, ZipWriter};

/// Opens tests for uploading. Fails if runners can't run them, or would refuse their `visibility.toml`.
pub fn open(path: &Path, choices: &Choices) -> Result<Bundle> {
    let bundle = Bundle::open_with(path, choices)?;
    visibility::parse(&bundle.visibility)
        .map_err(|error| Error::local_file(format!("{} cannot be used: {error}", path.display())))?;
    Ok(bundle)
}

/// Adds the plan of the stored `zip` to the choices, so that corrected tests keep their commands and their list of tests.
pub async fn with_earlier_plan(mut choices: Choices, zip: Option<&v1::FileRef>, session: &Session) -> Result<Choices> {
    let Some(zip) = zip.filter(|zip| is_zip(&zip.name)) else { return Ok(choices) };
    let bytes = transfer::download_bytes(zip, session).await?;

    // Tests that can't be unpacked must stay replaceable.
    let _ = unpack(&bytes, |file, content| {
        match file.name.split_once('/').map_or(&*file.name, |(_, inside)| inside) {
            PLAN_FILE => choices.earlier = TestPlan::parse(&lectern_base::encoding::decode(content).text).ok(),
            "run_autograder" => choices.was_script = true,
            _ => {}
        }
        Ok(())
    });
    Ok(choices)
}

/// Calls `visit` with each file in a zip file. Skips directories and symlinks.
pub fn unpack(zip: &[u8], mut visit: impl FnMut(StoredFile, &[u8]) -> io::Result<()>) -> io::Result<()> {
    let mut archive = ZipArchive::new(Cursor::new(zip)).map_err(io::Error::other)?;
    check_size(&mut archive, MAX_FILES).map_err(io::Error::other)?;
    for index in 0..archive.len() {
        let entry = archive.by_index(index).map_err(io::Error::other)?;
        let name = decode_entry_name(entry.name_raw());
        if entry.is_dir()
            || name.ends_with('/')
            || entry.is_symlink()
            || Junk::System.matches(&name)
            || is_runner_guard(&name)
        {
            continue;
        }
        let (executable, size) = (entry.unix_mode().is_some_and(|mode| mode & 0o100 != 0), entry.size());
        let mut content = Vec::new();
        entry.take(size).read_to_end(&mut content)?;
        let names: Vec<&str> = name.split('/').filter(|name| !matches!(*name, "" | "." | "..")).collect();
        visit(StoredFile { executable, ..StoredFile::of(&names.join("/"), &content) }, &content)?;
    }
    Ok(())
}

/// Writes a zip file with these files and contents. The output is deterministic.
pub fn pack(files: &[(StoredFile, Vec<u8>)], path: &Path) -> io::Result<()> {
    let mut zip = ZipWriter::new(File::create(path)?);
    for (file, content) in files {
        let mode = if file.executable { 0o755 } else { 0o644 };
        let options = SimpleFileOptions::default().last_modified_time(DateTime::default()).unix_permissions(mode);
        zip.start_file(file.name.as_str(), options).map_err(io::Error::other)?;
        zip.write_all(content)?;
    }
    zip.finish().map(drop).map_err(io::Error::other)
}

/// Lists the contents of a zip file on the server. The list is cached locally, to avoid downloading the file again.
pub async fn list(zip: &v1::FileRef, session: &Session) -> Result<Vec<StoredFile>> {
    let digest = format::hex(&zip.digest);
    let cached = private_file::read(&cache_path(&digest, session)).ok().flatten();
    if let Some(files) = cached.and_then(|text| serde_json::from_str::<Vec<StoredFile>>(&text).ok()) {
        return Ok(files);
    }
    let (bytes, mut files) = (transfer::download_bytes(zip, session).await?, Vec::new());
    let listed = unpack(&bytes, |file, _| {
        files.push(file);
        Ok(())
    });
    listed.map_err(|error| Error::io(&zip.name, error))?;
    remember(&digest, &files, session);
    Ok(files)
}

/// Caches a zip file's list of contents on disk, keyed by the zip file's digest.
pub fn remember(digest: &str, files: &[StoredFile], session: &Session) {
    // Ignore write errors. This is only a cache, so a failure just makes the next run slower.
    let _ = private_file::replace(&cache_path(digest, session), &serde_json::json!(files).to_string());
}

fn cache_path(digest: &str, session: &Session) -> PathBuf {
    session.profiles().dirs().state.join("test-files").join(format!("{digest}.json"))
}

#[cfg(test)]
mod tests {
    use lectern_frontend::files::scratch::Scratch;

    use super::*;

    #[test]
    fn zipping_and_unzipping_preserves_files() {
        let script = StoredFile { executable: true, ..StoredFile::of("run_autograder", b"true") };
        let files = [(script, b"true".to_vec()), (StoredFile::of("data/empty", b""), Vec::new())];
        let scratch = Scratch::new().unwrap();
        let path = scratch.path().join("tests.zip");
        pack(&files, &path).unwrap();
        let mut unpacked = Vec::new();
        let collect = |file: StoredFile, content: &[u8]| {
            unpacked.push((file, content.to_vec()));
            Ok(())
        };
        unpack(&std::fs::read(path).unwrap(), collect).unwrap();
        assert_eq!(unpacked, files);
    }

    #[test]
    fn refusal_names_the_line_of_a_visibility() {
        let scratch = Scratch::new().unwrap();
        let write = |name: &str, text: &str| std::fs::write(scratch.path().join(name), text).unwrap();
        write("run_autograder", "true");
        write("visibility.toml", "a = 'hidden'\n");
        open(scratch.path(), &Choices::default()).unwrap();

        write("visibility.toml", "a = 'hidden'\nb = 'later'\n");
        let error = open(scratch.path(), &Choices::default()).unwrap_err().to_string();
        assert!(error.contains("visibility.toml, line 2: `later` is not a visibility. Use after_due_date"), "{error}");
    }
}
