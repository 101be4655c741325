#!/usr/bin/env python3
"""What users of Kubo, git and rclone expect of the command line: help, names, ls and cat, add, and safe removal."""
import base64
import hashlib
import json
import os
import shutil
import subprocess

from support.harness import DEADLINE, WEIR, Skipped, check, devnet_node, run_tests, same_trees, weir, write_tree

PHOTOS = {"notes.txt": b"notes\n", "2024/a.jpg": b"a" * 300_000, "2024/deep/b.jpg": b"b" * 1000}


def run(api, *words, expect=0, stdin=""):
    """Runs a command in text mode, with --api before the command; returns its standard output and error."""
    command = [str(WEIR), *(["--api", api.base] if api else []), *map(str, words)]
    done = subprocess.run(command, capture_output=True, text=True, timeout=DEADLINE, input=stdin, check=False)
    check(done.returncode == expect, f"{words} exited with {done.returncode}: {done.stdout}{done.stderr}")
    return done.stdout, done.stderr


def help_fits_one_screen_and_lists_values(_):
    text = run(None, "--help")[0]
    lines = text.splitlines()
    check(len(lines) <= 25 and max(map(len, lines)) <= 80, text)
    commands = [line["command"] for line in weir(None, "help")]
    words = text.replace(",", " ").split()
    check(all(name.split()[0] in words for name in commands), f"a command is missing from {text}")
    everything = run(None, "help", "--all")[0]
    check(all(f"\n  {name}" in everything for name in commands), everything)
    check("one of: local, provider" in " ".join(run(None, "get", "-h")[0].split()), "--from does not list its values")
    check("1.5GiB" in run(None, "bucket", "create", "--help")[0], "--size does not show its units")
    check("devnet advance" in run(None, "devnet", "--help")[0], "devnet does not list its subcommands")
    check(json.loads(run(None, "--json", "-V")[0])["version"], "no version")
    check("Unknown option -x." in run(None, "add", "-x", "a", expect=2)[1], "the option is not named as typed")


def a_node_ends_its_start_with_the_dashboard_and_ready(folder):
    listeners = [word for name in ("api", "gateway", "pieces") for word in (f"--{name}", "127.0.0.1:0")]
    with subprocess.Popen([WEIR, "node", "--data", folder / "node", *listeners, "--no-require-token"], stdout=subprocess.PIPE,
                          stderr=subprocess.DEVNULL, text=True) as node:
        try:
            lines = []
            while (line := node.stdout.readline()) not in ("ready\n", ""):
                lines.append(line.split())
        finally:
            node.terminate()
    check(line == "ready\n" and lines[-1] == ["dashboard", dict(lines)["api"]], f"{lines}")


