#!/usr/bin/env python3
"""Ranking, Singularity's configuration, S3, data sets without stored CARs, and CARs on other servers."""
import base64
import hashlib
import json
import os
import pathlib
import shutil
import subprocess

from support.datasets.node import fetch, running, snapshot, survey, until
from support.datasets.services import advance_until, config, control, deals_of, folder_handler, post, s3_handler, serving
from support.harness import check, run_tests, weir, write_tree

MINERS = [{"address": "f01000", "status": True, "reachability": "reachable", "isoCode": "DE", "score": "90",
           "storageDeals": {"successRate": "0.60"}},
          {"address": "f01001", "status": True, "reachability": "unreachable", "score": None, "storageDeals": {"successRate": "0.9"}},
          {"address": "f0111", "status": True, "score": 12, "storageDeals": {"successRate": 0.4}},
          {"address": "nonsense"}]


def filrep(_method: str, path: str, query: dict, _headers: object, _body: bytes) -> tuple[int, dict, bytes]:
    offset = int(query["offset"])
    page = {"pagination": {"total": len(MINERS)}, "miners": MINERS[offset:offset + 2]}
    return 200 if path == "/api/v1/miners" else 404, {}, json.dumps(page).encode()


def pando_feed(folder: pathlib.Path) -> str:
    """Writes two entries as Pando's library does, with short CIDs, signed by OpenSSL. Returns the peer id."""
    folder.mkdir()

    def openssl(*words: object) -> bytes:
        return subprocess.run(["openssl", *words], capture_output=True, check=True).stdout

    def sign(message: bytes) -> bytes:
        (folder / "message").write_bytes(message)
        return openssl("pkeyutl", "-sign", "-rawin", "-inkey", folder / "key", "-in", folder / "message")

    def sized(data: bytes) -> bytes:
        return (bytes([len(data)]) if len(data) < 128 else bytes([len(data) % 128 + 128, len(data) // 128])) + data

    def text(value: dict) -> bytes:
        return json.dumps(value, sort_keys=True, separators=(",", ":"),
                          default=lambda data: {"/": {"bytes": base64.b64encode(data).decode().rstrip("=")}}).encode()

    def base32(data: bytes) -> str:
        return "b" + base64.b32encode(data).decode().lower().rstrip("=")

    openssl("genpkey", "-algorithm", "ed25519", "-out", folder / "key")
    key = b"\x08\x01\x12\x20" + openssl("pkey", "-in", folder / "key", "-pubout", "-outform", "DER")[-32:]
    peer, codec, link, cid = base32(b"\x01\x72\x00" + sized(key)), b"/Pando/metaSignature", None, b""
    for speeds in ({"f0100": 1, "f0101": 7}, {"f0100": 2.5}):
        entry = {"PreviousID": link, "Provider": peer, "Signature": b"",
                 "Payload": [{"provider": p, "metricName": "speed", "metricValue": v} for p, v in speeds.items()]}
        signed = text(entry)
        entry["Signature"] = (b"\x0a" + sized(key) + b"\x12" + sized(codec) + b"\x1a" + sized(signed)
                              + b"\x2a" + sized(sign(sized(b"Pando") + sized(codec) + sized(signed))))
        cid = b"\x01\xa9\x02\x12\x10" + hashlib.sha256(text(entry)).digest()[:16]
        link = {"/": base32(cid)}
        (folder / link["/"]).write_bytes(text(entry))
    (folder / "head").write_bytes(text({"head": link, "pubkey": key, "sig": sign(cid)}))
    return peer


def providers_are_ranked_by_filrep_and_by_signed_feeds(folder: pathlib.Path) -> None:
    (folder / "reader").mkdir()
    with serving(filrep) as server, running(folder, "--devnet", *config(
            folder, f'[ranking_service]\nfilrep = "{server}"\npublish = true')) as node:
        check([(s["name"], s["providers"]) for s in node.weir("provider", "refresh")] == [("filrep", 3)], "filrep's pages")
        found = node.api.post("/ranking/lookup", {"limit": 100, "criteria": [
            ["filrep.success_rate", "gt", 0.5], ["filrep.available", True], ["id", "in", "f01000", "f01001", "f0111"]]})
        check(found == [{"id": "f01000", "filrep.success_rate": 0.6, "filrep.available": True}], found)
        check(post(f"{node.api.base}/ranking/lookup", {"criteria": [["id", "near", "f01"]]})[0] == 400, "a wrong operator")

        def ids(*options: str) -> list[str]:
            return [p["id"] for p in node.weir("provider", "lookup", *options)]

        check(ids("--id", "f01000,f01001,f0111", "--criteria", "success_rate > 0.5") == ["f01001", "f01000"], "the order")
        check(ids("--criteria", "country = de && !(filrep.score < 50) || filrep.score == 12") == ["f01000", "f0111"], "precedence")
        for criteria, position in [("success_rate > high", 16), ("price < 1 && sucess_rate > 1", 14), ("provider in (f01", 17)]:
            code, answer = post(f"{node.api.base}/ranking/lookup", {"criteria": criteria})
            check(code == 400 and f"position {position}:" in answer["detail"], answer)

        write_tree(node.sources / "set", {"a": b"a"})
        node.prepare("set")
        node.weir("rep", "start", "--dataset-id", "set", "--min-replicas", 1, "--criteria", "filrep.score > 50", "--watch")
        check({d["provider"] for d in deals_of(node, "set")} == {"f01000"}, "the criteria did not choose")
        node.weir("provider", "refresh")
        feed = f"{node.api.base}/ranking/feed"
        entry = json.loads(fetch(f"{feed}/{json.loads(fetch(f'{feed}/head')[2])['head']['/']}")[2])
        check({"provider": "f01000", "dataProvider": entry["Provider"], "metricName": "deals_accepted", "metricValue": 2}
              in entry["Payload"], entry)

        def altered(_method: str, path: str, *_: object) -> tuple[int, dict, bytes]:
            return 200, {}, fetch(feed + path)[2].replace(b'"metricValue":2', b'"metricValue":9')

        key = pando_feed(folder / "pando")
        stranger = "12D3KooWD3eckifWpRn9wQpMG9R9hX3sD158z7EqHWmweQAJU5SA"
        with serving(altered) as proxy, serving(folder_handler(folder / "pando")) as pando, running(
                folder / "reader", *config(folder, "".join(
                f'[ranking_service.publishers.{name}]\nurl = "{url}"\npeer = "{peer}"\n' for name, url, peer in [
                    ("friend", feed, entry["Provider"]), ("other", feed, stranger), ("proxy", proxy, entry["Provider"]),
                    ("pando", pando, key)]),
                "reader.toml")) as reader:
            sources = {s["name"]: (s["providers"], s["problem"]["code"]) for s in reader.weir("provider", "refresh")}
            check(sources == {"friend": (1, "none"), "other": (0, "signature"), "proxy": (0, "corrupt"),
                              "pando": (2, "none")}, sources)
            check(reader.api.post("/ranking/lookup", {"criteria": "pando.speed > 0"})
                  == [{"id": "f0100", "pando.speed": 2.5}, {"id": "f0101", "pando.speed": 7}], "the newer entry must win")
            check(reader.api.post("/ranking/lookup", {"criteria": "friend.deals_accepted >= 2"})
                  == [{"id": "f01000", "friend.deals_accepted": 2}], "the feed's metrics")
            check(fetch(f"{reader.api.base}/ranking/feed/head")[0] == 404, "a feed that nobody asked for")


def the_sections_of_singularity_configure_the_services(folder: pathlib.Path) -> None:
    with serving(folder_handler(folder / "cars")) as server, running(folder, "--devnet", *config(folder, f"""
        [database]
        enabled = true
        port = 37000
        [connection]
        database = "mongodb://user:hunter2@127.0.0.1:37000"
        [deal_preparation_service]
        bind = "127.0.0.1"
        port = 0
        [deal_preparation_worker]
        parallelism = 3
        out_dir = "{folder}/cars"
        [deal_making_service]
        enabled = false
        [replication_service]
        port = 0
        http_url_prefix = "{server}/"
        [http_hosting_service]
        enabled = false
        """)) as node:
        log = node.process.log.read_text()
        check("connection.database has no effect" in log and "database.port has no effect" in log, log)
        check("hunter2" not in log + json.dumps(node.api.get("/api/v1/node")), "the password is shown")
        preparation, replication = node.process.addresses["preparation"], node.process.addresses["replication"]
        client = config(folder, f'[connection]\ndeal_preparation_service = "{preparation}"\n'
                                f'replication_service = "{replication}"', "client.toml")
        check([fetch(url)[0] for url in (f"{preparation}/preparations", f"{preparation}/replications",
                                         f"{replication}/replications", f"{replication}/api/v1/wallets")]
              == [200, 404, 200, 404], "each listener has the routes of its service")
        check(len(weir(None, "prep", "workers", *client)) == 3, "parallelism")
        survey(node.sources / "survey")
        made = weir(None, "prep", "start", "--name", "survey", "--path", node.sources / "survey", "--deal-size", "256KiB",
                    "--public", "--watch", *client)[0]
        weir(None, "rep", "start", "--dataset-id", "survey", "--minReplicas", 1, "--watch", *client)
        check(len(list((folder / "cars").glob("*.car"))) == made["generations"] + len(made["indexCars"]), "out_dir")
        check(not any(d["bytesServed"] for d in deals_of(node, "survey")), "a provider downloaded from the node")
        check(b"http_hosting_service" in fetch(f"{node.process.addresses['pieces']}/{made['index']}.car")[2], "hosting is on")
        check("deal_making_service" in post(f"{replication}/deal", {"provider": "f01000", "pieceCid": made["index"]})[1]["detail"],
              "deal making is on")
    for text in ("[replication_service]\nprot = 1", '[replication_service]\nbind = "0.0.0.0"',
                 "[deal_preparation_worker]\nparallelism = 0"):
        weir(None, "node", "--data", folder / "never", *config(folder, text), expect=1 if "parallelism" in text else 2)


def an_s3_prefix_is_prepared_and_its_cars_are_uploaded(folder: pathlib.Path) -> None:
    files = survey(folder / "expected")
    (folder / "expected/odd/loop").unlink()
    objects = {f"data/{path}": data for path, data in files.items()} | {"data/empty folder/": b"", "datax": b"outside"}
    with serving(s3_handler(objects)) as server, running(folder, "--devnet", *config(folder, f"""
        [dataset_s3]
        url = "{server}"
        [http_hosting_service]
        upload = "s3://bucket/cars"
        [replication_service]
        http_url_prefix = "{server}/bucket/cars"
        """)) as node:
        def prepare(name: str, path: str, *options: str, expect: int = 0) -> dict:
            return node.weir("prep", "start", "--name", name, "--path", path, "--deal-size", "256KiB", "--watch", *options,
                             expect=expect)[0]

        made = prepare("survey", "s3://bucket/data/")
        check(node.retrieved("survey") == snapshot(folder / "expected"), "the objects differ")
        node.weir("rep", "start", "--dataset-id", "survey", "--min-replicas", 1, "--watch")
        check(f"cars/{made['index']}.car" in objects, "the index was not uploaded")
        objects["data/one"] = b"2"
        check(node.weir("prep", "rescan", "survey", "--watch")[0]["generations"] == made["generations"] + 1, "the rescan")
        check(node.retrieved("survey")["one"] == b"2", "the new version")

        check("NoSuchBucket" in prepare("gone", "s3://nothing", "--skip-unreadable", expect=1)["problem"]["message"], "no bucket")
        objects.update({"odd/a": b"1", "odd/a/b": b"2", "odd//c": b"3", "odd/../d": b"4"})
        check(prepare("odd", "s3://bucket/odd", "--skip-unreadable")["skipped"] == 3, "keys that are no paths")
        check(node.retrieved("odd") == {"a": None, "a/b": b"2"}, "what is left of them")


def cars_that_are_not_stored_are_generated_again(folder: pathlib.Path) -> None:
    with running(folder, "--devnet") as node:
        source = node.sources / "survey"
        survey(source)
        expected = snapshot(source)
        made = node.prepare("survey", "--no-store")

        def stored() -> int:
            return len(list((node.data / "pieces").iterdir())) - len(made["indexCars"])

        check(stored() == 0, "CARs are stored")
        os.utime(source / "one", (0, 0))
        check(node.retrieved("survey") == expected, "the files from the source")
        cars = node.weir("prep", "export", "survey", "-o", folder / "cars")
        check(all(weir(None, "car", "verify", folder / "cars" / f"{car['dataCid']}.car")
                  for car in cars) and stored() == 0, "the exported CARs")

        (source / "one").write_bytes(b"2")
        node.weir("rep", "start", "--dataset-id", "survey", "--min-replicas", 1)
        advance_until("the changed source", lambda: node.weir("rep", "status", "survey")[0]["problem"]["code"] == "changed",
                      control(node))
        (source / "one").write_bytes(b"1")
        advance_until("the deals", lambda: node.weir("rep", "status", "survey")[0]["state"] == "completed", control(node))
        until("the pieces are deleted again", lambda: stored() == 0, node)
        check(not any(c["lost"] for c in node.api.everything("/api/v1/contents")), "a CAR counts as lost")
        shutil.rmtree(source)
        check(node.retrieved("survey") == expected, "the files from the providers")


if __name__ == "__main__":
    run_tests([providers_are_ranked_by_filrep_and_by_signed_feeds, the_sections_of_singularity_configure_the_services,
               an_s3_prefix_is_prepared_and_its_cars_are_uploaded, cars_that_are_not_stored_are_generated_again])
