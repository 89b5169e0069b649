"""The Debian packages that the drill installs."""

import re
import shutil
import subprocess
from dataclasses import dataclass
from pathlib import Path

from . import host
from .errors import Unprepared

NAMES = ("lectern", "lectern-server", "lectern-runner")


@dataclass(frozen=True)
class Packages:
    """The packages of one version."""

    files: dict[str, Path]
    version: str

    @staticmethod
    def find(folder: Path, names: tuple[str, ...] = NAMES) -> Packages:
        files = {}
        for name in names:
            found = list(folder.glob(f"{name}_*_amd64.deb"))
            if len(found) != 1:
                raise Unprepared(
                    f"{folder} must have one {name}_VERSION_amd64.deb, but has {len(found)}; see scripts/package"
                )
            files[name] = found[0]
        return Packages(files, host.run("dpkg-deb", "--field", files["lectern-server"], "Version").strip())

    def is_older_than(self, other: Packages) -> bool:
        return (
            subprocess.run(["dpkg", "--compare-versions", self.version, "lt", other.version], check=False).returncode
            == 0
        )

    def copy_to(self, folder: Path) -> None:
        for file in self.files.values():
            shutil.copy(file, folder)

    def repack_as_older(self, folder: Path) -> Packages:
        """Writes the same programs into `folder`, as packages with a lower version."""
        folder.mkdir()
        tree = folder / "tree"
        for file in self.files.values():
            host.run("dpkg-deb", "--raw-extract", file, tree)
            control = tree / "DEBIAN/control"
            control.write_text(
                control.read_text().replace(f"Version: {self.version}\n", f"Version: {self.version}~old\n")
            )
            host.run("dpkg-deb", "-Znone", "--build", tree, folder)
            shutil.rmtree(tree)
        return Packages.find(folder, tuple(self.files))

    def extract(self, name: str, folder: Path) -> Path:
        """Unpacks a package on the host, and returns the folder with its programs."""
        host.run("dpkg-deb", "--extract", self.files[name], folder)
        return folder / "usr/bin"

    def fill_in(self, command: str) -> str:
        """Replaces the packages' file names in one of the manual's commands with their paths in a guest."""
        return re.sub(r"\./([a-z-]+)_[^_ ]+_amd64\.deb", lambda match: self.in_guest(match[1]), command)

    def in_guest(self, name: str) -> str:
        return f"/mnt/files/{self.files[name].name}"
