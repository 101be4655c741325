#!/usr/bin/env python3
"""What a reverse proxy changes: it hides cut connections, limits bodies, makes visitors look local, and ends TLS."""
import contextlib
import http.client
import io
import json
import pathlib
import socket
import subprocess
import tarfile
import urllib.parse

from support.accounts.users import As
from support.checks import same
from support.clients.kubo_rpc import KUBO_API
from support.cluster.pins import cluster
from support.cluster.proxy import proxy
from support.harness import DEADLINE, Api, check, devnet_node, run_tests, same_trees, weir, write_tree
from support.node.faults import run_weir
from support.node.processes import LISTENERS, started
from support.node.s3 import s3_client
from support.polling import eventually
from support.servers import stubs
from support.servers.reverse_proxy import make_certificate, read_until_cut, reverse_proxy
from support.values import MIB, data_of


def send_raw(base: str, head: str) -> http.client.HTTPResponse:
    url = urllib.parse.urlparse(base)
    with socket.create_connection((url.hostname, url.port), DEADLINE) as connection:
        connection.sendall(head.replace("HOST", url.netloc).replace("\n", "\r\n").encode() + b"\r\n\r\n")
        response = http.client.HTTPResponse(connection)
    response.begin()
    return response


def download(base: str, route: str, version: str = "1.1") -> bytes:
    with send_raw(base, f"{route} HTTP/{version}\nHost: HOST") as response:
        check(response.status == 200, f"{route}: status {response.status}")
        return read_until_cut(response)


def is_valid_tar(data: bytes) -> bool:
    """Whether GNU tar or Python accepts it."""
    with contextlib.suppress(tarfile.ReadError), tarfile.open(fileobj=io.BytesIO(data)) as archive:
        return bool(archive.getnames())
    return subprocess.run(["tar", "-t"], input=data, capture_output=True, check=False).returncode == 0


def is_valid_car(data: bytes) -> bool:
    """Whether it ends with a whole section."""
    at = 0
    while at < len(data):
        size = shift = 0
        for byte in data[at:at + 10]:
            at, size, shift = at + 1, size | (byte & 127) << shift, shift + 7
            if byte < 128:
                break
        at += size
    return at == len(data)


def is_valid_json_lines(data: bytes) -> bool:
    with contextlib.suppress(json.JSONDecodeError):
        return bool([json.loads(line) for line in data.splitlines()])
    return False


def damage(data_folder: pathlib.Path, marker: bytes) -> None:
    block = next(path for path in data_folder.rglob("*") if path.is_file() and marker in path.read_bytes())
    block.write_bytes(block.read_bytes().replace(marker, bytes(len(marker))))


def a_failed_stream_is_invalid_in_every_format(folder: pathlib.Path) -> None:
    # Each of the first files fills a part of the response, so the failure comes between two entries.
    files = {"a": data_of("a", MIB), "b": data_of("b", MIB), "c": data_of("c", MIB), "z": data_of("z", 40_000)}
    write_tree(folder / "source", files)
    with started(folder, "node", "node", *LISTENERS, *KUBO_API) as node, reverse_proxy(node["api"]) as hiding:
        api, gateway, kubo = Api(node["api"]), node["gateway"], node["kuboApi"]
        weir(api, "sync", folder / "source", "docs")
        tree = api.upload("tree", files)
        root, long_file = tree["cid"], api.upload("long", {"file": files["a"] + files["b"] + files["z"]})["cid"]
        listing = "/api/v0/ls?stream=true" + "".join(f"&arg={root}/{name}" for name in ["", *files])
        streams = [(api.base, "GET /api/v1/archive?collection=docs", is_valid_tar),
                   (api.base, f"GET /api/v1/archive?content={tree['id']}", is_valid_tar),
                   (api.base, f"GET /api/v1/contents/{tree['id']}/car", is_valid_car),
                   (gateway, f"GET /ipfs/{root}?format=tar", is_valid_tar), (gateway, f"GET /ipfs/{root}?format=car", is_valid_car),
                   (kubo, f"POST /api/v0/get?arg={root}", is_valid_tar), (kubo, f"POST /api/v0/dag/export?arg={root}", is_valid_car),
                   (kubo, f"POST {listing}", is_valid_json_lines)]
        for base, route, is_valid in streams:
            whole = download(base, route)
            check(is_valid(whole) and len(download(base, route, "1.0")) == len(whole), f"{route} is invalid without a failure")
        weir(Api(hiding.url), "dag", "export", root, "-o", folder / "whole.car")

        damage(folder / "node", files["z"][:64])
        for base, route, is_valid in streams:
            check(not is_valid(download(base, route)), f"{route} looks complete")
        check(not is_valid_tar(download(api.base, streams[0][1], "1.0")), "the archive looks complete over HTTP/1.0")
        # Raw bytes have no invalid form, so they need a length.
        with send_raw(kubo, f"POST /api/v0/cat?arg={root}/a&arg={long_file}/file HTTP/1.1\nHost: HOST") as response:
            same((response.status, response.length), (200, 3 * MIB + 40_000))
            check(len(read_until_cut(response)) < 3 * MIB + 40_000, "the damaged file was sent")
        done = run_weir("dag", "export", root, "-o", folder / "cut.car", "--api", hiding.url)
        check(done.returncode != 0 and "incomplete" in done.stderr and not (folder / "cut.car").exists(), f"{done}")


