"""One virtual machine under qemu, with its own kernel and disk."""

import os
import shutil
import subprocess
from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path

from . import host, network
from .clock import Clock
from .errors import Unprepared, expect
from .image import Image
from .progress import wait_for
from .shell import Result, execute

HAS_KVM = os.access("/dev/kvm", os.R_OK | os.W_OK)
# Nehalem is the oldest model with x86-64-v2, which the programs need.
PROCESSOR = ["-accel", "kvm", "-cpu", "host"] if HAS_KVM else ["-accel", "tcg", "-cpu", "Nehalem,+rdrand"]
# The second line only saves time under emulation.
KERNEL_OPTIONS = (
    "root=/dev/nvme0n1 rw rootwait console=ttyS0 quiet systemd.show_status=1 panic=-1 "
    "rootflags=noinit_itable mitigations=off norandmaps tsc=reliable no_timer_check cryptomgr.notests init_on_alloc=0"
)
SSH_OPTIONS = (
    "BatchMode=yes IdentitiesOnly=yes IdentityAgent=none KexAlgorithms=curve25519-sha256 LogLevel=error ConnectTimeout=300 "
    "StrictHostKeyChecking=no UserKnownHostsFile=/dev/null ControlMaster=auto ControlPersist=yes"
)


@dataclass(frozen=True)
class Hardware:
    """What all machines of a drill have in common."""

    image: Image
    clock: Clock
    # A read-only disk, which the guest mounts at /mnt/files.
    files: Path


class Machine:
    def __init__(self, number: int, folder: Path, hardware: Hardware, backup_disk: Path | None = None) -> None:
        """Creates a machine that is switched off. It mounts `backup_disk` at /mnt/backup."""
        self.number = number
        self.name = folder.name
        self.host_name = network.NAMES[number]
        self.folder = folder
        self.hardware = hardware
        self.backup_disk = backup_disk
        self.qemu: subprocess.Popen[bytes] | None = None

        folder.mkdir()
        host.run("qemu-img", "create", "-f", "qcow2", "-F", "raw", "-b", hardware.image.disk, folder / "disk.qcow2")

    @property
    def is_on(self) -> bool:
        return self.qemu is not None and self.qemu.poll() is None

    def switch_on(self) -> None:
        # With cache=unsafe, a guest's sync reaches the host's memory but not its disk. That is enough, because only the
        # guest loses power.
        command = [
            *self.hardware.clock.follower(),
            *("qemu-system-x86_64", *PROCESSOR, "-m", "2048", "-nodefaults", "-display", "none", "-no-reboot"),
            *("-serial", "stdio", "-kernel", str(self.hardware.image.kernel)),
            *("-append", f"{KERNEL_OPTIONS} systemd.hostname={self.host_name.split('.')[0]}"),
            *("-drive", f"file={self.folder}/disk.qcow2,format=qcow2,cache=unsafe,if=none,id=root"),
            *("-device", "nvme,drive=root,serial=root"),
            *("-drive", f"file={self.hardware.files},format=raw,if=virtio,readonly=on"),
            *network.qemu_options(self.number),
        ]
        if self.backup_disk:
            command += ["-drive", f"file={self.backup_disk},format=raw,cache=unsafe,if=virtio"]

        with (self.folder / "console.log").open("ab") as console:
            self.qemu = subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=console, stderr=console)

    def await_ssh(self) -> None:
        def answers() -> None:
            if not self.is_on:
                raise Unprepared(f"qemu has stopped; {self.folder}/console.log says why")
            self.run("true")

        wait_for(f"{self.name} to boot", answers)

    def reboot(self) -> None:
        """Shuts down cleanly, and boots again."""
        # The connection may close before the command answers.
        self.attempt("sudo systemctl reboot")

        def is_off() -> None:
            expect(not self.is_on, "it still runs")

        wait_for(f"{self.name} to shut down", is_off)
        boot([self])

    def attempt(self, command: str, stdin: str = "") -> Result:
        """Runs a shell command as the operator."""
        options = [f"-o{option}" for option in SSH_OPTIONS.split()]
        ssh = ["ssh", "-F", "none", "-i", str(self.hardware.image.ssh_key), "-S", f"{self.folder}/ssh", *options]
        return execute(f"{self.name}$ {command}", [*ssh, f"op@{network.loopback(self.number)}", command], stdin)

    def run(self, command: str, stdin: str = "") -> str:
        """Runs a shell command that must succeed, and returns its output."""
        return self.attempt(command, stdin).ok()


def boot(machines: Sequence[Machine]) -> None:
    for machine in machines:
        machine.switch_on()
    for machine in machines:
        machine.await_ssh()


def cut_power(machines: Sequence[Machine]) -> None:
    """Stops the machines at the same moment. Whatever their kernels haven't written to disk is lost."""
    running = [machine.qemu for machine in machines if machine.qemu]
    for qemu in running:
        qemu.kill()
    for qemu in running:
        qemu.wait()


def make_disk(disk: Path, contents: Path | None = None) -> Path:
    """Creates a disk image, and moves the folder `contents` into it."""
    options = ["-d", str(contents)] if contents else []
    host.run("mkfs.ext4", "-q", *options, disk, "8G")
    if contents:
        shutil.rmtree(contents)
    return disk
