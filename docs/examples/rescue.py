#!/usr/bin/env python3
"""Usage: rescue.py PIECES OUTPUT < words.txt
Writes the files of a folder of encrypted pieces into a new or empty folder. Needs `age`, `zstd` for compressed pieces,
and the Python package `cryptography` for damaged ones. See docs/reference/archive-format.md."""
import base64
import hashlib
import hmac
import io
import itertools
import json
import mmap
import os
import re
import shutil
import sqlite3
import struct
import subprocess
import sys
import tempfile
from collections import defaultdict
from collections.abc import Iterator
from contextlib import closing, contextmanager, suppress
from pathlib import Path
from typing import Any, BinaryIO

RAW, DAG_PB, FOLDER, SYMLINK, SHARD = 0x55, 0x70, 1, 4, 5  # two codecs, and three types of UnixFS nodes
STRETCH = "00000000-0000-8"  # begins the id of a content that has only blocks of a larger file
MISSING = "A piece with some of its blocks is missing or damaged."
CHUNK, ZSTD = 65552, b"\x28\xb5\x2f\xfd"  # the size of an encrypted chunk with its tag, and the start of a compressed frame
failures: list[str] = []
pruned: list[str] = []  # old versions that lack a piece; name lists outlive them
no_room: list[str] = []  # old versions that did not fit
folders: list[tuple[Path, int, dict[str, str]]] = []  # their attributes are set last, because they may forbid writing

@contextmanager
def attempt(path: Path) -> Iterator[None]:
    try:
        yield
    except (OSError, ValueError, LookupError, TypeError, OverflowError, RecursionError) as error:
        failures.append(f"{str(path)!r}: {error}")

def read_seed(typed: bytes) -> bytes:
    found = re.findall(r"(?:(\d+)\W*)?([a-z]+)", typed.replace(b"\0", b"").decode("ascii", "replace").lower())  # also UTF-16
    if all(number for number, _ in found):  # numbered columns
        found.sort(key=lambda pair: int(pair[0]))
    if len(found) not in (12, 15, 18, 21, 24):
        sys.exit(f"The input has {len(found)} words. Give all seed words, and no other text.")
    return hashlib.pbkdf2_hmac("sha512", " ".join(word for _, word in found).encode(), b"mnemonic", 2048)

def hkdf(material: bytes, label: str) -> bytes:
    return hmac.digest(hmac.digest(b"", material, "sha256"), f"weir/v1/{label}\x01".encode(), "sha256")

def age_identity(key: bytes) -> bytes:  # Bech32
    prefix, check, digits = b"age-secret-key-", 1, [int.from_bytes(key, "big") << 4 >> at & 31 for at in range(255, -1, -5)]
    for value in [c >> 5 for c in prefix] + [0] + [c & 31 for c in prefix] + digits + [0] * 5 + [1]:
        top, check = check >> 25, (check & 0x1FFFFFF) << 5 ^ value
        for bit, term in enumerate((0x3B6A57B2, 0x26508E6D, 0x1EA119FA, 0x3D4233DD, 0x2A1462B3)):
            check ^= term * (top >> bit & 1)
    digits += [check >> at & 31 for at in range(25, -1, -5)]
    return (prefix + b"1" + bytes(b"qpzry9x8gf2tvdw0s3jn54khce6mua7l"[digit] for digit in digits)).upper()

def varint(stream: BinaryIO) -> int:  # 0 at the end of the stream
    byte = int.from_bytes(stream.read(1), "big")
    return byte if byte < 128 else byte & 127 | varint(stream) << 7

def read_cid(stream: BinaryIO) -> tuple[int, int, bytes]:  # the codec, the hash function and the digest
    codec, function = (DAG_PB, 0x12) if varint(stream) == 0x12 else (varint(stream), varint(stream))
    return codec, function, stream.read(min(varint(stream), 1024))

