//! The `mirror DIR` subcommand, which saves the user's course materials for offline reading.
//!
//! ```text
//! DIR/cs101/index.md              links to all materials, grouped by module
//! DIR/cs101/syllabus.md
//! DIR/cs101/Week 1/notes-1.pdf    a material, saved under its unique short name
//! DIR/cs101/labs/data/sales.csv   a material with a path, where its neighbours' links and programs expect it
//! DIR/cs101/materials/index.md    a material without a module, if its name clashes with the index or syllabus
//! ```

use std::collections::BTreeSet;
use std::path::Path;

use lectern_frontend::features::courses::material::path_of;
use lectern_frontend::features::courses::mirror_dir::{Content, MirrorDir, MirrorFile, SyncOutcome};
use lectern_frontend::features::courses::{course, mirror_dir};
use lectern_frontend::features::coursework::transfer::local_name_with_slashes;
use lectern_frontend::files::safe_filename;
use lectern_frontend::session::args::{CourseArg, ForceArg};
use lectern_frontend::session::{Result, Session};
use lectern_frontend::text;
use lectern_proto::v1;
use serde_json::{Value, json};

use super::args::MirrorArgs;

/// The file name of a course's table of contents.
const INDEX: &str = "index.md";
const SYLLABUS: &str = "syllabus.md";

pub async fn run(args: MirrorArgs, session: &Session) -> Result<()> {
    let courses = if args.courses.is_empty() { list_courses(session).await? } else { args.courses };
    let mut done = Vec::new();
    for course in courses {
        let dir = args.dir.join(safe_filename::component(&course.to_string()));
        let files = mirror(&course, &dir, args.force, session).await?;
        done.push((course, dir, files));
    }
    let value = |(course, dir, files): &(CourseArg, std::path::PathBuf, Vec<(String, SyncOutcome)>)| json!({"course": course.to_string(), "files": mirror_dir::to_json(dir, files)});
    session.show(json!({"courses": done.iter().map(value).collect::<Value>()}), || {
        let lines: Vec<String> = done.iter().map(|(_, dir, files)| mirror_dir::describe(dir, files)).collect();
        if lines.is_empty() { course::NO_COURSES.into() } else { lines.join("\n") }
    })
}

async fn list_courses(session: &Session) -> Result<Vec<CourseArg>> {
    let courses = session.list(v1::ListCoursesRequest::default()).await?;
    Ok(courses.iter().map(|course| CourseArg::new(&course.slug)).collect())
}

async fn mirror(
    course_arg: &CourseArg,
    dir: &Path,
    force: ForceArg,
    session: &Session,
) -> Result<Vec<(String, SyncOutcome)>> {
    let course_info = course::get(course_arg, session).await?;
    let modules = session.list(v1::ListModulesRequest { course: course_arg.to_string(), ..Default::default() }).await?;
    let materials =
        session.list(v1::ListMaterialsRequest { course: course_arg.to_string(), ..Default::default() }).await?;
    let mut folder = MirrorDir::open(dir, &format!("materials of {course_arg}"))?;
    folder.sync(files(&course_info, &modules, &materials), force, session).await
}

fn files(course_info: &v1::Course, modules: &[v1::Module], materials: &[v1::Material]) -> Vec<MirrorFile> {
    let placed = place(modules, materials);
    let bytes =
        |path: &str, text: &str| MirrorFile { path: path.into(), content: Content::Bytes(text.as_bytes().into()) };
    let index = bytes(INDEX, &index(course_info, &placed));
    let syllabus = (!course_info.syllabus.is_empty()).then(|| bytes(SYLLABUS, &course_info.syllabus));

    let stored = placed.into_iter().map(|Placed { material, path, .. }| MirrorFile {
        path,
        content: Content::Stored(material.file.clone().unwrap_or_default()),
    });
    syllabus.into_iter().chain(stored).chain([index]).collect()
}

/// A material with its place in the mirror.
struct Placed<'a> {
    material: &'a v1::Material,
    /// Empty for a material without a module.
    module_name: &'a str,
    path: String,
}

