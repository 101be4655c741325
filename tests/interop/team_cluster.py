"""The machines of a team with a cluster. Each is a home folder, in which commands find what `weir init` or a login has saved."""
import json
import os
import pathlib
import re
import shlex
import subprocess
import urllib.parse

from support.cluster.fixture import Cluster
from support.harness import DEADLINE, ROOT, Api, Process, check
from support.node.faults import run_weir
from support.node.journal import shifted_clock
from support.node.set_up import init_words, with_fake_systemd
from support.polling import eventually
from support.servers.reverse_proxy import make_certificate
from support.values import Json
from support.warm.devnet import WarmDevnet
from team_site import SHIPPED, nginx_command

ANY_PORT = "/ip4/127.0.0.1/tcp/0"
EPOCH_SECONDS = 30
API_HOST, S3_HOST = "127.0.0.2", "127.0.0.3"  # in place of names, which the namespace could not resolve
API_URL, S3_URL = f"https://{API_HOST}", f"https://{S3_HOST}"


class Machine:
    """systemctl is a stand-in, so the test starts what systemd would."""

    def __init__(self, home: pathlib.Path, clock: dict[str, str]) -> None:
        home.mkdir()
        self.home, self.name, self.environment = home, home.name, with_fake_systemd(home) | clock

    def run(self, *words: object, expect: int | None = 0) -> subprocess.CompletedProcess[str]:
        done = run_weir(*words, env=self.environment, cwd=self.home)
        check(expect in (None, done.returncode), f"on {self.name}: {done}")
        return done

    def rows(self, *words: object) -> list[Json]:
        return [json.loads(line) for line in self.run(*words, "--json").stdout.splitlines()]

    def conditions(self, code: str) -> list[Json]:
        return [found for found in self.rows("api", "conditions.list") if code in (found["code"], found["id"])]

    def fire_timer(self) -> None:
        (unit,) = (self.home / ".config/systemd/user").glob("weir-backup-*.service")
        self.run(*shlex.split(re.search(r"^ExecStart=(.*)", unit.read_text(), re.MULTILINE)[1])[1:])


class Server(Machine):
    def __init__(self, home: pathlib.Path, clock: dict[str, str]) -> None:
        super().__init__(home, clock)
        self.config = home / ".config/weir/config.toml"
        self.node = Process(self.name, home / ".local/share/weir", ["node"], self.environment)
        self.node.log = home / "node.log"

    def start(self) -> None:
        check(self.node.start().wait_ready(), f"{self.name} ended: {self.node.tail()}")
        eventually(lambda: self.run("cluster", "peers", expect=None).returncode == 0, f"the admin token of {self.name}", interval=0.2)

    def stop(self) -> None:
        check(self.node.stop() == 0, f"{self.name} did not stop cleanly: {self.node.tail()}")

    def anonymous(self) -> Api:
        return Api(self.node.addresses["api"])


def sites_for(servers: list[Server]) -> str:
    """The shipped file for nginx, filled in as its comments say."""
    text = (SHIPPED / "nginx.conf").read_text().replace("weir.example.org", API_HOST).replace("s3.example.org", S3_HOST)
    for listener in ("api", "gateway", "pieces", "s3"):
        first, *others = (urllib.parse.urlparse(server.node.addresses[listener]).netloc for server in servers)
        backups = "".join(rf"server {other}\2" for other in others)
        text, count = re.subn(rf"(upstream weir_{listener} {{\s+)server \S+;\s+# server \S+( .*;)", rf"\1server {first};{backups}", text)
        check(count == 1, f"the file has no example of another member for {listener}")
    return re.sub(r"listen \[::\].*", "", text)


class Team:
    """nginx is in front of all members, so its URLs stay the same when one is down or is replaced."""

    def __init__(self, network: Cluster) -> None:
        self.network, self.chain = network, WarmDevnet(network.control, "")
        self.nginx: subprocess.Popen[bytes] | None = None
        certificate, _ = make_certificate(network.folder, f"IP:{API_HOST}", f"IP:{S3_HOST}")
        os.environ["SSL_CERT_FILE"] = str(certificate)
        self.clock, self.elapsed = shifted_clock(network.folder, 0), 0
        self.servers: list[Server] = []

    def machine(self, name: str) -> Machine:
        return Machine(self.network.folder / name, self.clock)

    def init(self, name: str, *words: object) -> Json:
        """Adds a server that is not started yet. Returns what `weir init` has printed."""
        self.servers.append(server := Server(self.network.folder / name, self.clock))
        self.network.others.append(server.node)
        settings = [f"member-name={name}", "s3=127.0.0.1:0", "tls-in-front=true", f"api-url={API_URL}", f"s3-url={S3_URL}",
                    "election-timeout=3s"]
        return server.rows(*init_words(self.network), "--yes", *words, *(word for setting in settings for word in ("--set", setting)))[0]

    def join(self, name: str) -> None:
        token = self.network.folder / "token"
        token.write_text(self.servers[0].run("cluster", "invite").stdout)
        self.init(name, "--join-file", token, "--swarm", ANY_PORT)
        self.servers[-1].start()
        self.await_members()

    def await_members(self) -> None:
        expected = {server.name: True for server in self.servers}
        eventually(lambda: {peer["name"]: peer["alive"] and peer["voter"] for peer in self.servers[0].rows("cluster", "peers")} == expected,
                   f"the votes of {list(expected)}", interval=0.2)

    def stop_nginx(self) -> None:
        if self.nginx:
            self.nginx.kill()
            self.nginx.wait()

    def restart_nginx(self) -> None:
        self.stop_nginx()
        self.nginx = subprocess.Popen(nginx_command(self.network.folder, sites_for(self.servers)), stderr=subprocess.DEVNULL)
        eventually(lambda: Api(API_URL).request("GET", "/health", raw=True) is not None, "nginx")

    def pass_time(self, seconds: int) -> None:
        """Moves the chain, and the wall clock of every `weir` but the devnet."""
        self.elapsed += seconds
        (new := self.network.folder / "offset.new").write_text(str(self.elapsed))
        new.replace(self.clock["SHIM_CLOCK"])
        self.chain.advance(seconds // EPOCH_SECONDS)

    def browse(self, *words: object) -> Json:
        """Runs a scene of team_cluster.mjs in Chromium."""
        done = subprocess.run(["node", ROOT / "tests/webui/team_cluster.mjs", *words], capture_output=True, text=True, check=False,
                              timeout=3 * DEADLINE, env={"WEIR_SHOTS": str(self.network.folder), **os.environ})
        check(done.returncode == 0, f"the scene {words[0]} failed: {done.stderr[-3000:]}")
        return json.loads(done.stdout)
