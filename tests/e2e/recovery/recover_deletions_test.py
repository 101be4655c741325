#!/usr/bin/env python3
"""A recovery never has a deletion without the writes before it, and a recovered node removes nothing until it is resumed."""
import pathlib

from support.accounts.users import create
from support.checks import same
from support.contents.versions import Files, prune, restart
from support.harness import check, run_tests, weir, write_tree
from support.polling import eventually
from support.recovery.steps import market_deals, providers_by_piece, warnings
from support.recovery.world import CATALOG, World, world
from support.values import Json, data_of
from support.warm.site import DAY, WARM

OLD, NEW = data_of("old"), data_of("new")


def held_deletions(w: World) -> dict[str, str]:
    return {item["subject"]: item["reason"] for item in w.api.get("/api/v1/store/held")["items"] if item["kind"] == "deletion"}


def undeleted(report: Json) -> list[str]:
    return sorted(each["name"] for each in report["undeleted"])


def what_was_deleted_after_a_lost_write_comes_back(folder: pathlib.Path) -> None:
    with world(folder, *CATALOG) as w:
        plain, versioned, other = (Files(w.api, name, copies=2, versions=name == "versioned") for name in ("plain", "versioned", "other"))
        for files in (plain, versioned, other):
            for path in ("early", "deleted", "replaced"):
                files.put(path, data_of(files.route + path))
        removed = plain.put("removed", data_of("removed"))["content"]
        w.settle()
        for files in (plain, versioned):
            files.delete("early")
            files.put("new", NEW)
            files.delete("deleted")
            files.put("replaced", OLD)
        w.remove({"id": removed})
        other.delete("deleted")
        w.until(lambda: held_deletions(w).keys() == {"plain/deleted", "plain/removed", "plain/replaced", "versioned/deleted"},
                "the holds", 1)
        w.write_catalog()

        report = w.come_back()
        same(undeleted(report), ["plain/deleted", "plain/removed", "plain/replaced", "versioned/deleted", "versioned/replaced"])
        check("undone-deletions" in warnings(report), str(report))
        for name in ("plain", "versioned"):
            files = Files(w.api, name)
            check("early" not in files.paths(), "a deletion that preceded the lost write was undone")
            for path in ("deleted", "replaced"):
                check(files.read(path) == data_of(files.route + path), f"{name}/{path} differs")
        same(Files(w.api, "other").paths(), ["early", "replaced"])
        weir(w.api, "resume")
        w.until(lambda: {w.content(each)["verdict"] for each in report["undeleted"]} == {"safe"}, "the checks")
        same({w.content(each)["copies"] for each in report["undeleted"]}, {2})


def a_pruned_version_comes_back_with_its_delete_marker(folder: pathlib.Path) -> None:
    with world(folder, *CATALOG) as w:
        files = Files(w.api, copies=2, versions=True)
        files.put("gap", OLD)
        files.delete("gap")
        files.put("gap", NEW)
        w.settle()
        files.put("lost", data_of("lost"))
        files.change(keepLast=1)
        prune(files)
        same(files.history("gap"), [NEW])
        w.write_catalog()
        w.come_back()
        same(Files(w.api).history("gap"), [NEW, None, OLD])


def store_alone(w: World, files: Files, path: str) -> Json:
    content = {"id": files.put(path, data_of(files.route + path))["content"], "name": path}
    w.close_bucket(content)
    w.await_safe(content)
    return w.content(content)


def is_rented(w: World, content: Json) -> bool:
    return any(deal["warm"]["piece"] == piece for deal in content["deals"] for _, piece in w.rented())


def warm_copies_stay_until_the_write_is_safe_or_they_are_forced(folder: pathlib.Path) -> None:
    with world(folder, *WARM) as w:
        ann = create(w.api, "ann")
        collections = {"waits": Files(w.api, "waits", copies=2), "forced": Files(w.api, "forced", copies=2),
                       "erased": Files(ann, "erased", copies=2), "free": Files(w.api, "free", copies=2)}
        old = {name: store_alone(w, files, "old") for name, files in collections.items()}
        providers = [each["id"] for each in w.net.state()["providers"]]
        for provider in providers:
            w.net.set(provider, refuse="on")
        for name, files in collections.items():
            if name != "free":
                files.put("new", data_of(name))
            files.delete("old")
        w.until(lambda: not is_rented(w, old["free"]), "the removal that waits for no write")
        same([name for name in old if is_rented(w, old[name])], ["waits", "forced", "erased"])
        same(held_deletions(w), {f"{name}/old": "The write of new is not safe yet." for name in ("waits", "forced", "erased")})
        eventually(lambda: not w.api.get(f"/api/v1/pieces/{old['waits']['pieces'][0]}")["local"], "the local room")

        same(weir(w.api, "store", "release", "forced")[0]["deletions"], 1)
        w.api.request("DELETE", "/api/v1/users/ann")
        w.until(lambda: not is_rented(w, old["forced"]) and not is_rented(w, old["erased"]), "the forced removals")
        w.cluster.members[0].restart()
        w.api = w.cluster.members[0].api
        check(is_rented(w, old["waits"]) and list(held_deletions(w)) == ["waits/old"], str(held_deletions(w)))
        for provider in providers:
            w.net.set(provider, refuse="off")
        w.until(lambda: not is_rented(w, old["waits"]), "the last removal", 120)
        same(held_deletions(w), {})


