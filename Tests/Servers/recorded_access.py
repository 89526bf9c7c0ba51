"""fakepve_cluster.py, which answers two users as Proxmox did in Tests/Recordings/access."""

import json
import pathlib
import runpy

from fakepve import FakePve

HERE = pathlib.Path(__file__).resolve().parent
RECORDED = json.loads((HERE.parent / "Recordings/access/permissions.json").read_text())


def held(user: str, path: str) -> dict[str, int]:
    """The recorded privileges; on other guests, those that propagate from /vms."""
    answer = RECORDED[user].get(f"GET /access/permissions?path={path}")
    if answer:
        return answer["body"]["data"][path]
    inherited = held(user, "/vms") if path.startswith("/vms/") else {}
    return {name: 1 for name, propagates in inherited.items() if propagates}


async def permissions(self, values, user, usual=FakePve._permissions):
    if user.split("!")[0] not in RECORDED:
        return await usual(self, values, user)
    return {values["path"]: held(user.split("!")[0], values["path"])}


def allowed(self, user, path, privilege, usual=FakePve.allowed):
    if user.split("!")[0] not in RECORDED:
        return usual(self, user, path, privilege)
    return privilege in held(user.split("!")[0], path)


FakePve._permissions, FakePve.allowed = permissions, allowed
runpy.run_path(str(HERE / "fakepve_cluster.py"), run_name="__main__")