def parse_cid(text: str) -> bytes:
    if text.startswith("b"):
        return base64.b32decode(text[1:].upper() + "=" * ((1 - len(text)) % 8))
    base58 = "123456789ABCDEFGHJKLMNPQRSTUVWXYZabcdefghijkmnopqrstuvwxyz"
    return int(sum(base58.index(c) * 58**at for at, c in enumerate(reversed(text)))).to_bytes(34, "big")

def protobuf(data: bytes) -> defaultdict[int, list[Any]]:
    stream, fields = io.BytesIO(data), defaultdict(list)
    while tag := varint(stream):
        fields[tag >> 3].append(stream.read(varint(stream)) if tag & 7 == 2 else varint(stream))
    return fields

def car_blocks(path: Path) -> Iterator[tuple[int, bytes, int, bytes]]:  # the codec, the digest, the offset and the block
    with path.open("rb") as car:
        car.seek(varint(car), os.SEEK_CUR)
        while size := varint(car):
            frame = io.BytesIO(car.read(min(size, 1 << 26)))
            (codec, function, digest), block = read_cid(frame), frame.read()
            if frame.tell() != size or function == 0x12 and hashlib.sha256(block).digest() != digest:
                raise ValueError("It is damaged, incomplete or not a piece.")
            yield codec, digest, car.tell() - len(block), block

def load(db: sqlite3.Connection, cid: bytes) -> tuple[defaultdict[int, list[Any]], list[defaultdict[int, list[Any]]]]:
    codec, function, block = read_cid(io.BytesIO(cid))  # the digest of the identity function 0 is the block itself
    place = db.execute("SELECT car, start, size FROM blocks WHERE digest = ?", [block]).fetchone()
    if codec not in (RAW, DAG_PB) or function and not place:
        raise ValueError(MISSING if codec in (RAW, DAG_PB) else "It is not a file or a folder.")
    if function:
        with open(place[0], "rb") as car:
            block = os.pread(car.fileno(), place[2], place[1])
    if codec == RAW:
        return defaultdict(list, {1: [0], 2: [block]}), []
    return protobuf(protobuf(block)[1][0]), [protobuf(link) for link in protobuf(block)[2]]  # the UnixFS data and the links

def decompress(plain: Path) -> None:  # in place, if it is compressed
    with plain.open("rb") as file:
        if file.read(4) != ZSTD:
            return
    if not shutil.which("zstd"):
        raise ValueError("It is compressed. Install `zstd`.")
    zstd = subprocess.run(["zstd", "-d", "-q", "-o", str(plain), str(plain.rename(plain.with_name("zst")))], capture_output=True)
    if zstd.returncode:
        raise ValueError(f"It did not decompress. {zstd.stderr.splitlines()[:1]}")

def intact_blocks(path: Path) -> Iterator[tuple[int, bytes, int, bytes]]:  # as `car_blocks`, but it searches past damage
    frames, at = re.compile(rb"([\x80-\xff]{0,3}[\x01-\x7f])(?:\x01([\x55\x70]))?\x12\x20(.{32})", re.DOTALL), 0
    with path.open("rb") as file, mmap.mmap(file.fileno(), 0, access=mmap.ACCESS_READ) as car:
        while found := frames.search(car, at):
            block, at = car[found.end():found.end(1) + min(varint(io.BytesIO(found[1])), 1 << 22)], found.start() + 1
            if hashlib.sha256(block).digest() == found[3]:
                at = found.end() + len(block)
                yield found[2][0] if found[2] else DAG_PB, found[3], found.end(), block

