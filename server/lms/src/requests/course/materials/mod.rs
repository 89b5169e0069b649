//! Course materials and the modules that group them. Staff create and edit both.
//!
//! Students can see a material once its own release date and its module's release date have both passed. Until then,
//! the material is left out of their lists and can't be looked up by name. A picture also waits for its text
//! (`course/materials/pictures.rs`).
//!
//! Modules and materials are sorted by position, then by age. Materials without a module come first.

pub(crate) mod openings;
mod pictures;

use std::collections::BTreeMap;

use lectern_proto::internal::v1::{CourseRecord, FileRecord, FileUse, MaterialRecord, ModuleRecord};
use lectern_proto::v1::{self, EventKind, MaterialKind};

use crate::access::prelude::*;
use crate::records::former_students::FormerStudents;
use crate::records::section_view::SectionView;
use crate::records::{dates, document};
use crate::requests::coursework::{files, uploads};
use crate::rules::{purge, schedule, stored_files};
use crate::store::hex::to_hex;
use crate::store::ids;
use crate::store::keys::Parts as _;
use crate::store::refusal::{Failure, check_revision};
use crate::store::tables::{Keyed, Prefix};

pub use openings::list_openings;
pub(crate) use openings::mark_opened;
use pictures::PictureUses;

/// Adds a module after the course's existing modules.
pub(crate) fn create_module(
    tx: &mut Tx<'_, '_>,
    request: &v1::CreateModuleRequest,
) -> Result<v1::CreateModuleResponse> {
    let mut access = tx.course(&request.course, Role::Staff)?;
    let name = validate::line("name", &request.name)?;
    dates::check_time("release_at_ms", request.release_at_ms)?;
    require_capacity(tx, &access, tables::Modules, limits::MODULES_PER_COURSE)?;
    access.course.last_module_position += 1;
    let module = v1::Module {
        module_id: tx.ids.next_id(),
        name,
        position: access.course.last_module_position,
        release_at_ms: request.release_at_ms,
        revision: 0,
        released_by_hand: false,
    };
    let course_id = access.course.id().to_owned();
    tx.put(tables::Courses, &course_id, &access.course);
    put_module(tx, &course_id, &module);
    Ok(v1::CreateModuleResponse { module: Some(module) })
}

/// Changes a module's name, position or release date.
pub(crate) fn update_module(
    tx: &mut Tx<'_, '_>,
    request: &v1::UpdateModuleRequest,
) -> Result<v1::UpdateModuleResponse> {
    let access = tx.course(&request.course, Role::Staff)?;
    let course_id = access.course.id();
    let mut module = open_module(tx, course_id, &request.module_id)?;
    module.revision = next_revision(request.base_revision, module.revision, &module.name)?;
    if let Some(name) = &request.name {
        module.name = validate::line("name", name)?;
    }
    module.position = request.position.unwrap_or(module.position);
    if let Some(date) = request.release_at_ms {
        let was_held_back = module.release_at_ms.is_some() && records_releases(&access);
        module.release_at_ms = parse_release_date(date)?;
        module.released_by_hand = (module.released_by_hand || was_held_back) && module.release_at_ms.is_none();
    }
    put_module(tx, course_id, &module);
    Ok(v1::UpdateModuleResponse { module: Some(module) })
}

/// Deletes a module. Refuses if the module still contains materials.
pub(crate) fn delete_module(
    tx: &mut Tx<'_, '_>,
    request: &v1::DeleteModuleRequest,
) -> Result<v1::DeleteModuleResponse> {
    let access = tx.course(&request.course, Role::Staff)?;
    let course_id = access.course.id();
    let module = open_module(tx, course_id, &request.module_id)?;
    let materials = tx.store.scan(tables::Materials, course_id, limits::MATERIALS_PER_COURSE)?;
    if let Some(inside) = materials.iter().find(|material| material.module_id == module.module_id) {
        return refuse(because::module_in_use(&inside.slug, &module.name));
    }
    tx.delete(tables::Modules, (course_id, &module.module_id));
    emit_module_event(tx, course_id, &module);
    Ok(v1::DeleteModuleResponse {})
}

