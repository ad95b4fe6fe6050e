"""Prints, as JSON, the message that a Python user gets in each situation. TestMessagesInPython compares them."""

import json
import sys

import pawl
import python_mistakes
import python_runs
from python_situations import SITUATIONS, message_of

__all__ = ["python_mistakes", "python_runs"]  # importing them adds their situations

if __name__ == "__main__":
    messages = {situation: message_of(situation, cause) for situation, cause in SITUATIONS.items()}
    pawl.close()
    json.dump(messages, sys.stdout)
