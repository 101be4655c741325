#!/usr/bin/env python3
"""Names are called recoverable only if the seed words bring them back, and they last as long as their data."""
import pathlib
import random
import shutil
from collections.abc import Callable

from support.accounts.users import create
from support.cluster.fixture import Cluster
from support.harness import Api, check, devnet_node, run_tests, test_tree, weir, write_tree
from support.node.faults import refused
from support.polling import eventually
from support.recovery.steps import advance_to, are_deals_settled, lose, market_deals, provider_files, recover, seed_words
from support.warm.devnet import WarmDevnet
from support.warm.site import DAY, WARM, Site

ENCRYPTED = ["--encrypt", "--catalog"]


def files_in(top: pathlib.Path) -> dict[str, bytes]:
    return {str(path.relative_to(top)): path.read_bytes() for path in top.rglob("*") if path.is_file()}


class Archive:
    """A funded node, and a folder that it keeps as the collection `docs`."""

    def __init__(self, cluster: Cluster) -> None:
        self.cluster, self.source = cluster, cluster.folder / "source"
        self.node = cluster.node("old").restart()
        cluster.members.append(self.node)
        if "warm" in cluster.options:
            Site(self.api, WarmDevnet(cluster.control, "")).deposit()
        else:
            payer = self.api.post("/api/v1/wallets", {"name": "default"})["addr"]
            cluster.control.post("/devnet/fund", {"address": payer, "amount": "1000FIL"})
        self.words = seed_words(self.api)

    @property
    def api(self) -> Api:
        return self.node.api

    def until(self, probe: Callable[[], object], what: str) -> None:
        eventually(lambda: probe() or not self.cluster.control.post("/devnet/advance", {"epochs": 10}), what)

    def store(self, folder: str, count: int = 1, size: int = 18_000) -> None:
        """By default, the piece has room for a part."""
        noise = random.Random(folder)
        (self.source / folder).mkdir(parents=True)
        for number in range(count):
            (self.source / folder / str(number)).write_bytes(noise.randbytes(size))
        self.sync()

    def sync(self) -> None:
        weir(self.api, "sync", self.source, "docs", "--delete")

        def is_safe() -> bool:
            for bucket in self.api.everything("/api/v1/buckets"):
                if bucket["ready"] == "open" and bucket["count"]:
                    self.api.post(f"/api/v1/buckets/{bucket['id']}/close", {})
            return self.summary()["verdict"] == "safe"
        self.until(is_safe, "the deals of the files")

    def summary(self, name: str = "docs") -> dict:
        return self.api.get("/api/v1/resolve", name=name, names="true")["summary"]

    def catalog(self) -> dict:
        return self.api.get("/api/v1/catalog")

    def warnings(self) -> set[str]:
        return {one["name"] for one in self.catalog()["checks"] if one["status"] == "warning"}

    def alerts(self) -> list[str]:
        listed = self.api.get("/api/v1/events", kind="catalog.problem")["items"]
        return [event["fields"]["code"] for transaction in listed for event in transaction["events"]]

    def write(self) -> None:
        weir(self.api, "catalog", "write")
        self.until(lambda: self.catalog()["upToDate"] and are_deals_settled(self.api), "the catalog's deals")

    def piece_count(self) -> int:
        return len(list(self.api.everything("/api/v1/pieces")))

    def verify(self, expect: int = 0) -> None:
        shown = weir(self.api, "verify", "docs", self.source, expect=expect, json_lines=False)
        check(expect == 0 or ("unnamed" in shown and "weir catalog write" in shown), shown)

    def check_recovery(self) -> dict:
        lose(self.cluster)
        report = recover(self.cluster, self.words, "--data", self.cluster.folder / "new")
        self.node = self.cluster.node("new").restart()
        weir(self.api, "get", "docs", "-o", self.cluster.folder / "back")
        check(files_in(self.cluster.folder / "back") == files_in(self.source), "other files came back")
        return report


