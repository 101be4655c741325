#!/usr/bin/env python3
"""Records the data that a released binary writes, for released_test.py.

usage: WEIR_BINARY=PATH released.py NAME

Writes tests/data/released/NAME/: node.tar.gz (a data folder), node.json (what is in that folder), cluster.tar.gz (the
folders of three members and their devnet), archive.tar.gz (a devnet with the pieces of a lost node, and its seed words),
backup.tar.gz (a node with two runs of `weir backup`, and its devnet), plain.tar.gz (nodes without a network), and
vault.tar.gz (such a node with its vault).
The recorded data is never edited. The keys and tokens in it belong to its own devnet only.
"""
import json
import os
import sys
import tarfile

from support.clients.ffs_tenant import BOTH, HOT, Tenant
from support.harness import check, scratch, weir
from support.node.faults import event
from support.releases import released_features
from support.releases.recording import RELEASES, files_of, open_node, stored_records, tenant_bytes
from support.releases.released_archive import fill_archive
from support.releases.released_backup import fill_backup
from support.releases.released_cluster import fill_cluster
from support.releases.released_plain import fill_plain
from support.releases.released_vault import fill_vault

RUNTIME_FILES = ("reserve", "addresses.json", "addresses.spare", "LOG", "LOG.old")


def fill(api, watch):
    """Creates one of everything that a data folder holds."""
    weir(api, "bucket", "create", "pair", "--count", "2")
    weir(api, "bucket", "create", "single", "--count", "1")
    weir(api, "bucket", "create", "open", "--count", "3")
    places = {"first": "pair", "second": "pair", "offloaded": "single", "large": "open"}
    contents = {name: api.upload(name, files_of(name), bucket=bucket) for name, bucket in places.items()}
    contents["encrypted"] = api.upload("encrypted", files_of("encrypted"), bucket="single", encryption="on")
    for name in ("first", "second", "offloaded", "encrypted"):
        watch.wait_for(event("content.active", contents[name]["id"]))
    api.post("/api/v1/wallets/seed/show", {"yes": True})
    for name in ("offloaded", "encrypted"):
        piece = api.get(f"/api/v1/contents/{contents[name]['id']}")["deals"][0]["piece"]
        weir(api, "offload", contents[name]["id"])
        watch.wait_for(event("piece.offloaded", piece))
    api.post("/api/v1/pins", {"cid": contents["first"]["cid"], "name": "pinned"})
    tenant = Tenant(api, "tenant")
    cids = {name: tenant.stage(tenant_bytes(name), name) for name in ("hot", "both")}
    tenant.done(tenant.push(cids["hot"], HOT))
    job = tenant.done(tenant.push(cids["both"], {**BOTH, "hot": {"enabled": True, "allowUnfreeze": True}}))["id"]
    # Created last and for ends of jobs only: it calls nothing until the test has given it a receiver.
    hook = tenant.call("POST", f"{tenant.base}/webhooks", {"url": "http://webhook.invalid/", "events": ["job.done"]})
    wallet = next(w["addr"] for w in api.get("/api/v1/wallets")["items"] if w["isDefault"])
    return {"contents": {name: {"id": c["id"], "cid": c["cid"]} for name, c in contents.items()},
            "tenant": tenant.made, "cids": cids, "job": job, "webhook": hook, "wallet": wallet,
            "token": api.post("/api/v1/tokens", {"name": "reader", "owner": "reader"})["token"],
            "key": api.post(f"/api/v1/wallets/{wallet}/export", {"yes": True}),
            "seed": api.post("/api/v1/wallets/seed/show", {"yes": True})}


def write_json(path, sections):
    """One line for each entry of a section."""
    def section(entries):
        return ",\n".join(f"{json.dumps(key)}: {json.dumps(value, separators=(',', ':'))}" for key, value in entries.items())
    path.write_text("{\n" + ",\n".join(f'"{name}": {{\n{section(entries)}\n}}' for name, entries in sections.items()) + "\n}\n")


def archive(folder, names, path):
    def portable(member):
        member.uid = member.gid = 0
        member.uname = member.gname = ""
        return None if os.path.basename(member.name) in RUNTIME_FILES else member
    with tarfile.open(path, "w:gz") as tar:
        for name in names:
            tar.add(folder / name, name, filter=portable)


def record(target):
    check(not (target / "node.json").exists(), f"{target.name} is recorded already")
    target.mkdir(parents=True, exist_ok=True)
    with scratch() as folder:
        with open_node(folder) as (node, api, watch):
            features = released_features.fill_features(folder, node.addresses, api)
            known = {**fill(api, watch), "features": features}
        # The last run is killed, so that the newest content is only in the journal.
        with open_node(folder) as (node, api, watch):
            last = api.upload("last", files_of("last"), bucket="open")
            watch.wait_for(event("content.assigned", last["id"]))
            known["contents"]["last"] = {"id": last["id"], "cid": last["cid"]}
            write_json(target / "node.json", {"known": known, "records": stored_records(api)})
            node.kill()
        archive(folder, ["node"], target / "node.tar.gz")
    for fill_folder, name in ((fill_cluster, "cluster.tar.gz"), (fill_archive, "archive.tar.gz"), (fill_backup, "backup.tar.gz"),
                              (fill_plain, "plain.tar.gz"), (fill_vault, "vault.tar.gz")):
        with scratch() as folder:
            archive(folder, fill_folder(folder), target / name)


if __name__ == "__main__":
    check(len(sys.argv) == 2, __doc__)
    record(RELEASES / sys.argv[1])
