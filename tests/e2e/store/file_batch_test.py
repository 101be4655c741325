#!/usr/bin/env python3
"""`weir get` reads small files in batches, and asks again for each file that a batch did not bring."""
import hashlib
import http.server
import pathlib
import random
import socket
import urllib.parse
from collections.abc import Callable

from support.checks import problem_of
from support.datasets.node import Node, snapshot
from support.harness import DEADLINE, Api, check, devnet_node, run_tests, weir, write_tree
from support.ipfs.ipld import varint
from support.node.faults import answer, refused, six_with_six
from support.servers.told_node import CID, ID, command, node_that, say

Request = http.server.BaseHTTPRequestHandler


def batch_path(names: list[str]) -> str:
    return "/api/v1/file-batch?" + urllib.parse.urlencode({"file": names}, doseq=True)


def read_batch(api: Api, names: list[str], token: str = "") -> dict[str, bytes]:
    body = api.request("GET", batch_path(names), headers={"Authorization": f"Bearer {token}"} if token else {}, raw=True)
    return {names[index]: data for index, data in records_in(body)}


def records_in(data: bytes) -> list[tuple[int, bytes]]:
    body = iter(data)

    def number(first: int) -> int:
        return first if first < 128 else first - 128 + 128 * number(next(body))

    return [(number(first), bytes(next(body) for _ in range(number(next(body))))) for first in body]


def read_stream(api: Api, sizes: dict[str, int], token: str = "") -> dict[str, bytes]:
    request = b"".join(varint(size) + varint(len(name)) + name.encode() for name, size in sizes.items())
    body = api.request("POST", "/api/v1/file-stream", request, {"Authorization": f"Bearer {token}"} if token else {}, raw=True)
    return {list(sizes)[index]: data for index, data in records_in(body)}


def a_batch_has_only_small_files_that_the_caller_may_read(folder: pathlib.Path) -> None:
    largest = random.Random(1).randbytes(65536)
    with devnet_node(folder) as (_node, api, _watch):
        made = api.upload("tree", {"a": b"first", "b/c &%": b"second", "empty": b"", "largest": largest, "large": largest + b"!"})
        tree, removed = made["id"], api.upload("removed", {"a": b"first"})["id"]
        api.request("DELETE", f"/api/v1/contents/{removed}")
        wanted = {f"{tree}/a": b"first", f"{made['cid']}/b/c &%": b"second", f"{tree}/empty": b"", f"{tree}/largest": largest}
        names = [f"{tree}/large", f"{tree}/b", f"{tree}/missing", f"{removed}/a", "/a", "unknown", *wanted]
        check(read_batch(api, names) == wanted, "the batch has other files")
        count = len(api.request("GET", batch_path([f"{tree}/largest"] * 100), raw=True)) // len(largest)
        check(count == 16, f"a response has {count} files of 64 KiB")
        answer(api, "GET", batch_path(["a"] * 257))
        sizes = {name: len(wanted.get(name, b"first")) for name in names}
        check(read_stream(api, sizes) == wanted and read_stream(api, {}) == {}, "the stream has other files")
        for body, code in ((b"\x05\x09cut", "malformed"), (b"\x01\x01a" * 32769, "too-large")):
            check(problem_of(lambda body=body: api.post("/api/v1/file-stream", body))["code"] == code, f"not refused as {code}")
        token = api.post("/api/v1/users", {"name": "bob"})["token"]
        check(read_batch(api, names, token) == read_stream(api, sizes, token) == {}, "another user got files")


def a_damaged_block_fails_only_its_own_file(folder: pathlib.Path) -> None:
    files = {f"{number:02}": random.Random(number).randbytes(500) for number in range(20)}
    write_tree(folder / "source", files)
    node = Node(folder)  # without a chain, so that a lost block is not retried
    try:
        check(node.start(), "the node did not start")
        node.weir("sync", folder / "source", "files")
        lost = files.pop("07")
        for path in (node.data / "blocks").rglob("*"):
            if path.is_file() and (offset := path.read_bytes().find(lost)) >= 0:
                with path.open("r+b") as file:
                    file.seek(offset)
                    file.write(bytes(64))
        refused(node.api, "1 path could not be retrieved", "get", "files", "-o", folder / "out", words=["07: "])
    finally:
        node.process.stop()
    check(snapshot(folder / "out") == files, "the other files differ, or the damaged one was written")


