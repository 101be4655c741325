#!/usr/bin/env python3
"""`offload-early`: warm pieces leave a full disk before their first proof. The gate's unit tests have each of its refusals."""
import contextlib
import pathlib
import shutil
import urllib.error
from collections.abc import Iterator

from support.disks.mounts import enter_mount_namespace
from support.harness import check, run_tests
from support.node.faults import run_weir, small_disk
from support.polling import eventually
from support.values import MIB, Json, data_of
from support.warm.days import Days, real_network
from support.warm.site import WARM

SIZE, HOUR = 12 * MIB, 120


class UnprovenFile:
    """A file whose two copies are final, in sets that have proofs. The next upload needs its room."""

    def __init__(self, run: Days, disk: pathlib.Path) -> None:
        self.run, self.site, self.disk = run, run.site, disk
        self.store("first", 1000)
        run.until(lambda: self.read()["verdict"] == "safe", "the first proofs of the sets")
        self.store("photo", SIZE)
        self.holders = [self.site.holder(copy) for copy in self.read()["deals"]]
        check(self.has_file(), "the file was offloaded although no work waits")
        (disk / "ballast").write_bytes(bytes(shutil.disk_usage(disk).free - 12 * MIB))

    def store(self, name: str, size: int) -> None:
        self.content = self.site.api.upload(name, {"": data_of(name, size)})
        self.run.store_waiting_data()
        eventually(lambda: self.has_final_copies() or self.run.advance(2), "the final copies")

    def has_final_copies(self) -> bool:
        found = self.read()
        return found["state"] == "published" and {copy["state"] for copy in found["deals"]} == {"activated"}

    def read(self) -> Json:
        return self.site.content(self.content)

    def checks(self) -> set[str]:
        return {copy["check"] for copy in self.read()["deals"]}

    def has_file(self) -> bool:
        return any(piece.name.startswith(cid) for piece in (self.disk / "node/pieces").iterdir() for cid in self.read()["pieces"])

    def ask_for_room(self) -> None:
        with contextlib.suppress(urllib.error.URLError, ConnectionError):
            self.site.api.upload("next", {"": data_of("next", 6 * MIB)})
        self.run.advance(1)

    def offload(self) -> None:
        eventually(lambda: not self.read()["local"] or self.ask_for_room(), "the early offload")
        eventually(lambda: not self.has_file(), "the deletion of the piece files")
        check(self.has_final_copies(), f"a copy is proven already: {self.read()}")
        (self.disk / "ballast").unlink()

    def check_readable(self) -> None:
        check(self.site.api.request("GET", f"/api/v1/contents/{self.content['id']}/data/", raw=True) == data_of("photo", SIZE),
              "the bytes differ")


@contextlib.contextmanager
def unproven_file(folder: pathlib.Path, *options: str) -> Iterator[UnprovenFile]:
    """The file has several pieces."""
    with small_disk(folder, 128) as disk, real_network(folder) as cluster:
        node = cluster.node("disk/node", *WARM, "--keep-free", "1TiB", "--max-piece", "4MiB", "--bucket-size", "2MiB", *options)
        yield UnprovenFile(Days(cluster, node.restart()), disk)


def the_file_goes_before_its_proof_and_is_safe_only_after_it(folder: pathlib.Path) -> None:
    with unproven_file(folder, "--offload-early") as file:
        run = file.run
        file.offload()
        run.node.kill()
        file.site.api = api = run.node.restart().api
        run.advance(HOUR)
        check(file.read()["verdict"] == "in-progress" and not file.has_file(), f"{file.read()}")
        conditions = api.get("/api/v1/conditions")["items"]
        check(not conditions, f"{conditions}")
        (folder / "photo").write_bytes(data_of("photo", SIZE))
        verify = ("verify", file.content["id"], folder / "photo", "--api", api.base)
        check(run_weir(*verify).returncode != 0, "`weir verify` did not wait for the proof")
        file.check_readable()
        run.until(lambda: file.read()["verdict"] == "safe" and file.checks() == {"passed"}, "the proofs")
        check(not file.has_file(), "the file was fetched back")
        check(run_weir(*verify).returncode == 0, "`weir verify` fails after the proof")


def a_copy_that_is_never_proven_is_replaced(folder: pathlib.Path) -> None:
    with unproven_file(folder, "--offload-early") as file:
        file.offload()
        file.site.net.set(file.holders[0], silent="on", serve="off")

        def pass_time() -> None:
            is_arranging = any(copy["state"] in ("intended", "proposed") for copy in file.read()["deals"])
            file.run.advance(1 if is_arranging else 12 * HOUR)
        eventually(lambda: file.read()["verdict"] == "at-risk" or pass_time(), "a check to find the unreadable copy")
        eventually(lambda: file.read()["verdict"] == "safe" or pass_time(), "the replacement")
        check(file.holders[0] not in map(file.site.holder, file.site.copies(file.content)), f"{file.read()}")
        file.check_readable()


def a_failed_check_keeps_the_file_until_the_copy_passes(folder: pathlib.Path) -> None:
    with unproven_file(folder, "--offload-early") as file:
        file.site.net.set(file.holders[0], corrupt_retrieval="on")
        eventually(lambda: "failed" in file.checks() or file.ask_for_room(), "the failed check")
        eventually(lambda: "unchecked" not in file.checks(), "the checks of the other pieces")
        file.run.await_idle()
        check(file.read()["local"] and file.has_file() and file.read()["verdict"] == "in-progress", f"{file.read()}")
        file.site.net.set(file.holders[0], corrupt_retrieval="off")
        file.run.advance(HOUR)
        file.offload()


def without_the_setting_the_file_waits_for_its_proof(folder: pathlib.Path) -> None:
    with unproven_file(folder) as file:
        file.ask_for_room()
        check(file.has_file() and file.checks() == {"unchecked"}, f"{file.read()}")


if __name__ == "__main__":
    enter_mount_namespace()
    run_tests([the_file_goes_before_its_proof_and_is_safe_only_after_it, a_copy_that_is_never_proven_is_replaced,
               a_failed_check_keeps_the_file_until_the_copy_passes, without_the_setting_the_file_waits_for_its_proof])
