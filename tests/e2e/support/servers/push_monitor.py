"""A monitor that receives a node's heartbeat."""
import contextlib
from collections.abc import Iterator

from support.datasets.services import Answer, serving
from support.harness import Api
from support.polling import eventually

SECRET = "s3cr3t-t0ken"


class Monitor:
    def __init__(self) -> None:
        self.url = ""
        self.requests: list[tuple[str, str, dict[str, str]]] = []
        self.answer: Answer = (200, {}, b"OK")

    def handle(self, method: str, path: str, query: dict[str, str], *_: object) -> Answer:
        self.requests.append((method, path, query))
        return self.answer

    def options(self, name: str = "node", interval: str = "100ms") -> tuple[str, ...]:
        return "--heartbeat", f"{self.url}/{name}/{SECRET}?status=up&ping=", "--heartbeat-interval", interval

    def count(self, name: str = "node") -> int:
        return sum(path.startswith(f"/{name}/") for _, path, _ in self.requests)

    def await_beats(self, name: str = "node") -> None:
        before = self.count(name)
        eventually(lambda: self.count(name) >= before + 3, f"the heartbeats of {name}")


@contextlib.contextmanager
def push_monitor() -> Iterator[Monitor]:
    monitor = Monitor()
    with serving(monitor.handle) as monitor.url:
        yield monitor


def doctor(api: Api) -> dict[str, str]:
    return next(found for found in api.get("/api/v1/doctor")["checks"] if found["name"] == "heartbeat")


def await_doctor(api: Api, status: str, text: str) -> None:
    eventually(lambda: (found := doctor(api))["status"] == status and text in found["detail"], f"the check to say '{text}'")
