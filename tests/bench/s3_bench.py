#!/usr/bin/env python3
"""The S3 API beside MinIO, and a node with a million objects. Both programs sync what they acknowledge.

MINIO_BINARY names a MinIO to use. Exit status 1: a floor was missed.
"""
import argparse
import contextlib
import hashlib
import hmac
import json
import os
import pathlib
import socket
import statistics
import subprocess
import sys
import time
import urllib.parse
import urllib.request
from collections.abc import Callable, Iterator

TESTS = pathlib.Path(__file__).resolve().parent.parent
sys.path[:0] = [str(TESTS / "e2e"), str(TESTS / "interop")]
from gobuild import built  # noqa: E402
from harness import DEADLINE, Api, Process, check, scratch  # noqa: E402
from node_bench import MIB, peak_memory  # noqa: E402
from s3_client import S3, Signer  # noqa: E402

# Sends each URL of a file once, with 4 KiB that no other object has, and exits after the last answer.
# wrk calls `request` once before it starts, and needs requests until the end, so the surplus ones are unsigned.
WRK_SCRIPT = """
local method, total, lines, filler, checked
local done = 0
function init(args)
  method, total, lines, filler = args[1], tonumber(args[2]), io.open(args[3]), string.rep("x", 4096)
end
function request()
  local url = checked and lines:read()
  checked = true
  if not url then return wrk.format("GET", "/") end
  return wrk.format(method, url, nil, method == "PUT" and (url .. filler):sub(1, 4096) or nil)
end
function response(status)
  if status == 200 then done = done + 1 elseif status ~= 403 or lines:read(0) then os.exit(1) end
  if done == total then os.exit(42) end
end
"""


@contextlib.contextmanager
def weir_s3(data: pathlib.Path) -> Iterator[tuple[Process, S3]]:
    data.mkdir(exist_ok=True)
    listeners = [word for name in ("api", "gateway", "pieces", "s3") for word in (f"--{name}", "127.0.0.1:0")]
    node = Process(data.name, data, ["node", "--data", data, *listeners]).start()
    try:
        check(node.wait_ready(), f"the node ended: {node.tail()}")
        key = Api(node.addresses["api"]).post("/api/v1/s3/keys")
        yield node, S3(node.addresses["s3"], key["accessKey"], key["secretKey"])
    finally:
        node.kill()


@contextlib.contextmanager
def minio_s3(data: pathlib.Path) -> Iterator[S3]:
    binary = os.environ.get("MINIO_BINARY") or built("minio", "github.com/minio/minio", "minio")
    with socket.create_server(("127.0.0.1", 0)) as probe:
        address = f"127.0.0.1:{probe.getsockname()[1]}"
    settings = {"MINIO_ROOT_USER": "minio-user", "MINIO_ROOT_PASSWORD": "minio-secret", "MINIO_BROWSER": "off",
                "MINIO_UPDATE": "off", "MINIO_API_REQUESTS_MAX": "1000"}
    with subprocess.Popen([binary, "server", data, "--address", address, "--quiet"], env={**os.environ, **settings},
                          stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL) as server:
        try:
            end = time.monotonic() + DEADLINE
            while True:
                with contextlib.suppress(OSError), urllib.request.urlopen(f"http://{address}/minio/health/cluster"):
                    break
                check(time.monotonic() < end and server.poll() is None, "MinIO does not start")
                time.sleep(0.1)
            yield S3(f"http://{address}", "minio-user", "minio-secret")
        finally:
            server.kill()


def seconds_of(work: Callable[[], object]) -> float:
    os.sync()  # so that one program does not wait for the other's writes
    start = time.monotonic()
    work()
    return time.monotonic() - start


def call(s3: S3, method: str, path: str, **query: object) -> list[str]:
    """Uses a new connection, because the server closes an idle one. Returns the keys of a listing."""
    s3.connection.close()
    response = s3(method, path, **query).expect(200)
    return response.texts("Contents/Key") if query else []


def small_objects_per_second(s3: S3, method: str, bucket: str, count: int, folder: pathlib.Path) -> float:
    """Signs the URLs beforehand, so that the client takes little of the machine."""
    query = s3.presign(method, "/", expires=86400).partition("?")[2]
    query = "&".join(part for part in query.split("&") if not part.startswith("X-Amz-Signature"))
    signer = Signer(s3.secret)
    signed_at = urllib.parse.parse_qs(query)["X-Amz-Date"][0]
    with open(folder / "urls", "w") as urls:
        for number in range(count):
            path = f"/{bucket}/{number % 1000:03}/object-{number}"
            request = hashlib.sha256(f"{method}\n{path}\n{query}\nhost:{s3.host}\n\nhost\nUNSIGNED-PAYLOAD".encode())
            text = f"AWS4-HMAC-SHA256\n{signed_at}\n{signer.scope}\n{request.hexdigest()}"
            urls.write(f"{path}?{query}&X-Amz-Signature={hmac.digest(signer.key, text.encode(), 'sha256').hex()}\n")
    (folder / "wrk.lua").write_text(WRK_SCRIPT)
    command = ["wrk", "-t1", "-c32", "-d2h", "--timeout", "5m", "-s", folder / "wrk.lua", f"http://{s3.host}", "--",
               method, str(count), folder / "urls"]
    return count / seconds_of(lambda: check(subprocess.run(command, stdout=subprocess.DEVNULL, check=False).returncode == 42,
                                            f"a {method} failed"))


