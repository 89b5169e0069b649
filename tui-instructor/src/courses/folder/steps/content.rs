//! Plans the requests that create and update modules, materials, saved comments and announcements.

use std::collections::BTreeMap;

use lectern_course::{Kind, PartId};
use lectern_proto::v1;

use super::{Planner, Write};

impl Planner<'_> {
    /// Returns true for a new picture in a published course. It is uploaded last, because students can see a picture
    /// that no text uses yet.
    pub(super) fn waits_for_texts(&self, part: &PartId) -> bool {
        let file_name = self.wanted.get(part).and_then(|it| it.get("file")["name"].as_str());
        self.live.is_published && self.is_new(part) && file_name.is_some_and(lectern_documents::markdown::is_picture)
    }

    /// Returns the new positions that make the server list these modules or materials in the order of `parts`. Returns
    /// an empty map if the order is already right.
    fn new_positions(&self, parts: &[PartId]) -> BTreeMap<PartId, u32> {
        let position = |part: &PartId| self.live.numbers.get(part).copied();
        // The server sorts by position and then by age. It adds new parts at the end.
        if parts
            .is_sorted_by_key(|part| (position(part).unwrap_or(u32::MAX), self.waits_for_texts(part), self.id(part)))
        {
            return BTreeMap::new();
        }
        let numbered = parts.iter().zip(1_u32..);
        numbered
            .filter(|&(part, number)| position(part) != Some(number))
            .map(|(part, number)| (part.clone(), number))
            .collect()
    }

    /// Returns the revision to send when updating a module or material. Returns `None` without a merge base.
    fn base_revision(&mut self, part: &PartId) -> Option<u64> {
        self.live.base.is_some().then_some(self.next_revision(part))
    }

    pub(super) fn modules(&mut self) {
        let target = self.target;
        let parts: Vec<PartId> = target.modules.iter().map(|it| PartId::new(Kind::Module, &it.key)).collect();
        let positions = self.new_positions(&parts);
        for (module, part) in target.modules.iter().zip(&parts) {
            let is_new = self.is_new(part);
            if is_new {
                let (course, name) = (self.course.clone(), module.name.clone());
                let request = v1::CreateModuleRequest { course, name, release_at_ms: module.release_at };
                self.push(part, Write::CreateModule(request));
            }
            if positions.contains_key(part) || (!is_new && self.differs(part)) {
                let request = v1::UpdateModuleRequest {
                    course: self.course.clone(),
                    module_id: String::new(),
                    name: Some(module.name.clone()),
                    position: positions.get(part).copied(),
                    release_at_ms: Some(module.release_at.unwrap_or(0)),
                    base_revision: self.base_revision(part),
                };
                self.push(part, Write::UpdateModule(request)).module = Some(module.key.clone());
            }
        }
    }

    pub(super) fn materials(&mut self) {
        let target = self.target;
        for materials in target.materials.chunk_by(|a, b| a.module == b.module) {
            let parts: Vec<PartId> = materials.iter().map(|it| PartId::new(Kind::Material, &it.slug)).collect();
            let positions = self.new_positions(&parts);
            for (material, part) in materials.iter().zip(&parts) {
                let module = material.module.and_then(|number| target.modules.get(number - 1)).map(|it| it.key.clone());
                let (is_new, files) = (self.is_new(part), Some(vec![material.file.clone()]));
                if is_new {
                    let request = v1::CreateMaterialRequest {
                        course: self.course.clone(),
                        slug: material.slug.clone(),
                        title: material.title.clone(),
                        release_at_ms: material.release_at,
                        ..Default::default()
                    };
                    let step = self.push(part, Write::CreateMaterial(request));
                    (step.module, step.files) = (module.clone(), files.clone());
                }
                if positions.contains_key(part) || (!is_new && self.differs(part)) {
                    let request = v1::UpdateMaterialRequest {
                        course: self.course.clone(),
                        material: material.slug.clone(),
                        title: Some(material.title.clone()),
                        module_id: None,
                        position: positions.get(part).copied(),
                        release_at_ms: Some(material.release_at.unwrap_or(0)),
                        upload_id: None,
                        base_revision: self.base_revision(part),
                    };
                    let files = files.filter(|_| !is_new && self.differs_in(part, "file"));
                    let step = self.push(part, Write::UpdateMaterial(request));
                    (step.module, step.files) = (module, files);
                }
            }
        }
    }

    pub(super) fn comments_and_announcements(&mut self) {
        let target = self.target;
        for comment in &target.comments {
            let part = PartId::of_comment(&comment.text);
            if self.is_new(&part) {
                let (course, text) = (self.course.clone(), comment.text.clone());
                let request = v1::SaveCommentRequest { course, text, shared: true, comment_id: String::new() };
                self.push(&part, Write::SaveComment(request));
            }
        }
        for it in &target.announcements {
            let part = PartId::new(Kind::Announcement, &it.key);
            let (course, title, body) = (self.course.clone(), it.title.clone(), it.body.clone());
            if self.is_new(&part) {
                let sections = it.sections.clone();
                let request = v1::CreateAnnouncementRequest { course, title, body, sections, ..Default::default() };
                self.push(&part, Write::CreateAnnouncement(request));
            } else if self.differs(&part) {
                let request = v1::UpdateAnnouncementRequest {
                    course,
                    announcement_id: self.id(&part),
                    title: self.differs_in(&part, "title").then_some(title),
                    body: self.differs_in(&part, "body").then_some(body),
                    base_revision: u32::try_from(self.next_revision(&part)).ok(),
                };
                let note = format!("{part} keeps its sections, because it is posted already");
                let note = self.differs_in(&part, "sections").then_some(note);
                self.push(&part, Write::UpdateAnnouncement(request)).note = note;
            }
        }
    }
}
