use super::*;
use crate::Parts;
use crate::folder::tests::{HEADER, Memory, memory, open, problems};
use crate::folder::{COURSE_FILE, update};
use crate::testing::applied;

/// 2027-01-15.
const NOW_MS: i64 = 1_800_000_000_000;
const DRAFT: &str = "---\ndraft: true\n---\n# A";

fn site(files: &[(&str, &str)]) -> Memory {
    let mut all = memory(files);
    all.insert(COURSE_FILE.into(), format!("{HEADER}content = ['*', '!*.yml', '!*.toml']").into());
    all
}

fn read_at(mut files: Memory, now_ms: i64) -> Result<Folder, Vec<Problem>> {
    let mut folder = open(&files);
    folder.hide_drafts(&mut files, &Today { now_ms, ..Today::default() })?;
    Ok(folder)
}

fn read(files: &[(&str, &str)]) -> Folder {
    read_at(site(files), NOW_MS).unwrap()
}

fn visible(files: &[(&str, &str)]) -> Vec<String> {
    read(files).course.materials.into_iter().filter(|it| it.release_at.is_none()).map(|it| it.file.name).collect()
}

fn releases(folder: &Folder) -> Vec<Option<i64>> {
    folder.course.materials.iter().map(|it| it.release_at).collect()
}

#[test]
fn settings_hide_a_page_in_any_form() {
    for page in [
        DRAFT,
        "---\npublished: False\n---\n",
        "---\r\npublished: no # until the exam\r\n---\r\n",
        "---\ntitle: Week 1: Loops\nDraft:\u{a0}'true'\n...\n",
        "---\nrelease: never\n---\n",
        "---\nrelease = \"never\"\n---\n",
        "---\nbuild:\n  render: never\n---\n",
        "---\nexpiryDate: 2020-01-01\n---\n",
        "---\npublishDate: 2030-01-01 10:00:00 +0100\n---\n",
        "+++\ndraft = true\nweight = 3\n+++\n",
        "\n <!-- mine -->\n+++\nrelease = 'never'\n+++\n",
        "{ \"draft\": true }\n# A",
    ] {
        let mut files = site(&[("a.md", page), ("b.qmd", page)]);
        files.insert("c.md".into(), format!("\u{feff}{page}").encode_utf16().flat_map(u16::to_le_bytes).collect());
        let notebook = serde_json::json!({"cells": [{"cell_type": "raw", "source": [page]}]});
        files.insert("d.ipynb".into(), notebook.to_string().into());

        let materials = read_at(files, NOW_MS).unwrap().course.materials;
        assert_eq!(materials.iter().filter(|it| it.release_at > Some(NOW_MS)).count(), 4, "{page}");
    }
}

#[test]
fn other_settings_are_ignored() {
    for page in [
        "---\ndraft: false\ndate: 2030-01-01\nformat:\n  pdf:\n    draft: true\n---\n",
        "---\npublished: 2020-01-01\ntags: [unclosed\n---\n",
        "+++\naddress = 'Room 1'\n[params]\nauthor = 'Ada'\n+++\n",
        "# Hugo\n\n---\ndraft: true\n---\n",
    ] {
        assert_eq!(visible(&[("a.md", page)]), ["a.md"], "{page}");
    }
}

#[test]
fn unreadable_visibility_stops() {
    for setting in ["draft: maybe", "published:", "release: next week", "build: {render: never"] {
        let found = read_at(site(&[("a.md", &format!("---\n{setting}\n---\n"))]), NOW_MS).unwrap_err();
        assert!(found[0].to_string().starts_with("a.md: "), "{found:?}");
    }
    for setting in ["rleaese = 'never'", "Release = 'never'", "hidden = true", "hide_until = 2030-01-01"] {
        assert!(problems(&[("materials/a.md", &format!("+++\n{setting}\n+++\n"))])[0].contains("there is no setting"));
    }
}

#[test]
fn follows_jekyll() {
    let config =
        "exclude: [staff/]\ncollections: [labs]\ndefaults:\n- scope: {path: later}\n  values: {published: false}";
    let files = [
        ("_config.yml", config),
        ("_drafts/a.md", ""),
        ("_labs/b.md", ""),
        ("_old/c.md", ""),
        ("_old/c.pdf", ""),
        ("_posts/2020-01-01-d.md", ""),
        ("_posts/2030-01-01-e.md", ""),
        ("later/f.md", ""),
        ("later/g.md", "---\npublished: true\n---\n"),
        ("staff/h.pdf", ""),
    ];
    assert_eq!(visible(&files), ["_labs/b.md", "_posts/2020-01-01-d.md", "later/g.md"]);
}

