"""A proxy before the devnet's chain, which counts the calls, breaks methods and getters, and renames providers."""
import collections
import re
import urllib.parse

from support.cluster.fixture import Cluster
from support.servers.delaying_proxy import DelayingProxy

GETTERS = {
    "ffa1ad74": "VERSION", "70a08231": "balanceOf", "35b0e3f4": "clientNonces",
    "ca759f27": "dataSetLive", "349c9179": "findPieceIds", "05f4c536": "getAccountInfoIfSettled",
    "9fbc9f1b": "getActivePiecesByCursor", "f417c13f": "getAllDataSetMetadata", "7709a7f7": "getApprovedProviders",
    "3208aa1f": "getClientDataSets", "bdaac056": "getDataSet", "a531998c": "getDataSetLeafCount",
    "1c5ae80f": "getNextPieceId", "ea0f9354": "getPDPConfig", "25bbbedf": "getPieceCid",
    "0cd7b880": "getPieceLeafCount", "b7029144": "getPriceList", "93ecb91e": "getProviderIdByAddress",
    "0a9cb4a7": "getProviderIds", "add33358": "getProviderWithProduct", "22e440b3": "getRail",
    "6fa44692": "getScheduledRemovals", "b6133b7a": "isProviderApproved", "06fdde03": "name",
    "7ecebe00": "nonces", "e3d4c69e": "operatorApprovals", "bc471469": "paymentsContractAddress",
    "de4b6b71": "pdpVerifierAddress", "dc635266": "pieceChallengable", "1a271225": "pieceLive",
    "698762cb": "provenPeriods", "725e3216": "provingActivationEpoch", "05f892ec": "serviceProviderRegistry",
    "d39b33ab": "usdfcTokenAddress", "54fd4d50": "version", "7a9ebc15": "viewContractAddress",
}
NO_FUNCTION = b"ffffffff"


def abi_text(text: str) -> bytes:
    """The length and the first word of a short string."""
    return f"{len(text):064x}{text.encode().hex():0<64}".encode()


class ContractProxy(DelayingProxy):
    """The nodes that the cluster makes afterwards use it. Every change keeps the length of the message."""

    def __init__(self, cluster: Cluster) -> None:
        rpc = cluster.devnet.addresses["rpc"]
        super().__init__(0, urllib.parse.urlparse(rpc).port)
        self.url = cluster.options[cluster.options.index("--chain") + 1] = rpc.replace(f":{self.target_port}", f":{self.server_address[1]}")
        self.broken = self.missing_method = ""
        self.methods: collections.Counter[str] = collections.Counter()
        self.getters: collections.Counter[str] = collections.Counter()
        self.urls: dict[bytes, bytes] = {}

    def rename(self, url: str, host: str) -> None:
        """Names below `localhost` are loopback."""
        self.urls[abi_text(url)] = abi_text(url.replace("127.0.0.1", host))

    def change_call(self, call: re.Match[bytes]) -> bytes:
        name = GETTERS.get(call[2].decode(), call[2].decode())
        self.getters[name] += 1
        return call[1] + (NO_FUNCTION if name == self.broken else call[2])

    def forward(self, data: bytes) -> bytes:
        self.methods.update(name.decode() for name in re.findall(rb'"method":"([\w.]+)"', data))
        if self.missing_method:
            data = data.replace(self.missing_method.encode(), self.missing_method.lower().encode())
        for old, new in self.urls.items():
            data = data.replace(old, new)
        return re.sub(rb'("to":"0x\w{40}","data":"0x)(\w{8})', self.change_call, data)
