"""Pickles and error trackers name a class by its module. These names stay, wherever the class is defined."""

import sys

from .._wire import errors


def keep_module_names() -> None:
    for cls in (
        errors.Failure,
        errors.PawlError,
        errors.PawlException,
        errors.Unexpected,
        errors.Retry,
        errors.RemoteTraceback,
    ):
        cls.__module__ = "pawl._errors"
    errors.Mismatch.__module__ = "pawl._codec"
    sys.modules["pawl._errors"] = sys.modules["pawl._codec"] = errors
    for name in ("actor", "context", "find", "limit", "method", "schedule", "waiting"):
        sys.modules[f"pawl._{name}"] = sys.modules["pawl"]
