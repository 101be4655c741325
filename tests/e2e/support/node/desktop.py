"""A stand-in for notify-send, which records its arguments once the user has a session."""
import os
import pathlib


class Desktop:
    def __init__(self, folder: pathlib.Path) -> None:
        self.session, self.calls, self.refusals = folder / "session", folder / "notifications", folder / "refusals"
        (folder / "bin").mkdir(exist_ok=True)
        program = folder / "bin/notify-send"
        program.write_text(f"#!/bin/sh\n[ -e '{self.session}' ] || {{ echo >> '{self.refusals}'; exit 1; }}\n"
                           f"printf '%s\\n' \"$*\" >> '{self.calls}'\n")
        program.chmod(0o755)
        self.calls.touch()
        self.path = f"{folder / 'bin'}:{os.environ['PATH']}"

    def shown(self, text: str = "") -> list[str]:
        return [line for line in self.calls.read_text().splitlines() if text in line]
