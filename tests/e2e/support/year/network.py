"""The devnet of the ordinary year: the real periods, today's fees, and a calendar."""
import datetime
import time

from support.cluster.fixture import Cluster
from support.harness import Api
from support.model.timeline import DAY, EPOCH_SECONDS, HOUR
from support.values import Json
from support.warm.devnet import WarmDevnet


class Network:
    """The chain has the true time, and moves only when the test moves it."""

    def __init__(self, cluster: Cluster) -> None:
        self.process, self.control, self.rpc = cluster.devnet, cluster.control, cluster.devnet.addresses["rpc"]
        self.warm = WarmDevnet(self.control, "")
        self.control.post("/devnet/gateway", {"callsPerMinute": 1_000_000})  # a minute of the test holds weeks
        self.warm.upgrade(contracts="1.6.0")
        tipset = Api(self.rpc).post("", {"jsonrpc": "2.0", "id": 1, "method": "Filecoin.ChainHead", "params": []})["result"]
        self.head = tipset["Height"]
        self.genesis_time = tipset["Blocks"][0]["Timestamp"] - self.head * EPOCH_SECONDS
        # Retention follows the calendar, so every run of the test begins on the same day of a year.
        year = datetime.datetime.fromtimestamp(self.seconds(), datetime.UTC).year
        self.new_year = self.epoch_of(int(datetime.datetime(year + 1, 1, 1, tzinfo=datetime.UTC).timestamp()) * 1000)
        self.provider_down = ""
        self.clock_error_s = 0  # of the machines that start

    def seconds(self) -> int:
        return self.genesis_time + self.head * EPOCH_SECONDS

    def epoch_of(self, time_ms: int) -> int:
        return (time_ms // 1000 - self.genesis_time) // EPOCH_SECONDS

    def epoch_at(self, day: int, hour: int) -> int:
        return self.new_year + (day - 1) * DAY + hour * HOUR

    def day_of(self, time_ms: int) -> int:
        return (self.epoch_of(time_ms) - self.new_year) // DAY + 1

    def clock(self) -> dict[str, str]:
        """The environment that sets a starting node's clock to the chain's time, by cancelling the machine's own."""
        return {"WEIR_DEVNET_CLOCK_ERROR": f"{self.seconds() + self.clock_error_s - int(time.time())}s", "TZ": "UTC"}

    def advance(self, epochs: int) -> None:
        self.head = self.control.post("/devnet/advance", {"epochs": epochs, "skip": True})["head"]

    def skip_to(self, epoch: int) -> None:
        """The gateway serves only recent states, so a skip ends with some tipsets that can be final."""
        for before in (8 * HOUR, HOUR, 0):
            if epoch - before > self.head:
                self.advance(epoch - before - self.head)

    def has_messages(self) -> bool:
        return bool(self.control.get("/devnet/status")["pool"])

    def live_sets(self) -> list[Json]:
        return [each for each in self.warm.sets() if not each["end"]]

    def holder(self, number: int) -> str:
        holders = sorted({each["provider"] for each in self.live_sets() if each["pieces"]})
        return holders[number % len(holders)]

    def begin_outage(self, number: int) -> None:
        """Takes down a provider that has copies: it neither responds nor proves."""
        self.provider_down = self.holder(number)
        self.warm.set(self.provider_down, offline="on", silent="on")

    def end_outage(self) -> None:
        self.warm.set(self.provider_down, offline="off", silent="off")
        self.provider_down = ""
