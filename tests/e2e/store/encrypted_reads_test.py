#!/usr/bin/env python3
"""Serving, reading, checking and repairing encrypted pieces."""
import concurrent.futures
import os
import pathlib
import random
import shutil

from support.cluster.fixture import Cluster
from support.contents.encryption import add, close_buckets, content_of, download, piece_of, read_from_provider, store
from support.datasets.node import fetch
from support.disks.faults import build_shim
from support.harness import Api, Process, check, devnet_node, run_tests, weir
from support.node.backups import start_again, take_backup
from support.node.files import flip_bits
from support.node.processes import bytes_read_by
from support.polling import eventually
from support.values import Json

DATA = random.Random(1).randbytes(300_000)


def files_of(node: Process) -> list[str]:
    return sorted(path.suffix for path in (node.folder / "pieces").iterdir())


def pack_of(node: Process) -> pathlib.Path:
    return next((node.folder / "pieces").glob("*.plain"))


def deals_of(api: Api, content: Json, state: str = "active") -> list[Json]:
    return [deal for deal in content_of(api, content)["deals"] if deal["state"] == state]


def offload(node: Process, api: Api, content: Json) -> None:
    weir(api, "offload", content["id"])
    eventually(lambda: not files_of(node), "the pack and its CID list to be deleted")


def read(api: Api, content: Json, path: str = "") -> bytes:
    return api.request("GET", f"/api/v1/contents/{content['id']}/data/{path}", raw=True)


def offloaded_data_is_read_and_restored_despite_a_lying_provider(folder: pathlib.Path) -> None:
    with devnet_node(folder, "--encrypt") as (node, api, _):
        content = add(api, "data", DATA, copies=3)
        store(api, content)
        check(files_of(node) == [".cids", ".plain"], f"the piece is stored twice: {files_of(node)}")
        pack = pack_of(node).read_bytes()
        offload(node, api, content)
        providers = [deal["provider"] for deal in deals_of(api, content)]
        for provider in providers:
            weir(api, "devnet", "set", provider, "corrupt-retrieval=on")
        status, _, body = fetch(f"{api.base}/api/v1/contents/{content['id']}/data/")
        check(status >= 500 and b"not the encrypted piece" in body, f"{status}: {body[:300]!r}")
        weir(api, "restore", content["id"], expect=1)
        check(not files_of(node), f"a failed restore left {files_of(node)}")
        weir(api, "devnet", "set", providers[-1], "corrupt-retrieval=off")
        check(read(api, content) == DATA, "the offloaded data differs")
        weir(api, "restore", content["id"])
        check(files_of(node) == [".cids", ".plain"] and pack_of(node).read_bytes() == pack, "the restored pack differs")
        check(api.post("/api/v1/store/check", {"repair": True})["whole"], "the restored pack counts as damaged")


def a_small_read_fetches_little(folder: pathlib.Path) -> None:
    files = {"large": random.Random(2).randbytes(6_000_000), "small": b"a small file" * 20}
    with Cluster(folder, 0) as cluster:
        node = cluster.node("node", "--encrypt").restart()
        address = node.api.post("/api/v1/wallets", {"name": "default"})["addr"]
        cluster.control.post("/devnet/fund", {"address": address, "amount": "1000FIL"})
        content = node.api.upload("tree", files, copies=2)
        store(node.api, content)
        offload(node, node.api, content)
        node.restart()
        before = bytes_read_by(cluster.devnet)
        check(read(node.api, content, "small") == files["small"], "the small file differs")
        small = bytes_read_by(cluster.devnet) - before
        check(read(node.api, content, "large") == files["large"], "the large file differs")
        large = bytes_read_by(cluster.devnet) - before - small
        check(small < 300_000 and 6_000_000 < large < 7_500_000, f"the provider sent {small} and {large} bytes")


