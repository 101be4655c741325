#!/usr/bin/env python3
"""The command line against a node that hangs, restarts, or is told what to answer."""
import json
import os
import resource
import signal
import subprocess
import threading

from support.harness import DEADLINE, WEIR, check, run_tests, write_tree
from support.servers.told_node import CID, CONTENT, ID, RESOLVED, command, node_that, say


def an_interrupted_get_leaves_nothing(folder):
    (folder / "film.part").write_text("mine")
    for number in (signal.SIGINT, signal.SIGTERM):
        with node_that({("GET", "/resolve"): say(RESOLVED),
                        ("GET", f"/contents/{CID}/files"): say({"name": "a", "type": "file"})}) as node:
            node.rules["GET", f"/contents/{CID}/data"] = node.hang(b"half")
            child = command(node, "get", CID, "-o", folder / "film")
            node.wait_for("GET", f"/contents/{CID}/data")
            check(len(os.listdir(folder)) == 2, f"nothing is on its way: {os.listdir(folder)}")
            child.send_signal(number)
            _, said = child.communicate(timeout=DEADLINE)
            check(child.returncode == -number, f"it ended with {child.returncode}: {said}")
            check(os.listdir(folder) == ["film.part"], f"{os.listdir(folder)}")


def a_killed_get_leaves_the_old_file(folder):
    (folder / "film").write_text("the old one")
    with node_that({("GET", "/resolve"): say(RESOLVED),
                    ("GET", f"/contents/{CID}/files"): say({"name": "a", "type": "file"})}) as node:
        node.rules["GET", f"/contents/{CID}/data"] = node.hang(b"half")
        child = command(node, "get", CID, "-o", folder / "film", "--force")
        node.wait_for("GET", f"/contents/{CID}/data")
        child.kill()
        child.communicate(timeout=DEADLINE)
    check((folder / "film").read_text() == "the old one", "half of the new file is under its name")


def files_of_a_folder_come_at_the_same_time(folder):
    """Each waits until all were asked for: one after the other there would be no end."""
    names = ["a", "b", "c", "d"]
    together = threading.Barrier(len(names), timeout=DEADLINE)

    def bytes_of(request):
        together.wait()
        request.say(200, request.path.partition("?")[0][-1])

    entries = [{"name": name, "type": "file"} for name in names]
    with node_that({("GET", "/resolve"): say(RESOLVED),
                    ("GET", f"/contents/{CID}/files"): say({"name": "all", "type": "dir", "entries": entries, "next": None}),
                    ("GET", f"/contents/{CID}/data"): bytes_of}) as node:
        child = command(node, "get", CID, "-o", folder / "out", "--from", "provider")
        _, said = child.communicate(timeout=DEADLINE)
    check(child.returncode == 0 and "4 files" in said, f"it ended with {child.returncode}: {said}")
    check({name: (folder / "out" / name).read_text() for name in names} == {name: f'"{name}"' for name in names}, said)


def get_takes_permissions_and_times_from_the_list(folder):
    """A request for each file would take as long as the file."""
    file = {"name": "a", "type": "file", "mode": 0o640, "mtime": {"seconds": 1_000_000_000, "nanoseconds": 5}}
    listed = {"name": "all", "type": "dir", "mode": None, "mtime": None, "entries": [file], "next": None}
    with node_that({("GET", "/resolve"): say(RESOLVED),
                    ("GET", f"/contents/{CID}/files"): say(listed),
                    ("GET", f"/contents/{CID}/data"): say("bytes")}) as node:
        child = command(node, "get", CID, "-o", folder / "out")
        _, said = child.communicate(timeout=DEADLINE)
        check(child.returncode == 0, said)
        check(not any("/car" in path for _, path in node.asked), f"it asked for more than it needs: {node.asked}")
    made = os.stat(folder / "out/a")
    check((made.st_mode & 0o777, made.st_mtime_ns) == (0o640, 10**18 + 5), f"{made}")


def full_disk():
    resource.setrlimit(resource.RLIMIT_FSIZE, (0, 0))


