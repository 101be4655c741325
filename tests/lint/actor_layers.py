#!/usr/bin/env python3
"""A domain of actors/ includes only those before it in DOMAINS, so they form no cycle. The same holds for its listed parts.
Nor does it call upwards through a function that it declares and a higher one defines.

The files directly in actors/ wire the tree and may include all of them. actors/model declares every table of actors/,
and it defines no actor, sends no message and commits nothing. The folders of tests/actors and tests/e2e are named after domains.
"""
import re

from common import finish, relative, tracked

MAX_DOMAINS = 18
REST = ""  # the files of a domain that are in none of its listed parts
DOMAINS = {  # lowest first, as in the architecture page
    "support": [REST],
    "model": [REST],
    "records": [REST],
    "store": ["holdings", "member_copies", "piece_reader", "pieces", "encryption", "checks", "content", "local_store", "retrieval"],
    "buckets": [REST],
    "ipfs": [REST],
    "datasets": [REST, "replication"],
    "collections": ["folder_sync", REST],
    "recovery": [REST],
    "vaults": [REST],
    "filecoin": ["wallet", "providers", "deals", "warm"],
    "ffs": [REST, "ffs_settings"],
    "accounts": ["credentials", "users"],
    "cluster": [REST],
    "disk": [REST],
    "jobs": [REST],
    "backup": [REST],
    "health": ["risks", REST],
}
LAYERS = [(domain, part) for domain, parts in DOMAINS.items() for part in parts]
INCLUDE = re.compile(r'\s*#\s*include\s*"(actors/[^"]+)"')
ACTOR_CODE = re.compile(r"\b(caf::\w+|spawn\w*|request_context|WEIR_AWAIT\w*|public service)\b|\btask<|\bcommits\.commit\(")
TABLE = re.compile(r"\bstruct (records::)?table_of<")
FUNCTION = re.compile(r"^(?!using |static_assert)(?:[\w:<>,&*]+ )+(\w+)\([^;{]*\)\s*([;{])", re.MULTILINE)  # outside classes


def layer_of(name: str) -> tuple[str, str]:
    _, domain, part, *_ = *name.split("/"), REST
    return domain, part if part in DOMAINS.get(domain, []) else REST


def rank(name: str) -> int:
    return LAYERS.index(layer_of(name)) if layer_of(name) in LAYERS else len(LAYERS)


sources = {relative(path): path for path in tracked(".hpp", ".cpp", ".py")}
files = {name: path for name, path in sources.items() if name.startswith("actors/")}
layers = {layer_of(name) for name in files if name.count("/") > 1}
test_folders = {tuple(name.split("/")[1:3]) for name in sources if name.startswith(("tests/actors/", "tests/e2e/")) and name.count("/") > 2}
complaints = [f"the sources in actors/{domain}/{part} have no place in DOMAINS" for domain, part in sorted(layers - set(LAYERS))]
complaints += [f"DOMAINS names actors/{domain}/{part}, which has no sources" for domain, part in LAYERS if (domain, part) not in layers]
complaints += [f"tests/{kind}/{folder} is not named after a domain" for kind, folder in sorted(test_folders) if folder not in DOMAINS]
if len(DOMAINS) > MAX_DOMAINS:
    complaints.append(f"actors/ has {len(DOMAINS)} domains, and the limit is {MAX_DOMAINS}: make one a subfolder of another")
for name, path in files.items():
    in_model = name.startswith("actors/model/")
    for number, line in enumerate(path.read_text().splitlines(), 1):
        code = line.partition("//")[0]
        if (include := INCLUDE.match(code)) and rank(include[1]) > rank(name):
            complaints.append(f"{name}:{number} includes {include[1]}, which is in a higher layer")
        if in_model and (found := ACTOR_CODE.search(code)):
            complaints.append(f"{name}:{number} uses `{found[0]}`: actors and their messaging belong above actors/model")
        if not in_model and TABLE.search(code):
            complaints.append(f"{name}:{number} declares a table: move the record to actors/model")
declared, defined = {}, {}
for name in sorted(files, key=rank):
    for function, end in FUNCTION.findall(files[name].read_text()):
        (declared if end == ";" else defined).setdefault(function, name)
complaints += [f"{name} declares `{function}`, which {defined[function]} defines in a higher layer: pass it in instead"
               for function, name in declared.items() if rank(defined.get(function, name)) > rank(name)]
finish("actor_layers", complaints)
