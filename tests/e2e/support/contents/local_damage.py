"""Scenarios that damage a local piece file, and the sites that they run on."""
import contextlib
import pathlib
from collections.abc import Callable

from support.cluster.fixture import Cluster
from support.contents.user_file import COPIES, UserFile, events
from support.harness import Api, Failure, check, weir
from support.model.site import Site
from support.model.timeline import DAY, Timeline
from support.node.files import flip_bits
from support.polling import eventually
from support.recovery.steps import ARCHIVE_OPTIONS, await_catalog, lose, recover, seed_words, start_recovered
from support.warm.devnet import WarmDevnet
from support.warm.site import WARM
from support.warm.site import Site as WarmSite

SIZE = 300_000
TWO_YEARS, RECOVERED, WARM_STORAGE, FOLLOWER = "after_two_years", "after_a_recovery", "on_warm_storage", "on_a_follower"
OPTIONS = {RECOVERED: ARCHIVE_OPTIONS, WARM_STORAGE: WARM}


def set_deal_making(site: Site, enabled: bool) -> None:
    site.api.request("PUT", "/api/v1/deal-making", {"enabled": enabled})


def pack(site: Site, *files: UserFile) -> None:
    weir(site.api, "bucket", "close", "global")
    check(len({file.piece() for file in files}) == 1, "the files are in different pieces")


def add_folder_with(api: Api, file: UserFile) -> str:
    """Adds another content that has the file's block, and returns its route."""
    route = "/api/v1/contents/" + api.upload("folder", {"shared": file.data, "own": b"own"}, copies=COPIES)["id"]
    eventually(lambda: api.get(route)["bucket"], "the folder's bucket")
    return route


def files_with(file: UserFile) -> set[pathlib.Path]:
    def listing() -> set[pathlib.Path]:
        return {path for member in file.site.cluster.members for path in file.site.data_files(member) if file.data in path.read_bytes()}
    return eventually(lambda: [listing()], "a listing during which no file is deleted")[0]


def damage_first_copy(file: UserFile, pieces: int = 1, offsets: tuple[int, ...] = (5000,)) -> None:
    """Waits until only that many piece files have the data, and flips bits in the file's piece, on every member.

    The offsets count from the start of the data.
    """
    members = len(file.site.cluster.members)
    if members > 1:  # Until then the content has block references, which protect its blocks.
        eventually(lambda: f"content/{file.id}" in [event["subject"] for event in events(file.site, "allocation.removed")],
                   "the piece's replicas to replace the content's")
    eventually(lambda: [path.parent.name for path in files_with(file)] == ["pieces"] * pieces * members, "the piece files alone")
    for path in file.piece_files():
        start = path.read_bytes().index(file.data)
        flip_bits(path, *(start + offset for offset in offsets))
    check(len(file.piece_files()) == members, "a member does not have the piece")


def await_safe(site: Site, *files: UserFile) -> None:
    def is_done() -> bool:
        site.devnet.post("/devnet/advance", {"epochs": 5})  # The deal maker counts its retries in epochs.
        if any(file.status()["state"] == "in_bucket" for file in files):
            with contextlib.suppress(Failure):  # A warm bucket may have closed by itself.
                weir(site.api, "bucket", "close", "global")
        return all(file.status()["verdict"] == "safe" for file in files)
    eventually(is_done, "the intact files to be safe")
    for file in files:
        file.check_read("--from", "provider")


def recover_node(site: Site) -> None:
    await_safe(site, UserFile(site, site.token, "old", SIZE))  # The catalog needs some stored data.
    words = seed_words(site.api)
    await_catalog(site.cluster, site.api, words, "mark")
    lose(site.cluster)
    recover(site.cluster, words, "--data", site.folder / "new")
    site.node = start_recovered(site.cluster, "new")
    weir(site.api, "resume")


def skip_two_years(site: Site) -> None:
    timeline = Timeline(site)
    timeline.advance(730 * DAY)
    timeline.catch_up_clock()
    check(site.api.get("/api/v1/node")["epoch"] >= 730 * DAY, "the node has not followed the chain")


def case(scenario: Callable[[Site], None], *settings: str) -> Callable[[pathlib.Path], None]:
    """Runs the scenario on a site that has these settings and makes no deals yet."""
    def run(folder: pathlib.Path) -> None:
        with Cluster(folder, 0, *(option for setting in settings for option in OPTIONS.get(setting, ()))) as cluster:
            site = Site(cluster, 3 if FOLLOWER in settings else 1)
            if TWO_YEARS in settings:
                skip_two_years(site)
            if WARM_STORAGE in settings:
                WarmSite(site.api, WarmDevnet(site.devnet, "")).deposit()
            if RECOVERED in settings:
                recover_node(site)
            if FOLLOWER in settings:
                site.node = cluster.followers()[0]
            if WARM_STORAGE in settings:
                site.devnet.post("/devnet/clock", {"mode": "still"})  # A warm bucket closes by itself after ten epochs.
            set_deal_making(site, False)
            scenario(site)
            check(any(site.node.folder.glob("pieces/*.plain")) == (RECOVERED in settings), "only a recovered node must encrypt")
    run.__name__ = "_".join((scenario.__name__, *settings))
    return run
