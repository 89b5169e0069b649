//! Chooses the system that a bundle's environment is built on.

use std::path::Path;

use lectern_frontend::session::Result;

use crate::contracts::bundle::Bundle;
use crate::environment::image::{DEFAULT_IMAGE, ImageRef, Images};
use crate::environment::runner::Runner;
use crate::environment::system::System;

impl Runner {
    /// Returns the system for a bundle. This may contact the registry that `image` names, which needs approval.
    ///
    /// The first of these is used: `image`, the runner's own system if it isn't the host, the image named after the
    /// bundle's contract, the default image, and the host.
    pub fn system_for(&self, bundle: &Bundle, image: Option<&ImageRef>) -> Result<System> {
        let images = Images::new(self.state());
        if let Some(image) = image {
            return images.get(image).map(System::Image);
        }
        match &self.system {
            System::Host => {}
            System::Folder(folder) if folder == Path::new("/") => return Ok(System::Host),
            chosen => return Ok(chosen.clone()),
        }
        for name in [bundle.contract.name(), DEFAULT_IMAGE] {
            if let Some(image) = images.find(name)? {
                return Ok(System::Image(image));
            }
        }
        Ok(System::Host)
    }
}
