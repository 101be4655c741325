#!/usr/bin/env python3
"""The data of every release that released.py has recorded opens whole."""
import json
import os
import subprocess
import sys
import tarfile

from support.clients.ffs_tenant import HOT, Tenant
from support.harness import ROOT, Skipped, check, run_tests, weir
from support.node.faults import event, six_with_six
from support.releases import released_archive, released_backup, released_cluster, released_features, released_vault
from support.releases.recording import RELEASES, files_of, open_node, stored_records, tenant_bytes
from support.servers.webhook_receiver import Receiver, is_signed


def releases():
    found = sorted(RELEASES.iterdir())
    check(found, f"no release is recorded in {RELEASES}")
    return found


def unpack(release, folder):
    """Extracts the release's data folder; returns the folder above it and the recording."""
    with tarfile.open(release / "node.tar.gz") as tar:
        tar.extractall(folder / release.name)
    return folder / release.name, json.loads((release / "node.json").read_text())


def check_contents(api, contents, source=None):
    for name, content in contents.items():
        for path, data in files_of(name).items():
            url = f"/api/v1/contents/{content['id']}/data/{path}" + (f"?from={source}" if source else "")
            check(api.request("GET", url, raw=True) == data, f"{name}/{path} differs")


def check_tenant(api, known):
    tenant = Tenant(api, made=known["tenant"])
    for name, cid in known["cids"].items():
        check(tenant.data(cid) == tenant_bytes(name), f"the tenant's CID '{name}' differs")
    cold = tenant.call("GET", f"{tenant.base}/cids/{known['cids']['both']}/cold/", raw=True)
    check(cold == tenant_bytes("both"), "the tenant's cold copy differs")
    check(tenant.job(known["job"])["state"] == "done", "the tenant's job is not done")
    receiver = Receiver()
    tenant.call("PATCH", f"{tenant.base}/webhooks/{known['webhook']['id']}", {"url": receiver.url})
    job = tenant.push(tenant.stage(b"pushed after the upgrade"), HOT)
    head, told, body = receiver.until("job.done")[-1]
    check(told["data"]["subject"] == job, f"the webhook delivered {told}")
    check(is_signed(head, body, known["webhook"]["signingSecret"]), "the webhook has another secret")


def queries(api, known):
    """Read-only requests and commands about the data folder."""
    first, instance = known["contents"]["first"], known["tenant"]["id"]
    deal = api.get(f"/api/v1/contents/{first['id']}")["deals"][0]
    piece, both = api.get("/api/v1/pieces")["items"][0]["cid"], known["cids"]["both"]
    routes = ["node", "summary", "flow", "store", "buckets", "contents", "deals", "pieces", "pins", "providers",
              "tokens", "wallets", "wallets/seed", "devnet", "devnet/providers", "events?from=0&limit=12",
              f"wallets/{known['wallet']}", f"deals/{deal['uuid']}", f"providers/{deal['provider']}", f"pieces/{piece}"]
    routes += [f"contents/{first['id']}{part}" for part in ("", "/explain", "/files", "/proof", "/dag")]
    routes += [f"ffs/{part}" for part in ("config", "deals", "instances", "pinned", "schedulers", "usage")]
    routes += [f"ffs/instances/{instance}{part}" for part in (
        "", "/cids", f"/cids/{both}", f"/cids/{both}/log", "/config", "/jobs", "/tokens", "/wallets", "/webhooks")]
    commands = ["version", "ls", "bucket ls", "bucket show pair", "deal ls", "piece ls", "pin ls", "provider ls",
                "token ls", "wallet ls", "wallet balance", "store stat", "store check", "ffs ls", "ffs usage",
                f"status {first['id']}", f"explain {first['id']}", f"dag stat {first['cid']}",
                f"deal show {deal['uuid']}", f"piece show {piece}"]
    commands += [f"ffs {words} --instance {instance}" for words in (
        "show", "cids", "jobs", "deals", "wallet ls", "webhook ls", f"cid {both}", f"job {known['job']}")]
    if "features" in known:
        routes += ["users", "users/alice", "users/alice/keys", "invitations", "collections", "datasets", "datasets/survey",
                   "datasets/survey/generations", "datasets/survey/files", "replications", "replications/survey/cars",
                   "queue/jobs", "names", "name-keys", "public-roots", "swarm", "provider-metrics", "doctor"]
        commands += ["user ls", "prep list", "rep list", "queue ls", "name ls", "prep cars survey"]
        commands.remove("store check")  # 4f9c1f47 reports the CARs of a healthy data set as missing
    return [f"/api/v1/{route}" for route in routes] + commands


