"""Finds mistakes (slips): code in a workflow that can behave differently in a replay. `explore` and the check use it.

There are two searches. `scan` reads the source, so it covers code that no run reaches or that a test replaces with a
fake. `watch` observes running code, so it covers calls through variables, and any client that uses a socket.
"""
