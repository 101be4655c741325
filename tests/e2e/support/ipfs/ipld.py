"""Builds IPLD blocks and CARs as other tools write them, without using Weir's code."""
import base64
import hashlib

RAW, DAG_PB, DAG_CBOR, DAG_JSON, CBOR, JSON = 0x55, 0x70, 0x71, 0x129, 0x51, 0x200
PLACEHOLDER = b"\x01\x55\x00\x00"  # bafkqaaa


def varint(n):
    return bytes([n]) if n < 128 else bytes([n & 127 | 128]) + varint(n >> 7)


def block(codec, data):
    """Returns the pair (CID, bytes)."""
    return b"\x01" + varint(codec) + b"\x12\x20" + hashlib.sha256(data).digest(), data


def inlined(codec, data):
    return b"\x01" + varint(codec) + b"\x00" + varint(len(data)) + data, data


def text(cid):
    return "b" + base64.b32encode(cid).decode().lower().rstrip("=")


def field(number, data):
    return bytes([number << 3 | 2]) + varint(len(data)) + data


def dag_pb(links, data):
    """`links` maps names to blocks."""
    encoded = b"".join(field(2, field(1, target[0]) + field(2, name)) for name, target in sorted(links.items()))
    return block(DAG_PB, encoded + field(1, data))


def directory(links):
    return dag_pb(links, b"\x08\x01")


def cbor_link(cid):
    size = len(cid) + 1
    return b"\xd8\x2a" + (bytes([0x40 + size]) if size < 24 else bytes([0x58, size])) + b"\x00" + cid


def frames(blocks):
    return b"".join(varint(len(cid) + len(data)) + cid + data for cid, data in blocks)


def car(roots, blocks):
    header = b"\xa2\x65roots" + bytes([0x80 + len(roots)]) + b"".join(map(cbor_link, roots)) + b"\x67version\x01"
    return varint(len(header)) + header + frames(blocks)


def read_blocks(data):
    """Returns the blocks of a CAR version 1 whose CIDs have 36 bytes."""
    found, at = [], 0
    while at < len(data):
        size = shift = 0
        while True:
            byte, at = data[at], at + 1
            size, shift = size | (byte & 127) << shift, shift + 7
            if byte < 128:
                break
        found.append((data[at:at + 36], data[at + 36:at + size]))
        at += size
    return found[1:]
