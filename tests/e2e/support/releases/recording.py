"""What recording a release and checking it share: the data folder's options, files and records."""
import random

from support.harness import ROOT, devnet_node, test_tree
from support.releases import released_features

RELEASES = ROOT / "tests/data/released"
PASSPHRASE = "the passphrase of a test fixture"
# Nothing may expire, however old the recording is when it is opened.
NODE_OPTIONS = ("--private-webhooks", "--journal", "0d", "--keep-jobs-for", "0d")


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


def stored_records(api):
    """The members of the stored records that no passing of time changes."""
    members = {"contents": "id cid name size owner bucket copies", "buckets": "id name", "pins": "cid name",
               "pieces": "cid paddedSize", "deals": "uuid id piece provider state start end",
               "wallets": "addr name isDefault", "tokens": "name owner", "ffs/instances": "id name"}
    return {table: sorted(" ".join(str(item[name]) for name in names.split()) for item in api.everything(f"/api/v1/{table}"))
            for table, names in members.items()}
