#!/usr/bin/env python3
"""Data sets without stored CARs: the room of CARs that await sealing, and files that are deleted before their first deal."""
import os
import pathlib
import random
import re

from support.cluster.fixture import Cluster
from support.cluster.hosts import OutsideAddress, add_server
from support.contents.release_gate import held
from support.datasets.node import fetch, running, snapshot
from support.datasets.services import advance_until, control
from support.datasets.small_disk import Sender, piece_files, sender
from support.harness import check, run_tests, weir, write_tree
from support.node.faults import run_weir
from support.polling import eventually
from support.values import MIB

DISK_MIB, FILES, FILE_SIZE = 24, 24, 700_000  # one file for each CAR


class TokenRecorder(OutsideAddress):
    def __init__(self) -> None:
        self.tokens: dict[str, str] = {}
        super().__init__()

    def forward(self, data: bytes) -> bytes:
        if found := re.match(rb"GET /piece/(\w+) .*?Bearer (\S+)", data, re.S):
            self.tokens[found[1].decode()] = found[2].decode()
        return super().forward(data)


def send_all(site: Sender) -> None:
    site.until(lambda: len(site.downloaded()) > FILES, "the downloads of all CARs and the index")


def finish(site: Sender) -> None:
    site.set_providers({"paused": "off", "never-seal": "off"})
    site.until(lambda: site.replication()["state"] == "completed", "the replication", 20)
    for path in sorted(site.source.iterdir())[:3]:
        read = site.node.api.request("GET", f"/api/v1/datasets/set/data/{path.name}?from=provider", raw=True)
        check(read == path.read_bytes(), f"{path.name} differs")


def pass_through_a_small_disk(folder: pathlib.Path, *options: str) -> None:
    address = TokenRecorder()
    with sender(folder, DISK_MIB, address=address) as site:
        site.set_providers({"paused": "on"})
        site.node.api.post("/api/v1/wallets/seed/show", {"yes": True})
        site.prepare(FILES, FILE_SIZE, "1MiB", *options)
        site.replicate(1, "--max-pending", 0)
        send_all(site)
        api = site.node.api
        check(api.get("/api/v1/datasets/set")["verdict"] == "in-progress", "the verdict before sealing")
        check(not [c for c in api.get("/api/v1/summary")["attention"] if c["severity"] != "notice"], "an alarm")

        piece = min(site.downloaded() - piece_files(site.node))
        status, _, again = fetch(f"{address.url}/piece/{piece}", Authorization=f"Bearer {address.tokens[piece]}")
        car = api.request("GET", f"/api/v1/datasets/set/cars/{piece}", raw=True)
        check(status == 200 and again == car.ljust(len(again), b"\0"), f"a second download: {status}")
        check(fetch(f"{address.url}/piece/{piece}", Authorization="Bearer wrong")[0] == 401, "a download without the token")

        site.cluster.control.post("/devnet/advance", {"epochs": 4 * 2880, "skip": True})  # the deals miss their start
        site.until(lambda: any(deal["piece"] == piece and deal["state"] == "failed" for deal in site.deals()), "the failure", 20)
        finish(site)
        check(any(deal["piece"] == piece and deal["state"] == "active" for deal in site.deals()), "the CAR has another piece")


def downloaded_cars_give_up_their_room_and_come_back(folder: pathlib.Path) -> None:
    pass_through_a_small_disk(folder)


def encrypted_cars_come_back_with_the_same_piece(folder: pathlib.Path) -> None:
    pass_through_a_small_disk(folder, "--encrypt")


