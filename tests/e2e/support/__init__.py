"""What the end-to-end tests share. The subpackages are named by subject; a test imports from them and never from another test."""