def a_secret_that_cannot_be_written_is_no_success(folder):
    with node_that({("POST", "/tokens"): say({"id": "t", "token": "secret"}, 201),
                    ("GET", "/node"): say({"owner": "ann"}),
                    ("GET", "/contents"): say({"items": [CONTENT], "next": None})}) as node:
        for words in (["token", "new", "x"], ["ls", "--json"], ["ls"], ["--help"]):
            with open(folder / "out", "w") as full:
                child = command(node, *words, stdout=full, preexec_fn=full_disk, restore_signals=False)
                _, said = child.communicate(timeout=DEADLINE)
            check(child.returncode == 1 and "output" in said, f"{words} ended with {child.returncode}: {said}")
            read, write = os.pipe()
            os.close(read)
            child = command(node, *words, stdout=write)
            os.close(write)
            _, said = child.communicate(timeout=DEADLINE)
            check("output" not in said, f"{words} complains that nobody reads on: {said}")


def in_turn(*rules):
    """Each answers once, the last one from then on."""
    left = list(rules)
    return lambda request: (left.pop(0) if len(left) > 1 else left[0])(request)


STARTING = say({"code": "overloaded", "detail": "The node is starting; try again in a moment."}, 503)


def cut(request):
    """What a client sees of a node that is killed."""
    request.close_connection = True


def sent_events(*events):
    """Server-sent events with their names, then the end of the node."""
    def rule(request):
        request.send_response(200)
        request.send_header("Content-Type", "text/event-stream")
        request.send_header("Transfer-Encoding", "chunked")
        request.end_headers()
        for name, data in events:
            text = f"event: {name}\ndata: {json.dumps(data)}\n\n".encode()
            request.wfile.write(b"%x\r\n%s\r\n" % (len(text), text))
        request.wfile.flush()
        request.close_connection = True
    return rule


def stream(*transactions):
    return sent_events(*(("transaction", t) for t in transactions))


def transaction(revision, previous):
    return {"revision": revision, "previous": previous, "time": 0, "events": []}


def uploads(*ids):
    """Contents that are made one after the other, with these ids."""
    made = iter(ids)
    return {("POST", "/uploads/u/commit"): lambda request: request.say(201, dict(CONTENT, id=next(made))),
            ("POST", "/uploads"): say({"id": "u"}, 201), ("PUT", "/uploads/u"): say({}, 201),
            ("DELETE", "/uploads/u"): say({}, 200)}


def a_restart_ends_neither_wait_nor_watch(folder):
    (folder / "a").write_text("hello world")
    packed = say(dict(CONTENT, state="packed"))
    with node_that({**uploads(ID), ("GET", "/node"): in_turn(cut, STARTING, say({"revision": 3})),
                    ("GET", f"/contents/{ID}"): in_turn(say(CONTENT), cut, STARTING, packed),
                    ("GET", "/watch"): stream()}) as node:
        child = command(node, "add", folder / "a", "--wait", "packed", "--json")
        out, said = child.communicate(timeout=DEADLINE)
        check(child.returncode == 0 and json.loads(out)["cid"] == CID, f"{child.returncode}: {out}{said}")
        check(sum(path == f"/contents/{ID}" for _, path in node.asked) == 4, f"it did not wait: {node.asked}")
    with node_that({("GET", "/watch"): in_turn(STARTING, stream(), STARTING, cut, stream(transaction(5, 0)),
                                               stream(transaction(7, 5)))}) as node:
        child = command(node, "watch", "--from", "0", "--count", "2", "--json")
        out, said = child.communicate(timeout=DEADLINE)
        check(child.returncode == 0 and [json.loads(t)["revision"] for t in out.splitlines()] == [5, 7],
              f"{child.returncode}: {out}{said}")
        check(node.asked[-1][1].endswith("from=5"), f"{node.asked}")


def all_are_added_before_one_is_waited_for(folder):
    for name in "ab":
        (folder / name).write_text("hello world")
    other = ID[:-1] + "2"
    with node_that({**uploads(ID, other), ("GET", "/node"): say({"revision": 3}),
                    ("GET", f"/contents/{other}"): say(dict(CONTENT, id=other, state="active"))}) as node:
        node.rules["GET", "/watch"] = node.hang()
        node.rules["GET", f"/contents/{ID}"] = say(CONTENT)
        child = command(node, "add", folder / "a", folder / "b", "--wait", "active")
        late = threading.Timer(DEADLINE, child.kill)
        late.start()
        lines = [child.stdout.readline() for _ in range(2)]
        check(all(line.startswith(CID) for line in lines), f"{lines}")
        node.wait_for("GET", "/watch")
        late.cancel()
        child.kill()
        child.communicate()


