#!/usr/bin/env python3
"""Only `grade` decides from a deal's evidence whether the copy counts."""
import re

from common import finish, relative, tracked

FIELDS = re.compile(r"(\.|->|&deal::)(written_off|check_problem|check_failed_for|failed_ranges|faulty_since|same_operator_as|unpaid)\b"
                    r"(?!\.message)")
ALLOWED = {
    "actors/model/grade/copy_grade.cpp",
    # These record the evidence.
    "actors/model/checks/copy_health.cpp",
    "actors/model/checks/failed_ranges.cpp",
    "actors/filecoin/warm/set_judge.cpp",
    "actors/model/deals/piece_copies.cpp",
    # These put it into words.
    "actors/model/verdict/copy_description.cpp",
    "actors/model/verdict/explain.cpp",
}

complaints = [f"{relative(path)}:{number} reads `{found[2]}`: ask `grade` (actors/model/grade/copy_grade.hpp)"
              for path in tracked(".hpp", ".cpp") if relative(path).startswith(("actors/", "node/")) and relative(path) not in ALLOWED
              for number, line in enumerate(path.read_text().splitlines(), 1) if (found := FIELDS.search(line))]
finish("copy_evidence", complaints)