def sync_adapts_to_a_body_limit(folder: pathlib.Path) -> None:
    source = folder / "source"
    long_names = {f"old/{number:0200}": b"" for number in range(400)}
    write_tree(source, {"whole": data_of(1, 300_000), "over": data_of(2, 70_000), **long_names,
                        **{f"small/{number}": data_of(number, 20_000) for number in range(20)}})
    with devnet_node(folder) as (_, api, _), reverse_proxy(api.base) as limiting:
        through = Api(limiting.url)
        limiting.max_body = 66_000
        weir(through, "sync", source, "docs")
        batches = [path for path, _ in limiting.forwarded if "/batch" in path]
        check(limiting.refused > 0 and batches and len(limiting.forwarded) < 100, f"{len(limiting.forwarded)} requests")
        weir(api, "get", "docs", "-o", folder / "back")
        check(same_trees(source, folder / "back"), "the files came back changed")
        for name in long_names:
            (source / name).unlink()
        write_tree(source, {"parts": data_of(3, 9 * MIB)})
        limiting.max_body = MIB
        weir(through, "sync", source, "docs")
        same(api.request("GET", "/api/v1/collections/docs/data?path=parts", raw=True), data_of(3, 9 * MIB))
        limiting.max_body = 66_000
        same(weir(through, "sync", source, "docs", "--delete", "--allow-empty")[-1]["deleted"], len(long_names))

        limiting.max_body = 2000  # too small for any part
        write_tree(source, {"fits": b"1", "new": data_of(4, 300_000)})
        [failed] = weir(through, "sync", source, "docs", expect=1)[0]["failed"]
        check(failed["path"].endswith("new") and "client_max_body_size" in failed["message"], f"{failed}")
        same(api.request("GET", "/api/v1/collections/docs/data?path=fits", raw=True), b"1")
        done = run_weir("add", source / "new", "--api", limiting.url)
        check(done.returncode != 0 and "client_max_body_size" in done.stderr, f"{done}")


