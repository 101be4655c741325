#!/usr/bin/env python3
"""More connections than a process may have files open."""
import http.client
import json
import os
import socket
import urllib.parse

from support.harness import DEADLINE, Process, check, run_tests


class Early:
    """A connection to the API that was there before the crowd."""

    def __init__(self, url):
        self.where = urllib.parse.urlsplit(url)
        self.line = http.client.HTTPConnection(self.where.hostname, self.where.port, timeout=DEADLINE)
        self.ask("GET", "/node", b"")

    def ask(self, method, path, body):
        self.line.request(method, "/api/v1" + path, body)
        answer = self.line.getresponse()
        told = answer.read()
        check(answer.status in (200, 201), f"{method} {path}: {answer.status} {told}")
        return json.loads(told)

    def store(self, files):
        upload = "/uploads/" + self.ask("POST", "/uploads", b'{"name":"after"}')["id"]
        for i in range(files):
            self.ask("PUT", f"{upload}/files/{i}", os.urandom(300_000))
        self.ask("POST", f"{upload}/commit", b"{}")


def a_crowd_leaves_files_for_the_store(folder):
    data = folder / "node"
    data.mkdir()
    node = Process("node", data, ["node", "--data", data, "--api", "127.0.0.1:0", "--gateway", "127.0.0.1:0",
                                  "--pieces", "127.0.0.1:0"])
    node.arguments = ["prlimit", "--nofile=256:256", *node.arguments]
    node.start()
    try:
        check(node.wait_ready(), f"the node ended: {node.tail()}")
        early = Early(node.addresses["api"])
        crowd = [socket.create_connection((early.where.hostname, early.where.port)) for _ in range(300)]
        early.store(20)
        for one in crowd:
            one.close()
    finally:
        node.stop()


run_tests([a_crowd_leaves_files_for_the_store])