/// Chooses the materials' paths, in the order of their modules. A material keeps its own path if that is free.
fn place<'a>(modules: &'a [v1::Module], materials: &'a [v1::Material]) -> Vec<Placed<'a>> {
    let mut placed = Vec::new();
    for (module_id, module_name) in modules.iter().map(|it| (&*it.module_id, &*it.name)).chain([("", "")]) {
        let in_module = materials.iter().filter(|material| material.module_id == module_id);
        placed.extend(in_module.map(|material| Placed { material, module_name, path: path(module_name, material) }));
    }

    let without_own_path = placed.iter().filter(|it| !path_of(it.material).contains('/'));
    let mut taken: BTreeSet<String> = without_own_path.map(|it| it.path.to_lowercase()).collect();
    for it in &mut placed {
        let own_path = local_name_with_slashes(path_of(it.material));
        if own_path.contains('/') && taken.insert(own_path.to_lowercase()) {
            it.path = own_path;
        }
    }
    placed
}

fn index(course_info: &v1::Course, placed: &[Placed<'_>]) -> String {
    let mut paragraphs = vec![format!("# {}", text::clean(&course_info.title))];
    if !course_info.syllabus.is_empty() {
        paragraphs.push(format!("- [Syllabus](<{SYLLABUS}>)"));
    }
    for module in placed.chunk_by(|one, next| one.material.module_id == next.material.module_id) {
        if !module[0].module_name.is_empty() {
            paragraphs.push(format!("## {}", text::clean(module[0].module_name)));
        }
        let links = module.iter().map(|it| format!("- [{}](<{}>)", text::clean(&it.material.title), it.path));
        paragraphs.push(links.collect::<Vec<_>>().join("\n"));
    }
    paragraphs.join("\n\n") + "\n"
}

/// Returns a material's path in the mirror. The path doesn't depend on other materials, so it stays the same when they
/// change.
fn path(module_name: &str, material: &v1::Material) -> String {
    let name = material.file.as_ref().map_or_default(|file| file.name.as_str());
    let extension =
        Path::new(name).extension().and_then(|extension| extension.to_str()).map(|extension| format!(".{extension}"));
    let file = safe_filename::component(&format!("{}{}", material.slug, extension.unwrap_or_default()));
    match module_name {
        "" if [INDEX, SYLLABUS].contains(&&*file.to_lowercase()) => format!("materials/{file}"),
        "" => file,
        name => format!("{}/{file}", safe_filename::component(name)),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn material(slug: &str, module_id: &str, name: &str) -> v1::Material {
        v1::Material {
            slug: slug.into(),
            title: format!("Title of {slug}"),
            module_id: module_id.into(),
            file: Some(v1::FileRef { name: name.into(), ..v1::FileRef::default() }),
            ..v1::Material::default()
        }
    }

    #[test]
    fn index_has_links_to_materials_in_module_folders() {
        let module = v1::Module { module_id: "m1".into(), name: "Week 1: Names".into(), ..v1::Module::default() };
        let course_info = v1::Course { title: "Names".into(), syllabus: "Read.".into(), ..v1::Course::default() };
        let materials = [material("notes", "m1", "N.PDF"), material("card", "", "card")];
        let files = files(&course_info, &[module], &materials);
        let paths: Vec<&str> = files.iter().map(|file| &*file.path).collect();
        assert_eq!((paths[0], paths[2], paths[3]), ("syllabus.md", "card", "index.md"));
        assert!(paths[1].starts_with("Week 1_ Names~") && paths[1].ends_with("/notes.PDF"), "{paths:?}");
        let Content::Bytes(index) = &files[3].content else { panic!("the index is words") };
        let index = String::from_utf8_lossy(index);
        assert!(index.contains(&format!("## Week 1: Names\n\n- [Title of notes](<{}>)\n", paths[1])), "{index}");
        assert!(index.ends_with("\n- [Title of card](<card>)\n"), "{index}");
    }

    #[test]
    fn material_does_not_overwrite_index_or_syllabus() {
        let course_info = v1::Course { syllabus: "Read.".into(), ..v1::Course::default() };
        let files = files(&course_info, &[], &[material("index", "", "index.md"), material("syllabus", "", "S.MD")]);
        let paths: Vec<&str> = files.iter().map(|file| &*file.path).collect();
        assert_eq!(paths, ["syllabus.md", "materials/index.md", "materials/syllabus.MD", "index.md"]);
    }
}
