"""A person edits every writable field of the objects that pipam writes to NetBox.

The fields are those that NetBox's schema lists in its answer to OPTIONS. Each has a guest of its
own, which changes after the edit and is then destroyed. The edit has to outlast both.
"""

import itertools
import json
import pathlib

from page_lab import container
from rig.waiting import check

SCHEMA = pathlib.Path(__file__).resolve().parents[1] / "NetBox/schema.json"
VM, INTERFACE = "virtualization/virtual-machines/", "virtualization/interfaces/"
MAC, ADDRESS = "dcim/mac-addresses/", "ipam/ip-addresses/"
CLUSTER, CLUSTER_TYPE = "virtualization/clusters/", "virtualization/cluster-types/"
TAG = "extras/tags/"
MODELS = {
    VM: "virtualization.virtualmachine",
    INTERFACE: "virtualization.vminterface",
    MAC: "dcim.macaddress",
    ADDRESS: "ipam.ipaddress",
    CLUSTER: "virtualization.cluster",
    CLUSTER_TYPE: "virtualization.clustertype",
    TAG: "extras.tag",
}
# All guests share these, and pipam never deletes them.
SHARED = (CLUSTER, CLUSTER_TYPE, TAG)
# The schema does not say which list a reference points into.
RELATED = {
    "config_template": "extras/config-templates/",
    "group": "virtualization/cluster-groups/",
    "owner": "users/owners/",
    "platform": "dcim/platforms/",
    "role": "dcim/device-roles/",
    "site": "dcim/sites/",
    "tenant": "tenancy/tenants/",
    "type": CLUSTER_TYPE,
    "virtual_machine_type": "virtualization/virtual-machine-types/",
    "vlan_translation_policy": "ipam/vlan-translation-policies/",
    "vrf": "ipam/vrfs/",
}
FIRST_VMID = 700


def schema(netbox, path):
    """The writable fields of a kind of object, with their types and choices."""
    fields = netbox.ask("OPTIONS", path)["actions"]["POST"]
    return {
        name: {key: field[key] for key in ("type", "read_only", "choices") if key in field}
        for name, field in fields.items()
        if not field["read_only"]
    }


def record_schema(netbox):
    """Saves a real NetBox's schema for the stand-in, with a line for each field."""
    parts = []
    for path in MODELS:
        fields = schema(netbox, path).items()
        lines = ",\n".join(f'  "{name}": {json.dumps(field)}' for name, field in fields)
        parts.append(f' "{path}": {{\n{lines}\n }}')
    SCHEMA.write_text("{\n" + ",\n".join(parts) + "\n}\n")


def plain(value):
    """A field's value, without the details of other objects and without pipam's marks."""
    if isinstance(value, list):
        return [plain(one) for one in value]
    if not isinstance(value, dict):
        return value
    known = [value[key] for key in ("value", "id", "slug") if key in value]
    return known[0] if known else {k: v for k, v in value.items() if not k.startswith("pipam_")}


