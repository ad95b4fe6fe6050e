"""The lowest layer: messages, errors, and the ways to an engine."""