def an_interrupted_add_drops_its_upload(folder):
    source = folder / "pipe.car"
    os.mkfifo(source)
    (folder / "a").write_text("hello world")
    for number, words in ((signal.SIGINT, ["add", folder / "a"]), (signal.SIGTERM, ["dag", "import", source])):
        with node_that(uploads(ID)) as node:
            node.rules["PUT", "/uploads/u"] = node.hang()
            child = command(node, *words)
            if words[0] == "dag":
                source.write_bytes(b"half")
            node.wait_for("PUT", "/uploads/u")
            child.send_signal(number)
            _, said = child.communicate(timeout=DEADLINE)
            check(child.returncode == -number, f"it ended with {child.returncode}: {said}")
            check(("DELETE", "/uploads/u") in node.asked, f"it stays open: {node.asked}")
            check("weir add:" not in said, f"what the interruption did is no error: {said}")


def batches_go_at_the_same_time_and_one_that_is_refused_ends_the_add(folder):
    """Each waits for the other: one after the other there would be no end."""
    write_tree(folder / "in", {str(i): b"x" for i in range(1001)})
    together = threading.Barrier(2, timeout=DEADLINE)

    def batch(request):
        first = together.wait() == 0
        request.say(*((507, {"code": "disk-full", "detail": "No room for a batch."}) if first else (201, {})))

    with node_that({("PUT", "/uploads/u/batch"): batch, **uploads(ID)}) as node:
        child = command(node, "add", folder / "in")
        _, said = child.communicate(timeout=DEADLINE)
    check(child.returncode != 0 and "No room for a batch" in said, f"it ended with {child.returncode}: {said}")
    check([verb for verb, path in node.asked if path.startswith("/uploads/u")] == ["PUT", "PUT", "DELETE"],
          f"it asked {node.asked}")


def bucket(identity, name, owner="", ready="open"):
    return {"id": identity, "name": name, "owner": owner, "state": "init", "ready": ready, "count": 1, "size": 1,
            "threshold": 1}


def a_bucket_is_the_one_that_is_meant(folder):
    buckets = [bucket("b1", "global", "ann"), bucket("b2", "photos", "ann", "size"), bucket("b3", ""),
               bucket("b4", "photos", "ann"), bucket("b5", "films", "ann"), bucket("b6", "films", "bob"),
               bucket("b7", "music", "bob"), bucket("b8", "music", "eve")]
    listed = {f"/contents?bucket={b}": say({"items": [dict(CONTENT, name=f"in {b}")], "next": None})
              for b in ("b2", "b4", "old")}
    with node_that({("GET", "/buckets"): say({"items": buckets, "next": None}), ("POST", "/buckets/"): say({"id": "x"}),
                    ("GET", "/node"): say({"owner": "ann"}),
                    **{("GET", path): rule for path, rule in listed.items()},
                    ("GET", "/contents"): say({"items": [], "next": None})}) as node:
        def typed(*words):
            child = command(node, *words)
            out, said = child.communicate(timeout=DEADLINE)
            return child.returncode, out, said
        for closed, *name in (("b3", "global"), ("b4", "photos"), ("b1", "b1"), ("b5", "films"),
                              ("b6", "films", "--owner", "bob"), ("b8", "b8")):
            check(typed("bucket", "close", *name)[0] == 0, f"{name} is not closed")
            check(node.asked[-1] == ("POST", f"/buckets/{closed}/close"), f"{name}: {node.asked[-1]}")
        code, _, said = typed("bucket", "close", "music")
        check(code == 2 and "b7 (of bob)" in said and "b8 (of eve)" in said, f"another's is closed: {said}")
        check("global (of ann)" in typed("bucket", "ls")[1], "both are called global")
        code, out, said = typed("ls", "--bucket", "photos")
        check(code == 0 and "in b2" in out and "in b4" in out, f"{code}: {out}{said}")
        check("in old" in typed("ls", "--bucket", "old")[1], "a bucket that was collected is not found")
        code, out, said = typed("ls", "--bucket", "nowhere")
        check(code == 1 and "nowhere" in said, f"{code}: {out}{said}")
    check(folder.is_dir(), "")


