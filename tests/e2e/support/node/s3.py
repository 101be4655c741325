"""A node that serves the S3 API, and clients with its keys."""
import contextlib
import random

from support.clients.s3 import S3
from support.harness import Process, devnet_node, weir
from support.values import MIB

S3_LISTENER = ("--s3", "127.0.0.1:0")
LARGE = random.Random(1).randbytes(5 * MIB + 11)


def client(node, api, *options):
    key = weir(api, "s3", "key", "new", *options)[0]
    return S3(node.addresses["s3"], key["accessKey"], key["secretKey"])


@contextlib.contextmanager
def node_with_bucket(folder):
    with devnet_node(folder, "--s3", "127.0.0.1:0", "--s3-domain", "s3.test") as (node, api, watch):
        s3 = client(node, api)
        s3("PUT", "/bucket").expect(200)
        yield node, api, watch, s3


def s3_client(node: Process, key: dict) -> S3:
    return S3(node.addresses["s3"], key["accessKey"], key["secretKey"])