def an_offloaded_piece_is_repaired_and_renewed_from_a_provider(folder: pathlib.Path) -> None:
    with devnet_node(folder, "--encrypt") as (node, api, _):
        content = add(api, "data", DATA, copies=2)
        store(api, content)
        piece = piece_of(api, content)
        outer = download(api, piece)
        offload(node, api, content)

        def advance_until_replaced(old: list[Json], what: str) -> None:
            def replaced() -> bool:
                weir(api, "devnet", "advance", "5m")
                return len({d["uuid"] for d in deals_of(api, content)} - {d["uuid"] for d in old}) == 2
            eventually(replaced, what)

        lost = deals_of(api, content)[0]
        api.post("/api/v1/devnet/slash", {"deal": lost["id"]})
        weir(api, "devnet", "advance", "25h")
        advance_until_replaced([lost], "the repair")
        eventually(lambda: not files_of(node), "the pack to be deleted again")
        ending = deals_of(api, content)
        days = (min(d["end"] for d in ending) - api.get("/api/v1/devnet")["head"]) // 2880 - 10
        for day in range(0, days, 30):
            weir(api, "devnet", "advance", f"{min(30, days - day)}d")
        advance_until_replaced(ending, "the renewal")
        check(piece_of(api, content)["cid"] == piece["cid"] and download(api, piece) == outer, "the piece has changed")
        check(read_from_provider(api, content) == DATA, "the data differs")


def a_changed_pack_sends_nothing_and_a_lost_list_is_rebuilt(folder: pathlib.Path) -> None:
    with devnet_node(folder, "--encrypt") as (node, api, watch):
        def set_providers(setting: str) -> None:
            for provider in api.get("/api/v1/devnet/providers"):
                weir(api, "devnet", "set", provider["id"], setting)

        content = add(api, "data", DATA)
        store(api, content)
        pack, piece = pack_of(node), piece_of(api, content)
        intact, outer = pack.read_bytes(), download(api, piece)
        set_providers("queued=on")
        close_buckets(api, [add(api, "again", DATA, copies=2)])
        eventually(lambda: api.get("/api/v1/deals", state="proposed")["items"], "the second deal")
        pack.with_suffix(".cids").unlink()
        flip_bits(pack, len(intact) - 200)  # in the block offsets, where no read of a block finds it
        set_providers("queued=off")
        watch.wait_for(lambda e: e["kind"] == "store.damaged")
        eventually(lambda: pack.read_bytes() == intact, "the repair from the first provider")
        eventually(lambda: weir(api, "devnet", "advance", "5m")
                   and len(api.get("/api/v1/deals", state="active")["items"]) == 2, "the second copy")
        deals = list(api.everything("/api/v1/deals"))
        check(not any("commp" in d["problem"]["message"].lower() for d in deals), f"a provider got other bytes: {deals}")
        copies = [path.read_bytes() for path in (node.folder / "devnet").rglob(piece["cid"])]
        check(copies == [outer, outer], "the providers' copies differ")


def the_store_check_finds_and_repairs_a_damaged_pack(folder: pathlib.Path) -> None:
    with devnet_node(folder, "--encrypt") as (node, api, watch):
        store(api, add(api, "data", DATA))
        pack = pack_of(node)
        intact = pack.read_bytes()
        flip_bits(pack.with_suffix(".cids"), 20)
        check(api.post("/api/v1/store/check", {"repair": True})["whole"], "a damaged CID list counts as lost data")
        flip_bits(pack, 100_000)
        check(not api.post("/api/v1/store/check", {})["whole"], "the check misses the damage")
        api.post("/api/v1/store/check", {"repair": True})
        eventually(lambda: pack.read_bytes() == intact, "the repair")
        watch.close()
        node.stop()
        check(weir(None, "store", "check", "--repair", "--data", node.folder)[0]["whole"], "the check of a stopped node")


