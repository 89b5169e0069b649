"""Three machines that run the packages under systemd."""

from functools import partial

from .audit import check_score, check_stored
from .drill import ADDRESS, ADMIN_CODE, Drill, Site
from .errors import expect
from .machine import Hardware, Machine, boot, cut_power, make_disk
from .manual import printed
from .monitor import await_clean_doctor, await_voters
from .packages import Packages
from .progress import passed, say, wait_for

UNITS_OF_FIRST_NODE = "lectern.service lectern-backup.timer"
# systemd-timesyncd(8) creates this file once it has set the clock.
HAS_TIME = "test -e /run/systemd/timesync/synchronized"
EATMYDATA = "/usr/lib/x86_64-linux-gnu/libeatmydata.so"


class SystemdDrill(Drill):
    STEPS = ("upgrade", "cut-leader", "cut-all", "reboot", "reinstall", "restore")

    def __init__(self, site: Site, old: Packages | None, has_sync: bool) -> None:
        """Begins with the `old` packages, if there are any. The step `upgrade` then replaces them."""
        super().__init__(site)
        self.first_packages = old or site.packages
        self.has_sync = has_sync

        files = site.folder / "files"
        files.mkdir()
        site.packages.copy_to(files)
        if old:
            old.copy_to(files)
        hardware = Hardware(site.image, site.clock, make_disk(site.folder / "files.img", files))

        self.machines = [
            Machine(1, site.folder / "cs", hardware, make_disk(site.folder / "backup.img")),
            Machine(2, site.folder / "cs2", hardware),
            Machine(3, site.folder / "cs3", hardware),
        ]

    @property
    def first(self) -> Machine:
        """The machine on which `setup` ran, and which makes the backups."""
        return self.machines[0]

    @property
    def runner(self) -> Machine:
        return self.machines[-1]

    def run_monitor(self, arguments: str) -> str:
        return self.first.run(f"sudo lectern-monitor {arguments}")

    def journal_command(self) -> str:
        return "sudo journalctl --no-pager"

    def await_leader(self) -> tuple[Machine, int]:
        """Waits until every machine is a healthy voter. Returns the leader's machine and node number."""
        leader = await_voters(self.course, len(self.machines))
        machine = next(it for it in self.machines if leader["address"].startswith(f"{it.host_name}:"))
        return machine, leader["node"]

    def install(self) -> None:
        boot(self.machines)
        for machine in self.machines:
            machine.run(self.first_packages.fill_in(self.manual.install))
        passed(f"three machines have booted, and installed version {self.first_packages.version}")

        advice = self.first.run(self.manual.setup)
        self.course.admin.read("connect", printed(ADDRESS, advice))
        for machine in self.machines[1:]:
            invitation = self.first.run(self.manual.add_node.replace("cs2.example.org", machine.host_name))
            machine.run(printed(r"^(sudo lectern-server join .*)$", invitation))
        self.await_leader()
        passed("`setup` and `join` have made three voters")

        self.add_runner(self.runner, self.first_packages)
        self.runner.run(self.manual.check_runner)
        self.course.create(printed(ADDRESS, self.first.run(self.manual.address)), printed(ADMIN_CODE, advice))
        await_clean_doctor(self.run_monitor)

        if not self.has_sync:
            self.remove_sync()
        self.course.submit_once()

    def remove_sync(self) -> None:
        """Restarts the nodes under libeatmydata, which makes fsync(2) and its relatives do nothing."""
        for machine in self.machines:
            drop_in = "/etc/systemd/system/lectern.service.d/without-sync.conf"
            machine.run(
                f"sudo install -D -m 644 /dev/stdin {drop_in}", f"[Service]\nEnvironment=LD_PRELOAD={EATMYDATA}\n"
            )
            machine.run(f"sudo systemctl daemon-reload && {self.manual.restart} && sync")
            machine.run("sudo grep libeatmydata /proc/$(systemctl show --property MainPID --value lectern)/maps")
            self.await_leader()
        say("      the nodes have loaded libeatmydata and no longer sync, so a power cut should fail the drill")

    def upgrade(self) -> None:
        packages = self.site.packages
        *commands, status = self.manual.upgrade_node
        leader, _ = self.await_leader()

        with self.course.submitting() as traffic:
            for machine in sorted(self.machines, key=lambda it: it is leader):
                for command in commands:
                    machine.run(packages.fill_in(command))
                wait_for(f"the status of {machine.name}", partial(machine.run, status))
                self.await_leader()
                traffic.await_receipts(1)
                self.expect_installed(machine, "lectern-server", "lectern")
                passed(f"{machine.name} runs version {packages.version}")

            for command in self.manual.upgrade_runner:
                self.runner.run(packages.fill_in(command))
            self.expect_installed(self.runner, "lectern-runner", "lectern-runner")
            traffic.await_receipts(1)
            passed(f"the runner runs version {packages.version}")

        await_clean_doctor(self.run_monitor)

    def expect_installed(self, machine: Machine, package: str, unit: str) -> None:
        """The package must have the new version, and its unit must run the program that is now on the disk."""
        version = machine.run(f"dpkg-query --show --showformat '${{Version}}' {package}")
        expect(version == self.site.packages.version, f"{machine.name} has version {version} of {package}")

        program = machine.run(f"sudo readlink /proc/$(systemctl show --property MainPID --value {unit})/exe").strip()
        expect(program == f"/usr/bin/{package}", f"{unit} on {machine.name} runs {program}")

    def cut_leader(self) -> None:
        leader, _ = self.await_leader()

        with self.course.submitting() as traffic:
            traffic.await_receipts(4)
            cut_power([leader])
            # Each student may have had one answer on its way.
            traffic.await_receipts(len(self.course.students) + 1)
            passed(f"students get receipts while the leader, {leader.name}, has no power")

            boot([leader])
            self.await_leader()
            passed(f"{leader.name} has come back by itself")

    def cut_all(self) -> None:
        """Cuts all power just after the runner has prepared new tests. The time server comes back last."""
        self.course.add_assignment()
        student = self.course.students[0]
        student.submit(self.course.assignments[-1])
        check_score(self.course, student.submitted[-1])

        with self.course.submitting() as traffic:
            traffic.await_receipts(4)
            cut_power(self.machines)
            acknowledged = [work for work in self.course.submitted if work.assignment == self.course.assignments[-1]]

            self.site.switch.serves_time = False
            boot(self.machines)
            self.await_leader()
            check_stored(self.course, acknowledged)
            passed(f"all machines lost power, and still have the work of the last {len(acknowledged)} receipts")

            traffic.await_receipts(3)
            for machine in self.machines:
                machine.run(f"! {HAS_TIME}")
            passed("the nodes have started without a time server, and students get receipts")

        self.site.switch.serves_time = True
        for machine in self.machines:
            # Otherwise it would wait for minutes before it asks again.
            machine.run("sudo systemctl restart systemd-timesyncd")
            wait_for(f"the clock of {machine.name}", partial(machine.run, HAS_TIME))

        # The runner would rebuild damaged tests, and so hide a missing sync from the grades.
        check_score(self.course, student.submitted[-1])
        journal = self.runner.run("sudo journalctl --boot --unit lectern-runner --output cat")
        expect("damaged" not in journal, f"the power cut damaged the runner's tests:\n{journal}")
        passed("the runner's new tests have survived")
        await_clean_doctor(self.run_monitor)

    def reboot(self) -> None:
        """Reboots the leader as cluster.md says."""
        machine, node = self.await_leader()

        with self.course.submitting() as traffic:
            machine.run(f"sudo {self.manual.drain.replace(' N', f' {node}')} --yes")
            wait_for("another leader", lambda: expect(self.await_leader()[1] != node, f"node {node} still leads"))
            machine.reboot()
            undrain = f"sudo {self.manual.undrain.replace(' N', f' {node}')}"
            wait_for(f"node {node} to return", lambda: machine.run(undrain))
            self.await_leader()
            traffic.await_receipts(1)
        passed(f"the leader, {machine.name}, was drained, rebooted and returned to service")

    def reinstall(self) -> None:
        with self.course.submitting() as traffic:
            self.first.run("sudo apt remove --yes lectern-server")
            self.expect_units("is-active", "inactive")
            traffic.await_receipts(1)

            advice = self.first.run(f"sudo apt install {self.site.packages.in_guest('lectern-server')}")
            self.expect_units("is-enabled", "enabled")
            self.first.run("sudo " + printed(r"Start yours: (.*?)\s*$", advice))
            self.expect_units("is-active", "active")
            self.await_leader()
        passed("after `apt remove` and a new installation, the node and its backups are still enabled")

    def expect_units(self, question: str, state: str) -> None:
        states = self.first.attempt(f"systemctl {question} {UNITS_OF_FIRST_NODE}").stdout.split()
        expect(states == [state, state], f"{UNITS_OF_FIRST_NODE} should be {state}, but are {states}")

    def restore(self) -> None:
        """Makes a backup, loses all three machines, and moves the backup disk to an empty one."""
        self.submit_before_backup()
        earlier = self.first.run(self.manual.list_backups).splitlines()
        self.first.run(f"sudo {self.manual.back_up}")
        new = [line for line in self.first.run(self.manual.list_backups).splitlines() if line not in earlier]
        expect(len(new) == 1 and new[0].endswith("yes"), f"expected one new, confirmed backup, but found {new}")
        copies = {name: self.first.run(f"sudo cat /etc/lectern/{name}") for name in ("backup-passphrase", "backup.env")}
        cut_power(self.machines)
        passed("the backup unit has made and verified a backup")

        lost = self.first
        lost_runner = f"runner-{self.runner.host_name}"
        self.machines = [Machine(1, self.site.folder / "empty", lost.hardware, lost.backup_disk)]
        boot(self.machines)
        # On another machine, the user `lectern` usually gets another id.
        self.first.run("sudo useradd --system somebody-else")
        self.first.run(self.site.packages.fill_in(self.manual.install))
        for name, text in copies.items():
            self.first.run(f"sudo install -o lectern -g lectern -m 600 /dev/stdin /etc/lectern/{name}", text)

        outputs = [self.first.run(command) for command in self.manual.restore]
        self.course.move_to(printed(ADDRESS, outputs[-1]))
        passed("an empty machine has restored the backup, and everybody has signed in again")

        self.course.admin.run("account", "suspend", lost_runner)
        self.add_runner(self.runner, self.site.packages)
        self.course.submit_once()
        await_clean_doctor(self.run_monitor)
