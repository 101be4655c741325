"""Clients of a node's interfaces."""
