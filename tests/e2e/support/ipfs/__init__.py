"""Blocks, DAGs and nodes of the IPFS network."""
