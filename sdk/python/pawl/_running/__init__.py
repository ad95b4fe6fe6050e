"""The third layer: the method that runs, with the fields of its actor."""
