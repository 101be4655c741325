"""A node against a devnet in a process of its own that has the limits of a public gateway."""
import contextlib
import datetime
import http.server
import json
import shutil
import threading
import time
import urllib.error
import urllib.request

from support.clients.ffs_tenant import Tenant
from support.harness import DEADLINE, Api, Process, Watch, check, run_tests, weir
from support.node.faults import answer, event, refused


class Network:
    """A devnet with small pieces, and a node that can be stopped while the chain goes on."""

    def __init__(self, folder, stack, profile, through=lambda url: url):
        self.folder = folder
        self.devnet = self.launch(Process("devnet", folder / "devnet", [
            "devnet", "--data", folder / "devnet", "--profile", profile]), stack)
        self.control = self.devnet.addresses["control"]
        self.set_providers({"min-piece": 256})
        self.node = self.launch(Process("node", folder / "node", [
            "node", "--data", folder / "node", "--chain", through(self.devnet.addresses["rpc"]),
            "--api", "127.0.0.1:0", "--gateway", "127.0.0.1:0", "--pieces", "127.0.0.1:0"]), stack)
        self.api = Api(self.node.addresses["api"])
        self.watch = Watch()
        stack.callback(self.watch.close)
        self.watch.attach(self.api)
        self.wallet = self.api.post("/api/v1/wallets", {"name": "payer"})["addr"]
        self.order("fund", {"address": self.wallet, "amount": "100 FIL"})

    @staticmethod
    def launch(process, stack):
        process.folder.mkdir()
        stack.callback(process.kill)
        check(process.start().wait_ready(), process.tail())
        return process

    def restart_node(self):
        check(self.node.start().wait_ready(), self.node.tail())
        self.api = Api(self.node.addresses["api"])

    def order(self, path, body=None):
        data = None if body is None else json.dumps(body).encode()
        with urllib.request.urlopen(f"{self.control}/devnet/{path}", data, DEADLINE) as reply:
            return json.load(reply)

    def set_providers(self, changes):
        for provider in self.order("providers"):
            self.order(f"providers/{provider['id']}", changes)

    def store(self, copies):
        weir(self.api, "bucket", "create", "b", "--count", "1")
        self.api.upload("kept", {"a": bytes(range(256)) * 200}, bucket="b", copies=copies)

    def wait_for(self, kind, count=1):
        self.watch.wait_for(lambda _: sum(e["kind"] == kind for _, e in self.watch.events()) >= count)

    def deals(self, **query):
        return list(self.api.everything("/api/v1/deals", **query))


@contextlib.contextmanager
def network(folder, profile="real", **more):
    with contextlib.ExitStack() as stack:
        yield Network(folder, stack, profile, **more)


def a_published_deal_is_found_and_its_price_freed_when_it_misses_its_start(folder):
    with network(folder) as net:
        began = datetime.datetime.fromtimestamp(net.order("status")["timestamp"])
        check(abs(began - datetime.datetime.now()) < datetime.timedelta(days=1), f"the chain's date is {began}")
        net.set_providers({"never-seal": "on"})  # so no provider names an id
        net.store(copies=1)
        net.wait_for("deal.published")
        net.set_providers({"refuse": "not today"})
        net.order("advance", {"epochs": 3 * 2880 + 20})
        net.watch.wait_for(lambda e: e["kind"] == "message.landed" and e["fields"]["purpose"] == "settle-deals")
        locked = net.api.get(f"/api/v1/wallets/{net.wallet}")["locked"]
        check(locked == "0", f"{locked} attoFIL stay locked")


