"""Clusters on loopback."""
