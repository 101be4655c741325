#!/usr/bin/env python3
"""The data folder is gone, and so is its backup: what docs/troubleshooting.md says then, step by step."""
import shutil
import subprocess
import urllib.request

from support.harness import WEIR, check, devnet_node, run_tests, same_trees, test_tree, weir, write_tree


def base_of(provider):
    """http://HOST:PORT of /ip4/HOST/tcp/PORT/http."""
    _, _, host, _, port, _ = provider["multiaddrs"][0].split("/")
    return f"http://{host}:{port}"


def all_contents_come_back_from_a_provider(folder):
    for name in ("letters", "films"):
        write_tree(folder / name, test_tree(len(name), size=30_000))
    (folder / "note.txt").write_bytes(b"small")
    names = ("letters", "films", "note.txt")
    with devnet_node(folder) as (_, api, _watch):
        weir(api, "bucket", "create", "three", "--count", "3")
        for name in names:
            weir(api, "add", folder / name, "--bucket", "three", *(["--wait", "active"] if name == names[-1] else []))
        kept = {c["name"]: c["cid"] for c in weir(api, "ls")}
        deal = weir(api, "deal", "ls", "--state", "active")[0]
        where = base_of(weir(api, "provider", "show", deal["provider"])[0])
        shutil.rmtree(folder / "node" / "blocks")
        shutil.rmtree(folder / "node" / "pieces")
        with urllib.request.urlopen(f"{where}/piece/{deal['piece']}") as answer:
            (folder / "x.piece").write_bytes(answer.read())
    told = subprocess.run([WEIR, "commp", folder / "x.piece"], capture_output=True, text=True, check=True).stdout
    check(told.startswith(deal["piece"]), f"it is another piece: {told}")
    weir(None, "car", "extract", folder / "x.piece", "--all", "-o", folder / "archive")
    for name in names[:2]:
        check(same_trees(folder / name, folder / "archive" / kept[name]), f"{name} is not what it was")
    check((folder / "archive" / kept["note.txt"]).read_bytes() == b"small", "the note is not what it was")
    (folder / "new").mkdir()
    with devnet_node(folder / "new") as (_, api, _watch):
        again = weir(api, "dag", "import", folder / "x.piece", "--root", kept["films"], "--name", "films")[0]
        check(again["cid"] == kept["films"], f"it has another CID: {again}")


if __name__ == "__main__":
    run_tests([all_contents_come_back_from_a_provider])