def deals_in_unread_history_wait_for_the_operator(folder):
    with network(folder) as net:
        net.set_providers({"never-publish": "on", "never-seal": "on"})
        net.store(copies=2)
        net.wait_for("deal.proposed", 2)
        net.order("advance", {"epochs": 2})  # waits for the downloads
        net.node.stop()
        on_chain, missing = "f01001", "f01000"
        net.order(f"providers/{on_chain}", {"never-publish": "off"})
        net.order("advance", {"epochs": 3 * 2880 + 20})
        net.restart_node()
        net.watch.attach(net.api)
        net.wait_for("deal.unresolved", 2)
        deals = {d["provider"]: d for d in net.deals()}
        check(len(net.deals()) == 2 and all(d["fateUnknown"] for d in deals.values()), f"deals: {deals}")
        resolve = ["deal", "resolve"]
        refused(net.api, "invalid-argument", *resolve, deals[missing]["uuid"], "--id", "1", words=["different client"])
        refused(net.api, "usage", *resolve, deals[missing]["uuid"], status=2)
        check(weir(net.api, *resolve, deals[on_chain]["uuid"], "--id", "1")[0]["id"] == 1, "the id was not taken")
        check(weir(net.api, *resolve, deals[missing]["uuid"], "--replace")[0]["state"] == "failed", "it did not fail")
        refused(net.api, "precondition", *resolve, deals[missing]["uuid"], "--replace")


def verified_deals_are_refused_where_datacap_has_ended(folder):
    with network(folder) as net:
        check(net.api.get(f"/api/v1/wallets/{net.wallet}")["datacap"] is None, "DataCap is shown")
        tenant = Tenant(net.api)
        status, problem = answer(net.api, "PUT", f"{tenant.base}/cids/{tenant.stage(b'x' * 2000)}",
                                 {"config": {"cold": {"verifiedDeal": True}}}, tenant.head)
        check("network version 29" in json.dumps(problem), f"{status}: {problem}")


class LimitedEndpoint(http.server.ThreadingHTTPServer):
    """Passes calls on, but answers the first MpoolPush, and all calls for two seconds after it, with 429."""

    class Handler(http.server.BaseHTTPRequestHandler):
        def do_POST(self):
            body = self.rfile.read(int(self.headers["Content-Length"]))
            endpoint, now = self.server, time.monotonic()
            if b"MpoolPush" in body and endpoint.closed_at is None:
                endpoint.closed_at = now
            closed = endpoint.closed_at is not None and now < endpoint.closed_at + 1.9
            if closed and now > endpoint.closed_at + 0.9:  # earlier ones may have been under way
                endpoint.early.append(body)
            reply = b"" if closed else endpoint.forward(body)
            self.send_response(429 if closed else 200)
            self.send_header("Retry-After", "2")
            self.send_header("Content-Length", str(len(reply)))
            self.end_headers()
            self.wfile.write(reply)

        def log_message(self, *_):
            pass

    def __init__(self):
        super().__init__(("127.0.0.1", 0), self.Handler)
        self.target, self.closed_at, self.early = None, None, []
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def forward(self, body):
        try:
            return urllib.request.urlopen(self.target, body, DEADLINE).read()
        except urllib.error.HTTPError as refusal:  # an unknown method
            return refusal.read()

    def before(self, url):
        self.target = url
        return f"http://127.0.0.1:{self.server_port}/rpc/v1"


def retry_after_is_obeyed_and_the_chain_is_not_lost(folder):
    with LimitedEndpoint() as endpoint, network(folder, through=endpoint.before) as net:
        net.store(copies=1)
        net.wait_for("deal.proposed")
        check(endpoint.closed_at is not None and not endpoint.early, f"calls during the pause: {endpoint.early}")
        check(not any(event("chain.lost")(e) for _, e in net.watch.events()), "the chain was called lost")
        endpoint.shutdown()


def a_restored_folder_gives_no_used_address_to_a_new_owner(folder):
    with network(folder, "small") as net:
        net.node.stop()
        shutil.copytree(folder / "node", folder / "backup")
        net.restart_node()
        used = [net.api.post("/api/v1/wallets", {"name": name})["addr"] for name in ("unfunded", "funded")]
        net.order("fund", {"address": used[1], "amount": "5 FIL"})
        net.node.stop()
        shutil.rmtree(folder / "node")
        (folder / "backup").rename(folder / "node")
        net.restart_node()
        new = Tenant(net.api).made["wallet"]
        check(new not in used, f"{new} had an owner")


if __name__ == "__main__":
    run_tests([
        a_published_deal_is_found_and_its_price_freed_when_it_misses_its_start,
        deals_in_unread_history_wait_for_the_operator,
        verified_deals_are_refused_where_datacap_has_ended,
        retry_after_is_obeyed_and_the_chain_is_not_lost,
        a_restored_folder_gives_no_used_address_to_a_new_owner,
    ])
