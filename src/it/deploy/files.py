"""Each tool must accept the shipped files, and refuse a copy with a fault."""
import os
import secrets
import shutil

from processes import DEPLOY, OPENAPI, ROOT, attempt, certificate, need, run, server, write


def verify(command, file, right, wrong, **options):
    run(*command(file), **options)
    broken = write(f"broken/{file.name}", file.read_text().replace(right, wrong))
    assert attempt(*command(broken), **options).returncode != 0, f"{file} passes with {wrong}"


def systemd():
    need("systemd-analyze")
    for unit in DEPLOY / "hub/fencewire-hub.service", DEPLOY / "systemd/fencewire@.service":
        here = write(f"units/{unit.name}", unit.read_text().replace("/usr/bin/java", shutil.which("java")))
        # Without that flag, an unknown key is only a warning.
        verify(lambda file: ["systemd-analyze", "verify", "--recursive-errors=no", file], here, "RestartSec", "RestartSecs")


def compose():
    need("docker-compose")
    for folder in "hub", "compose":
        verify(lambda file: ["docker-compose", "-f", file, "config"], DEPLOY / folder / "compose.yaml",
               "read_only", "readonly", env=os.environ | {"FENCEWIRE_NETWORK_INVITATION": "fwinv1"})


def kubernetes():
    need("etcd", "kube-apiserver", "kubectl", "curl")
    pem, key = certificate()
    token = secrets.token_hex()
    tokens = write("tokens.csv", f"{token},admin,1,system:masters\n")
    url = "https://localhost:6443"
    api = ["kube-apiserver", "--etcd-servers=http://127.0.0.1:2379", "--bind-address=127.0.0.1",
           "--advertise-address=127.0.0.1", "--endpoint-reconciler-type=none", "--service-cluster-ip-range=10.0.0.0/24",
           f"--tls-cert-file={pem}", f"--tls-private-key-file={key}", f"--token-auth-file={tokens}",
           f"--service-account-issuer={url}", f"--service-account-key-file={key}", f"--service-account-signing-key-file={key}"]
    kubectl = ["kubectl", f"--kubeconfig={write('kubeconfig', '')}", "--cache-dir=kubectl", f"--server={url}",
               f"--certificate-authority={pem}", f"--token={token}", "--namespace=shop", "--warnings-as-errors"]

    def is_ready(_):
        return attempt("curl", "--noproxy", "*", "--cacert", pem, "--oauth2-bearer", token, f"{url}/readyz").stdout == "ok"

    with server("etcd", ["etcd"], lambda log: "ready to serve" in log), server("kube-apiserver", api, is_ready):
        run(*kubectl, "create", "namespace", "shop")
        # For a StatefulSet, a violation is only ever a warning.
        run(*kubectl, "label", "namespace", "shop", "pod-security.kubernetes.io/warn=restricted")
        for manifest in DEPLOY / "hub/kubernetes.yaml", DEPLOY / "kubernetes/fencewire.yaml":
            verify(lambda file: [*kubectl, "apply", "--dry-run=server", "--validate=strict", "-f", file], manifest,
                   "runAsNonRoot: true", "runAsNonRoot: false")
        verify(lambda file: [*kubectl, "apply", "--dry-run=server", "--validate=strict", "-f", file], DEPLOY / "hub/ingress.yaml",
               "pathType: Prefix", "pathType: Start")


def rules():
    need("promtool")
    verify(lambda file: ["promtool", "check", "rules", file], DEPLOY / "prometheus-alerts.yml", "sum by", "sum per")
    run("promtool", "test", "rules", ROOT / "src/test/resources/io/fencewire/scrape/alerts.yml")


def openapi():
    need("openapi-spec-validator")
    verify(lambda file: ["openapi-spec-validator", file], OPENAPI, '"in": "query"', '"in": "url"')
