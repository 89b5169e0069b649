"""Builds the guests' Debian systems with mmdebstrap(1), and caches them."""

import hashlib
import os
import shutil
from dataclasses import dataclass
from pathlib import Path

from . import host
from .errors import Unprepared

GUEST_FILES = Path(__file__).with_name("guest")
CACHE = Path(os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache") / "lectern/machine-drill"

SYSTEM = "linux-image-cloud-amd64 tiny-initramfs systemd-sysv systemd-timesyncd dbus kmod iproute2 sudo openssh-server"
# The guests have no package sources, so they must already have what Lectern's packages depend on.
DEPENDENCIES = "ca-certificates libstdc++6 bubblewrap skopeo umoci mmdebstrap"
SLIM = [f"--dpkgopt=path-exclude=/usr/share/{folder}/*" for folder in ("doc", "info", "locale", "man")]


@dataclass(frozen=True)
class Recipe:
    suite: str
    packages: str


SERVER = Recipe("bookworm", f"{SYSTEM} {DEPENDENCIES} libeatmydata1")
# Debian 12 has neither `docker compose` nor `docker build --build-context`.
DOCKER_HOST = Recipe("trixie", f"{SYSTEM} {DEPENDENCIES} docker.io docker-cli docker-buildx docker-compose")


@dataclass(frozen=True)
class Image:
    """A system that guests share. Each guest writes to an overlay of its own."""

    folder: Path

    @property
    def disk(self) -> Path:
        return self.folder / "disk.img"

    @property
    def kernel(self) -> Path:
        return self.folder / "vmlinuz"

    @property
    def ssh_key(self) -> Path:
        return self.folder / "key"


def guest_image(recipe: Recipe, mirror: str | None) -> Image:
    """Returns the cached image. Builds it if the recipe or a file in guest/ has changed."""
    inputs = [repr(recipe).encode(), *(file.read_bytes() for file in sorted(GUEST_FILES.iterdir()))]
    folder = CACHE / f"{recipe.suite}-{hashlib.sha256(b''.join(inputs)).hexdigest()[:12]}"
    if folder.exists():
        return Image(folder)

    print(f"Building a guest with Debian {recipe.suite} in {CACHE} …", flush=True)
    for outdated in CACHE.glob(f"{recipe.suite}-*"):
        shutil.rmtree(outdated)
    draft = Image(CACHE / f"{recipe.suite}-draft")
    root = draft.folder / "root"
    draft.folder.mkdir(parents=True)

    bootstrap(recipe, root, mirror)
    host.run("ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-C", "machine-drill", "-f", draft.ssh_key)
    host.run(GUEST_FILES / "configure", root, draft.ssh_key.with_suffix(".pub"))
    shutil.copy(next(root.glob("boot/vmlinuz-*")), draft.kernel)
    host.run("mkfs.ext4", "-q", "-d", root, draft.disk, "16G")

    shutil.rmtree(root)
    return Image(draft.folder.rename(folder))


def container_base(mirror: str | None) -> Path:
    """Returns an archive that stands in for the Dockerfile's base image, because the guests reach no registry."""
    archive = CACHE / "container-base.tar"
    if not archive.exists():
        print(f"Building the containers' base image in {CACHE} …", flush=True)
        CACHE.mkdir(parents=True, exist_ok=True)
        draft = CACHE / "draft.tar"
        bootstrap(Recipe("bookworm", "ca-certificates libstdc++6"), draft, mirror)
        draft.rename(archive)
    return archive


def bootstrap(recipe: Recipe, target: Path, mirror: str | None) -> None:
    """Installs Debian into a folder or an archive, and leaves it without package sources or name servers."""
    host.run(
        "mmdebstrap",
        "--variant=apt",
        "--architectures=amd64",
        f"--include={recipe.packages}",
        *SLIM,
        '--customize-hook=cd "$1" && rm -f etc/apt/sources.list etc/resolv.conf',
        recipe.suite,
        target,
        f"deb {mirror or host_mirror()} {recipe.suite} main",
    )


def host_mirror() -> str:
    """Returns the Debian mirror in the host's apt settings."""
    mirrors = host.run("apt-get", "indextargets", "--format", "$(REPO_URI)", "Label: Debian").split()
    if not mirrors:
        raise Unprepared("apt knows no Debian mirror on this host; run `apt-get update`, or pass --mirror URL")
    return mirrors[0]
