"""The credential for a server that this user has started without a token (docs/reference/http.md#the-owners-token)."""

import hmac
import pathlib


def ticket(server: tuple[str, int], nonce: str) -> str:
    """Returns a bearer token that is valid only for the process with this address and nonce, or "" if the user has no token."""
    try:
        token = (pathlib.Path.home() / ".pawl" / "token").read_bytes().strip()
    except OSError, RuntimeError:
        return ""
    return hmac.new(token, f"ticket {server[0]} {server[1]} {nonce}".encode(), "sha256").hexdigest()
