#!/usr/bin/env python3
"""Raises and clears every kind of condition, and checks that all signals agree."""
import os
import pathlib
import re
import shutil

from support.accounts.users import As
from support.checks import problem_of, same
from support.clients.ffs_tenant import COLD, Tenant
from support.cluster.condition_rows import CLUSTER_ROWS
from support.contents.versions import Files
from support.harness import check, run_tests, weir, write_tree
from support.node.condition_table import Steps, case_of, row_decorator
from support.node.jobs import back_up
from support.node.signals import DAY, TOO_LONG, Rig, flip_bit, refusing_writes, signal_rig
from support.polling import eventually
from support.recovery.condition_rows import RECOVERY_ROWS
from support.recovery.steps import seed_words
from support.recovery.vault_rows import VAULT_ROWS
from support.warm.contract_proxy import ContractProxy
from support.warm.devnet import WarmDevnet
from support.warm.site import Site

ROWS = [*CLUSTER_ROWS, *RECOVERY_ROWS, *VAULT_ROWS]
row = row_decorator(ROWS)


@row("disk-refuses-writes", "serious", chain=False)
def a_full_disk(rig: Rig) -> Steps:
    with refusing_writes(rig.start()):
        (rig.folder / "file").write_text("refused")
        rig.weir("add", rig.folder / "file", expect=1)
        rig.weir("collection", "create", "refused", expect=1)
        yield


@row("records-damaged", "serious", chain=False)
def a_wrong_bit_in_a_record(rig: Rig) -> Steps:
    node = rig.start()
    rig.api.post("/api/v1/collections", {"name": "photos", "description": "a description to damage"})
    node.stop()
    node.restart()
    for table in (node.folder / "records").glob("*.ldb"):
        if (offset := table.read_bytes().find(b"to damage")) >= 0:
            flip_bit(table, offset)
    rig.weir("store", "check", expect=1)
    yield
    rig.weir("store", "gc", expect=1)
    node.stop()
    node.restart()  # which repairs it


@row("records-damaged", "serious", chain=False)
def a_truncated_pack_index(rig: Rig) -> Steps:
    node = rig.start()
    content = rig.api.upload("small", {"a": b"a"})
    node.stop()
    node.restart()
    for table in (node.folder / "blocks/.packs/index").glob("*.ldb"):
        table.write_bytes(b"")
    rig.weir("store", "check", expect=1)
    yield
    node.stop()
    node.restart()
    rig.weir("get", content["cid"], "-o", rig.folder / "back")


@row("seed-unreadable", "serious")
def a_wrong_bit_in_the_seed(rig: Rig) -> Steps:
    node = rig.start("--encrypt")
    words, content = seed_words(rig.api), rig.add_safe("diary")
    flip_bit(next((node.folder / "keys").glob("seed-*")))
    yield
    check(rig.content(content)["verdict"] == rig.api.get("/api/v1/summary")["verdict"] == "at-risk", "the data is safe")
    check(rig.weir("store", "check", expect=1)[0]["seed"]["code"] == "corrupt", "the check does not name the seed")
    node.stop()
    check("seed cannot be read" in weir(None, "store", "check", "--data", node.folder, expect=1, json_lines=False), "it passes offline")
    node.restart().api.post("/api/v1/wallets/restore", {"words": words})
    rig.weir("store", "check")
    check(rig.api.post("/api/v1/wallets", {"name": "second"})["addr"] != rig.address, "an address is used twice")


@row("data-lost", "serious")
def the_only_copy_is_slashed(rig: Rig) -> Steps:
    rig.start()
    rig.lose(content := rig.add_safe("film"))
    yield
    screen = rig.exit_status("status")[1]
    check("film: " in screen and f"weir explain {content['id']}" in screen, screen)
    same(rig.conditions()["data-lost"]["owner"], "local")
    rig.pass_days(2)
    same([each["name"] for each in rig.api.get("/api/v1/debug/services")["services"] if each["failing"]], [])
    rig.weir("rm", content["id"])


