#!/usr/bin/env python3
"""The S3 API beside MinIO, and a node with a million objects. Both programs sync what they acknowledge.

single: one node and one MinIO take turns.
reads: both programs get the same large object. Before each GET, all files of the program's folder are either dropped
from the page cache or read into it. Eight clients then read the first half of each eighth of the object from the disk.
cluster: three members take turns with four MinIO servers of one drive each, both with their default redundancy. The 32
clients send all requests to the first server.
many: each run fills a new node, which packs its full buckets meanwhile. The sustained rate is that of the whole filling,
against the rate at which another new node has just taken --small objects.

Each figure is the median of --runs runs. MINIO_BINARY names a MinIO to use. Exit status 1: a floor was missed.
"""
import argparse
import contextlib
import hashlib
import hmac
import json
import os
import pathlib
import shutil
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
from support.cluster.fixture import Cluster  # noqa: E402
from support.harness import DEADLINE, Api, Process, check, scratch  # noqa: E402
from installed import minio_binary  # noqa: E402
from node_bench import MIB, peak_memory  # noqa: E402
from support.clients.s3 import S3, Signer  # noqa: E402

OWN_ADDRESS = "10.0.0.1"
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
function response(status, _, body)
  if status == 200 then done = done + 1 elseif status ~= 403 or lines:read(0) then
    io.stderr:write(string.format("%d after %d answers: %s\\n", status, done, body))
    os.exit(1)
  end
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
def weir_cluster_s3(folder: pathlib.Path) -> Iterator[S3]:
    with Cluster(folder, 3, "--s3", "127.0.0.1:0", chain=False) as cluster:
        first = cluster.members[0]
        key = first.api.post("/api/v1/s3/keys")
        yield S3(first.addresses["s3"], key["accessKey"], key["secretKey"])


@contextlib.contextmanager
def minio_s3(data: pathlib.Path, count: int = 1) -> Iterator[S3]:
    """Yields a client of the first of `count` servers. Several need the network of `run_in_own_network`."""
    binary, host = minio_binary(), OWN_ADDRESS if count > 1 else "127.0.0.1"
    with contextlib.ExitStack() as probes:
        addresses = [f"{host}:{probes.enter_context(socket.create_server((host, 0))).getsockname()[1]}" for _ in range(count)]
    settings = {"MINIO_ROOT_USER": "minio-user", "MINIO_ROOT_PASSWORD": "minio-secret", "MINIO_BROWSER": "off",
                "MINIO_UPDATE": "off", "MINIO_API_REQUESTS_MAX": "1000"}
    drives = [str(data)]
    if count > 1:
        drives = [f"http://{address}{data}/{number}" for number, address in enumerate(addresses)]
        settings["MINIO_CI_CD"] = "on"  # allows drives on the root file system
    with contextlib.ExitStack() as stack:
        servers = []
        for address in addresses:
            servers.append(stack.enter_context(subprocess.Popen(
                [binary, "server", *drives, "--address", address, "--quiet"], env={**os.environ, **settings},
                stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)))
            stack.callback(servers[-1].kill)
        end = time.monotonic() + DEADLINE
        for address in addresses:
            while True:
                with contextlib.suppress(OSError), urllib.request.urlopen(f"http://{address}/minio/health/cluster"):
                    break
                check(time.monotonic() < end and all(server.poll() is None for server in servers), "MinIO does not start")
                time.sleep(0.1)
        yield S3(f"http://{addresses[0]}", "minio-user", "minio-secret")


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


def write_random(file: pathlib.Path, mib: int) -> None:
    with open(file, "wb") as out:
        for _ in range(mib):
            out.write(os.urandom(MIB))


def set_cached(folder: pathlib.Path, cached: bool) -> None:
    os.sync()
    for parent, _, names in os.walk(folder):
        for name in names:
            with contextlib.suppress(OSError), open(pathlib.Path(parent, name), "rb") as file:  # a socket, or deleted meanwhile
                os.posix_fadvise(file.fileno(), 0, 0, os.POSIX_FADV_DONTNEED)
                while cached and file.read(MIB):
                    pass


