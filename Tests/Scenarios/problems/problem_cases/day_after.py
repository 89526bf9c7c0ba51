"""Providers after the owner's next change, and servers as offices really run them."""

import hashlib
import itertools
import re
import ssl

import office_servers
from cluster_network import HUB
from office_servers import COMPANY, GUESTS, REVERSE
from problem_cases.connecting import ADD, REMOVE, access, codes, files, saved, set_up_office
from problem_lab import DOMAIN, case, shown
from problem_services import PowerDNS
from rig.waiting import becomes, check, wait

NEW = "lab.example.net"


@case("provider_zone_blocked", "provider_domain_unlisted", bare=True, hosts=1)
def a_new_domain_reaches_a_provider_only_when_the_owner_says_so(lab):
    set_up_office(lab)
    host, server = lab.leader, office_servers.PowerDNS(lab, lab.hosts)
    for zone in ("example.net", "iot.example", "office.test", REVERSE):
        server.create(zone)
    host.run(f"{ADD} powerdns --yes --url {server.URL} --secret-file {saved(host, server.KEY)}")
    told = " ".join(host.run(f"pipamctl setup --yes --domain {NEW}").split())
    assert f"The provider powerdns does not write {NEW}" in told, told
    problem = lab.see("provider_zone_blocked", words="leaves it out")
    host.run(f"{ADD} powerdns --yes && pipamctl plan apply && pipam reconcile")
    check("the list has not grown", server.records("example.net"), {})
    check("the old name stays", server.records()[f"web1.{GUESTS}"], ["10.0.5.1"])
    check("its reverse name too", server.dns.reverse("10.0.5.1"), [f"web1.{GUESTS}."])
    problem.type(f"{ADD} powerdns --add-zone {NEW}", host)
    problem.ends()
    lab.proxmox.set_address(101, "10.0.5.7")
    for name in (f"web1.{GUESTS}", f"web1.{NEW}"):
        becomes(name, lambda name=name: server.dns.resolve(name), ["10.0.5.7"])
    check("nothing is wrong", codes(host), set())

    told = host.run("pipamctl network add iot 10.0.6.0/24 --domain iot.example 2>&1")
    assert "--add-zone iot.example" in " ".join(told.split()), told
    problem = lab.see("provider_domain_unlisted")
    problem.type(f"{ADD} powerdns --add-zone iot.example", host)
    problem.ends()

    host.type("pipamctl setup --domain office.test", {"Add it to its zones": "yes"})
    check("a question adds it too", server.dns.resolve("web1.office.test"), ["10.0.5.7"])
    host.run(f"pipamctl zone remove --with-records --yes {GUESTS}")
    becomes("the first domain has ended", lambda: set(server.records()), {f"mail.{COMPANY}"})


@case(bare=True, hosts=1)
def powerdns_is_behind_a_proxy(lab):
    set_up_office(lab)
    host, server = lab.leader, office_servers.PowerDNS(lab, lab.hosts)
    front, before = office_servers.Front(), (files(host), server.dns.serial(COMPANY))
    add = f"{ADD} powerdns --yes --url {front.url} --secret-file"
    hashed = saved(host, "$scrypt$ln=10,p=1,r=8$c2FsdA==$aGFzaA==", "hash")
    host.run(f"{add} {hashed}", refused="this is the hash")
    add += f" {saved(host, server.KEY)}"
    front.answer = lambda _, path: (301, {"Location": f"https://dns.example{path}"}, b"")
    host.run(add, refused="set --url to https://dns.example")
    front.answer = lambda method, _: method == "PATCH" and (403, {}, b"<title>No</title>")
    host.run(add, refused="lets PATCH pass")
    front.answer = lambda *_: None
    host.run(f"{add} --dry-run")
    check("the trials change nothing", (files(host), server.dns.serial(COMPANY)), before)

    turns = itertools.count()

    def as_powerdns_admin(_, path):
        if next(turns) % 5 == 0:
            return 429, {"Retry-After": "1"}, b"<title>Too Many Requests</title>"
        return "/zones" not in path and (401, {}, b'{"msg": "Not enough privileges"}')

    front.answer = as_powerdns_admin
    host.run(add)
    check("the guest is there", server.dns.resolve(f"web1.{GUESTS}"), ["10.0.5.1"])
    front.answer = lambda _, path: (200, {}, b"[]") if "/zones" in path else (401, {}, b"{}")
    host.run(f"{REMOVE} powerdns --delete-records --yes", refused="let the key see it")


