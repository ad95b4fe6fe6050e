"""Removes the values from the text of a Mismatch. If a recorded value does not fit, that text reaches logs, notices and checks."""

import re

_VALUE = re.compile(
    r"""(?P<name>\baction "[^"]*")"""
    r"""|(?<= is ).*(?=, (?:not|which) )"""  # of Pawl
    r"""|(?<=input_value=).*(?=, input_type=)"""  # of pydantic
    r"""|(?<!\w)b?(?:'(?:\\.|[^'\\])*'?|"(?:\\.|[^"\\])*"?)"""
    r"""|(?<=: )-?\d\S*(?= is not )"""  # of an Enum
)


def without_values(e: object) -> str:
    return _VALUE.sub(lambda found: found["name"] or "...", str(e))
