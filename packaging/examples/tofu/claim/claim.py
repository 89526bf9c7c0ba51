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
import urllib.request
from typing import Any

ELECTION_SECONDS = 45
CONNECTION_ATTEMPTS = 4
TIMEOUT_SECONDS = 20
MAXIMUM_ANSWER_BYTES = 1 << 20
REPLACEMENT = "tofu apply -replace='module.NAME.terraform_data.claim'"
REPLACE = f"For another address, run {REPLACEMENT}."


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


def post(query: dict[str, str], verb: str, **fields: object) -> dict[str, Any]:
    """pipam's answer to a request about the claim."""
    token, url = os.environ.get("PIPAM_TOKEN", "").strip(), query["url"].rstrip("/")
    # Python's own error for a bad header would quote the secret.
    if not re.fullmatch(r"[!-~]+![!-~]+=[!-~]+", token):
        raise Refusal("set the environment variable PIPAM_TOKEN to user@realm!name=secret")
    if not re.fullmatch(r"https://([\w.-]+|\[[0-9a-fA-F:.]+\])(:\d+)?(/[!-~]*)?", url, re.ASCII):
        raise Refusal(f"url is {url!r}; set it to a host's page, such as https://pve1:8053")
    request = urllib.request.Request(
        f"{url}/v1/addresses/{verb}",
        json.dumps({"subnet": query["network"], "id": query["id"], **fields}).encode(),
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


def is_for_guest(query: dict[str, str]) -> bool:
    return bool(query["name"] or query["vmid"])


def claim(query: dict[str, str], **fields: object) -> dict[str, Any]:
    if query["name"]:
        fields["name"] = query["name"]
    if query["vmid"]:
        fields["vmid"] = json.loads(query["vmid"])
    return post(query, "claim", follow_guest=is_for_guest(query), **fields)


def heed_namesake(query: dict[str, str], answer: dict[str, Any]) -> None:
    """Stops or advises if a guest of that name runs at another address."""
    if "namesake" not in answer:
        return
    vmid = str(answer["namesake"].get("vmid", "VMID"))
    answer["warning"] += "."
    if vmid != query["vmid"]:
        answer["warning"] += f" If it is this guest, set vmid = {vmid} and run {REPLACEMENT}."
    if query["stops"] == "true":
        raise Refusal(f"{answer['warning']} For a new address, set stop_if_name_in_use = false.")


def without_length(address: str) -> str:
    try:
        return str(ipaddress.ip_interface(address).ip)
    except ValueError:
        raise Refusal(f"address is {address!r}; set it to one such as 10.0.5.60") from None


def claim_first(query: dict[str, str]) -> None:
    allows = bool(query["allow_device"])
    if query["wanted"]:
        # Unless told otherwise, pipam takes an id with an address for a lost claim that returns.
        address = without_length(query["wanted"])
        answer = claim(query, strategy="exact", address=address, allow_device=allows)
    else:
        answer = claim(query, **({"allow_device": True} if allows else {}))
    try:
        heed_namesake(query, answer)
    except Refusal:
        # A resource whose creation has failed is destroyed without its provisioner.
        release(query)
        raise
    if "warning" in answer:
        print("Warning:", message(query, answer["warning"]))


def release(query: dict[str, str]) -> None:
    try:
        post(query, "release")
    except Refusal as refusal:
        raise Refusal(
            f"{refusal}. To release the claim, run on a host:"
            f" pipamctl address release {query['network']} --id {query['id']}"
        ) from None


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


def without_claim(query: dict[str, str], address: str, refusal: Refusal) -> dict[str, Any]:
    """Goes on with a warning if only the guest that should have the address is in the way."""
    conflict = refusal.answer
    if "reason" not in conflict:
        raise refusal
    name, vmid = conflict.get("guest_name", ""), conflict.get("vmid")
    if conflict["reason"] == "in_use" and "guest_settings" in conflict:
        lost = f"it keeps {address}, but pipam has no claim for it."
        token = f"a token that has VM.Config.Network on /vms/{vmid}"
        if not is_for_guest(query):
            warning = (
                f"{lost} Guest {vmid} ({name}) uses it. If it should, plan once with vmid = {vmid}"
                f" and {token}, and once more without vmid. {REPLACE}"
            )
            return {"guest": conflict["guest_settings"], "warning": warning}
        if is_own_guest(query, conflict):
            warning = f"{lost} To claim it again, plan with {token}."
            return {"guest": conflict["guest_settings"], "warning": warning}
    holder = "" if name in str(refusal) else f" The guest there is {name}."
    raise Refusal(f"cannot keep {address} in {query['network']}: {refusal}.{holder} {REPLACE}")


def assert_kept(query: dict[str, str]) -> dict[str, Any]:
    """The present settings for the address in the state."""
    guest = json.loads(query["guest"])
    if not guest:
        raise Refusal("the state has no address yet; run tofu apply")
    address = without_length(guest["address"])
    if query["wanted"] and without_length(query["wanted"]) != address:
        raise Refusal(f"address is {query['wanted']}, but the state holds {address}. {REPLACE}")
    try:
        answer = claim(query, strategy="exact", address=address)
    except Refusal as refusal:
        return without_claim(query, address, refusal)
    heed_namesake(query, answer)
    # Only here, where a state holds the address: the claim of an interrupted apply has to expire.
    can_end = answer["claim"]["state"] != "confirmed" or answer["claim"].get("follows_guest")
    if can_end and not is_for_guest(query):
        post(query, "confirm", address=address)
    return answer


def message(query: dict[str, str], text: object) -> str:
    unnamed = f"guest {query['vmid']}" if query["vmid"] else f"an address in {query['network']}"
    return f"pipam, for {query['name'] or unnamed}: {text}" if text else ""


def provision(verb: str) -> None:
    query = json.loads(os.environ["PIPAM_REQUEST"])
    try:
        if verb == "claim":
            claim_first(query)
        else:
            release(query)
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