def salvage_pack(piece: Path, pack: Path, key: bytes) -> None:  # `age` stops at a damaged chunk; this writes zeros for it
    try:
        from cryptography.exceptions import InvalidTag  # type: ignore[import-not-found]
        from cryptography.hazmat.primitives.asymmetric.x25519 import X25519PrivateKey, X25519PublicKey  # type: ignore[import-not-found]
        from cryptography.hazmat.primitives.ciphers.aead import ChaCha20Poly1305  # type: ignore[import-not-found]
    except ImportError:
        raise ValueError("It is damaged. Install the Python package `cryptography` to rescue the rest of it.") from None
    def cipher(material: bytes, salt: bytes, info: bytes) -> Any:
        return ChaCha20Poly1305(hmac.digest(hmac.digest(salt, material, "sha256"), info + b"\x01", "sha256"))
    leaves = ((start, block) for codec, _, start, block in intact_blocks(piece) if codec == RAW)
    start, header = next(leaves, (0, b""))
    if not (stanza := re.match(rb"age-encryption.org/v1\n-> X25519 (.*)\n(.*)\n", header)):
        raise ValueError("It is damaged at its start, or not an encrypted piece.")
    (share, wrapped), identity = (base64.b64decode(text + b"=") for text in stanza.groups()), X25519PrivateKey.from_private_bytes(key)
    secret, own = (identity.exchange(X25519PublicKey.from_public_bytes(point)) for point in (share, b"\x09" + bytes(31)))
    try:
        file_key = cipher(secret, share + own, b"age-encryption.org/v1/X25519").decrypt(bytes(12), wrapped, None)
        payload = cipher(file_key, header[-16:], b"payload")
    except InvalidTag:
        raise ValueError("It did not open. Are the words right, and spelled out?") from None
    end, number = start + len(header), 0
    with pack.open("wb") as out:
        for start, block in leaves:
            number, end = number + (start - end) // CHUNK, start + len(block)  # a node between two leaves is smaller than one
            for skipped, is_last in itertools.product((0, -1), (0, 1)):
                with suppress(InvalidTag, OverflowError):
                    chunk = payload.decrypt((number + skipped).to_bytes(11, "big") + bytes([is_last]), block, None)
                    os.pwrite(out.fileno(), chunk, (number := number + skipped) << 16)
                    break
            number += 1

def salvage_frames(plain: Path) -> None:  # as `decompress`, but it leaves out the frames that are damaged
    with plain.open("rb") as file, mmap.mmap(file.fileno(), 0, access=mmap.ACCESS_READ) as pack:
        count, magic = struct.unpack("<IxI", pack[-9:])
        if magic != 0x8F92EAB1 or 8 * count + 9 > len(pack):
            return
        with plain.with_name("car").open("wb") as out:
            for size, _ in struct.iter_unpack("<II", pack[-9 - 8 * count:-9]):
                out.write(subprocess.run(["zstd", "-d", "-q"], input=pack.read(size), capture_output=True).stdout)
    os.replace(out.name, plain)

def decrypt(piece: Path, plain: Path, seed: bytes) -> Iterator[tuple[int, bytes, int, bytes]]:  # returns the blocks of `plain`
    try:
        with plain.with_name("age").open("wb") as outer:
            outer.writelines(block for codec, _, _, block in car_blocks(piece) if codec == RAW)
    except ValueError as damage:
        failures.append(f"{str(piece)!r}: {damage}")
        salvage_pack(piece, plain, hkdf(seed, "piece-identity"))
        salvage_frames(plain)
        return intact_blocks(plain)
    with open(outer.name, "rb") as file:
        if file.read(19) != b"age-encryption.org/":
            raise ValueError("It is not encrypted, so it has no name list. An IPFS tool reads it as a CAR.")
    age = subprocess.run(["age", "-d", "-i", "-", "-o", str(plain), outer.name], input=age_identity(hkdf(seed, "piece-identity")),
                         capture_output=True)
    if age.returncode:
        raise ValueError(f"It did not open. Are the words right, and spelled out? {age.stderr.splitlines()[:1]}")
    decompress(plain)
    return car_blocks(plain)