def what_is_only_pinned_is_known(folder):
    pins = [{"cid": "bafkqaaa", "mode": "recursive", "name": "", "owner": "ann", "created": 86400000, "blocks": 12,
             "bytes": 2048}]
    with node_that({("GET", "/contents"): say({"items": [], "next": None}),
                    **{("GET", f"/resolve?name={cid}"): say({"kind": "cid", "id": cid, "cid": cid}) for cid in ("bafkqaaa", "bafkqaab")},
                    ("GET", "/pins?cid=bafkqaaa"): say({"items": pins, "next": None}),
                    ("GET", "/pins"): say({"items": [], "next": None})}) as node:
        for word in ("status", "explain"):
            child = command(node, word, "bafkqaaa")
            out, said = child.communicate(timeout=DEADLINE)
            check(child.returncode == 0 and "by ann since 1970-01-02" in out and "12 blocks" in out, f"{out}{said}")
            child = command(node, word, "bafkqaab")
            out, said = child.communicate(timeout=DEADLINE)
            check(child.returncode == 1 and "no content" in said.lower(), f"{out}{said}")
    check(folder.is_dir(), "")


def sentences_of_events_are_whole(folder):
    said = "The chain is behind, or this node cannot reach it; what was asked waits."
    event = {"kind": "chain.problem", "subject": CID, "fields": {"message": said, "piece": CID}}
    with node_that({("GET", "/watch"): stream(dict(transaction(5, 0), events=[event]))}) as node:
        out, _ = command(node, "watch", "--from", "0", "--count", "1").communicate(timeout=DEADLINE)
    check(f"message={said}" in out, f"cut: {out}")
    check(CID not in out, f"CIDs are short here: {out}")
    check(folder.is_dir(), "")


def the_log_of_a_quick_job_is_whole(folder):
    """The job has ended when the first line of its log comes."""
    lines = [{"time": 1_797_839_222_906, "number": n, "job": "j", "message": f"step {n}"} for n in range(1, 7)]
    job = "/ffs/instances/me/jobs/j"
    log = f"/ffs/instances/me/cids/{CID}/log"
    with node_that({("GET", job): say({"id": "j", "cid": CID, "state": "done", "err": {"message": ""}}),
                    ("GET", f"{log}/watch"): sent_events(*(("log", line) for line in lines[:2])),
                    ("GET", log): say({"items": lines, "next": None})}) as node:
        child = command(node, "ffs", "job", "j", "--watch")
        out, said = child.communicate(timeout=DEADLINE)
    check(child.returncode == 0, f"{child.returncode}: {said}")
    check([line.split("  ")[-1] for line in out.splitlines()] == [f"step {n}" for n in range(1, 7)] + ["done"], out)
    check(folder.is_dir(), "")


def records_are_shown_with_dates(folder):
    deal = {"uuid": "d", "start": 2880, "end": -1, "created": 1_797_839_222_906, "paddedSize": 2048, "power": "1099511627776",
            "history": [{"state": "proposed", "at": 120, "time": 1_797_839_222_906}]}
    with node_that({("GET", "/deals/d"): say(deal), ("GET", "/node"): say({"genesisTime": 1_600_000_000})}) as node:
        out, _ = command(node, "deal", "show", "d").communicate(timeout=DEADLINE)
        whole, _ = command(node, "deal", "show", "d", "--json").communicate(timeout=DEADLINE)
    shown = [line.split() for line in out.splitlines()]
    for line in (["start", "2880", "2020-09-14T12:26:40Z"], ["end"], ["created", "2026-12-21T07:47:02Z"],
                 ["paddedSize", "2.0", "KiB"], ["power", "1.0", "TiB"], ["at", "120", "2020-09-13T13:26:40Z"], ["time", "2026-12-21T07:47:02Z"]):
        check(line in shown, f"no {line}: {out}")
    check(json.loads(whole) == deal, f"programs get it as it is: {whole}")
    check(folder.is_dir(), "")


