"""The `pawl` command. It runs the engine's program, which is bundled in the wheel."""

import os
import signal
import subprocess
import sys

from ._wire.transport import NO_BINARY, binary


def main() -> None:
    # The program removes PAWL_LAUNCHED. So if that is set, PAWL_BIN has led back to a launcher, perhaps through a shim.
    if is_loop := "PAWL_LAUNCHED" in os.environ:
        os.environ.pop("PAWL_BIN", None)
    program = binary()
    if program is None:
        sys.exit(f"pawl: cannot start the engine: {'PAWL_BIN names this launcher: ' if is_loop else ''}{NO_BINARY}")
    os.environ["PAWL_LAUNCHED"] = "1"
    if sys.platform == "win32":
        signal.signal(signal.SIGINT, lambda *_: None)  # the program gets Ctrl-C too, and needs time to end
        sys.exit(subprocess.call([program, *sys.argv[1:]]))
    os.execv(program, [program, *sys.argv[1:]])


if __name__ == "__main__":
    main()
