"""One node: its process, its files and its faults."""
