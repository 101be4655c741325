"""The recordings of earlier releases."""
