#!/usr/bin/env python3
"""What tells of a node that cannot start, and of a laptop's backup in trouble. systemd and notify-send are stand-ins."""
import contextlib
import os
import pathlib
import re
import shlex
import subprocess
from collections.abc import Iterator

from support.accounts.users import PASSWORD, create
from support.checks import same
from support.cluster.fixture import Cluster
from support.datasets.services import serving
from support.harness import DEADLINE, WEIR, check, devnet_node, run_tests, write_tree
from support.node.desktop import Desktop
from support.node.faults import run_weir
from support.node.set_up import init_words, with_fake_systemd
from support.node.signals import Receiver


def commands_of(unit: pathlib.Path, key: str) -> list[list[str]]:
    return [shlex.split(line.replace("%%", "%").replace("$$", "$")) for line in re.findall(rf"^{key}=-?(.*)", unit.read_text(), re.M)]


class Service:
    """Runs the lines of the user unit as systemd does."""

    def __init__(self, folder: pathlib.Path, receiver: Receiver) -> None:
        self.receiver, self.desktop = receiver, Desktop(folder)
        self.unit, self.config = folder / ".config/systemd/user/weir.service", folder / ".config/weir/config.toml"
        (folder / "run").mkdir()
        self.environment = with_fake_systemd(folder) | {"RUNTIME_DIRECTORY": str(folder / "run")}

    def run(self, key: str, **variables: str) -> list[int]:
        return [subprocess.run(words, env=self.environment | variables, capture_output=True, timeout=DEADLINE, check=False).returncode
                for words in commands_of(self.unit, key)]

    def fail(self, **variables: str) -> None:
        self.run("ExecStopPost", SERVICE_RESULT="exit-code", **variables)

    def events(self) -> list[str]:
        return [alert["event"] for alert in self.receiver.of("node", "node-cannot-start")]


@contextlib.contextmanager
def service_in(folder: pathlib.Path) -> Iterator[Service]:
    receiver = Receiver()
    with serving(receiver.handle) as url, Cluster(folder, 0) as network:
        service = Service(folder, receiver)
        made = run_weir(*init_words(network), "--yes", "--budget", "none", "--service", "--set", f"alert-url={url}/node/alerts",
                        env=service.environment)
        check(made.returncode == 0, f"{made}")
        yield service


def a_node_that_cannot_start_is_told_once_a_day(folder: pathlib.Path) -> None:
    with service_in(folder) as service:
        good = service.config.read_text()
        service.config.write_text('upload-limt = "2MiB"\nbroken = [\n' + good)
        check(service.run("ExecStart") != [0], "the node starts")
        service.fail()
        same((service.events(), service.desktop.shown()), (["began"], []))
        service.desktop.session.touch()
        for _ in range(3):
            service.fail()
        [shown] = service.desktop.shown()
        check("cannot start" in shown and "config.toml has an error" in shown, shown)
        service.fail(WEIR_DEVNET_CLOCK_ERROR="25h")
        same((service.events(), len(service.desktop.shown())), (["began"], 2))
        check(str(folder) not in str(service.receiver.alerts), "an alert has a path")
        service.config.write_text(good)
        service.run("ExecStartPost")
        same(service.events(), ["began", "ended"])


def a_stop_and_one_crash_are_not_told_but_a_series_is(folder: pathlib.Path) -> None:
    with service_in(folder) as service:
        service.desktop.session.touch()
        for result, uptime in (("success", "0"), ("signal", "1h"), ("signal", "0"), ("signal", "0")):
            service.run("ExecStartPost")
            service.run("ExecStopPost", SERVICE_RESULT=result, WEIR_DEVNET_CLOCK_ERROR=uptime)
        same((service.events(), service.desktop.shown()), ([], []))
        for _ in range(2):
            service.run("ExecStartPost")
            service.fail()
        same((service.events(), len(service.desktop.shown())), (["began"], 1))


def a_program_that_is_gone_is_told_by_the_shell(folder: pathlib.Path) -> None:
    with service_in(folder) as service:
        service.desktop.session.touch()
        shell = commands_of(service.unit, "ExecStopPost")[-1]
        same(shell[-1], str(WEIR.resolve()))
        for _ in range(2):
            subprocess.run([*shell[:-1], folder / "gone"], env=service.environment, capture_output=True, timeout=DEADLINE, check=True)
        same(len(service.desktop.shown("does not run")), 1)


def the_timer_tells_its_own_user(folder: pathlib.Path) -> None:
    home = folder / "laptop"
    write_tree(home, {"password": PASSWORD.encode(), "desk/Pictures/a": b"a", "desk/b": b"b"})
    environment, desktop = with_fake_systemd(home), Desktop(home)
    desktop.session.touch()

    def fire(after: str = "0") -> int:
        [unit] = (home / ".config/systemd/user").glob("*.service")
        return run_weir(*commands_of(unit, "ExecStart")[0][1:], env=environment | {"WEIR_DEVNET_CLOCK_ERROR": after}).returncode
    with devnet_node(folder) as (_, api, _w):
        create(api, "ann", password=PASSWORD)
        for words in (["user", "login", "ann", "--save", "--password-file", home / "password", "--api", api.base],
                      ["backup", home / "desk", "--from-here"]):
            check((done := run_weir(*words, env=environment)).returncode == 0, f"{done}")
        same((fire(), desktop.shown()), (0, []))
        (home / "desk/Pictures").rename(home / "elsewhere")
        os.symlink(home / "elsewhere", home / "desk/Pictures")
        same((fire(), fire(), len(desktop.shown("Pictures has become a link"))), (0, 0, 1))
        same(run_weir("collection", "acknowledge", "desk", env=environment).returncode, 0)
        same((fire("1d"), len(desktop.shown())), (0, 1))
    same([fire(after) for after in ("2d", "4d")], [75, 75])
    same(len(desktop.shown()), 1)
    fire("6d")
    same(len(desktop.shown("No run has reached the node")), 1)


if __name__ == "__main__":
    run_tests([a_node_that_cannot_start_is_told_once_a_day, a_stop_and_one_crash_are_not_told_but_a_series_is,
               a_program_that_is_gone_is_told_by_the_shell, the_timer_tells_its_own_user])
