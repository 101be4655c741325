"""A small client of the Estuary V1 API, and the table of its routes."""
import http.client
import json
import time
import urllib.parse

from support.harness import DEADLINE, check

# Every route by the least caller that it admits. X stands for any value.
ROUTES = {
    "anyone": """
        POST /register; POST /login; GET /health; GET /retrieval-candidates/X; GET /gw/ipfs/X; GET /get/X
        GET /debug/pprof/X; GET /debug/cpuprofile; GET /debug/metrics/prometheus; GET /debug/metrics/opencensus
        GET /swagger/X; GET /public/stats; GET /public/by-cid/X; GET /public/deals/failures; GET /public/info
        GET /public/miners; GET /public/miners/stats/X; GET /public/miners/deals/X; GET /public/miners/failures/X
        GET /public/miners/storage/query/X; GET /public/metrics/deals-on-chain; GET /public/net/peers
        GET /public/net/addrs; GET /net/addrs""",
    "key": "GET /viewer; GET /shuttle/conn; POST /shuttle/content/create",
    "upload": """
        POST /put; POST /content/add; POST /content/add-ipfs; POST /content/add-car; POST /content/create
        POST /content/importdeal""",
    "read": """
        GET /user/api-keys; GET /user/export; GET /user/stats; GET /user/miner/claim/X; GET /miner/claim/X
        GET /content/stats; GET /content/contents; GET /content/list; GET /content/X; GET /content/by-cid/X
        GET /content/status/X; GET /content/deals; GET /content/all-deals; GET /content/failures/X
        GET /content/bw-usage/X; GET /content/aggregated/X; GET /content/staging-zones; GET /content/staging-zones/X
        GET /content/staging-zones/X/contents; GET /content/ensure-replication/X; GET /content/read/X
        GET /collections; GET /collections/list; GET /collections/X; GET /collections/content
        GET /collections/content/X; GET /collections/fs/list; GET /pinning/pins; GET /pinning/pins/X
        GET /deals/status/X; GET /deals/failures; GET /deals/transfer/status/X
        GET /deals/status-by-proposal/X; GET /deals/status/X/X; GET /deals/query/X; POST /deals/transfer/status
        GET /deals/transfer/in-progress; POST /deals/estimate; GET /deals/proposal/X; GET /deals/info/X
        GET /deal/status-by-proposal/X; GET /deal/status/X/X; GET /deal/query/X; POST /deal/transfer/status
        GET /deal/transfer/in-progress; POST /deal/estimate; GET /deal/proposal/X; GET /deal/info/X""",
    "user": """
        POST /user/api-keys; DELETE /user/api-keys/X; PUT /user/password; PUT /user/address; POST /user/miner/claim
        POST /user/miner/suspend/X; PUT /user/miner/unsuspend/X; PUT /user/miner/set-info/X; POST /miner/claim
        POST /miner/suspend/X; PUT /miner/unsuspend/X; PUT /miner/set-info/X
        POST /collections; POST /collections/create; POST /collections/X; POST /collections/add-content
        DELETE /collections/X; DELETE /collections/X/contents; POST /collections/X/commit; POST /collections/fs/add
        POST /pinning/pins; POST /pinning/pins/X; DELETE /pinning/pins/X; DELETE /content/X""",
    "admin": """
        POST /deals/make/X; GET /admin/fil-address; GET /admin/balance; POST /admin/add-escrow/X; GET /admin/dealstats
        GET /admin/disk-info; GET /admin/stats; GET /admin/system/config; POST /admin/miners/add/X
        POST /admin/miners/rm/X; POST /admin/miners/suspend/X; PUT /admin/miners/unsuspend/X
        PUT /admin/miners/set-info/X; GET /admin/miners; GET /admin/miners/stats; GET /admin/miners/transfers/X
        GET /admin/cm/progress; GET /admin/cm/all-deals; GET /admin/cm/read/X; GET /admin/cm/offload/candidates
        POST /admin/cm/offload/X; POST /admin/cm/offload/collect; GET /admin/cm/refresh/X; POST /admin/cm/gc
        POST /admin/cm/move; GET /admin/cm/health/X; GET /admin/cm/health-by-cid/X; POST /admin/cm/dealmaking
        POST /admin/cm/break-aggregate/X; POST /admin/cm/transfer/restart/X; POST /admin/cm/repinall/X
        POST /admin/peering/peers; POST /admin/peering/peers/add; DELETE /admin/peering/peers; GET /admin/peering/peers
        POST /admin/peering/start; POST /admin/peering/stop; GET /admin/peering/status; GET /admin/net/peers
        GET /admin/retrieval/querytest/X; GET /admin/retrieval/stats; POST /admin/invite/X; POST /admin/invites/X
        GET /admin/invites; GET /admin/users; GET /admin/fixdeals; POST /admin/loglevel; POST /admin/shuttle/init
        GET /admin/shuttle/list; POST /admin/autoretrieve/init; GET /admin/autoretrieve/list""",
    "autoretrieve": "POST /autoretrieve/heartbeat",
}