def names_and_prefixes_select_contents(folder):
    with devnet_node(folder) as (_, api, _):
        photos = api.upload("photos", PHOTOS)
        other = api.upload("other", {"x": b"x"})
        for name in ("photos", photos["id"][:13], photos["cid"][:20]):
            check([c["id"] for c in weir(api, "status", name)] == [photos["id"]], f"{name} selects another content")
        check("More than one content" in run(api, "status", "bafy", expect=1)[1], "an ambiguous prefix is accepted")
        check("No content has this name" in run(api, "status", "nothing", expect=1)[1], "an unknown name is not reported")
        api.upload(photos["id"], {"y": b"named like an id"})
        api.upload(photos["cid"][:20], {"y": b"named like a prefix"})
        check(weir(api, "status", photos["id"])[0]["name"] == "photos", "a name wins over an exact id")
        check(weir(api, "status", photos["cid"][:20])[0]["name"] == photos["cid"][:20], "a prefix wins over a name")

        for prefix in (other["id"][:13], other["cid"][:20]):
            check("accepts no prefix" in run(api, "rm", prefix, expect=1)[1], "rm accepts a prefix")
        run(api, "rm", "other/x", expect=1)
        api.upload("twin", {"x": b"1"})
        api.upload("twin", {"x": b"2"})
        check("More than one content" in run(api, "rm", "twin", expect=1)[1], "rm accepts an ambiguous name")
        token = weir(api, "token", "new", "ann")[0]["token"]
        run(api, "--token", token, "add", "-", "--name", "diary", stdin="mine")
        run(api, "rm", "diary", expect=1)
        run(api, "--token", token, "status", "photos", expect=1)
        check(len(weir(api, "ls")) == 7, "a refused command removed something")
        run(api, "rm", "diary", "--owner", "ann")

        api.upload("same bytes", {"x": b"x"})
        check("would remove 'other'" in run(api, "rm", "other", "--dry-run")[0], "the dry run does not say what it would do")
        check(weir(api, "rm", "other", "-n")[0]["dryRun"] and len(weir(api, "ls")) == 7, "a dry run removed something")
        run(api, "pin", "add", "other", "--name", "kept")
        out, err = run(api, "rm", "other")
        check(out.startswith(other["cid"] + "  removed 'other'") and "Left: a pin of local" in err, out + err)
        check([c["name"] for c in weir(api, "status", other["cid"])] == ["same bytes"], "rm by name removed another content")
        run(api, "pin", "rm", "kept", "--dry-run")
        check("Left: 1 content with this CID" in run(api, "pin", "rm", "kept")[1] and not weir(api, "pin", "ls"), "the pin stays")
        run(api, "token", "rm", "missing", "--dry-run", expect=1)
        run(api, "token", "rm", "ann", "--dry-run")
        check(run(api, "token", "rm", "ann")[0] == "ann  removed the token\n", "the token was gone after a dry run")


def ls_cat_and_get_take_paths_and_inner_cids(folder):
    with devnet_node(folder) as (_, api, watch):
        root = api.upload("photos", PHOTOS)["cid"]
        rows = [line.split() for line in run(api, "ls", root)[0].splitlines()]
        check([row[-1] for row in rows] == ["NAME", "2024/", "notes.txt"], f"{rows}")
        check(run(api, "cat", "photos/notes.txt", f"/ipfs/{root}/notes.txt")[0] == "notes\nnotes\n", "cat prints other bytes")
        check("This is a folder" in run(api, "cat", root, expect=1)[1], "cat prints a folder")
        year, inner = rows[1][0], weir(api, "ls", "photos/2024/deep")[0]["cid"]

        def read_inner_cids(out):
            check(run(api, "cat", inner)[0] == "b" * 1000 == run(api, "cat", f"{year}/deep/b.jpg")[0], "an inner CID gives other bytes")
            run(api, "get", year, "-o", folder / out)
            check(same_trees(folder / out, folder / "in/2024"), "an inner folder differs")

        write_tree(folder / "in", PHOTOS)
        read_inner_cids("local")
        token = weir(api, "token", "new", "ann")[0]["token"]
        check("not-found" in run(api, "--token", token, "cat", inner, expect=1)[1], "another user reads an inner CID")

        bucket = weir(api, "bucket", "ls")[0]["id"]
        run(api, "offload", "photos", "--dry-run", expect=1)
        run(api, "bucket", "close", bucket[:13])
        watch.wait_for(lambda event: event["kind"] == "content.active")
        deal = weir(api, "deal", "ls")[0]
        check(weir(api, "deal", "show", deal["uuid"][:30])[0]["uuid"] == deal["uuid"], "a deal's prefix selects another")
        check(weir(api, "piece", "show", deal["piece"][:16])[0]["cid"] == deal["piece"], "a piece's prefix selects another")
        run(api, "offload", "photos", "--dry-run")
        check(weir(api, "status", "photos")[0]["local"], "a dry run offloaded it")
        check("Left: 6 active deals" in run(api, "offload", "photos")[1], "offload does not say what is left")
        read_inner_cids("offloaded")