@row("data-at-risk", "serious")
def a_slashed_copy_is_not_replaced(rig: Rig) -> Steps:
    rig.start()
    content = rig.add_safe("film", copies=2)
    rig.set_providers(max_piece="256")
    rig.set_providers([content["deals"][0]["provider"]], slash_at="1")
    rig.until(lambda: "data-at-risk:repair" in rig.conditions(), "the notice", 100)
    yield lambda: rig.advance(DAY // 2)
    rig.set_providers(max_piece=str(1 << 30))
    yield lambda: rig.advance(300)


@row("deals-not-followed", "serious", cause="disk-refuses-writes")
def the_chain_moves_on_while_the_disk_is_full(rig: Rig) -> Steps:
    rig.start()
    content = rig.add_safe("film")
    with refusing_writes(rig.node):
        rig.advance(10 * DAY)
        yield
        for found in (rig.content(content), rig.api.get("/api/v1/summary")):
            check(found["verdict"] == "at-risk" and found["asOf"] - content["asOf"] < 86_400_000, f"{found}")


@row("data-blocked", "warning")
def no_funds_since_today(rig: Rig) -> Steps:
    rig.start(funded=False)
    rig.add("ledger")
    yield
    check(rig.weir("status")[0]["nextStep"]["code"] == "funds", "the next step is not to add funds")
    rig.fund()
    yield lambda: rig.advance(100)


@row("data-blocked", "serious")
def no_funds_for_four_days_in_which_the_node_was_off(rig: Rig) -> Steps:
    rig.start(funded=False)
    rig.add("ledger")
    eventually(lambda: rig.severity("data-blocked"), "the block")
    rig.restart(off_for=4)
    yield
    rig.fund()
    yield lambda: rig.advance(100)


@row("data-waiting", "notice")
def too_few_providers_since_today(rig: Rig) -> Steps:
    rig.start()
    content = rig.add("ledger", copies=20)
    yield
    rig.weir("rm", content["id"])


@row("data-stalled", "serious")
def providers_never_publish(rig: Rig) -> Steps:
    rig.start()
    rig.set_providers(never_publish="on")
    content = rig.add("ledger")
    yield lambda: rig.advance(DAY // 2)
    rig.set_providers(never_publish="")
    rig.until(lambda: rig.content(content)["verdict"] == "safe", "the copy", DAY // 4)


@row("data-failed", "serious")
def no_provider_takes_it_for_months(rig: Rig) -> Steps:
    rig.start()
    rig.set_providers(max_piece="256")
    content = rig.add("ledger")
    eventually(lambda: rig.content(content)["failingSince"] > 0 or rig.advance(20), "the refusals")
    yield lambda: rig.advance(3 * DAY)
    rig.set_providers(max_piece=str(1 << 30))
    yield lambda: rig.advance(300)


@row("copy-unhealthy", "warning")
def two_faulty_sectors(rig: Rig) -> Steps:
    rig.start()
    providers = [deal["provider"] for deal in rig.add_safe("film", copies=3)["deals"][:2]]
    rig.set_providers(providers, faulty="on")
    rig.until(lambda: rig.severity("data-at-risk"), "the faults", DAY // 4)
    rig.advance(8 * DAY)  # One copy is replaced after a week, and the next a month later.
    yield lambda: rig.advance(20)
    rig.set_providers(providers, faulty="")
    yield lambda: rig.advance(DAY)


@row("copy-unhealthy", "serious")
def two_rounds_of_replacements_are_unreadable(rig: Rig) -> Steps:
    rig.start()
    content = rig.add_safe("film")
    rig.set_providers(unsealed="off")
    rig.until(lambda: "copy-unhealthy:stopped" in rig.conditions(), "the end of the replacements", DAY)
    yield
    deals = [deal["provider"] for deal in rig.content(content)["deals"] if deal["state"] == "active"]
    check(len(deals) == 3, f"{deals}")
    rig.set_providers([each["id"] for each in rig.cluster.control.get("/devnet/providers") if each["id"] not in deals], unsealed="on")
    rig.weir(*re.search("`weir (piece approve .*)`", rig.conditions()["copy-unhealthy:stopped"]["problem"]["message"])[1].split())
    rig.until(lambda: rig.content(content)["verdict"] == "safe", "the third replacement")


@row("config-unmet", "warning")
def a_tenant_without_repair_loses_a_copy(rig: Rig) -> Steps:
    rig.start()
    tenant = Tenant(rig.api)
    rig.cluster.control.post("/devnet/fund", {"address": tenant.get("/wallets")["items"][0]["addr"], "amount": "100FIL"})
    cid, config = tenant.stage(b"report" * 10_000), {**COLD, "cold": {"enabled": True, "repFactor": 2}, "repairable": False}
    job = tenant.push(cid, config)
    rig.until(lambda: tenant.job(job)["state"] == "done", "the job")
    rig.set_providers([tenant.cid(cid)["proposals"][0]["provider"]], slash_at="1", refuse="gone")
    yield lambda: rig.advance(100)
    check([item["severity"] for item in rig.conditions(tenant.made["token"]).values()] == ["serious"], "it is not serious to the tenant")
    tenant.push(cid, config, override=True)
    yield lambda: rig.advance(20)


@row("config-refused", "warning")
def a_default_config_has_a_price_limit_when_the_node_turns_to_warm_storage(rig: Rig) -> Steps:
    rig.start()
    tenant = Tenant(rig.api)
    tenant.call("PUT", f"{tenant.base}/config", {"cold": {"maxPrice": "1"}})
    rig.node.stop()
    rig.node = rig.cluster.node("node", *rig.options("node"), "--storage", "warm").restart()
    yield
    tenant.api = rig.api
    tenant.call("PUT", f"{tenant.base}/config", {"cold": {"maxPrice": "0"}})


@row("config-refused", "warning")
def the_config_of_a_cid_has_a_price_limit_when_the_node_turns_to_warm_storage(rig: Rig) -> Steps:
    rig.start()
    tenant = Tenant(rig.api)
    cid = tenant.stage(b"data")
    tenant.push(cid, {"cold": {"maxPrice": "1"}}, noExec=True)
    rig.node.stop()
    rig.node = rig.cluster.node("node", *rig.options("node"), "--storage", "warm").restart()
    yield
    tenant.api = rig.api
    tenant.push(cid, {"cold": {"maxPrice": "0"}}, noExec=True, override=True)


@row("config-refused", "warning")
def a_scheduler_has_a_price_limit_on_warm_storage(rig: Rig) -> Steps:
    (rig.folder / "config.toml").write_text('[schedulers.capped]\nmax-price = "0.0000000002FIL"\n')
    rig.start("--storage", "warm", "--config", rig.folder / "config.toml")
    rig.weir("ffs", "create", "tenant", "--scheduler", "capped")
    yield
    rig.weir("ffs", "move", "tenant", "default")


@row("chain-unreachable", "warning")
def the_chain_has_not_answered_on_two_days(rig: Rig) -> Steps:
    rig.start().environment["WEIR_DEVNET_CLOCK_OFFSET"] = "2d"
    eventually(lambda: rig.api.get("/api/v1/summary")["asOf"], "a head")
    rig.conditions()  # this review sees the head
    rig.node.stop()
    rig.cluster.devnet.stop()
    rig.restart()
    content = rig.api.upload("ledger", {"": b"ledger"})
    eventually(lambda: rig.severity("chain-unreachable") == "notice", "the notice of the first day")
    rig.node.environment["WEIR_DEVNET_CLOCK_OFFSET"] = "3d"
    rig.restart()
    yield
    rig.weir("rm", content["id"])


@row("state-unknown", "notice")
def a_start_without_the_chain(rig: Rig) -> Steps:
    rig.start()
    rig.add_safe("film")
    devnet, port = rig.cluster.devnet, rig.cluster.control.base.rsplit(":", 1)[1]
    devnet.stop()
    rig.restart()
    yield
    devnet.arguments += ["--port", port]
    check(devnet.start().wait_ready(), devnet.tail())


@row("deals-not-followed", "serious")
def the_second_day_without_the_chain(rig: Rig) -> Steps:
    rig.start()
    rig.add_safe("film")
    devnet, port = rig.cluster.devnet, rig.cluster.control.base.rsplit(":", 1)[1]
    rig.conditions()  # this review sees the head
    rig.node.stop()
    devnet.stop()
    for offset, severity in (("3d", "notice"), ("4d", "serious")):
        rig.node.environment["WEIR_DEVNET_CLOCK_OFFSET"] = offset
        rig.restart()
        eventually(lambda wanted=severity: rig.severity("deals-not-followed") == wanted, f"the condition to be {severity}")
    yield
    devnet.arguments += ["--port", port]
    check(devnet.start().wait_ready(), devnet.tail())


@row("clock-wrong", "warning")
def a_start_with_the_clock_a_year_ahead(rig: Rig) -> Steps:
    rig.start()
    for error in ("365d", "0"):
        rig.pass_days(0)
        rig.node.environment["WEIR_DEVNET_CLOCK_ERROR"] = error
        rig.restart()
        yield


@row("backup-stale", "warning", cause="sync-overdue")
def a_backup_without_a_catalog_stays_paused(rig: Rig) -> Steps:
    rig.start()
    (source := rig.folder / "home").mkdir()
    back_up(rig.api, source)
    rig.weir("queue", "pause", "home")
    rig.pass_days(5)
    eventually(lambda: rig.alerts("sync-overdue"), "the alert of the cause")
    check(not rig.severity("backup-stale"), "it is raised too early")
    rig.pass_days(20)
    yield
    back_up(rig.api, source)


@row("backup-stale", "serious")
def the_rescans_of_a_data_set_have_stopped(rig: Rig) -> Steps:
    replicate(rig, watch=True)
    rig.weir("queue", "set", "nightly", "--kind", "rescan", "--source", "survey", "--every", "1d", "--max-wait", "3d")
    rig.until(lambda: rig.api.get("/api/v1/summary")["verdict"] == "safe", "the copies")
    for days, severity in ((9, ""), (2, "warning")):
        rig.pass_days(days)
        same(rig.severity("backup-stale"), severity)
    rig.pass_days(7)
    yield
    rig.weir("queue", "run", "nightly")


@row("backup-covers-less", "warning", chain=False)
def a_folder_has_become_a_link(rig: Rig) -> Steps:
    rig.start()
    write_tree(source := rig.folder / "home", {"Pictures/a": b"a", "b": b"b"})
    back_up(rig.api, source)
    (source / "Pictures").rename(rig.folder / "disk")
    (source / "Pictures").symlink_to(rig.folder / "disk")
    back_up(rig.api, source)
    yield
    rig.weir("collection", "acknowledge", "home")


@row("warm-account", "warning")
def the_deposit_runs_low(rig: Rig) -> Steps:
    site = Site(rig.start("--storage", "warm", "--warm-wait", "5m").api, WarmDevnet(rig.cluster.control, ""))
    site.deposit()
    site.close_bucket(content := site.add("film", copies=1))
    site.await_safe(content)
    rig.api.post("/api/v1/warm/withdraw", {"amount": str(int(site.account()["available"]) - int(site.account()["rent"]) * 5 // 3)})
    yield lambda: (rig.advance(1), site.account())
    site.deposit()


@row("deposit-blocked", "warning")
def the_wallet_has_no_gas(rig: Rig) -> Steps:
    site = Site(rig.start("--storage", "warm", "--warm-wait", "5m", "--auto-deposit").api, WarmDevnet(rig.cluster.control, ""))
    rig.weir("warm", "budget", "5USDFC")
    address = site.account()["ethAddress"]
    site.net.fund(address, "5USDFC")
    site.account()
    rig.advance(DAY + 10)
    yield lambda: (rig.advance(1), site.account())
    site.net.fund(address, "1FIL")
    site.until(lambda: int(site.account()["funds"]), "the deposit", 1)


@row("warm-sets-unread", "serious")
def an_upgrade_drops_the_getter_of_proofs(rig: Rig) -> Steps:
    chain = ContractProxy(rig.cluster)
    site = Site(rig.start("--storage", "warm", "--warm-wait", "5m").api, WarmDevnet(rig.cluster.control, ""))
    site.deposit()
    site.await_safe(site.add("film", copies=1))
    chain.broken = "provenPeriods"
    rig.advance(4 * DAY)
    yield
    chain.broken = ""
    site.deposit()  # which has the sets read before the next retry


@row("service-failing", "serious")
def an_upgrade_drops_the_price_list(rig: Rig) -> Steps:
    chain = ContractProxy(rig.cluster)
    site = Site(rig.start("--storage", "warm", "--warm-wait", "5m").api, WarmDevnet(rig.cluster.control, ""))
    site.deposit()
    chain.broken = "getPriceList"
    site.account()
    check(not rig.severity("service-failing"), "it is raised too early")
    rig.advance(4 * DAY)
    yield
    check("getPriceList" in rig.conditions()["service-failing:warm_account"]["problem"]["message"], f"{rig.conditions()}")
    chain.broken = ""
    site.account()


@row("paths-left-out", "warning", chain=False)
def three_syncs_leave_a_file_out(rig: Rig) -> Steps:
    rig.start()
    write_tree(source := rig.folder / "source", {"a": b"a", TOO_LONG: b"b"})
    for _ in range(3):
        check(not rig.severity("paths-left-out"), "it is raised too early")
        rig.weir("sync", source, "papers", expect=1)
    yield
    shutil.rmtree(source / TOO_LONG.split("/")[0])
    rig.weir("sync", source, "papers")


@row("sync-failing", "serious", chain=False)
def the_source_of_four_syncs_is_missing(rig: Rig) -> Steps:
    rig.start()
    write_tree(source := rig.folder / "disk/papers", {"a": b"a"})
    rig.weir("sync", source, "papers")
    source.parent.rename(rig.folder / "unmounted")
    for name in ("papers", "papers", "papers", "other", "papers"):
        check(not rig.severity("sync-failing"), "it is raised too early")
        rig.weir("sync", source, name, expect=1)
    yield
    check([each["name"] for each in rig.weir("collection", "ls")] == ["papers"], "a collection was created")
    (rig.folder / "unmounted").rename(source.parent)
    rig.weir("sync", source, "papers")


@row("sync-failing", "serious")
def the_source_is_an_empty_mount_point_for_days(rig: Rig) -> Steps:
    rig.start()
    write_tree(source := rig.folder / "disk", {"a": b"a"})
    rig.weir("sync", source, "papers")
    (source / "a").unlink()
    for name in ("papers", "always-empty") * 3:
        rig.weir("sync", source, name)
    check(not rig.severity("sync-failing"), "it is raised too early")
    rig.restart(off_for=4)
    yield
    check([key for key in rig.conditions() if key.startswith("sync")] == ["sync-failing:papers:empty"], f"{rig.conditions()}")
    write_tree(source, {"a": b"a"})
    rig.weir("sync", source, "papers")


@row("source-absent", "notice", chain=False)
def a_disk_is_unplugged_for_a_night(rig: Rig) -> Steps:
    rig.start()
    rig.weir("queue", "set", "nightly", "--kind", "folder", "--source", source := rig.folder / "disk", "--target", "home", "--retries", 0)
    yield
    write_tree(source, {"a": b"a"})
    rig.weir("queue", "run", "nightly")


@row("source-shrunk", "notice", chain=False)
def the_only_dump_becomes_empty(rig: Rig) -> Steps:
    def back_up(data: bytes, number: int) -> None:
        write_tree(source := rig.folder / "dumps", {"db.sql": data})
        rig.weir("backup", source)
        eventually(lambda: (rig.api.get("/api/v1/collections/dumps/last-runs")["lastCompleteRun"] or {}).get("number") == number, "the run")
    rig.start()
    back_up(bytes(5000), 1)
    back_up(b"", 2)
    yield
    back_up(bytes(4000), 3)


@row("source-stopped", "warning")
def a_daily_upload_has_stopped(rig: Rig) -> Steps:
    files = Files(rig.start().api, "dumps", description="")
    for day in range(5):
        rig.pass_days(1)
        files.put(f"day{day}", b"dump")
    rig.pass_days(3)
    check(not rig.severity("source-stopped"), "it is raised too early")
    rig.pass_days(2)
    yield
    rig.weir("collection", "set", "dumps", "--expect-every", "never")


@row("source-stopped", "serious")
def a_sync_misses_its_stated_rhythm_while_the_node_is_off(rig: Rig) -> Steps:
    rig.start()
    write_tree(source := rig.folder / "source", {"a": b"a"})
    rig.weir("sync", source, "papers", "--expect-every", "2d")
    rig.conditions()
    rig.restart(off_for=3)
    yield
    rig.weir("sync", source, "papers")


@row("uploads-refused", "warning")
def a_quota_refuses_four_nights(rig: Rig) -> Steps:
    rig.start()
    files = Files(As(rig.api, rig.weir("user", "create", "bob", "--quota", "100KiB")[0]["token"]), "dumps", description="")
    for night in range(4):
        rig.pass_days(1)
        problem_of(lambda n=night: files.put(f"night{n}", bytes(200_000)))
    yield
    rig.weir("user", "set", "bob", "--quota", "1MiB")
    files.put("next", bytes(200_000))


def replicate(rig: Rig, *options: object, watch: bool = False) -> None:
    write_tree(source := rig.folder / "source", {"a": b"a" * 5000})
    rig.start("--reference-root", source)
    rig.weir("prep", "start", "--name", "survey", "--path", source, "--deal-size", "1MiB", *["--watch"] * watch)
    rig.weir("rep", "start", "--dataset-id", "survey", "--min-replicas", 1, *options)


@row("data-blocked", "serious")
def the_preparation_of_a_replication_has_failed(rig: Rig) -> Steps:
    (rig.folder / "source").mkdir()
    os.mkfifo(rig.folder / "source/pipe")
    replicate(rig)
    eventually(lambda: rig.severity("data-blocked") == "warning", "the warning, which does not wait for three days")
    yield lambda: rig.advance(DAY)
    rig.weir("rep", "remove", "survey")


@row("data-blocked", "warning")
def a_replication_is_paused_before_its_first_copy(rig: Rig) -> Steps:
    replicate(rig, "--criteria", "price > 1e17")
    rig.weir("rep", "pause", "survey")
    yield
    rig.weir("rep", "remove", "survey")


@row("sync-overdue", "warning")
def a_folder_job_stays_paused(rig: Rig) -> Steps:
    rig.start()
    (source := rig.folder / "source").mkdir()
    rig.weir("queue", "set", "nightly", "--kind", "folder", "--source", source, "--target", "home", "--every", "1d")
    eventually(lambda: (rig.api.get("/api/v1/queue/jobs/nightly")["lastRun"] or {}).get("state") == "done", "the first run")
    rig.weir("queue", "pause", "nightly")
    rig.restart(off_for=5)
    yield
    rig.weir("queue", "resume", "nightly")


@row("sync-overdue", "warning")
def a_rescan_job_stays_paused(rig: Rig) -> Steps:
    write_tree(source := rig.folder / "source/survey", {"a": b"a" * 5000})
    rig.start("--reference-root", source.parent)
    rig.weir("prep", "start", "--name", "survey", "--path", source, "--deal-size", "1MiB", "--watch")
    rig.weir("queue", "set", "nightly", "--kind", "rescan", "--source", "survey", "--every", "1d")
    rig.weir("queue", "run", "nightly")
    eventually(lambda: (rig.api.get("/api/v1/queue/jobs/nightly")["lastRun"] or {}).get("state") == "done", "the first run")
    rig.weir("queue", "pause", "nightly")
    yield lambda: rig.advance(DAY)
    rig.weir("queue", "resume", "nightly")


@row("job-failing", "serious", chain=False)
def a_folder_job_can_store_none_of_its_files(rig: Rig) -> Steps:
    rig.start()
    source = rig.folder / "source"
    write_tree(source, {TOO_LONG: b"b"})
    rig.weir("queue", "set", "nightly", "--kind", "folder", "--source", source, "--target", "home", "--retries", 0)
    yield
    check(rig.alerts("job-failing")[0]["collection"] == "home", "the alert does not name the collection")
    shutil.rmtree(source / TOO_LONG.split("/")[0])
    rig.weir("queue", "run", "nightly")


@row("heartbeat-failing", "serious", chain=False)
def the_monitor_refuses(rig: Rig) -> Steps:
    rig.start()
    rig.monitor.answer = (404, {}, b"")
    yield
    rig.monitor.answer = (200, {}, b"OK")


@row("heartbeat-failing", "notice", chain=False)
def the_link_is_off_for_the_night(rig: Rig) -> Steps:
    rig.start()
    rig.monitor.answer = (99, {}, b"")  # no valid response
    yield
    rig.monitor.answer = (200, {}, b"OK")


@row("unit-unclear", "warning", chain=False)
def the_configuration_has_values_without_units(rig: Rig) -> Steps:
    write_tree(rig.folder, {"weir.toml": b"keep-free = 20\nmax-fee = 1\nmin-free = 5\n"})
    rig.start("--config", rig.folder / "weir.toml", "--min-free", "5B")
    yield
    [message] = [each["problem"]["message"] for each in rig.api.get("/api/v1/conditions")["items"] if each["code"] == "unit-unclear"]
    check("20GiB" in message and "1FIL" in message and "min-free" not in message, message)
    write_tree(rig.folder, {"weir.toml": b'keep-free = "20B"\n'})
    rig.restart()


@row("seed-unreadable", "serious")
def a_wrong_bit_in_the_name_of_the_seed(rig: Rig) -> Steps:
    node = rig.start()
    words = seed_words(rig.api)
    flip_bit(node.folder / "keys/seed")
    yield
    rig.weir("mute", "seed-unreadable")
    rig.weir("status", "--check")
    rig.weir("unmute", "seed-unreadable")
    rig.api.post("/api/v1/wallets/restore", {"words": words})


@row("alerts-failing", "warning", chain=False)
def the_receiver_refuses(rig: Rig) -> Steps:
    rig.start()
    rig.receiver.status = 503
    with refusing_writes(rig.node):
        eventually(lambda: rig.receiver.refused, "an alert")
    yield
    rig.receiver.status = 200
    eventually(lambda: [alert["event"] for alert in rig.alerts()] == ["began", "ended"], "both alerts, in order")


def every_kind_has_a_row(folder: pathlib.Path) -> None:
    with signal_rig(folder, chain=False) as rig:
        codes = set(re.findall(r'^weir_conditions\{code="([^"]*)"', rig.start().api.request("GET", "/metrics", raw=True).decode(), re.M))
    reference = (pathlib.Path(__file__).parents[3] / "docs/reference/monitoring.md").read_text()
    check(codes == {code for code, *_ in ROWS}, f"{codes ^ {code for code, *_ in ROWS}}")
    check(not (missing := [code for code in codes if f"`{code}`" not in reference]), f"the reference lacks {missing}")


if __name__ == "__main__":
    run_tests([every_kind_has_a_row, *(case_of(*each) for each in ROWS)])