def a_check_without_repair_gets_a_damaged_name_list_from_a_provider(folder: pathlib.Path) -> None:
    with devnet_node(folder, "--encrypt", LD_PRELOAD=str(build_shim(folder)), SHIM_HOLD_RENAME="1") as (node, api, _):
        def failures() -> str:
            services = next(c for c in api.get("/api/v1/doctor")["checks"] if c["name"] == "services")
            return services["detail"] if services["status"] == "warning" else ""

        content = add(api, "data", DATA)
        store(api, content)
        eventually(lambda: deals_of(api, content)[0]["check"] == "passed", "the retrieval check")
        pack, provider = pack_of(node), deals_of(api, content)[0]["provider"]
        intact = pack.read_bytes()
        flip_bits(pack, intact.index(b'{"list":'))
        weir(api, "devnet", "set", provider, "corrupt-retrieval=on")
        check(not api.post("/api/v1/store/check", {})["whole"], "the check misses the damage")
        reported = eventually(failures, "the failed repair")
        check(pack.stem in reported and "No provider has it" not in reported, reported)
        check(read(api, content) == DATA, "the data differs")
        [listed] = (node.folder / "blocks/.packs").glob("*.pack")
        relisted = listed.with_stem(str(int(listed.stem) + 1))
        os.mkfifo(hold := pathlib.Path(f"{relisted}.hold"))
        weir(api, "devnet", "set", provider, "corrupt-retrieval=off")
        with concurrent.futures.ThreadPoolExecutor(1) as pool:
            checked = pool.submit(api.post, "/api/v1/store/check")  # if its repair begins before it ends, it waits for the held rename
            eventually(lambda: pack.read_bytes() == intact and relisted.exists(), "the new file")
            check(failures(), "the failure has ended before the store reads the new file")
            hold.write_bytes(b"")
            hold.unlink()
            check(not checked.result()["missing"], "the check misses blocks while the file is replaced")
        eventually(lambda: not failures(), "the repair")
        check(api.post("/api/v1/store/check", {})["whole"], "the repaired pack counts as damaged")


def the_block_offsets_come_from_the_piece(folder: pathlib.Path) -> None:
    files = {f"file{i}": random.Random(i).randbytes(5000) for i in range(20)}
    with devnet_node(folder, "--encrypt") as (node, api, watch):
        content = api.upload("tree", files, copies=2)
        store(api, content)
        weir(api, "offload", content["id"], "--force")
        eventually(lambda: not files_of(node), "the pack to be deleted")
        leaf = api.get(f"/api/v1/contents/{content['id']}/files")["entries"][0]
        weir(api, "queue", "set", "backup", "--target", folder / "backups")
        backup = take_backup(api, watch, folder / "backups")
        watch.close()
        node.stop()
        for name in ("records", "blocks"):
            shutil.rmtree(node.folder / name)
        shutil.rmtree(backup / "local")
        weir(None, "store", "restore", backup, "--data", node.folder)
        api, watch = start_again(node)
        watch.close()
        check(read(api, content, "file19") == files["file19"], "the file differs")
        # Only the block index finds a block that is not a content's root.
        block = fetch(f"{node.addresses['gateway']}/ipfs/{leaf['cid']}")
        check(block[2] == files[leaf["name"]], f"the block index was not filled: {block[0]}")


def a_member_serves_a_piece_that_it_did_not_build(folder: pathlib.Path) -> None:
    with Cluster(folder, 3, "--encrypt", "--metric-interval", "200ms") as cluster:
        builder, other, _ = cluster.members
        cluster.fund()
        weir(builder.api, "bucket", "create", "b", "--count", 1)
        builder.api.request("PUT", "/api/v1/deal-making", {"enabled": False})
        content = add(other.api, "data", DATA, copies=2, bucket="b")
        eventually(lambda: all(files_of(m) == [".cids", ".plain"] for m in cluster.members), "the copies of the pack")
        builder.kill()
        leader = cluster.leader()
        leader.api.request("PUT", "/api/v1/deal-making", {"enabled": True})
        eventually(lambda: content_of(other.api, content)["state"] == "active", "the deals")
        check(DATA[:64] not in download(other.api, piece_of(other.api, content)), "a provider has plain bytes")
        check(all(read_from_provider(m.api, content) == DATA for m in cluster.running()), "a member reads other bytes")


if __name__ == "__main__":
    run_tests([offloaded_data_is_read_and_restored_despite_a_lying_provider, a_small_read_fetches_little,
               a_changed_pack_sends_nothing_and_a_lost_list_is_rebuilt, the_store_check_finds_and_repairs_a_damaged_pack,
               the_block_offsets_come_from_the_piece, a_member_serves_a_piece_that_it_did_not_build,
               a_check_without_repair_gets_a_damaged_name_list_from_a_provider,
               an_offloaded_piece_is_repaired_and_renewed_from_a_provider])
