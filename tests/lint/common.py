"""What the rules share: the files of the project and how a rule reports."""
import pathlib
import re
import subprocess
import sys

ROOT = pathlib.Path(__file__).resolve().parent.parent.parent
RELEASED = "a8d178b"  # files of this commit are exempt from clang-tidy, ruff and shellcheck
NOT_CODE = re.compile(r'//[^\n]*|/\*.*?\*/|"(?:\\.|[^"\\\n])*"|\'(?:\\.|[^\'\\\n])\'', re.S)


def tracked(*suffixes):
    """Paths that git knows (or would add), below the root, with one of the suffixes."""
    out = subprocess.run(
        ["git", "ls-files", "--cached", "--others", "--exclude-standard"],
        cwd=ROOT, check=True, capture_output=True, text=True).stdout
    for line in sorted(set(out.splitlines())):
        path = ROOT / line
        if path.suffix in suffixes and path.is_file():
            yield path


def cpp_code(path):
    """The text of a C++ file without its comments and literals. The lines keep their numbers."""
    return NOT_CODE.sub(lambda found: "\n" * found[0].count("\n"), path.read_text())


def git(*arguments):
    """The lines that a command prints about the history."""
    done = subprocess.run(["git", *arguments], cwd=ROOT, capture_output=True, text=True)
    if done.returncode != 0:
        sys.exit(f"lint needs the history back to {RELEASED} (git fetch --unshallow): {done.stderr}")
    return done.stdout.splitlines()


def new_files(*suffixes):
    """Like `tracked`, without the files of the released commit, wherever they were moved since."""
    old = set(git("ls-tree", "-r", "--name-only", RELEASED))
    renames = ["-M", "--diff-filter=R", "--name-status"]
    for line in git("log", "--reverse", "--format=", *renames, f"{RELEASED}..HEAD") + git("diff", *renames, "HEAD"):
        if line and line.split("\t")[1] in old:
            old.add(line.split("\t")[2])
    return [path for path in tracked(*suffixes) if relative(path) not in old]


def python_tool(name, version):
    """The path of a program from PyPI, which is installed into build/ on first use."""
    environment = ROOT / f"build/{name}-{version}"
    if not (environment / "bin" / name).exists():
        subprocess.run([sys.executable, "-m", "venv", environment], check=True)
        subprocess.run([environment / "bin/pip", "install", "-q", "--disable-pip-version-check", f"{name}=={version}"], check=True)
    return environment / "bin" / name


def relative(path):
    return path.relative_to(ROOT).as_posix()


def finish(rule, complaints):
    for complaint in complaints:
        print(f"{rule}: {complaint}")
    sys.exit(1 if complaints else 0)