/// Returns the modules of a course that the caller may see, in order.
pub fn list_modules(view: &View<'_>, request: &v1::ListModulesRequest) -> Result<v1::ListModulesResponse> {
    let access = CourseAccess::open(view.store, view.actor, &request.course)?;
    let page = PageRequest::new(request.page_size, &request.page_token)?;
    let modules = modules(view.store, &access.course)?;
    let visible = modules.into_iter().filter(|module| access.is_staff() || is_released(view, module.release_at_ms));
    let sorted = visible.map(|module| ((module.position, &*module.module_id).encode(), module)).collect();
    let (modules, next_page_token) = paginate(sorted, &page);
    Ok(v1::ListModulesResponse { modules, next_page_token })
}

/// Adds a material after the existing ones. The upload must contain exactly one file.
pub(crate) fn create_material(
    tx: &mut Tx<'_, '_>,
    request: &v1::CreateMaterialRequest,
) -> Result<v1::CreateMaterialResponse> {
    let mut access = tx.course(&request.course, Role::Staff)?;
    let course_id = access.course.id().to_owned();
    validate::slug("slug", &request.slug)?;
    let title = validate::line("title", &request.title)?;
    dates::check_time("release_at_ms", request.release_at_ms)?;
    require_module(tx, &course_id, &request.module_id)?;
    require_capacity(tx, &access, tables::Materials, limits::MATERIALS_PER_COURSE)?;
    let slug_key = (&*course_id, &*request.slug);
    if tx.store.contains(tables::MaterialsBySlug, slug_key)? {
        return refuse(because::material_exists(&access.course.slug, &request.slug));
    }
    let material_id = tx.ids.next_id();
    let file = take_upload(tx, &course_id, &request.upload_id, &material_id)?;
    access.course.last_material_position += 1;
    tx.put(tables::Courses, &course_id, &access.course);
    tx.put_raw(tables::MaterialsBySlug, slug_key, material_id.clone().into_bytes());
    let material = MaterialRecord {
        course_id: course_id.into(),
        slug: request.slug.clone(),
        title,
        kind: kind_of(&file.name).into(),
        file_id: file.file_id,
        module_id: request.module_id.clone(),
        position: access.course.last_material_position,
        release_at_ms: request.release_at_ms,
        created_at_ms: tx.now_ms(),
        opened_count: 0,
        revision: 0,
        released_by_hand: false,
        material_id,
    };
    put_material(tx, &material)?;
    Ok(v1::CreateMaterialResponse { material: Some(to_proto(&tx.view(), &access, material)?) })
}

/// Changes a material, or replaces its file.
pub(crate) fn update_material(
    tx: &mut Tx<'_, '_>,
    request: &v1::UpdateMaterialRequest,
) -> Result<v1::UpdateMaterialResponse> {
    let access = tx.course(&request.course, Role::Staff)?;
    let course_id = access.course.id();
    let mut material = find(&*tx.store, course_id, &request.material)?.ok_or_else(|| no_material(&request.material))?;
    material.revision = next_revision(request.base_revision, material.revision, &material.slug)?;
    let had_date = material.release_at_ms.is_some();
    let was_hidden = !released_with_module(&tx.view(), &material)?;
    if let Some(title) = &request.title {
        material.title = validate::line("title", title)?;
    }
    if let Some(module_id) = &request.module_id {
        require_module(tx, course_id, module_id)?;
        material.module_id.clone_from(module_id);
    }
    material.position = request.position.unwrap_or(material.position);
    if let Some(date) = request.release_at_ms {
        material.release_at_ms = parse_release_date(date)?;
    }
    if material.release_at_ms.is_some() {
        material.released_by_hand = false;
    } else if (had_date || was_hidden) && records_releases(&access) {
        material.released_by_hand |= released_with_module(&tx.view(), &material)?;
    }
    if let Some(upload_id) = &request.upload_id {
        let file = take_upload(tx, course_id, upload_id, &material.material_id)?;
        stored_files::delete_file(tx, &material.file_id)?;
        material.set_kind(kind_of(&file.name));
        material.file_id = file.file_id;
    }
    put_material(tx, &material)?;
    Ok(v1::UpdateMaterialResponse { material: Some(to_proto(&tx.view(), &access, material)?) })
}

