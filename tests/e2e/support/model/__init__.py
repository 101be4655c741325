"""The parts of the model tests."""
