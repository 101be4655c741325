"""Runs the `sh` blocks of a page of the manual, command by command, as a reader would.

The commands run as printed, in a scratch home folder, with these differences:

- A server, such as `weir node`, is left running as in another terminal, and the next command waits until it is ready.
  It listens on free ports, and later commands get those in place of the printed ones.
- The page gets the one node of `weir init`, which requires a token as on a real network, unless it sets up its own.
- Placeholders such as CID get the values that the page's `Guide` has for them.
- A command that needs a host outside this machine or a program that is not in PROGRAMS is not run. If it is a `weir`
  command, its name and options are checked against the program's help.
"""
import contextlib
import dataclasses
import os
import pathlib
import re
import signal
import subprocess
from collections.abc import Callable
from typing import Any, Self

from support.harness import DEADLINE, ROOT, WEIR, Api, Failure, Process, check

PROGRAMS = {"weir", "age", "cat", "cd", "curl", "cut", "date", "diff", "echo", "export", "grep", "head", "jq", "mkdir", "mv", "rm", "tar"}
OUTSIDE = re.compile(r"https?://(?!127\.0\.0\.1)|--bootstrap public|\bexample\.(org|com)|0\.0\.0\.0|/ip4/(?!127\.)|\b10\.0\.0\."
                     r"|--network[ =](mainnet|calibration)(?!.*--chain http://127\.)")
SERVER = re.compile(r"weir (node|auth-server|devnet)( --|$)")
LOOPBACK = re.compile(r"127\.0\.0\.1:\d+")
DEFAULT_LISTENERS = {"node": {"api": 3004, "gateway": 3005, "pieces": 3006}, "auth-server": {"api": 3007}, "devnet": {}}
OTHER_LISTENERS = ("s3", "kubo-api", "cluster-api", "ipfs-proxy")
ANY_PORT = "127.0.0.1:0"
AS_ON_A_REAL_NETWORK = "--set require-token=true"

Step = str | Callable[["Reader"], Any]


@dataclasses.dataclass
class Guide:
    """What a page leaves to its reader. A step is a shell command or a function of the `Reader`."""
    init: str | None = "--network devnet"  # the options of `weir init` for the node that the page assumes, or None if it sets one up
    prepare: list[Step] = dataclasses.field(default_factory=list)  # the steps before `weir init`
    setup: list[Step] = dataclasses.field(default_factory=list)
    values: dict[str, str | Callable[[Reader], str]] = dataclasses.field(default_factory=dict)  # by placeholder
    before: dict[str, Step] = dataclasses.field(default_factory=dict)  # by the start of the command that needs the step
    not_run: dict[str, str] = dataclasses.field(default_factory=dict)  # the reason, by the start of the command


def commands_of(text: str) -> list[str]:
    blocks = re.findall(r"^ *```sh\n(.*?)^ *```", text, re.DOTALL | re.MULTILINE)
    lines = (line.strip() for line in re.sub(r"\\\n\s*", "", "".join(blocks)).splitlines())
    return [re.sub(r"( &)?(\s+#\s.*)?$", "", line, count=1) for line in lines if line and not line.startswith("#")]


def programs_of(command: str) -> set[str]:
    starts = re.split(r"\||\$\(|&&", re.sub(r"'[^']*'", "", command))
    return {part.split()[0] for part in starts if part.split() and not re.match(r"\s*\w+=", part)}


def check_against_help(command: str) -> None:
    for call in re.findall(r"(?:^|\| *|\$\()weir ([^|)]*)", re.sub(r"'[^']*'", "TEXT", command)):
        words = re.match(r"([a-z][\w.-]*( |$))*", call)[0].split()
        shown = subprocess.run([WEIR, *words, "--help"], capture_output=True, text=True, timeout=DEADLINE, check=False)
        check(shown.returncode == 0, f"`{command}` is no command: {shown.stderr}")
        for option in set(re.findall(r"(?<![\w-])--[a-z][\w-]*", call)) - {"--api", "--token", "--json"}:
            check(re.search(rf"{option}(?![\w-])", shown.stdout), f"`{command}` has the unknown option {option}")


class OperatorApi(Api):
    """Sends the token of the node's data folder, if it has one."""

    def __init__(self, node: Process) -> None:
        super().__init__(node.addresses["api"])
        file = node.folder / "admin-token"
        self.headers = {"Authorization": f"Bearer {file.read_text().strip()}"} if file.exists() else {}

    def request(self, method: str, path: str, body: Any = None, headers: dict[str, str] | None = None, raw: bool = False) -> Any:
        return super().request(method, path, body, {**self.headers, **(headers or {})}, raw)


