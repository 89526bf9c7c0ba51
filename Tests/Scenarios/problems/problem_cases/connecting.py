"""Providers that are connected and removed by `pipamctl provider`, without an editor."""

import hashlib
import json
import re
import ssl
import tomllib
import urllib.request

import office_servers
from cluster_network import HUB
from office_servers import COMPANY, GUESTS, REVERSE
from problem_hosts import write
from problem_lab import DOMAIN, NETWORK, case, shown
from problem_services import Fake, share_secret
from rig.commands import said
from rig.waiting import becomes, check, wait

ADD = "pipamctl provider add"
REMOVE = "pipamctl provider remove"


def set_up_office(lab):
    lab.start()
    lab.leader.run(f"pipamctl setup --yes --domain {GUESTS} --network {NETWORK} --no-web")
    for host in lab.hosts:
        name = f"web{host.node}.{GUESTS}"
        wait(f"{name} has its address", lambda name=name: lab.leader.dns.resolve(name))
    lab.lead()


def files(host):
    """The content of every file that the commands may write."""
    folders = (host.path(f"/etc/{name}") for name in ("pipam", "pve/pipam", "pve/priv/pipam"))
    paths = (path for folder in folders for path in folder.glob("*"))
    return {path.name: path.read_bytes() for path in paths if path.is_file()}


def saved(host, text, name="secret"):
    """Saves a text where only root can read it; returns its path."""
    write(host.path(f"/run/private/{name}"), text, mode=0o600)
    return f"/run/private/{name}"


def codes(host):
    return {problem["code"] for problem in host.problems()}


def conflicts(host):
    return {one["name"] for one in host.get("/v1/conflicts")["conflicts"]}


def access(host, name):
    """What each member has found of a provider."""
    (provider,) = (one for one in host.get("/v1/providers")["providers"] if one["name"] == name)
    return {member["node"]: member["outcome"] for member in provider["members"]}


@case(bare=True)
def an_office_connects_powerdns_and_backs_out(lab):
    set_up_office(lab)
    host, barred = lab.follower, lab.hosts[2]
    server = office_servers.PowerDNS(lab, lab.both)
    server.set(f"web2.{GUESTS}", "10.0.9.80")
    resolver = office_servers.start_unbound(lab)
    by_hand = server.records()
    write(lab.proxmox.settings, lab.proxmox.settings.read_text() + "# Ask Kim first.\n", 0o640)
    before = files(host)
    add, typed = f"{ADD} powerdns --url {server.URL}", {"API key": server.KEY}

    host.type(add, {"API key": "wrong"}, refused="give the api-key of its pdns.conf")
    host.type(f"{ADD} powerdns --url http://{HUB}:1", typed, refused="--url points to it")
    barred.type(add, typed, refused="webserver-allow-from")
    host.type(add, typed | {"Do this?": "n"}, refused="nothing was changed")
    host.type(f"{add} --dry-run", typed)
    check("nothing is left behind", (files(host), server.records()), (before, by_hand))

    text = host.type(add, typed, status=2)
    for words in (
        f"{GUESTS} goes into its zone {COMPANY}.",
        f"It has no reverse zone for {NETWORK}",
        f"taken by a record made by hand, which stays: web2.{GUESTS}",
        "pve3 cannot use it",
    ):
        assert words in text and server.KEY not in text, text
    for name, address in (("web1.vm", "10.0.5.1"), ("web2.vm", "10.0.9.80"), ("mail", "10.0.9.25")):
        becomes(name, lambda name=name: resolver.resolve(f"{name}.{COMPANY}"), [address])
    listed = " ".join(lab.leader.run("pipamctl provider list --exit-code", status=2).split())
    assert re.search(r"pve3 cannot use it: .*webserver-allow-from", listed), listed
    server.stop()
    server.start(lab.hosts)
    usable = dict.fromkeys(("pve1", "pve2", "pve3"), "usable")
    becomes("every host reaches it", lambda: access(host, "powerdns"), usable)

    wait("a name in conflict is reported", lambda: shown(host, "provider_conflict"))
    check("the missing reverse zone is no conflict", conflicts(host), {f"web2.{GUESTS}."})

    # A reverse zone that is made later, and larger than pipam's, needs only its approval.
    server.create("10.in-addr.arpa")
    host.type(f"{ADD} powerdns", typed)
    assert server.records("10.in-addr.arpa")["1.5.0.10.in-addr.arpa"] == [f"web1.{GUESTS}."]
    becomes("only the name is in conflict", lambda: codes(host), {"provider_conflict"})

    host.run(f"{REMOVE} powerdns.zones --keep-records --yes", status=64)
    server.stop()
    host.run(f"{REMOVE} powerdns --delete-records --yes", refused="--keep-records")
    assert "publishing_paused" not in codes(host)
    server.start(lab.hosts)
    host.type(f"{REMOVE} powerdns", {"go or stay": "go"})
    check("all is as before", (files(host), server.records()), (before, by_hand))
    check("the reverse names are gone", server.records("10.in-addr.arpa"), {})
    check("the mail server resolves", resolver.resolve(f"mail.{COMPANY}"), ["10.0.9.25"])
    becomes("nothing is wrong", lambda: codes(host), set())


