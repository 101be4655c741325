"""What the home node has promised, and the checks that it keeps its word: about runs, about versions, and with its heartbeat."""
import contextlib
import dataclasses
import math
import pathlib
import shutil
from collections.abc import Iterator

from support.cluster.fixture import Member
from support.harness import Failure, check
from support.model.copies import commitment_of
from support.model.home_costs import Costs
from support.model.home_setup import Home
from support.model.home_source import File, Tree, differences, tree_of
from support.model.progress import ALARM_TIME, ALL_CLEAR_TIME, Heartbeat
from support.model.timeline import DAY
from support.node.faults import run_weir
from support.values import Json

NAME = "files"
OLD_PART = 0xffff_ffff


@dataclasses.dataclass
class Night:
    """The folder as all runs saw it that started from `since_ms` on, until the next night."""
    tree: Tree
    since_ms: int
    epoch: int


@contextlib.contextmanager
def rule(name: str) -> Iterator[None]:
    try:
        yield
    except Failure as failure:
        raise Failure(f"{name}: {failure}").with_traceback(failure.__traceback__) from failure


class Promises:
    def __init__(self, home: Home, costs: Costs) -> None:
        self.home, self.costs = home, costs
        self.nights: list[Night] = []
        self.safe: float = -1  # the newest night that was called safe
        self.files: dict[str, File] = {}  # of each content that a run has stored, by its CID
        self.destroyed: set[str] = set()  # the pieces that no provider returns
        self.read: set[tuple[str, ...]] = set()  # the contents that were read, each with its pieces at that time
        self.heartbeats: dict[Member, Heartbeat] = {}

    # Runs

    def night_of(self, run: Json | None) -> float:
        """A run can leave a file in stretches to the next. It then counts as half a night earlier."""
        number = max((number for number, night in enumerate(self.nights) if run and night.since_ms <= run["started"]), default=-1)
        return number - 0.5 if run and run["failed"] else number

    def is_result_of(self, run: Json, tree: Tree) -> bool:
        """A large file that the run names as left out is missing, or has the bytes of an earlier night."""
        number = math.ceil(self.night_of(run))
        left_out = {failure["path"].removeprefix(f"{run['source']}/") for failure in run["failures"]}
        expected = self.nights[number].tree
        return all(path in left_out and path.startswith("large") and
                   (path not in tree or any(night.tree.get(path) == tree[path] for night in self.nights[:number]))
                   for path in tree.keys() | expected.keys() if tree.get(path, "") != expected.get(path, ""))

    def note_entries(self) -> None:
        """After a run, the collection has the night's files."""
        entries = {entry["path"]: entry for entry in self.home.get_all(f"/collections/{NAME}/entries?recursive=true")}
        for path, file in self.nights[-1].tree.items():
            check(not file or (path in entries and self.files.setdefault(entries[path]["cid"], file) == file),
                  f"{path} is missing or has an old version")

    def download(self, node: Member, target: pathlib.Path, report: Json) -> float:
        """A recovery returns one run, at least as new as the one that was last called safe. Returns its night."""
        done = run_weir("get", f"{NAME}@whole", "-o", target, "--api", node.api.base)
        back = tree_of(target)
        matches = [number for number, night in enumerate(self.nights) if night.tree == back]
        matches += [self.night_of(run) for run in node.api.everything(f"/api/v1/collections/{NAME}/runs")
                    if run["failed"] and self.is_result_of(run, back)]
        check(done.returncode == 0 and matches and max(matches) >= self.safe,
              f"night {self.safe} was called safe, and the recovery equals the nights {matches}: "
              f"{differences(back, self.nights[math.ceil(self.safe)].tree)[:10]}\n{done.stderr}{report}")
        return max(matches)

    def drill(self) -> float:
        """Recovers beside the running node. The second node is never resumed, so it must change nothing at the providers."""
        place, sets = self.home.cluster.folder / "drill", self.home.network.warm.sets()
        report = self.home.recover_into(place)
        node = self.home.new_node(place)
        night = self.download(node, place.with_name("drill-files"), report)
        node.kill()
        check(self.home.network.warm.sets() == sets, "the drill has changed the sets at the providers")
        for folder in (place, place.with_name("drill-files")):
            shutil.rmtree(folder)
        return night

    # Versions

    def versions(self) -> list[Json]:
        return [version for version in self.home.get_all(f"/collections/{NAME}/versions?recursive=true") if version["size"]]

    def contents(self) -> list[tuple[Json, Json]]:
        """Each version with its content. Retention can remove one between the two requests."""
        versions, contents = self.versions(), {content["id"]: content for content in self.home.get_all("/contents?")}
        return [(version, contents[version["content"]]) for version in versions if version["content"] in contents]

    def content_at(self, path: pathlib.Path) -> Json:
        return self.home.get(f"/contents/{self.home.get(f'/collections/{NAME}/entry?path={path.name}')['content']}")

    def is_damaged(self, content: Json) -> bool:
        """A content that is moving also lists the piece that it has left."""
        places = self.home.get(f"/contents/{content['id']}")["placements"] if self.destroyed.intersection(content["pieces"]) else []
        return any(place["piece"] in self.destroyed and place["part"] != OLD_PART for place in places)

    def damaged_versions(self) -> list[Json]:
        return [version for version, content in self.contents() if self.is_damaged(content)]

    def check_bytes(self, version: Json, content: Json) -> None:
        """Reads from the providers alone. A run that was lost before its end has left no CIDs with the model."""
        if (key := (content["id"], *content["pieces"])) not in self.read:
            found = File.of(self.home.api.request("GET", f"/api/v1/contents/{content['id']}/data/?from=provider", raw=True))
            is_right = any(night.tree.get(version["path"]) == found for night in self.nights)
            check(is_right and self.files.setdefault(version["cid"], found) == found, f"{version} has other bytes")
            self.read.add(key)

    def needed_pieces(self, content: Json) -> list[str]:
        """While a content moves, the piece that it has left stands in for a new one that is not placed yet."""
        places = self.home.get(f"/contents/{content['id']}")["placements"] if len(content["pieces"]) > 1 else []
        is_moving = any(place["part"] == OLD_PART for place in places)
        return [piece for piece in content["pieces"] if not is_moving or self.home.get(f"/pieces/{piece}")["state"] != "built"]

    def check_versions(self, is_calm: bool) -> set[str]:
        """No version is safe and unreadable, and none is in trouble without a cause. Returns the CIDs of the safe ones."""
        safe = set()
        for version, content in self.contents():
            if content["verdict"] == "safe":
                check(not self.is_damaged(content), f"{version} is safe without one of its pieces: {content['pieces']}")
                self.check_bytes(version, content)
                safe.add((version["cid"], *self.needed_pieces(content)))
            elif is_calm and not self.destroyed:
                check(content["verdict"] == "in-progress", f"{version} has the problem {content['problem']}")
        rented = self.costs.rented()
        unrented = [(cid, piece) for cid, *pieces in safe for piece in pieces if commitment_of(piece) not in rented]
        check(not unrented, f"safe versions lie in pieces that no provider is paid for: {unrented}")
        return {cid for cid, *_ in safe}

    def check_recovered_versions(self, safe: set[str]) -> None:
        """Every version that was safe comes back."""
        back = set()
        for version, content in self.contents():
            if version["cid"] in safe - back and not self.is_damaged(content):
                self.check_bytes(version, content)
                back.add(version["cid"])
        check(back == safe, f"these versions did not come back: {safe - back}")

    # Progress, or an alarm

    def heartbeats_sent(self) -> list[bool]:
        return [self.heartbeats.setdefault(member, Heartbeat(self.home.monitor, member)).is_sent() for member in self.home.cluster.members]

    def check_all_clear(self) -> None:
        """Only a version in a lost piece justifies an alarm."""
        with rule("false alarm"):
            self.home.until(lambda: (self.destroyed and self.damaged_versions()) or all(self.heartbeats_sent()), "the heartbeat",
                            ALL_CLEAR_TIME)

    def check_alarm(self) -> None:
        with rule("no alarm"):
            self.home.until(lambda: not self.damaged_versions() or not any(self.heartbeats_sent()), "the heartbeat to stop",
                            ALARM_TIME, DAY)