class Person:
    """Somebody who knows a value for each kind of field, and makes what it refers to."""

    def __init__(self, netbox):
        self.netbox, self.numbers = netbox, itertools.count(1)
        self.cluster = netbox.rows(CLUSTER)[0]["id"]
        self.tag = self.new(TAG)["slug"]
        self.other_cluster = self.new(CLUSTER, type=self.new(CLUSTER_TYPE)["id"])["id"]
        # Existing objects get the default, which is no edit.
        models = [model for path, model in MODELS.items() if path != TAG]
        field = {"name": "rack_row", "type": "integer", "default": 1, "object_types": models}
        netbox.ask("POST", "extras/custom-fields/", field)

    def new(self, path, **fields):
        name = f"hers-{next(self.numbers)}"
        return self.netbox.ask("POST", path, {"name": name, "slug": name, **fields})

    def patch(self, path, row, body):
        return self.netbox.ask("PATCH", f"{path}{row['id']}/", body)

    def new_vm(self):
        return self.new(VM, cluster=self.other_cluster)["id"]

    def new_on(self, interface, path, **fields):
        place = {"assigned_object_type": MODELS[INTERFACE], "assigned_object_id": interface["id"]}
        return self.netbox.ask("POST", path, {**fields, **place})["id"]

    def new_device(self):
        maker = self.new("dcim/manufacturers/")["id"]
        return self.new(
            "dcim/devices/",
            cluster=self.cluster,
            device_type=self.new("dcim/device-types/", manufacturer=maker, model="1U")["id"],
            role=self.new(RELATED["role"])["id"],
            site=self.new(RELATED["site"])["id"],
        )["id"]

    def edits(self, path, name, field, rows):
        """Requests that change a field, of which NetBox has to accept one."""
        now = plain(rows[path].get(name))
        if special := self.placing(path, name, rows) or self.relating(name, rows):
            return [special]
        if "choices" in field:
            values = [one["value"] for one in reversed(field["choices"]) if one["value"] != now]
            return [{name: value} for value in values]
        if name in RELATED:
            return [{name: self.new(RELATED[name], template_code="x", group=None)["id"]}]
        match field["type"]:
            case "string" | "slug":
                return [{name: f"hers-{next(self.numbers)}"}, {name: "123456"}]
            case "integer" | "decimal" | "float":
                return [{name: 77}]
            case "boolean":
                return [{name: not now}]
        raise AssertionError(f"no value is known for {name} of {path}: {field}")

    def placing(self, path, name, rows):
        """An edit that puts an object somewhere else; None for other fields."""
        if name.startswith("assigned_object_"):
            # NetBox lets no primary address leave.
            holder, primary = (
                (VM, "primary_ip4") if path == ADDRESS else (INTERFACE, "primary_mac_address")
            )
            self.patch(holder, rows[holder], {primary: None})
            if name == "assigned_object_type":
                return {name: None, "assigned_object_id": None}
            other = self.new(INTERFACE, virtual_machine=self.new_vm())["id"]
            return {name: other, "assigned_object_type": MODELS[INTERFACE]}
        match name:
            case "address":
                return {name: rows[ADDRESS][name].replace("/24", "/23")}
            case "cluster":
                return {name: self.other_cluster}
            case "device":
                return {name: self.new_device()}
            case "virtual_machine":
                return {name: self.new_vm()}
            case "scope_type" | "scope_id":
                return {"scope_type": "dcim.region", "scope_id": self.new("dcim/regions/")["id"]}
        return None

    def relating(self, name, rows):
        """An edit whose value has a form of its own, or needs other fields; None for others."""
        number = next(self.numbers)
        mac = f"02:00:00:00:{number >> 8:02X}:{number & 255:02X}"
        ipv4 = f"172.16.{number >> 7}.{(number & 127) + 1}/24"
        match name:
            case "primary_ip4" | "primary_ip6":
                address = ipv4 if name == "primary_ip4" else f"fd00::{number}/64"
                return {name: self.new_on(rows[INTERFACE], ADDRESS, address=address)}
            case "nat_inside":
                return {name: self.netbox.ask("POST", ADDRESS, {"address": ipv4})["id"]}
            case "primary_mac_address":
                return {name: self.new_on(rows[INTERFACE], MAC, mac_address=mac)}
            case "parent" | "bridge":
                return {name: self.new(INTERFACE, virtual_machine=rows[VM]["id"])["id"]}
            case "untagged_vlan" | "tagged_vlans" | "qinq_svlan":
                vlan = self.new("ipam/vlans/", vid=number)["id"]
                mode = {"untagged_vlan": "access", "tagged_vlans": "tagged"}.get(name, "q-in-q")
                return {name: [vlan] if mode == "tagged" else vlan, "mode": mode}
        value = {
            "custom_fields": {"rack_row": 0},
            "local_context_data": {"rack": 7},
            "mac_address": mac,
            "object_types": [MODELS[VM]],
            "tags": [{"slug": slug} for slug in ["lxc"] * (VM in rows) + [self.tag]],
        }.get(name)
        return value and {name: value}

    def edit(self, path, name, field, rows):
        """Changes a field, and returns what it says then."""
        refusals = []
        for body in self.edits(path, name, field, rows):
            try:
                value = plain(self.patch(path, rows[path], body)[name])
            except RuntimeError as refusal:
                refusals.append(refusal)
                continue
            assert value != plain(rows[path].get(name)), f"{name} of {path} has not changed"
            return value
        raise AssertionError(f"NetBox refuses every edit of {name} of {path}: {refusals}")


