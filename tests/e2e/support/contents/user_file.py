"""A user's file on a site, for the tests that damage its copies."""
import pathlib
import signal

from support.accounts.users import As
from support.harness import Api, check, weir
from support.model.site import Site
from support.node.files import flip_bits
from support.polling import eventually
from support.values import Json, data_of

COPIES = 3  # An offload needs two providers that pass, so one may be faulty.


class UserFile:
    """A content of one user. Requests go to the site's current node."""

    def __init__(self, site: Site, token: str, name: str, size: int) -> None:
        self.site, self.token, self.name, self.data = site, token, name, data_of(name, size)
        self.id = self.api.upload(name, {"": self.data}, copies=COPIES)["id"]
        eventually(lambda: self.status()["bucket"], f"the bucket of {name}")

    @property
    def api(self) -> Api:
        return As(self.site.api, self.token)

    def status(self) -> Json:
        return self.api.get(f"/api/v1/contents/{self.id}")

    def piece(self) -> str:
        return eventually(lambda: self.status()["placements"], f"the piece of {self.name}")[0]["piece"]

    def deals(self) -> list[Json]:
        return [deal for deal in self.status()["deals"] if deal["state"] == "active"]

    def is_safe(self) -> bool:
        return self.status()["verdict"] == "safe" and [deal["check"] for deal in self.deals()] == ["passed"] * COPIES

    def piece_files(self) -> list[pathlib.Path]:
        piece = self.piece()
        paths = (member.folder / f"pieces/{piece}.{suffix}" for member in self.site.cluster.running() for suffix in ("piece", "plain"))
        return [path for path in paths if path.exists()]

    def command(self, name: str, *options: object) -> None:
        weir(self.site.api, name, self.id, *options, "--token", self.token)

    def check_read(self, *options: str) -> None:
        target = self.site.folder / "download"
        self.command("get", "-o", target, *options)
        check(target.read_bytes() == self.data, f"the bytes of {self.name} differ")
        target.unlink()

    def offload(self) -> None:
        self.command("offload")
        eventually(lambda: not self.piece_files(), f"the piece files of {self.name} to go")

    def damage_locally(self) -> None:
        """Flips the same bit in each member's piece file, once that is the member's only copy."""
        sample, members = self.data[5000:5064], self.site.cluster.running()

        def copies() -> list[pathlib.Path]:
            return [path for member in members for path in self.site.data_files(member) if sample in path.read_bytes()]
        eventually(lambda: [path.parent.name for path in copies()] == ["pieces"] * len(members), "one piece file on each member")
        paths = self.piece_files()
        try:
            for member in members:  # A scrub would repair the first file from one that is still intact.
                member.child.send_signal(signal.SIGSTOP)
            for path in paths:
                flip_bits(path, path.read_bytes().index(sample))
        finally:
            for member in members:
                member.child.send_signal(signal.SIGCONT)


def events(site: Site, kind: str) -> list[Json]:
    changes = site.api.get(f"/api/v1/events?kind={kind}&from=1&limit=1000")["items"]
    return [event for change in changes for event in change["events"] if event["kind"] == kind]
