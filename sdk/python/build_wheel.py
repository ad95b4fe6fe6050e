"""The build backend (PEP 517) by which pip installs from a checkout or a git URL. sdk/pack makes the wheel."""

import shutil
import subprocess
import tempfile
from pathlib import Path

CHECKOUT = Path(__file__).resolve().parent.parent.parent


def build_wheel(wheel_directory: str, config_settings: object = None, metadata_directory: str | None = None) -> str:
    """Builds the wheel for this machine, with the engine, and returns its name."""
    go = shutil.which("go")
    if go is None:
        raise SystemExit("Pawl's engine is built with Go, which is not on the PATH: install it from https://go.dev/dl/")
    with tempfile.TemporaryDirectory() as out:
        subprocess.run([go, "run", "./sdk/pack", "--only", "wheel", "--out", out], cwd=CHECKOUT, check=True)
        (wheel,) = Path(out).glob("*.whl")
        shutil.copy(wheel, wheel_directory)
    return wheel.name


def build_sdist(sdist_directory: str, config_settings: object = None) -> str:
    raise SystemExit("Pawl has no source distribution: build a wheel")
