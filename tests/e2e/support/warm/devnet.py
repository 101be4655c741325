"""The devnet's Warm Storage contracts and providers, for the end-to-end tests."""
from support.harness import Api


class WarmDevnet:
    """`api` is that of a node with --devnet. For a standalone devnet, pass its control URL's and an empty prefix."""

    def __init__(self, api: Api, prefix: str = "/api/v1") -> None:
        self.api = api
        self.base = f"{prefix}/devnet"

    def fund(self, address: str, amount: str) -> None:
        self.api.post(f"{self.base}/fund", {"address": address, "amount": amount})

    def set(self, provider: str, **settings: str) -> None:
        """An underscore in a setting's name stands for a hyphen."""
        self.api.post(f"{self.base}/providers/{provider}", {k.replace("_", "-"): v for k, v in settings.items()})

    def upgrade(self, **changes: str) -> None:
        self.api.post(f"{self.base}/warm", changes)

    def advance(self, epochs: int) -> None:
        self.api.post(f"{self.base}/advance", {"epochs": epochs})

    def advance_periods(self, count: int) -> None:
        self.advance(count * self.state()["provingPeriod"])

    def state(self) -> dict:
        return self.api.get(f"{self.base}/warm")

    def sets(self) -> list[dict]:
        return self.state()["sets"]

    def pieces(self) -> list[tuple[str, str]]:
        """The provider and the CID of each piece on chain. A piece that was added twice appears twice."""
        return [(data_set["provider"], piece["cid"]) for data_set in self.sets() for piece in data_set["pieces"]]

    def rent(self) -> int:
        """Per epoch, of all payers. A set that has notice is paid from locked funds, and still counts."""
        return sum(int(data_set["rentPerEpoch"]) for data_set in self.sets())
