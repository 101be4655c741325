"""The data folder that every trial of the damage sweep copies, and what a user expects to find in it."""
import dataclasses
import pathlib
import shutil

from support.cluster.fixture import Cluster
from support.disks.faults import build_shim, damages_of, kind_of
from support.harness import Api, Process, check, weir, write_tree
from support.node.processes import LISTENERS
from support.polling import eventually
from support.recovery.steps import seed_words
from support.values import data_of

SMALL, LOOSE = 3000, 70_000  # Each is one block. The block store packs those of at most 64 KiB.
LISTINGS = {"/contents": "id", "/collections": "name", "/collections/photos/entries": "path", "/pieces": "cid", "/deals": "uuid",
            "/pins": "cid", "/wallets": "addr"}


@dataclasses.dataclass
class StoredFile:
    """`id` is that of its content, or the CID of its pin."""
    name: str
    data: bytes
    id: str
    route: str
    has_deals: bool = False


def listing(api: Api, route: str) -> list[str]:
    return sorted(item[LISTINGS[route]] for item in api.everything("/api/v1" + route))


def secrets(api: Api, address: str) -> tuple[str, object]:
    return seed_words(api), api.post(f"/api/v1/wallets/{address}/export", {"yes": True})


class Template:
    """Its node makes no more deals, so all trials can share the devnet of `cluster`."""

    def __init__(self, cluster: Cluster) -> None:
        self.cluster, self.folder = cluster, cluster.folder / "template"
        self.shim = build_shim(cluster.folder)
        self.files: list[StoredFile] = []
        node = self.node(self.folder)
        cluster.others.append(node)
        self.start(node)
        self.address = self.api.post("/api/v1/wallets", {"name": "default"})["addr"]
        cluster.control.post("/devnet/fund", {"address": self.address, "amount": "1000FIL"})
        self.api.post("/api/v1/wallets/seed/show", {"yes": True})
        self.add_piece_with_deals("plain")
        self.add_piece_with_deals("encrypted", "--encrypt")
        self.api.request("PUT", "/api/v1/deal-making", {"enabled": False})
        cluster.control.post("/devnet/clock", {"mode": "still"})
        self.add_piece_without_deals()
        self.add_photos("a", SMALL, 12)
        self.add_pin()
        weir(self.api, "name", "key", "new", "blog")
        check(node.stop() == 0, node.tail())
        self.start(node)  # Opening has moved LevelDB's logs into tables, and the next writes fill new logs.
        self.add_photos("b", SMALL, 3)
        self.add_photos("c", LOOSE, 3)
        self.backup = self.take_backup()
        self.listings = {route: listing(self.api, route) for route in LISTINGS}
        self.secrets = secrets(self.api, self.address)
        check(node.stop() == 0, node.tail())
        (self.folder / "reserve").unlink(missing_ok=True)
        self.kinds: dict[str, list[pathlib.Path]] = {}
        for path in sorted(path for path in self.folder.rglob("*") if path.is_file()):
            self.kinds.setdefault(kind_of(path.relative_to(self.folder)), []).append(path)

    def node(self, folder: pathlib.Path, environment: dict[str, str] | None = None) -> Process:
        return Process("node", folder, ["node", "--data", folder, *LISTENERS, *self.cluster.options], environment)

    def start(self, node: Process) -> None:
        check(node.start().wait_ready(), f"the node ended: {node.tail()}")
        self.api = Api(node.addresses["api"])

    def content(self, content_id: str) -> dict:
        return self.api.get(f"/api/v1/contents/{content_id}")

    def pack(self, bucket: str, ids: list[str]) -> None:
        eventually(lambda: all(self.content(each)["bucket"] for each in ids), "the bucket")
        weir(self.api, "bucket", "close", bucket)
        eventually(lambda: all(self.content(each)["placements"] for each in ids), "the piece")

    def add_piece_with_deals(self, name: str, *options: str) -> None:
        weir(self.api, "bucket", "create", name, *options)
        tree = {f"file{i}": data_of(f"{name}{i}", size) for i, size in enumerate((SMALL, LOOSE, SMALL))}
        made = self.api.upload(name, tree, bucket=name, copies=2)["id"]
        self.files += [StoredFile(f"{name}/{path}", data, made, f"/contents/{made}/data/{path}", True) for path, data in tree.items()]
        self.pack(name, [made])

        def is_checked() -> bool:
            self.cluster.control.post("/devnet/advance", {"epochs": 5})
            return (found := self.content(made))["verdict"] == "safe" and all(deal["checkedAt"] > 0 for deal in found["deals"])
        eventually(is_checked, "the deals")

    def add_piece_without_deals(self) -> None:
        weir(self.api, "bucket", "create", "waiting")
        for number, size in enumerate((SMALL, LOOSE, SMALL)):
            data = data_of(name := f"waiting{number}", size)
            made = self.api.upload(name, {"": data}, bucket="waiting")["id"]
            self.files.append(StoredFile(name, data, made, f"/contents/{made}/data/"))
        self.pack("waiting", [file.id for file in self.files[-3:]])
        eventually(lambda: not any(self.folder.glob("blocks/*/*.data")) and not any(self.folder.glob("pieces/*.new")),
                   "the piece files to be the only copies")

    def add_photos(self, prefix: str, size: int, count: int) -> None:
        tree = {f"{prefix}{i}": data_of(f"{prefix}{i}", size) for i in range(count)}
        write_tree(self.cluster.folder / "photos", tree)
        weir(self.api, "sync", self.cluster.folder / "photos", "photos")
        for path, data in tree.items():
            content = self.api.get("/api/v1/collections/photos/entry", path=path)["content"]
            self.files.append(StoredFile(f"photos/{path}", data, content, f"/collections/photos/data?path={path}"))

    def add_pin(self) -> None:
        data = data_of("pinned", LOOSE)
        cid = self.api.request("POST", "/api/v1/blocks", data, {"Content-Type": "application/octet-stream"})["cid"]
        self.api.post("/api/v1/pins", {"cid": cid})
        self.files.append(StoredFile("pinned", data, cid, f"/blocks/{cid}"))

    def take_backup(self) -> pathlib.Path:
        """Returns its path in the data folder."""
        weir(self.api, "queue", "run", "backup")
        eventually(lambda: "done: Copied" in weir(self.api, "queue", "ls", json_lines=False), "the backup")
        return max((self.folder / "backups").iterdir()).relative_to(self.folder)

    def copy_to(self, folder: pathlib.Path) -> None:
        shutil.copytree(self.folder, folder, ignore=shutil.ignore_patterns("*.sock"))

    def combinations(self) -> list[tuple[str, str]]:
        """Each kind of file with each damage that applies to one of its files."""
        return sorted({(kind, damage) for kind, paths in self.kinds.items() for path in paths for damage in damages_of(path)})
