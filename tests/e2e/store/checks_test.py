#!/usr/bin/env python3
"""Retrieval checks, the guard on offloading, stalled transfers and the summary, against the devnet's providers."""
from support.clients.ffs_tenant import Tenant
from support.harness import check, devnet_node, run_tests, test_tree, weir
from support.node.faults import bucket_and_upload, event, refused, six_with_six
from support.polling import eventually


def health(api):
    return {name: total["count"] for name, total in api.get("/api/v1/summary")["health"].items() if total["count"]}


def checked_content(api, watch):
    content = bucket_and_upload(api)
    watch.wait_for(event("content.active", content))
    for deal in six_with_six(api, content):
        watch.wait_for(event("deal.checked", deal["uuid"]))
    return content, six_with_six(api, content)


def offload_is_refused_while_providers_have_no_unsealed_copy(folder):
    with devnet_node(folder) as (_, api, watch):
        content, deals = checked_content(api, watch)
        check(all(d["check"] == "passed" and d["bytesServed"] > 0 for d in deals), f"deals: {deals}")
        for command in ("status", "explain"):
            shown = weir(api, command, content, json_lines=False)
            check(shown.count("retrievable") == 6, f"{command}: {shown}")
        check(health(api) == {"replicated": 1}, f"health: {health(api)}")

        for deal in deals[1:]:
            weir(api, "devnet", "set", deal["provider"], "unsealed=off")
        refused(api, "precondition", "offload", content, words=("two operators", deals[1]["provider"], "--force"))
        check(weir(api, "status", content)[0]["local"], "the refused offload dropped the local copy")
        shown = weir(api, "status", content, json_lines=False)
        check(shown.count("not retrievable") == 5, f"status: {shown}")
        check(not weir(api, "offload", content, "--force")[0]["local"], "--force kept the local copy")
        watch.wait_for(event("piece.offloaded"))
        check(health(api) == {"underReplicated": 1}, f"health: {health(api)}")


def a_piece_file_stays_if_its_providers_have_stopped_serving_since_their_last_check(folder):
    with devnet_node(folder) as (node, api, watch):
        weir(api, "bucket", "create", "pair", "--count", "2")
        offloaded, removed = (api.upload(f"tree-{n}", test_tree(n, files=3, size=20_000), bucket="pair")["id"] for n in (1, 2))
        watch.wait_for(event("content.active", offloaded))
        deals = six_with_six(api, offloaded)
        for deal in deals:
            watch.wait_for(event("deal.checked", deal["uuid"]))
        weir(api, "offload", offloaded)  # the file stays for the other content
        head = weir(api, "devnet", "advance", "3h")[0]["head"]
        eventually(lambda: api.get("/api/v1/node")["epoch"] >= head, "the head")
        for deal in deals:
            weir(api, "devnet", "set", deal["provider"], "unsealed=off")
        weir(api, "rm", removed)
        first = watch.wait_for(lambda e: e["kind"] == "piece.offloaded" or e["fields"].get("healthy") == "false")
        check(first["kind"] == "deal.checked", "the last readable copy was given up")
        check(any((node.folder / "pieces").glob("*.piece")), "the file is gone")

        for deal in deals:
            weir(api, "devnet", "set", deal["provider"], "unsealed=on")
        weir(api, "devnet", "advance", "2h")
        watch.wait_until_offloaded(folder)


def a_faulty_sector_is_replaced_after_a_week(folder):
    with devnet_node(folder) as (node, api, watch):
        content, deals = checked_content(api, watch)
        weir(api, "devnet", "set", deals[0]["provider"], "faulty=on")
        weir(api, "devnet", "advance", "25h")
        watch.wait_for(lambda e: e["kind"] == "deal.checked" and "faulty" in e["fields"].get("message", ""))
        weir(api, "devnet", "advance", "8d")
        alert = watch.wait_for(event("deal.unhealthy", deals[0]["uuid"]))
        check(alert["fields"]["writtenOff"] == "true", f"alert: {alert}")
        known = {d["uuid"] for d in deals}
        watch.wait_for(lambda e: e["kind"] == "deal.active" and e["subject"] not in known)
        shown = weir(api, "status", content, json_lines=False)
        check("6 of 6 active" in shown and "faulty sector, not counted" in shown, f"status: {shown}")
        check("has not proven the sector" in node.tail(200), "the alert is not in the log")


def lost_data_and_a_failed_job_are_logged_and_counted(folder):
    with devnet_node(folder) as (node, api, watch):
        content, deals = checked_content(api, watch)
        weir(api, "offload", content)
        watch.wait_until_offloaded(folder)
        for deal in deals:
            weir(api, "devnet", "set", deal["provider"], "unsealed=off")  # no repair between the slashes
        for deal in deals:
            api.post("/api/v1/devnet/slash", {"deal": deal["id"]})
        weir(api, "devnet", "advance", "25h")
        watch.wait_for(event("content.lost", content))
        summary = api.get("/api/v1/summary")
        check(health(api) == {"lost": 1}, f"health: {health(api)}")
        check((summary["onTheirWay"]["count"], summary["none"]["count"]) == (0, 1), f"summary: {summary}")
        check("is lost." in weir(api, "explain", content, json_lines=False), "explain does not say that it is lost")

        tenant = Tenant(api)
        job = tenant.push(tenant.stage(b"x" * 1000), {"cold": {"enabled": True, "maxPrice": "1"}})
        watch.wait_for(event("job.failed", job))
        node.stop()
        for words in (f"Content {content}", f"FFS job {job}"):
            check(any(words in line and "warn" in line.lower() for line in node.tail(500).splitlines()),
                  f"no warning with '{words}': {node.tail()}")


if __name__ == "__main__":
    run_tests([
        offload_is_refused_while_providers_have_no_unsealed_copy,
        a_piece_file_stays_if_its_providers_have_stopped_serving_since_their_last_check,
        a_faulty_sector_is_replaced_after_a_week,
        lost_data_and_a_failed_job_are_logged_and_counted,
    ])
