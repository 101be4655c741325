"""The node of `weir init` on the devnet's profile `public`."""
import collections
import contextlib
import pathlib
from collections.abc import Callable, Iterator
from typing import Any

from support.cluster.fixture import Cluster
from support.harness import check
from support.model.timeline import DAY, HOUR
from support.polling import eventually
from support.values import Json, data_of
from support.warm.contract_proxy import ContractProxy
from support.warm.days import public_network
from support.year.machine import Machine
from support.year.network import Network

USDFC = 10**18


class Laptop(Machine):
    def __init__(self, cluster: Cluster, usdfc: str, fil: str, *options: str) -> None:
        network = Network(cluster)
        self.chain, self.net = ContractProxy(cluster), network.warm
        network.rpc = self.chain.url
        super().__init__(cluster.folder / "home", network)
        (self.home / "docs").mkdir(parents=True)
        cluster.others.append(self.node)
        made = self.init(*options)
        self.words, self.address, self.files = made["words"], made["address"], 0
        self.fund(fil)
        self.fund(usdfc)
        network.advance(8 * HOUR)
        self.start()

    def fund(self, amount: str) -> None:
        self.net.fund(self.address, amount)

    def pass_time(self, epochs: int) -> None:
        self.run_until(self.network.head + epochs)

    def until(self, probe: Callable[[], Any], what: str, within: int, step: int = HOUR) -> Any:
        """Fails if the chain has moved on by more than `within`."""
        end = self.network.head + within
        while self.await_idle() or not (found := probe()):
            check(self.network.head < end, f"{what} took over {within / HOUR:g} hours: {self.warnings()}\n{self.node.tail()}")
            self.pass_time(step)
        return found

    def stay_off(self, epochs: int) -> None:
        self.stop()
        self.network.advance(epochs)
        self.start()

    def set_backend(self, **controls: object) -> None:
        self.network.control.post("/devnet/gateway", controls)

    def store(self) -> None:
        """Packs a new file, and does not wait for its copies."""
        self.files += 1
        (self.home / f"docs/{self.files}").write_bytes(data_of(f"file {self.files}"))
        self.run("sync", "docs", "docs")
        eventually(lambda: not self.get("/contents?state=stored")["items"], "the bucket")
        self.run("bucket", "flush")

    def verdict(self) -> str:
        return self.get("/collections/docs")["verdict"]

    def await_safe(self, within: int = 4 * DAY) -> None:
        self.until(lambda: self.verdict() == "safe", "safety", within, 4 * HOUR)

    def deposit(self) -> int:
        """What the account has on chain."""
        return sum(int(each["funds"]) for each in self.net.state()["accounts"])

    def await_deposit(self, usdfc: float, within: int = 3 * HOUR) -> None:
        self.until(lambda: self.deposit() >= usdfc * USDFC, "the deposit", within, 10)

    def warnings(self) -> dict[str, Json]:
        return {each["code"]: each for each in self.get("/conditions")["items"] if each["severity"] != "notice"}

    def holders(self) -> list[str]:
        return sorted(each["provider"] for each in self.network.live_sets())

    def pieces_on_chain(self) -> int:
        return len(self.net.pieces())

    def check_nobody_is_blamed(self) -> None:
        blamed = [each for each in self.api.everything("/api/v1/providers") if each["dealsFailed"]]
        doubted = [each for each in self.api.everything("/api/v1/deals")
                   if each["writtenOff"] or (each["faultySince"] or 0) > 0 or each["state"] in ("rejected", "slashed")]
        check(not blamed and not doubted, f"an honest provider is blamed: {blamed} {doubted}")
        check(len(self.net.sets()) <= 2, f"a further set was opened: {self.holders()}")
        check(max(collections.Counter(self.net.pieces()).values(), default=1) == 1, "a piece was added twice")


@contextlib.contextmanager
def laptop_in(folder: pathlib.Path, usdfc: str = "20USDFC", fil: str = "1FIL") -> Iterator[Laptop]:
    with public_network(folder) as cluster:
        yield Laptop(cluster, usdfc, fil)


@contextlib.contextmanager
def laptop_with_safe_file(folder: pathlib.Path, usdfc: str = "20USDFC") -> Iterator[Laptop]:
    with laptop_in(folder, usdfc) as laptop:
        laptop.await_deposit(1)
        laptop.store()
        laptop.await_safe()
        yield laptop


def count_calls_during_refusals(laptop: Laptop) -> int:
    """The calls to the chain in the ten minutes from the first addition that a holder refuses."""
    laptop.net.set(laptop.holders()[0], refuse_additions="on")
    before = laptop.pieces_on_chain()
    laptop.store()
    laptop.until(lambda: laptop.pieces_on_chain() > before, "the other copy", HOUR, 1)
    laptop.chain.methods.clear()
    for _ in range(HOUR // 6):
        laptop.pass_time(1)
    return laptop.chain.methods.total()


def run_incidents(laptop: Laptop, count: int) -> None:
    """In each, a holder fails in another way while new files arrive. Its provider recovers, or is gone for good."""
    kinds = [({"offline": "on", "silent": "on"}, 3, True), ({"refuse": "on"}, 9, True), ({"offline": "on", "silent": "on"}, 10, True),
             ({"terminate": "all"}, 2, False), ({"refuse-additions": "on"}, 9, True), ({"offline": "on", "silent": "on"}, 10, False)]
    for number, (settings, days, recovers) in enumerate(kinds[:count]):
        fullest = sorted(laptop.network.live_sets(), key=lambda each: -len(each["pieces"]))
        name = fullest[number % 2]["provider"]
        laptop.net.set(name, **settings)
        for day in range(days):
            if day < 2:
                laptop.store()
            laptop.pass_time(DAY)
        if recovers:
            laptop.net.set(name, **dict.fromkeys(settings, "off"))
        laptop.await_safe(30 * DAY)
