"""A JupyterHub on which students run Lectern in a terminal. See docs/operating/browser.md."""

import os

c = get_config()  # type: ignore[name-defined]  # noqa: F821

# Put your HTTPS proxy in front of this address.
c.JupyterHub.bind_url = "http://127.0.0.1:8000"

# Members of this Unix group sign in with their passwords. Each works in their own home folder.
c.PAMAuthenticator.allowed_groups = {"students"}

c.Spawner.default_url = "/lab"
c.Spawner.environment = {
    # The cluster's addresses, each with its fingerprint.
    "LECTERN_ENDPOINTS": os.environ["LECTERN_ENDPOINTS"],
    "LANG": "C.UTF-8",
}

# A whole class may start at once.
c.Spawner.http_timeout = 180