def read_per_byte_sent(node: Process, s3: S3, path: str, size: int) -> float:
    """The larger of what the node reads from the disk and from the page cache. Gaps show reads beyond a range's end."""
    def counters() -> list[int]:
        fields = dict(line.split(": ") for line in pathlib.Path(f"/proc/{node.child.pid}/io").read_text().splitlines())
        return [int(fields["read_bytes"]), int(fields["rchar"])]

    before, length, url = counters(), size // 16, f"http://{s3.host}{s3.presign('GET', path)}"
    clients = [subprocess.Popen(["curl", "-fsS", "-o", os.devnull, "-r", f"{start}-{start + length - 1}", url])
               for start in range(0, size, 2 * length)]
    check({client.wait() for client in clients} == {0}, "a range failed")
    return max(now - then for now, then in zip(counters(), before, strict=True)) / (8 * length)


def compared(measure: str, weir: list[float], minio: list[float], floor: float) -> dict[str, object]:
    ours, theirs = statistics.median(weir), statistics.median(minio)
    return {"measure": measure, "weir": round(ours), "minio": round(theirs), "ratio": round(ours / theirs, 2),
            "floor": floor, "met": ours / theirs >= floor}


def beside_minio(folder: pathlib.Path, options: argparse.Namespace) -> Iterator[dict[str, object]]:
    rates: dict[tuple[str, str], list[float]] = {}
    with weir_s3(folder / "weir") as (_, weir), minio_s3(folder / "minio") as minio:
        for run in range(options.runs):
            write_random(folder / "large", options.large_mib)
            for name, s3 in (("weir", weir), ("minio", minio)):
                call(s3, "PUT", f"/run{run}")
                for method in ("PUT", "GET"):
                    rates.setdefault((f"{method} of 4 KiB, objects/s", name), []).append(
                        small_objects_per_second(s3, method, f"run{run}", options.small, folder))
                rates.setdefault((f"PUT of {options.large_mib} MiB, MiB/s", name), []).append(
                    large_mib_per_second(s3, "PUT", f"/run{run}/large", folder / "large"))
    for measure in dict.fromkeys(measure for measure, _ in rates):
        floor = 0.8 if "4 KiB" in measure else 0.6
        yield compared(measure, rates[measure, "weir"], rates[measure, "minio"], floor)


def large_reads(folder: pathlib.Path, options: argparse.Namespace) -> Iterator[dict[str, object]]:
    rates: dict[tuple[bool, str], list[float]] = {}
    overheads = []
    for run in range(options.runs):
        (data := folder / f"run{run}").mkdir()
        write_random(large := data / "large", options.large_mib)
        with weir_s3(data / "weir") as (node, weir), minio_s3(data / "minio") as minio:
            for name, s3 in (("weir", weir), ("minio", minio)):
                call(s3, "PUT", "/reads")
                large_mib_per_second(s3, "PUT", "/reads/large", large)
                for cached in (False, True):
                    set_cached(data / name, cached)
                    rates.setdefault((cached, name), []).append(large_mib_per_second(s3, "GET", "/reads/large", large))
            set_cached(data / "weir", False)
            overheads.append(read_per_byte_sent(node, weir, "/reads/large", options.large_mib * MIB))
        shutil.rmtree(data)
    for cached, source, floor in ((True, "cached", 1), (False, "from disk", 0)):
        yield compared(f"GET of {options.large_mib} MiB, {source}, MiB/s", rates[cached, "weir"], rates[cached, "minio"], floor)
    overhead = statistics.median(overheads)
    yield {"measure": "eight parallel ranges, bytes read for each byte sent", "weir": round(overhead, 2), "floor": 1.15,
           "met": overhead <= 1.15}


def beside_minio_cluster(folder: pathlib.Path, options: argparse.Namespace) -> Iterator[dict[str, object]]:
    ours: list[float] = []
    theirs: list[float] = []
    for run in range(options.runs):  # one at a time, because a member goes on copying after its acknowledgement
        for rates, start in ((ours, weir_cluster_s3), (theirs, lambda data: minio_s3(data, 4))):
            (data := folder / f"run{run}").mkdir()
            with start(data) as s3:
                call(s3, "PUT", "/small")
                rates.append(small_objects_per_second(s3, "PUT", "small", options.small, folder))
            shutil.rmtree(data)
    yield compared("PUT of 4 KiB into three members and four servers, objects/s", ours, theirs, 1)


