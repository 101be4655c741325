#!/usr/bin/env python3
"""No file over 700 lines without a line `// over 700 lines: <reason>` among its first twenty. Generated files are exempt."""
from common import finish, relative, tracked

complaints = []
for path in tracked(".hpp", ".cpp", ".ts", ".tsx", ".py", ".sh", ".go", ".css"):
    lines = path.read_text(errors="replace").splitlines()
    if len(lines) > 700 and not lines[0].startswith("// Generated") and not any("over 700 lines:" in line for line in lines[:20]):
        complaints.append(f"{relative(path)} has {len(lines)} lines; split it, or state the reason")
finish("file_length", complaints)
