#!/usr/bin/env python3
"""Schemathesis generates valid and invalid requests from the OpenAPI document and sends them to a devnet node.

No response may be a 5xx or differ from the document. The test runs in its own network namespace, because generated
webhooks name arbitrary hosts. WEIR_EXAMPLES sets the number of generated requests per operation.
"""
import itertools
import json
import os
import pathlib
import subprocess
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parent.parent / "e2e"))
from support.accounts.users import As
from support.harness import Api, check, devnet_node, run_tests, test_tree
from isolation import enter_own_namespace
from packages import python_with

PYTHON = python_with("schemathesis==4.32.5")
CHECKS = "not_a_server_error,status_code_conformance,content_type_conformance,response_schema_conformance"
# Event streams never end. Devnet controls would switch off the chain that the other operations need.
EXCLUDED = r"watch$|^devnet\.control$"
CONFIG = """
# A method that the HTTP parser does not know, such as QUERY, gets 501 as RFC 9110 asks.
[phases.coverage]
unexpected-methods = ["GET", "PUT", "POST", "DELETE", "OPTIONS", "PATCH", "TRACE"]

# Staging by CID needs an external hot layer. Without one, the API answers `unsupported`, which is 501.
[[operations]]
include-operation-id = "ffs.cids.stage"
checks.not_a_server_error.expected-statuses = ["2xx", "4xx", "501"]

[parameters]
"""
RUNS = itertools.count()


def schemathesis(folder, node, listener, parameters, *options):
    """Runs the operations of one listener. `parameters` fixes the values of path parameters."""
    config = folder / "schemathesis.toml"
    config.write_text(CONFIG + "".join(f'"path.{k}" = {json.dumps(str(v))}\n' for k, v in parameters.items()))
    # Without a real token, Schemathesis generates one and most requests end with 401.
    token = Api(node.addresses["api"]).post("/api/v1/tokens", {"name": f"run{next(RUNS)}", "admin": True})["token"]
    done = subprocess.run([
        PYTHON.with_name("schemathesis"), "--config-file", config, "run", node.addresses["api"] + "/api/v1/openapi.json",
        "--url", node.addresses[listener], "--exclude-operation-id-regex", EXCLUDED,
        "--checks", CHECKS, "--phases", "coverage,fuzzing", "--seed", "1", "--generation-database", "none",
        "--max-examples", os.environ.get("WEIR_EXAMPLES", "20"), "--suppress-health-check", "all", "--no-shrink",
        "--request-timeout", "60", "--header", f"Authorization: Bearer {token}", *options],
        cwd=folder, capture_output=True, text=True, check=False)
    check(done.returncode == 0, done.stdout + done.stderr)
    check(node.child.poll() is None, f"the node ended: {node.tail()}")
    print(*(line.strip() for line in done.stdout.splitlines() if "Tested:" in line or " generated, " in line), sep="; ")


def generated_ids(folder):
    with devnet_node(folder) as (node, _, _):
        for listener in ("api", "gateway", "pieces"):
            schemathesis(folder, node, listener, {}, "--include-tag", listener)


def ids_of_existing_objects(folder):
    with devnet_node(folder) as (node, api, watch):
        files = test_tree(1, files=2)
        content = api.upload("sample", files)
        made = api.post("/api/v1/ffs/instances", {"name": "sample"})
        instance = made["id"]
        As(api, made["token"]).upload("sample", files)
        ffs = f"/api/v1/ffs/instances/{instance}"
        job = api.request("PUT", f"{ffs}/cids/{content['cid']}", {})["job"]
        hook = api.post(f"{ffs}/webhooks", {"url": "https://hooks.invalid/"})["id"]
        watch.wait_for(lambda event: event["kind"] == "deal.active")
        deal = next(api.everything("/api/v1/deals"))
        common = {"id": content["id"], "cid": content["cid"], "path": next(iter(files)), "instance": instance,
                  "job": job, "hook": hook, "uuid": deal["uuid"], "addr": next(api.everything(f"{ffs}/wallets"))["addr"]}
        # Deleting would turn every later request into a 404.
        keep = ("--exclude-method", "DELETE")
        upload = api.post("/api/v1/uploads", {"name": "open"})["id"]
        for paths, parameters in (
            ("^/api/v1/(contents|deals|ffs|wallets)/.*{", common),
            ("^/api/v1/buckets/", {"id": next(api.everything("/api/v1/buckets"))["id"]}),
            ("^/api/v1/pieces/", {"cid": deal["piece"]}),
            ("^/api/v1/providers/", {"addr": deal["provider"]}),
            ("^/api/v1/uploads/", {"id": upload}),
        ):
            schemathesis(folder, node, "api", parameters, *keep, "--include-path-regex", paths)
        schemathesis(folder, node, "gateway", common, "--include-tag", "gateway")


enter_own_namespace()
run_tests([generated_ids, ids_of_existing_objects])
