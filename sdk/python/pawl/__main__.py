"""The `pawl` command. It runs the engine's program, which is bundled in the wheel."""

import os
import signal
import subprocess
import sys

from ._wire.transport import NO_BINARY, binary


def main() -> None:
    program = binary()
    if program is None:
        sys.exit(f"pawl: cannot start the engine: {NO_BINARY}")
    if sys.platform == "win32":
        signal.signal(signal.SIGINT, lambda *_: None)  # the program gets Ctrl-C too, and needs time to end
        sys.exit(subprocess.call([program, *sys.argv[1:]]))
    os.execv(program, [program, *sys.argv[1:]])


if __name__ == "__main__":
    main()
