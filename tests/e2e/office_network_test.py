#!/usr/bin/env python3
"""A private certificate authority, an outgoing proxy, and connections that the other side has closed."""
import os
import pathlib
import socket
import ssl
import subprocess

from support.cluster.fixture import Cluster
from support.harness import check, devnet_node, run_tests, same_trees, weir, write_tree
from support.node.faults import run_weir
from support.polling import eventually
from support.servers.office import forward_proxy, relay

PLAIN = {name: value for name, value in os.environ.items() if not name.lower().endswith("_proxy") and name != "SSL_CERT_FILE"}


def a_private_authority_is_trusted_on_request(folder: pathlib.Path) -> None:
    certificate, key = folder / "cert.pem", folder / "key.pem"
    subprocess.run(["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:prime256v1", "-nodes", "-keyout", key,
                    "-out", certificate, "-subj", "/CN=node", "-addext", "subjectAltName=IP:127.0.0.1"], check=True, capture_output=True)
    tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    tls.load_cert_chain(certificate, key)
    with devnet_node(folder) as (_, api, _watch), relay(api.base, tls) as url:
        def ask(*options: object, **variables: str) -> subprocess.CompletedProcess[str]:
            return run_weir(*options, "--api", url, "collection", "ls", env=PLAIN | variables)

        check((done := ask()).returncode == 1 and "--ca-file" in done.stderr, f"{done}")
        check("`weir node`" not in done.stderr, f"a certificate error suggests starting a node: {done}")
        check((done := ask("--ca-file", certificate, SSL_CERT_FILE=str(key))).returncode == 0, f"{done}")
        check((done := ask(SSL_CERT_FILE=str(certificate))).returncode == 0, f"{done}")
        check((done := ask("--ca-file", key)).returncode == 1 and "PEM" in done.stderr, f"{done}")
        check((done := ask("--ca-file", folder / "missing")).returncode == 2, f"{done}")


def the_proxy_is_used_only_on_request(folder: pathlib.Path) -> None:
    """`chain` is a closed port, which only the proxy leads to the devnet. `direct` leads there without it."""
    with Cluster(folder, 0) as network, socket.socket() as closed:
        closed.bind(("127.0.0.2", 0))
        chain = f"127.0.0.2:{closed.getsockname()[1]}"
        with forward_proxy({chain: network.devnet.addresses["rpc"]}) as (proxy, asked), \
                relay(network.devnet.addresses["rpc"], host="127.0.0.2") as direct:
            def checks(url: str, *options: str, **variables: str) -> dict[str, dict]:
                node = network.node("node", *options, environment={"no_proxy": "", "NO_PROXY": "", **variables})
                node.arguments[node.arguments.index("--chain") + 1] = f"{url}/rpc/v1"
                node.restart()
                eventually(lambda: node.api.get("/api/v1/node")["chain"]["connected"], "the chain")
                check("secret" not in str(node.api.get("/api/v1/node")) + node.tail(), "the proxy's password is shown")
                found = {each["name"]: each for each in node.api.get("/api/v1/doctor")["checks"]}
                node.stop()
                return found

            check("http_proxy" in checks(direct, http_proxy=proxy)["proxy"]["detail"] and not asked, f"{asked}")
            checks(direct, "--proxy", "env", http_proxy=proxy, no_proxy="a.example, 127.0.0.0/30")
            check(not asked, f"no_proxy is ignored: {asked}")
            found = checks(f"http://{chain}", "--proxy", "env", http_proxy=proxy.removeprefix("http://"))
            check("proxy" not in found, "the proxy counts as unused")
            found = checks(f"http://{chain}", "--proxy", proxy.replace("//", "//ann:secret@"))
            check(found["chain"]["status"] == "ok", "the proxy's URL is not used")
            check({f"POST {chain}", f"CONNECT {chain}"} <= set(asked), f"the calls or the WebSocket went past the proxy: {asked}")

        done = run_weir("status", "--api", chain, env=PLAIN | {"http_proxy": proxy})
        check(done.returncode == 1 and "http_proxy is set" in done.stderr, f"{done}")
        done = run_weir("status", "--api", chain, "--proxy", f"http://{chain}", env=PLAIN)
        check(done.returncode == 1 and "The proxy cannot be reached" in done.stderr, f"{done}")
        done = run_weir("status", "--api", chain, "--proxy", "ftp://ann:secret@proxy", env=PLAIN)
        check(done.returncode == 2 and "secret" not in done.stderr, f"{done}")


def a_request_on_a_stale_connection_is_sent_again(folder: pathlib.Path) -> None:
    write_tree(folder / "source", {"small": b"s" * 5000, "medium": b"m" * 900_000, "large": b"l" * 3_000_000})
    with devnet_node(folder) as (_, api, _watch), relay(api.base, max_requests=1) as url:
        for words in (["sync", folder / "source", "files", "--retry-for", "0s"], ["add", folder / "source"]):
            check((done := run_weir(*words, "--api", url, env=PLAIN)).returncode == 0, f"{done}")
        for name in ("files", "source"):
            weir(api, "get", name, "-o", folder / f"{name}.back")
            check(same_trees(folder / "source", folder / f"{name}.back"), f"{name} came back changed")


if __name__ == "__main__":
    run_tests([a_private_authority_is_trusted_on_request, the_proxy_is_used_only_on_request,
               a_request_on_a_stale_connection_is_sent_again])
