"""A node in a home: a small disk behind a slow link."""
