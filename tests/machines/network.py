"""The guests' network: an Ethernet switch with a time server, on the loopback interface of a private namespace.

qemu's `-netdev socket,udp=` sends each Ethernet frame as one datagram. guest/start-devices has the guests' side.
"""

import os
import socket
import struct
import subprocess
import sys
import threading
from pathlib import Path

from . import host
from .clock import Clock

NAMES = {1: "cs.example.org", 2: "cs2.example.org", 3: "cs3.example.org"}
SWITCH_PORT = 9000
TIME_SERVER_MAC = bytes.fromhex("52540000017b")
SECONDS_FROM_1900_TO_1970 = 2_208_988_800
IS_ISOLATED = "LECTERN_DRILL_IS_ISOLATED"


def isolate() -> None:
    """Runs the drill again in new namespaces, unless it is in them already.

    There it has no route out, its ports are free, and every process that it starts ends with it.
    """
    if IS_ISOLATED not in os.environ:
        unshare = ["unshare", "--net", "--mount", "--pid", "--mount-proc", "--kill-child"]
        # unshare(1) ignores SIGTERM, so this process stays to receive it.
        command = ["setpriv", "--pdeathsig", "KILL", *unshare, *sys.orig_argv]
        sys.exit(subprocess.run(command, env={**os.environ, IS_ISOLATED: "1"}, check=False).returncode)
    host.run("ip", "link", "set", "lo", "up")


def name_guests(folder: Path) -> None:
    """Lets the students' programs on the host find each guest's forwarded ports by its name. Call isolate() first."""
    hosts = folder / "hosts"
    hosts.write_text("127.0.0.1 localhost\n" + "".join(f"{loopback(number)} {NAMES[number]}\n" for number in NAMES))
    host.run("mount", "--bind", hosts, "/etc/hosts")


def loopback(number: int) -> str:
    """Returns the address at which the host reaches a guest."""
    return f"127.0.0.1{number}"


def qemu_options(number: int) -> list[str]:
    forwards = ",".join(f"hostfwd=tcp:{loopback(number)}:{port}-:{port}" for port in (22, 7600, 7610, 7620))
    return [
        *("-netdev", f"user,id=host,restrict=on,ipv6=off,{forwards}"),
        *("-device", "virtio-net-pci,netdev=host,romfile="),
        *("-netdev", f"socket,id=lan,udp=127.0.0.1:{SWITCH_PORT},localaddr=127.0.0.1:{SWITCH_PORT + number}"),
        *("-device", f"virtio-net-pci,netdev=lan,romfile=,mac=52:54:00:00:01:{number:02x}"),
    ]


class Switch:
    """Passes frames between the guests. A guest without power is silent, as on a real network."""

    def __init__(self, clock: Clock) -> None:
        self.clock = clock
        self.serves_time = True
        self.socket = socket.socket(type=socket.SOCK_DGRAM)
        self.socket.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 4 << 20)
        self.socket.bind(("127.0.0.1", SWITCH_PORT))
        threading.Thread(target=self.serve, daemon=True).start()

    def serve(self) -> None:
        while True:
            frame, (_, port) = self.socket.recvfrom(65536)
            sender = port - SWITCH_PORT
            is_multicast = frame[0] & 1

            if frame.startswith(TIME_SERVER_MAC):
                if self.serves_time and is_time_request(frame):
                    self.send(time_reply(frame, self.clock.now()), sender)
            elif is_multicast:
                for number in NAMES.keys() - {sender}:
                    self.send(frame, number)
            else:
                self.send(frame, frame[5])

    def send(self, frame: bytes, number: int) -> None:
        self.socket.sendto(frame, ("127.0.0.1", SWITCH_PORT + number))


def is_time_request(frame: bytes) -> bool:
    """Returns true for an NTP packet without extensions, in UDP, in IPv4 without options."""
    return len(frame) == 90 and frame[23] == socket.IPPROTO_UDP and frame[36:38] == struct.pack(">H", 123)


def time_reply(frame: bytes, unix_time: float) -> bytes:
    """Answers an NTP request as a server of stratum 1 (RFC 5905, section 7.3)."""
    ethernet, ip, udp, request = frame[:14], frame[14:34], frame[34:42], frame[42:]
    now = struct.pack(">Q", int((unix_time + SECONDS_FROM_1900_TO_1970) * 2**32))
    reply = b"\x24\x01\x06\xec" + bytes(8) + b"LOCL" + now + request[40:48] + now + now

    # Swapping the addresses keeps the IP checksum right. A UDP checksum of 0 means that there is none (RFC 768).
    ethernet = ethernet[6:12] + ethernet[:6] + ethernet[12:]
    ip = ip[:12] + ip[16:20] + ip[12:16]
    udp = udp[2:4] + udp[:2] + udp[4:6] + bytes(2)
    return ethernet + ip + udp + reply
