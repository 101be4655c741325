"""A node with a heartbeat monitor and an alert receiver, and the check that all its signals agree."""
import contextlib
import json
import pathlib
import re
import resource
import subprocess
from collections.abc import Callable, Iterator

from support.cluster.fixture import Cluster, Member
from support.datasets.services import Answer, serving
from support.harness import DEADLINE, WEIR, Api, check, weir
from support.polling import eventually
from support.servers.push_monitor import SECRET, Monitor, push_monitor
from support.values import Json

DAY = 2880
TOO_LONG = "/".join(["d" * 200] * 6)  # a path that no collection can store
# These are serious, but the monitor learns of them in another way.
WITH_HEARTBEAT = {"member-failed", "heartbeat-failing"}


class Receiver:
    def __init__(self) -> None:
        self.url = ""
        self.status = 200
        self.refused = 0
        self.alerts: list[tuple[str, Json]] = []

    def handle(self, method: str, path: str, _query: object, headers: dict, body: bytes) -> Answer:
        if self.status == 200 and method == "POST" and headers["Content-Type"] == "application/json":
            self.alerts.append((path.split("/")[1], json.loads(body)))
        else:
            self.refused += 1
        return self.status, {}, b""

    def of(self, name: str, code: str = "") -> list[Json]:
        return [alert for sender, alert in self.alerts if sender == name and code in ("", alert["code"])]