def fill_node(folder: pathlib.Path, count: int, small: int) -> Iterator[tuple[str, float]]:
    with weir_s3(folder / "empty") as (_, s3):
        call(s3, "PUT", "/few")
        empty_rate = small_objects_per_second(s3, "PUT", "few", small, folder)
    yield "PUT on an empty node, objects/s", empty_rate
    with weir_s3(folder / "many") as (node, s3):
        api = Api(node.addresses["api"])
        call(s3, "PUT", "/many")
        rate = small_objects_per_second(s3, "PUT", "many", count, folder)
        yield "PUT, objects/s", rate
        yield "sustained PUT against an empty node", rate / empty_rate
        while (summary := api.get("/api/v1/summary"))["buckets"]["ready"] or summary["byState"]["stored"]["count"]:
            check(not any(cause["kind"] == "bucket" for cause in summary["attention"]), summary["attention"])
            time.sleep(1)
        yield "pieces", len(list(api.everything("/api/v1/pieces")))
        yield "peak memory while writing, MiB", peak_memory(node.child.pid) / MIB
        node.stop()
        yield "start, s", seconds_of(lambda: check(node.start().wait_ready(), node.tail()))
        after = Api(node.addresses["api"]).get("/api/v1/summary")
        check(after["contents"]["count"] == count and after["byState"] == summary["byState"], after)
        s3 = S3(node.addresses["s3"], s3.access_key, s3.secret)
        check(len(call(s3, "GET", "/many", list_type=2)) == min(count, 1000), "the first page")
        times = [seconds_of(lambda: s3("GET", "/many", list_type=2).expect(200)) for _ in range(5)]
        yield "first page of a listing, ms", 1000 * statistics.median(times)
        time.sleep(min(30, count / 30_000))  # the actors read the records in the background
        yield "peak memory after the start, MiB", peak_memory(node.child.pid) / MIB


def many_objects(folder: pathlib.Path, options: argparse.Namespace) -> Iterator[dict[str, object]]:
    at_least = {"sustained PUT against an empty node": 0.6}
    at_most = {"pieces": 99, "peak memory while writing, MiB": 400, "start, s": 10, "first page of a listing, ms": 100,
               "peak memory after the start, MiB": 400}
    runs = []
    for run in range(options.runs):
        (data := folder / f"run{run}").mkdir()
        runs.append(dict(fill_node(data, options.objects, options.small)))
        shutil.rmtree(data)
    for measure in runs[0]:
        value = statistics.median(run[measure] for run in runs)
        floor = (at_least | at_most).get(measure)
        yield {"measure": f"{options.objects} objects: {measure}", "weir": round(value, 2), **({"floor": floor} if floor else {}),
               "met": at_least.get(measure, value) <= value <= at_most.get(measure, value)}


def run_in_own_network() -> int:
    """Runs this program again where OWN_ADDRESS is local. In a container, MinIO accepts no loopback address as a peer's."""
    setup = f'ip link set lo up && ip address add {OWN_ADDRESS}/32 dev lo && exec "$@"'
    return subprocess.run(["unshare", "--map-root-user", "--net", "sh", "-c", setup, "sh", sys.executable, *sys.argv, "--in-own-network"],
                          env={**os.environ, "MINIO_BINARY": minio_binary()}, check=False).returncode


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--json", action="store_true")
    parser.add_argument("--runs", type=int, default=3)
    parser.add_argument("--rows", default="single,reads,cluster,many")
    parser.add_argument("--small", type=int, default=5000, help="objects of 4 KiB in each run")
    parser.add_argument("--large-mib", type=int, default=1024)
    parser.add_argument("--objects", type=int, default=1_000_000, help="of the large node")
    parser.add_argument("--in-own-network", action="store_true", help=argparse.SUPPRESS)
    options = parser.parse_args()
    if "cluster" in options.rows.split(",") and not options.in_own_network:
        return run_in_own_network()
    met = True
    for name in options.rows.split(","):
        with scratch(keep_on_failure=False) as folder:
            for row in {"single": beside_minio, "reads": large_reads, "cluster": beside_minio_cluster,
                        "many": many_objects}[name](folder, options):
                met = met and bool(row["met"])
                print(json.dumps(row) if options.json else "  ".join(f"{k}: {v}" for k, v in row.items()), flush=True)
    return 0 if met else 1


if __name__ == "__main__":
    sys.exit(main())
