#!/usr/bin/env python3
"""Writes a header that includes and lists every record with a `table_of`. Usage: list_tables.py OUTPUT"""
import pathlib
import re
import sys

ROOT = pathlib.Path(__file__).resolve().parents[3]
SPECIALIZATION = re.compile(r"^struct (?:\w+::)*table_of<(?:weir::)?([\w:]+)>", re.M)

headers = sorted([*ROOT.glob("actors/**/*.hpp"), *ROOT.glob("storage/records/**/*.hpp")])
tables = {header: records for header in headers if (records := SPECIALIZATION.findall(header.read_text()))}
text = "".join(f'#include "{header.relative_to(ROOT)}"\n' for header in tables)
text += "#define WEIR_EACH_FURTHER_RECORD(X)" + "".join(f" X({name})" for names in tables.values() for name in names) + "\n"
output = pathlib.Path(sys.argv[1])
if not output.exists() or output.read_text() != text:
    output.parent.mkdir(parents=True, exist_ok=True)
    output.write_text(text)
