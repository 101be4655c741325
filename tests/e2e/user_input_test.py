#!/usr/bin/env python3
"""Files as people save them, tokens that must not be dropped, and text that must stay text."""
import csv
import hashlib
import json
import os
import subprocess
import urllib.error

from support.harness import DEADLINE, WEIR, check, devnet_node, run_tests, weir

KEY = "8f2a55949038a9610f50fb23b5883af3b4ecb3c3bb792cbcefbd1542c692be63"
# The file "lock" of a key store that the released version sealed, for each content of the passphrase file.
RELEASED_LOCKS = {
    b"\xef\xbb\xbfcorrect horse\r\n":
        "weir-lock-1 scrypt 2f2f5e0ffaf982c57d30efd5bd53b30e 60065fee60e79304143853c9fed4f25665f244"
        "d49251fe601298461f628ef857b82f83c0899d1dddb4435ba52478496500c34e2fb3f39afd57aeee02\n",
    b" correct horse \n":
        "weir-lock-1 scrypt a4a31d473fd543d6961eede483c39231 0bc054bc502d69515b59792ded10036d1be58b"
        "4c65f0164f90806652dd5c9bb1ac34f39b20d6a38ef18bd3a70a8f7708d8ebbfe8990daeb0a32e6261\n",
    "\ufeffcorrect horse\r\n".encode("utf-16-be"):
        "weir-lock-1 scrypt 84ff691273e8df0ab88b8054dc46ee33 a4b52d267e9bac6c134c5ea75eb65566f41a0f"
        "a5045e5967be0778af57a78244713974526bf76c538e53348df6ff8a9233a86566a3772fc5842e3efd\n",
}


def run(*arguments, stdin=b"", **environment):
    return subprocess.run([str(WEIR), *map(str, arguments)], input=stdin, capture_output=True, timeout=DEADLINE,
                          env=dict(os.environ, **environment), check=False)


def as_saved(text):
    """The same text from Notepad, PowerShell, an old Mac and a careless paste."""
    crlf = text.replace("\n", "\r\n")
    return [crlf.encode("utf-8-sig"), crlf.encode("utf-16"), text.replace("\n", "\r").encode(),
            ("\n  " + text.replace("\n", " \n\n")).encode()]


def make_cars(folder, *names):
    (folder / "cars").mkdir()
    for name in names:
        (folder / "source").write_text(name * 300)
        weir(None, "car", "create", folder / "source", "-o", folder / "cars" / name)
    weir(None, "offline", "manifest", folder / "cars", "-o", folder / "m.csv")
    return (folder / "m.csv").read_text()


def manifests_from_spreadsheets_and_editors(folder):
    text = make_cars(folder, "a.car", "\u00e9.car")
    head, first, second = text.splitlines()
    objects = weir(None, "offline", "manifest", folder / "cars")
    forms = [text.replace(",", ";"), text.replace(",", "\t"), text.replace(",", " , "), text.replace("\u00e9", "e\u0301"),
             f"Shipment 7,,,,\n,,,,\n{head.upper().replace('_', ' ')}\n{first},,\n,,,,\n{second}\n",
             f'{head},notes\n{first},"two\nlines"\n{second}\n', f"{head}\n{first}\n\ufeff{head}\n{second}\n",
             text.replace(",2048", ',"2,048"'), json.dumps(objects, indent=2),
             "\n".join(json.dumps(o, indent=2) for o in objects)]
    for data in as_saved(text) + [text.encode("cp1252")] + [form.encode() for form in forms]:
        done = run("offline", "verify", "-", folder / "cars", stdin=data)
        check(done.stdout.startswith(b"2 of 2"), f"{data}: {done.stdout} {done.stderr}")
    for form, cause in [(f"{head}\n\n{first.replace(',2048', ',2.05E+03')}\n", b"Line 3"),
                        (f"{first}\n{head}\n{second}\n", b"Line 1"), (f"{head},piece_cid\n", b"twice"),
                        (json.dumps(objects)[:-1], b"not closed")]:
        done = run("offline", "verify", "-", folder / "cars", stdin=form.encode())
        check(done.returncode == 1 and cause in done.stderr, f"{form}: {done.stderr}")


def names_in_a_manifest_are_no_formulas(folder):
    names = ["=cmd().car", "+1.car", "-2.car", "@a.car", " =b.car"]
    cells = [row["filename"] for row in csv.DictReader(make_cars(folder, *names).splitlines())]
    check(sorted(cells) == sorted("./" + name for name in names), f"the cells are {cells}")
    check(run("offline", "verify", folder / "m.csv", folder / "cars").returncode == 0, "the files are not found")


def proofs_may_be_indented(folder):
    make_cars(folder, "a.car", "b.car")
    weir(None, "piece", "aggregate", folder / "cars/a.car", folder / "cars/b.car", "-o", folder / "piece")
    for data in as_saved(json.dumps(weir(None, "piece", "prove", folder / "piece"), indent=1)):
        done = run("piece", "verify", "-", stdin=data)
        check(done.stdout.startswith(b"Verified 2 proofs"), f"{done.stderr}")


def passphrases_open_in_every_encoding(folder):
    with devnet_node(folder):
        pass
    file = folder / "passphrase"
    file.touch(0o600)

    def opens(content):
        file.write_bytes(content)
        return run("wallet", "passphrase", "--data", folder / "node", "--wallet-key-file", file, "--new", file).returncode == 0

    for content, lock in RELEASED_LOCKS.items():
        (folder / "node/keys/lock").write_text(lock)
        check(opens(content), f"a store that the released version sealed with {content} does not open")
        check(opens(b"correct horse\n"), f"after {content}, the plain passphrase does not open the store")
    check(not opens(b"correct  horse"), "another passphrase opens the store")


