"""Records a node with two safe runs of `weir backup`, and continues that backup from another folder."""
import json
import pathlib

from support.checks import same
from support.cluster.fixture import Cluster
from support.harness import Api, check, same_trees, weir, write_tree
from support.node.jobs import back_up
from support.recovery.steps import recover, seed_words, start_recovered
from support.values import data_of
from support.warm.devnet import WarmDevnet
from support.warm.site import Site

EXCLUDED = {"VMs/disk": b"excluded"}
FIRST = {"app/db": data_of("open"), "app/log": data_of("log"), "letter": data_of("letter")}
# An edit, a deletion, a move and a new folder
SECOND = {"app/db": data_of("closed"), "trip/letter": data_of("letter"), "trip/photo": data_of("photo") * 20}


def fill_backup(folder: pathlib.Path) -> list[str]:
    """Returns the names to archive. The job is paused, because its folder is not among them."""
    source = folder / "ann"
    with Cluster(folder, 0) as cluster:
        node = cluster.node("node", "--encrypt", "--catalog", "--storage", "warm").restart()
        site = Site(node.api, WarmDevnet(cluster.control, ""))
        site.deposit()
        for files in (FIRST, SECOND):
            write_tree(source, {**files, **EXCLUDED})
            for path in FIRST.keys() - files.keys():
                (source / path).unlink()
            back_up(node.api, source, "home", "--exclude", source / "VMs")
            weir(node.api, "status", "home", "--wait")
        weir(node.api, "queue", "pause", "home")
        (folder / "backup.json").write_text(json.dumps({"words": seed_words(node.api)}))
        node.stop()
        cluster.devnet.stop()
    return ["backup.json", "devnet", "node"]


def check_continues(folder: pathlib.Path, api: Api) -> None:
    write_tree(folder / "expected", SECOND)
    weir(api, "get", "home@whole", "-o", folder / "anna")
    check(same_trees(folder / "expected", folder / "anna"), "the last run does not come back")
    write_tree(folder / "anna", EXCLUDED)
    back_up(api, folder / "anna", "home")
    same([match["path"] for match in weir(api, "find", "*") if match["state"] == "present"], sorted(SECOND))


def check_upgraded(folder: pathlib.Path) -> None:
    with Cluster(folder, 0) as cluster:
        check_continues(folder, cluster.node("node").restart().api)


def check_recovered(folder: pathlib.Path) -> None:
    with Cluster(folder, 0) as cluster:
        report = recover(cluster, json.loads((folder / "backup.json").read_text())["words"], "--data", folder / "new")
        check(not report["lost"] and not report.get("undeleted"), str(report))
        api = start_recovered(cluster, "new").api
        weir(api, "resume")
        check_continues(folder, api)
