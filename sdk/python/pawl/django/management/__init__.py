"""The extensions of manage.py."""
