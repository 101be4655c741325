#!/usr/bin/env python3
"""Compatibility with every release that released.py has recorded: its data opens, and nothing that it offered is gone."""
import json
import os
import re
import subprocess
import sys
import tarfile

from support.clients.ffs_tenant import HOT, Tenant
from support.harness import ROOT, Skipped, check, devnet_node, run_tests, weir
from support.node.faults import event, run_weir, six_with_six
from support.releases import released_archive, released_backup, released_cluster, released_features
from support.releases.recording import (RELEASES, UNVERSIONED_ROUTES, answer_to, fields_of, files_of, flags_of, metric_names, open_node,
                                        stored_records, tenant_bytes)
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


def a_released_data_folder_opens_and_makes_deals(folder):
    for release in releases():
        place, recorded = unpack(release, folder)
        known = recorded["known"]
        contents = known["contents"]
        with open_node(place) as (node, api, watch):
            for table, now in stored_records(api).items():
                check(now == recorded["records"][table], f"{table} are {now}, and were {recorded['records'][table]}")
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


def released_answers_keep_their_fields(folder):
    """Real answers, which also covers the command line's JSON and what the API's description leaves open."""
    for release in releases():
        place, recorded = unpack(release, folder)
        with open_node(place) as (_, api, _w):
            gone = [f"{query} {field}" for query, fields in recorded["fields"].items()
                    for field in sorted(set(fields) - fields_of(answer_to(api, query)))]
        check(not gone, f"fields of {release.name} are gone:\n" + "\n".join(gone))


class Schemas:
    """Compares the schemas of a release with the current ones."""

    def __init__(self, old, new):
        self.old, self.new = old, new

    @staticmethod
    def resolve(schemas, schema):
        while "$ref" in schema or "anyOf" in schema:
            schema = schema["anyOf"][0] if "anyOf" in schema else schemas[schema["$ref"].rsplit("/", 1)[1]]
        return schema

    def missing(self, old, new, path, is_answer):
        """Yields what `old` describes and `new` does not. A request may accept more types; an answer keeps its own."""
        old, new = self.resolve(self.old, old), self.resolve(self.new, new)
        if is_answer and "type" in old and old["type"] != new.get("type"):
            yield f"{path} as {old['type']}"
            return
        yield from (f"{path} = {value}" for value in old.get("enum", ()) if value not in new.get("enum", [value]))
        if is_answer:
            yield from (f"{path}.{name} in every answer" for name in old.get("required", ())
                        if name not in new.get("required", ()))
        for name, member in old.get("properties", {}).items():
            if name in new.get("properties", {}):
                yield from self.missing(member, new["properties"][name], f"{path}.{name}", is_answer)
            else:
                yield f"{path}.{name}"
        for part in ("items", "additionalProperties"):
            if isinstance(old.get(part), dict):
                yield from self.missing(old[part], new.get(part, {}), f"{path}[]", is_answer)

    def missing_in_route(self, name, old, new):
        offered = {p["name"] for p in new["parameters"]}
        yield from (f"{name} ?{p['name']}" for p in old["parameters"] if p["in"] == "query" and p["name"] not in offered)
        bodies = [("request", old.get("requestBody", {}), new.get("requestBody", {}))]
        for status, answer in old["responses"].items():
            if status in new["responses"]:
                bodies.append(("answer", answer, new["responses"][status]))
            else:
                yield f"{name} status {status}"
        for role, old_body, new_body in bodies:
            for media, content in old_body.get("content", {}).items():
                if (now := new_body.get("content", {}).get(media)) is None:
                    yield f"{name} {role} {media}"
                else:
                    yield from self.missing(content.get("schema", {}), now.get("schema", {}), f"{name} {role}", role == "answer")


def missing_commands(commands):
    common = set(re.findall(r"--[a-z-]+", run_weir("--help").stdout)) & {"--api", "--token", "--json", "--help"}
    for command, flags in commands.items():
        if (offered := flags_of(command)) is None:
            yield f"weir {command}"
        else:
            yield from (f"weir {command} {flag}" for flag in flags if flag not in offered and flag not in common)


def missing_routes(surface, document):
    def form(route):
        return re.sub(r"\{[^}]*\}", "{}", route)
    routes = {form(f"{verb.upper()} {path}"): operation
              for path, operations in document["paths"].items() for verb, operation in operations.items()}
    schemas = Schemas(surface["schemas"], document["components"]["schemas"])
    yield from schemas.missing(surface["schemas"]["Error"], schemas.new["Error"], "error", True)
    for name, operation in surface["routes"].items():
        yield from schemas.missing_in_route(name, operation, routes[form(name)]) if form(name) in routes else [name]


def released_commands_and_routes_are_still_offered(folder):
    with devnet_node(folder) as (_, api, _w):
        document, metrics = api.get("/api/v1/openapi.json"), metric_names(api)
        for route in UNVERSIONED_ROUTES:
            api.request("GET", route, raw=True)
    for release in releases():
        surface = json.loads((release / "surface.json").read_text())
        gone = [*missing_commands(surface["commands"]), *missing_routes(surface, document),
                *(f"metric {name}" for name in surface["metrics"]["names"] if name not in metrics)]
        check(not gone, f"parts of {release.name} are gone:\n" + "\n".join(gone))
    # The comparison itself has to notice a loss.
    del document["components"]["schemas"]["Webhook"]["properties"]["url"], document["paths"]["/api/v1/store"]
    noticed = [*missing_routes(surface, document), *missing_commands({"ls": ["--absent"], "car absent": []})]
    for loss in ("GET /api/v1/store", "answer.items[].url", "weir ls --absent", "weir car absent"):
        check(any(item.endswith(loss) for item in noticed), f"the loss of '{loss}' is not among {noticed}")


run_tests([a_released_data_folder_opens_and_makes_deals, a_released_cluster_opens_and_makes_deals,
           a_released_node_is_recovered_from_its_seed_words, a_released_backup_continues_after_an_upgrade,
           a_released_backup_continues_after_a_recovery, released_answers_keep_their_fields,
           released_commands_and_routes_are_still_offered])
