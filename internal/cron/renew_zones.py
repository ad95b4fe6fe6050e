"""Writes zones.tar.gz from the newest release of the Python package tzdata. Equal zones give an equal file."""

import gzip
import io
import subprocess
import sys
import tarfile
import tempfile
import zipfile
from pathlib import Path

PREFIX = "tzdata/zoneinfo/"


def newest_zones() -> dict[str, bytes]:
    with tempfile.TemporaryDirectory() as folder:
        download = ["download", "--quiet", "--no-deps", "--only-binary=:all:", "--dest", folder, "tzdata"]
        subprocess.run([sys.executable, "-m", "pip", *download], check=True)
        with zipfile.ZipFile(next(Path(folder).glob("*.whl"))) as wheel:
            files = {n.removeprefix(PREFIX): wheel.read(n) for n in sorted(wheel.namelist()) if n.startswith(PREFIX)}
    release = files["tzdata.zi"].split(b"\n")[0].split()[-1]  # of "# version 2026f"
    return {"+VERSION": release + b"\n"} | {name: data for name, data in files.items() if data.startswith(b"TZif")}


def main() -> None:
    zones, archive = newest_zones(), io.BytesIO()
    with tarfile.open(fileobj=archive, mode="w", format=tarfile.USTAR_FORMAT) as tar:
        for name, data in zones.items():
            entry = tarfile.TarInfo(name)
            entry.size = len(data)
            tar.addfile(entry, io.BytesIO(data))
    Path(__file__).with_name("zones.tar.gz").write_bytes(gzip.compress(archive.getvalue(), mtime=0))
    print(f"{len(zones) - 1} zones of release {zones['+VERSION'].decode().strip()}")


if __name__ == "__main__":
    main()
