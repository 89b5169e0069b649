//! `mirror DIR`: the materials of one's courses, to read without a connection.
//!
//! ```text
//! DIR/cs101/index.md              what there is, by module, with links
//! DIR/cs101/syllabus.md
//! DIR/cs101/Week 1/notes-1.pdf    by the material's short name, which no other has
//! DIR/cs101/materials/index.md    a material of no module that is called as one of the first two
//! ```

use std::path::Path;

use lectern_cli::args::{CourseArg, ForceArg};
use lectern_cli::mirror_dir::{self, Became, Content, MirrorDir, Wanted};
use lectern_cli::{Result, Session, course, pages, safe_filename, text};
use lectern_proto::v1;
use serde_json::{Value, json};

use crate::cli::MirrorArgs;

/// The file about the course.
const INDEX: &str = "index.md";
const SYLLABUS: &str = "syllabus.md";

pub async fn run(args: MirrorArgs, session: &Session) -> Result<()> {
    let courses = if args.courses.is_empty() { available(session).await? } else { args.courses };
    let mut done = Vec::new();
    for course in courses {
        let dir = args.dir.join(safe_filename::part(&course.to_string()));
        let files = mirror(&course, &dir, args.force, session).await?;
        done.push((course, dir, files));
    }
    let value = |(course, dir, files): &(CourseArg, std::path::PathBuf, Vec<(String, Became)>)| json!({"course": course.to_string(), "files": mirror_dir::to_json(dir, files)});
    session.show(json!({"courses": done.iter().map(value).collect::<Value>()}), || {
        let lines: Vec<String> = done.iter().map(|(_, dir, files)| mirror_dir::in_words(dir, files)).collect();
        if lines.is_empty() { lectern_cli::course::NO_COURSES.into() } else { lines.join("\n") }
    })
}

async fn available(session: &Session) -> Result<Vec<CourseArg>> {
    let courses = pages::all(session, |page_token| v1::ListCoursesRequest { page_token, ..Default::default() }).await?;
    Ok(courses.iter().map(|course| CourseArg::new(&course.slug)).collect())
}

async fn mirror(of: &CourseArg, dir: &Path, force: ForceArg, session: &Session) -> Result<Vec<(String, Became)>> {
    let about = course::get(of, session).await?;
    let modules = pages::all(session, |page_token| v1::ListModulesRequest {
        course: of.to_string(),
        page_token,
        ..Default::default()
    })
    .await?;
    let materials = pages::all(session, |page_token| v1::ListMaterialsRequest {
        course: of.to_string(),
        page_token,
        ..Default::default()
    })
    .await?;
    let mut folder = MirrorDir::open(dir, &format!("materials of {of}"))?;
    folder.hold(files(&about, &modules, &materials), force, session).await
}

fn files(about: &v1::Course, modules: &[v1::Module], materials: &[v1::Material]) -> Vec<Wanted> {
    let mut files = Vec::new();
    let mut index = format!("# {}\n", text::clean(&about.title));
    let bytes = |path: &str, text: &str| Wanted { path: path.into(), content: Content::Bytes(text.as_bytes().into()) };
    if !about.syllabus.is_empty() {
        files.push(bytes(SYLLABUS, &about.syllabus));
        index.extend(["\n- [Syllabus](<", SYLLABUS, ">)\n"]);
    }
    let none = v1::Module::default();
    for module in modules.iter().chain([&none]) {
        let mut own = materials.iter().filter(|material| material.module_id == module.module_id).peekable();
        if own.peek().is_some() && !module.name.is_empty() {
            index.extend(["\n## ", &*text::clean(&module.name), "\n"]);
        }
        if own.peek().is_some() {
            index.push('\n');
        }
        for material in own {
            let path = path(module, material);
            index.extend(["- [", &*text::clean(&material.title), "](<", &path, ">)\n"]);
            files.push(Wanted { path, content: Content::Stored(material.file.clone().unwrap_or_default()) });
        }
    }
    files.push(bytes(INDEX, &index));
    files
}

/// A material stays where it is whatever becomes of the others.
fn path(module: &v1::Module, material: &v1::Material) -> String {
    let name = material.file.as_ref().map(|file| file.name.as_str()).unwrap_or_default();
    let ending = Path::new(name).extension().and_then(|ending| ending.to_str()).map(|ending| format!(".{ending}"));
    let file = safe_filename::part(&format!("{}{}", material.slug, ending.unwrap_or_default()));
    match &*module.name {
        "" if [INDEX, SYLLABUS].contains(&&*file.to_lowercase()) => format!("materials/{file}"),
        "" => file,
        name => format!("{}/{file}", safe_filename::part(name)),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn materials_lie_in_their_modules_and_the_index_leads_to_them() {
        let module = v1::Module { module_id: "m1".into(), name: "Week 1: Names".into(), ..v1::Module::default() };
        let material = |slug: &str, module_id: &str, name: &str| v1::Material {
            slug: slug.into(),
            title: format!("Title of {slug}"),
            module_id: module_id.into(),
            file: Some(v1::FileRef { name: name.into(), ..v1::FileRef::default() }),
            ..v1::Material::default()
        };
        let about = v1::Course { title: "Names".into(), syllabus: "Read.".into(), ..v1::Course::default() };
        let materials = [material("notes", "m1", "N.PDF"), material("card", "", "card")];
        let files = files(&about, &[module], &materials);
        let paths: Vec<&str> = files.iter().map(|file| &*file.path).collect();
        assert_eq!((paths[0], paths[2], paths[3]), ("syllabus.md", "card", "index.md"));
        assert!(paths[1].starts_with("Week 1_ Names~") && paths[1].ends_with("/notes.PDF"), "{paths:?}");
        let Content::Bytes(index) = &files[3].content else { panic!("the index is words") };
        let index = String::from_utf8_lossy(index);
        assert!(index.contains(&format!("## Week 1: Names\n\n- [Title of notes](<{}>)\n", paths[1])), "{index}");
        assert!(index.ends_with("\n- [Title of card](<card>)\n"), "{index}");
    }

    #[test]
    fn a_material_that_is_called_as_the_index_does_not_take_its_place() {
        let material = |slug: &str, name: &str| v1::Material {
            slug: slug.into(),
            file: Some(v1::FileRef { name: name.into(), ..v1::FileRef::default() }),
            ..v1::Material::default()
        };
        let about = v1::Course { syllabus: "Read.".into(), ..v1::Course::default() };
        let files = files(&about, &[], &[material("index", "index.md"), material("syllabus", "S.MD")]);
        let paths: Vec<&str> = files.iter().map(|file| &*file.path).collect();
        assert_eq!(paths, ["syllabus.md", "materials/index.md", "materials/syllabus.MD", "index.md"]);
    }
}