def a_node_that_is_too_old_is_named_as_the_cause(_folder):
    def refusal(version, status, problem):
        with node_that({("GET", "/node"): say({"version": version}), ("GET", "/resolve"): say(problem, status)}) as node:
            child = command(node, "cat", "photos")
            _, said = child.communicate(timeout=DEADLINE)
        check(child.returncode == 1, f"{child.returncode}: {said}")
        return said, [path.partition("?")[0] for _, path in node.asked]

    no_route = 404, {"code": "not-found", "detail": "There is no such route.", "value": "/api/v1/resolve"}
    no_parameter = 400, {"code": "invalid-argument", "detail": "Unknown parameter.", "value": "names"}
    for answer in (no_route, no_parameter):
        said, asked = refusal("0.2.0", *answer)
        check("runs Weir 0.2.0" in said and "Upgrade the node" in said and asked == ["/resolve", "/node"], f"{said} {asked}")
        said, _ = refusal("10.0.0", *answer)
        check(answer[1]["detail"] in said and "Upgrade" not in said, said)
    said, asked = refusal("0.2.0", 404, {"code": "not-found", "detail": "Nothing has this name.", "value": "photos"})
    check("Upgrade" not in said and asked == ["/resolve"], f"{said} {asked}")


def tool(*words):
    ran = subprocess.run([WEIR, *map(str, words)], text=True, capture_output=True, timeout=DEADLINE, check=False)
    return ran.returncode, ran.stdout, ran.stderr


def what_a_car_leaves_out_is_said(folder):
    source = folder / "source"
    (source / ".git").mkdir(parents=True)
    for name in ("seen", ".hidden", ".git/config"):
        (source / name).write_text(name)
    profile = "--profile=unixfs-v1-2025"
    for way in (["car", "create", "-o", folder / "out.car", "--force"], ["cid"]):
        roots = []
        for options in ([], [profile, "--hidden"], [profile], ["--hidden=false"]):
            code, out, said = tool(*way, *options, source)
            check(code == 0 and ("2 hidden files are left out. Pass --hidden" in said) == (len(roots) >= 2), f"{way} {options}: {said}")
            roots.append(out)
        check(roots[0] == roots[1] != roots[2] == roots[3], roots)


def a_folder_for_aggregates_is_made(folder):
    (folder / "a").write_bytes(b"a" * 1000)
    code, out, said = tool("piece", "aggregate", folder / "a", "-o", f"{folder}/new/pieces/")
    check(code == 0, f"{code}: {said}")
    check([f"{out.split()[0]}.piece"] == os.listdir(folder / "new/pieces"), f"{out}")


def completion_goes_on_behind_the_second_word(folder):
    (folder / "weir.bash").write_text(tool("completion", "bash")[1])

    def offered(*words):
        line = " ".join(f"'{word}'" for word in ("weir", *words))
        script = f". ./weir.bash; COMP_WORDS=({line}); COMP_CWORD={len(words)}; _weir; echo ${{COMPREPLY[*]}}"
        ran = subprocess.run(["bash", "-c", script], cwd=folder, text=True, capture_output=True, check=False)
        return ran.stdout.split()
    check({"add", "ffs", "wallet"} <= set(offered("")), f"{offered('')}")
    check(offered("ffs", "tok") == ["token"], f"{offered('ffs', 'tok')}")
    check("new" in offered("ffs", "token", ""), f"{offered('ffs', 'token', '')}")
    check("show" in offered("wallet", "seed", ""), f"{offered('wallet', 'seed', '')}")
    check("--scopes" in offered("ffs", "token", "new", "--"), f"{offered('ffs', 'token', 'new', '--')}")
    check("--state" in offered("ls", "--"), f"{offered('ls', '--')}")


run_tests([an_interrupted_get_leaves_nothing, a_killed_get_leaves_the_old_file, files_of_a_folder_come_at_the_same_time,
           get_takes_permissions_and_times_from_the_list, a_secret_that_cannot_be_written_is_no_success,
           a_restart_ends_neither_wait_nor_watch, all_are_added_before_one_is_waited_for,
           batches_go_at_the_same_time_and_one_that_is_refused_ends_the_add,
           an_interrupted_add_drops_its_upload, a_bucket_is_the_one_that_is_meant, what_is_only_pinned_is_known,
           sentences_of_events_are_whole, the_log_of_a_quick_job_is_whole, records_are_shown_with_dates, what_a_car_leaves_out_is_said,
           a_node_that_is_too_old_is_named_as_the_cause, a_folder_for_aggregates_is_made, completion_goes_on_behind_the_second_word])
