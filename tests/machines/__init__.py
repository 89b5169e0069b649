"""The machine drill: runs Lectern's packages on virtual machines. `scripts/machine-drill --help` describes it."""
