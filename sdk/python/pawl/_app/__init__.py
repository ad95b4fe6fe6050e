"""The top layer: the application, which connects, hosts and ends."""
