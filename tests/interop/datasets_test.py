#!/usr/bin/env python3
"""Data sets against go-car, the Go commP, Kubo and MinIO. KUBO_BINARY and MINIO_BINARY name binaries to use."""
import contextlib
import json
import os
import pathlib
import random
import socket
import subprocess
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parent.parent / "e2e"))
from support.datasets.node import fetch, running, snapshot, survey, until  # noqa: E402
from support.datasets.services import config  # noqa: E402
from gobuild import built, run  # noqa: E402
from support.harness import check, run_tests, write_tree  # noqa: E402
from installed import minio_binary  # noqa: E402
from kubo_daemon import kubo  # noqa: E402
from support.clients.s3 import S3  # noqa: E402


def go_and_kubo_read_the_cars_and_the_index(folder: pathlib.Path) -> None:
    peers = built("peers")
    with kubo(folder / "kubo") as ipfs:
        port = (folder / "kubo/api").read_text().rsplit("/", 1)[1]
        with running(folder, *config(folder, f'[deal_preparation_service]\nipfs_api = "http://127.0.0.1:{port}"')) as node:
            files = survey(node.sources / "survey")
            made = node.prepare("survey")
            cars = node.weir("prep", "export", "survey", "-o", folder / "cars", "--for-deals")
            node.weir("prep", "export", "survey", "-o", folder / "plain")
            for car in cars:
                name = f"{car['dataCid']}.car"
                found = run(peers, "commp", folder / "cars" / name).decode().split()
                check(found[:2] == [car["pieceCid"], str(car["pieceSize"])], f"the Go commP of {car} is {found}")
                (folder / "exact.car").write_bytes((folder / "cars" / name).read_bytes()[:car["carSize"]])
                check(f"[{car['dataCid']}]" in run(peers, "car", folder / "exact.car").decode(), f"go-car on {car}")

            until("the index is pinned at ipfs_api", lambda: made["index"] in ipfs("pin", "ls", "--type=recursive"), node)
            entry = json.loads(ipfs("dag", "get", f"/ipfs/{made['index']}/2024/large.bin"))
            check((entry["__type"], entry["__size"]) == ("file", len(files["2024/large.bin"])), entry)
            check(json.loads(ipfs("dag", "get", f"/ipfs/{made['index']}/___type/__size")) == 1, "a file named __type")
            ipfs("dag", "import", *(folder / "plain").iterdir())
            for number, source in enumerate(entry["__source"]):
                ipfs("get", f"/ipfs/{source['cid']}/{source['selector']}", "-o", folder / f"part-{number}")
            check(len(entry["__source"]) > 1 and b"".join((folder / f"part-{n}").read_bytes() for n in range(len(entry["__source"])))
                  == files["2024/large.bin"], "Kubo's parts of a split file")
            node.weir("prep", "remove", "survey")
            until("the index is unpinned", lambda: made["index"] not in ipfs("pin", "ls", "--type=recursive"), node)


def wait_until_healthy(server: subprocess.Popen, address: str) -> None:
    for _ in range(600):
        with contextlib.suppress(OSError):
            if fetch(f"http://{address}/minio/health/cluster")[0] == 200:
                return
        with contextlib.suppress(subprocess.TimeoutExpired):
            sys.exit(f"MinIO exited with {server.wait(0.1)}")
    sys.exit("MinIO does not answer")


def minio_is_a_source_and_takes_the_cars(folder: pathlib.Path) -> None:
    binary = minio_binary()
    with socket.create_server(("127.0.0.1", 0)) as probe:
        address = f"127.0.0.1:{probe.getsockname()[1]}"
    secrets = {"MINIO_ROOT_USER": "minio-user", "MINIO_ROOT_PASSWORD": "minio-secret", "MINIO_BROWSER": "off", "MINIO_UPDATE": "off"}
    with subprocess.Popen([binary, "server", folder / "minio", "--address", address, "--quiet"], env=os.environ | secrets,
                          stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL) as server:
        try:
            wait_until_healthy(server, address)
            s3 = S3(f"http://{address}", "minio-user", "minio-secret")
            s3("PUT", "/bucket").expect(200)
            files = {"large": random.Random(1).randbytes(17 << 20), "a b+c/d&e=%41 \u00e9": b"odd", "a b+c-x": b"", "z": b"z"}
            write_tree(folder / "expected", files)
            for path, data in files.items():
                s3("PUT", f"/bucket/data/{path}", data).expect(200)
            (folder / "credentials").write_text("minio-user:minio-secret\n")
            with running(folder, *config(folder, f'[dataset_s3]\nurl = "http://{address}"\ncredentials_file = "{folder}/credentials"\n'
                                                 '[http_hosting_service]\nupload = "s3://bucket/cars"')) as node:
                made = node.weir("prep", "start", "--name", "set", "--path", "s3://bucket/data", "--deal-size", "32MiB", "--watch")[0]
                check(node.retrieved("set") == snapshot(folder / "expected"), "the objects differ")
                until("the index is uploaded", lambda: s3("HEAD", f"/bucket/cars/{made['index']}.car").status == 200, node)
                root = node.weir("prep", "cars", "set")[0]["dataCid"]
                check(s3("GET", f"/bucket/cars/{root}.car").body == fetch(f"{node.api.base}/api/v1/datasets/set/cars/{root}")[2],
                      "the CAR that was uploaded in parts")
        finally:
            server.kill()


if __name__ == "__main__":
    run_tests([go_and_kubo_read_the_cars_and_the_index, minio_is_a_source_and_takes_the_cars])
