"""Runs the named checks, or all of them. Start it with ./run."""
import os
import sys
import time
import traceback

import admin_port
import containers
import files
import ingress
from processes import WORK, Skipped

CHECKS = {check.__name__: check for check in [
    files.systemd, files.compose, files.kubernetes, containers.containers, files.rules, files.openapi,
    admin_port.metrics, admin_port.nginx, admin_port.schemathesis, ingress.ingress]}

if set(sys.argv[1:]) - set(CHECKS):
    sys.exit("the checks are: " + " ".join(CHECKS))
if os.getppid() != 1:
    sys.exit("start this with src/it/deploy/run, which makes the namespaces")
status = 0
for name in sys.argv[1:] or CHECKS:
    start = time.monotonic()
    try:
        CHECKS[name]()
        outcome = "ok"
    except Skipped as cause:
        outcome = f"skipped: {cause}"
        with open(WORK / "skipped", "a") as skipped:
            print(f"{name}: {cause}", file=skipped)
    except Exception:
        traceback.print_exc()
        with open(WORK / "failed", "a") as failed:
            print(f"{name}: {traceback.format_exc(limit=-3)}", file=failed)
        outcome, status = "FAILED", 1
    print(f"{name:14}{time.monotonic() - start:4.0f} s  {outcome}")
sys.exit(status)
