"""The hosts of the team rehearsal: a server with a node and a TLS proxy, and a laptop from which the users work."""
import contextlib
import functools
import json
import os
import pathlib
import re
import shutil
import subprocess
import tempfile
from collections.abc import Callable, Iterator
from typing import NamedTuple

from installed import skip
from support.accounts.users import PASSWORD, As, create
from support.harness import DEADLINE, ROOT, WEIR, Api, Process, check
from support.home.link import Side, run
from support.polling import eventually
from support.servers.reverse_proxy import make_certificate
from support.values import Json

SHIPPED = ROOT / "cmake/packaging"
NAMES = sorted(set(re.findall(r"^([\w.-]+\.example\.org) \{", (SHIPPED / "Caddyfile").read_text(), re.MULTILINE)))
SERVER_ADDRESS, LAPTOP_ADDRESS = "192.0.2.1", "192.0.2.2"


class Proxy(NamedTuple):
    command: list[object]
    authority: pathlib.Path  # of its certificates
    settings: str  # for the node


def program(name: str) -> str:
    """`./dev test interop` unpacks Debian's nginx and Caddy under build/, because installing them would start their services."""
    unpacked = ROOT / "build/interop/debian/usr"
    found = shutil.which(name, path=f"{unpacked}/sbin:{unpacked}/bin:{os.environ['PATH']}:/usr/sbin")
    return found or skip(f"{name} is not installed; `./dev test interop` installs it")


def install_browser_driver() -> None:
    for folder, package in (("webui", "esbuild"), ("tests/webui", "playwright-core")):
        if not (ROOT / folder / "node_modules" / package).exists():
            subprocess.run(["npm", "ci", "--silent", "--no-audit", "--no-fund"], cwd=ROOT / folder, check=True)


@functools.cache
def two_hosts() -> tuple[Side, Side]:
    """Returns the server and the laptop. Both resolve the names of the shipped files to the server."""
    server, laptop = Side((0, 0), (0, 0)), Side((0, 0), (0, 0))
    run(f"ip link add name lan type veth peer name lan netns /proc/{os.getpid()}/fd/{server.descriptor}")
    for side, address in ((server, SERVER_ADDRESS), (laptop, LAPTOP_ADDRESS)):
        side.enter()
        run("ip link set lo up", f"ip address add {address}/24 dev lan", "ip link set lan up")
    with tempfile.NamedTemporaryFile("w") as hosts:
        print("127.0.0.1 localhost", f"{SERVER_ADDRESS} {' '.join(NAMES)}", sep="\n", file=hosts, flush=True)
        run(f"mount --bind {hosts.name} /etc/hosts")
    return server, laptop


def settings_in(shipped: str) -> str:
    """The settings that the file's comment asks for, and the sections that turn on the last two listeners."""
    lines = re.findall(r"^#   (\S+ = .*)$", shipped, re.MULTILINE)
    return "\n".join([*lines, *(f'[{name}_service]\nbind = "127.0.0.1"' for name in ("deal_preparation", "replication"))])


def nginx_command(folder: pathlib.Path, sites: str) -> list[object]:
    """The certificate is that of `make_certificate` in the folder."""
    temporary = " ".join(f"{kind}_temp_path {folder}/nginx-{kind};" for kind in ("client_body", "proxy", "fastcgi", "uwsgi", "scgi"))
    # A worker could not change its groups in a user namespace.
    (folder / "nginx.conf").write_text(f"daemon off; master_process off; user root root; pid {folder}/nginx.pid; error_log stderr;\n"
                                       f"events {{}}\nhttp {{ access_log off; {temporary}\n{sites.replace('/etc/ssl/weir', str(folder))}}}")
    return [program("nginx"), "-e", "stderr", "-c", folder / "nginx.conf"]


def nginx_with(folder: pathlib.Path, sites: str, settings: str) -> Proxy:
    certificate, _ = make_certificate(folder, *(f"DNS:{name}" for name in NAMES))
    return Proxy(nginx_command(folder, sites), certificate, settings)


def nginx(folder: pathlib.Path) -> Proxy:
    shipped = (SHIPPED / "nginx.conf").read_text()
    return nginx_with(folder, shipped, settings_in(shipped))


def bare_nginx(folder: pathlib.Path) -> Proxy:
    return nginx_with(folder, "server { listen 443 ssl; ssl_certificate /etc/ssl/weir/fullchain.pem; "
                              "ssl_certificate_key /etc/ssl/weir/privkey.pem; location / { proxy_pass http://127.0.0.1:3004; } }", "")


def caddy(folder: pathlib.Path) -> Proxy:
    (folder / "Caddyfile").write_text(f"{{\n\tadmin off\n\tlocal_certs\n\tskip_install_trust\n}}\nimport {SHIPPED}/Caddyfile\n")
    return Proxy([program("caddy"), "run", "--config", folder / "Caddyfile"],
                 folder / ".local/share/caddy/pki/authorities/local/root.crt", settings_in((SHIPPED / "Caddyfile").read_text()))