@case(bare=True, hosts=1)
def bind_has_a_reverse_zone_that_the_key_only_reads(lab):
    set_up_office(lab)
    host, server = lab.leader, office_servers.BIND(lab, read_only=[REVERSE])
    host.run("pipamctl network add iot 10.0.6.0/24 --domain iot.example")
    before = files(host)
    add = f"{ADD} rfc2136 --server {server.ADDRESS} --secret-file "
    add += saved(host, server.keys["writer"])
    host.type(add, {"Do without": "no"}, refused="let the key update")
    check("nothing is left behind", files(host), before)
    assert "forward names alone" in host.type(add)
    check("the guest is there", server.dns.resolve(f"web1.{GUESTS}"), ["10.0.5.1"])
    blocked = [one["about"] for one in host.problems() if one["severity"] == "error"]
    check("only the zone that BIND lacks is reported", blocked, ["rfc2136 iot.example."])
    host.run(f"{REMOVE} rfc2136 --delete-records --yes")
    check("the guest is gone", server.dns.resolve(f"web1.{GUESTS}"), [])

    host.run(f"{add} --yes")
    check("it is used", access(host, "rfc2136"), {"pve1": "usable"})
    server.process.kill()
    server.process.wait()
    check("its end shows at once", access(host, "rfc2136"), {"pve1": "failing"})


@case(hosts=2)
def a_provider_in_the_own_files_is_removed_on_the_leader_first(lab):
    server = PowerDNS(lab)
    settings = {"dns": {"powerdns": server.SETTINGS["dns"]["powerdns"] | {"auto_approve": True}}}
    lab.reconfigure(settings)
    lab.lead()
    wait("PowerDNS is written to", lambda: server.addresses("web1"))
    lab.leader.run(f"{REMOVE} powerdns --delete-records --yes", status=2)
    assert "already" in lab.follower.run(f"{REMOVE} powerdns --delete-records --yes")
    check("the records are gone", server.addresses("web1"), [])


@case("update_covered", bare=True, hosts=1)
def a_second_pipam_writes_to_the_first(lab):
    lab.start()
    lab.set_up()
    first, second = lab.leader, lab.new_host("dns1")
    lab.proxmox.add_container(first, 120, "branch", "10.0.6.1")
    token = saved(second, (lab.proxmox.files.root / "priv/pipam/proxmox-token").read_text())
    fingerprint = hashlib.sha256(ssl.PEM_cert_to_DER_cert(lab.proxmox.pem)).hexdigest()
    second.run(
        f"systemctl start pipam && pipamctl setup --yes --url {HUB} --token-file {token} "
        f"--fingerprint {fingerprint} --domain {DOMAIN} --network 10.0.6.0/24"
    )
    second.run("pipamctl guest set 120 --name print")
    secret = re.search(r"secret: (\S+=)", first.run("pipamctl key add branch --for pipam"))[1]
    second.run(
        f"{ADD} rfc2136 --yes --server {first.address} --key branch "
        f"--secret-file {saved(second, secret)}"
    )
    check("the guest is there", first.dns.resolve(f"print.{DOMAIN}"), ["10.0.6.1"])
    advice = "pipamctl key set branch --add --network 10.0.6.0/24"
    lack = wait("it says what the first lacks", lambda: shown(second, "provider_conflict", advice))
    first.run(re.search(r"pipamctl network add .*?(?=, and)", lack["message"])[0])
    first.run(advice)

    lab.proxmox.add_container(first, 121, "print", "10.0.5.21")
    problem = lab.see("update_covered", words="guest 121 has taken")
    lab.proxmox.set(121, hostname="press")
    problem.ends()
