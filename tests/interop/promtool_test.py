#!/usr/bin/env python3
"""Prometheus' own promtool accepts /metrics and the queries of the Grafana dashboard."""
import json
import pathlib
import shutil
import subprocess
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parent.parent / "e2e"))
from support.harness import ROOT, Skipped, check, devnet_node, run_tests, weir  # noqa: E402


def promtool(*arguments, text=None):
    """Unpacks Debian's package without installing it, because installing starts a Prometheus server."""
    unpacked = ROOT / "build/prometheus"
    program = shutil.which("promtool") or unpacked / "usr/bin/promtool"
    if not pathlib.Path(program).exists():
        unpacked.mkdir(parents=True, exist_ok=True)
        if subprocess.run(["apt-get", "download", "-qq", "prometheus"], cwd=unpacked, check=False).returncode != 0:
            raise Skipped("Debian's prometheus package cannot be downloaded")
        subprocess.run(["dpkg-deb", "--extract", next(unpacked.glob("*.deb")), unpacked], check=True)
    done = subprocess.run([program, *arguments], input=text, capture_output=True, text=True, check=False)
    check(done.returncode == 0, done.stdout + done.stderr)


def metrics_are_well_formed(folder):
    (folder / "file").write_text("measured")
    with devnet_node(folder) as (_, api, _):
        weir(api, "bucket", "create", "one", "--count", "1")
        weir(api, "add", folder / "file", "--bucket", "one", "--wait", "active")
        promtool("check", "metrics", text=api.request("GET", "/metrics", raw=True).decode())


def dashboard_queries_are_valid(folder):
    panels = json.loads((ROOT / "cmake/packaging/grafana.json").read_text())["panels"]
    queries = [target["expr"].replace("$__rate_interval", "5m") for panel in panels for target in panel["targets"]]
    rules = [{"record": f"query_{number}", "expr": query} for number, query in enumerate(queries)]
    (folder / "rules.yml").write_text(json.dumps({"groups": [{"name": "weir", "rules": rules}]}))
    promtool("check", "rules", folder / "rules.yml")


def the_sample_rules_are_valid(_):
    promtool("check", "rules", ROOT / "cmake/packaging/prometheus-rules.yml")


if __name__ == "__main__":
    run_tests([metrics_are_well_formed, dashboard_queries_are_valid, the_sample_rules_are_valid])