def a_car_stays_until_work_waits_and_while_its_source_differs(folder: pathlib.Path) -> None:
    with sender(folder, 64) as site:
        site.set_providers({"never-seal": "on"})
        site.prepare(5, FILE_SIZE, "1MiB")
        site.replicate(1, "--criteria", "provider == f01001", "--max-pending", 4)
        site.until(lambda: "--max-pending 4" in site.replication()["problem"]["message"], "the name of the limit")
        site.until(lambda: [deal["state"] for deal in site.deals()] == ["published"] * 4, "four published deals")
        check("--max-pending 4" in weir(site.node.api, "status", "set", json_lines=False), "the status does not name the limit")
        sent = {deal["piece"] for deal in site.deals()}
        check(sent <= piece_files(site.node), "a CAR was deleted although nothing waits")

        cars = [car["pieceCid"] for car in site.weir("prep", "cars", "set")]
        piece = min(sent.intersection(cars), key=lambda car: (site.node.folder / f"pieces/{car}.piece").stat().st_mtime_ns)
        file = site.source / f"{cars.index(piece):03}"  # of the CAR that would go first
        before = file.stat()
        file.write_bytes(file.read_bytes()[:-1] + b"x")
        os.utime(file, ns=(before.st_atime_ns, before.st_mtime_ns))
        site.leave_free(3 * MIB)
        eventually(lambda: site.node.api.upload("waiting", {"a": random.Random(99).randbytes(500_000)}), "room for an upload")
        check(sent - piece_files(site.node), "the upload needed no room")
        check(piece in piece_files(site.node), "the CAR of a changed file was deleted")
        eventually(lambda: any(file.name in str(item) for item in held(site.node.api, "piece")), "the reason")


def a_release_survives_a_crash_at_each_step(folder: pathlib.Path) -> None:
    with sender(folder, DISK_MIB) as site:
        site.set_providers({"never-seal": "on"})
        site.prepare(FILES, FILE_SIZE, "1MiB")
        site.replicate(1, "--max-pending", 0)
        for point in ("car.source_read", "piece.unshelved"):
            site.node.stop()
            site.node.try_start(WEIR_CRASH_AT=point)
            site.until(lambda: not site.node.is_running(), f"the crash at {point}")
        site.node.restart(WEIR_CRASH_AT="")
        send_all(site)
        check(site.node.api.get("/api/v1/datasets/set")["verdict"] == "in-progress", "the verdict after the crashes")
        finish(site)


def members_do_not_copy_generated_cars(folder: pathlib.Path) -> None:
    with sender(folder, 64, is_cluster=True) as site:
        other = site.cluster.add()
        site.set_providers({"never-seal": "on"})
        site.prepare(FILES, FILE_SIZE, "1MiB")
        cars = {car["pieceCid"] for car in site.weir("prep", "cars", "set")}
        site.leave_free(26 * MIB)
        site.replicate(1, "--max-pending", 0)
        send_all(site)
        check(cars - piece_files(site.node), "the disk had room for all CARs")
        check(not cars & piece_files(other), "the other member has copied a CAR")
        finish(site)


def a_deleted_file_is_named_and_its_neighbours_are_stored(folder: pathlib.Path) -> None:
    with running(folder, "--devnet") as node:
        source = node.sources / "set"
        write_tree(source, {f"night/{i}.fits": random.Random(i).randbytes(60_000) for i in range(6)})
        node.prepare("set", "--no-store")
        (source / "night/1.fits").unlink()
        write_tree(source, {"new": b"not asked for"})
        node.weir("rep", "start", "--dataset-id", "set", "--min-replicas", 1, "--allow-padding")

        def is_with_provider(name: str) -> bool:
            read = fetch(f"{node.api.base}/api/v1/datasets/set/data/night/{name}?from=provider")[2]
            return read == (source / "night" / name).read_bytes()
        advance_until("the other files", lambda: is_with_provider("0.fits") and is_with_provider("2.fits"), control(node))
        check(fetch(f"{node.api.base}/api/v1/datasets/set/data/new")[0] == 404, "the repair has added a path")
        command = "weir prep rescan set --forget-lost"

        def names_both(*words: str) -> bool:
            text = " ".join(run_weir(*words, "--api", node.api.base).stdout.split())
            return "night/1.fits" in text and command in text
        for words in (["status"], ["status", "set"], ["rep", "status", "set"]):
            eventually(lambda words=words: names_both(*words), f"the file and the command in {words}")

        eventually(lambda: node.api.get("/api/v1/datasets/set")["state"] == "completed", "the end of the repair scan")
        node.weir(*command.split()[1:], "--watch")
        advance_until("safety", lambda: node.api.get("/api/v1/datasets/set")["verdict"] == "safe", control(node))
        eventually(lambda: not node.api.get("/api/v1/summary")["attention"], "the end of the alarm")
        check(node.retrieved("set") == snapshot(source), "the data set differs from its source")