def add_excludes_warns_and_takes_profiles(folder):
    project = folder / "project"
    write_tree(project, {"main.c": b"int main;", "build/out.o": b"o", "logs/a.log": b"a", ".env": b"SECRET=1", ".git/HEAD": b"ref",
                         "tls/server.key": b"key"})
    with devnet_node(folder) as (_, api, _):
        out, err = run(api, "add", "-r", project)
        check(all(text in err for text in ("may hold secrets", ".env", ".git", "tls/server.key", "Hidden files are included")), err)
        check(out.split()[0] == weir(None, "cid", project)[0]["cid"], "hidden files are not included")
        out, err = run(api, "add", "-rq", project, "--exclude", ".*", "--exclude", "*.key")
        check(len(out.split()) == 1 and not err, f"-q prints more than the CID: {out}{err}")

        os.mkfifo(project / "build/pipe")
        (folder / "ignore").write_text("# generated\nbuild/\n*.log\n")
        write_tree(folder / "wanted", {"main.c": b"int main;"})
        (folder / "wanted/logs").mkdir()
        for profile in ("unixfs-v1-2025", "unixfs-v0-2015"):
            out, err = run(api, "add", project, "--profile", profile, "--ignore-file", folder / "ignore",
                           "--exclude", ".*", "--exclude", "/tls")
            check(out.split()[0] == weir(None, "cid", "--profile", profile, folder / "wanted")[0]["cid"], f"{profile} gives {out}")
            check("Excluded 5 paths" in err and "logs/a.log" in err and "secrets" not in err and "differs" not in err, err)
        old_style = out.split()[0]
        check(weir(api, "status", old_style[:12])[0]["cid"] == old_style, "a prefix of a CIDv0 selects nothing")
        piped = run(api, "add", "-q", "--profile", "unixfs-v0-2015", "-", stdin="hello world\n")[0]
        check(piped == "QmT78zSuBmuS4z925WZfrqQ1qHaJ56DQaTfyMUF7F8ff5o\n", f"Kubo's well-known CID is not {piped}")


def exclude_patterns_mean_what_they_mean_to_git(folder):
    if not shutil.which("git"):
        raise Skipped("git is not installed")
    tree = folder / "tree"
    names = ["a.txt", "b.tmp", "keep.tmp", "#hash", "!bang", "space ", "doc/a.txt", "doc/x/y/z.pdf", "doc/z.pdf", "src/doc/z.pdf",
             "src/build", "build/keep.tmp", "lib/x/one", "lib/two", "abc/d"]
    write_tree(tree, dict.fromkeys(names, b"x"))
    cases = ["*.tmp\n!keep.tmp", "build/\n!keep.tmp", "/a.txt\n#hash", "\\#hash\n\\!bang\nspace\\ \nb.tmp  ", "doc/**/*.pdf",
             "**/doc/z.pdf", "lib/**\n!lib/two", "/*\n!/src", "doc/*.pdf\n[a-b].t?t", "a*/\nx/"]
    git = ["git", "--git-dir", folder / "git", "--work-tree", tree]
    subprocess.run([*git, "init", "-q"], check=True, capture_output=True)
    with devnet_node(folder) as (_, api, _):
        for number, patterns in enumerate(cases):
            (folder / "ignore").write_text(patterns + "\n")
            listed = subprocess.run([*git, "ls-files", "-oz", "-X", folder / "ignore"], check=True, capture_output=True,
                                    text=True, cwd=tree)
            out = folder / f"out{number}"
            run(api, "get", run(api, "add", "-q", tree, "--ignore-file", folder / "ignore")[0].strip(), "-o", out)
            added = {str(path.relative_to(out)) for path in out.rglob("*") if path.is_file()}
            check(added == set(listed.stdout.split("\0")[:-1]), f"{patterns!r}: git keeps {listed.stdout!r}, and weir {added}")