@case(bare=True, hosts=1)
def advice_knows_the_installation(lab):
    set_up_office(lab)
    host, server = lab.leader, office_servers.PowerDNS(lab, lab.hosts)
    server.create(REVERSE)
    share_secret(lab, "powerdns-api-key", "wrong")
    lab.proxmox.configure({"dns": {"powerdns": {"url": server.URL, "delay": 0}}})
    lab.see("provider_failing").says("into /etc/pve/priv/pipam/powerdns-api-key")
    host.configure({"dns": {"powerdns": {"api_key": "also-wrong"}}})
    host.run("systemctl reload pipam")
    lab.see("provider_failing", words="dns.powerdns.api_key in /etc/pipam/config.toml on pve1")
    host.configure({"dns": None})
    share_secret(lab, "powerdns-api-key", server.KEY)
    host.run("systemctl reload pipam")
    wait("the plan waits", lambda: shown(host, "provider_zone_unapproved"))
    host.run("pipamctl plan apply", status=2)

    remedy = lab.see("provider_zone_blocked").find(r"dns\.powerdns\.zones = \[.*?\]")
    assert "may have other people's names" in " ".join(
        host.run("pipamctl resolver unbound").replace("#", "").split()
    )
    zones = json.loads(remedy.split(" = ")[1])
    assert {COMPANY, REVERSE} <= set(zones), zones
    host.configure({"dns": {"powerdns": {"api_key": server.KEY}}})
    text = host.run(f"{ADD} powerdns --yes --secret-file {saved(host, server.KEY)}")
    assert "api_key = (secret)" in text and server.KEY not in text, text
    settings = tomllib.loads(lab.proxmox.settings.read_text())
    check("the command has set that list", settings["dns"]["powerdns"]["zones"], zones)
    lab.proxmox.add_container(host, 120, "shop", "10.0.5.20")
    wait("reverse names still follow", lambda: f"20.{REVERSE}" in server.records(REVERSE))
    wait("forward names are written", lambda: f"shop.{GUESTS}" in server.records())
    assert "WARNING" not in host.run("pipamctl resolver unbound")

    server.call("DELETE", f"/{REVERSE}.")
    host.run("pipam reconcile", status=(0, 1, 2))
    assert f"20.{REVERSE}." in conflicts(host), "a reverse zone that was written to is missed"
    server.create(REVERSE)

    lab.proxmox.configure({"dns": {"zones": [COMPANY]}})

    recipe = "pipamctl resolver unbound"

    def warns():
        host.run("pipamctl plan apply", status=(0, 2))
        return f"mail.{COMPANY}" in host.run(f"{recipe} --hide-provider-names").split("server:")[0]

    wait("a recipe warns first that the mail server would be lost", warns)
    host.run(recipe, refused=f"{recipe} --hide-provider-names")


@case(bare=True, hosts=1)
def only_the_plan_that_was_shown_is_approved(lab):
    set_up_office(lab)
    host, server = lab.leader, office_servers.PowerDNS(lab, lab.hosts)
    proxy = office_servers.TLSProxy(lab, 8081)
    add = f"{ADD} powerdns --url {proxy.url} --secret-file {saved(host, server.KEY)}"
    host.run(f"{add} --yes", refused="set --ca-file to its CA, or pin --fingerprint")

    class Answers(dict):
        """Somebody makes a reverse zone while the first question is open."""

        def __or__(self, _):
            return self

        def __getitem__(self, question):
            if question == "[Y/n]":
                server.create(REVERSE)
            return super().__getitem__(question)

    answers = Answers({"[Y/n]": "y", "[y/N]": "n"})
    text = host.type(f"{add} --ca-file {saved(host, proxy.pem, 'ca')}", answers, status=2)
    assert "The plan has changed meanwhile" in text, text
    check("nothing is written", (server.records(REVERSE), len(server.records())), ({}, 1))
    (authority,) = host.path("/etc/pve/pipam").glob("powerdns-ca-*")
    assert "PRIVATE KEY" not in authority.read_text()
    host.run(f"{ADD} powerdns --yes")
    written = server.records()
    assert f"web1.{GUESTS}" in written, written

    host.run("pipamctl publish pause")
    host.run(f"{REMOVE} powerdns --yes", refused="--delete-records or --keep-records")
    host.run(f"{REMOVE} powerdns --yes --keep-records")
    check("the records stay", server.records(), written)
    becomes("the earlier pause stays", lambda: codes(host), {"publishing_paused"})
    assert not authority.exists()