def index_piece(db: sqlite3.Connection, piece: Path, plain: Path, seed: bytes) -> list[bytes]:  # returns its name list
    digests, block, text = [], b"", b""
    for _, digest, start, block in decrypt(piece, plain, seed):
        db.execute("INSERT OR IGNORE INTO blocks VALUES (?, ?, ?, ?)", [digest, bytes(plain), start, len(block)])
        digests.append(digest)
    end = len(digests) - 1  # the last block is the directory, and the attachments precede it
    for slot in reversed(range(17, 17 + 9 * block[16], 9) if block.startswith(b"weir-attached/1\n") else []):
        end -= (count := -(-int.from_bytes(block[slot + 1:slot + 9], "big") >> 20))
        if block[slot] == 3:
            text = b"".join(load(db, b"\x01\x55\x12\x20" + digest)[0][2][0] for digest in digests[end:end + count])
    mac = hmac.new(hkdf(hkdf(seed, "catalog-identity"), "name-list"), hashlib.sha256(text[:-76]).digest(), "sha256").hexdigest()
    if text[-76:] != b'{"hmac":"%s"}\n' % mac.encode():
        shutil.copyfile(plain, kept := free_path(plain.parent.parent, [".unnamed", piece.name + ".car"]))
        raise ValueError(f"It has no authentic name list. Its decrypted CAR is {str(kept)!r}.")
    return text.splitlines()

def index_stretch(db: sqlite3.Connection, content: dict[str, Any], age: list[int]) -> None:
    if last := re.fullmatch(r"(?:Kept: )?Last stretch \((\w+)\) of (.*?)/(.*)", content.get("name", "")):
        top, path = json.dumps([content.get("owner", ""), "collections", last[2]]), json.dumps(last[3].split("/"))
        db.execute("INSERT INTO stretched VALUES (?, ?, ?, ?, ?, ?)", [top, path, *age, last[1], content.get("created", 0)])

def index_names(db: sqlite3.Connection, lines: list[bytes]) -> None:
    parsed = (json.loads(line, object_hook=lambda o: os.fsdecode(bytes.fromhex(o["hex"])) if "hex" in o else o) for line in lines)
    items = (line.get("carried", line) for line in parsed)
    header = next(items)["list"]
    age = [-header.get("epoch", -1), -header["revision"]]  # the newest list sorts first
    content: dict[str, Any] = {}
    for line in items:
        content, name = line.get("content", content), line.get("name", {})
        if "content" in line and content["id"].startswith(STRETCH):
            index_stretch(db, content, age)
            continue
        if item := line.get("collection") or line.get("content"):
            top = [item.get("owner", ""), "collections" if "collection" in line else "contents", item.get("name") or item["id"]]
            db.execute("""INSERT INTO newest VALUES (?1, ?2, ?3, ?4) ON CONFLICT DO UPDATE SET (top, epoch, revision) = (?2, ?3, ?4)
                          WHERE (?3, ?4) < (epoch, revision)""",  # a list that lacks names counts as the oldest
                       [item["id"], json.dumps(top), *(age if item.get("allNames", True) else [2, 0])])
        if name or "content" in line and content.get("owner") != "weir/catalog":
            version = ["" if name.get("deleteMarker") else name.get("cid", content["cid"]), name.get("modified", content.get("created", 0))]
            db.execute("INSERT INTO listed VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?)",
                       [content["id"], name.get("collection", content["id"]), json.dumps(name["path"].split("/") if name else []),
                        "sequence" in name and bool(version[0]), *age, *version, json.dumps(name.get("headers", []))])

def free_path(path: Path, names: list[str]) -> Path:  # an unused path below `path`; makes its folders, and follows no link
    for left, name in enumerate(names, 1 - len(names)):
        path.mkdir(exist_ok=True)
        raw = os.fsencode("_" + name if name in ("", ".", "..") else name).replace(b"/", b"_").replace(b"\0", b"_")
        while len(raw) > 255 or os.path.islink(below := path / os.fsdecode(raw)) or below.exists() and not (left and below.is_dir()):
            raw = raw[:240] + b"~" + (hashlib.sha256(raw).digest()[:4] if left else os.urandom(4)).hex().encode()
        path = below
    return path