def offloaded_files_are_verified_and_share_their_retrievals(folder: pathlib.Path) -> None:
    files = {f"{number:03}": random.Random(number).randbytes(500) for number in range(60)}
    with devnet_node(folder) as (_node, api, watch):
        weir(api, "bucket", "create", "one", "--count", "1")
        made = api.upload("tree", files, bucket="one")
        watch.wait_for(lambda e: e["kind"] == "content.active" and e["subject"] == made["id"])
        providers = [deal["provider"] for deal in six_with_six(api, made["id"])]
        weir(api, "offload", made["cid"])
        weir(api, "ls", made["cid"])
        for provider in providers:
            weir(api, "devnet", "set", provider, "corrupt-retrieval=on")
        check(read_batch(api, [f"{made['id']}/{name}" for name in files]) == {}, "a batch has a provider's wrong bytes")
        weir(api, "devnet", "set", providers[-1], "corrupt-retrieval=off")
        weir(api, "get", made["cid"], "-o", folder / "out")
        check(snapshot(folder / "out") == files, "the files differ")
        retrievals = sum(provider["retrievalsOk"] for provider in api.everything("/api/v1/providers"))
        check(retrievals < len(files) / 2, f"{retrievals} retrievals were recorded")


def send(request: Request, data: bytes, length: int) -> None:
    request.connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
    request.send_response(200)
    request.send_header("Content-Length", str(length))
    request.end_headers()
    request.wfile.write(data)
    request.close_connection = len(data) < length


def bytes_of(content: str) -> bytes:
    return f"the bytes of {content}".encode()


def requested(request: Request) -> list[str]:
    return [name.decode() for _, name in records_in(request.rfile.read(int(request.headers["Content-Length"])))]


def get_from_mock(out: pathlib.Path, count: int, change: Callable[[bytes], bytes] | None, *options: str,
                  failed: str = "", links: tuple[str, ...] = ()) -> tuple[list[list[str]], list[str]]:
    """Gets a collection from a node that changes its batches. Returns the ids of each batch, and those read singly."""
    contents = {f"file{number:03}": f"id{number:03}" for number in range(count)}
    entries = [{"path": path, "content": content, "cid": CID, "size": len(bytes_of(content)),
                "etag": hashlib.md5(bytes_of(content)).hexdigest(), "symlink": path in links} for path, content in contents.items()]

    batches = []

    def batch(request: Request) -> None:
        batches.append(requested(request))
        body = b"".join(varint(index) + varint(len(data)) + data for index, data in enumerate(map(bytes_of, batches[-1])))
        send(request, change(body), len(body))

    def single(request: Request) -> None:
        data = bytes_of(request.path.split("/")[4])
        send(request, data, len(data))

    rules = {("GET", "/resolve"): say({"kind": "collection", "id": "c", "name": "c", "path": ""}), ("GET", "/node"): say({}),
             ("GET", "/collections/c/entries"): say({"items": entries}), ("GET", "/contents/"): single,
             **({("POST", "/file-stream"): batch} if change else {})}
    with node_that(rules) as node:
        child = command(node, "get", "c", "-o", out, *options)
        said = child.communicate(timeout=DEADLINE)[1]
    check(child.returncode == (1 if failed else 0) and failed in said, said)
    for path in links:
        check((out / path).readlink().name.encode() == bytes_of(contents.pop(path)), f"the link {path} has another target")
        (out / path).unlink()
    check(snapshot(out) == {path: bytes_of(content) for path, content in contents.items() if path != failed}, "the files differ")
    return batches, sorted(path.split("/")[2] for _, path in node.asked if path.startswith("/contents/"))


def a_collection_is_requested_in_one_batch(folder: pathlib.Path) -> None:
    check(get_from_mock(folder / "out", 300, bytes) == ([[f"id{number:03}" for number in range(300)]], []), "other requests were made")


def the_targets_of_links_come_with_the_batch(folder: pathlib.Path) -> None:
    links = ("file001", "file003")
    batches, singles = get_from_mock(folder / "out", 4, bytes, links=links)
    check((batches, singles) == ([["id000", "id001", "id002", "id003"]], []), f"{singles} were read singly")
    _, singles = get_from_mock(folder / "cut", 4, lambda body: body[:body.index(b"id003")], links=links)
    check(singles == ["id003"], f"{singles} were read singly")