def a_bare_proxy_makes_no_visitor_the_operator(folder: pathlib.Path) -> None:
    proxied = ["HTTP/1.0\nHost: HOST\nConnection: close", "HTTP/1.0\nHost: HOST\nConnection: close\nUser-Agent: curl/8",
               "HTTP/1.1\nHost: HOST\nConnection: close\nSec-Fetch-Site: same-origin",
               "HTTP/1.1\nHost: HOST\nX-Forwarded-Port: 443", "HTTP/1.1\nHost: HOST\nCF-Connecting-IP: 192.0.2.1"]
    local = ["HTTP/1.0\nHost: HOST", "HTTP/1.0\nConnection: Keep-Alive\nHost: HOST", "HTTP/1.1\nHost: HOST\nConnection: close",
             "HTTP/1.1\nHost: HOST\nConnection: keep-alive\nSec-Fetch-Site: same-origin"]
    with cluster(folder, 1, *KUBO_API) as c, proxy(c.members[0].api.base) as (balancer, _):
        api, addresses = c.members[0].api, c.members[0].process.addresses
        root = api.upload("private", {"file": b"private"})["cid"]
        token = api.post("/api/v1/tokens", {"name": "boss", "admin": True})["token"]
        for base, route in [(api.base, "GET /api/v1/tokens"), (balancer.base, "GET /api/v1/tokens"),
                            (addresses["gateway"], f"GET /ipfs/{root}/file"), (addresses["kuboApi"], "POST /api/v0/key/list")]:
            for rest, status in [*((head, 401) for head in proxied), *((head, 200) for head in local),
                                 (f"{proxied[0]}\nAuthorization: Bearer {token}", 200)]:
                with send_raw(base, f"{route} {rest}") as response:
                    check(response.status == status, f"{route} {rest!r}: {response.status}")


def a_changed_host_is_not_blamed_on_the_secret(folder: pathlib.Path) -> None:
    with devnet_node(folder, "--s3", "127.0.0.1:0") as (node, api, _):
        s3 = s3_client(node, api.post("/api/v1/s3/keys"))
        received, s3.host = s3.host, "s3.example.org"
        link = s3.presign("GET", "/")
        check(f"host is {received}" in s3.send("GET", link).body.decode(), "the message does not name the host")
        refusal = s3.send("GET", link, headers={"X-Forwarded-For": "192.0.2.1"})
        check(refusal.status == 403 and b"SignatureDoesNotMatch" in refusal.body and b"pass Host unchanged" in refusal.body, f"{refusal}")


def the_balancer_never_goes_from_tls_to_plain(folder: pathlib.Path) -> None:
    tls = make_certificate(folder, "IP:127.0.0.1")
    with cluster(folder, 1) as c, reverse_proxy(c.members[0].api.base, tls) as front:
        with proxy(front.url, "--ca-file", str(tls[0])) as (api, _):
            # By the second health check, any other address of the member has been tried.
            eventually(lambda: len(front.forwarded) >= 2, "two health checks")
            for _ in range(10):
                api.get("/api/v1/contents")
        same([host for path, host in front.forwarded if path == "/api/v1/contents"], [front.url.removeprefix("https://")] * 10)
        done = run_weir("proxy", front.url, "--ca-file", tls[0], "--listener", "gateway", "--listen", "127.0.0.1:0")
        check(done.returncode != 0 and "never goes from TLS to plain" in done.stderr, f"{done}")


def doctor_warns_of_a_tokenless_node_on_a_real_network(folder: pathlib.Path) -> None:
    def access_of(name: str, chain: str, *options: str) -> list[str]:
        with started(folder, name, "node", *LISTENERS, "--chain", chain, *options) as node:
            api = As(Api(node["api"]), (folder / name / "admin-token").read_text().strip()) if name == "closed" else Api(node["api"])
            eventually(lambda: api.get("/api/v1/node")["network"] != "none", "the name of the network")
            return [one["status"] for one in api.get("/api/v1/doctor")["checks"] if one["name"] == "access"]

    # The stub gives the devnet another name, so that a node takes it for a real network.
    renamed = {"StateNetworkName": {"result": "testnet"}}
    with started(folder, "devnet", "devnet") as devnet, stubs.proxy(devnet["rpc"], renamed) as real:
        same(access_of("open", real, "--no-require-token"), ["warning"])
        same(access_of("closed", real), ["ok"])
        same(access_of("simulated", devnet["rpc"]), [])


if __name__ == "__main__":
    run_tests([a_failed_stream_is_invalid_in_every_format, sync_adapts_to_a_body_limit, a_bare_proxy_makes_no_visitor_the_operator,
               a_changed_host_is_not_blamed_on_the_secret, the_balancer_never_goes_from_tls_to_plain,
               doctor_warns_of_a_tokenless_node_on_a_real_network])