def a_name_list_is_enough_for_new_files(folder: pathlib.Path) -> None:
    with Cluster(folder, 0, *ENCRYPTED) as cluster:
        archive = Archive(cluster)
        archive.api.upload("other", test_tree(1, files=1, size=100))
        archive.store("first")
        archive.write()
        (archive.source / "first/0").write_text("replaced")
        (archive.source / "empty").touch()
        (archive.source / "hollow").mkdir()
        weir(archive.api, "collection", "set", "docs", "--copies", "2")  # fewer than `other`, so the piece carries no part
        archive.store("second", 20, 100)
        check(not archive.catalog()["upToDate"], "the catalog has the new files")
        archive.verify()
        archive.check_recovery()
        archive.until(lambda: archive.summary()["names"]["recoverable"], "the checks of the recovered node")


def renames_duplicates_and_deletions_need_the_catalog(folder: pathlib.Path) -> None:
    with Cluster(folder, 0, *ENCRYPTED) as cluster:
        archive = Archive(cluster)
        archive.store("kept")
        archive.store("work", 3, 6000)
        archive.write()
        work = archive.source / "work"
        for change in (lambda: (work / "0").rename(work / "moved"), lambda: shutil.copy(work / "1", work / "copy"), (work / "2").unlink):
            change()
            archive.sync()
            archive.verify(expect=1)
            check("not recoverable" in weir(archive.api, "status", "docs", json_lines=False), "the status does not say so")
            check(archive.summary("docs/kept")["names"]["recoverable"], "an unchanged folder is not recoverable")
            archive.write()
            archive.verify()
        pieces = archive.piece_count()
        archive.write()
        check(archive.piece_count() == pieces, "a write without changes bought a piece")
        archive.check_recovery()


def plain_data_and_a_renamed_content_need_the_catalog(folder: pathlib.Path) -> None:
    with devnet_node(folder) as (_, api, _):
        refused(api, "precondition", "catalog", "write", words=("--catalog",))
    with devnet_node(folder, "--catalog") as (_, api, _):
        (folder / "will").write_text("final")
        weir(api, "bucket", "create", "now", "--count", "1")
        content = weir(api, "add", folder / "will", "--bucket", "now")[0]["id"]
        weir(api, "status", "will", "--wait")
        for name in ("will", "testament"):
            api.request("PATCH", f"/api/v1/contents/{content}", {"name": name})
            weir(api, "verify", name, folder / "will", expect=1)
            weir(api, "catalog", "write", "--wait")
            weir(api, "verify", name, folder / "will")
        check("They are kept until 2" in weir(api, "status", "testament", json_lines=False), "the status has no date")


def only_an_encrypted_data_set_does_without_the_catalog(folder: pathlib.Path) -> None:
    (source := folder / "source").mkdir()
    (source / "table").write_bytes(random.Random(1).randbytes(50_000))
    for options, status in ((ENCRYPTED, 0), (["--catalog"], 1)):
        (top := folder / str(status)).mkdir()
        with devnet_node(top, *options, "--reference-root", source) as (_, api, _):
            weir(api, "prep", "start", "--name", "set", "--path", source, "--deal-size", "2MiB", "--watch")
            weir(api, "rep", "start", "--dataset-id", "set", "--min-replicas", "2", "--allow-padding")
            weir(api, "status", "set", "--wait")
            weir(api, "verify", "set", source, expect=status)
            weir(api, "catalog", "write", "--wait")
            names = weir(api, "status", "set")[0]["summary"]["names"]
            check(names["recoverable"] and not names["fix"], f"{names}")


def a_write_waits_for_the_budget(folder: pathlib.Path) -> None:
    with Cluster(folder, 0, "--catalog") as cluster:
        archive = Archive(cluster)
        archive.store("plain")
        archive.node.arguments += ["--budget", "1attoFIL/30d"]
        archive.node.restart()
        archive.until(lambda: archive.summary()["verdict"] == "safe" and not archive.summary()["provisional"], "the chain")
        weir(archive.api, "catalog", "write")
        archive.until(archive.alerts, "the alert")
        check("budget" in weir(archive.api, "catalog", "write", expect=1, json_lines=False), "the reason is not shown")
        check(len(market_deals(cluster)) == 6 and archive.piece_count() == 2, "the catalog bought deals, or a second piece")


