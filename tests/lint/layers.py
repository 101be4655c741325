#!/usr/bin/env python3
"""A file includes only rooms to its left: messages <- storage <- actors | adapters <- node.

messages/types knows nothing but std; adapters/devnet is reached only from
node/ and tests/; nlohmann/json only in adapters/json/value.cpp; Cap'n Proto only
in adapters/rpc and node/api/rpc; LevelDB only in storage/; libuv only in adapters/.
The folders of node/ are layers too: support <- config <- operations <- api <- runtime <- cli.
"""
import re

from common import finish, relative, tracked

MAY = {
    "messages/types": {"messages/types"},
    "messages": {"messages"},
    "storage": {"messages/types", "storage"},
    "actors": {"messages", "storage", "actors"},
    "adapters": {"messages", "storage", "adapters"},
    "node": {"messages", "storage", "actors", "adapters", "node", "webui"},
    "webui": {"webui", "messages/types"},
}
NODE_LAYERS = ["support", "config", "operations", "api", "runtime", "cli"]
FOREIGN = {
    "nlohmann/": ("adapters/json/value.cpp",),  # everything else uses json::value and json::writer
    "leveldb/": ("storage",),
    "uv.h": ("adapters",),
    "curl/": ("adapters",),
    "llhttp": ("adapters",),
    "capnp/": ("adapters/rpc", "node/api/rpc", "messages/rpc"),
    "kj/": ("adapters/rpc", "node/api/rpc", "messages/rpc"),
    "openssl/": ("storage", "adapters"),
    "secp256k1": ("storage",),
    "nettle/": ("storage",),
    "spdlog/": ("messages/support", "node"),  # log lines: messages/support/log.hpp
    "caf/": ("messages/actors", "actors", "adapters", "node"),
}
INCLUDE = re.compile(r'^\s*#\s*include\s*([<"])([^>"]+)[>"]', re.M)


def room_of(path):
    for room in MAY:
        if path.startswith(room + "/"):
            return room
    return None


def node_layer(path):
    parts = path.split("/")
    return NODE_LAYERS.index(parts[1]) if parts[0] == "node" and parts[1] in NODE_LAYERS else None


complaints = []
for path in tracked(".hpp", ".cpp", ".h"):
    name = relative(path)
    room = room_of(name)
    if room is None or name.endswith("/pch.hpp"):  # compiled for the rooms above it too; nobody includes it
        continue
    for quote, target in INCLUDE.findall(path.read_text()):
        if quote == '"':
            if target.startswith("adapters/devnet/") and not name.startswith(("node/", "adapters/devnet/")):
                complaints.append(f"{name} includes {target}: only node/ and tests/ may know the devnet")
            elif not any(target.startswith(allowed + "/") for allowed in MAY[room]):
                complaints.append(f"{name} includes {target}: {room}/ may not know that room")
            elif None not in (node_layer(name), node_layer(target)) and node_layer(name) < node_layer(target):
                complaints.append(f"{name} includes {target}, which is in a higher layer of node/")
        else:
            for prefix, rooms in FOREIGN.items():
                if target.startswith(prefix) and not (name + "/").startswith(tuple(r + "/" for r in rooms)):
                    complaints.append(f"{name} includes <{target}>: allowed only in {', '.join(rooms)}")
finish("layers", complaints)
