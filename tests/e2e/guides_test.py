#!/usr/bin/env python3
"""Runs the commands of the manual's pages as they are printed. guide_runner.py says how.

GUIDES has what each page leaves to its reader. Name pages to run only those: `guides_test.py s3.md ffs.md`.
The pages of ON_BOTH_KINDS also run on a funded node of a standalone devnet, as the cases `ffs.md:warm` and `ffs.md:market`.
"""
import dataclasses
import pathlib
import random
import re
from collections.abc import Callable

from support.checks import same
from support.clients.guide_runner import AS_ON_A_REAL_NETWORK, Guide, Reader, Step, check_against_help, commands_of, page_text
from support.contents.ledger import check_against_ledger
from support.harness import ROOT, Api, check, run_tests, write_tree
from support.polling import eventually
from support.servers.webhook_receiver import Receiver

SAMPLES = ["photos/2024/a.jpg", "photos/big.iso", "photos/notes.txt", "Pictures/2026/beach.jpg", "Pictures/2026/a.jpg", "Pictures/a.jpg",
           "films/2024/film.mp4", "projects/plan.txt", "project/main.c", "project/.git/HEAD", "dataset/a.bin", "data/survey/2024/a.fits",
           "a.jpg", "beach.jpg", "film.mp4", "report.pdf"]
TEXTS = {"project/.gitignore": b"*.o\n", "password": b"correct horse\n"}

ADD_PHOTOS = "CID=$(weir add -q photos)"
STORE_PHOTOS = [ADD_PHOTOS, "weir bucket close global", "weir status photos --wait"]
DEVNET = "weir devnet --data ~/devnet --port 3010"
CHAIN = "http://127.0.0.1:3010/rpc/v1"
FUND = "weir devnet fund $(weir wallet new --json | jq -r .addr) 100FIL --control http://127.0.0.1:3010"
FUND_DEFAULT = FUND.replace("wallet new", "wallet ls")
WARM_NODE = f"--network calibration --chain {CHAIN} --budget 5USDFC"
AUTH = 'AUTH="Authorization: Bearer $(weir token new script --owner local)"'
ADD_SCHEDULER = """printf '[schedulers.archive]\\nhot = "store"\\n' >> ~/.config/weir/config.toml"""
FUND_WARM = ["ACCOUNT=$(weir warm --json | jq -r .ethAddress)",
             *(f"weir devnet fund $ACCOUNT {amount} --control http://127.0.0.1:3010" for amount in ("1FIL", "100USDFC"))]
DEPOSIT = "weir wallet deposit 10USDFC"
FAST_CLOCK = "weir devnet clock fast --control http://127.0.0.1:3010"
PROVIDERS = {"f01234": "f01000", "f05678": "f01001", "f09012": "f01002", "f09999": "f01002"}
ON_BOTH_KINDS = ("ffs.md", "datasets.md", "estuary.md", "ipfs.md", "cluster.md")


def steps(*all_steps: Step) -> Step:
    return lambda reader: [reader.do(step) for step in all_steps]


def printed(pattern: str) -> Callable[[Reader], str]:
    return lambda reader: reader.printed(pattern)


def first(path: str, field: str, /, **query: str) -> Callable[[Reader], str]:
    return lambda reader: str(eventually(lambda: reader.api.get("/api/v1" + path, **query)["items"], path)[0][field])


def stop_node(reader: Reader) -> None:
    reader.node.stop()


def await_backup(reader: Reader) -> None:
    eventually(lambda: reader.shell("weir queue show backup --json | jq -r .lastRun.state") == "done", "the backup")


def await_deposit(reader: Reader) -> None:
    eventually(lambda: int(reader.api.get("/api/v1/warm")["funds"]), "the deposit")


def copy_piece(reader: Reader) -> None:
    """Takes the piece of `photos` from a provider's disk."""
    piece = reader.shell("weir api contents.list --cid $CID --json | jq -r '.pieces[0]'")
    held = next(path for path in reader.home.rglob(f"{piece}*") if "devnet" in path.parts and path.is_file())
    (reader.home / "x.piece").write_bytes(held.read_bytes())


def webhook_url(reader: Reader) -> str:
    url = Receiver().url
    address = url.split("/")[2]
    reader.addresses[address] = address
    return url


