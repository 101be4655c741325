#!/usr/bin/env python3
"""The IPFS gateway of a running node, as browsers, tenants and verifying clients use it."""
import concurrent.futures
import email
import http.client
import io
import pathlib
import random
import tarfile
import urllib.parse

from support.clients.gateway import Response, expect
from support.harness import DEADLINE, Process, check, devnet_node, run_tests, weir, write_tree
from support.ipfs.ipld import DAG_CBOR, RAW, block, car, cbor_link, inlined, read_blocks, text
from support.values import MIB

LARGE = random.Random(1).randbytes(3 * MIB + 5)
FILES = {"index.html": b"<p>home", "sub/a b.txt": b"hello", "sub/<b>": b"{}", "sub/large": LARGE}
HELLO = text(block(RAW, b"hello")[0])


def fetch(node: Process, path: str, method: str = "GET", **headers: str) -> Response:
    connection = http.client.HTTPConnection(urllib.parse.urlparse(node.addresses["gateway"]).netloc, timeout=DEADLINE)
    try:
        connection.request(method, "/ipfs/" + path, headers={name.replace("_", "-"): value for name, value in headers.items()})
        response = connection.getresponse()
        return Response(response.status, response.headers, response.read())
    finally:
        connection.close()


def tar_files(archive: bytes) -> dict[str, bytes]:
    with tarfile.open(fileobj=io.BytesIO(archive)) as tar:
        return {entry.name.split("/", 1)[1]: tar.extractfile(entry).read() for entry in tar if entry.isfile()}


def a_folder_is_served_in_every_format(folder: pathlib.Path) -> None:
    write_tree(folder / "site", FILES)
    (folder / "site/link").symlink_to("index.html")
    with devnet_node(folder) as (node, api, _):
        root = weir(api, "add", folder / "site")[0]["cid"]
        expect(fetch(node, root + "/"), 200, b"<p>home", ETag=f'"{root}"', Content_Type="text/html; charset=utf-8",
               Content_Security_Policy="sandbox; default-src 'none'", Cache_Control="public, max-age=29030400, immutable")
        expect(fetch(node, root + "/sub?x=1"), 301, Location=f"/ipfs/{root}/sub/?x=1")
        listing = expect(fetch(node, root + "/sub/"), 200)
        check(f'<a href="/ipfs/{root}/sub/a%20b.txt">a b.txt</a>'.encode() in listing.body and b"<b>" not in listing.body, listing.body)
        expect(fetch(node, root + "/sub/", If_None_Match=listing.headers["ETag"]), 304)
        expect(fetch(node, root + "/sub/a%20b.txt", Accept="application/json"), 200, b"hello", ETag=f'"{HELLO}"',
               X_Ipfs_Roots=f"{listing.headers['X-Ipfs-Roots']},{HELLO}", X_Ipfs_Path=f"/ipfs/{root}/sub/a%20b.txt")
        expect(fetch(node, HELLO + "?filename=x.csv&download=true"), 200, b"hello", Content_Type="text/csv; charset=utf-8",
               Content_Disposition='attachment; filename="x.csv"')
        expect(fetch(node, root + "/sub/%3Cb%3E"), 200, b"{}", Content_Type="application/json")
        expect(fetch(node, root + "/link"), 200, b"index.html", Content_Type="inode/symlink")
        expect(fetch(node, root + "/none"), 404, Cache_Control="no-store")
        expect(fetch(node, HELLO, Service_Worker="script"), 400)

        large = root + "/sub/large"
        expect(fetch(node, large), 200, LARGE)
        expect(fetch(node, large, "HEAD"), 200, b"", Content_Length=str(len(LARGE)))
        expect(fetch(node, large, Range=f"bytes={MIB - 2}-{MIB + 1}"), 206, LARGE[MIB - 2:MIB + 2])
        expect(fetch(node, large, Range=f"bytes={len(LARGE)}-"), 416)
        several = expect(fetch(node, large, Range="bytes=-7,3-9"), 206)
        parts = email.message_from_bytes(f"Content-Type: {several.headers['Content-Type']}\r\n\r\n".encode() + several.body)
        check([part.get_payload(decode=True) for part in parts.get_payload()] == [LARGE[-7:], LARGE[3:10]], several.body)

        check(tar_files(expect(fetch(node, root + "?format=tar"), 200).body) == FILES, "the archive differs")
        expect(fetch(node, root + "/sub/a%20b.txt", Accept="application/vnd.ipld.raw"), 200, b"hello", ETag=f'"{HELLO}.raw"',
               Content_Location=f"/ipfs/{root}/sub/a%20b.txt?format=raw")
        blocks = read_blocks(expect(fetch(node, f"{large}?format=car&entity-bytes={MIB}:{MIB}"), 200).body)
        check(len(blocks) == 4 and blocks[3] == block(RAW, LARGE[MIB:2 * MIB]), f"{len(blocks)} blocks")

        leaf = block(RAW, b"leaf")
        document = block(DAG_CBOR, b"\xa1\x61a\x81" + cbor_link(leaf[0]))
        (folder / "doc.car").write_bytes(car([document[0]], [document, leaf]))
        doc = weir(api, "dag", "import", folder / "doc.car")[0]["cid"]
        expect(fetch(node, doc), 200, document[1], Content_Type="application/vnd.ipld.dag-cbor")
        expect(fetch(node, doc + "?format=cbor"), 200, document[1], Content_Type="application/cbor")
        check(text(leaf[0]).encode() in expect(fetch(node, doc, Accept="text/html"), 200).body, "the preview has no link")
        expect(fetch(node, doc + "/a/0"), 200, b"leaf")
        expect(fetch(node, doc + "/a"), 501)
        for other in ("dag-json", "tar"):
            expect(fetch(node, f"{doc}?format={other}"), 406)