def large_mib_per_second(s3: S3, method: str, path: str, file: pathlib.Path) -> float:
    command = ["curl", "-fsS", "-o", os.devnull, *(["-T", file] if method == "PUT" else []),
               f"http://{s3.host}{s3.presign(method, path)}"]
    return file.stat().st_size / MIB / seconds_of(lambda: subprocess.run(command, check=True))


def beside_minio(folder: pathlib.Path, options: argparse.Namespace) -> Iterator[dict[str, object]]:
    rates: dict[tuple[str, str], list[float]] = {}
    with weir_s3(folder / "weir") as (_, weir), minio_s3(folder / "minio") as minio:
        for run in range(options.runs):
            with open(folder / "large", "wb") as large:
                for _ in range(options.large_mib):
                    large.write(os.urandom(MIB))
            for name, s3 in (("weir", weir), ("minio", minio)):
                call(s3, "PUT", f"/run{run}")
                for method in ("PUT", "GET"):
                    rates.setdefault((f"{method} of 4 KiB, objects/s", name), []).append(
                        small_objects_per_second(s3, method, f"run{run}", options.small, folder))
                for method in ("PUT", "GET"):
                    rates.setdefault((f"{method} of {options.large_mib} MiB, MiB/s", name), []).append(
                        large_mib_per_second(s3, method, f"/run{run}/large", folder / "large"))
    for measure in dict.fromkeys(measure for measure, _ in rates):
        ours, theirs = (statistics.median(rates[measure, name]) for name in ("weir", "minio"))
        floor = 0.8 if "4 KiB" in measure else 0.6
        yield {"measure": measure, "weir": round(ours), "minio": round(theirs), "ratio": round(ours / theirs, 2),
               "floor": floor, "met": ours / theirs >= floor}


def many_objects(folder: pathlib.Path, count: int) -> Iterator[dict[str, object]]:
    def row(measure: str, value: float, floor: float) -> dict[str, object]:
        return {"measure": f"{count} objects: {measure}", "weir": round(value, 2), "floor": floor, "met": value <= floor}

    with weir_s3(folder / "many") as (node, s3):
        api = Api(node.addresses["api"])
        call(s3, "PUT", "/many")
        rate = small_objects_per_second(s3, "PUT", "many", count, folder)
        yield {"measure": f"{count} objects: PUT, objects/s", "weir": round(rate), "met": True}
        while (summary := api.get("/api/v1/summary"))["buckets"]["ready"] or summary["byState"]["stored"]["count"]:
            check(not any(cause["kind"] == "bucket" for cause in summary["attention"]), summary["attention"])
            time.sleep(1)
        yield row("pieces", len(list(api.everything("/api/v1/pieces"))), 99)
        yield row("peak memory while writing, MiB", peak_memory(node.child.pid) / MIB, 512)
        node.stop()
        yield row("start, s", seconds_of(lambda: check(node.start().wait_ready(), node.tail())), 10)
        after = Api(node.addresses["api"]).get("/api/v1/summary")
        check(after["contents"]["count"] == count and after["byState"] == summary["byState"], after)
        s3 = S3(node.addresses["s3"], s3.access_key, s3.secret)
        check(len(call(s3, "GET", "/many", list_type=2)) == min(count, 1000), "the first page")
        times = [seconds_of(lambda: s3("GET", "/many", list_type=2).expect(200)) for _ in range(5)]
        yield row("first page of a listing, ms", 1000 * statistics.median(times), 100)
        time.sleep(min(30, count / 30_000))  # the actors read the records in the background
        yield row("peak memory after the start, MiB", peak_memory(node.child.pid) / MIB, 512)


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--json", action="store_true")
    parser.add_argument("--runs", type=int, default=3, help="beside MinIO; 0 skips the comparison")
    parser.add_argument("--small", type=int, default=5000, help="objects of 4 KiB in each run")
    parser.add_argument("--large-mib", type=int, default=1024)
    parser.add_argument("--objects", type=int, default=1_000_000, help="of the large node; 0 skips it")
    options = parser.parse_args()
    met = True
    for wanted, measure in ((options.runs, lambda folder: beside_minio(folder, options)),
                            (options.objects, lambda folder: many_objects(folder, options.objects))):
        with scratch(keep_on_failure=False) as folder:
            for row in measure(folder) if wanted else ():
                met = met and bool(row["met"])
                print(json.dumps(row) if options.json else "  ".join(f"{k}: {v}" for k, v in row.items()), flush=True)
    return 0 if met else 1


if __name__ == "__main__":
    sys.exit(main())
