"""Compares the node's description of its copies with what the devnet's chain has."""
from support.checks import same
from support.harness import Api, check
from support.warm.devnet import WarmDevnet

MONTH = 86_400


def check_against_ledger(node: Api, devnet: Api) -> None:
    """The node must have a copy, and none may be pending."""
    deals = node.everything("/api/v1/deals")
    copies = [deal["copy"] | {"id": deal["id"], "warm": deal["warm"]} for deal in deals if deal["copy"]["state"] != "ended"]
    check(copies, "there is no copy to compare")
    request = {"jsonrpc": "2.0", "id": 1, "method": "Filecoin.StateMarketDeals", "params": [[]]}
    proposals = {int(number): deal["Proposal"] for number, deal in devnet.post("/providers/rpc/v1", request)["result"].items()}
    same({copy["id"]: (copy["holder"], copy["size"], copy["start"], copy["end"], int(copy["attoAmount"]), copy["unit"])
          for copy in copies if copy["kind"] == "market"},
         {number: (each["Provider"], each["PieceSize"], each["StartEpoch"], each["EndEpoch"],
                   int(each["StoragePricePerEpoch"]) * (each["EndEpoch"] - each["StartEpoch"]), "FIL")
          for number, each in proposals.items()})

    net = WarmDevnet(devnet, "")
    rented = [copy for copy in copies if copy["kind"] == "warm"]
    sets = [each for each in net.sets() if each["pieces"] and not each["end"]]
    same(sorted((copy["warm"]["dataSet"], copy["warm"]["pieceId"]) for copy in rented),
         sorted((each["id"], piece["id"]) for each in sets for piece in each["pieces"]))
    for each in sets:
        prices = node.get("/api/v1/warm")
        own = [copy for copy in rented if copy["warm"]["dataSet"] == each["id"]]
        same({(copy["unit"], copy["period"], copy["end"]) for copy in own}, {("USDFC", "month", -1)})
        shown, charged = sum(int(copy["attoAmount"]) for copy in own), int(each["rentPerEpoch"]) * MONTH - int(prices["setPrice"])
        rounding = len(own) * 32 * int(prices["tibPrice"]) // 2**40 + 2 * MONTH  # to whole leaves, and to whole units an epoch
        check(abs(shown - charged) <= rounding, f"the rent of set {each['id']} is {charged}, and its copies show {shown}")
