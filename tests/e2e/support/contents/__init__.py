"""Contents and collections, and damage to their copies."""
