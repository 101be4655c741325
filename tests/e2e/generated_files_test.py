#!/usr/bin/env python3
"""The references and man pages that the program generates."""
import re
import shutil
import subprocess

from support.harness import ROOT, Skipped, check, run_tests, weir

ORDINALS, SCHEMA = "messages/rpc/operations.ordinals", "messages/rpc/operations.capnp"
NOTICE = "This page is generated from the program"
CONFLICT, MALFORMED = 1, 1  # exit statuses


def generate(folder, ordinals, expect=0):
    (folder / ORDINALS).parent.mkdir(parents=True, exist_ok=True)
    (folder / ORDINALS).write_text(ordinals)
    return weir(None, "reference", folder, expect=expect, json_lines=expect == 0)


def the_committed_files_are_current(folder):
    names = [line["file"] for line in generate(folder, (ROOT / ORDINALS).read_text())]
    check({"docs/reference/cli.md", SCHEMA} <= set(names), f"some files are not generated: {names}")
    stale = [name for name in names if not (ROOT / name).exists() or (ROOT / name).read_bytes() != (folder / name).read_bytes()]
    check(not stale, f"run ./dev docs to regenerate {stale}")
    marked = {str(path.relative_to(ROOT)) for path in (ROOT / "docs/reference").iterdir() if NOTICE in path.read_text()}
    check(marked <= set(names), f"these pages say that they are generated, but are not: {marked - set(names)}")


def no_committed_ordinal_has_changed(_folder):
    def git(*words):
        return subprocess.run(["git", "-C", ROOT, *words], capture_output=True, text=True, check=False).stdout
    commits = git("log", "--first-parent", "--format=%H", "--", ORDINALS).split() if shutil.which("git") else []
    if not commits:
        raise Skipped("there is no git history of the ordinal file")
    now = set((ROOT / ORDINALS).read_text().splitlines())
    for commit in commits:
        lost = [line for line in git("show", f"{commit}:./{ORDINALS}").splitlines() if line not in now and not line.startswith("#")]
        check(not lost, f"{ORDINALS} is append-only, but these lines of {commit} are gone: {lost[:5]}")


def generation_only_appends_ordinals(folder):
    earlier = ("UsersApi @0x8000000000000001\nUsersApi retired 0 method\nUsersApi create 1 method\n"
               "Person @0x8000000000000002\nPerson gone 0 Text\nUsersApi.create.result type 0 Person\n"
               "DatasetsCreateRequest @0x8000000000000003\nDatasetsCreateRequest preserveMode 0 Bool\n")
    generate(folder, earlier)
    schema = (folder / SCHEMA).read_text()
    check((folder / ORDINALS).read_text().startswith(earlier), "the earlier lines changed")
    for kept in ("interface UsersApi @0x8000000000000001 {\n  retired @0 ();\n  # No longer used.\n",
                 "  create @1 (request :UsersCreateRequest) -> Person;", "  gone @0 :Text; # No longer used.\n  name @1 :Text;",
                 "  preserveMode @0 :Bool;"):
        check(kept in schema, f"the schema lacks {kept}")
    for wrong, status in (("UsersCreateRequest name 0 Bool\n", CONFLICT), ("UsersApi create 1 method\n", MALFORMED),
                          ("UsersApi create 0 method\nUsersApi create 1 method\n", MALFORMED)):
        generate(folder, wrong, expect=status)
        check((folder / ORDINALS).read_text() == wrong, "a refused file was rewritten")


def every_command_and_option_is_in_the_reference_and_a_man_page(folder):
    weir(None, "reference", folder)
    weir(None, "reference", folder, "--man")
    reference = (folder / "docs/reference/cli.md").read_text()
    for command in weir(None, "help"):
        name = command["command"]
        section = reference.partition(f"\n### weir {name}\n")[2].partition("\n##")[0]
        page = (folder / f"man1/weir-{name.split()[0]}.1").read_text().replace("\\-", "-")
        check(command["example"] in section and f"weir {name}\n" in page, f"{name} is missing")
        for flag in ("--" + option["name"] for option in command["options"][:-6]):  # the last six are common
            check(flag in section and flag in page, f"{name} {flag} is missing")
    settings = (folder / "man5/weir.toml.5").read_text().replace("\\-", "-")
    check(all(key in settings for key in ("max-price = AMOUNT", "s3-bucket", "repair-every")), settings)


def the_man_pages_render_without_warnings(folder):
    if not shutil.which("groff"):
        raise Skipped("groff is not installed")
    for page in weir(None, "reference", folder, "--man"):
        done = subprocess.run(["groff", "-man", "-ww", "-Tascii", "-P-cbou", folder / page["file"]], capture_output=True, text=True,
                              check=True)
        check(not done.stderr and re.search(r"^NAME\n +weir", done.stdout, re.M), f"{page}: {done.stderr}{done.stdout[:300]}")


if __name__ == "__main__":
    run_tests([the_committed_files_are_current, no_committed_ordinal_has_changed, generation_only_appends_ordinals,
               every_command_and_option_is_in_the_reference_and_a_man_page,
               the_man_pages_render_without_warnings])
