#!/usr/bin/env python3
"""The model test on three members, with the faults of a cluster. `./dev test long` runs it.

WEIR_MODEL_SEEDS and WEIR_MODEL_STEPS are as in model_test.py.
"""
import pathlib
import signal
from collections.abc import Callable

from support.cluster.fixture import Cluster, Member
from support.cluster.records import check_equal_records
from support.harness import check, run_tests, weir
from support.model.run import Run, seeds
from support.model.site import Site
from support.polling import eventually

MEMBERS = 3


class ClusterRun(Run):
    """Each step goes through a random member, and ends with all members up."""

    def __init__(self, site: Site, seed: int) -> None:
        super().__init__(site, seed)
        self.cluster = site.cluster

    def other_member(self) -> Member:
        member = self.random.choice([member for member in self.cluster.members if member is not self.site.node])
        self.history[-1] += f" {member.name}"
        return member

    def await_health(self) -> None:
        def is_healthy(member: Member) -> bool:
            return [peer["state"] for peer in member.api.get("/api/v1/cluster/health")["members"]] == ["healthy"] * MEMBERS
        for member in self.cluster.members:
            eventually(lambda member=member: is_healthy(member), f"{member.name} to see all members")
        eventually(lambda: all(each["state"] == "replicated" for each in self.site.api.everything("/api/v1/cluster/status")),
                   "all copies")
        self.cluster.sync()

    def kill(self) -> None:
        """Half of the kills hit the leader while the bucket is packed and its deals are proposed."""
        is_busy = self.random.random() < 0.5
        victim = self.cluster.leader() if is_busy else self.other_member()
        if is_busy:
            self.close_buckets()
        victim.restart()
        if is_busy:
            self.await_health()
            self.site.devnet.post("/devnet/advance", {"epochs": 130})
            self.settle()

    def wipe_disk(self) -> None:
        lost = self.other_member()
        lost.kill()
        self.cluster.members.remove(lost)
        self.cluster.leader()
        eventually(lambda: self.site.api.request("DELETE", f"/api/v1/cluster/peers/{lost.id}", raw=True) is not None, "the removal")
        self.cluster.add(name=next(self.names).replace("file", "member"))

    def pause_member(self) -> None:
        paused = self.other_member()
        paused.child.send_signal(signal.SIGSTOP)
        try:
            self.cluster.leader([member for member in self.cluster.members if member is not paused])
            self.store("add")
        finally:
            paused.child.send_signal(signal.SIGCONT)

    def drain(self) -> None:
        drained = self.other_member()
        weir(self.site.api, "cluster", "drain", drained.id, "--wait")
        weir(self.site.api, "cluster", "drain", drained.id, "--cancel")

    def change_leader(self) -> None:
        successor = self.random.choice(self.cluster.followers())
        weir(self.site.api, "cluster", "transfer", successor.id)

    def flip_bit(self) -> None:
        """Another member has a copy, so nothing may be lost."""
        if (item := self.pick(lambda item: not item.offloaded)) and self.site.flip_bit(item.data):
            check(self.findings(), "store check misses the damage")
            eventually(lambda: not self.findings(repair=True), "the repair")

    def check_invariants(self) -> None:
        self.await_health()
        super().check_invariants()

    def step(self, action: Callable[..., None], *arguments: object) -> None:
        self.site.node = self.random.choice(self.cluster.members)
        super().step(action, *arguments)

    def weights(self) -> dict[Callable[[], None], int]:
        """A member's backup is restored only after the loss of the majority, and usage and disk are not modelled for each member."""
        weights = super().weights()
        del weights[self.restore_backup], weights[self.collect_garbage]
        return weights | {self.wipe_disk: 1, self.pause_member: 1, self.drain: 1, self.change_leader: 2}


def test_of(seed: int) -> Callable[[pathlib.Path], None]:
    def test(folder: pathlib.Path) -> None:
        with Cluster(folder, 0) as cluster:
            ClusterRun(Site(cluster, MEMBERS), seed).run()
            check_equal_records(cluster.members)
    test.__name__ = f"seed_{seed}"
    return test


if __name__ == "__main__":
    run_tests([test_of(seed) for seed in seeds()])