def a_large_collection_is_written_while_it_is_listed(folder: pathlib.Path) -> None:
    """The file `in/x` ends the first part of the listing, and gives way to a folder of the second."""
    paths = [*(f"in/{number:05}" for number in range(32765)), "in/x", "in/x.txt", "in/x/a", "last"]
    listings = []

    def page(request: Request) -> None:
        first = int(urllib.parse.parse_qs(urllib.parse.urlparse(request.path).query).get("after", [0])[0])
        listings.append((folder / "out/in/00000").exists())
        items = [{"path": path, "content": "id", "size": 0} for path in paths[first:first + 8192]]
        request.say(200, {"items": items, "next": str(first + 8192) if items else None})

    with node_that({("GET", "/resolve"): say({"kind": "collection", "id": "c", "name": "c", "path": ""}),
                    ("GET", "/node"): say({}), ("GET", "/collections/c/entries"): page}) as node:
        said = command(node, "get", "c", "-o", folder / "out").communicate(timeout=DEADLINE)[1]
    check("1 path could not" in said and "in/x: " in said, said)
    check(listings[-1], "nothing was written before the listing ended")
    check(snapshot(folder / "out") == dict.fromkeys(paths, b"") | {"in": None, "in/x": None}, "the files differ")


def a_batch_that_breaks_off_is_continued_or_completed_file_by_file(folder: pathlib.Path) -> None:
    _, singles = get_from_mock(folder / "cut", 5, lambda body: body[:body.index(b"id002")])
    check(singles == ["id002", "id003", "id004"], f"{singles} were read singly")
    batches, singles = get_from_mock(folder / "invalid", 5, lambda body: body.replace(b"id002\x03", b"id002\x05"))
    check((batches[1:], singles) == ([["id003", "id004"]], []), f"the batches were {batches}")


def a_file_of_a_batch_must_match_its_checksum(folder: pathlib.Path) -> None:
    get_from_mock(folder / "out", 3, lambda body: body.replace(b"id001", b"wrong"), failed="file001")


def a_raw_file_of_a_content_must_match_its_cid(folder: pathlib.Path) -> None:
    entries = [{"name": name, "type": "file", "cid": CID, "size": 11} for name in ("bad", "good")]
    body = b"\x00\x0bjello world\x01\x0bhello world"
    rules = {("GET", "/resolve"): say({"kind": "content", "id": ID, "cid": CID, "name": "c", "path": ""}), ("GET", "/node"): say({}),
             ("GET", "/contents/"): say({"type": "dir", "mode": None, "entries": entries}),
             ("POST", "/file-stream"): lambda request: requested(request) and send(request, body, len(body))}
    with node_that(rules) as node:
        child = command(node, "get", "c", "-o", folder / "out")
        said = child.communicate(timeout=DEADLINE)[1]
    check(child.returncode == 1 and "corrupt" in said and snapshot(folder / "out") == {"good": b"hello world"}, said)


def a_refused_batch_is_read_file_by_file(folder: pathlib.Path) -> None:
    _, singles = get_from_mock(folder / "out", 20, None)
    check(len(singles) == 20, f"{len(singles)} single reads")


def existing_files_and_reads_with_a_source_are_not_batched(folder: pathlib.Path) -> None:
    write_tree(folder / "out", {"file000": bytes_of("id000")})
    batches, _ = get_from_mock(folder / "out", 3, bytes, "--continue")
    check(batches == [["id001", "id002"]], f"--continue asked for {batches}")
    batches, _ = get_from_mock(folder / "other", 3, bytes, "--from", "provider")
    check(not batches, "a batch was used although it does not name the source")


if __name__ == "__main__":
    run_tests([a_batch_has_only_small_files_that_the_caller_may_read, a_damaged_block_fails_only_its_own_file,
               offloaded_files_are_verified_and_share_their_retrievals, a_collection_is_requested_in_one_batch,
               the_targets_of_links_come_with_the_batch, a_large_collection_is_written_while_it_is_listed,
               a_batch_that_breaks_off_is_continued_or_completed_file_by_file, a_file_of_a_batch_must_match_its_checksum,
               a_raw_file_of_a_content_must_match_its_cid, a_refused_batch_is_read_file_by_file,
               existing_files_and_reads_with_a_source_are_not_batched])
