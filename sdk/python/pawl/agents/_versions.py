"""The versions of the frameworks with which the adapters are tested."""

import contextlib
import logging
from importlib import metadata

from .._running.misuse import log_once

_TESTED = {"openai-agents": ("0.28.0", "0.30.0"), "pydantic-ai-slim": ("2.82.0", "2.85.0")}


def warn_if_untested(framework: str) -> None:
    tested = _TESTED[framework]
    with contextlib.suppress(metadata.PackageNotFoundError):  # a frozen program has no metadata
        if (found := metadata.version(framework)) not in tested:
            text = f"Pawl's adapter is tested with {framework} {' and '.join(tested)}, but you have {found}"
            advice = f"install {framework}=={tested[-1]}, or test your agents with pawl.testing.explore"
            log_once(logging.WARNING, f"{text}: {advice}")
