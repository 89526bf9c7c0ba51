"""Sends the requests of main.tf to pipam, with the token in PIPAM_TOKEN.

`claim` and `release` are provisioners: they read PIPAM_REQUEST, and exit with 1 on an error.
`read` and `assert` are data sources: they read standard input, and print errors as data, since an
exit status of 1 would also stop `tofu destroy`.
"""

from __future__ import annotations

import http.client
import ipaddress
import json
import os
import re
import ssl
import sys
import time
import urllib.error
import urllib.parse
import urllib.request
from typing import Any

ELECTION_SECONDS = 45
CONNECTION_ATTEMPTS = 4
TIMEOUT_SECONDS = 20
MAXIMUM_ANSWER_BYTES = 1 << 20
REPLACE = "For another address, run tofu apply -replace='module.NAME.terraform_data.claim'."


class Refusal(Exception):
    """An error for the user, with pipam's answer if there was one."""

    def __init__(self, text: str, answer: dict[str, Any] | None = None) -> None:
        super().__init__(text)
        self.answer = answer or {}


def tls_context(ca_file: str) -> ssl.SSLContext:
    # Verifies chain and host name. Python 3.13's default context also refuses Proxmox's own CA.
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    try:
        if ca_file:
            context.load_verify_locations(os.path.expanduser(ca_file))
        else:
            context.load_default_certs()
    except OSError as error:
        raise Refusal(
            f"cannot read ca_file {ca_file}: {error}; copy a host's /var/lib/pipam-web/ca.crt there"
        ) from None
    return context


def exchange(request: urllib.request.Request, context: ssl.SSLContext) -> tuple[int, bytes]:
    try:
        response = urllib.request.urlopen(request, timeout=TIMEOUT_SECONDS, context=context)
    except urllib.error.HTTPError as error:
        response = error
    with response:
        content = response.read(MAXIMUM_ANSWER_BYTES)
        if response.length and len(content) < MAXIMUM_ANSWER_BYTES:
            raise http.client.IncompleteRead(content, response.length)
        return response.status, content


def send(request: urllib.request.Request, context: ssl.SSLContext) -> tuple[int, bytes]:
    """Retries through an election or a dropped connection; the id makes that safe."""
    deadline, failures = time.monotonic() + ELECTION_SECONDS, 0
    while True:
        try:
            status, content = exchange(request, context)
            if status not in (429, 502, 503, 504) or time.monotonic() > deadline:
                return status, content
        except (OSError, http.client.HTTPException) as error:
            cause, failures = getattr(error, "reason", error), failures + 1
            if isinstance(cause, ssl.SSLCertVerificationError):
                raise Refusal(
                    f"the certificate of {request.host} is refused: {cause.verify_message}; ca_file"
                    " must be a copy of the host's /var/lib/pipam-web/ca.crt, anew after a restore"
                ) from None
            if failures >= CONNECTION_ATTEMPTS or time.monotonic() > deadline:
                raise Refusal(
                    f"{request.host} does not answer: {cause}; set url to another host"
                ) from None
        time.sleep(1)


def ask(query: dict[str, str], path: str, body: dict[str, object] | None = None) -> dict[str, Any]:
    """pipam's answer to a GET, or to a POST of the body."""
    token, url = os.environ.get("PIPAM_TOKEN", "").strip(), query["url"].rstrip("/")
    # Python's own error for a bad header would quote the secret.
    if not re.fullmatch(r"[!-~]+![!-~]+=[!-~]+", token):
        raise Refusal("set the environment variable PIPAM_TOKEN to user@realm!name=secret")
    if not re.fullmatch(r"https://([\w.-]+|\[[0-9a-fA-F:.]+\])(:\d+)?(/[!-~]*)?", url, re.ASCII):
        raise Refusal(f"url is {url!r}; set it to a host's page, such as https://pve1:8053")
    request = urllib.request.Request(
        url + path,
        json.dumps(body).encode() if body else None,
        {"Content-Type": "application/json"},
    )
    request.add_unredirected_header("Authorization", f"PVEAPIToken={token}")
    status, content = send(request, tls_context(query["ca_file"]))
    try:
        answer = json.loads(content)
    except ValueError:
        answer = None
    if not isinstance(answer, dict) or ("index" if status == 200 else "error") not in answer:
        raise Refusal(f"{url} answers {status}, and not as pipam does; its page is at port 8053")
    if status != 200:
        raise Refusal("; ".join(filter(None, [answer["error"], answer.get("remedy")])), answer)
    return answer


