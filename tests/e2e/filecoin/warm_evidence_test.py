#!/usr/bin/env python3
"""What the node claims and can still do when an upgrade breaks a getter of the Warm Storage contracts."""
import pathlib
import re
import urllib.error

from support.cluster.fixture import Cluster
from support.contents.versions import Files
from support.harness import ROOT, check, run_tests, weir
from support.polling import eventually
from support.recovery.steps import ARCHIVE_OPTIONS, run_recover, seed_words
from support.values import Json, data_of
from support.warm.contract_proxy import GETTERS, ContractProxy
from support.warm.days import Days, real_network
from support.warm.site import DAY, WARM

RECIPIENT = "0x7E5F4552091A69125d5DfCb7b8C2659029395Bdf"
SEND = {"usdfcTokenAddress", "balanceOf"}
WITHDRAW = {"usdfcTokenAddress", "paymentsContractAddress", "getAccountInfoIfSettled"}
NEEDS = {
    "send": SEND,
    "withdraw": WITHDRAW,
    "deposit": SEND | WITHDRAW | {"operatorApprovals", "name", "version", "nonces"},
    "recover": {"pdpVerifierAddress", "serviceProviderRegistry", "getClientDataSets", "getAllDataSetMetadata", "getProviderWithProduct"},
    "proofs": {"getPDPConfig", "pdpVerifierAddress", "getDataSet", "dataSetLive", "provingActivationEpoch", "getScheduledRemovals",
               "provenPeriods"},
}


class Stored(Days):
    """A node with one safe content."""

    def __init__(self, cluster: Cluster, *options: object) -> None:
        self.chain = ContractProxy(cluster)
        super().__init__(cluster, cluster.node("node", *WARM, *options).restart())
        self.added = self.site.add("kept")
        self.until(lambda: self.content()["verdict"] == "safe" and all(d["checkedAt"] > 0 for d in self.content()["deals"]), "the copies")

    def content(self) -> Json:
        return self.site.content(self.added)

    def conditions(self) -> dict[str, Json]:
        return {item["code"]: item for item in self.node.api.get("/api/v1/conditions")["items"] if item["severity"] != "notice"}

    def restart(self, off_for: int = 0) -> None:
        self.node.stop()
        if off_for:
            self.head = self.cluster.control.post("/devnet/advance", {"epochs": off_for, "skip": True})["head"]
        self.site.api = self.node.restart().api

    def oldest_proof(self) -> int:
        return min(copy["warm"]["provenAt"] for copy in self.site.copies(self.added))

    def has_read_proofs(self) -> bool:
        return self.head - self.oldest_proof() < DAY + 10

    def await_verdict(self, verdict: str) -> None:
        eventually(lambda: self.content()["verdict"] == self.node.api.get("/api/v1/summary")["verdict"] == verdict, f"{verdict} data")

    def move_funds(self, route: str, **members: str) -> str:
        """Returns the refusal, if any."""
        try:
            self.node.api.post(f"/api/v1/warm/{route}", {"amount": "0.1USDFC", **members})
        except urllib.error.HTTPError as refusal:
            return f"{refusal} {refusal.read().decode()}"
        self.advance(10)
        return ""