def a_released_data_folder_opens_and_makes_deals(folder):
    for release in releases():
        place, recorded = unpack(release, folder)
        known = recorded["known"]
        contents = known["contents"]
        with open_node(place) as (node, api, watch):
            for table, now in stored_records(api).items():
                check(now == recorded["records"][table], f"{table} are {now}, and were {recorded['records'][table]}")
            for query in queries(api, known):  # each reads other records, and fails if it cannot
                api.get(query) if query.startswith("/") else weir(api, *query.split())
            check_contents(api, contents)
            check_contents(api, {name: contents[name] for name in ("first", "second", "offloaded")}, "provider")
            six_with_six(api, contents["first"]["id"])
            api.request("GET", "/api/v1/contents", headers={"Authorization": "Bearer " + known["token"]})
            for route, secret in ((f"{known['wallet']}/export", known["key"]), ("seed/show", known["seed"])):
                check(secret.items() <= api.post(f"/api/v1/wallets/{route}", {"yes": True}).items(), f"{route} differs")
            check_tenant(api, known)
            if "features" in known:
                released_features.check_features(node.addresses, api, known["features"])
                released_features.check_credentials(api, known["features"])
            # The third content closes the bucket that the release left open.
            contents["new"] = api.upload("new", files_of("new"), bucket="open")
            for name in ("large", "last", "new"):
                watch.wait_for(event("content.active", contents[name]["id"]))
                six_with_six(api, contents[name]["id"])
            check_contents(api, contents, "provider")
            watch.check_gapless(api)
        check(weir(None, "store", "check", "--data", place / "node")[0]["whole"], "store check finds damage")


def a_released_cluster_opens_and_makes_deals(folder):
    isolated = ["unshare", "--map-root-user", "--net"]
    if subprocess.run([*isolated, "true"], capture_output=True).returncode != 0:
        raise Skipped("this user may not create a network namespace")
    archives = sorted(RELEASES.glob("*/cluster.tar.gz"))
    check(archives, "no release has a recorded cluster")
    for archive in archives:
        done = subprocess.run([*isolated, sys.executable, "-m", released_cluster.__name__, archive, folder / archive.parent.name],
                              env={**os.environ, "PYTHONPATH": str(ROOT / "tests/e2e")}, capture_output=True, text=True)
        check(done.returncode == 0, f"the cluster of {archive.parent.name}: {done.stderr[-3000:]}")


def a_released_node_is_recovered_from_its_seed_words(folder):
    archives = sorted(RELEASES.glob("*/archive.tar.gz"))
    check(archives, "no release has a recorded archive")
    for archive in archives:
        with tarfile.open(archive) as tar:
            tar.extractall(folder / archive.parent.name)
        released_archive.check_archive(folder / archive.parent.name)


def a_released_vault_opens_whole_and_goes_on(folder):
    archives = sorted(RELEASES.glob("*/vault.tar.gz"))
    check(archives, "no release has a recorded vault")
    for archive in archives:
        with tarfile.open(archive) as tar:
            tar.extractall(folder / archive.parent.name)
        released_vault.check_vault(folder / archive.parent.name)


def released_backups(folder):
    archives = sorted(RELEASES.glob("*/backup.tar.gz"))
    check(archives, "no release has a recorded backup")
    for archive in archives:
        with tarfile.open(archive) as tar:
            tar.extractall(folder / archive.parent.name)
        yield folder / archive.parent.name


def a_released_backup_continues_after_an_upgrade(folder):
    for place in released_backups(folder):
        released_backup.check_upgraded(place)


def a_released_backup_continues_after_a_recovery(folder):
    for place in released_backups(folder):
        released_backup.check_recovered(place)


run_tests([a_released_vault_opens_whole_and_goes_on,
           a_released_data_folder_opens_and_makes_deals, a_released_cluster_opens_and_makes_deals,
           a_released_node_is_recovered_from_its_seed_words, a_released_backup_continues_after_an_upgrade,
           a_released_backup_continues_after_a_recovery])
