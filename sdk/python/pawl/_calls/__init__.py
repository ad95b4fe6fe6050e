"""The fourth layer: the link to the engine, and all that is requested through it."""
