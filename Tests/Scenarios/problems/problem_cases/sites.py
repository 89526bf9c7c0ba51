"""Several Proxmox installations that are one pipam."""

from problem_lab import DOMAIN, UNITS, Lab, case
from rig.waiting import becomes
from site_lab import Installation

RECOVER = "pipamctl cluster recover --yes-i-lost-the-majority"


def with_shop(lab: Lab) -> Installation:
    lab.start()
    lab.set_up()
    shop = Installation(lab, "shop")
    shop.start()
    shop.join(lab.leader)
    return shop


@case("site_away", "home_unreachable", hosts=1, bare=True, slow=True)
def each_site_is_off_in_turn(lab: Lab) -> None:
    shop = with_shop(lab)
    name, address = f"web1-shop.{DOMAIN}", ["10.0.5.2"]
    shop.host.run(f"systemctl crash {UNITS}")
    problem = lab.see("site_away", on=[lab.leader])
    assert [one["code"] for one in lab.leader.problems()] == ["site_away"]
    assert lab.leader.dns.resolve(name) == address
    problem.type("pipamctl problem mute site_away shop", lab.leader)
    shop.host.run(f"systemctl start {UNITS}")
    problem.ends()

    lab.leader.run("systemctl crash pipam")
    problem = lab.see("home_unreachable", on=[shop.host])
    problem.says("start the hosts of office")
    assert shop.host.dns.resolve(name) == address
    lab.leader.run("systemctl start pipam")
    problem.ends()


@case("two_homes", hosts=1, bare=True, slow=True)
def a_site_is_recovered_during_an_outage(lab: Lab) -> None:
    shop = with_shop(lab)
    lab.network.part([lab.leader.node], [shop.host.node])
    lab.see("home_unreachable", on=[shop.host])
    shop.host.type(RECOVER)
    lab.network.heal()
    problem = lab.see("two_homes", on=[shop.host, lab.leader])
    lab.change(lab.leader, "unfenced")
    problem.type("pipam reset", shop.host)
    problem.ends()
    becomes("shop follows", lambda: shop.host.dns.resolve(f"unfenced.{DOMAIN}"), ["10.0.9.1"])
