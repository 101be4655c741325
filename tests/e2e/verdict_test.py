#!/usr/bin/env python3
"""Contents, collections, data sets and FFS CIDs all show the same verdict."""
from faults import event, six_with_six
from ffs_tenant import Tenant
from harness import check, devnet_node, run_tests, weir, write_tree


def expect_everywhere(api, content, wanted):
    base = f"/api/v1/contents/{content}"
    summary, explained = api.get("/api/v1/summary"), api.get(base + "/explain")
    shown = {
        "content": api.get(base),
        "list": api.get("/api/v1/contents")["items"][0],
        "change": api.request("PATCH", base, {"name": "a"}),
        "explain": explained,
        "summary": summary,
        "status": weir(api, "status", content)[0],
        "collection": api.get("/api/v1/collections/docs"),
        "collections": weir(api, "collection", "ls")[0],
        "entry": weir(api, "collection", "files", "docs")[0],
    }
    verdicts = {name: value["verdict"] for name, value in shown.items()}
    check(set(verdicts.values()) == {wanted}, f"expected {wanted}: {verdicts}")
    check(explained["safe"] == (wanted == "safe"), f"explain: {explained}")
    check(summary["safe"]["count"] == (wanted == "safe"), f"summary: {summary}")
    return shown


def a_content_and_its_collection_go_through_every_verdict(folder):
    with devnet_node(folder) as (node, api, watch):
        weir(api, "collection", "create", "docs")
        content = api.request("PUT", "/api/v1/collections/docs/data?path=a", b"a" * 5000)["content"]
        assigned = watch.wait_for(event("content.assigned", content))
        expect_everywhere(api, content, "in-progress")

        weir(api, "bucket", "close", assigned["fields"]["bucket"])
        watch.wait_for(event("content.active", content))
        deals = six_with_six(api, content)
        for deal in deals:
            watch.wait_for(event("deal.checked", deal["uuid"]))
        expect_everywhere(api, content, "safe")

        for deal in deals:
            weir(api, "devnet", "set", deal["provider"], "unsealed=off")
        weir(api, "offload", content, expect=1)  # its checks fail
        weir(api, "offload", content, "--force")
        watch.wait_until_offloaded(node.folder)
        expect_everywhere(api, content, "at-risk")

        for deal in deals:
            api.post("/api/v1/devnet/slash", {"deal": deal["id"]})
        weir(api, "devnet", "advance", "25h")
        watch.wait_for(event("content.lost", content))
        shown = expect_everywhere(api, content, "lost")
        check(shown["collection"]["problem"]["code"] != "none", f"no cause: {shown['collection']}")


def a_data_set_is_safe_only_with_its_replicas(folder):
    write_tree(folder / "source", {"a": b"a" * 200_000})
    with devnet_node(folder, "--reference-root", folder / "source") as (_, api, watch):
        weir(api, "prep", "start", "--name", "set", "--path", folder / "source", "--deal-size", "1MiB", "--watch")
        check(weir(api, "prep", "status", "set")[0]["verdict"] == "unprotected", "it has no replication")
        weir(api, "rep", "start", "--dataset-id", "set", "--min-replicas", "1")
        for content in api.get("/api/v1/contents")["items"]:
            watch.wait_for(event("content.active", content["id"]))
        watch.wait_for(lambda e: e["kind"] == "replication.progress" and e["fields"]["state"] == "completed")
        check(weir(api, "prep", "list")[0]["verdict"] == "safe", "its CAR and its index have their deals")


def an_ffs_cid_whose_job_failed_has_a_problem(folder):
    with devnet_node(folder) as (_, api, watch):
        tenant = Tenant(api)
        cid = tenant.stage(b"x" * 1000)
        watch.wait_for(event("job.failed", tenant.push(cid, {"cold": {"enabled": True, "maxPrice": "1"}})))
        shown = tenant.cid(cid)
        check(shown["verdict"] == "unprotected" and shown["problem"]["code"] != "none", f"after the failure: {shown}")
        watch.wait_for(event("job.done", tenant.push(cid, {"cold": {"enabled": True, "maxPrice": "0"}}, override=True)))
        watch.wait_for(event("content.active", tenant.cid(cid)["cold"]["content"]))
        check(tenant.cid(cid)["verdict"] == "safe", f"after the job: {tenant.cid(cid)}")


if __name__ == "__main__":
    run_tests([
        a_content_and_its_collection_go_through_every_verdict,
        a_data_set_is_safe_only_with_its_replicas,
        an_ffs_cid_whose_job_failed_has_a_problem,
    ])
