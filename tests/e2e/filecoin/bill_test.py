#!/usr/bin/env python3
"""Estimates, padding approval, the budget and named providers, through the command line and the API."""
import json
import urllib.error

from support.harness import check, devnet_node, run_tests, test_tree, weir, write_tree


def problem(code):
    return lambda e: e["kind"] == "piece.problem" and e["fields"]["code"] == code


def active(content):
    return lambda e: e["kind"] == "content.active" and e["subject"] == content["id"]


def deals(api):
    return [d for d in api.everything("/api/v1/deals") if d["state"] not in ("rejected", "failed")]


def price(of):
    return sum(int(d["pricePerEpoch"]) * (d["end"] - d["start"]) for d in of)


def providers_of(api, content):
    return sorted(d["provider"][1:] for d in weir(api, "status", content["cid"])[0]["deals"])


def refusal(api, method, path, body=None, headers=None):
    try:
        api.request(method, path, body, headers)
    except urllib.error.HTTPError as error:
        return json.loads(error.read())["code"]
    return None


def a_small_file_on_the_real_profile_is_estimated_and_waits(folder):
    (folder / "note").write_text("a small file")
    with devnet_node(folder, "--devnet-profile", "real") as (_, api, _):
        [estimate] = weir(api, "estimate", folder / "note")
        check(estimate["paddedSize"] == 16 << 30 and estimate["paddingPercent"] == 99, estimate)
        check(estimate["uploadBytes"] == 6 * ((8 << 30) // 128 * 127 + 1) and estimate["needsApproval"], estimate)
        asks = [int(p["price"]) for p in estimate["providers"]]
        check(len(asks) == 6 and int(estimate["cost"]) == sum(asks) * 16 * 519 * 2880, estimate)
        [large] = weir(api, "estimate", "--size", "100TiB", "--copies", "2")
        check(3225 < large["pieces"] < 3230 and large["paddingPercent"] == 0 and not large["needsApproval"], large)
        check("piece approve" in weir(api, "estimate", "--size", "1KiB", json_lines=False), "no hint at approval")
        for query in ("", "size=1&cid=x", "size=2PiB", "size=1&copies=0", "size=1&copies=65", "size=1&providers=x"):
            check(refusal(api, "GET", f"/api/v1/estimate?{query}") == "invalid-argument", query)


def padding_waits_for_the_operator_and_costs_what_was_estimated(folder):
    for name in "abc":
        (folder / name).write_text(name * 1000)
    with devnet_node(folder, "--devnet-profile", "real", "--providers", "f01000,f01001") as (node, api, watch):
        for who in ("f01000", "f01001"):
            weir(api, "devnet", "set", who, "min-piece=1048576")
        node.stop()  # the node asks again at its start
        node.start()
        check(node.wait_ready(), node.tail())
        api.base = node.addresses["api"]
        watch.attach(api)
        [first] = weir(api, "add", folder / "a", "--copies", "2")
        weir(api, "bucket", "close", "global")
        waiting = watch.wait_for(problem("needs-approval"))["subject"]
        [second] = weir(api, "add", folder / "b", "--copies", "2")
        watch.wait_for(lambda e: e["kind"] == "content.assigned" and e["subject"] == second["id"])
        [estimate] = weir(api, "estimate", "--bucket", "global")
        check(estimate["size"] == 2000 and estimate["pieces"] == 1, estimate)
        weir(api, "bucket", "close", "global")
        joined = watch.wait_for(lambda e: problem("needs-approval")(e) and e["subject"] != waiting)["subject"]
        check(not deals(api), "deals were made without approval")
        weir(api, "piece", "approve", waiting, expect=1)

        user = {"Authorization": "Bearer " + api.post("/api/v1/tokens", {"name": "u", "owner": "u"})["token"]}
        check(refusal(api, "POST", f"/api/v1/pieces/{joined}/approve", {}, user) == "forbidden", "a user approved")
        check(refusal(api, "POST", "/api/v1/uploads", {"name": "x", "allowPadding": True}, user) == "forbidden",
              "a user allowed padding")

        weir(api, "piece", "approve", joined)
        watch.wait_for(active(first))
        watch.wait_for(active(second))
        check(len(deals(api)) == 2 and price(deals(api)) == int(estimate["cost"]), f"{deals(api)}, {estimate}")
        [third] = weir(api, "add", folder / "c", "--copies", "1")
        weir(api, "bucket", "close", "global", "--allow-padding")
        watch.wait_for(active(third))


def buckets_and_uploads_name_their_providers(folder):
    for name in "abc":
        (folder / name).write_text(name * 1000)
    with devnet_node(folder, "--exclude-providers", "f01001") as (_, api, watch):
        weir(api, "bucket", "create", "mine", "--exclude-providers", "f01002")
        [plain] = weir(api, "add", folder / "a", "--bucket", "mine", "--copies", "2")
        [named] = weir(api, "add", folder / "b", "--bucket", "mine", "--providers", "f01006,f01007")
        weir(api, "bucket", "close", "mine")
        watch.wait_for(active(plain))
        watch.wait_for(active(named))
        check(providers_of(api, plain) == ["01000", "01003"], providers_of(api, plain))
        check(providers_of(api, named) == ["01006", "01007"], providers_of(api, named))
        [estimate] = weir(api, "estimate", named["cid"])
        paid = price(d for d in deals(api) if d["provider"][1:] in ("01006", "01007"))
        check(int(estimate["cost"]) == paid, f"{estimate}, paid {paid}")
        [unknown] = weir(api, "estimate", "--size", "1000", "--providers", "f09999")
        check("09999" in unknown["problem"]["message"], unknown)
        for wrong in ("", "f01000,", "somebody"):
            weir(api, "add", folder / "c", "--providers", wrong, expect=1)


def the_budget_stops_deals_and_says_so(folder):
    write_tree(folder / "tree", test_tree(1))
    limit = 10**11  # the three cheapest deals of a 1 MiB piece cost 2.9, 4.4 and 5.8 * 10^10
    with devnet_node(folder, "--budget", f"{limit}attoFIL/30d") as (_, api, watch):
        [estimate] = weir(api, "estimate", folder / "tree")
        check(estimate["problem"]["code"] == "over-budget", estimate)
        weir(api, "add", folder / "tree")
        weir(api, "bucket", "close", "global")
        check("--budget" in watch.wait_for(problem("over-budget"))["fields"]["message"], "no fix is named")
        check(len(deals(api)) == 2, deals(api))
        budget = api.get("/api/v1/estimate", size=1)["budget"]
        check(int(budget["spent"]) == price(deals(api)) == limit - int(budget["remaining"]), budget)
    for wrong in ("1FIL", "1FIL/", "/30d", "-1FIL/30d", "1FIL/0d"):
        weir(None, "node", "--data", folder / "unused", f"--budget={wrong}", expect=1, json_lines=False)


if __name__ == "__main__":
    run_tests([a_small_file_on_the_real_profile_is_estimated_and_waits,
               padding_waits_for_the_operator_and_costs_what_was_estimated,
               buckets_and_uploads_name_their_providers, the_budget_stops_deals_and_says_so])