/// Deletes a material and its file. The slug can then be reused.
pub(crate) fn delete_material(
    tx: &mut Tx<'_, '_>,
    request: &v1::DeleteMaterialRequest,
) -> Result<v1::DeleteMaterialResponse> {
    let access = tx.course(&request.course, Role::Staff)?;
    let course_id = access.course.id();
    let material = find(&*tx.store, course_id, &request.material)?.ok_or_else(|| no_material(&request.material))?;
    let id = &material.material_id;
    stored_files::delete_file(tx, &material.file_id)?;
    tx.delete(tables::Materials, (course_id, id));
    tx.delete(tables::MaterialsBySlug, (course_id, &material.slug));
    purge::delete_openings(tx, course_id, id, purge::OPENINGS_PER_BATCH)?;
    let audience = audience(tx, &material)?;
    tx.event(EventKind::Material, course_id, id, audience);
    Ok(v1::DeleteMaterialResponse {})
}

/// Returns a material by slug or id, if the caller may see it.
pub fn get_material(view: &View<'_>, request: &v1::GetMaterialRequest) -> Result<v1::GetMaterialResponse> {
    let access = CourseAccess::open(view.store, view.actor, &request.course)?;
    let material = open(view, &access, &request.material)?;
    Ok(v1::GetMaterialResponse { material: Some(to_proto(view, &access, material)?) })
}

/// Returns a sorted list of the materials in a course or in one module. Only includes materials that the caller may
/// see.
pub fn list_materials(view: &View<'_>, request: &v1::ListMaterialsRequest) -> Result<v1::ListMaterialsResponse> {
    let access = CourseAccess::open(view.store, view.actor, &request.course)?;
    let page = PageRequest::new(request.page_size, &request.page_token)?;
    let modules = modules(view.store, &access.course)?;
    let all = view.store.scan(tables::Materials, access.course.id(), limits::MATERIALS_PER_COURSE)?;
    let mut picture_keys = BTreeMap::new();
    for material in &all {
        picture_keys.extend(pictures::key_of(view.store, material)?.map(|key| (material.material_id.clone(), key)));
    }
    let uses =
        if picture_keys.is_empty() { PictureUses::default() } else { PictureUses::read(view, &access, view.store)? };
    let mut sorted = Vec::new();
    for material in all {
        let module = modules.iter().find(|module| module.module_id == material.module_id);
        let released = is_released(view, material.release_at_ms)
            && is_released(view, module.and_then(|it| it.release_at_ms))
            && !picture_keys.get(&material.material_id).is_some_and(|key| uses.hides(key));
        let wanted = request.module_id.is_empty() || request.module_id == material.module_id;
        if wanted && (released || access.is_staff()) {
            let module_position = module.map_or(0, |module| module.position);
            let key = (module_position, &*material.module_id, material.position, &*material.material_id).encode();
            sorted.push((key, material));
        }
    }
    let (records, next_page_token) = paginate(sorted, &page);
    let sections = SectionView::for_caller(view.store, &access)?;
    let former = FormerStudents::for_caller(view.store, &access)?;
    let shown = records.into_iter().map(|material| to_proto_with(view, &access, material, sections.as_ref(), &former));
    let mut materials: Vec<v1::Material> = shown.collect::<StoreResult<_>>()?;
    for material in &mut materials {
        material.used_by =
            picture_keys.get(&material.material_id).map_or_default(|key| uses.texts(key, access.is_staff()));
    }
    Ok(v1::ListMaterialsResponse { materials, next_page_token })
}

