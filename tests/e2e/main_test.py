#!/usr/bin/env python3
"""The main job through the command line, as a user does it."""
import base64
import hashlib
import json
import os
import random
import resource
import signal
import socket
import subprocess

from support.harness import DEADLINE, WEIR, Api, Process, Watch, check, devnet_node, run_tests, same_trees, test_tree, weir, write_tree


def add_offload_and_get_back(folder):
    source = folder / "photos"
    write_tree(source, test_tree(1, files=20, size=50_000))
    (source / "link").symlink_to("folder0/file0.bin")
    with devnet_node(folder) as (_, api, watch):
        weir(api, "bucket", "create", "one", "--count", "1")
        added = weir(api, "add", source, "--bucket", "one", "--wait", "active")[-1]
        cid = added["cid"]
        status = weir(api, "status", cid)[0]
        check(status["state"] == "active", f"state is {status['state']}")
        deals = [d for d in status["deals"] if d["state"] == "active"]
        check(len({d["provider"] for d in deals}) == 6, f"deals: {deals}")
        for key in ("size", "bucket", "piece", "pieceSize"):
            check(status.get(key), f"status has no {key}")
        for key in ("id", "startEpoch", "endEpoch"):
            check(all(key in d for d in deals), f"deals have no {key}")
        check(weir(api, "explain", cid), "explain says nothing")
        weir(api, "offload", cid)
        weir(api, "get", cid, "-o", folder / "local", "--from", "local", expect=1)
        weir(api, "get", cid, "-o", folder / "back", "--from", "provider")
        check(same_trees(source, folder / "back"), "the bytes that came back differ")
        check(os.readlink(folder / "back/link") == "folder0/file0.bin", "the symlink did not come back")
        weir(api, "get", f"{cid}/folder1/file1.bin", "-o", folder / "one.bin", "--from", "provider")
        check((folder / "one.bin").read_bytes() == (source / "folder1/file1.bin").read_bytes(), "one file differs")
        watch.wait_for(lambda e: e["kind"] == "retrieval.done")
        watch.check_gapless(api)


def a_stopped_node_gives_its_blocks_to_kubo(folder):
    """Loose and packed ones, each under the name that Kubo looks for."""
    with devnet_node(folder) as (_, api, _w):
        weir(api, "bucket", "create", "one", "--count", "1")
        write_tree(folder / "packed", test_tree(5, files=4, size=300_000))
        write_tree(folder / "loose", test_tree(6, files=4, size=300_000))
        weir(api, "add", folder / "packed", "--bucket", "one", "--wait", "packed")
        weir(api, "add", folder / "loose")
        held = weir(api, "store", "stat")[0]
        blocks = held["loose"]["blocks"] + held["packed"]["blocks"]
    for _ in range(2):  # the second one finds all there
        told = weir(None, "store", "export", folder / "blocks", "--data", folder / "node")[0]
        check(told["blocks"] == blocks and told["leftOut"] == 0, f"{told} of {held}")
    check((folder / "blocks/SHARDING").read_text().strip() == "/repo/flatfs/shard/v1/next-to-last/2", "SHARDING")
    files = list((folder / "blocks").rglob("*.data"))
    check(len(files) == blocks, f"{len(files)} files for {blocks} blocks")
    for file in files:
        check(file.parent.name == file.stem[-3:-1], f"{file} is in another folder")
        name = base64.b32decode(file.stem + "=" * (-len(file.stem) % 8))
        check(name == b"\x12\x20" + hashlib.sha256(file.read_bytes()).digest(), f"{file} is another block")