def unread_copies_stop_counting_and_are_not_replaced(folder: pathlib.Path) -> None:
    with real_network(folder) as cluster:
        run = Stored(cluster)
        run.chain.broken = "getDataSet"
        run.advance(run.oldest_proof() + 2 * DAY - run.head)
        check(run.content()["verdict"] == "safe" and not run.conditions(), f"too early: {run.conditions()}")
        run.advance(DAY // 2)
        run.await_verdict("at-risk")
        check([(code, c["severity"]) for code, c in run.conditions().items()] == [("warm-sets-unread", "warning")], f"{run.conditions()}")
        run.restart(off_for=12 * DAY)
        check(run.content()["verdict"] == "at-risk" and not run.content()["keptUntil"], f"after the restart: {run.content()}")
        eventually(lambda: run.conditions()["warm-sets-unread"]["severity"] == "serious", "a serious condition")
        weir(run.node.api, "status", "--check", expect=1)
        weir(run.node.api, "offload", run.added["id"], expect=1)
        check(run.content()["local"], "it was offloaded")

        run.chain.broken = ""
        run.await_verdict("safe")
        eventually(lambda: not run.conditions(), "the condition to end")
        check(len(run.content()["deals"]) == 2, f"a copy was replaced: {run.content()}")
        weir(run.node.api, "offload", run.added["id"])
        eventually(lambda: not list((run.node.folder / "pieces").glob("*.piece")), "the piece's file to go")


def an_absence_raises_nothing(folder: pathlib.Path) -> None:
    with real_network(folder) as cluster:
        run = Stored(cluster)

        def has_caught_up() -> bool:
            check(run.content()["verdict"] == "safe" and not run.conditions(), f"{run.content()} {run.conditions()}")
            return run.has_read_proofs()
        for epochs in (DAY // 2, 4 * DAY, 40 * DAY):
            run.restart(off_for=epochs)
            eventually(has_caught_up, "the proofs after a start")
            run.head = cluster.control.post("/devnet/advance", {"epochs": epochs, "skip": True})["head"]
            eventually(has_caught_up, "the proofs after a sleep")
        check(len(run.content()["deals"]) == 2, f"a copy was replaced: {run.content()}")


def the_status_does_not_wait_for_a_slow_chain(folder: pathlib.Path) -> None:
    with real_network(folder) as cluster:
        run = Stored(cluster)
        entry = Files(run.node.api, "photos", copies=2).put("a", data_of("a"))
        run.until(lambda: len(run.site.copies({"id": entry["content"]})) == 2, "the copies")
        run.node.arguments += ["--chain-rate", "6"]
        run.restart()
        check("top up by" in weir(run.node.api, "status", "photos", json_lines=False), "the forecast is missing")


def wrong_bytes_are_named_as_the_reason(folder: pathlib.Path) -> None:
    with real_network(folder) as cluster:
        run = Stored(cluster)
        copy = run.site.copies(run.added)[0]
        run.site.net.set(run.site.holder(copy), corrupt_retrieval="on")
        run.until(lambda: run.content()["verdict"] == "at-risk", "the failed check")
        status = weir(run.node.api, "status", run.added["id"], json_lines=False)
        check(f"{copy['provider']} (returned wrong bytes)" in status, status)


def a_surplus_copy_counts_again_if_the_other_fails_before_its_removal(folder: pathlib.Path) -> None:
    with real_network(folder) as cluster:
        run = Stored(cluster)
        api, site = run.node.api, run.site
        other = site.add("other")  # so that no set ends
        run.until(lambda: site.content(other)["verdict"] == "safe", "the other copies")
        holders = {copy["uuid"]: site.holder(copy) for copy in site.copies(run.added)}
        weir(api, "offload", run.added["id"])
        eventually(lambda: len(list((run.node.folder / "pieces").glob("*.piece"))) == 1, "the piece's file to go")
        for name in holders.values():  # the offload's checks still confirm the copy that stays
            site.net.set(name, serve="off")
        weir(api, "api", "contents.change", run.added["id"], "--copies", 1)
        kept, = eventually(lambda: len(found := site.copies(run.added)) == 1 and found, "the end of the surplus deal")
        surplus, = set(holders) - {kept["uuid"]}
        weir(api, "get", run.added["id"], "-o", folder / "unread", expect=1)
        eventually(lambda: api.get(f"/api/v1/deals/{surplus}")["state"] == "activated", "the surplus copy to count again")

        site.net.set(holders[surplus], serve="on")
        check(site.read_from_provider(run.added) == data_of("kept"), "the read from the surplus copy")
        run.until(lambda: [copy["uuid"] for copy in site.copies(run.added)] == [surplus], "the end of the copy that fails")
        eventually(lambda: run.content()["verdict"] == "safe", "safe data")
        check(site.read_from_provider(run.added) == data_of("kept"), "the read from the last copy")


def an_explanation_says_that_no_copy_can_be_read(folder: pathlib.Path) -> None:
    with real_network(folder) as cluster:
        run = Stored(cluster)
        weir(run.node.api, "offload", run.added["id"])
        for copy in run.site.copies(run.added):
            run.site.net.set(run.site.holder(copy), serve="off")
        run.until(lambda: "No provider returned the data" in weir(run.node.api, "explain", run.added["id"], json_lines=False), "the checks")
        check("checked again" in weir(run.node.api, "explain", run.added["id"], json_lines=False), "the next step")


def check_without(run: Stored, getter: str, words: str) -> None:
    run.chain.broken = getter
    run.restart(off_for=3 * DAY)
    if getter in NEEDS["proofs"]:
        run.await_verdict("at-risk")
        eventually(lambda: f" {getter}(" in run.conditions()["warm-sets-unread"]["problem"]["message"], f"the condition to name {getter}")
    else:
        eventually(run.has_read_proofs, f"the proofs without {getter}")
        run.await_verdict("safe")
    check(run.site.read_from_provider(run.added) == data_of("kept"), f"the read without {getter}")
    recovery = run_recover(run.cluster, words, "--chain", run.chain.url, "--data", run.cluster.folder / getter)
    check(recovery.returncode or '"contents":1' in recovery.stdout, f"without {getter}: {recovery.stdout}")
    errors = {"withdraw": run.move_funds("withdraw"), "send": run.move_funds("send", to=RECIPIENT), "deposit": run.move_funds("deposit"),
              "recover": recovery.stderr if recovery.returncode else ""}
    for command, error in errors.items():
        check(f" {getter}(" in error if getter in NEEDS[command] else not error, f"{command} without {getter}: {error or 'it works'}")


def each_getter_reverts_in_turn(folder: pathlib.Path) -> None:
    with real_network(folder) as cluster:
        run = Stored(cluster, *ARCHIVE_OPTIONS)
        run.site.net.fund(run.site.account()["ethAddress"], "100USDFC")
        words = seed_words(run.node.api)
        for getter in GETTERS.values():
            check_without(run, getter, words)


def the_table_has_every_getter(_folder: pathlib.Path) -> None:
    source = "".join(path.read_text() for path in (ROOT / "adapters/warm").glob("*.cpp"))
    called = set(re.findall(r'"([a-z]\w*|VERSION)\([\w,\[\]]*\)"', source))
    check(called == set(GETTERS.values()), f"{called ^ set(GETTERS.values())}")


if __name__ == "__main__":
    run_tests([the_status_does_not_wait_for_a_slow_chain, wrong_bytes_are_named_as_the_reason,
               the_table_has_every_getter, unread_copies_stop_counting_and_are_not_replaced, an_absence_raises_nothing,
               a_surplus_copy_counts_again_if_the_other_fails_before_its_removal, an_explanation_says_that_no_copy_can_be_read,
               each_getter_reverts_in_turn])
