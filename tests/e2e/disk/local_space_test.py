#!/usr/bin/env python3
"""Blocks are deleted when nothing needs them, but not under a running download."""
import contextlib
import http.client
import io
import random
import tarfile

from support.clients.slow_download import slow_download
from support.harness import Api, check, devnet_node, run_tests, weir
from support.node.faults import event
from support.values import MIB

LARGE = 48 * MIB  # more than the read-ahead and the socket buffers hold


def wait_for_eviction(api, watch):
    """Offloads another content and waits for its piece to go. The evictor handles its events in order."""
    weir(api, "bucket", "create", "marker", "--count", "1")
    marker = api.upload("marker", {"a": b"marker"}, bucket="marker")["id"]
    watch.wait_for(event("content.active", marker))
    piece = api.get(f"/api/v1/contents/{marker}")["pieces"][0]
    weir(api, "offload", marker)
    watch.wait_for(event("piece.offloaded", piece))


def downloads_finish_after_their_content_is_removed(folder):
    files = {name: random.Random(name).randbytes(LARGE) for name in "abc"}
    with devnet_node(folder) as (node, api, watch), contextlib.ExitStack() as stack:
        made = {name: api.upload(name, {"big": data, "last": name.encode()}) for name, data in files.items()}
        file = stack.enter_context(slow_download(api.base, f"/api/v1/contents/{made['a']['id']}/data/big"))
        archive = stack.enter_context(slow_download(api.base, f"/api/v1/contents/{made['b']['id']}/data/?folder=tar"))
        gateway = stack.enter_context(slow_download(node.addresses["gateway"], f"/ipfs/{made['c']['cid']}/big"))
        for content in made.values():
            weir(api, "rm", content["id"])
        weir(api, "store", "gc")
        check(file() == files["a"], "the file's download broke off")
        check(gateway() == files["c"], "the gateway's download broke off")
        data = archive()
        check(data, "the archive's download broke off")
        with tarfile.open(fileobj=io.BytesIO(data)) as tar:
            check([tar.extractfile(m).read() for m in tar if m.isfile()] == [files["b"], b"b"], "the archive differs")
        stack.close()
        wait_for_eviction(api, watch)
        check(api.get("/api/v1/store")["loose"]["bytes"] < MIB, "the blocks outlive their downloads")


def a_download_keeps_its_piece_file(folder):
    data = random.Random(4).randbytes(LARGE)
    with devnet_node(folder) as (node, api, watch):
        weir(api, "bucket", "create", "one", "--count", "1")
        content = api.upload("a", {"big": data}, bucket="one", copies=1)["id"]
        watch.wait_for(event("content.active", content))
        with slow_download(api.base, f"/api/v1/contents/{content}/data/big?from=local") as finish:
            weir(api, "rm", content)
            wait_for_eviction(api, watch)
            check(finish() == data, "the download broke off")
        watch.wait_until_offloaded(folder)


def a_piece_that_is_mostly_removed_frees_its_file(folder):
    with devnet_node(folder) as (node, api, watch):
        weir(api, "bucket", "create", "four", "--count", "4")
        large = [api.upload(str(i), {"a": random.Random(i).randbytes(MIB)}, bucket="four", copies=2)["id"]
                 for i in range(3)]
        small = api.upload("small", {"a": b"keep me"}, bucket="four", copies=2)["id"]
        watch.wait_for(event("piece.placed"))
        weir(api, "rm", large[0])
        weir(api, "offload", large[1])
        watch.wait_until_offloaded(folder)

        node.stop()
        check(node.start().wait_ready(), f"the node ended: {node.tail()}")
        api = Api(node.addresses["api"])
        watch.attach(api)
        weir(api, "store", "gc")
        for content, data in ((small, b"keep me"), (large[2], random.Random(2).randbytes(MIB))):
            check(api.request("GET", f"/api/v1/contents/{content}/data/a?from=local", raw=True) == data, "it differs")
        check(weir(api, "store", "check")[0]["whole"], "the check finds damage")

        slashed = api.get(f"/api/v1/contents/{small}")["deals"][0]
        known = {d["uuid"] for d in api.get(f"/api/v1/contents/{small}")["deals"]}
        api.post("/api/v1/devnet/slash", {"deal": slashed["id"]})
        weir(api, "devnet", "advance", "25h")
        watch.wait_for(lambda e: e["kind"] == "deal.active" and e["subject"] not in known)
        watch.wait_until_offloaded(folder)
        check(api.request("GET", f"/api/v1/contents/{small}/data/a?from=local", raw=True) == b"keep me", "it is gone")


def a_kill_after_a_commit_is_no_loss_of_tables(folder):
    with devnet_node(folder, WEIR_CRASH_AT="content.after_commit") as (node, api, watch):
        with contextlib.suppress(OSError, http.client.HTTPException):
            api.upload("a", {"a": b"data"})
        check(node.wait_exit() is not None, "the node did not reach its crash point")
        check(node.start(WEIR_CRASH_AT="").wait_ready(), f"the node ended: {node.tail()}")
        check(len(weir(Api(node.addresses["api"]), "ls")) == 1, "the content was not committed")
        check("local tables were lost" not in node.tail(200), f"the log: {node.tail()}")


if __name__ == "__main__":
    run_tests([
        downloads_finish_after_their_content_is_removed,
        a_download_keeps_its_piece_file,
        a_piece_that_is_mostly_removed_frees_its_file,
        a_kill_after_a_commit_is_no_loss_of_tables,
    ])
