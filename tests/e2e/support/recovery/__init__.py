"""Losing a node and recovering it from its seed words."""
