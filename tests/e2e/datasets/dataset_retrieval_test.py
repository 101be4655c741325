#!/usr/bin/env python3
"""A data set from its folder to the providers, and back without the node. The FUSE mount."""
import json
import os
import pathlib
import random
import shutil
import subprocess

from support.datasets.node import Node, running, snapshot, survey, until
from support.datasets.services import advance_until, deals_of, dns_server, serving, standalone_devnet
from support.harness import CRASHED, DEADLINE, WEIR, Api, Skipped, check, run_tests, weir, write_tree

CRASH_POINTS = ["dataset.planned", "dataset.generated", "dataset.committed", "dataset.indexed",
                "deal.intended", "deal.signed", "deal.sent", "deal.answered", "deal.committed"]


def replicate_through_crashes(node: Node, devnet: Api) -> dict:
    check(node.start(), node.process.tail())
    devnet.post("/devnet/fund", {"address": node.weir("wallet", "new")[0]["addr"], "amount": "100 FIL"})
    for point in CRASH_POINTS:
        if node.start(WEIR_CRASH_AT=point) and point in ("dataset.planned", "deal.intended"):
            request = (["prep", "start", "--name", "survey", "--path", node.sources / "survey", "--deal-size", "256KiB", "--public"]
                       if point == "dataset.planned" else
                       ["rep", "start", "--dataset-id", "survey", "--minReplicas", "3", "--criteria", "success_rate > 0.5"])
            with subprocess.Popen([WEIR, *request, "--api", node.api.base], stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL) as asking:
                node.process.wait_exit()
                asking.kill()
        check(node.process.wait_exit() == CRASHED, f"{point}: {node.process.tail()}")
        if point == "dataset.indexed":
            check(node.start(), node.process.tail())
            node.weir("prep", "status", "survey", "--watch")
    check(node.start(), node.process.tail())
    advance_until("the replicas", lambda: node.weir("rep", "status", "survey")[0]["state"] == "completed", devnet)
    deals = deals_of(node, "survey")
    made = node.weir("prep", "status", "survey")[0]
    check(len(deals) == len({(d["piece"], d["provider"]) for d in deals}) == 3 * (made["generations"] + len(made["indexCars"])),
          f"not three deals for each CAR: {[(d['provider'], d['state']) for d in deals]}")
    return made


def a_data_set_outlives_its_source_and_its_node(folder: pathlib.Path) -> None:
    with standalone_devnet(folder) as chain:
        devnet = Api(chain.addresses["control"])
        node = Node(folder, "--chain", chain.addresses["rpc"])
        files = survey(node.sources / "survey")
        expected = snapshot(node.sources / "survey")
        try:
            made = replicate_through_crashes(node, devnet)
            link, name = f"/ipfs/{made['index']}", made["ipns"]
            holders = [d["provider"] for d in deals_of(node, "survey")[:3]]
            record = bytes.fromhex(node.api.get(f"/api/v1/names/{name}")["record"])
            check([root["cid"] for root in node.api.everything("/api/v1/public-roots")] == [made["index"]], "not public")
            shutil.rmtree(node.sources / "survey")
            node.process.stop()
            for piece in (node.data / "pieces").iterdir():
                piece.unlink()
            devnet.post(f"/devnet/providers/{holders[0]}", {"corrupt-retrieval": True})
            node.process.arguments += ["--dnslink", f"data.example.org=/ipns/{name}"]
            check(node.start(), node.process.tail())
            check(node.retrieved(f"/ipns/{name}") == expected, "through the node, from providers")
            check(node.retrieved("data.example.org/odd") == {p[4:]: v for p, v in expected.items() if p.startswith("odd/")}, "DNSLink")
        finally:
            node.process.kill()
        shutil.rmtree(node.data)

        def retrieve(location: str, out: str, *options: str, expect: int = 0) -> pathlib.Path:
            weir(None, "retrieve", location, "--output", folder / out, "--ipni", devnet.base, *options, expect=expect)
            return folder / out

        check(not retrieve(link, "refused", expect=1).exists(), "providers on loopback were used without being allowed")
        allowed = "--private-providers"
        check(snapshot(retrieve(link, "all", allowed)) == expected, "the whole data set differs")
        large = files["2024/large.bin"]
        check(retrieve(f"{link}/2024/large.bin", "range", allowed, "--offset", "100000", "--length", "300000").read_bytes()
              == large[100_000:400_000], "a range across two CARs")
        for provider, code in zip(holders[:2], (1, 0), strict=True):
            retrieve(f"{link}/one", provider, allowed, "--provider", provider, "--chain", chain.addresses["rpc"], expect=code)
        with dns_server(f"dnslink=/ipns/{name}") as dns, serving(lambda *_: (200, {}, record)) as router:
            check(retrieve("data.example.org/2024/large.bin", "named", allowed, "--dns-server", dns, "--router", router)
                  .read_bytes() == large, "by DNSLink and IPNS")


def a_data_set_is_mounted(folder: pathlib.Path) -> None:
    if not os.access("/dev/fuse", os.R_OK | os.W_OK):
        raise Skipped("/dev/fuse is not usable")
    with running(folder) as node:
        survey(node.sources / "survey")
        large = random.Random(3).randbytes(4_300_000)
        write_tree(node.sources / "survey", {"large": large})
        node.weir("prep", "start", "--name", "survey", "--path", node.sources / "survey", "--deal-size", "4MiB", "--watch")
        mount = folder / "mnt"
        mount.mkdir()
        with subprocess.Popen([WEIR, "mount", "survey", mount, "--api", node.api.base, "--json"], text=True,
                              stdout=subprocess.PIPE, stderr=subprocess.PIPE) as process:
            try:
                line = process.stdout.readline()
                if "mounted" not in line:
                    why = line + process.stderr.read()
                    check("FUSE could not mount" in why, why)
                    raise Skipped(f"this machine does not allow FUSE mounts: {why.splitlines()[0]}")
                check(json.loads(line) == {"mounted": str(mount)}, line)
                with open(mount / "large", "rb") as file:
                    check(os.pread(file.fileno(), 20, (4 << 20) - 10) == large[(4 << 20) - 10:][:20], "a read across windows")
                check(snapshot(mount) == snapshot(node.sources / "survey"), "the mounted files differ")
                check(not (mount / "missing").exists() and os.statvfs(mount).f_flag & os.ST_RDONLY, "not read-only")
            finally:
                process.terminate()
            check(process.wait(DEADLINE) == 0, "the command failed when it was interrupted")
        until("the folder is unmounted", lambda: not os.path.ismount(mount), node)


if __name__ == "__main__":
    run_tests([a_data_set_outlives_its_source_and_its_node, a_data_set_is_mounted])
