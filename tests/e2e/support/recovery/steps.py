"""Losing a node and recovering it from its seed words, for the tests and the benchmark of `weir recover`."""
import collections
import json
import os
import pathlib
import shutil
import subprocess

from support.cluster.fixture import Cluster, Member
from support.harness import DEADLINE, WEIR, Api, check
from support.polling import eventually
from support.values import Json

ARCHIVE_OPTIONS = ["--encrypt", "--catalog", "--catalog-interval", "10m"]
INTERVAL_EPOCHS = 20


def seed_words(api: Api) -> str:
    return api.post("/api/v1/wallets/seed/show", {"yes": True})["words"]


def run_recover(cluster: Cluster, words: str, *options: object, **environment: str) -> subprocess.CompletedProcess[str]:
    chain = [] if "--chain" in options else ["--chain", cluster.devnet.addresses["rpc"]]
    return subprocess.run([WEIR, "recover", "--json", *chain, *map(str, options)], input=words, capture_output=True, text=True,
                          timeout=DEADLINE, env=dict(os.environ, **environment), check=False)


def recover(cluster: Cluster, words: str, *options: object, **environment: str) -> Json:
    done = run_recover(cluster, words, *options, **environment)
    check(done.returncode == 0, f"the recovery ended with {done.returncode}: {done.stderr}")
    return json.loads(done.stdout)


def refusal(cluster: Cluster, words: str, *options: object) -> str:
    done = run_recover(cluster, words, *options)
    check(done.returncode in (1, 2) and not done.stdout, f"the recovery ended with {done.returncode}: {done.stdout}{done.stderr}")
    return done.stderr


def warnings(report: Json) -> set[str]:
    return {warning["code"] for warning in report["warnings"]}


def are_deals_settled(api: Api, only: str = "") -> bool:
    """Every piece that is needed, or `only` that piece, has all its copies, and no deal is pending."""
    pieces = [api.get(f"/api/v1/pieces/{only}")] if only else api.everything("/api/v1/pieces")
    return (all(piece["state"] in ("placed", "retired") for piece in pieces)
            and not any(api.get("/api/v1/deals", state=state)["items"] for state in ("intended", "proposed", "published", "activated")))


def await_catalog(cluster: Cluster, api: Api, words: str, mark: str) -> Json:
    """Creates the collection `mark` as the last change, and waits until a rehearsal finds a catalog that has it."""
    marked = api.post("/api/v1/collections", {"name": mark})["created"]

    def rehearse() -> Json | None:
        cluster.control.post("/devnet/advance", {"epochs": INTERVAL_EPOCHS + 1})
        eventually(lambda: are_deals_settled(api), "the deals")
        done = run_recover(cluster, words, "--dry-run")
        report = json.loads(done.stdout) if done.returncode == 0 else None
        return report if report and (report["asOf"] or 0) >= marked and are_deals_settled(api) else None
    eventually(rehearse, "the catalog to reach its providers")
    return recover(cluster, words, "--dry-run")  # that rehearsal may have seen only some of the last deals


def advance_to(cluster: Cluster, epoch: int) -> None:
    """A month at a time, because a request waits until the providers have acted."""
    while (left := epoch - cluster.control.get("/devnet/status")["head"]) > 0:
        cluster.control.post("/devnet/advance", {"epochs": min(left, 30 * 2880)})


def lose(cluster: Cluster) -> None:
    for member in cluster.members:
        member.kill()
        shutil.rmtree(member.folder)
    cluster.members.clear()


def start_recovered(cluster: Cluster, name: str, *first_start: str) -> Member:
    """Without the options of the archive, which the catalog has to bring back."""
    cluster.options = [option for option in cluster.options if option not in ARCHIVE_OPTIONS]
    cluster.members.append(cluster.node(name, first_start=first_start).restart())
    return cluster.members[-1]


def market_deals(cluster: Cluster) -> dict[int, Json]:
    """The proposals of the deals that are on chain and not slashed, by deal id."""
    request = {"jsonrpc": "2.0", "id": 1, "method": "Filecoin.StateMarketDeals", "params": [[]]}
    deals = Api(cluster.devnet.addresses["rpc"]).post("", request)["result"]
    return {int(number): deal["Proposal"] for number, deal in deals.items() if deal["State"]["SlashEpoch"] < 0}


def providers_by_piece(deals: dict[int, Json]) -> dict[str, list[str]]:
    holders = collections.defaultdict(list)
    for proposal in deals.values():
        holders[proposal["PieceCID"]["/"]].append(proposal["Provider"])
    return holders


def provider_files(cluster: Cluster, piece: str) -> list[pathlib.Path]:
    files = [path for path in sorted(cluster.devnet.folder.rglob(f"{piece}*")) if path.is_file() and path.parent.name != "leases"]
    check(files, f"no provider has {piece}")
    return files