/// Returns the course's materials that were released after `since_ms`, each with its release time. Pictures are
/// left out, because they may belong to a hidden text.
pub(crate) fn released_after(
    view: &View<'_>,
    access: &CourseAccess,
    since_ms: i64,
) -> StoreResult<Vec<(MaterialRecord, i64)>> {
    let dated = release_times(view, access)?.into_iter();
    let mut released = Vec::new();
    for (material, at_ms) in dated.filter(|(_, at_ms)| since_ms < *at_ms && *at_ms <= view.now_ms) {
        if pictures::key_of(view.store, &material)?.is_none() {
            released.push((material, at_ms));
        }
    }
    Ok(released)
}

/// Returns all of the course's materials, each with the time at which it was or will be released.
pub(crate) fn release_times(view: &View<'_>, access: &CourseAccess) -> StoreResult<Vec<(MaterialRecord, i64)>> {
    let modules = modules(view.store, &access.course)?;
    let module_times: BTreeMap<&str, i64> =
        modules.iter().filter_map(|module| Some((&*module.module_id, module.release_at_ms?))).collect();
    let all = view.store.scan(tables::Materials, access.course.id(), limits::MATERIALS_PER_COURSE)?;
    let dated = all.into_iter().map(|material| {
        let release_at_ms = material.release_at_ms.max(module_times.get(&*material.module_id).copied());
        let at_ms = material.created_at_ms.max(release_at_ms.unwrap_or(0));
        (material, at_ms)
    });
    Ok(dated.collect())
}

/// Returns the material named in a `ReadPages` request, along with its file.
pub fn material_file(view: &View<'_>, request: &v1::ReadPagesRequest) -> Result<(v1::Material, FileRecord)> {
    let access = CourseAccess::open(view.store, view.actor, &request.course)?;
    let material = open(view, &access, &request.material)?;
    let file = files::open_file(view, &material.file_id)?;
    Ok((to_proto(view, &access, material)?, file))
}

/// Returns true if the material exists and the caller may see it.
pub(crate) fn is_visible(view: &View<'_>, access: &CourseAccess, material_id: &str) -> Result<bool> {
    match view.store.get(tables::Materials, (access.course.id(), material_id))? {
        Some(material) => Ok(may_see(view, access, &material)? && !is_hidden_picture(view, access, &material)?),
        None => Ok(false),
    }
}

/// Returns the audience for a material's events: the whole course if the material and its module are released,
/// otherwise only the staff.
pub(crate) fn audience(tx: &Tx<'_, '_>, material: &MaterialRecord) -> StoreResult<Audience> {
    let released = released_with_module(&tx.view(), material)?;
    Ok(if released { Audience::Course } else { Audience::Staff })
}

/// Looks up a material by slug or id. Refuses with `NOT_FOUND` if it doesn't exist or the caller may not see it.
pub(crate) fn open(view: &View<'_>, access: &CourseAccess, slug_or_id: &str) -> Result<MaterialRecord> {
    let material = open_released(view, access, slug_or_id)?;
    if is_hidden_picture(view, access, &material)? { Err(no_material(slug_or_id)) } else { Ok(material) }
}

fn is_hidden_picture(view: &View<'_>, access: &CourseAccess, material: &MaterialRecord) -> Result<bool> {
    match pictures::key_of(view.store, material)? {
        Some(key) if !access.is_staff() => pictures::is_hidden(view, access, &key),
        _ => Ok(false),
    }
}

/// Looks up a material, and checks only its release dates. Commands use this, because they must not parse texts.
fn open_released(view: &View<'_>, access: &CourseAccess, slug_or_id: &str) -> Result<MaterialRecord> {
    let material = find(view.store, access.course.id(), slug_or_id)?.ok_or_else(|| no_material(slug_or_id))?;
    if may_see(view, access, &material)? { Ok(material) } else { Err(no_material(slug_or_id)) }
}

