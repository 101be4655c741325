#!/usr/bin/env python3
"""cmake --install, the installed support files, and both ways of linking the libraries."""
import json
import re
import subprocess

from support.harness import ROOT, WEIR, Api, Process, Skipped, check, devnet_node, run_tests, weir

SIZE = 3_000_000


def run(*command):
    done = subprocess.run([str(word) for word in command], capture_output=True, text=True, check=False)
    check(done.returncode == 0, f"{command} exited with {done.returncode}: {done.stdout[-3000:]}{done.stderr[-3000:]}")
    return done.stdout


def install(folder, component):
    run("cmake", "--install", WEIR.parent, "--prefix", folder / "prefix", "--component", component)
    return folder / "prefix"


def build_and_run_examples(folder, *cmake_options):
    for name in ("storage", "client"):
        run("cmake", "-G", "Ninja", "-S", ROOT / "docs/examples" / name, "-B", folder / name, *cmake_options,
            "-DCMAKE_DISABLE_FIND_PACKAGE_GTest=ON", "-DCMAKE_DISABLE_FIND_PACKAGE_CAF=ON")
        check("NPM_PROGRAM" not in (folder / name / "CMakeCache.txt").read_text(), "the libraries need npm")
        run("cmake", "--build", folder / name, "--parallel", "2")
    file = folder / "file.bin"
    file.write_bytes(b"weir" * (SIZE // 4))
    expected = f"{weir(None, 'cid', file)[0]['cid']} {SIZE}\n"
    check(run(folder / "storage/storage_example", folder / "blocks", file) == expected, "the storage example is wrong")
    with devnet_node(folder) as (node, _, _):
        address = "unix:" + node.addresses["socket"].removeprefix("unix:")
        check(run(folder / "client/client_example", address, file) == expected, "the client example is wrong")


def the_libraries_link_through_find_package(folder):
    build_and_run_examples(folder, f"-DCMAKE_PREFIX_PATH={install(folder, 'development')}")


def the_ipfs_example_fetches_from_a_peer(folder):
    run("cmake", "-G", "Ninja", "-S", ROOT / "docs/examples/ipfs", "-B", folder / "ipfs",
        f"-DCMAKE_PREFIX_PATH={install(folder, 'development')}", "-DCMAKE_DISABLE_FIND_PACKAGE_CAF=ON")
    run("cmake", "--build", folder / "ipfs")
    (folder / "file.bin").write_bytes(b"weir" * 1000)
    with subprocess.Popen([WEIR.parent / "libp2p_peer", folder], stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as peer:
        address = peer.stdout.readline().strip()
        print("add", folder / "file.bin", file=peer.stdin, flush=True)
        root = peer.stdout.readline().split()[1]
        fetched = run(folder / "ipfs/ipfs_example", folder / "fetched", address, root)
    check(fetched == "1 4000\n", f"the ipfs example printed {fetched}")


def the_libraries_link_through_fetch_content(folder):
    if not (ROOT / ".git").exists():
        raise Skipped("the sources are not a git checkout")
    commit = run("git", "-C", ROOT, "rev-parse", "HEAD").strip()
    build_and_run_examples(folder, f"-DWEIR_GIT_URL={ROOT.as_uri()}", f"-DWEIR_GIT_TAG={commit}")


def the_unit_completions_and_man_pages_belong_to_the_installed_program(folder):
    prefix = install(folder, "runtime")
    program = re.search(r"^ExecStart=(\S+)", (prefix / "lib/systemd/system/weir.service").read_text(), re.M)[1]
    check(program == str(prefix / "bin/weir"), f"the unit starts {program}")
    scripts = {"bash": "bash-completion/completions/weir", "zsh": "zsh/site-functions/_weir",
               "fish": "fish/vendor_completions.d/weir.fish"}
    for shell, path in scripts.items():
        check((prefix / "share" / path).read_text() == run(program, "completion", shell), f"{path} is not current")
    for page in ("man1/weir.1", "man1/weir-add.1", "man1/weir-ffs.1", "man5/weir.toml.5"):
        check((prefix / "share/man" / page).read_text().startswith(".TH weir"), f"{page} is not a man page")


def the_sample_configuration_shows_the_real_defaults(folder):
    sample = (ROOT / "cmake/packaging/weir.toml").read_text()
    without_examples = re.sub(r"Example:\n#.*", "", sample)
    variants = {"as-shipped": sample, "uncommented": re.sub(r"^#(?=[a-z])", "", without_examples, flags=re.M)}
    in_force = {}
    for name, text in variants.items():
        (folder / f"{name}.toml").write_text(text)
        listeners = [word for option in ("api", "gateway", "pieces") for word in (f"--{option}", "127.0.0.1:0")]
        node = Process(name, folder / name, ["node", "--config", folder / f"{name}.toml", "--data", folder / name, *listeners])
        try:
            check(node.start().wait_ready(), f"the node refused the sample: {node.tail()}")
            in_force[name] = {**Api(node.addresses["api"]).get("/api/v1/node")["config"], "data": "", "public-url": "",
                              "gateway-url": ""}
        finally:
            node.kill()
    check(in_force["as-shipped"] == in_force["uncommented"], f"a default differs: {in_force}")
    unknown = set(re.findall(r"^#([a-z-]+) =", sample, re.M)) - set(in_force["as-shipped"])
    check(not unknown, f"the sample names unknown settings: {unknown}")


def the_grafana_dashboard_uses_metrics_that_exist(folder):
    dashboard = json.loads((ROOT / "cmake/packaging/grafana.json").read_text())
    used = {name for panel in dashboard["panels"] for target in panel["targets"] for name in re.findall(r"weir_\w+", target["expr"])}
    with devnet_node(folder) as (_, api, _):
        check(b'weir_contents{state="stored"} 0\n' in api.request("GET", "/metrics", raw=True), "an empty node has no weir_contents")
        api.upload("file", {"a": b"a"})
        text = api.request("GET", "/metrics", raw=True).decode()
    missing = used - set(re.findall(r"^weir_\w+", text, re.M))
    check(used and not missing, f"/metrics lacks {missing}")
    commits = 'weir_http_request_duration_seconds_count{method="POST",route="/api/v1/uploads/{id}/commit"} 1\n'
    check(commits in text, f"the commit request was not timed once: {text}")


if __name__ == "__main__":
    run_tests([the_unit_completions_and_man_pages_belong_to_the_installed_program, the_sample_configuration_shows_the_real_defaults,
               the_grafana_dashboard_uses_metrics_that_exist, the_libraries_link_through_find_package,
               the_ipfs_example_fetches_from_a_peer,
               the_libraries_link_through_fetch_content])
