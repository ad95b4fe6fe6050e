"""The second layer: values of Python as JSON, and back."""
