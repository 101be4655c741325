"""Users, their usage and their budgets."""
