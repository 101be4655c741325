"""Stand-ins on loopback for the servers that a node or a command talks to."""
