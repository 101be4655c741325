"""Warm storage."""