GUIDES = {
    "accounts.md": Guide(
        values={"KEY": printed(r"weir_\S+"), "ID": lambda r: r.api.get("/api/v1/users/alice/keys")["items"][-1]["id"],
                "CODE": lambda r: r.outputs[-1].split()[0], "FILE": "password"},
        not_run={"weir api providers.": "needs the provider's worker key", "weir user login bob --save": "is for another machine",
                 "weir backup": "needs systemd; laptop_backup_test.py runs it"}),
    "api.md": Guide(),
    "backup-and-recovery.md": Guide(
        init=WARM_NODE, prepare=[DEVNET], setup=[*FUND_WARM, DEPOSIT, FAST_CLOCK],
        values={"URL": CHAIN, "ID": "$(weir status $CID --json | jq -r .id)",
                "/backup/backup.20260101T000000.000Z": "~/backups/backup.*"},
        before={"weir recover --dry-run": steps(*STORE_PHOTOS),
                "weir recover --chain": steps(stop_node, "rm -r ~/.local/share/weir ~/.config/weir"),
                "weir store restore": steps("weir queue set backup --every 1d --target ~/backups", "weir queue run backup",
                                            await_backup, stop_node)}),
    "cars-and-pieces.md": Guide(
        setup=[ADD_PHOTOS, "weir car create photos -o photos.car", "weir bucket create photos", "mkdir cars",
               "weir car create films -o cars/films.car"],
        values={"CID": "$CID", "path": "2024"}, before={"weir dag export": "rm photos.car"}),
    "cluster.md": Guide(
        init=None, prepare=[DEVNET],
        values={"URL": CHAIN, "--data a": f"--data a {AS_ON_A_REAL_NETWORK}", "DIR": "a", "CID": "$CID",
                "192.0.2.1/tcp/4001": "127.0.0.1/tcp/0", "192.0.2.2/tcp/4001": "127.0.0.1/tcp/0"},
        before={"weir cluster pin add": ADD_PHOTOS,
                "weir cluster recover-majority": lambda r: [server.stop() for server in r.servers.values()]},
        not_run={"weir node …": "adds to a member's options"}),
    "collections.md": Guide(
        setup=[AUTH, "CID=$(weir add -q a.jpg)", "weir collection create logs", "mkdir -p records/2026",
               "echo signed > records/2026/contract.pdf"],
        values={"bafy…": "$CID", "ID": first("/shares", "id"), "2026-03-01": "$(date -uI)", **PROVIDERS,
                "VERSION": first("/collections/photos/versions", "version", path="2026/beach.jpg", exact="1")},
        before={"weir collection lock": "weir sync records records"}),
    "concepts.md": Guide(setup=[ADD_PHOTOS]),
    "dashboard.md": Guide(setup=[AUTH, "weir sync Pictures photos"]),
    "datasets.md": Guide(values={"/data": "~/data", "/data/archive": "~/data/survey"}),
    "deals.md": Guide(
        setup=[*STORE_PHOTOS, "weir user create alice"],
        values={"PIECE": first("/pieces", "cid"), "UUID": first("/deals", "uuid"), **PROVIDERS},
        not_run={"weir deal resolve": "needs a deal whose fate is unknown"}),
    "devnet.md": Guide(init=None, values={"0x…": "$(weir warm --json | jq -r .ethAddress)"}),
    "encryption.md": Guide(
        init=WARM_NODE, prepare=[DEVNET], setup=[*FUND_WARM, DEPOSIT, FAST_CLOCK, "weir sync Pictures photos"],
        values={"CID": "$CID", "-o data": "-o plain"}, before={"weir key export": steps(*STORE_PHOTOS, copy_piece)}),
    "estuary.md": Guide(),
    "ffs.md": Guide(
        setup=[ADD_SCHEDULER, "weir node --private-webhooks"],
        values={"weir_…": printed(r"weir_\S+"), "CID": "$(weir cid film.mp4 --json | jq -r .cid)",
                "JOB": "$JOB", "JOB1": "$JOB", "JOB2": "$JOB",
                "https://example.org/hook": webhook_url, "ID": "$(weir ffs webhook ls --json | jq -r .id)"},
        before={"weir ffs job ": "JOB=$(weir ffs jobs --json | jq -r .id)", "weir ffs limit": "unset WEIR_TOKEN"},
        not_run={"weir ffs log CID --follow": "runs until it is interrupted", "weir ffs cancel": "needs a job that is still running",
                 "weir ffs push CID --import-deal": "needs deals from elsewhere"}),
    "getting-started.md": Guide(init=None, values={"--network devnet": f"--network devnet {AS_ON_A_REAL_NETWORK}"},
                                not_run={"weir demo": "demo_test.py runs it"}),
    "ipfs.md": Guide(
        values={"0.0.0.0/tcp/4001": "127.0.0.1/tcp/0", "0.0.0.0/udp/4001/quic-v1 --bootstrap public": "127.0.0.1/udp/0/quic-v1",
                "tcp/4001": "tcp/0", "CID": lambda r: r.environment["CID"], "k51…": printed(r"k51\w+"),
                "/ipns/k51…": "/ipfs/$CID", "index.html": "notes.txt"},
        before={"weir pin add": "CID=$(weir cid --hidden photos --json | jq -r .cid)"},
        not_run={"weir routing find": "needs other peers", "weir name put": "needs a record from elsewhere"}),
    "jobs.md": Guide(values={"/mnt/backup/weir": "~/backups", "log site": "log gc"}),
    "operating.md": Guide(before={"weir store check --data": stop_node}),
    "s3.md": Guide(),
    "storing-data.md": Guide(
        setup=[AUTH], values={"CID": "$(weir cid --hidden photos --json | jq -r .cid)", "/srv/films": "~/films"},
        before={"weir get CID/2024/a.jpg -o -": steps(*STORE_PHOTOS[1:])}),
    "troubleshooting.md": Guide(
        init=f"--network {CHAIN} --budget none --set encrypt=false", prepare=[DEVNET],  # it unpacks a plain piece
        setup=[FUND_DEFAULT, *STORE_PHOTOS, copy_piece], values=PROVIDERS, before={"mv ": stop_node},
        not_run={"weir car extract cars/": "needs the CARs of a data set"}),
    "vaults.md": Guide(values={"/media/ann/usb/weir": "~/vault"}),
    "wallets.md": Guide(
        init="--network devnet --set wallet-key-file=$HOME/old",
        prepare=["umask 077; echo the old secret > old; echo the new secret > new"],
        setup=["weir ffs create team-a"],
        before={"weir wallet passphrase": stop_node},
        not_run={"weir wallet withdraw": "needs an instance with escrow", "weir wallet send": "needs the funds of the withdrawal"}),
    "warm-storage.md": Guide(
        init=None, prepare=[DEVNET], values={"calibration": f"calibration --chain {CHAIN}"},
        before={"weir wallet deposit": steps(*FUND_WARM), "weir add": FAST_CLOCK}),
}


