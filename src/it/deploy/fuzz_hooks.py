"""Adjusts the requests that Schemathesis generates."""
import schemathesis


@schemathesis.hook
def before_call(context, case, kwargs):
    if isinstance(case.query, dict):
        case.query.pop("node", None)  # a generated name only ever gives 404
        if "seconds" in case.query:
            case.query["seconds"] = 1
    if isinstance(case.body, dict) and (case.path.endswith(("/flush", "/request")) or {"copies", "replicas"} & set(case.body)):
        case.body["seconds"] = 1  # they wait for peers, and there are none
