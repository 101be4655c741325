"""Data sets and their replication."""
