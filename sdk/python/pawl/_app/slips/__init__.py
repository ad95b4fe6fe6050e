"""Names slips: code in a workflow that can behave differently in a replay. Only `explore` and the check use this package.

There are two searches. `scan` reads the source, so it covers code that no run reaches or that a test replaces with a
fake. `watch` observes running code, so it covers calls through variables, and any client that uses a socket.
"""
