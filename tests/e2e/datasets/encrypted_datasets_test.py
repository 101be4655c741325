#!/usr/bin/env python3
"""Encrypted data sets, and plain CARs on a node that encrypts."""
import pathlib
import random
import shutil
from concurrent.futures import ThreadPoolExecutor

from support.cluster.fixture import Cluster
from support.contents.encryption import decrypt_with_age, export_identities, secret
from support.datasets.node import Node, running, snapshot, until
from support.datasets.replications import complete, raise_minimum
from support.datasets.services import advance_until, config, control, folder_handler, serving
from support.harness import check, run_tests, weir, write_tree
from support.node.faults import refused
from support.node.files import flip_bits
from support.polling import eventually

FILES = {"private-name-1": secret("one", 150_000), "folder/private-name-2": secret("two", 150_000)}


def prepare(node: Node, *options: str, name: str = "set") -> dict:
    write_tree(node.sources / name, FILES)
    return node.prepare(name, *options)


def check_only_ciphertext(files: list[pathlib.Path], count: int) -> None:
    check(len(files) == count, f"{count} files were expected: {files}")
    for path in files:
        data = path.read_bytes()
        check(b"age-encryption.org/v1" in data and b"marker of" not in data and b"private-name" not in data,
              f"{path} is not encrypted")


def provider_files(node: Node) -> list[pathlib.Path]:
    return [path for path in (node.data / "devnet").rglob("baga*") if not path.suffix]


def packs(node: Node) -> dict[str, bytes]:
    return {path.name: path.read_bytes() for path in (node.data / "pieces").glob("*.plain")}


def exports_and_deals_get_only_the_outer_cars(folder: pathlib.Path) -> None:
    with running(folder, "--devnet", "--encrypt") as node:
        made = prepare(node)
        source = snapshot(node.sources / "set")
        count = made["generations"] + len(made["indexCars"])
        check(made["encryption"] == "on" and node.retrieved("set") == source, "the local files differ")
        cars = node.weir("prep", "export", "set", "-o", folder / "cars", "--for-deals")
        check_only_ciphertext(list((folder / "cars").iterdir()), count)
        check(not (folder / "cars" / f"{made['index']}.car").exists(), "a file is named by the plain index")
        first = (folder / "cars" / f"{cars[0]['dataCid']}.car").read_bytes()
        plain = decrypt_with_age(folder, first, export_identities(node.api)).read_bytes()
        check(plain == packs(node)[f"{cars[0]['pieceCid']}.plain"], "age gives another CAR")
        by_root = node.api.request("GET", f"/api/v1/datasets/set/cars/{cars[0]['dataCid']}?pad=1", raw=True)
        check(by_root == first, "the CAR is not found by its outer root")

        node.weir("rep", "start", "--dataset-id", "set", "--min-replicas", 1, "--allow-padding")
        complete(node)
        check_only_ciphertext(provider_files(node), count)
        deals = list(node.api.everything("/api/v1/deals"))
        check({d["label"] for d in deals} == {car["dataCid"] for car in cars}, f"the labels are not outer roots: {deals}")


def cars_are_generated_again_only_from_the_same_source(folder: pathlib.Path) -> None:
    with running(folder, "--devnet") as node:
        made = prepare(node, "--encrypt")
        intact = packs(node)
        for name in intact:
            flip_bits(node.data / "pieces" / name, 100)
        check(not node.api.post("/api/v1/store/check", {})["whole"], "the check misses the damage")
        node.api.post("/api/v1/store/check", {"repair": True})
        until("the repair", lambda: packs(node) == intact, node)
        again = node.weir("prep", "rescan", "set", "--watch")[0]
        check(again["indexCars"] == made["indexCars"] and packs(node) == intact, "an unchanged index got a new piece")

        prepare(node, "--encrypt", "--no-store", name="lean")
        source = snapshot(node.sources / "lean")
        stored = packs(node)
        check(len(stored) == len(intact) + 1, "CARs other than the index are stored")
        write_tree(node.sources / "lean", {name: data[::-1] for name, data in FILES.items()})
        refused(node.api, "changed", "prep", "export", "lean", "-o", folder / "changed")
        check(not list((folder / "changed").iterdir()), "bytes of a changed source were exported")
        write_tree(node.sources / "lean", FILES)
        cars = node.weir("prep", "export", "lean", "-o", folder / "cars")
        check_only_ciphertext(list((folder / "cars").iterdir()), len(cars))
        node.weir("rep", "start", "--dataset-id", "lean", "--min-replicas", 1, "--allow-padding")
        complete(node, "lean")
        until("the packs are deleted again", lambda: packs(node) == stored, node)
        shutil.rmtree(node.sources / "lean")
        check(node.retrieved("lean") == source, "the files from the providers differ")
        node.process.stop()
        check(weir(None, "store", "check", "--data", node.data)[0]["whole"], "the check of a stopped node")


def providers_download_outer_cars_from_out_dir(folder: pathlib.Path) -> None:
    with serving(folder_handler(folder / "cars")) as server, running(folder, "--devnet", "--encrypt", *config(folder, f"""
        [deal_preparation_worker]
        out_dir = "{folder}/cars"
        [replication_service]
        http_url_prefix = "{server}/"
        """)) as node:
        made = prepare(node)
        node.weir("rep", "start", "--dataset-id", "set", "--min-replicas", 1, "--allow-padding")
        complete(node)
        check_only_ciphertext(list((folder / "cars").iterdir()), made["generations"] + len(made["indexCars"]))
        check(not any(d["bytesServed"] for d in node.api.everything("/api/v1/deals")), "a provider used the node")