def ffs_takes_names_and_reports_removals(folder):
    write_tree(folder / "photos", PHOTOS)
    with devnet_node(folder) as (_, api, _):
        team = weir(api, "ffs", "create", "team-a")[0]
        of_team = ("--instance", "team-a")
        cid = run(api, "ffs", "stage", folder / "photos", *of_team)[0].strip()
        job = run(api, "ffs", "push", "photos", "--set", "cold.repFactor=2", *of_team)[0].strip()
        for _ in ("while it runs", "after its end"):
            last = run(api, "ffs", "watch", job[:30], "--until-done", "--instance", team["id"][:13])[0].splitlines()[-1]
            check(last.split()[:2] == [job, "done"], last)
        run(api, "ffs", "watch", "--until-done", *of_team)
        summary = run(api, "--token", team["token"], "ffs", "cid", cid[:20], *of_team)[0]
        check(len(summary.splitlines()) <= 12 and "2 active deals, 2 wanted" in summary and f"{job}  done" in summary, summary)
        check("dealMinDuration" in run(api, "ffs", "cid", cid, "--verbose", *of_team)[0], "--verbose omits fields")
        failing = run(api, "ffs", "stage", folder / "photos/2024/a.jpg", "--push", "--set", "cold.maxPrice=1", *of_team)[0].split()[1]
        run(api, "ffs", "watch", job, failing, "--until-done", *of_team, expect=1)
        run(api, "ffs", "remove", cid, "--dry-run", *of_team, expect=1)
        limits = weir(api, "ffs", "limit", "team-a", "--bytes", "1GiB", "--spend", "5FIL")[0]["limits"]
        check(limits == {"bytes": 1 << 30, "jobs": 0, "spend": str(5 * 10**18)}, f"{limits}")

        staged = run(api, "ffs", "stage", folder / "photos/notes.txt", *of_team)[0]
        check(staged in run(api, "ffs", "gc", "--older-than", "0", "--dry-run")[0], "the dry run lists other CIDs")
        check(staged in run(api, "ffs", "gc", "--older-than", "0")[0], "the dry run removed the staged data")

        check(team["wallet"] not in run(api, "wallet", "ls")[0], "an instance's address is listed without --all")
        check(team["wallet"] in next(line for line in run(api, "wallet", "ls", "--all")[0].splitlines() if line.endswith("team-a")),
              "--all does not list the instance's address")
        run(api, "ffs", "rm", team["id"][:13], "--yes", expect=1)
        check("would remove the instance 'team-a'" in run(api, "ffs", "rm", "team-a", "--dry-run")[0], "the dry run says nothing")
        check("This deletes the instance 'team-a'" in run(api, "ffs", "rm", "team-a", expect=2)[1], "it does not ask")
        out, err = run(api, "ffs", "rm", "team-a", "--yes")
        check("2 CIDs, 1 token" in out and team["wallet"] in err and "Left: 2 copies. Providers keep" in err, out + err)
        check(not weir(api, "ffs", "ls"), "the instance stays")
        check(f"{team['id']} (deleted)" in run(api, "wallet", "ls", "--all")[0], "the funds of a deleted instance are out of sight")


def the_deletion_of_an_owner_asks_at_a_terminal(folder):
    def answered(answer, *words):
        keyboard, terminal = os.openpty()
        with open(keyboard, "r+b", buffering=0) as screen, open(terminal, "r+b", buffering=0) as device:
            screen.write(answer)
            code = subprocess.run([WEIR, *words, "--api", api.base], stdin=device, stdout=device, stderr=device, timeout=DEADLINE,
                                  check=False).returncode
            device.write(b"<end>")
            shown = b""
            while not shown.endswith(b"<end>"):
                shown += screen.read(4096)
        check(b"This deletes" in shown and b"Continue?" in shown, shown)
        return code

    with devnet_node(folder) as (_, api, _):
        weir(api, "ffs", "create", "team")
        api.post("/api/v1/users", {"name": "team"})
        for group in ("ffs", "user"):
            check(answered(b"\n", group, "rm", "team") != 0 and weir(api, group, "ls"), f"{group} rm did not wait for a yes")
            check(answered(b"yes\n", group, "rm", "team") == 0 and not weir(api, group, "ls"), f"{group} rm deleted nothing")


