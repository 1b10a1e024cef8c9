"""The fixture, the clients and the pinned packages of `make launchers`."""
