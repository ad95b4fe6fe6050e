"""The token with which a store rejects a late write."""

from .progress import running_try


def try_token() -> str:
    """In an action: returns a fencing token, with which your store can reject a write that arrives late.

    Suppose an attempt times out, but its write still lands after the retry's write. To prevent that, store the token
    with each write, and reject any write with a smaller token. Each token is greater than that of every attempt that
    started earlier on the same actor or run, in any action, method or process.

    A token has 36 characters. Store and compare it as a string.
    """
    return running_try("try_token")[2].token