class Reader:
    def __init__(self, home: pathlib.Path) -> None:
        self.home = home
        (home / "bin").mkdir()
        (home / "bin/weir").symlink_to(WEIR.resolve())
        self.environment = {"HOME": str(home), "PWD": str(home), "PATH": f"{home / 'bin'}:{os.environ['PATH']}", "WEIR_API": ANY_PORT}
        self.servers: dict[pathlib.Path, Process] = {}  # by data folder
        self.addresses: dict[str, str] = {}  # the actual listener for each printed one
        self.node: Process | None = None  # the one that was started last
        self.outputs: list[str] = []
        self.initialized: pathlib.Path | None = None  # the data folder that `weir init` has named

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        for server in self.servers.values():
            server.kill()

    @property
    def api(self) -> Api:
        return OperatorApi(self.node)

    def printed(self, pattern: str) -> str:
        """The newest match in what the commands have printed."""
        found = next(filter(None, (re.search(pattern, output) for output in reversed(self.outputs))), None)
        check(found, f"no command has printed {pattern}")
        return found[found.lastindex or 0]

    def shell(self, command: str) -> str:
        """Returns the standard output. Variables and the working directory last until the next command."""
        saved = self.home / "environment"
        script = f"set -aeuo pipefail\n{command}\nenv -0 > {saved}"
        with subprocess.Popen(["bash", "-c", script], cwd=self.environment["PWD"], env=self.environment, stdin=subprocess.DEVNULL,
                              stdout=subprocess.PIPE, stderr=subprocess.PIPE, start_new_session=True, errors="replace") as bash:
            try:
                output, errors = bash.communicate(timeout=DEADLINE)
            except subprocess.TimeoutExpired:
                os.killpg(bash.pid, signal.SIGKILL)
                output, errors = bash.communicate()
        check(bash.returncode == 0, f"`{command}` ended with {bash.returncode}:\n{output[-1000:]}{errors[-2000:]}")
        self.environment = dict(pair.split("=", 1) for pair in saved.read_text().split("\0") if pair)
        self.outputs.append(output + errors)
        if found := re.search(r"The node keeps its data in (.*)\.$", errors, re.MULTILINE):
            self.initialized = pathlib.Path(found[1])
        return output.strip()

    def serve(self, command: str) -> Process:
        """A server of the same data folder is stopped first."""
        kind, *options = self.shell(f"printf '%s\\n' {command}").split("\n")[1:]
        listeners = {name: f"127.0.0.1:{port}" for name, port in DEFAULT_LISTENERS[kind].items()}
        for name in (*listeners, *OTHER_LISTENERS, "port"):
            if f"--{name}" in options:
                at = options.index(f"--{name}")
                listeners[name] = options[at + 1]
                del options[at:at + 2]
        if "port" in listeners:
            listeners["control"] = "127.0.0.1:" + listeners.pop("port")
        options = [LOOPBACK.sub(self.actual, option) for option in options]
        data = pathlib.Path(self.environment.get("XDG_DATA_HOME", self.home / ".local/share"), "weir")
        if "--data" not in options and self.initialized:
            data = self.initialized
        if "--data" in options:
            at = options.index("--data") + 1
            data = options[at] = pathlib.Path(self.environment["PWD"], options[at])
        if data in self.servers:
            self.servers[data].stop()
        free = [word for name in listeners.keys() - {"control"} for word in (f"--{name}", ANY_PORT)]
        server = self.servers[data] = Process(kind, data, [kind, *options, *free])
        server.environment, server.log = self.environment, self.home / f"{data.name}.log"
        with contextlib.chdir(self.environment["PWD"]):
            server.start()
        check(server.wait_ready(), f"`{command}` ended: {server.tail()}")
        for name, printed in listeners.items():
            self.addresses[printed] = LOOPBACK.search(server.addresses[re.sub(r"-(.)", lambda m: m[1].upper(), name)])[0]
        if kind == "node":
            self.node = server
            self.environment["WEIR_API"] = server.addresses["api"]
        return server

    def actual(self, printed: re.Match[str]) -> str:
        """Never lets a command reach a port that no server of this test has."""
        if printed[0] in self.addresses.values():
            return printed[0]
        check(printed[0] in self.addresses, f"no server listens at {printed[0]}")
        return self.addresses[printed[0]]

    def do(self, step: Step) -> None:
        if callable(step):
            step(self)
        elif SERVER.match(step):
            self.serve(step)
        else:
            self.shell(LOOPBACK.sub(self.actual, step))

    def fill(self, command: str, guide: Guide) -> str:
        def value_of(found: re.Match[str]) -> str:
            value = guide.values[found[0]]
            return value(self) if callable(value) else value
        names = "|".join(map(re.escape, sorted(guide.values, key=len, reverse=True)))
        return re.sub(rf"(?<![\w$-])({names})(?![\w=])", value_of, command) if names else command

    def follow(self, text: str, guide: Guide) -> tuple[int, int]:
        """Returns the number of commands that ran, and of all commands."""
        own_node = [f"weir init {guide.init} --yes {AS_ON_A_REAL_NETWORK} > words", "weir node"]
        for step in [*guide.prepare, *([] if guide.init is None else own_node), *guide.setup]:
            self.do(step)
        commands, ran = commands_of(text), 0
        pending = dict(guide.before)
        for printed in commands:
            for start in [start for start in pending if printed.startswith(start)]:
                self.do(pending.pop(start))
            if printed.startswith(tuple(guide.not_run)) or not programs_of(printed) <= PROGRAMS:
                check_against_help(printed)
            elif OUTSIDE.search(command := self.fill(printed, guide)):
                check_against_help(printed)
            else:
                self.do(command)
                ran += 1
        if pending:
            raise Failure(f"the page no longer has commands that start with {list(pending)}")
        return ran, len(commands)


def page_text(name: str) -> str:
    return (ROOT / name).read_text()
