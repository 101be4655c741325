#!/usr/bin/env python3
"""Files that the node handles in groups keep their own events and records for every client."""
import json
import urllib.parse
import urllib.request

from support.contents.small_files import make_safe, offload, sync, write_small_files
from support.harness import DEADLINE, check, devnet_node, run_tests

FILES = 30
MILESTONES = {"content.stored": "stored", "content.assigned": "in_bucket", "content.packed": "packed", "content.active": "active",
              "content.offloaded": "offloaded"}


def listed(api, **query):
    transactions, position = [], 0
    while position is not None:
        page = api.get("/api/v1/events", limit=7, **{"from": position}, **query)
        transactions += page["items"]
        position = page["next"]
    return transactions


def streamed(api, after, last, **query):
    url = f"{api.base}/api/v1/watch?{urllib.parse.urlencode({'from': after, **query})}"
    with urllib.request.urlopen(url, timeout=DEADLINE) as stream:
        for transaction in (json.loads(line[5:]) for line in stream if line.startswith(b"data:")):
            if "events" not in transaction:  # the node's figures, which can come at any time
                continue
            yield transaction
            if transaction["revision"] >= last:
                return


def content_events(transactions):
    return [(t["revision"], e) for t in transactions for e in t["events"] if e["kind"].startswith("content.")]


def check_events_of(content, events):
    check([e["kind"] for e in events if e["kind"] in MILESTONES] == list(MILESTONES), events)
    check(events[0]["fields"].keys() == {"name", "cid", "size"}, events[0])
    for e in events:
        check(e["owner"] == content["owner"], e)
        check(all(e["fields"][name] == str(content[name]) for name in e["fields"].keys() & {"name", "cid", "size"}), e)


def each_file_has_its_events_and_records(folder):
    write_small_files(folder / "files", FILES)
    with devnet_node(folder) as (_, api, watch):
        sync(api, folder / "files")
        make_safe(api)
        offload(api)
        contents = list(api.everything("/api/v1/contents"))
        history = content_events(listed(api, kind="content"))
        check(sum(c["name"].endswith(".jpg") for c in contents) == FILES, contents)  # their folder is a content too
        check({e["subject"] for _, e in history} == {c["id"] for c in contents}, history)
        for content in contents:
            check("group" not in content, content)
            check_events_of(content, [e for _, e in history if e["subject"] == content["id"]])
        check(len(api.get("/api/v1/contents", bucket=contents[0]["bucket"])["items"]) == len(contents), "the bucket lacks contents")

        last = history[-1][0]
        watch.wait_for(lambda e: e == history[-1][1])
        check(content_events(watch.transactions) == history, "the live watch differs from the list")
        middle = history[len(history) // 2][0]
        check(content_events(streamed(api, middle, last)) == [(at, e) for at, e in history if at > middle], "a resumed watch differs")

        subject = contents[3]["id"]
        own = [(at, e) for at, e in history if e["subject"] == subject]
        check(content_events(listed(api, subject=subject)) == own, "the list by subject differs")
        check(content_events(streamed(api, 0, own[-1][0], subject=subject)) == own, "the watch by subject differs")

        for transaction in streamed(api, 0, last, records="true"):
            records = {c["key"]: c["record"] for c in transaction.get("changes", []) if c["table"] == "contents"}
            for _, e in content_events([transaction]):
                record = records[e["subject"]]
                if e["kind"] in MILESTONES:
                    check(MILESTONES[e["kind"]] == (record["state"] if record["local"] else "offloaded"), (e, record))


if __name__ == "__main__":
    run_tests([each_file_has_its_events_and_records])
