#!/usr/bin/env python3
"""The references and man pages that the program generates."""
import re
import shutil
import subprocess

from harness import ROOT, Skipped, check, run_tests, weir


def the_committed_files_are_current(folder):
    names = [line["file"] for line in weir(None, "reference", folder)]
    check("docs/reference/cli.md" in names, f"the command reference is not generated: {names}")
    stale = [name for name in names if not (ROOT / name).exists() or (ROOT / name).read_bytes() != (folder / name).read_bytes()]
    check(not stale, f"run ./dev docs to regenerate {stale}")
    extra = {str(path.relative_to(ROOT)) for path in (ROOT / "docs/reference").iterdir()} - set(names)
    check(not extra, f"these files in docs/reference are not generated: {extra}")


def every_command_and_option_is_in_the_reference_and_a_man_page(folder):
    weir(None, "reference", folder)
    weir(None, "reference", folder, "--man")
    reference = (folder / "docs/reference/cli.md").read_text()
    for command in weir(None, "help"):
        name = command["command"]
        section = reference.partition(f"\n### weir {name}\n")[2].partition("\n##")[0]
        page = (folder / f"man1/weir-{name.split()[0]}.1").read_text().replace("\\-", "-")
        check(command["example"] in section and f"weir {name}\n" in page, f"{name} is missing")
        for flag in ("--" + option["name"] for option in command["options"][:-4]):  # the last four are common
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
    run_tests([the_committed_files_are_current, every_command_and_option_is_in_the_reference_and_a_man_page,
               the_man_pages_render_without_warnings])
