#!/usr/bin/env python3
"""The page in Chromium, through nginx with the lines of reverse-proxy.md. Needs root."""

import pathlib
import re
import urllib.parse

import host_lab
import page_lab
from installed_home import installed_lab
from page_visit import expect_outcome, press
from playwright.sync_api import Page, expect
from problem_hosts import Host, write
from problem_lab import NETWORK, Lab
from problem_proxmox import certificate
from reverse_proxy import nginx_settings, printed
from rig.waiting import DEADLINE, check, wait

PAGE = "https://pipam.home.example"


def start_proxy(proxy: Host, host: Host) -> None:
    server = printed("server {\n        listen 443").replace("192.168.1.2", host.address)
    own, key = certificate()
    for name, text in (
        ("home.crt", own),
        ("home.key", key),
        ("pipam-ca.crt", host.run("cat /var/lib/pipam-web/ca.crt")),
        ("nginx.conf", nginx_settings(server)),
    ):
        write(proxy.path(f"/etc/nginx/{name}"), text)
    proxy.spawn("nginx -e stderr -p /run -c /etc/nginx/nginx.conf")
    await_page(proxy)


def await_page(proxy: Host) -> None:
    wait("the page, through the proxy", lambda: proxy.run("curl -fsk https://127.0.0.1/"))


def target(page: Page, link: str) -> str:
    return urllib.parse.urlsplit(page.get_by_role("link", name=link).get_attribute("href")).netloc


def log_in(page: Page, host: Host) -> None:
    page.goto("https://other-name.example:8053")
    check("without a proxy", target(page, "Log in to Proxmox"), "other-name.example:8006")
    expect(page.locator("main")).not_to_contain_text("does not carry over")
    page.goto(PAGE)
    check("behind the proxy", target(page, "Log in to Proxmox"), f"{host.address}:8006")
    expect(page.locator("main")).to_contain_text("does not carry over to pipam.home.example")
    command = page.locator("main code").text_content()
    check("the page names the manual's command", command, printed("pipamctl web"))
    page.goto(host.run(command).strip())
    check("the console", target(page, "Console of web1"), f"{host.address}:8006")


def work(page: Page, lab: Lab) -> None:
    lab.proxmox.add_container(lab.leader, 120, "later", "10.0.5.120")
    # A buffered stream of events would arrive at its end, after a minute.
    expect(page.locator("main")).to_contain_text("later.vm.home.example", timeout=45_000)
    press(page, "Dismiss")
    expect_outcome(page, "dismissed")


def foreign_origin(page: Page, proxy: Host) -> None:
    cookie = "{name}={value}".format(**page.context.cookies(PAGE)[0])
    for name, status in (("pipam.home.example", "200"), ("films.home.example", "403")):
        found = proxy.run(
            f"curl -sk -o /dev/null -w '%{{http_code}}' --connect-to ::127.0.0.1: -b '{cookie}' "
            f"-H 'Origin: https://{name}' -H 'X-Forwarded-Host: {name}' -H 'Pipam-Page: 1' "
            f"--json '{{}}' {PAGE}/v1/resolvers/dismiss"
        )
        check(f"a change from {name}", found, status)


def proxied_proxmox(page: Page, host: Host, proxy: Host) -> None:
    host.configure({"web": {"proxmox_url": re.search('"(.*)"', printed("[web]"))[1]}})
    host.run("systemctl restart pipam-web")
    await_page(proxy)
    page.reload()
    check("web.proxmox_url", target(page, "Console of web1"), "pve.home.example")


def main(lab: Lab) -> None:
    host, proxy = lab.leader, lab.new_host("proxy")
    lab.start()
    host.run(f"pipamctl setup --yes --domain vm.home.example --network {NETWORK} --web")
    start_proxy(proxy, host)
    names = {"*.home.example": proxy.address, "other-name.example": host.address}
    with page_lab.chromium(names) as browser:
        page = browser.new_page(ignore_https_errors=True)
        page.set_default_timeout(DEADLINE * 1000)
        log_in(page, host)
        work(page, lab)
        foreign_origin(page, proxy)
        proxied_proxmox(page, host, proxy)


if __name__ == "__main__":
    host_lab.enter()
    # Chromium drops its requests when a link gets a link-local address.
    pathlib.Path("/proc/sys/net/ipv6/conf/default/disable_ipv6").write_text("1")
    expect.set_options(timeout=DEADLINE * 1000)
    with installed_lab() as installed:
        main(installed)
