#!/usr/bin/env python3
"""weir debug services, and the same figures in the metrics and in weir doctor."""
import pathlib
import re
from collections.abc import Callable

from support.clients.ffs_tenant import BOTH, HOT, Tenant, sealing
from support.clients.kubo_rpc import KUBO_API, Rpc
from support.harness import Api, check, devnet_node, run_tests, weir
from support.ipfs.swarm import swarm_node
from support.node.faults import run_weir
from support.polling import eventually

ROOT = pathlib.Path(__file__).resolve().parents[3]
LANES = ["read", "history", "file", "password", "transfer", "download"]


def services_of_the_table() -> list[str]:
    """The names in the order of actors/service_table.hpp."""
    headers = "".join(header.read_text() for header in ROOT.glob("actors/**/*.hpp"))
    names = dict(re.findall(r'constexpr service_id (\w+)\{"([^"]+)"', headers))
    rows = re.findall(r"^WEIR_SERVICE\(\s*(?:service_ids::)?(\w+)", (ROOT / "actors/service_table.hpp").read_text(), re.M)
    return [names[row] for row in rows]


def every_service_and_lane_is_listed(folder: pathlib.Path) -> None:
    with devnet_node(folder) as (_, api, _):
        report = weir(api, "debug", "services")[0]
        listed = [service["name"] for service in report["services"]]
        known = services_of_the_table()
        actors = [name for name in listed if name not in known]
        check(listed == actors + [name for name in known if name in listed], f"{listed} is not in the order of {known}")
        check({"ffs", "webhooks", "keeper", "retriever"} <= set(actors) and len(set(listed)) == len(listed), listed)
        # A node that is alone runs all services but those of a cluster, and it announces nothing without routing.
        # The settings of the catalog and of warm storage are stored only when an option gives them.
        absent = {"allocations", "idempotency_keys", "leader_jobs", "member_registrar", "leader_registrar",
                  "index_copier", "root_announcer", "name_announcer", "auto_retrieve", "settings_recorder"}
        check(set(known) - set(listed) <= absent, f"{listed} lacks some of {known}")
        check(all(service["running"] and service["failing"] == 0 for service in report["services"]), report)
        check([lane["name"] for lane in report["lanes"]] == LANES, report)
        check(all(lane["running"] <= lane["maxRunning"] > 0 for lane in report["lanes"]), report)

        text = weir(api, "debug", "services", json_lines=False)
        check(all(re.search(rf"^{name} +running +\d+ ", text, re.M) for name in listed), text)
        check(re.search(r"^password +0 of 1 +0 of 64$", text, re.M), text)

        metrics = api.request("GET", "/metrics", raw=True).decode()
        check(all(f'weir_service_failing_items{{service="{name}"}} 0' in metrics for name in listed), metrics)
        check(all(f'weir_pool_waiting_jobs{{lane="{name}"}} ' in metrics for name in LANES), metrics)
        doctor = {one["name"]: one["status"] for one in api.get("/api/v1/doctor")["checks"]}
        check(doctor["services"] == "ok", doctor)


def a_request_is_counted_by_its_service(folder: pathlib.Path) -> None:
    with devnet_node(folder) as (_, api, _):
        def answered() -> int:
            return sum(service["answeredRequests"] for service in api.get("/api/v1/debug/services")["services"])

        before = answered()
        weir(api, "token", "new", "counted")
        # The next request passes through the same mailbox, so the first one has been counted when it is answered.
        weir(api, "token", "new", "second")
        check((answered() > before) == ("credentials" in services_of_the_table()), f"{before}, then {answered()}")


def the_scheduler_reports_its_jobs_and_its_last_error(folder: pathlib.Path) -> None:
    with devnet_node(folder) as (_, api, _):
        def scheduler() -> dict:
            return next(one for one in api.get("/api/v1/debug/services")["services"] if one["name"].startswith("scheduler "))

        tenant = Tenant(api)
        (folder / "absent").write_bytes(b"never staged" * 100)
        job = tenant.push(weir(None, "cid", folder / "absent")[-1]["cid"], HOT)
        check(tenant.wait(job)["state"] == "failed", tenant.job(job))
        eventually(lambda: job in scheduler()["lastError"] and scheduler()["queued"] == 0, "the failed job")
        check(scheduler()["failing"] == 0, "a tenant's mistake counts against the node")
        sealing(api, False)
        tenant.push(tenant.stage(b"staged" * 100), BOTH)
        eventually(lambda: scheduler()["queued"] == 1, "the open job")


def services_check(api: Api) -> dict[str, str]:
    return next(one for one in api.get("/api/v1/doctor")["checks"] if one["name"] == "services")


def the_doctor_names_a_block_that_cannot_be_repaired(folder: pathlib.Path) -> None:
    source = folder / "source.bin"
    source.write_bytes(b"a" * 3_000_000)
    with devnet_node(folder, "--reference-root", folder) as (_, api, _):
        made = weir(api, "add", source, "--reference")[-1]
        source.write_bytes(b"b" * 3_000_000)
        check(run_weir("get", made["cid"], "-o", folder / "back", "--api", api.base).returncode == 1, "the read succeeded")
        eventually(lambda: "The service local_store is retrying" in services_check(api)["detail"], "the doctor's warning")
        found = services_check(api)
        check(found["status"] == "warning" and "cannot be repaired" in found["detail"], found)


def check_warning_until_unpinned(folder: pathlib.Path, lose: Callable[[pathlib.Path], object]) -> None:
    """The pin's blocks stay on the node as unpinned blocks, until a garbage collection."""
    data = b"pinned" * 40_000  # one block, which is large enough for a file of its own
    with swarm_node(folder / "node", *KUBO_API, swarm=False) as node:
        api, kubo = node.api, Rpc(node)
        root = kubo("add", files={"file": data}, cid_version=1)[0]["Hash"]
        block, = [path for path in (folder / "node/blocks").glob("*/*.data") if path.read_bytes() == data]
        lose(block)
        check(run_weir("get", root, "-o", folder / "back", "--api", api.base).returncode == 1, "the read succeeded")
        eventually(lambda: "cannot be repaired" in services_check(api)["detail"], "the doctor's warning")
        kubo("pin/rm", root)
        eventually(lambda: services_check(api)["status"] == "ok", "the end of the warning")


def a_damaged_pin_warns_until_it_is_removed(folder: pathlib.Path) -> None:
    check_warning_until_unpinned(folder, lambda block: block.write_bytes(block.read_bytes().upper()))


def a_pin_with_a_missing_block_warns_until_it_is_removed(folder: pathlib.Path) -> None:
    check_warning_until_unpinned(folder, pathlib.Path.unlink)


if __name__ == "__main__":
    run_tests([every_service_and_lane_is_listed, a_request_is_counted_by_its_service,
               the_scheduler_reports_its_jobs_and_its_last_error, the_doctor_names_a_block_that_cannot_be_repaired,
               a_damaged_pin_warns_until_it_is_removed, a_pin_with_a_missing_block_warns_until_it_is_removed])