def every_content_is_proved_to_lie_in_its_piece(folder):
    with devnet_node(folder) as (_, api, watch):
        weir(api, "bucket", "create", "four", "--count", "4")
        for name, size in (("one", 900), ("two", 30_000), ("three", 1), ("big", 700_000)):
            (folder / name).write_bytes(name.encode() * (size // len(name) + 1))
            weir(api, "add", folder / name, "--bucket", "four", *(["--wait", "packed"] if name == "big" else []))
        proofs = folder / "proofs.json"
        proofs.write_text(weir(api, "piece", "prove", "--bucket", "four", json_lines=False))
        lines = proofs.read_text().splitlines()
        piece = json.loads(lines[0])["pieceCid"]
        said = weir(None, "piece", "verify", proofs, "--piece", piece)[0]
        check(said["proofs"] == 4 and said["whole"] >= 3, f"{said}")
        for line in lines:
            for change in tampered(json.loads(line)):
                proofs.write_text(json.dumps(change) + "\n")
                weir(None, "piece", "verify", proofs, "--piece", piece, expect=1)


def tampered(proof):
    """The proof with one thing changed at a time."""
    def flip(text):
        return text[:9] + ("0" if text[9] != "0" else "1") + text[10:]
    for path in (("subtree", "path", -1), ("entry", "path", 0), ("place", "nodes", 0)):
        copy = json.loads(json.dumps(proof))
        nodes = copy[path[0]][path[1]]
        if nodes:
            nodes[path[2]] = flip(nodes[path[2]])
            yield copy
    yield dict(proof, segmentSize=proof["segmentSize"] * 2)
    place = json.loads(json.dumps(proof["place"]))
    data = place["shown"][0]["data"]
    place["shown"][0]["data"] = data[:20] + ("A" if data[20] != "A" else "B") + data[21:]
    yield dict(proof, place=place)
    yield dict(proof, place=dict(proof["place"], blocks=[dict(proof["place"]["blocks"][0], offset=0)]))


def the_whole_life_is_replayed(folder):
    source = folder / "a.txt"
    source.write_bytes(b"a small file")
    with devnet_node(folder) as (_, api, watch):
        weir(api, "bucket", "create", "one", "--count", "1")
        weir(api, "add", source, "--bucket", "one", "--wait", "active")
        watch.wait_for(lambda e: e["kind"] == "content.active")
        last = max(t["revision"] for t in watch.transactions)
        child = subprocess.Popen([WEIR, "watch", "--from", "0", "--json", "--api", api.base], stdout=subprocess.PIPE,
                                 text=True)
        revisions, kinds = [], set()
        for line in child.stdout:
            entry = json.loads(line)
            revisions.append(entry["revision"])
            kinds.update(e["kind"] for e in entry["events"])
            if entry["revision"] >= last:
                break
        child.kill()
        child.wait()
        watch.check_gapless(api)  # a transfer's byte count takes a revision and has no event
        check(revisions == [t["revision"] for t in watch.transactions if t["revision"] <= last], f"revisions {revisions}")
        life = {"content.stored", "content.assigned", "bucket.ready", "content.packed", "piece.built", "deal.intended",
                "deal.proposed", "deal.published", "deal.active", "content.active"}
        check(life <= kinds, f"missing: {life - kinds}")


def a_second_start_finds_everything(folder):
    source = folder / "tree"
    write_tree(source, test_tree(2))
    with devnet_node(folder) as (_, api, _watch):
        weir(api, "bucket", "create", "one", "--count", "1")
        cid = weir(api, "add", source, "--bucket", "one", "--wait", "active")[-1]["cid"]
        before = weir(api, "status", cid)[0]
    with devnet_node(folder) as (_, api, _watch):
        after = weir(api, "status", cid)[0]
        check(after["deals"] == before["deals"] and after["state"] == "active", f"{before} became {after}")
        weir(api, "get", cid, "-o", folder / "back")
        check(same_trees(source, folder / "back"), "the bytes differ")


def two_nodes_side_by_side(folder):
    for name in ("a", "b"):
        (folder / name).mkdir()
    with devnet_node(folder / "a") as (_, first, _w), devnet_node(folder / "b") as (_, second, _x):
        check(first.base != second.base, "both have the same address")
        check(first.get("/api/v1/node")["network"] == second.get("/api/v1/node")["network"], "networks differ")


def a_data_folder_belongs_to_one_process(folder):
    with devnet_node(folder) as (node, _, _w):
        other = subprocess.run([WEIR, "node", "--data", node.folder, "--devnet", "--api", "127.0.0.1:0", "--gateway",
                                "127.0.0.1:0", "--pieces", "127.0.0.1:0"], capture_output=True, text=True, timeout=DEADLINE)
        check(other.returncode == 1 and "data-in-use" in other.stdout + other.stderr, f"{other}")


def a_data_folder_belongs_to_one_devnet(folder):
    with devnet_node(folder) as (node, _, _w):
        pass
    (folder / "other").mkdir()
    other = Process("devnet", folder / "other", ["devnet", "--data", folder / "other"]).start()
    try:
        check(other.wait_ready(), other.tail())
        done = subprocess.run([WEIR, "node", "--data", node.folder, "--chain", other.addresses["rpc"], "--api", "127.0.0.1:0",
                               "--gateway", "127.0.0.1:0", "--pieces", "127.0.0.1:0"], capture_output=True, text=True,
                              timeout=DEADLINE)
        check(done.returncode == 1 and "wrong-network" in done.stdout + done.stderr, f"{done}")
    finally:
        other.kill()


def a_taken_port_is_named(folder):
    with socket.create_server(("127.0.0.1", 0)) as taken:
        address = f"127.0.0.1:{taken.getsockname()[1]}"
        (folder / "data").mkdir()
        done = subprocess.run([WEIR, "node", "--data", folder / "data", "--devnet", "--api", address, "--gateway",
                               "127.0.0.1:0", "--pieces", "127.0.0.1:0"], capture_output=True, text=True, timeout=DEADLINE)
        check(done.returncode == 1 and address in done.stdout + done.stderr, f"{done}")


def wrong_words_get_the_nearest(folder):
    for arguments in (["staus", "x"], ["bucket", "craete"], ["ls", "--jsn"]):
        done = subprocess.run([WEIR, *arguments], capture_output=True, text=True, timeout=DEADLINE)
        check(done.returncode == 2, f"{arguments} ended with {done.returncode}")
        check("did you mean" in (done.stdout + done.stderr).lower(), f"{arguments}: {done.stderr}")
    check(folder.is_dir(), "")


def it_stops_in_order_on_sigterm(folder):
    with devnet_node(folder) as (node, _, watch):
        node.child.send_signal(signal.SIGTERM)
        status = node.wait_exit(20)  # a busy machine is slow
        check(status == 0, f"it ended with {status}: {node.tail()}")
        watch.close()


def a_node_without_a_network_stores_and_says_so(folder):
    data = folder / "node"
    data.mkdir()
    node = Process("node", data, ["node", "--data", data, "--api", "127.0.0.1:0", "--gateway", "127.0.0.1:0",
                                  "--pieces", "127.0.0.1:0"])
    node.start()
    try:
        check(node.wait_ready(), node.tail())
        api = Api(node.addresses["api"])
        source = folder / "f.bin"
        source.write_bytes(os.urandom(3_000_000))
        cid = weir(api, "add", source)[-1]["cid"]
        weir(api, "get", cid, "-o", folder / "back.bin")
        check((folder / "back.bin").read_bytes() == source.read_bytes(), "the bytes differ")
        said = " ".join(weir(api, "explain", cid, json_lines=False).split())
        check("--devnet" in said or "--chain" in said, f"explain does not say that there is no network: {said}")
        node.stop()
    finally:
        node.kill()


def a_chain_that_is_not_up_yet_is_not_taken_for_none(folder):
    data, source = folder / "node", folder / "f"
    data.mkdir()
    source.write_text("hello world")
    with socket.socket() as nobody:
        nobody.bind(("127.0.0.1", 0))
        chain = f"http://127.0.0.1:{nobody.getsockname()[1]}/rpc/v1"
        node = Process("node", data, ["node", "--data", data, "--api", "127.0.0.1:0", "--gateway", "127.0.0.1:0",
                                      "--pieces", "127.0.0.1:0", "--chain", chain, "--no-require-token"])
        node.start()
        try:
            check(node.wait_ready(), node.tail())
            api = Api(node.addresses["api"])
            problem = api.get("/api/v1/node")["chain"]["problem"] or {"code": "not heard of yet"}
            check(problem["code"] != "no-network", f"{problem}")
            said = " ".join(weir(api, "explain", weir(api, "add", source)[-1]["cid"], json_lines=False).split())
            check("has no network" not in said, f"explain says that there is no chain: {said}")
            node.stop()
        finally:
            node.kill()


def who_asks_the_wrong_role_is_sent_to_the_right_one(folder):
    """A node with the role core takes nothing in; one with the role api packs nothing."""
    data, source = folder / "node", folder / "f"
    data.mkdir()
    source.write_text("hello world")
    for role in ("core", "api"):
        node = Process("node", data, ["node", "--data", data, "--api", "127.0.0.1:0", "--gateway", "127.0.0.1:0",
                                      "--pieces", "127.0.0.1:0", "--role", role])
        node.start()
        try:
            check(node.wait_ready(), node.tail())
            at = node.addresses["api"]
            def typed(*words):
                ran = subprocess.run([WEIR, *words, "--api", at], text=True, capture_output=True, timeout=DEADLINE,
                                     check=False)
                return " ".join((ran.stdout + ran.stderr).split())
            if role == "core":
                for words in (["add", source], ["store", "stat"]):
                    check("the role api or both" in typed(*words), f"{words}: {typed(*words)}")
            else:
                cid = typed("add", source).split()[0]
                said = typed("explain", cid)
                check("--role both" in said and "put in a bucket" not in said, said)
                check("role core" in typed("bucket", "create", "films"), typed("bucket", "create", "films"))
            node.stop()
        finally:
            node.kill()


def a_low_limit_of_open_files_is_raised(folder):
    data = folder / "node"
    data.mkdir()
    node = Process("node", data, ["node", "--data", data, "--api", "127.0.0.1:0", "--gateway", "127.0.0.1:0",
                                  "--pieces", "127.0.0.1:0"])
    before = resource.getrlimit(resource.RLIMIT_NOFILE)
    resource.setrlimit(resource.RLIMIT_NOFILE, (min(256, before[1]), before[1]))
    try:
        node.start()
    finally:
        resource.setrlimit(resource.RLIMIT_NOFILE, before)
    try:
        check(node.wait_ready(), node.tail())
        soft, hard = resource.prlimit(node.child.pid, resource.RLIMIT_NOFILE)
        check(soft == hard, f"the node may have {soft} of {hard} files open")
        node.stop()
    finally:
        node.kill()


def files_of_every_size_get_the_cid_that_the_tool_gives(folder):
    """More than a batch by their number, by their bytes and by their names; files that go alone; one that is large."""
    source = random.Random(1)
    sizes = [i % 7 for i in range(1500)] + [200_000] * 8 + [1 << 18, (1 << 18) + 1, 1 << 20, 3_000_000, 33 << 20]
    files = {f"{i % 5}/{i}": source.randbytes(size) for i, size in enumerate(sizes)}
    files.update({"\x01" * 250 + "/" + "\x02" * 240 + str(i): b"%d" % i for i in range(600)})
    write_tree(folder / "in", files)
    with devnet_node(folder) as (_, api, _):
        made, = weir(api, "add", folder / "in")
        check(made["cid"] == weir(None, "cid", folder / "in")[0]["cid"], f"it is {made}")
        kept, = api.everything("/api/v1/contents")
        check((kept["files"], kept["size"]) == (len(files), sum(map(len, files.values()))), f"it is {kept}")


run_tests([add_offload_and_get_back, files_of_every_size_get_the_cid_that_the_tool_gives,
           a_stopped_node_gives_its_blocks_to_kubo, every_content_is_proved_to_lie_in_its_piece,
           the_whole_life_is_replayed, a_second_start_finds_everything, two_nodes_side_by_side,
           a_data_folder_belongs_to_one_process, a_data_folder_belongs_to_one_devnet, a_taken_port_is_named,
           wrong_words_get_the_nearest, it_stops_in_order_on_sigterm, a_node_without_a_network_stores_and_says_so,
           a_chain_that_is_not_up_yet_is_not_taken_for_none, who_asks_the_wrong_role_is_sent_to_the_right_one,
           a_low_limit_of_open_files_is_raised])
