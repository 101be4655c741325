#!/usr/bin/env python3
"""An index or a part of the catalog keeps its copies until its replacement is as safe, and can be recovered."""
import pathlib

from support.cluster.fixture import Cluster
from support.harness import check, run_tests, weir, write_tree
from support.polling import eventually
from support.recovery.steps import ARCHIVE_OPTIONS, recover, seed_words, start_recovered, warnings
from support.values import Json, data_of
from support.warm.site import DAY, WARM, Site, funded_site

FILES = {"a": data_of("a"), "b": data_of("b")}


def held(site: Site, kind: str) -> dict[str, str]:
    return {item["subject"]: item["reason"] for item in site.api.get("/api/v1/store/held")["items"] if item["kind"] == kind}


def index_content(site: Site, root: str) -> Json:
    return next(content for content in site.api.everything("/api/v1/contents") if content["cid"] == root)


def await_recoverable(site: Site, epochs: int = 20) -> None:
    site.until(lambda: site.api.get("/api/v1/catalog")["upToDate"], "the catalog", epochs)


def replicated_index(site: Site, source: pathlib.Path) -> Json:
    write_tree(source, FILES)
    root = weir(site.api, "prep", "start", "--name", "s", "--path", source, "--deal-size", "128KiB", "--watch")[0]["index"]
    weir(site.api, "rep", "start", "--dataset-id", "s", "--min-replicas", 2)
    site.await_safe(*site.api.everything("/api/v1/contents"))
    return index_content(site, root)


def rescan(site: Site, source: pathlib.Path, name: str) -> Json:
    write_tree(source, {name: data_of(name)})
    return index_content(site, weir(site.api, "prep", "rescan", "s", "--watch")[0]["index"])


def check_files_are_back(cluster: Cluster) -> None:
    api = start_recovered(cluster, "new").api
    for path, data in FILES.items():
        check(api.request("GET", f"/api/v1/datasets/s/data/{path}", raw=True) == data, f"{path} differs")


def an_index_stays_until_the_catalog_names_a_newer_one(folder: pathlib.Path) -> None:
    source = folder / "sources/s"
    source.mkdir(parents=True)
    with Cluster(folder, 0, *WARM, "--encrypt", "--catalog", "--catalog-interval", "2d", "--reference-root", source) as cluster:
        site = funded_site(cluster)
        cluster.options.remove("2d")  # a recovered node starts without the options of the catalog
        first = replicated_index(site, source)
        site.net.advance(2 * DAY)
        await_recoverable(site)
        copies = {copy["warm"]["piece"] for copy in site.copies(first)}
        site.await_safe(rescan(site, source, "c"))
        check(site.content(first)["copies"] == 2, "the index that the catalog names was retired")
        site.until(lambda: "catalog" in held(site, "index").get(first["id"], ""), "the reason")

        recover(cluster, seed_words(site.api), "--data", folder / "new")
        check_files_are_back(cluster)
        cluster.members.pop().kill()

        site = Site(cluster.members[0].restart().api, site.net)
        site.net.advance(2 * DAY)
        site.until(lambda: not copies & {piece for _, piece in site.rented()}, "the end of the earlier index's rent")
        check(not held(site, "index"), f"{held(site, 'index')} are still listed")


def an_index_stays_until_its_replacement_has_copies(folder: pathlib.Path) -> None:
    """The replication is paused, while the catalog goes on and names the new index."""
    source = folder / "sources/s"
    source.mkdir(parents=True)
    with Cluster(folder, 0, *WARM, *ARCHIVE_OPTIONS, "--reference-root", source) as cluster:
        site = funded_site(cluster)
        first = replicated_index(site, source)
        weir(site.api, "rep", "pause", "s")
        rescan(site, source, "c")
        await_recoverable(site)
        check(site.content(first)["copies"] == 2, "the only index with copies was retired")
        site.until(lambda: "fewer sound copies" in held(site, "index").get(first["id"], ""), "the reason")

        report = recover(cluster, seed_words(site.api), "--data", folder / "new")
        check("earlier-index" in warnings(report), str(report))
        check_files_are_back(cluster)
        cluster.members.pop().kill()

        weir(site.api, "rep", "remove", "s")
        eventually(lambda: site.content(first)["copies"] == 0 and not held(site, "index"), "the index to follow its replication")


def an_index_stays_while_a_kept_backup_names_it(folder: pathlib.Path) -> None:
    source = folder / "sources/s"
    source.mkdir(parents=True)
    with Cluster(folder, 0, *WARM, "--reference-root", source) as cluster:
        site = funded_site(cluster)

        def take_backup(number: int) -> pathlib.Path:
            weir(site.api, "queue", "run", "backup")
            runs = "/api/v1/queue/jobs/backup/runs"
            eventually(lambda: [run["state"] for run in site.api.everything(runs)] == ["done"] * number, "the backup")
            return max((folder / "backups").iterdir())
        first = replicated_index(site, source)
        weir(site.api, "queue", "set", "backup", "--target", folder / "backups", "--keep", 1)
        backup = take_backup(1)
        site.await_safe(second := rescan(site, source, "c"))
        site.await_safe(rescan(site, source, "d"))
        site.until(lambda: site.content(second)["copies"] == 0, "the retirement of the index that no backup names")
        check(site.content(first)["copies"] == 2, "the index that the backup names was retired")
        check("backup" in held(site, "index")[first["id"]], str(held(site, "index")))

        weir(None, "store", "restore", backup, "--data", folder / "new", "--chain", cluster.devnet.addresses["rpc"])
        check_files_are_back(cluster)
        cluster.members.pop().kill()

        take_backup(2)
        site.until(lambda: site.content(first)["copies"] == 0, "the retirement of the first index")


def a_base_of_the_catalog_stays_until_the_next_has_as_many_copies(folder: pathlib.Path) -> None:
    with Cluster(folder, 0, *WARM, "--catalog", "--catalog-interval", "10m") as cluster:
        site = funded_site(cluster)
        weir(site.api, "user", "create", "ann")
        site.await_safe(site.add("data"))
        await_recoverable(site)
        markers = [content for content in site.api.everything("/api/v1/contents") if content["name"] == "weir-catalog"]
        site.await_safe(*markers)
        refusing = sorted(provider["id"] for provider in site.net.state()["providers"])
        refusing.remove(site.holder(site.copies(markers[-1])[0]))
        for provider in refusing:
            site.net.set(provider, refuse="on")
        site.api.request("DELETE", "/api/v1/users/ann")  # forces a new base, which one provider takes
        await_recoverable(site)
        site.until(lambda: site.content(markers[-1])["state"] == "removed" or held(site, "catalog-part"), "the decision")
        check(site.content(markers[-1])["state"] != "removed", "a base with two copies gave way to one with one copy")

        for provider in refusing:
            site.net.set(provider, refuse="off")
        site.until(lambda: all(marker["id"] != content["id"] for marker in markers for content in site.api.everything("/api/v1/contents")),
                   "the removal of the earlier parts", 120)
        check(not held(site, "catalog-part"), "a removed part is still listed")


run_tests([an_index_stays_until_the_catalog_names_a_newer_one, an_index_stays_until_its_replacement_has_copies,
           an_index_stays_while_a_kept_backup_names_it, a_base_of_the_catalog_stays_until_the_next_has_as_many_copies])