def post(query: dict[str, str], verb: str, **fields: object) -> dict[str, Any]:
    body = {"subnet": query["network"], "id": query["id"], **fields}
    return ask(query, f"/v1/addresses/{verb}", body)


def claim(query: dict[str, str], **fields: object) -> dict[str, Any]:
    if query["vmid"]:
        fields["vmid"] = json.loads(query["vmid"])
    return post(query, "claim", name=query["name"], **fields)


def without_length(address: str) -> str:
    try:
        return str(ipaddress.ip_interface(address).ip)
    except ValueError:
        raise Refusal(f"address is {address!r}; set it to one such as 10.0.5.60") from None


def claim_first(query: dict[str, str]) -> None:
    if query["wanted"]:
        answer = claim(query, strategy="exact", address=without_length(query["wanted"]))
    else:
        answer = claim(query)
    if "warning" in answer:
        print("Warning:", message(query, answer["warning"]))


def read(query: dict[str, str]) -> dict[str, Any]:
    """What the claim holds. Takes no new address."""
    try:
        return claim(query, strategy="none")
    except Refusal as refusal:
        if refusal.answer.get("reason") == "no_claim":
            raise Refusal(f"the claim ended before its address was kept. {REPLACE}") from None
        raise


def is_own_guest(query: dict[str, str], conflict: dict[str, Any]) -> bool:
    if query["vmid"]:
        return str(conflict.get("vmid")) == query["vmid"]
    return conflict.get("guest_name", "").lower() == query["name"].lower()


def settings_without_claim(query: dict[str, str], address: str) -> dict[str, Any]:
    """The outputs from the network itself, which may have changed since the first answer."""
    parameters = urllib.parse.urlencode({"network": query["network"], "limit": 1})
    network = ask(query, f"/v1/networks/addresses?{parameters}")["network"]
    guest = {key: network.get(key) for key in ("gateway", "name_servers", "domain", "vlan")}
    guest["address"] = f"{address}/{network['prefix'].partition('/')[2]}"
    guest["bridge"] = next(iter(network["bridges"]), None)
    return guest


def assert_kept(query: dict[str, str]) -> dict[str, Any]:
    """The present settings for the address in the state."""
    guest = json.loads(query["guest"])
    if not guest:
        raise Refusal("the state has no address yet; run tofu apply")
    address = without_length(guest["address"])
    if query["wanted"] and without_length(query["wanted"]) != address:
        raise Refusal(f"address is {query['wanted']}, but the state holds {address}. {REPLACE}")
    try:
        return claim(query, strategy="exact", address=address)
    except Refusal as refusal:
        conflict = refusal.answer
        if "reason" not in conflict:
            raise
        if conflict["reason"] == "in_use" and is_own_guest(query, conflict):
            warning = (
                f"it keeps {address}, but pipam has no claim for it. To claim it again, plan with"
                f" a token that has VM.Config.Network on /vms/{conflict['vmid']}."
            )
            return {"guest": settings_without_claim(query, address), "warning": warning}
        name = conflict.get("guest_name", "")
        holder = "" if name in str(refusal) else f" The guest there is {name}."
        raise Refusal(
            f"cannot keep {address} in {query['network']}: {refusal}.{holder} {REPLACE}"
        ) from None


def message(query: dict[str, str], text: object) -> str:
    return f"pipam, for {query['name']}: {text}" if text else ""


def provision(verb: str) -> None:
    query = json.loads(os.environ["PIPAM_REQUEST"])
    try:
        if verb == "claim":
            claim_first(query)
        else:
            post(query, "release")
    except Refusal as refusal:
        sys.exit(message(query, refusal))


def print_data(verb: str) -> None:
    query, error = json.load(sys.stdin), None
    try:
        answer = read(query) if verb == "read" else assert_kept(query)
    except Refusal as refusal:
        answer, error = {"guest": json.loads(query.get("guest", "{}"))}, refusal
    result = {
        "guest": json.dumps(answer["guest"]),
        "warning": message(query, answer.get("warning")),
        "error": message(query, error),
        # OpenTofu would print a text twice more if a condition tested it.
        "has_warning": json.dumps(bool(answer.get("warning"))),
        "has_error": json.dumps(error is not None),
    }
    json.dump(result, sys.stdout)


if __name__ == "__main__":
    if sys.argv[1] in ("claim", "release"):
        provision(sys.argv[1])
    else:
        print_data(sys.argv[1])