@case(bare=True, hosts=1)
def bind_is_connected_without_a_restart(lab):
    set_up_office(lab)
    host, server = lab.leader, office_servers.BIND(lab)
    before, agent = files(host), host.agent_process()
    add = f"{ADD} rfc2136 --server {server.ADDRESS} --yes --secret-file"
    host.run(f"{add} {saved(host, server.new_key('writer'))}", refused="has another secret")
    host.run(f"{add} {saved(host, server.keys['reader'])}", refused="let the key update")
    host.run(f"{add} {saved(host, server.keys['writer'])} --dry-run")
    check("nothing is left behind", (files(host), server.dns.serial(COMPANY)), (before, 1))
    host.run(f"{add} {saved(host, server.keys['writer'])}")
    check("the guest is there", server.dns.resolve(f"web1.{GUESTS}"), ["10.0.5.1"])
    host.run("pipamctl key add reader --for nsupdate")
    host.run(f"{add} {saved(host, server.keys['reader'])}", refused="has a key reader already")
    host.run("pipamctl key remove reader")
    host.run(f"{add} {saved(host, server.keys['successor'])}")
    keys = {name for name in files(host) if name.startswith("tsig-")}
    check("another key takes the place of the first", keys, {"tsig-successor"})
    assert "restart" not in host.log().split("the settings are in force")[-1]
    host.run(f"{REMOVE} rfc2136 --delete-records --yes")
    check("the guest is gone", server.dns.resolve(f"web1.{GUESTS}"), [])
    check("all is as before", (files(host), host.agent_process()), (before, agent))
    becomes("nothing is wrong", lambda: codes(host), set())


@case(hosts=1)
def netbox_gets_its_fields_and_the_guests(lab):
    host, server = lab.leader, Fake("netbox.py", "--host", HUB)

    def listed(path):
        headers = {"Authorization": "Token any"}
        request = urllib.request.Request(f"{server.ready['url']}/api/{path}/", headers=headers)
        with urllib.request.urlopen(request, timeout=30) as answer:
            return json.load(answer)["results"]

    before = files(host)
    add = f"{ADD} netbox --url {server.ready['url']} --yes --secret-file {saved(host, 'a' * 40)}"
    for permission, words in (
        ("ipam.add_ipaddress", "give its user ipam.add_ipaddress"),
        ("extras.add_customfield", "--admin-token-file"),
    ):
        server.command(do="forbid", permission=permission)
        host.run(add, refused=words)
        server.command(do="forbid", permission=permission, allow=True)
    check("nothing is left behind", (files(host), listed("extras/custom-fields")), (before, []))
    assert "Custom fields to create: pipam_guest, pipam_written" in host.run(add)
    addresses = [row["address"] for row in listed("ipam/ip-addresses")]
    check("the guest is there", addresses, ["10.0.5.1/24"])

    # A deletion that fails ends the command's own pause, and keeps the provider.
    server.command(do="fail", after=0)
    host.run(f"{REMOVE} netbox --delete-records --yes", refused="not everything could be deleted")
    assert "publishing_paused" not in codes(host) and files(host) != before
    server.command(do="fail")
    host.run(f"{REMOVE} netbox --delete-records --yes")
    check("all is as before", (files(host), listed("ipam/ip-addresses")), (before, []))


@case(hosts=1)
def phpipam_has_to_let_the_app_write(lab):
    host, server = lab.leader, Fake("phpipam.py", "--host", HUB, "--code", "the-code")
    before = files(host)
    add = f"{ADD} phpipam --url {server.ready['url']} --yes --secret-file"
    host.run(f"{add} {saved(host, 'another')}", refused="give the code of the app")
    server.command(do="app", permissions=1)
    host.run(f"{add} {saved(host, 'the-code')}", refused="Read / Write")
    check("nothing is left behind", files(host), before)
    server.command(do="app")
    host.run(f"{add} {saved(host, 'the-code')}")
    check("it is used", access(host, "phpipam"), {"pve1": "usable"})
    host.run(f"{REMOVE} phpipam --keep-records --yes")
    check("the files are as before", files(host), before)


@case(hosts=1, bare=True)
def a_host_outside_proxmox_is_connected(lab):
    lab.start()
    lab.set_up()
    host = lab.new_host("dns1")
    token = saved(host, (lab.proxmox.files.root / "priv/pipam/proxmox-token").read_text())
    fingerprint = hashlib.sha256(ssl.PEM_cert_to_DER_cert(lab.proxmox.pem)).hexdigest()
    host.run(
        f"systemctl start pipam && pipamctl setup --yes --url {HUB} --token-file {token} "
        f"--fingerprint {fingerprint} --domain {DOMAIN} --network {NETWORK}"
    )
    server = office_servers.PowerDNS(lab, [host])
    before = files(host)
    add = f"{ADD} powerdns --url {server.URL} --yes --secret-file {saved(host, server.KEY)}"
    assert f"has no zone {DOMAIN}" in said(host.shell(add, refused="create it there"))
    server.create(DOMAIN)
    key = host.path("/etc/pipam/powerdns-api-key")
    write(key, "a former key\n", 0o600)
    host.run(add)
    check("the guest is there", server.records(DOMAIN)[f"web1.{DOMAIN}"], ["10.0.5.1"])
    check("only root and the agent read the key", key.stat().st_mode & 0o777, 0o640)
    host.run(f"{REMOVE} powerdns --delete-records --yes")
    check("all is as before", (files(host), server.records(DOMAIN)), (before, {}))