fn find(store: &dyn Store, course_id: &CourseId, slug_or_id: &str) -> StoreResult<Option<MaterialRecord>> {
    if ids::is_id(slug_or_id)
        && let Some(material) = store.get(tables::Materials, (course_id, slug_or_id))?
    {
        return Ok(Some(material));
    }
    match store.get_raw(tables::MaterialsBySlug, (course_id, slug_or_id))? {
        Some(id) => store.get(tables::Materials, (course_id, &String::from_utf8_lossy(&id))),
        None => Ok(None),
    }
}

fn find_module(store: &dyn Store, course_id: &CourseId, module_id: &str) -> StoreResult<Option<v1::Module>> {
    let record = store.get(tables::Modules, (course_id, module_id))?;
    Ok(record.and_then(|record| record.module))
}

fn modules(store: &dyn Store, course: &CourseRecord) -> StoreResult<Vec<v1::Module>> {
    let records = store.scan(tables::Modules, course.id(), limits::MODULES_PER_COURSE)?;
    Ok(records.into_iter().filter_map(|record| record.module).collect())
}

fn may_see(view: &View<'_>, access: &CourseAccess, material: &MaterialRecord) -> StoreResult<bool> {
    let is_open = access.is_staff() || released_with_module(view, material)?;
    Ok(is_open && view.actor.delegation_allows_material(&material.material_id))
}

fn released_with_module(view: &View<'_>, material: &MaterialRecord) -> StoreResult<bool> {
    if !is_released(view, material.release_at_ms) {
        return Ok(false);
    }
    let module = find_module(view.store, material.course_id(), &material.module_id)?;
    Ok(is_released(view, module.and_then(|module| module.release_at_ms)))
}

fn is_released(view: &View<'_>, release_at_ms: Option<i64>) -> bool {
    release_at_ms.is_none_or(|release| release <= view.now_ms)
}

fn put_module(tx: &mut Tx<'_, '_>, course_id: &CourseId, module: &v1::Module) {
    let record = ModuleRecord { course_id: course_id.into(), module: Some(module.clone()) };
    tx.put(tables::Modules, (course_id, &module.module_id), &record);
    schedule::release(tx, module.release_at_ms, course_id, &module.module_id);
    emit_module_event(tx, course_id, module);
}

fn emit_module_event(tx: &mut Tx<'_, '_>, course_id: &CourseId, module: &v1::Module) {
    let released = is_released(&tx.view(), module.release_at_ms);
    let audience = if released { Audience::Course } else { Audience::Staff };
    tx.event(EventKind::Module, course_id, &module.module_id, audience);
}

fn put_material(tx: &mut Tx<'_, '_>, material: &MaterialRecord) -> Result<()> {
    let (course_id, id) = (material.course_id(), &material.material_id);
    tx.put(tables::Materials, (course_id, id), material);
    schedule::release(tx, material.release_at_ms, course_id, id);
    let audience = audience(tx, material)?;
    tx.event(EventKind::Material, course_id, id, audience);
    Ok(())
}

/// Finishes an upload for a material and returns its file. Refuses unless the upload has exactly one file.
fn take_upload(tx: &mut Tx<'_, '_>, course_id: &CourseId, upload_id: &str, material_id: &str) -> Result<FileRecord> {
    let session = uploads::course_session(tx, course_id, upload_id)?;
    let files = stored_files::finish_upload(tx, &session, FileUse::Material, material_id)?;
    match <[FileRecord; 1]>::try_from(files) {
        Ok([file]) => Ok(file),
        Err(files) => refuse(because::material_is_one_file(&files.len())),
    }
}

fn open_module(tx: &Tx<'_, '_>, course_id: &CourseId, module_id: &str) -> Result<v1::Module> {
    find_module(&*tx.store, course_id, module_id)?.ok_or_else(|| because::no_module(&module_id).into())
}

fn require_module(tx: &Tx<'_, '_>, course_id: &CourseId, module_id: &str) -> Result<()> {
    if module_id.is_empty() { Ok(()) } else { open_module(tx, course_id, module_id).map(drop) }
}

