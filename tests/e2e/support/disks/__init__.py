"""Disks that fail, and the trials of the damage sweep."""
