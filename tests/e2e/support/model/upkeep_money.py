"""The owner's money in an upkeep run. It covers the upkeep of what is stored, by the devnet's figures, and little more."""
from typing import Any

from support.harness import check
from support.model.copies import LOCKED_RENT, Copies
from support.model.timeline import DAY, Timeline
from support.polling import eventually

USDFC = 10**18
AMPLE_DEPOSIT = 20 * USDFC
SET_RESERVE = USDFC // 2  # a new warm data set locks it, and pays its fees from it
GAS_RESERVE = "0.1FIL"  # the node leaves it in the wallet
MONTH = 30 * DAY
PAY_INTERVAL = 8 * DAY


class Money:
    """`limit` names what is scarce between `tighten` and `relax`. The owner then has `factor` times the cost of upkeep."""

    def __init__(self, time: Timeline, truth: Copies, limit: str, factor: float) -> None:
        self.site, self.time, self.truth, self.limit, self.factor = time.site, time, truth, limit, factor

    def tighten(self) -> None:
        raise NotImplementedError

    def relax(self) -> None:
        raise NotImplementedError

    def pay(self) -> None:
        """Makes the regular payment, if one is due."""

    def check(self) -> None:
        """Fails if something that is stored is unpaid."""


class MarketMoney(Money):
    """Upkeep is one successor for each deal. The replacement of a damaged copy is its successor too."""

    def tighten(self) -> None:
        prices = [int(deal["StoragePricePerEpoch"]) * (deal["EndEpoch"] - deal["StartEpoch"]) for deal in self.site.live_deals().values()]
        if self.limit == "wallet":
            self.site.wallet = self.site.api.post("/api/v1/wallets", {"name": "short"})["addr"]
            self.site.api.post(f"/api/v1/wallets/{self.site.wallet}/default")
            self.allow(GAS_RESERVE)
        self.allow(f"{int(self.factor * sum(prices))}attoFIL")

    def relax(self) -> None:
        self.allow("1000FIL")

    def allow(self, amount: str) -> None:
        if self.limit == "wallet":
            self.site.devnet.post("/devnet/fund", {"address": self.site.wallet, "amount": amount})
        elif self.limit == "user budget":
            self.site.api.request("PATCH", "/api/v1/users/alice", {"budget": f"{amount}/30d"})
        else:
            self.time.stop()
            arguments = self.site.node.arguments
            at = arguments.index("--budget") if "--budget" in arguments else len(arguments)
            arguments[at:at + 2] = ["--budget", f"{amount}/30d"]
            self.time.launch(has_chain=True, clock_error=0)


class WarmMoney(Money):
    """Upkeep is a month's rent. A short deposit is topped up to that about weekly, so repairs can be paid from the rest."""

    def __init__(self, time: Timeline, truth: Copies, limit: str, factor: float) -> None:
        super().__init__(time, truth, limit, factor)
        self.rent = 0  # the highest that was seen, per epoch
        self.payday: int | None = None
        address = self.site.api.get("/api/v1/warm", refresh="true")["ethAddress"]
        for amount in ("10FIL", f"{4 * AMPLE_DEPOSIT // USDFC}USDFC"):
            truth.warm.fund(address, amount)
        self.transfer("deposit", AMPLE_DEPOSIT)

    def account(self) -> dict[str, Any]:
        return self.truth.warm.state()["accounts"][0]

    def transfer(self, direction: str, amount: int) -> None:
        def tokens() -> str:
            self.time.advance(1)
            self.time.await_idle()
            return self.site.api.get("/api/v1/warm", refresh="true")["tokens"]

        before = tokens()
        self.site.api.post(f"/api/v1/warm/{direction}", {"amount": str(amount)})
        eventually(lambda: tokens() != before, f"the message to {direction} {amount}")

    def monthly_amount(self) -> int:
        self.rent = max(self.rent, int(self.account()["rentPerEpoch"]))
        return int(self.factor * self.rent * MONTH)

    def tighten(self) -> None:
        if self.limit == "budget":
            self.site.api.request("PUT", "/api/v1/warm/budget", {"amount": str(self.monthly_amount())})
        else:
            self.transfer("withdraw", int(self.account()["available"]) - self.monthly_amount())
            self.payday = self.time.now + PAY_INTERVAL

    def relax(self) -> None:
        if self.limit == "budget":
            self.site.api.request("PUT", "/api/v1/warm/budget", {"amount": "none"})
        else:
            self.transfer("deposit", AMPLE_DEPOSIT)
            self.payday = None

    def pay(self) -> None:
        if self.payday and self.time.now >= self.payday:
            self.payday = self.time.now + PAY_INTERVAL
            if (missing := self.monthly_amount() - int(self.account()["available"])) > 0:
                self.transfer("deposit", missing)

    def pay_for_replacing(self, data_set: dict[str, Any]) -> None:
        if self.payday:
            self.transfer("deposit", int(data_set["rentPerEpoch"]) * LOCKED_RENT + SET_RESERVE)

    def check(self) -> None:
        until = self.account()["fundedUntil"]
        check(until is None or until >= self.time.now, f"unpaid: the rent is in arrears on day {self.time.now / DAY:.1f}: {self.account()}")