def chunks(db: sqlite3.Connection, cid: bytes) -> Iterator[bytes]:
    node, links = load(db, cid)
    return itertools.chain(node[2], (chunk for link in links for chunk in chunks(db, link[1][0])))

def mode_in(headers: dict[str, str], default: int) -> int:
    return int(text, 8) if re.fullmatch("[0-7]+", text := headers.get("x-amz-meta-mode", "")) else default

def set_attributes(path: Path, mode: int, headers: dict[str, str]) -> None:
    path.chmod(mode & 0o777)
    with suppress(KeyError, ValueError, OverflowError):
        os.utime(path, (mtime := float(headers["x-amz-meta-mtime"]), mtime))

def write(db: sqlite3.Connection, cid: bytes, path: Path, headers: dict[str, str], partial: Path) -> None:
    with attempt(path):
        node, links = load(db, cid)
        mode = mode_in(headers, (node[7] or [0o644])[0])
        if node[1][0] in (FOLDER, SHARD):
            path.mkdir(exist_ok=True)
            folders.extend((path, own, {}) for own in node[7])
            for link in links:  # in a shard, a name follows the number of its slot, and a slot without one is another shard
                name = os.fsdecode(link[2][0][len(f"{node[6][0] - 1:X}") if node[1][0] == SHARD else 0:])
                write(db, link[1][0], free_path(path, [name]) if name or node[1][0] == FOLDER else path, {}, partial)
        elif os.path.lexists(path):
            raise ValueError("A shard of the folder is not a folder.")
        elif node[1][0] == SYMLINK or mode >> 12 == 0o12:
            os.symlink(b"".join(itertools.islice(chunks(db, cid), 64)), path)
        else:
            with partial.open("wb") as file:
                file.writelines(chunks(db, cid))
            set_attributes(partial.rename(path), mode, headers)

def write_present(db: sqlite3.Connection, out: Path, partial: Path) -> None:  # and lists the other versions
    rows = db.execute("SELECT top, path, cid, time, old, headers FROM names ORDER BY top, path, old, epoch, revision, time DESC")
    for path, group in itertools.groupby(rows, lambda row: json.loads(row[0]) + json.loads(row[1])):  # newest first
        seen: set[tuple[str, int]] = set()
        for _, _, cid, time, old, headers in group:
            with attempt(Path(*path)):
                is_file = cid and (path[-1] or any(chunks(db, parse_cid(cid))))  # an empty entry that ends with "/" marks a folder
                if is_file and (old or seen) and (cid, time) not in seen:
                    db.execute("INSERT INTO versions VALUES (?, ?, ?, ?)", [json.dumps(path), cid, time, headers])
                elif cid and not (old or seen):
                    target, attributes = free_path(out, path), dict(json.loads(headers))
                    if is_file:
                        write(db, parse_cid(cid), target, attributes, partial)
                    else:
                        folders.append((target.parent, mode_in(attributes, 0o755), attributes))
            seen.add((cid, time))