class Site:
    """Runs programs on the laptop, by default as the user Ann. They get nothing of the caller's environment but its PATH."""

    def __init__(self, folder: pathlib.Path, authority: pathlib.Path, operator: As) -> None:
        self.folder, self.operator, self.admin = folder, operator, operator.token
        self.ann, self.bob = create(operator, "ann", password=PASSWORD).token, create(operator, "bob").token
        self.environment = {"PATH": os.environ["PATH"], "HOME": str(folder), "LANG": "C.UTF-8", "RESTIC_PASSWORD": "test",
                            "AWS_DEFAULT_REGION": "us-east-1", "AWS_EC2_METADATA_DISABLED": "true",
                            **dict.fromkeys(("SSL_CERT_FILE", "CURL_CA_BUNDLE", "AWS_CA_BUNDLE"), str(authority)),
                            **{name: os.environ[name] for name in ("CHROMIUM", "WEIR_UI_TIMEOUT_MS") if name in os.environ}}

    def start(self, *words: object, **environment: object) -> subprocess.Popen[str]:
        server, laptop = two_hosts()
        laptop.enter()
        try:
            return subprocess.Popen([str(word) for word in words], stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, text=True,
                                    stderr=subprocess.PIPE, cwd=self.folder,
                                    env=self.environment | {name: str(value) for name, value in environment.items()})
        finally:
            server.enter()

    def run(self, *words: object, succeeds: bool | None = True, **environment: object) -> str:
        with self.start(*words, **environment) as child:
            try:
                out, errors = child.communicate(timeout=3 * DEADLINE)
            finally:
                child.kill()
        check(succeeds in (None, child.returncode == 0), f"{words} exited with {child.returncode}: {out[-2000:]}{errors[-2000:]}")
        return out

    @contextlib.contextmanager
    def balancer(self, member: str) -> Iterator[str]:
        """Yields the URL of a `weir proxy` on the laptop."""
        with self.start(WEIR, "proxy", member, "--listen", "127.0.0.1:0", "--json", "--token", self.admin) as child:
            try:
                yield json.loads(child.stdout.readline() or check(False, child.stderr.read()))["proxy"]
            finally:
                child.kill()

    def weir(self, *words: object, token: str = "") -> list[Json]:
        out = self.run(WEIR, *words, "--json", "--api", "https://weir.example.org", WEIR_TOKEN=token or self.ann)
        return [json.loads(line) for line in out.splitlines()]

    def curl(self, *words: object, token: str = "", succeeds: bool | None = True) -> str:
        return self.run("curl", "-fsS", "-H", f"Authorization: Bearer {token or self.ann}", *words, succeeds=succeeds)

    def status_of(self, url: str, method: str = "GET", token: str = "") -> int:
        """Sends no token unless one is given. 0 if there was no response."""
        header = ["-H", f"Authorization: Bearer {token}"] if token else []
        return int(self.run("curl", "-s", "-o", "/dev/null", "-w", "%{http_code}", "-X", method, *header, url, succeeds=None))

    def set_providers(self, behaviour: str) -> None:
        for provider in self.operator.get("/api/v1/devnet/providers"):
            self.weir("devnet", "set", provider["id"], behaviour, token=self.admin)


@contextlib.contextmanager
def site_behind(folder: pathlib.Path, make_proxy: Callable[[pathlib.Path], Proxy]) -> Iterator[Site]:
    two_hosts()[0].enter()
    program("restic")
    proxy, laptop = make_proxy(folder), folder / make_proxy.__name__
    laptop.mkdir()
    (folder / "weir.toml").write_text(proxy.settings)
    cluster = ["--cluster", "--swarm", "/ip4/127.0.0.1/tcp/0"] if proxy.settings else []
    node = Process("node", folder / "node", ["node", "--data", folder / "node", "--config", folder / "weir.toml", "--devnet", *cluster,
                                             "--ca-file", proxy.authority])
    with (folder / "proxy.log").open("w") as log, subprocess.Popen(proxy.command, stdout=log, stderr=log, env={"HOME": folder}) as child:
        try:
            eventually(lambda: proxy.authority.exists() or child.poll() is not None, "the proxy's certificate")
            check(child.poll() is None and node.start().wait_ready(), f"{(folder / 'proxy.log').read_text()}{node.tail()}")
            api = Api(node.addresses["api"])
            token = (node.folder / "admin-token").read_text().strip() if proxy.settings else \
                api.post("/api/v1/tokens", {"name": "operator", "admin": True})["token"]
            site = Site(laptop, proxy.authority, As(api, token))
            eventually(lambda: all(site.status_of(f"https://{name}/health") for name in NAMES), "the proxy serves every name")
            yield site
            check(node.stop() == 0, f"the node did not stop cleanly: {node.tail()}")
        finally:
            node.kill()
            child.kill()
