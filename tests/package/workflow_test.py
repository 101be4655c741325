#!/usr/bin/env python3
"""actionlint accepts the workflows for GitHub Actions."""
import pathlib

from installed import CondaPackage, find
from packaged import output_of
from support.harness import ROOT, run_tests

ACTIONLINT = CondaPackage("actionlint", "1.7.12=h8bc977c_0", "0aab8d3b74827d79766c1516a1d1d21b590565ee2a4f74ef902c7caec4daaeba")


def actionlint_accepts_the_workflows(_folder: pathlib.Path) -> None:
    output_of([find("actionlint", "ACTIONLINT_BINARY", "actionlint", ACTIONLINT), *ROOT.glob(".github/workflows/*.yml")])


if __name__ == "__main__":
    run_tests([actionlint_accepts_the_workflows])