#[test]
fn follows_hugo() {
    let files = [
        ("hugo.toml", "title = 'One'"),
        ("content/a.md", "+++\ndate = 2020-01-01\n+++\n"),
        ("content/b.md", "+++\ndate = 2030-01-01T10:00:00Z\n+++\n"),
        ("content/bundle/index.md", DRAFT),
        ("content/bundle/c.pdf", ""),
        ("content/later/_index.md", "---\ncascade:\n  draft: true\n---\n"),
        ("content/later/d.md", ""),
    ];
    assert_eq!(visible(&files), ["content/a.md"]);
}

#[test]
fn follows_quarto() {
    let files = [
        ("_quarto.yml", "project:\n  render: ['*.qmd', '!old/']\nwebsite:\n  drafts: [b.qmd]"),
        ("_part.qmd", ""),
        ("b.qmd", ""),
        ("later/_metadata.yml", "draft: true"),
        ("later/c.qmd", ""),
        ("notes/a.qmd", "---\ndate: 2030-01-01\n---\n"),
        ("old/d.qmd", ""),
    ];
    assert_eq!(visible(&files), ["notes/a.qmd"]);
}

#[test]
fn released_page_is_hidden_as_a_draft() {
    let live = read(&[("a.md", "# A")]).course;
    let mut folder = read(&[("a.md", DRAFT), ("b.md", DRAFT)]);
    folder.follow(&live, &applied(&live));

    assert_eq!(releases(&folder), [Some(NEVER), Some(NEVER)]);
    assert_eq!(folder.hidden_notes(&live), ["hidden from students because of `draft: true`: a.md, b.md"]);
    assert!(folder.hidden_notes(&folder.course).is_empty());
}

#[test]
fn passing_date_changes_nothing() {
    let files = [("a.md", "---\npublishDate: 2027-02-01\n---\n")];
    let live = read(&files).course;
    let mut later = read_at(site(&files), 2 * NOW_MS).unwrap();
    later.follow(&live, &applied(&live));
    assert_eq!(later.course, live);
}

/// Otherwise, removing `draft` would no longer release the page.
#[test]
fn pull_writes_no_release_for_a_draft() {
    let folder = read(&[("a.md", DRAFT)]);
    let mut edited = folder.course.clone();
    edited.materials[0].title = "Edited".into();

    let files = update(&folder, &Parts::of(&folder.course).unwrap(), &Parts::of(&edited).unwrap()).unwrap();
    let written = format!("{files:?}");
    assert!(written.contains("Edited") && !written.contains("never"), "{written}");
}

const MASTER: &str = "### BEGIN SOLUTION\nreturn 1\n### END SOLUTION";

#[test]
fn solution_is_hidden_until_it_has_a_release() {
    let files = [
        ("a.py", MASTER),
        ("b.py", "# YOUR CODE HERE"),
        ("hw1_key.md", "+++\nrelease = 2020-01-01\n+++\n![](hw1_key.png)"),
        ("hw1_key.png", "shown"),
        ("hw2_key.png", "alone"),
        ("resolution.md", ""),
    ];
    let folder = read(&files);

    assert_eq!(visible(&files), ["b.py", "hw1_key.png", "resolution.md"]);
    assert_eq!(releases(&folder).iter().filter(|release| **release == Some(NEVER)).count(), 2);
    let notes = folder.hidden_notes(&Course::default());
    assert!(notes[0].ends_with("because it has solution markers: a.py"), "{notes:?}");
}

#[test]
fn solution_does_not_replace_a_released_file() {
    let live = read(&[("a.py", "")]).course;
    let mut folder = read(&[("a.py", MASTER)]);
    folder.follow(&live, &applied(&live));

    assert_eq!(releases(&folder), [Some(NEVER)]);
}

#[test]
fn released_solution_stays_released() {
    let mut live = read(&[("a.py", MASTER), ("solution.py", "1")]).course;
    for material in &mut live.materials {
        material.release_at = None;
    }
    let mut folder = read(&[("a.py", MASTER), ("solution.py", "2")]);
    folder.follow(&live, &applied(&live));

    assert_eq!(releases(&folder), [None, None]);
    assert!(folder.hidden_notes(&live).is_empty());
}

#[test]
fn folder_records_the_files_that_it_names() {
    let task = "+++\ntitle = 'A'\npoints = 1\nwithhold = ['!b.py']\n+++\n";
    let starter = [("assignments/hw/starter/b.py", "b"), ("assignments/hw/starter/c.py", "c")];
    let mut files = memory(&[("a.py", MASTER), ("assignments/hw/task.md", task), starter[0], starter[1]]);
    files.insert(COURSE_FILE.into(), format!("{HEADER}content = ['a.py']").into());
    let folder = read_at(files, NOW_MS).unwrap();

    assert_eq!(releases(&folder), [None]);
    assert_eq!(folder.named, [MASTER, "b"].map(|text| crate::StoredFile::of("", text.as_bytes()).digest).into());
}
