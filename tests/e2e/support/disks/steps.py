"""The steps of the troubleshooting page that a message can name, and how an operator carries them out."""
import dataclasses
import os
import pathlib
import re
import subprocess
from collections.abc import Callable

from support.disks.template import Template
from support.harness import DEADLINE, ROOT, WEIR, Api, Process, check


class Operator:
    """Runs a node and the command line on one data folder."""

    def __init__(self, template: Template, data: pathlib.Path, environment: dict[str, str]) -> None:
        self.template, self.data, self.environment = template, data, environment
        self.node: Process = template.node(data, environment)
        self.api: Api | None = None

    def start(self) -> str:
        """Returns the error of a start that is refused."""
        if self.api:
            return ""
        self.node.log.unlink(missing_ok=True)
        if self.node.start().wait_ready():
            self.api = Api(self.node.addresses["api"])
            return ""
        check(self.node.child.returncode == 1, f"the start ended with status {self.node.child.returncode}: {self.node.tail(5)}")
        return "\n".join(line for line in self.node.tail().splitlines() if not re.match(r"\d{4}-", line)) or "It refuses to start."

    def stop(self) -> None:
        if self.api:
            self.api = None
            check(self.node.stop() == 0, f"the node ended with status {self.node.child.returncode}: {self.node.tail(5)}")

    def run(self, *arguments: object, stdin: str = "") -> str:
        """Returns the output of a command that fails."""
        done = subprocess.run([WEIR, *map(str, arguments)], input=stdin, capture_output=True, text=True, errors="replace", check=False,
                              timeout=DEADLINE, env=dict(os.environ, **self.environment, WEIR_API=self.api.base if self.api else ""))
        check(done.returncode in (0, 1), f"`weir {' '.join(map(str, arguments))}` ended with status {done.returncode}: {done.stderr}")
        return done.stdout + done.stderr if done.returncode else ""

    def run_online(self, *arguments: object, stdin: str = "") -> str:
        return self.start() or self.run(*arguments, stdin=stdin)

    def run_offline(self, *arguments: object) -> str:
        self.stop()
        return self.run(*arguments, "--data", self.data)

    def move_aside(self, *names: str) -> str:
        self.stop()
        for name in names:
            if (self.data / name).exists():
                (self.data / name).rename(self.data.parent / f"{name}.aside")
        return ""

    def repair(self) -> str:
        return self.run_offline("store", "check", "--repair")

    def restore_wallet(self) -> str:
        return self.run_online("wallet", "restore", stdin=self.template.secrets[0])


@dataclasses.dataclass(frozen=True)
class Step:
    """`run` returns the output of a command that fails, which may name the next step."""
    name: str
    in_message: str
    in_manual: str
    run: Callable[[Operator], str]


STEPS = [
    Step("delete version", r"delete its file `version`", "delete `version`", lambda o: o.move_aside("version") or o.repair()),
    Step("offline repair", r"store check --data \S+ --repair", "weir store check --data ~/.local/share/weir --repair", Operator.repair),
    Step("salvage", r"--salvage", "--salvage", lambda o: o.run_offline("store", "check", "--salvage")),
    Step("online repair", r"store check --repair", "weir store check --repair", lambda o: o.run_online("store", "check", "--repair")),
    Step("restore", r"weir store restore|Restore (this|the) folder from a backup", "weir store restore",
         lambda o: o.run_offline("store", "restore", o.data / o.template.backup)),
    Step("new keys", r"move `keys` and `keys.key` aside", "Move `keys` and `keys.key` aside",
         lambda o: o.move_aside("keys", "keys.key") or o.restore_wallet()),
    Step("wallet restore", r"weir wallet restore", "weir wallet restore", Operator.restore_wallet),
    Step("new peer id", r"delete it to get a new peer id", "`swarm.key`", lambda o: o.move_aside("swarm.key")),
    Step("remove name", r"weir name key rm blog", "weir name key rm", lambda o: o.run_online("name", "key", "rm", "blog")),
]


def check_steps_are_in_the_manual() -> None:
    manual = (ROOT / "docs/troubleshooting.md").read_text()
    for step in STEPS:
        check(step.in_manual in manual, f"the troubleshooting page lacks the step '{step.name}'")


def next_step(message: str, tried: list[Step]) -> Step | None:
    """The first step that the message names and that has not been tried."""
    return next((step for step in STEPS if step not in tried and re.search(step.in_message, message)), None)