class Rig:
    """`node` is the one whose signals are checked."""

    def __init__(self, cluster: Cluster, monitor: Monitor, receiver: Receiver) -> None:
        self.cluster, self.monitor, self.receiver = cluster, monitor, receiver
        self.folder = cluster.folder
        self.node: Member = None

    @property
    def api(self) -> Api:
        return self.node.api

    def options(self, name: str) -> tuple[str, ...]:
        return *self.monitor.options(name), "--alert-url", f"{self.receiver.url}/{name}/{SECRET}"

    def show_words_in_a_first_run(self, *options: object) -> None:
        """With the rig's short delays, a node without a devnet would report its unshown words before a test can ask for them."""
        if not self.cluster.devnet:
            first_run = self.cluster.node("node", *options).restart()
            first_run.show_words()
            check(first_run.stop() == 0, first_run.tail())

    def start(self, *options: object, funded: bool = True) -> Member:
        self.show_words_in_a_first_run(*options)
        self.node = self.cluster.node("node", *self.options("node"), *options).restart()
        if self.cluster.devnet:
            self.address = self.api.post("/api/v1/wallets", {"name": "default"})["addr"]
            if funded:
                self.fund()
        return self.node

    def start_cluster(self, size: int, *options: object) -> list[Member]:
        members = [self.cluster.add(*self.options(name), "--metric-interval", "100ms", *options) for name in "abc"[:size]]
        self.node = members[0]
        if not self.cluster.devnet:
            self.node.show_words()
        return members

    def fund(self) -> None:
        self.cluster.control.post("/devnet/fund", {"address": self.address, "amount": "1000FIL"})

    def restart(self, *, off_for: int = 0) -> None:
        """`off_for` days pass by the chain and by the node's clock."""
        check(self.node.stop() == 0, self.node.tail())
        if off_for:
            self.advance(off_for * DAY)
            self.node.environment["WEIR_DEVNET_CLOCK_OFFSET"] = f"{off_for}d"
        self.node.restart()

    def weir(self, *arguments: object, expect: int = 0) -> list[Json]:
        return weir(self.api, *arguments, expect=expect)

    def advance(self, epochs: int) -> None:
        self.cluster.control.post("/devnet/advance", {"epochs": epochs, "skip": epochs >= DAY})

    def pass_days(self, days: int) -> None:
        """Waits for a head before and after them, so that the node counts them."""
        for epochs in (1, days * DAY):
            head = self.cluster.control.post("/devnet/advance", {"epochs": epochs, "skip": epochs > 1})["head"]
            eventually(lambda at=head: self.api.get("/api/v1/node")["epoch"] >= at, "the head")
            self.conditions()

    def until(self, probe: Callable[[], object], what: str, epochs: int = 5) -> object:
        """Moves the chain on until the probe holds."""
        return eventually(lambda: probe() or self.advance(epochs), what)

    def set_providers(self, only: list[str] | None = None, **settings: str) -> None:
        for provider in only or [each["id"] for each in self.cluster.control.get("/devnet/providers")]:
            self.cluster.control.post(f"/devnet/providers/{provider}", {k.replace("_", "-"): v for k, v in settings.items()})

    def content(self, content: Json) -> Json:
        return self.api.get(f"/api/v1/contents/{content['id']}")

    def add(self, name: str, *options: object, copies: int = 1) -> Json:
        """Stores a file and packs it."""
        (self.folder / name).write_bytes(name.encode() * 10_000)
        added = self.weir("add", self.folder / name, "--copies", copies, *options)[0]
        eventually(lambda: self.content(added)["bucket"], "the bucket")
        self.weir("bucket", "close", "global")
        return added

    def add_safe(self, name: str, *options: object, copies: int = 1) -> Json:
        added = self.add(name, *options, copies=copies)
        self.until(lambda: (found := self.content(added))["verdict"] == "safe" and all(d["checkedAt"] > 0 for d in found["deals"]), name)
        return self.content(added)

    def lose(self, content: Json) -> None:
        self.weir("offload", content["id"])
        eventually(lambda: not self.content(content)["local"], "the offload")
        self.set_providers([deal["provider"] for deal in content["deals"]], slash_at="1", refuse="gone")
        self.until(lambda: self.content(content)["verdict"] == "lost", "the loss", 100)

    def conditions(self, token: str = "") -> dict[str, Json]:
        headers = {"Authorization": f"Bearer {token}"} if token else {}
        return {item["id"]: item for item in self.api.request("GET", "/api/v1/conditions", headers=headers)["items"]}

    def severity(self, code: str) -> str:
        return next((item["severity"] for item in self.conditions().values() if item["code"] == code), "")

    def alerts(self, code: str = "") -> list[Json]:
        return self.receiver.of(self.node.name, code)

    def exit_status(self, *arguments: str) -> tuple[int, str]:
        done = subprocess.run([WEIR, *arguments, "--api", self.api.base], capture_output=True, text=True, timeout=DEADLINE, check=False)
        return done.returncode, done.stdout

    def disagreement(self) -> str:
        """What differs between the list and one of its views, if anything."""
        listed = list(self.conditions().values())
        active = [item for item in listed if not item["muted"]]
        serious = {item["code"] for item in active if item["severity"] == "serious"}
        stopping = serious - WITH_HEARTBEAT | {item["code"] for item in active if item["code"] == "state-unknown"}
        severities = {item["id"]: item["severity"] for item in listed}
        beats = self.monitor.count(self.node.name)
        exit_status, screen = self.exit_status("status", "--check")
        checks = {found["name"]: found for found in self.api.get("/api/v1/doctor")["checks"]}
        exposition = self.api.request("GET", "/metrics", raw=True).decode()
        metrics = re.findall(r'^weir_conditions\{code="(.*)",severity="(.*)"\} [1-9]', exposition, re.M)
        status = json.loads(self.exit_status("status", "--json")[1])
        views = {
            "the summary": {item["id"]: item["severity"] for item in self.api.get("/api/v1/summary")["attention"]} == severities,
            "status --json": {item["id"]: item["severity"] for item in status["conditions"]} == severities,
            "status --check": exit_status == (1 if serious else 0),
            "the screen": all(item["id"] in screen and (item["causedBy"] or item["remedy"] in screen) for item in listed),
            "the metrics": set(metrics) == {(item["code"], item["severity"]) for item in active if item["severity"] != "notice"},
            "the doctor": all(checks.get(item["code"], checks.get(item["subject"], {})).get("status")
                              == ("failed" if item in active and item["severity"] == "serious" else "warning")
                              for item in listed if item["severity"] != "notice"),
            "the heartbeat's check": ("withheld" in checks["heartbeat"]["detail"]) == bool(stopping),
            "the heartbeat": (self.monitor.count(self.node.name) == beats) == bool(stopping),
        }
        wrong = [name for name, agrees in views.items() if not agrees]
        return f"{', '.join(wrong)} against {severities}" if wrong else ""

    def await_agreement(self) -> None:
        """The views are read one after another, so a condition that changes meanwhile needs another round."""
        def agrees() -> bool:
            if wrong := self.disagreement():
                raise OSError(wrong)
            return True
        eventually(agrees, "the signals to agree")

    def check_quiet(self) -> None:
        self.monitor.await_beats(self.node.name)
        loud = [item for item in self.conditions().values() if item["severity"] != "notice"]
        check(not loud and not self.alerts(), f"{loud}, {self.alerts()}")


@contextlib.contextmanager
def signal_rig(folder: pathlib.Path, *, chain: bool = True) -> Iterator[Rig]:
    receiver = Receiver()
    with push_monitor() as monitor, serving(receiver.handle) as receiver.url, Cluster(folder, 0, chain=chain) as cluster:
        yield Rig(cluster, monitor, receiver)


@contextlib.contextmanager
def refusing_writes(node: Member) -> Iterator[None]:
    """No file of the process can grow, as on a full disk."""
    before = resource.prlimit(node.child.pid, resource.RLIMIT_FSIZE)
    resource.prlimit(node.child.pid, resource.RLIMIT_FSIZE, (0, before[1]))
    yield
    resource.prlimit(node.child.pid, resource.RLIMIT_FSIZE, before)


def flip_bit(path: pathlib.Path, at: int | None = None) -> None:
    data = bytearray(path.read_bytes())
    data[len(data) // 2 if at is None else at] ^= 2
    with path.open("r+b") as file:  # without truncating it, because a running node may have it mapped
        file.write(data)
