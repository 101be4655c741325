#!/usr/bin/env python3
"""Prometheus' own promtool accepts /metrics and the queries of the Grafana dashboard, and tests the alerting rules."""
import json
import pathlib
import re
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


# The conditions that have a rule of their own, with its severity.
OWN_RULES = {
    ("no-majority", "serious"): "WeirNoMajority", ("member-silent", "warning"): "WeirMemberSilent",
    ("member-failed", "serious"): "WeirMemberFailed", ("member-lagging", "warning"): "WeirMemberLagging",
    ("records-diverged", "serious"): "WeirMemberDiverged", ("replicas-missing", "warning"): "WeirDataDegraded",
    ("data-lost", "serious"): "WeirDataLost", ("replicas-lost", "serious"): "WeirDataLost",
}
# These have only the severity of their own rule.
ONE_SEVERITY = {code for code, _ in OWN_RULES} - {"records-diverged"}


def rule_test(healthy, changed, alert="", severity=""):
    """A node is healthy for 20 minutes, has the `changed` series for 20, and is healthy again. Exactly `alert` fires meanwhile."""
    def values(name, value):
        return f"{value}x19 {changed.get(name, value)}x19 {value}x5"

    def firing(minute, samples):
        return {"expr": 'count by (alertname, severity) (ALERTS{alertstate="firing"})', "eval_time": f"{minute}m", "exp_samples": samples}

    expected = [{"labels": f'{{alertname="{alert}", severity="{severity}"}}', "value": 1}] if alert else []
    series = [{"series": name.replace("{", '{job="weir",instance="a",'), "values": values(name, value)} for name, value in healthy.items()]
    return {"interval": "1m", "input_series": series, "promql_expr_test": [firing(19, []), firing(38, expected), firing(44, [])]}


def every_condition_fires_one_rule(folder):
    with devnet_node(folder) as (_, api, _):
        text = api.request("GET", "/metrics", raw=True).decode()
    conditions = re.findall(r'^(weir_conditions\{code="(.*)",severity="(.*)"\}) 0$', text, re.M)
    check(len(conditions) > 40 and "\nweir_cluster_leader 1\n" in text, "the node lacks the metrics")
    healthy = {"up{}": 1, "weir_cluster_leader{}": 1} | {name: 0 for name, _, _ in conditions}
    tests = [rule_test(healthy, {}), rule_test(healthy, {"up{}": 0}, "WeirMemberNotScraped", "warning"),
             rule_test(healthy, {"weir_cluster_leader{}": 0}, "WeirNoLeader", "critical")]
    for name, code, severity in conditions:
        if (code, severity) in OWN_RULES or code not in ONE_SEVERITY:
            alert = OWN_RULES.get((code, severity), f"Weir{severity.title()}Condition")
            tests.append(rule_test(healthy, {name: 1}, alert, "critical" if severity == "serious" else "warning"))
    rules = ROOT / "cmake/packaging/prometheus-rules.yml"
    (folder / "tests.yml").write_text(json.dumps({"rule_files": [str(rules)], "evaluation_interval": "1m", "tests": tests}))
    promtool("check", "rules", rules)
    promtool("test", "rules", folder / "tests.yml")


if __name__ == "__main__":
    run_tests([metrics_are_well_formed, dashboard_queries_are_valid, every_condition_fires_one_rule])
