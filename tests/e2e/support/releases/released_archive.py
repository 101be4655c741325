"""Records a devnet that holds all that is left of a node, and recovers that node from its seed words."""
import json
import pathlib

from support.cluster.fixture import Cluster
from support.harness import Api, check, weir, write_tree
from support.polling import eventually
from support.recovery.steps import ARCHIVE_OPTIONS, are_deals_settled, await_catalog, recover, seed_words, start_recovered, warnings
from support.releases.released_features import SURVEY
from support.values import data_of
from support.warm.devnet import WarmDevnet
from support.warm.site import Site

STORAGES = ("market", "warm")
VERSIONS = (b"first", b"second")


def versions_of_note(api: Api) -> list[bytes]:
    """Oldest first."""
    rows = api.get("/api/v1/collections/notes/versions", path="note", exact=1)["items"]
    return [api.request("GET", f"/api/v1/collections/notes/data?path=note&version={row['version']}", raw=True) for row in reversed(rows)]


def fill_archive(folder: pathlib.Path) -> list[str]:
    """Returns the names to archive. The node's folder is not among them."""
    write_tree(folder / "sources/survey", SURVEY)
    with Cluster(folder, 0, *ARCHIVE_OPTIONS, "--reference-root", folder / "sources") as cluster:
        cluster.members.append(cluster.node("lost").restart())
        api = cluster.members[0].api
        site = Site(api, WarmDevnet(cluster.control, ""))
        site.net.fund(api.post("/api/v1/wallets", {"name": "default"})["addr"], "1000FIL")
        site.deposit()
        api.post("/api/v1/collections", {"name": "notes", "versions": True, "copies": 2})
        for body in VERSIONS:
            api.request("PUT", "/api/v1/collections/notes/data?path=note&overwrite=1", body)
        contents = {storage: site.add(storage, storage=storage, copies=2) for storage in STORAGES}
        eventually(lambda: all(content["bucket"] for content in api.everything("/api/v1/contents")), "the buckets")
        site.close_bucket(contents["market"])
        weir(api, "prep", "start", "--name", "survey", "--path", folder / "sources/survey", "--deal-size", "128KiB", "--watch")
        weir(api, "rep", "start", "--dataset-id", "survey", "--min-replicas", 2)
        site.await_safe(*api.everything("/api/v1/contents"))
        site.until(lambda: are_deals_settled(api), "the deals")
        words = seed_words(api)
        report = await_catalog(cluster, api, words, "mark")
        check(all(piece["encrypted"] for piece in api.everything("/api/v1/pieces")), "a piece is plain")
        cluster.members[0].kill()
        cluster.devnet.stop()
    known = {"words": words, "contents": {storage: content["id"] for storage, content in contents.items()},
             "report": {name: report[name] for name in ("contents", "entries", "pieces", "deals", "asOf")}}
    (folder / "archive.json").write_text(json.dumps(known))
    return ["archive.json", "devnet"]


def check_archive(folder: pathlib.Path) -> None:
    known = json.loads((folder / "archive.json").read_text())
    with Cluster(folder, 0) as cluster:
        report = recover(cluster, known["words"], "--data", folder / "new")
        check(known["report"].items() <= report.items(), f"the recovery reports {report}, and the release {known['report']}")
        check(not report["lost"] and not report["unknownPieces"] and not warnings(report), str(report))
        api = start_recovered(cluster, "new").api
        site = Site(api, WarmDevnet(cluster.control, ""))
        for storage, content_id in known["contents"].items():
            content = site.content({"id": content_id})
            check(content["name"] == storage and {deal["kind"] for deal in content["deals"]} == {storage}, str(content))
            check(site.read_from_provider(content) == data_of(storage), f"the {storage} content differs")
        check(versions_of_note(api) == list(VERSIONS), "the versions differ")
        for path, data in SURVEY.items():
            found = api.request("GET", "/api/v1/datasets/survey/data/" + path.replace(" ", "%20"), raw=True)
            check(found == data, f"the data set's file {path} differs")
