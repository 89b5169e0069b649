"""One machine that runs compose.yaml under Docker. Its runner is a package, because the image has none."""

import shutil
from pathlib import Path

from .audit import check_stored
from .drill import ADDRESS, ADMIN_CODE, Drill, Site
from .errors import expect
from .host import REPOSITORY
from .machine import Hardware, Machine, boot, cut_power, make_disk
from .manual import printed
from .monitor import await_clean_doctor, await_voters
from .progress import passed, wait_for

NODES = ("node1", "node2", "node3")
CLONE = ("compose.yaml", "Dockerfile", ".dockerignore", "data/ops/container/lectern-container")
PROGRAMS = {
    "lectern": ["lectern-monitor"],
    "lectern-server": ["lectern-server", "lectern-extract"],
    "lectern-tutor": ["lectern-tutor"],
}


class ComposeDrill(Drill):
    STEPS = ("cut-all", "lose-volume", "restore")

    def __init__(self, site: Site, container_base: Path) -> None:
        super().__init__(site)
        files = site.folder / "files"
        (files / "programs").mkdir(parents=True)
        shutil.copy(container_base, files / "base.tar")
        shutil.copy(site.packages.files["lectern-runner"], files)

        for package, programs in PROGRAMS.items():
            extracted = site.packages.extract(package, site.folder / "apps")
            for program in programs:
                shutil.copy(extracted / program, files / "programs")
        for path in CLONE:
            (files / "clone" / path).parent.mkdir(parents=True, exist_ok=True)
            shutil.copy(REPOSITORY / path, files / "clone" / path)

        hardware = Hardware(site.image, site.clock, make_disk(site.folder / "files.img", files))
        self.machine = Machine(1, site.folder / "cs", hardware)
        self.machines = [self.machine]

    def run_monitor(self, arguments: str) -> str:
        return self.in_clone(f"docker compose exec node2 lectern-container monitor {arguments}")

    def journal_command(self) -> str:
        return "sudo journalctl --no-pager; cd clone && sudo docker compose logs --timestamps"

    def in_clone(self, command: str, stdin: str = "") -> str:
        return self.machine.run(f"cd clone && sudo {command}", stdin)

    def install(self) -> None:
        boot(self.machines)
        self.machine.run("cp -r /mnt/files/clone .")
        self.in_clone("docker import /mnt/files/base.tar base")
        # Compose builds only the images that are missing, so it won't compile Lectern.
        tags = " ".join(f"--tag lectern-{service}" for service in (*NODES, "invite", "backup"))
        # Docker 26 looks up the image of the stage `build` even if nothing uses it, so replace that stage too.
        stages = " ".join(f"--build-context {stage}=/mnt/files/programs" for stage in ("build", "programs"))
        self.in_clone(f"docker build --build-arg BASE=base {stages} {tags} .")
        passed("the Dockerfile has built an image from the packages' programs")

        *start, show_log = self.manual.compose_start
        for command in start:
            self.in_clone(command)
        # The power cut is meant for Lectern's data, not for the clone or for Docker's image.
        self.machine.run("sync")
        self.await_healthy(*NODES)
        address = self.address()
        self.course.admin.read("connect", address)
        await_voters(self.course, len(NODES))
        code = printed(ADMIN_CODE, self.in_clone(show_log))
        passed("three containers are healthy voters")

        self.add_runner(self.machine, self.site.packages)
        self.course.create(address, code)
        # Docker would run this health check only after a minute of the guest's time.
        has_backup = "docker exec lectern-backup-1 lectern-container has-backup"
        wait_for("the first backup", lambda: self.in_clone(has_backup), pause_seconds=20)
        for command in self.manual.compose_copy_backups:
            self.in_clone(command)
        self.in_clone("test -s backup-passphrase -a -s backups/repository.json")
        passed("the service `backup` has made and verified a backup")

        await_clean_doctor(self.run_monitor)
        self.course.submit_once()

    def address(self) -> str:
        return printed(ADDRESS, self.in_clone(self.manual.compose_address))

    def await_cluster(self) -> None:
        await_voters(self.course, len(NODES))
        self.await_healthy(*NODES)

    def await_healthy(self, *services: str) -> None:
        def are_healthy() -> None:
            containers = " ".join(f"lectern-{service}-1" for service in services)
            states = self.in_clone(f"docker inspect --format '{{{{.State.Health.Status}}}}' {containers}").split()
            expect(set(states) == {"healthy"}, f"they are {states}")

        wait_for(f"healthy containers of {', '.join(services)}", are_healthy, pause_seconds=30)

    def cut_all(self) -> None:
        with self.course.submitting() as traffic:
            traffic.await_receipts(4)
            cut_power(self.machines)
            acknowledged = self.course.submitted

            boot(self.machines)
            self.await_cluster()
            check_stored(self.course, acknowledged)
            traffic.await_receipts(1)
        passed("the containers have come back by themselves after a power cut")

    def lose_volume(self) -> None:
        invite, remove = self.manual.compose_rejoin

        with self.course.submitting() as traffic:
            self.in_clone("docker rm --force lectern-node1-1 lectern-invite-1 lectern-backup-1")
            self.in_clone("docker volume rm lectern_node1")
            self.in_clone("docker compose up --detach")

            self.in_clone(invite)
            self.await_healthy("node1")
            wait_for("the old node's removal", lambda: self.in_clone(f"{remove} --yes"), pause_seconds=15)
            self.await_cluster()
            traffic.await_receipts(1)
        passed("node 1 lost its volume, and has rejoined")

    def restore(self) -> None:
        self.submit_before_backup()
        self.in_clone("docker compose exec backup lectern-container back-up")
        for command in self.manual.compose_restore:
            self.in_clone(command)
        self.await_healthy(*NODES)
        self.course.move_to(self.address())
        await_voters(self.course, len(NODES))
        passed("three new volumes have the backup, and everybody has signed in again")

        self.machine.run(self.manual.reset_runner)
        self.add_runner(self.machine, self.site.packages)
        self.course.submit_once()
        await_clean_doctor(self.run_monitor)