def a_lost_car_whose_paths_were_dropped_ends_its_alarm(folder: pathlib.Path) -> None:
    with running(folder, "--devnet") as node:
        source = node.sources / "set"
        write_tree(source, {f"night/{i}.fits": random.Random(i).randbytes(60_000) for i in range(3)})
        node.prepare("set", "--no-store")
        (source / "night/1.fits").unlink()
        (source / "night").rename(source / "2026")
        node.weir("rep", "start", "--dataset-id", "set", "--min-replicas", 1, "--allow-padding")

        def status() -> dict:
            return node.api.get("/api/v1/datasets/set")
        advance_until("the repair scan", lambda: status()["scan"] > 1 and status()["state"] == "completed", control(node))
        eventually(lambda: status()["verdict"] == "lost", "the alarm")
        node.weir("prep", "rescan", "set", "--delete", "--watch")
        advance_until("safety", lambda: status()["verdict"] == "safe", control(node))
        eventually(lambda: not node.api.get("/api/v1/summary")["attention"], "the end of the alarm")
        check(node.retrieved("set") == snapshot(source), "the data set differs from its source")


def a_member_reports_a_deleted_file_that_the_leader_cannot_see(folder: pathlib.Path) -> None:
    source = folder / "sources" / "set"
    write_tree(source, {name: random.Random(name).randbytes(60_000) for name in ("gone", "kept")})
    with Cluster(folder, 0, "--metric-interval", "200ms") as cluster:
        leader, reader = add_server(cluster)[0], add_server(cluster, "--reference-root", source.parent)[0]
        cluster.fund()
        weir(reader.api, "prep", "start", "--name", "set", "--path", source, "--deal-size", "256KiB", "--no-store", "--watch")
        eventually(lambda: any(peer["missingSources"] for peer in reader.peers()["items"]), "the leader's report")
        (source / "gone").unlink()
        weir(leader.api, "rep", "start", "--dataset-id", "set", "--min-replicas", 1, "--allow-padding")
        url = f"{leader.api.base}/api/v1/datasets/set/data/kept?from=provider"
        advance_until("the other file", lambda: fetch(url)[2] == (source / "kept").read_bytes(), cluster.control)
        eventually(lambda: "set/gone is missing" in str(leader.api.get("/api/v1/summary")["attention"]), "the file's name")


def the_examples_fit_real_providers(folder: pathlib.Path) -> None:
    """The criteria of the manual, and the estimate for a folder that becomes a data set."""
    manual = (pathlib.Path(__file__).resolve().parents[3] / "docs/datasets.md").read_text()
    with running(folder, "--devnet", "--devnet-profile", "real") as node:
        criteria = re.search(r"--criteria '([^']+)'", manual)[1]
        eventually(lambda: len(node.weir("provider", "lookup", "--criteria", criteria)) >= 3, "three providers that match")
        for number in range(200):
            with (node.sources / str(number)).open("wb") as file:
                file.truncate(1000 * MIB)
        text = weir(node.api, "estimate", node.sources, json_lines=False)
        check(re.search(r"about 10 pieces of 32(.0)? GiB", " ".join(text.split())), text)


if __name__ == "__main__":
    run_tests([downloaded_cars_give_up_their_room_and_come_back, encrypted_cars_come_back_with_the_same_piece,
               a_car_stays_until_work_waits_and_while_its_source_differs, a_release_survives_a_crash_at_each_step,
               members_do_not_copy_generated_cars, a_deleted_file_is_named_and_its_neighbours_are_stored,
               a_lost_car_whose_paths_were_dropped_ends_its_alarm,
               a_member_reports_a_deleted_file_that_the_leader_cannot_see, the_examples_fit_real_providers])