def a_part_that_cannot_be_read_back_is_reported_and_written_again(folder: pathlib.Path) -> None:
    with Cluster(folder, 0, "--catalog") as cluster:
        archive = Archive(cluster)
        archive.store("plain")
        archive.write()
        archive.verify()
        for path in provider_files(cluster, archive.catalog()["pieces"][0]):
            path.write_bytes(bytes(path.stat().st_size))
        cluster.control.post("/devnet/advance", {"epochs": DAY})
        archive.until(lambda: "unreachable" in archive.alerts(), "the scheduled read-back")
        check(archive.catalog()["recoverableAsOf"] is None and "catalog" in archive.warnings(), f"{archive.catalog()}")
        archive.verify(expect=1)
        archive.write()
        archive.verify()
        archive.check_recovery()


def users_share_one_read_back_in_an_hour(folder: pathlib.Path) -> None:
    with Cluster(folder, 0, "--catalog") as cluster:
        archive = Archive(cluster)
        archive.store("plain")
        archive.write()
        ann, bob = create(archive.api, "ann"), create(archive.api, "bob")
        first = ann.post("/api/v1/catalog/check")
        check(first["parts"] > 0 and first["unreadable"] == 0, first)
        for path in provider_files(cluster, archive.catalog()["pieces"][0]):
            path.write_bytes(bytes(path.stat().st_size))
        check([user.post("/api/v1/catalog/check") for user in (ann, bob)] == [first] * 2, "a user had the catalog read again")
        check(archive.api.post("/api/v1/catalog/check")["unreadable"] == 1, "the operator got an earlier result")


def a_base_spans_several_pieces(folder: pathlib.Path) -> None:
    with Cluster(folder, 0, "--catalog", "--max-piece", "64KiB") as cluster:
        archive = Archive(cluster)
        archive.store("notes", 600, 20)
        weir(archive.api, "catalog", "write")
        (archive.source / "notes/0").unlink()
        archive.sync()
        archive.write()
        archive.verify()
        check(len(archive.catalog()["pieces"]) >= 3, f"{archive.catalog()}")
        report = archive.check_recovery()
        check(not report["unknownPieces"] and not report["lost"], f"{report}")


def one_base_is_bought_when_data_is_renewed(folder: pathlib.Path) -> None:
    def ends() -> list[int]:
        return sorted(deal["EndEpoch"] for deal in market_deals(cluster).values())
    with Cluster(folder, 0, "--catalog", "--catalog-interval", "90d") as cluster:
        archive = Archive(cluster)
        archive.store("first")
        advance_to(cluster, 5 * DAY)
        archive.store("second")
        advance_to(cluster, 40 * DAY)
        archive.write()
        first, last = ends()[0], ends()[-1]
        archive.node.kill()
        advance_to(cluster, first - 20 * DAY)
        archive.node.restart()
        for day, renewed in ((20, 12), (14, 18)):
            advance_to(cluster, first - day * DAY)
            archive.until(lambda n=renewed: sum(end > last for end in ends()) >= n and are_deals_settled(archive.api), "the renewal")
        month = 30 * 86_400_000
        archive.until(lambda: (archive.catalog()["keptUntil"] or 0) >= archive.summary()["keptUntil"] - month, "the new base")
        check(archive.piece_count() == 4, f"{archive.piece_count()} pieces")
        archive.node.kill()
        advance_to(cluster, last + DAY)
        archive.check_recovery()