def a_deleted_instance_without_funds_is_not_listed(folder):
    with devnet_node(folder, "--ffs-first-funds", "0FIL") as (_, api, _):
        address = weir(api, "ffs", "create", "poor")[0]["wallet"]
        check(address in run(api, "wallet", "ls", "--all")[0], "an instance's empty address is not listed")
        run(api, "ffs", "rm", "poor", "--yes")
        check(address not in run(api, "wallet", "ls", "--all")[0], "a deleted instance's empty address is listed")


def every_operation_is_a_command(folder):
    with devnet_node(folder) as (_, api, _):
        operations = weir(None, "api")
        check(len(operations) > 90, f"{len(operations)} operations")
        for operation in operations[::5]:
            check(operation["summary"] in weir(None, "api", operation["name"], "--help")[0]["summary"], f"{operation} has no help")
        upload = weir(api, "api", "uploads.open", "--name", "draft", "--copies", "2")[0]["id"]
        run(api, "api", "uploads.file", upload, "a/b.txt", stdin="streamed")
        content = weir(api, "api", "uploads.commit", upload)[0]
        check(run(api, "api", "files.download", "draft", "a/b.txt")[0] == "streamed" and content["copies"] == 2, f"{content}")
        check("holiday" in run(api, "api", "contents.change", "draft", "--name", "holiday")[0], "the fields are not shown")
        table = [line.split() for line in run(api, "api", "contents.list", "--state", "removed")[0].splitlines()]
        check(len(table) == 1 and table[0][0] == "ID", f"{table}")
        run(api, "api", "contents.remove", "holiday", expect=2)
        run(api, "api", "contents.remove", "holiday", "--dry-run")
        check(weir(api, "api", "contents.remove", "holiday", "--yes")[0]["state"] == "removed", "--yes does not remove it")
        check("Did you mean pins.list?" in run(api, "api", "pin.list", expect=2)[1], "a mistyped operation gets no hint")


def a_dry_run_of_gc_counts_and_keeps_the_garbage(folder):
    with devnet_node(folder, "--small-block", "0") as (_, api, _):
        write_tree(folder / "in", {"kept": b"kept"})
        run(api, "add", folder / "in/kept")
    digest = hashlib.sha256(b"orphan").digest()
    name = base64.b32encode(b"\x12\x20" + digest).decode().rstrip("=")
    write_tree(folder / "node/blocks", {f"{name[-3:-1]}/{name}.data": b"orphan"})
    with devnet_node(folder) as (_, api, _):
        check("would remove 1 blocks, 6 B" in run(api, "store", "gc", "--dry-run")[0], "the orphan is not counted")
        counted = weir(api, "store", "gc", "-n")[0]
        check(counted["bytes"] == 6 and weir(api, "store", "gc") == [counted], f"gc does not remove {counted}")
        check(weir(api, "store", "gc", "-n")[0]["blocks"] == 0, "removed blocks are counted")


if __name__ == "__main__":
    run_tests([help_fits_one_screen_and_lists_values, a_node_ends_its_start_with_the_dashboard_and_ready,
               names_and_prefixes_select_contents, ls_cat_and_get_take_paths_and_inner_cids, add_excludes_warns_and_takes_profiles,
               exclude_patterns_mean_what_they_mean_to_git, ffs_takes_names_and_reports_removals,
               the_deletion_of_an_owner_asks_at_a_terminal, a_deleted_instance_without_funds_is_not_listed, every_operation_is_a_command,
               a_dry_run_of_gc_counts_and_keeps_the_garbage])
