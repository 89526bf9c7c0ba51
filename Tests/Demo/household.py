"""The rest of the demo's cluster: what somebody runs at home, so that the page has a life to show.

household.py LINK FOLDER    saves pictures of every view, light, dark and narrow
"""

import pathlib
import sys
from collections.abc import Callable

sys.path.append(str(pathlib.Path(__file__).resolve().parents[1] / "Servers"))
import page_lab  # noqa: E402

# The name, the last part of the address, and the tags. The last one is a clone of the first.
CONTAINERS = [
    ("jellyfin", 20, "media"),
    ("navidrome", 21, "media"),
    ("immich", 22, "media;backup"),
    ("nextcloud", 30, "backup"),
    ("paperless", 31, "backup"),
    ("vaultwarden", 32, "backup"),
    ("forgejo", 33, "backup"),
    ("mealie", 34, ""),
    ("mosquitto", 40, "house"),
    ("zigbee", 41, "house"),
    ("frigate", 42, "house"),
    ("grafana", 50, "watch"),
    ("prometheus", 51, "watch"),
    ("uptime", 52, "watch"),
    ("unifi", 5, ""),
    ("wireguard", 6, ""),
    ("minecraft", 70, "games"),
    ("jellyfin-test", 20, "media"),
]
DEVICES = [("switch", 2), ("attic-wifi", 3), ("nas", 10), ("doorbell", 11)]
VIEWS = {
    "guests": "",
    "devices": "guests?kind=all",
    "search": "search?q=jelly",
    "guest": "guests/101",
    "networks": "networks",
    "network": "networks/10.0.1.0/24",
    "records": "records",
    "activity": "activity",
    "cluster": "cluster",
    "plans": "plans",
    "topology": "topology",
}
# The README's pictures: the file, and the top and height of the part that it shows.
README = {"devices": ("page.png", 0, 644), "network": ("map.png", 296, 532)}
LOOKS = {"light": (1200, "light"), "dark": (1200, "dark"), "narrow": (390, "light")}


def move_in(tell_proxmox: Callable[..., None], control: Callable[..., object]) -> None:
    """Adds guests, devices and a claim."""
    for number, (name, last, tags) in enumerate(CONTAINERS):
        guest = page_lab.container(
            400 + number, name, f"10.0.1.{last}/24,gw=10.0.1.1", f"pve{number % 3 + 1}", tags=tags
        )
        if name.endswith("-test"):
            guest["status"] = "stopped"
        tell_proxmox(do="add", guest=guest)
    for name, last in DEVICES:
        control("address", "add", f"10.0.1.{last}", "--name", f"{name}.lab.example")
    control("address", "claim", "home", "--key", "audiobooks", "--follow-guest")


def save_pictures(link: str, folder: pathlib.Path) -> None:
    folder.mkdir(parents=True, exist_ok=True)
    with page_lab.chromium() as browser:
        page = browser.new_page(ignore_https_errors=True)
        page.goto(link)
        page.wait_for_selector("#tabs")
        for look, (width, scheme) in LOOKS.items():
            page.set_viewport_size({"width": width, "height": 720})
            page.emulate_media(color_scheme=scheme)
            for name, path in VIEWS.items():
                page.goto(f"{link.partition('#')[0]}#/{path}")
                page.reload()
                page.wait_for_selector("main h1")
                page.screenshot(path=folder / f"{name}-{look}.png", full_page=True)
                if look == "light" and name in README:
                    file, top, height = README[name]
                    page.screenshot(
                        path=folder / file,
                        full_page=True,
                        clip={"x": 0, "y": top, "width": width, "height": height},
                    )


if __name__ == "__main__":
    save_pictures(sys.argv[1], pathlib.Path(sys.argv[2]))