def write_from_second_node(archive: Archive) -> None:
    recover(archive.cluster, archive.words, "--data", archive.cluster.folder / "second")
    original, archive.node = archive.node, archive.cluster.node("second").restart()
    weir(archive.api, "resume")
    archive.until(lambda: archive.catalog()["pieces"], "the second node's checks")
    archive.api.post("/api/v1/collections", {"name": "theirs"})
    archive.write()
    archive.node.kill()
    archive.node = original
    archive.until(lambda: "history" in archive.warnings(), "the watch of the addresses")


def check_second_node(folder: pathlib.Path, *options: str) -> None:
    with Cluster(folder, 0, *ENCRYPTED, *options) as cluster:
        archive = Archive(cluster)
        archive.store("first")
        archive.write()
        archive.verify()
        check(not archive.alerts() and not archive.warnings(), f"{archive.catalog()}")
        write_from_second_node(archive)
        check(archive.alerts() == ["conflict"] and not archive.catalog()["upToDate"], f"{archive.alerts()}, {archive.catalog()}")
        archive.verify(expect=1)
        archive.write()
        archive.verify()
        archive.check_recovery()
        check([one["name"] for one in archive.api.everything("/api/v1/collections")] == ["docs"], "the other history came back")


def the_deals_of_a_second_node_are_noticed(folder: pathlib.Path) -> None:
    check_second_node(folder)


def the_warm_copies_of_a_second_node_are_noticed(folder: pathlib.Path) -> None:
    check_second_node(folder, *WARM)


def a_rescan_beside_another_history_needs_the_catalog(folder: pathlib.Path) -> None:
    with Cluster(folder, 0, *ENCRYPTED, "--reference-root", folder / "survey") as cluster:
        write_tree(folder / "survey", {"first": b"1"})
        archive = Archive(cluster)
        weir(archive.api, "prep", "start", "--name", "set", "--path", folder / "survey", "--deal-size", "2MiB", "--watch")
        weir(archive.api, "rep", "start", "--dataset-id", "set", "--min-replicas", "2", "--allow-padding")
        weir(archive.api, "status", "set", "--wait")
        archive.write()
        write_from_second_node(archive)
        archive.write()
        write_tree(folder / "survey", {"second": b"2"})
        archive.api.post("/api/v1/datasets/set/rescan")
        weir(archive.api, "prep", "status", "set", "--watch")
        weir(archive.api, "status", "set", "--wait")
        check(weir(archive.api, "verify", "set", folder / "survey", expect=1)[0]["difference"] == "unnamed", "another difference")
        archive.write()
        weir(archive.api, "verify", "set", folder / "survey")


def a_folder_that_was_put_back_raises_the_alert(folder: pathlib.Path) -> None:
    for options in ([], ENCRYPTED):
        (top := folder / str(len(options))).mkdir()
        with Cluster(top, 0, *options) as cluster:
            archive = Archive(cluster)
            archive.store("first")
            archive.node.kill()
            shutil.copytree(archive.node.folder, top / "copy", ignore=shutil.ignore_patterns("*.sock"))
            archive.node.restart()
            archive.store("second")
            check(not archive.alerts(), "a restart raised the alert")
            archive.node.kill()
            advance_to(cluster, 10 * DAY)
            archive.node = cluster.node("copy").restart()
            archive.until(archive.alerts, "the alert")
            check(archive.alerts() == ["conflict"] and "history" in archive.warnings(), f"{archive.catalog()}")


if __name__ == "__main__":
    run_tests([users_share_one_read_back_in_an_hour,
               a_name_list_is_enough_for_new_files, renames_duplicates_and_deletions_need_the_catalog,
               plain_data_and_a_renamed_content_need_the_catalog, only_an_encrypted_data_set_does_without_the_catalog,
               a_write_waits_for_the_budget, a_rescan_beside_another_history_needs_the_catalog,
               a_part_that_cannot_be_read_back_is_reported_and_written_again, a_base_spans_several_pieces,
               one_base_is_bought_when_data_is_renewed, the_deals_of_a_second_node_are_noticed,
               the_warm_copies_of_a_second_node_are_noticed, a_folder_that_was_put_back_raises_the_alert])