def an_undone_overwrite_leaves_no_condition(folder: pathlib.Path) -> None:
    def is_over_budget() -> bool:
        return any(item["problem"]["code"] == "over-budget" for item in w.api.get("/api/v1/conditions")["items"])

    with world(folder, *WARM, *CATALOG) as w:
        files = Files(create(w.api, "ann"), copies=2)
        store_alone(w, files, "thesis")
        weir(w.api, "warm", "budget", "0.0000000001USDFC", "--owner", "ann")
        overwrite = {"id": files.put("thesis", NEW)["content"]}
        w.until(lambda: is_over_budget() and w.content(overwrite)["problem"]["code"] == "over-budget", "the block")
        weir(w.api, "catalog", "write")
        w.until(lambda: w.api.get("/api/v1/catalog")["upToDate"], "the catalog")
        same(undeleted(w.come_back()), ["files/thesis"])
        check(not is_over_budget(), "the problem of the lost write has outlived it")


def the_deals_of_a_held_deletion_are_renewed(folder: pathlib.Path) -> None:
    with world(folder) as w:
        files = Files(w.api, copies=1)
        piece = store_alone(w, files, "old")["pieces"][0]
        before = market_deals(w.cluster)
        files.change(copies=20)  # more than there are providers
        files.put("new", NEW)
        files.delete("old")
        left = max(deal["EndEpoch"] for deal in before.values()) - w.cluster.control.get("/devnet/status")["head"]
        w.cluster.control.post("/devnet/advance", {"epochs": left - 10 * DAY, "skip": True})
        w.until(lambda: providers_by_piece({n: deal for n, deal in market_deals(w.cluster).items() if n not in before})[piece],
                "the renewal", 240)
        same(list(held_deletions(w)), ["files/old"])


def no_rule_applies_until_the_node_is_resumed(folder: pathlib.Path) -> None:
    with world(folder, *CATALOG) as w:
        files = Files(w.api, copies=2, versions=True, keepWithin="30d")
        files.put("thesis", OLD)
        files.put("thesis", NEW)
        w.settle()
        w.write_catalog()
        w.come_back()
        w.api = restart(w.cluster.members[0], "35d")
        files = Files(w.api)
        w.until(lambda: [(each["name"], each["versions"]) for each in weir(w.api, "resume", "--dry-run")[0]["items"]] == [("files", 1)],
                "the preview", 1)
        same(prune(files)["versions"], 0)
        eventually(lambda: "weir resume" in str(w.api.get("/api/v1/store/held")), "the reason")
        same(files.history("thesis"), [NEW, OLD])
        said = weir(w.api, "resume", json_lines=False)
        check("the rules of files will remove 1 old version" in said, said)
        eventually(lambda: len(files.versions()) == 1, "the pruning")


def verify_covers_rules_and_holds(folder: pathlib.Path) -> None:
    with world(folder, *CATALOG) as w:
        files = Files(w.api, copies=2, objectLock=True, keepWithin="30d")
        write_tree(folder / "source", {"thesis": OLD})
        weir(w.api, "sync", folder / "source", "files")
        w.settle()
        w.until(lambda: w.api.get("/api/v1/resolve", name="files", names="true")["summary"]["verdict"] == "safe", "the checks")
        weir(w.api, "verify", "files", folder / "source")
        for change in (lambda: files.change(keepWithin="1y"),
                       lambda: w.api.request("PATCH", f"{files.base}/entry", {"path": "thesis", "legalHold": True})):
            change()
            weir(w.api, "verify", "files", folder / "source", expect=1)
            w.write_catalog()
            weir(w.api, "verify", "files", folder / "source")


if __name__ == "__main__":
    run_tests([what_was_deleted_after_a_lost_write_comes_back, warm_copies_stay_until_the_write_is_safe_or_they_are_forced,
               an_undone_overwrite_leaves_no_condition, a_pruned_version_comes_back_with_its_delete_marker,
               the_deals_of_a_held_deletion_are_renewed, no_rule_applies_until_the_node_is_resumed, verify_covers_rules_and_holds])
