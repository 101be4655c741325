#!/usr/bin/env python3
"""The archive in a system that has nothing but glibc 2.34 and libgcc, both from conda-forge."""
import contextlib
import pathlib
import shutil
import ssl
from collections.abc import Iterator

from packaged import IS_EMULATED, MACHINE, PROGRAM, in_root, output_of, run, unpack_archive
from support.harness import ROOT, Skipped, check, devnet_node, run_tests
from support.servers.office import relay

# GCC 11 is the compiler of RHEL 9.
PLATFORM, LIBGCC = {"x86_64": ("linux-64", "libgcc-ng=11"), "aarch64": ("linux-aarch64", "libgcc")}[MACHINE]
CERTIFICATE_PATHS = ["etc/ssl/certs/ca-certificates.crt", "etc/pki/tls/certs/ca-bundle.crt", "etc/ssl/ca-bundle.pem", "etc/ssl/cert.pem",
                     "etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem", "etc/ssl/certs/{hash}.0", "etc/pki/tls/certs/{hash}.0"]


def old_system(root: pathlib.Path) -> pathlib.Path:
    prefix = ROOT / f"build/glibc-2.34-{MACHINE}"
    libgcc = prefix / "lib/libgcc_s.so.1"
    if not libgcc.exists():
        if not shutil.which("micromamba"):
            raise Skipped("install micromamba, which fetches glibc 2.34")
        output_of(["env", "CONDA_OVERRIDE_GLIBC=2.34", "micromamba", "create", "--yes", "--no-deps", "--prefix", prefix, "--platform",
                   PLATFORM, "--override-channels", "--channel", "conda-forge", f"sysroot_{PLATFORM}=2.34", LIBGCC])
    shutil.copytree(prefix / f"{MACHINE}-conda-linux-gnu/sysroot/lib64", root / "lib64", symlinks=True)
    shutil.copy(libgcc, root / "lib64")
    (root / "lib").symlink_to("lib64")
    (root / "tmp").mkdir()
    (root / "tmp").chmod(0o1777)
    unpack_archive(root / "opt/weir")
    check("version 2.34" in output_of(in_root(root, ["/lib64/libc.so.6"])), "the system has another glibc")
    return root


@contextlib.contextmanager
def tls_front(url: str, certificate: pathlib.Path) -> Iterator[str]:
    """Writes a new self-signed certificate, and yields an https URL that leads to `url`."""
    key = certificate.with_suffix(".key")
    output_of(["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:prime256v1", "-nodes", "-keyout", key,
               "-out", certificate, "-subj", f"/CN={certificate.stem}", "-addext", "subjectAltName=IP:127.0.0.1"])
    tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    tls.load_cert_chain(certificate, key)
    with relay(url, tls) as front:
        yield front


def the_demo_passes_with_all_symbols_bound(folder: pathlib.Path) -> None:
    root = old_system(folder / "system")
    with_children = [] if IS_EMULATED else [["--cluster"], ["--recover"]]  # qemu-user does not follow an exec
    for options in [[], ["--storage", "warm"], *with_children]:
        demo = in_root(root, [PROGRAM, "demo", "/opt/weir/share", "--once", *options], variables=["LD_BIND_NOW=1"])
        check("byte for byte" in output_of(demo), f"the demo with {options} compared nothing")


def the_certificates_of_each_distribution_are_found(folder: pathlib.Path) -> None:
    root = old_system(folder / "system")

    def error_of(url: str, *options: str) -> str | None:
        done = run(in_root(root, [PROGRAM, "collection", "ls", "--api", url, *options]))
        return done.stderr if done.returncode else None

    with devnet_node(folder) as (_, api, _watch), tls_front(api.base, root / "public.pem") as public, \
            tls_front(api.base, root / "private.pem") as private, tls_front(api.base, root / "unknown.pem") as unknown:
        further = ("--ca-file", "/private.pem")
        check("ca-certificates" in str(error := error_of(public)), f"without certificates: {error}")
        subject_hash = output_of(["openssl", "x509", "-noout", "-hash", "-in", root / "public.pem"]).strip()
        for name in CERTIFICATE_PATHS:
            path = root / name.format(hash=subject_hash)
            path.parent.mkdir(parents=True)
            shutil.copy(root / "public.pem", path)
            for trusted in [(public,), (public, *further), (private, *further)]:
                check((error := error_of(*trusted)) is None, f"{name}, {trusted}: {error}")
            for refused in [(private,), (unknown, *further)]:
                check("certificate" in str(error := error_of(*refused)), f"{name}, {refused}: {error}")
            shutil.rmtree(root / "etc")


if __name__ == "__main__":
    run_tests([the_demo_passes_with_all_symbols_bound, the_certificates_of_each_distribution_are_found])