def write_versions(db: sqlite3.Connection, out: Path, partial: Path) -> None:
    reserve = min(shutil.disk_usage(out).free // 10, 1 << 30)
    for text, cid, time, headers in db.execute("SELECT * FROM versions ORDER BY time DESC"):
        path, known = json.loads(text), len(failures)
        names = [path[0], "versions", *path[2:-1], f"{path[-1]}@{time}"]
        with attempt(Path(*names)):
            node, _ = load(db, parse_cid(cid))
            if (node[3] or [sum(map(len, node[2]))])[0] > shutil.disk_usage(out).free - reserve:
                no_room.append(repr(str(Path(*names))))
            else:
                write(db, parse_cid(cid), free_path(out, names), dict(json.loads(headers)), partial)
        if len(failures) > known and failures[-1].endswith(MISSING):
            pruned.append(failures.pop().removesuffix(": " + MISSING))

def joined(piece: Path, copy: Path) -> Path:  # on FAT32 a large piece goes on in NAME.part2 and so on
    parts = list(itertools.takewhile(Path.exists, (Path(f"{piece}.part{number}") for number in itertools.count(2))))
    if not parts:
        return piece
    shutil.rmtree(copy.parent, ignore_errors=True)
    copy.parent.mkdir()
    with copy.open("wb") as out:
        for part in (piece, *parts):
            with part.open("rb") as file:
                shutil.copyfileobj(file, out)
    return copy

def rescue(pieces: list[Path], out: Path, seed: bytes) -> None:
    out.mkdir(0o700, exist_ok=True)
    with tempfile.TemporaryDirectory(dir=out) as work, closing(sqlite3.connect(Path(work, "index"))) as db:
        db.executescript("""PRAGMA temp_store = MEMORY; CREATE TABLE blocks (digest PRIMARY KEY, car, start, size);
            CREATE TABLE newest (id PRIMARY KEY, top, epoch, revision);
            CREATE TABLE listed (content, parent, path, old, epoch, revision, cid, time, headers);
            CREATE TABLE stretched (top, path, epoch, revision, cid, time);
            CREATE TABLE versions (path, cid, time, headers); CREATE INDEX by_time ON versions (time);
            CREATE INDEX with_path ON listed (content) WHERE path != '[]';
            CREATE TABLE names (top, path, old, epoch, revision, cid, time, headers,
                                PRIMARY KEY (top, path, old, epoch, revision, time DESC, cid))""")
        for number, piece in enumerate(pieces):
            with attempt(piece):
                index_names(db, index_piece(db, joined(piece, Path(work, "joined", piece.name)), Path(work, str(number)), seed))
        # A list with all names of a content replaces those of older lists. A content with a path needs no name of its own.
        db.execute("""INSERT OR IGNORE INTO names SELECT top, path, old, l.epoch, l.revision, cid, time, headers
            FROM listed l JOIN newest ON id = parent
            WHERE NOT EXISTS (SELECT 1 FROM newest n WHERE n.id = l.content AND (n.epoch, n.revision) < (l.epoch, l.revision))
            AND (path != '[]' OR NOT EXISTS (SELECT 1 FROM listed o WHERE o.content = l.content AND o.path != '[]'
                                             AND (o.epoch, o.revision) = (l.epoch, l.revision)))""")
        db.execute("""INSERT OR IGNORE INTO names SELECT top, path, 0, epoch, revision, cid, time, '[]' FROM stretched
            WHERE cid NOT IN (SELECT cid FROM listed)""")
        write_present(db, out, Path(work, "partial"))
        write_versions(db, out, Path(work, "partial"))
    for folder, mode, attributes in sorted(folders, key=lambda found: -len(found[0].parts)):
        with attempt(folder):
            set_attributes(folder, mode, attributes)

if __name__ == "__main__":
    OF_SYSTEMS = re.compile(r"(^|/)(\._|\.DS_Store$|@eaDir/|Thumbs\.db$|desktop\.ini$)|\.part\d+$")  # macOS, a NAS and Windows add these
    found = sorted(path for path in Path(sys.argv[1]).rglob("*")
                   if path.is_file() and not OF_SYSTEMS.search(path.relative_to(sys.argv[1]).as_posix())) if len(sys.argv) == 3 else []
    if not found or any(Path(sys.argv[2]).glob("*")) or not shutil.which("age"):
        sys.exit(__doc__)
    if sys.stdin.isatty():
        print("Enter the seed words, and then Ctrl-D on a new line.", file=sys.stderr)
    with attempt(Path(sys.argv[2])):
        rescue(found, Path(sys.argv[2]).absolute(), read_seed(sys.stdin.buffer.read(1 << 16)))
    if pruned:
        print("These old versions lack a piece, as they do once they are pruned:", *pruned, sep="\n", file=sys.stderr)
    if no_room:
        failures += ["These old versions were left out for lack of room. A larger disk takes them too:", *no_room]
    sys.exit("\n".join(failures) or 0)