def private_data_needs_its_owners_token(folder: pathlib.Path) -> None:
    write_tree(folder / "site", {"a": b"hello", "b": b"other"})
    with devnet_node(folder) as (node, api, _):
        alice, bob = (api.post("/api/v1/tokens", {"name": name})["token"] for name in ("alice", "bob"))
        root = weir(api, "add", folder / "site", "--token", alice)[0]["cid"]
        through_identity = text(inlined(DAG_CBOR, b"\x81" + cbor_link(block(RAW, b"hello")[0]))[0])
        for path in (root + "/a", HELLO, HELLO + "?format=raw", through_identity + "/0", through_identity + "?format=car"):
            expect(fetch(node, path, Authorization="Bearer " + bob), 404)
        # Bob's file has the bytes of a node that links to Alice's block.
        forged = b"\x81" + cbor_link(block(RAW, b"hello")[0])
        (folder / "forged").write_bytes(forged)
        weir(api, "add", folder / "forged", "--token", bob)
        as_node = text(block(DAG_CBOR, forged)[0])
        expect(fetch(node, as_node + "?format=raw", Authorization="Bearer " + bob), 200, forged)
        expect(fetch(node, as_node + "/0", Authorization="Bearer " + bob), 404)
        weir(api, "cat", as_node + "/0", "--token", bob, expect=1)
        write_tree(folder / "nested", {"sub/c": b"inner"})
        outer = weir(api, "add", folder / "nested", "--token", bob)[0]["cid"]
        inner = fetch(node, outer + "/sub/").headers["X-Ipfs-Roots"].split(",")[1]
        expect(fetch(node, inner + "/c", Authorization="Bearer " + bob), 200, b"inner")
        check(weir(api, "cat", inner + "/c", "--token", bob, json_lines=False) == "inner", "an inner folder is unreadable")
        expect(fetch(node, "bafkqaaa?format=raw", Authorization="Bearer " + bob), 200, b"")
        expect(fetch(node, HELLO, Authorization="Bearer " + bob, Cache_Control="only-if-cached"), 412)

        page = "https://page.example"
        expect(fetch(node, HELLO, Authorization="Bearer " + alice, Origin=page), 200, b"hello", Access_Control_Allow_Origin="*",
               Cache_Control="private, max-age=29030400, immutable")
        preflight = expect(fetch(node, HELLO, "OPTIONS", Origin=page), 204, Access_Control_Allow_Origin="*")
        check("Authorization" in preflight.headers["Access-Control-Allow-Headers"], preflight.headers)
        own = node.addresses["gateway"]
        expect(fetch(node, HELLO), 200, b"hello", Access_Control_Allow_Origin=own, Cross_Origin_Resource_Policy="same-origin")
        for headers in ({"Origin": page}, {"Origin": "null"}, {"Sec_Fetch_Site": "cross-site"}):
            expect(fetch(node, HELLO, **headers), 403, Access_Control_Allow_Origin=own)
        expect(fetch(node, HELLO, Origin=page, Authorization="Bearer "), 401)
        expect(fetch(node, HELLO, Host="page.example"), 403)


def offloaded_content_is_retrieved_on_demand(folder: pathlib.Path) -> None:
    write_tree(folder / "site", FILES)
    with devnet_node(folder) as (node, api, watch):
        weir(api, "bucket", "create", "one", "--count", "1")
        root = weir(api, "add", folder / "site", "--bucket", "one", "--copies", "2", "--wait", "active")[-1]["cid"]
        leaf = text(block(RAW, LARGE[:MIB])[0])  # Small blocks can stay in the store's own packs after an offload.
        expect(fetch(node, leaf, Cache_Control="only-if-cached"), 200, LARGE[:MIB], Weir_Source="local")
        weir(api, "offload", root)
        watch.wait_until_offloaded(folder)
        for path in (root + "/sub/large", leaf):
            expect(fetch(node, path, "HEAD", Cache_Control="only-if-cached"), 412)
        expect(fetch(node, leaf), 200, LARGE[:MIB], Weir_Source="provider")
        with concurrent.futures.ThreadPoolExecutor(4) as pool:
            for response in pool.map(lambda _: fetch(node, root + "/sub/large"), range(4)):
                expect(response, 200, LARGE)
        check(tar_files(expect(fetch(node, root + "?format=tar"), 200).body) == FILES, "the archive differs")


if __name__ == "__main__":
    run_tests([a_folder_is_served_in_every_format, private_data_needs_its_owners_token, offloaded_content_is_retrieved_on_demand])