/// Refuses if the course already has `limit` rows in `table`.
fn require_capacity<T: Keyed>(tx: &Tx<'_, '_>, access: &CourseAccess, table: T, limit: usize) -> Result<()>
where
    for<'a> &'a CourseId: Prefix<T>,
{
    if tx.store.keys(table, access.course.id(), limit)?.len() < limit {
        return Ok(());
    }
    refuse(because::too_many_materials(&access.course.slug, &limit))
}

/// Checks the revision that an update of a module or material is based on. Returns the revision after the update.
fn next_revision(base: Option<u64>, current: u64, name: &str) -> Result<u64> {
    check_revision(base, current, || Ok(because::material_changed(&name)))?;
    Ok(current + 1)
}

/// Returns true if clearing a date counts as a release by hand. Before a course is published, it is only preparation.
fn records_releases(access: &CourseAccess) -> bool {
    access.course.state() != v1::CourseState::Unpublished
}

/// Validates the release date in an update request. A value of 0 clears the date.
fn parse_release_date(date_ms: i64) -> Result<Option<i64>> {
    let date = (date_ms != 0).then_some(date_ms);
    dates::check_time("release_at_ms", date)?;
    Ok(date)
}

/// Returns the material kind for a file name, based on its extension.
pub fn kind_of(file_name: &str) -> MaterialKind {
    match file_name.to_lowercase().rsplit_once('.') {
        Some((_, "pdf")) => MaterialKind::Pdf,
        Some((_, "txt" | "text")) => MaterialKind::Text,
        Some((_, "md" | "markdown")) => MaterialKind::Markdown,
        _ => MaterialKind::Other,
    }
}

fn to_proto(view: &View<'_>, access: &CourseAccess, material: MaterialRecord) -> Result<v1::Material> {
    // Finding the former students takes a scan of the class, which a material that nobody has opened doesn't need.
    let former = match material.opened_count {
        0 => FormerStudents::default(),
        _ => FormerStudents::for_caller(view.store, access)?,
    };
    Ok(to_proto_with(view, access, material, SectionView::for_caller(view.store, access)?.as_ref(), &former)?)
}

/// Converts a material to its API form. If the caller can only see some sections, `opened_count` only counts the
/// students in `sections`.
fn to_proto_with(
    view: &View<'_>,
    access: &CourseAccess,
    material: MaterialRecord,
    sections: Option<&SectionView>,
    former: &FormerStudents,
) -> StoreResult<v1::Material> {
    let opened_count = match sections {
        _ if !access.is_staff() => 0,
        Some(sections) => sections.opened(view.store, &material)?,
        None => former.others_opened(view.store, &material)?,
    };
    let opened_key = (material.course_id(), &*material.material_id, view.actor.user_id());
    Ok(v1::Material {
        opened: view.store.contains(tables::MaterialsOpened, opened_key)?,
        file: Some(document::file_ref_for(view.store, access, &material.file_id)?),
        kind: material.kind,
        opened_count,
        material_id: material.material_id,
        course_id: material.course_id,
        slug: material.slug,
        title: material.title,
        module_id: material.module_id,
        position: material.position,
        release_at_ms: material.release_at_ms,
        created_at_ms: material.created_at_ms,
        revision: material.revision,
        released_by_hand: material.released_by_hand,
        used_by: Vec::new(),
    })
}

/// Sorts `rows` by their keys, and returns the requested page along with the next page's token.
pub(super) fn paginate<T>(mut rows: Vec<(Vec<u8>, T)>, page: &PageRequest) -> (Vec<T>, String) {
    rows.sort_by(|(a, _), (b, _)| a.cmp(b));
    let after = page.after.as_deref();
    let mut rest = rows.into_iter().filter(|(key, _)| after.is_none_or(|after| &**key > after));
    let wanted: Vec<_> = rest.by_ref().take(page.rows).collect();
    let token = match (wanted.last(), rest.next()) {
        (Some((key, _)), Some(_)) => to_hex(key),
        _ => String::new(),
    };
    (wanted.into_iter().map(|(_, row)| row).collect(), token)
}

fn no_material(name: &str) -> Failure {
    because::no_material(&name).into()
}

#[cfg(test)]
mod tests;
