"""Adapters that make the agents of other frameworks durable: `pawl.agents.pydantic_ai` and `pawl.agents.openai_agents`.

Each adapter imports its framework, which the application installs. This module needs neither.
"""

from ._errors import Stopped
from ._steps import tool_key

__all__ = ["Stopped", "tool_key"]