def split_routes(text):
    return [route.strip() for route in text.strip().replace("\n", ";").split(";")]


LEVEL_OF = {route: level for level, text in ROUTES.items() for route in split_routes(text)}
# The routes that docs/reference/estuary.md lists as not implemented. No other route may answer 501.
NOT_IMPLEMENTED = set(split_routes("""
    GET /debug/pprof/X; GET /debug/cpuprofile
    GET /shuttle/conn; POST /shuttle/content/create; POST /admin/shuttle/init; POST /admin/cm/break-aggregate/X"""))
# These need a cluster, another node or a transfer that waits, which estuary_upkeep_test.py has.
OF_UPKEEP = set(split_routes("""
    POST /admin/cm/transfer/restart/X; POST /admin/cm/move; POST /admin/cm/repinall/X; GET /admin/fixdeals; POST /content/importdeal"""))
succeeded = set()  # the routes that have succeeded with the answer that a test expected


def route_of(method, path):
    """The most specific route that matches."""
    parts = path.partition("?")[0].rstrip("/").split("/")
    matching = [route for route in LEVEL_OF if route.startswith(method + " ")
                and len(pattern := route.split(" ")[1].split("/")) == len(parts)
                and all(wanted in ("X", part) for wanted, part in zip(pattern, parts, strict=True))]
    return min(matching, key=lambda route: route.count("X"), default=None)


def form(*fields):
    """A multipart body and its headers. A field is a name and bytes, and perhaps a file name."""
    body = b""
    for name, data, *filename in fields:
        named = f'; filename="{filename[0]}"' if filename else ""
        body += f'--cut\r\nContent-Disposition: form-data; name="{name}"{named}\r\n\r\n'.encode() + data + b"\r\n"
    return {"body": body + b"--cut--\r\n", "headers": {"Content-Type": "multipart/form-data; boundary=cut"}}


class Estuary:
    def __init__(self, base, token=None):
        self.base, self.token = base, token
        self.headers = None  # of the last response

    def send(self, route, body=None, headers=None):
        method, path = route.split(" ", 1)
        sent = {**({"Authorization": f"Bearer {self.token}"} if self.token else {}), **(headers or {})}
        connection = http.client.HTTPConnection(urllib.parse.urlsplit(self.base).netloc, timeout=DEADLINE)
        try:
            connection.request(method, path, body if isinstance(body, (bytes, type(None))) else json.dumps(body), sent)
            response = connection.getresponse()
            data, self.headers = response.read(), response.headers
        finally:
            connection.close()
        return response.status, json.loads(data) if "json" in self.headers.get("Content-Type", "") else data

    def status_after_expiry(self, route, node):
        """Repeats a request until it is refused. The node cuts off the one that is open when its credential expires."""
        end, was_cut = time.monotonic() + DEADLINE, False
        while time.monotonic() < end:
            try:
                status = self.send(route)[0]
            except (ConnectionError, http.client.IncompleteRead):
                check(not was_cut, f"{route} was cut off twice")
                was_cut = True
                continue
            if status != 200:
                return status
            check(not was_cut, f"{route} was cut off while its credential was valid")
            node.wait_exit(0.1)
        return check(False, f"{route} is still accepted")

    def __call__(self, route, body=None, headers=None, status=200, has=""):
        """Checks the status, and that the answer, or each item of a list that is not empty, has these members."""
        got, answer = self.send(route, body, headers)
        check(got == status, f"{route}: {got} {answer}")
        if has:
            items = answer if isinstance(answer, list) else [answer]
            check(items and all(set(has.split()) <= item.keys() for item in items), f"{route} lacks {has}: {answer}")
        if status < 400:
            succeeded.add(route_of(*route.split(" ", 1)))
        return answer

    def refused(self, status, reason, route, body=None, headers=None):
        error = self(route, body, headers, status)["error"]
        check(error["code"] == status and error["reason"] == reason and error["details"], f"{route}: {error}")

    def add(self, name, data, query="", status=200):
        return self(f"POST /content/add?{query}", **form(("data", data, name)), status=status)
