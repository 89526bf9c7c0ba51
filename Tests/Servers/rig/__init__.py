"""What every scenario uses to talk to agents, and to wait. An error is raised, never returned.

Tests/README.md has an overview.
"""
