"""The browser drill, which scripts/browser-drill starts."""