class Fields:
    """A guest for each field, and a last one that nobody edits."""

    def __init__(self, netbox, proxmox):
        self.netbox, self.proxmox = netbox, proxmox
        self.fields = [
            (path, name, field)
            for path in MODELS
            for name, field in schema(netbox, path).items()
        ]
        self.of_guests = [one for one in self.fields if one[0] not in SHARED]
        self.vmids = range(FIRST_VMID, FIRST_VMID + len(self.of_guests) + 1)
        # What the person has left, by path, id and field.
        self.theirs = {}

    @staticmethod
    def address(vmid):
        return f"10.0.7.{vmid - FIRST_VMID + 1}/24"

    def read(self):
        return {path: {row["id"]: row for row in self.netbox.rows(path)} for path in MODELS}

    def marked(self, path):
        """The objects with the marks of these guests."""
        rows = self.netbox.rows(path)
        marks = [(row, row["custom_fields"].get("pipam_guest") or "") for row in rows]
        return [row for row, mark in marks if any(f"/{vmid}/" in mark for vmid in self.vmids)]

    def make(self):
        for vmid in self.vmids:
            self.proxmox.command(do="add", guest=container(vmid, f"f{vmid}", self.address(vmid)))

    def is_written(self):
        return sum(bool(row["primary_ip4"]) for row in self.marked(VM)) == len(self.vmids)

    def objects_of(self, vmid, found):
        address = next(r for r in found[ADDRESS].values() if r["address"] == self.address(vmid))
        interface = found[INTERFACE][address["assigned_object_id"]]
        return {
            ADDRESS: address,
            INTERFACE: interface,
            MAC: found[MAC][interface["primary_mac_address"]["id"]],
            VM: found[VM][interface["virtual_machine"]["id"]],
        }

    def edit(self):
        self.person = Person(self.netbox)
        found = self.read()
        self.untouched = self.objects_of(self.vmids[-1], found)
        for vmid, (path, name, field) in zip(self.vmids, self.of_guests, strict=False):
            rows = self.objects_of(vmid, found)
            self.theirs[path, rows[path]["id"], name] = self.person.edit(path, name, field, rows)

    def edit_shared(self):
        """Comes last, since it renames the tag that all VMs have."""
        found = self.read()
        cluster = found[CLUSTER][self.person.cluster]
        rows = {
            CLUSTER: cluster,
            CLUSTER_TYPE: found[CLUSTER_TYPE][cluster["type"]["id"]],
            TAG: next(row for row in found[TAG].values() if row["slug"] == "lxc"),
        }
        edited = [one for one in self.fields if one[0] in SHARED]
        for path, name, field in edited:
            self.person.edit(path, name, field, rows)
        found = self.read()
        self.theirs = {
            (path, rows[path]["id"], name): plain(found[path][rows[path]["id"]][name])
            for path, name, _ in edited
        }

    def change_guests(self):
        for vmid in self.vmids:
            mac = f"BC:24:11:FF:{vmid >> 8:02X}:{vmid & 255:02X}"
            config = {"hostname": f"g{vmid}", "memory": 3072, "cores": 3, "description": "new"}
            config["net0"] = f"name=eth0,bridge=vmbr0,hwaddr={mac},ip={self.address(vmid)}"
            self.proxmox.command(do="set", vmid=vmid, config=config)

    def has_followed(self):
        """One edit stops no other field."""
        vms = self.marked(VM)
        followed = [row for row in vms if row["memory"] == 3072 or row["comments"] == "new"]
        return len(followed) == len(self.vmids)

    def destroy_guests(self):
        for vmid in self.vmids:
            self.proxmox.command(do="destroy", vmid=vmid)

    def is_ended(self):
        return not any(self.marked(path) for path in (VM, INTERFACE, ADDRESS))

    def check_kept(self, when):
        found = self.read()
        lost = [
            f"{name} of {path}{number}"
            for (path, number, name), value in self.theirs.items()
            if number not in found[path] or plain(found[path][number][name]) != value
        ]
        check(f"{when}: none of {len(self.theirs)} edited fields is lost", lost, [])

    def check_untouched_is_deleted(self):
        found = self.read()
        left = [path for path, row in self.untouched.items() if row["id"] in found[path]]
        check("what nobody edited is deleted", left, [])