def a_token_is_used_or_refused(folder):
    with devnet_node(folder) as (_, api, _watch):
        token = weir(api, "token", "new", "bob")[0]["token"]
        api.upload("of-the-operator", {"a": b"a"})
        for given in (token + "\r", "\ufeff" + token, f"Bearer {token} "):
            done = run("ls", "--api", api.base, WEIR_TOKEN=given)
            check(done.returncode == 0 and b"operator" not in done.stdout, f"{given!r}: {done.stdout} {done.stderr}")
        for given in ("", "\r", f"{token}\r\nsecond", f'"{token}"'):
            done = run("ls", "--api", api.base, "--token", given)
            check(done.returncode != 0 and token.encode() not in done.stderr, f"{given!r}: {done.stdout} {done.stderr}")
        try:
            api.request("GET", "/api/v1/contents", headers={"Authorization": ""})
            check(False, "an empty Authorization header is the operator")
        except urllib.error.HTTPError as refusal:
            check(refusal.code == 401, f"status {refusal.code}")


def no_error_repeats_a_secret_in_the_wrong_place(folder):
    with devnet_node(folder) as (node, api, _watch):
        token = weir(api, "token", "new", "bob")[0]["token"]
        words = weir(api, "wallet", "seed", "show", "--yes")[0]["words"]
        start = ("node", "--data", folder / "other", "--api", "127.0.0.1:0", "--gateway", "127.0.0.1:0", "--pieces",
                 "127.0.0.1:0")
        cases = [(secret, arguments) for secret in (KEY, token, words) for arguments in (
            (secret,), ("status", secret), ("add", secret), ("wallet", "import", secret), ("wallet", "export", secret, "--yes"),
            ("wallet", "send", secret, "1FIL"), ("wallet", "send", "f01000", secret), ("token", "rm", secret))]
        cases += [("my passphrase", (*start, "--wallet-key-file", "my passphrase")),
                  ("my passphrase", ("wallet", "passphrase", "--data", folder / "node", "--new", "my passphrase"))]
        for secret, arguments in cases:
            done = run(*arguments, WEIR_API=api.base)
            check(done.returncode != 0 and secret[:20].encode() not in done.stdout + done.stderr, f"{arguments}: {done.stderr}")
        try:
            api.get("/api/v1/wallets/" + KEY)
            check(False, "a key is an address")
        except urllib.error.HTTPError as refusal:
            check(KEY.encode() not in refusal.read(), "the API repeats the key")
    check(not any(secret in node.log.read_text() for secret in (KEY, token, words)), "the log has a secret")


def typed_values_reach_the_node(folder):
    (folder / "weir.toml").write_bytes("ffs-first-funds = 1\r\n".encode("utf-16"))
    with devnet_node(folder, "--config", folder / "weir.toml") as (node, api, _watch):
        check("1 attoFIL" in str(api.get("/api/v1/conditions")), "no condition about an amount without a unit")
        (folder / "file").write_text("x")
        weir(None, "car", "create", folder / "file", "--profile", "unixfs-v0-2015", "-o", folder / "file.car")
        old = weir(api, "dag", "import", folder / "file.car")[0]["cid"]
        new = "f01701220" + hashlib.sha256(b"\x0a\x07\x08\x02\x12\x01x\x18\x01").hexdigest()
        check(weir(api, "status", f" ipfs://{new}/")[0]["cid"] == old, "the other version names another content")
        weir(api, "pin", "add", f"/ipfs/{old}")
        weir(api, "pin", "rm", f"ipfs://{new}")
        check(weir(api, "pin", "ls") == [], "the pin stays")
        address = weir(api, "wallet", "new")[0]["addr"]
        for data in as_saved(weir(api, "wallet", "export", address, "--yes")[0]["secret"] + "\n"):
            check(run("wallet", "import", "-", stdin=data, WEIR_API=api.base).stdout.decode().strip() == address, f"{data}")
        config = {"cold": {"filecoin": {"replicationFactor": "3"}}}
        done = run("ffs", "config", "--node", "--config", "-", "--set", "cold.dealMinDuration=200d", "--json",
                   stdin=json.dumps(config).encode("utf-16"), WEIR_API=api.base)
        cold = json.loads(done.stdout or done.stderr)["cold"]
        check((cold["repFactor"], cold["dealMinDuration"]) == (3, 200 * 2880), f"{cold}")


def control_characters_reach_no_terminal_or_log(folder):
    name = "a\u009b31m\u202eb"
    (folder / name).mkdir()
    with devnet_node(folder / name, "--log-level", "debug") as (node, api, _watch):
        api.upload(name, {"a": b"a"})
        table, objects = (run("ls", *more, WEIR_API=api.base).stdout for more in ((), ("--json",)))
    check(b"a\\xc2\\x9b31m\\xe2\\x80\\xaeb" in table, f"the table is {table}")
    check(objects.isascii() and json.loads(objects)["name"] == name, f"the JSON is {objects}")
    log = node.log.read_text()
    check("a\\xc2\\x9b31m" in log and "\u009b" not in log, f"the log is {log}")


if __name__ == "__main__":
    run_tests([manifests_from_spreadsheets_and_editors, names_in_a_manifest_are_no_formulas, proofs_may_be_indented,
               passphrases_open_in_every_encoding, a_token_is_used_or_refused,
               no_error_repeats_a_secret_in_the_wrong_place, typed_values_reach_the_node,
               control_characters_reach_no_terminal_or_log])