def compare_with_ledger(reader: Reader) -> None:
    def has_settled() -> bool:
        states = {deal["copy"]["state"] for deal in reader.api.everything("/api/v1/deals")}
        return "sound" in states and "pending" not in states
    eventually(has_settled, "the copies")
    check_against_ledger(reader.api, Api(f"http://{reader.addresses['127.0.0.1:3010']}"))


def compare_estuary_with_ledger(reader: Reader) -> None:
    reader.shell("weir bucket close global")
    eventually(lambda: all(each["verdict"] == "safe" for each in reader.api.everything("/api/v1/contents")), "the copies")
    compare_with_ledger(reader)
    shown = reader.shell(f'curl -fH "Authorization: Bearer $KEY" {reader.api.base}/content/status/1 | jq -r ".deals[].deal.dealUuid"')
    [content] = reader.api.get("/api/v1/contents", q="beach.jpg")["items"]
    same(sorted(shown.split()), sorted(deal["uuid"] for deal in content["deals"]))


LEDGER_STEPS = {"ffs.md": {"weir ffs cid CID": compare_with_ledger},
                "estuary.md": {'curl -fH "Authorization: Bearer $KEY" http': compare_estuary_with_ledger}}


def on_standalone_devnet(page: str, storage: str) -> Guide:
    """The page's guide for a funded node with that kind of storage."""
    guide = GUIDES[page]
    options = {"warm": "--storage warm --budget 50USDFC --auto-deposit", "market": "--storage market --budget 100FIL/30d"}[storage]
    if page == "cluster.md":  # it runs `weir init` itself
        return dataclasses.replace(guide, values={**guide.values, "--budget 10FIL/30d": options})
    funds = [*FUND_WARM, await_deposit] if storage == "warm" else [FUND_DEFAULT]
    if page in LEDGER_STEPS:
        guide = dataclasses.replace(guide, before={**guide.before, **LEDGER_STEPS[page]})
    return dataclasses.replace(guide, init=f"--network {CHAIN} {options}", prepare=[DEVNET, FAST_CLOCK], setup=[*funds, *guide.setup])


def follow(page: str, storage: str = "") -> Callable[[pathlib.Path], None]:
    def test(home: pathlib.Path) -> None:
        write_tree(home, {**{path: random.Random(path).randbytes(20_000) for path in SAMPLES}, **TEXTS})
        with Reader(home) as reader:
            ran, _ = reader.follow(page_text(f"docs/{page}"), on_standalone_devnet(page, storage) if storage else GUIDES[page])
            if storage and page != "cluster.md":  # whose last command needs a stopped node
                same(reader.api.get("/api/v1/warm")["storage"], storage)
        check(ran > 0, "no command of the page ran")
    test.__name__ = f"{page}:{storage}" if storage else page
    return test


def the_other_pages_name_real_commands_and_options(_: pathlib.Path) -> None:
    """Their commands need a real network, a system service or a package registry, or have a test of their own."""
    for path in sorted((ROOT / "docs").glob("*.md")):
        if path.name not in GUIDES:
            for command in commands_of(path.read_text()):
                check_against_help(command)


def the_guides_use_the_one_node_and_their_requests_can_fail(_: pathlib.Path) -> None:
    """Without `-f`, curl succeeds although the node has refused a request without a token."""
    for path in sorted((ROOT / "docs").glob("*.md")):
        for command in commands_of(path.read_text()):
            starts_another = command.startswith("weir node") and re.search(r"--(data|devnet|config)( |$)", command)
            check(not starts_another or path.name in ("cluster.md", "devnet.md"), f"{path.name} starts a second node: `{command}`")
            check(not re.search(r"\bcurl (?!-f)", command), f"{path.name} has curl without -f: `{command}`")


if __name__ == "__main__":
    on_both_kinds = [follow(page, storage) for page in ON_BOTH_KINDS for storage in ("warm", "market")]
    run_tests([*map(follow, GUIDES), *on_both_kinds, the_other_pages_name_real_commands_and_options,
               the_guides_use_the_one_node_and_their_requests_can_fail])