def a_small_encrypted_car_is_padded(folder: pathlib.Path) -> None:
    with running(folder, "--devnet", "--devnet-profile", "real", "--providers", "f01000", "--encrypt") as node:
        write_tree(node.sources / "set", FILES)
        node.weir("prep", "start", "--name", "set", "--path", node.sources / "set", "--deal-size", "8MiB", "--watch")
        raise_minimum(node, "f01000", 2 << 20)
        node.weir("rep", "start", "--dataset-id", "set", "--min-replicas", 1, "--allow-padding")
        advance_until("the deals", lambda: node.weir("rep", "status", "set")[0]["verdict"] == "safe", control(node), 60)
        check([car["pieceSize"] for car in node.weir("rep", "cars", "set")] == [2 << 20] * 2, "the piece sizes")
        check_only_ciphertext(provider_files(node), 2)
        check(node.retrieved("set", "--provider", "f01000") == snapshot(node.sources / "set"), "the padded CAR differs")


def plain_cars_need_no_encrypt(folder: pathlib.Path) -> None:
    with running(folder, "--devnet") as node:
        prepare(node, name="earlier")
        car = node.weir("prep", "export", "earlier", "-o", node.sources / "cars")[0]
        node.process.arguments.append("--encrypt")
        check(node.start(), node.process.tail())
        for command in (("rep", "start", "--path", node.sources / "cars"), ("rep", "start", "--dataset-id", "earlier"),
                        ("deal", "propose", "--provider", "f01000", "--piece-cid", car["pieceCid"])):
            refused(node.api, "precondition", *command, words=("--no-encrypt",))
        check(not list(node.api.everything("/api/v1/replications")), "a refused request made a replication")
        node.weir("deal", "propose", "--provider", "f01000", "--piece-cid", car["pieceCid"], "--no-encrypt")
        node.weir("rep", "start", "--path", node.sources / "cars", "--no-encrypt")
        for name, option in (("public", "--public"), ("plain", "--no-encrypt")):
            check(prepare(node, option, name=name)["encryption"] != "on", f"{option} encrypts")
            node.weir("rep", "start", "--dataset-id", name)
        start = ("prep", "start", "--name", "other", "--path", node.sources / "plain", "--deal-size", "256KiB")
        refused(node.api, "invalid-argument", *start, "--public", "--encrypt")
        refused(node.api, "invalid-argument", *start, "--max-size", 260_096, words=("encryption",))
        prepare(node)
        piece = node.weir("prep", "cars", "set")[0]["pieceCid"]
        deal = node.weir("deal", "propose", "--provider", "f01001", "--piece-cid", piece)[0]
        advance_until("the single deal", lambda: node.api.get(f"/api/v1/deals/{deal['uuid']}")["state"] == "active",
                      control(node))
        check_only_ciphertext([path for path in provider_files(node) if path.name == piece], 1)


def check_downloads_of_spare_copy(cluster: Cluster, car: dict, exported: pathlib.Path) -> None:
    """A member that is not allocated a CAR deletes its copy after each download, which must not break the next one."""
    def without_file() -> list:
        return [m for m in cluster.members if not list((m.folder / "pieces").glob(f"{car['pieceCid']}.*"))]

    member = eventually(without_file, "the deletion of the export's copy")[0]
    route = f"/api/v1/datasets/set/cars/{car['pieceCid']}?pad=1"
    with ThreadPoolExecutor(2) as clients:
        bodies = set(clients.map(lambda _: member.api.request("GET", route, raw=True), range(200)))
    check(bodies == {(exported / f"{car['dataCid']}.car").read_bytes()}, "a download differs")
    eventually(without_file, "the deletion of the downloads' copy")


def any_member_exports_an_encrypted_data_set(folder: pathlib.Path) -> None:
    data = random.Random(3).randbytes(100_000)
    write_tree(folder / "sources" / "set", {**FILES, "more": data})
    with Cluster(folder, 3, "--encrypt", "--reference-root", folder / "sources", "--replication", 2,
                 "--metric-interval", "200ms") as cluster:
        cluster.fund()
        follower = cluster.followers()[0]
        made = weir(follower.api, "prep", "start", "--name", "set", "--path", folder / "sources" / "set",
                    "--deal-size", "256KiB", "--watch")[0]
        eventually(lambda: all(o["state"] == "replicated" for o in follower.api.everything("/api/v1/cluster/status")),
                   "the copies of the CARs")
        cluster.sync()
        shutil.rmtree(folder / "sources" / "set")
        for member in cluster.members:
            out = folder / f"cars-{member.name}"
            weir(member.api, "prep", "export", "set", "-o", out, "--for-deals")
            check_only_ciphertext(list(out.iterdir()), made["generations"] + len(made["indexCars"]))
            check(member.api.request("GET", "/api/v1/datasets/set/data/more", raw=True) == data, "a file differs")
        check_downloads_of_spare_copy(cluster, made["indexCars"][0], out)


if __name__ == "__main__":
    run_tests([exports_and_deals_get_only_the_outer_cars, cars_are_generated_again_only_from_the_same_source,
               providers_download_outer_cars_from_out_dir, a_small_encrypted_car_is_padded, plain_cars_need_no_encrypt,
               any_member_exports_an_encrypted_data_set])
