"""A standalone devnet and the members of a cluster, as processes on loopback.

    with scratch() as folder, Cluster(folder, 3) as cluster:
        leader = cluster.leader()
        leader.kill()
        cluster.leader().api.post(...)
        leader.restart()
"""

from support.harness import Api, Process, check
from support.node.processes import LISTENERS
from support.polling import eventually

# A busy test machine stalls a process for longer than the default. A killed leader is noticed at once anyway.
ELECTION_TIMEOUT = ["--election-timeout", "1s"]


class Member(Process):
    """`api` and `id` are set once it listens. `first_start` has the options that later starts omit."""

    def __init__(self, name, folder, options, first_start=(), environment=None):
        folder.mkdir(exist_ok=True)
        super().__init__(name, folder, ["node", "--data", folder, *options], environment)
        self.first_start = [str(option) for option in first_start]
        self.api = self.id = None

    def try_start(self, **environment):
        """Returns False if the process ended before it listened."""
        lasting = self.arguments
        self.arguments = lasting + self.first_start
        self.start(**environment)
        self.arguments = lasting
        return self.await_start()

    def await_start(self):
        if not self.wait_ready():
            return False
        self.first_start = []
        self.api = Api(self.addresses["api"])
        self.id = self.addresses["swarm"][0].rsplit("/", 1)[1]
        return True

    def restart(self, **environment):
        self.kill()
        check(self.try_start(**environment), f"{self.name} ended: {self.tail()}")
        return self

    def is_running(self):
        return self.child is not None and self.child.poll() is None

    def peers(self):
        return self.api.get("/api/v1/cluster/peers")

    def revision(self):
        return self.peers()["revision"]


class Cluster:
    """`options` go to every member. With `chain=False` there is no devnet."""

    def __init__(self, folder, size=3, *options, chain=True):
        self.folder, self.size, self.options = folder, size, list(options)
        self.members = []
        self.others = []
        self.devnet = self.control = None
        if chain:
            (folder / "devnet").mkdir(exist_ok=True)
            self.devnet = Process("devnet", folder / "devnet", ["devnet", "--data", folder / "devnet"])

    def __enter__(self):
        try:
            if self.devnet:
                check(self.devnet.start().wait_ready(), f"the devnet ended: {self.devnet.tail()}")
                self.control = Api(self.devnet.addresses["control"])
                self.options += ["--chain", self.devnet.addresses["rpc"]]
            for _ in range(self.size):
                self.add()
        except BaseException:
            self.__exit__()
            raise
        return self

    def __exit__(self, *_):
        for process in [*self.members, *self.others, self.devnet]:
            if process:
                process.kill()

    def node(self, name, *options, first_start=(), environment=None):
        """A node with the cluster's options that is not started, and is killed at the end."""
        given = [*self.options, *options]
        defaults = [*LISTENERS, "--swarm", "/ip4/127.0.0.1/tcp/0", *ELECTION_TIMEOUT]
        for flag, value in zip(defaults[::2], defaults[1::2], strict=True):
            if flag not in given:
                given += [flag, value]
        self.others.append(Member(name, self.folder / name, given, first_start, environment))
        return self.others[-1]

    def invite(self):
        return self.leader().api.post("/api/v1/cluster/invitations")["token"]

    def add(self, *options, name=None, environment=None):
        """Starts the next member: a, b, c and so on. The first one creates the cluster."""
        first_start = ["--join", self.invite()] if self.members else ["--cluster"]
        member = self.node(name or chr(ord("a") + len(self.members)), *options, first_start=first_start,
                           environment=environment)
        self.members.append(member.restart())
        return member

    def running(self):
        return [member for member in self.members if member.is_running()]

    def leader(self, among=None):
        """Waits until the running members, or those in `among`, agree that one of them leads."""
        def agreed():
            asked = among or self.running()
            named = {member.peers()["leader"] for member in asked}
            return next((member for member in asked if named == {member.id}), None)
        return eventually(agreed, "a leader")

    def followers(self):
        leader = self.leader()
        return [member for member in self.running() if member is not leader]

    def sync(self, among=None):
        """Waits until the members have applied what any of them has now."""
        asked = among or self.running()
        newest = max(member.revision() for member in asked)
        eventually(lambda: all(member.revision() >= newest for member in asked), f"revision {newest}")
        return newest

    def fund(self, amount="1000FIL"):
        """Creates the default wallet and gives it funds. Returns its address."""
        address = self.leader().api.post("/api/v1/wallets", {"name": "default"})["addr"]
        self.control.post("/devnet/fund", {"address": address, "amount": amount})
        return address
