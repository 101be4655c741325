"""What recording a release and checking it share: the data folder's options and files, and the form of the answers."""
import functools
import random
import re

from support.harness import ROOT, devnet_node, test_tree, weir
from support.node.faults import run_weir
from support.releases import released_features

RELEASES = ROOT / "tests/data/released"
PASSPHRASE = "the passphrase of a test fixture"
# Nothing may expire, however old the recording is when it is opened.
NODE_OPTIONS = ("--private-webhooks", "--journal", "0d", "--keep-jobs-for", "0d")
UNVERSIONED_ROUTES = ("/", "/health", "/ready", "/metrics")


def open_node(folder):
    return devnet_node(folder, *NODE_OPTIONS, *released_features.options(folder), "--swarm", "/ip4/127.0.0.1/tcp/0",
                       WEIR_WALLET_PASSPHRASE=PASSPHRASE)


def files_of(name):
    """The files of each content of the data folder, generated from its name."""
    if name == "large":  # a loose block; compressible, to keep the archive small
        return {"large.bin": bytes(range(251)) * 1200}
    return test_tree(name, files=3, size=300)


def tenant_bytes(name):
    return random.Random(name).randbytes(2000)


@functools.cache
def flags_of(command):
    """The flags in a command's help, or None if there is no such command."""
    done = run_weir(*command.split(), "--help")
    if done.returncode != 0 or f"weir {command}" not in done.stdout:
        return None
    return sorted(set(re.findall(r"(?<![\w-])(?:--[a-z][\w-]*|-[a-zA-Z](?= is short|, --))", done.stdout)))


def metric_names(api):
    return sorted(re.findall(r"^# TYPE (\S+)", api.request("GET", "/metrics", raw=True).decode(), re.M))


def answer_to(api, query):
    return api.get(query) if query.startswith("/") else weir(api, *query.split())


def fields_of(value, path=""):
    """The path and JSON type of every field that is not null, as in `.items[].id:str`."""
    if isinstance(value, dict):
        return {field for key, member in value.items() for field in fields_of(member, f"{path}.{key}")} | {f"{path}:object"}
    if isinstance(value, list):
        return {field for item in value for field in fields_of(item, f"{path}[]")} | {f"{path}:array"}
    return set() if value is None else {f"{path}:{'number' if type(value) in (int, float) else type(value).__name__}"}


def stored_records(api):
    """The members of the stored records that no passing of time changes."""
    members = {"contents": "id cid name size owner bucket copies", "buckets": "id name", "pins": "cid name",
               "pieces": "cid paddedSize", "deals": "uuid id piece provider state start end",
               "wallets": "addr name isDefault", "tokens": "name owner", "ffs/instances": "id name"}
    return {table: sorted(" ".join(str(item[name]) for name in names.split()) for item in api.everything(f"/api/v1/{table}"))
            for table, names in members.items()}
