"""Entries and own records that come apart from what they belong to."""

from problem_lab import ANEW, case
from rig.waiting import wait


@case('entry_split')
def an_entry_joins_its_record(lab):
    lab.leader.run('pipamctl address add 10.0.5.30 --name printer --note upstairs')
    lab.leader.run('pipamctl record remove printer.example.com')
    lab.leader.run('pipamctl record add printer.example.com A 10.0.5.44')
    lab.leader.run('pipamctl record add 10.0.5.30 PTR printer.example.com')
    problem = lab.see('entry_split', words='10.0.5.44')
    problem.type('pipamctl address set 10.0.5.30 --name printer.example.com. --address 10.0.5.44',
                 lab.follower)
    problem.ends()


@case('entry_split')
def a_reverse_name_without_its_device_is_removed(lab):
    lab.leader.run('pipamctl record add 10.0.5.31 PTR gone.example.com')
    problem = lab.see('entry_split')
    problem.type('pipamctl record remove 31.5.0.10.in-addr.arpa. PTR gone.example.com.',
                 lab.follower)
    problem.ends()


@case('record_outside_zones')
def a_record_without_its_zone_is_removed(lab):
    lab.leader.run('pipamctl network add iot 10.0.66.0/24 --domain iot.example')
    lab.leader.run('pipamctl record add hub.iot.example TXT hall')
    lab.leader.run('pipamctl network remove iot || pipamctl plan apply --provider settings')
    problem = lab.see('record_outside_zones')
    problem.type('pipamctl record remove hub.iot.example.', lab.follower)
    problem.ends()


@case('record_target_missing')
def a_guest_is_renamed_in_proxmox(lab):
    lab.proxmox.add_container(lab.follower, 232, 'jellyfin', '10.0.5.232')
    wait('its name', lambda: 'jellyfin.example' in lab.leader.run('pipamctl guest list'))
    lab.leader.run('pipamctl record add films.example.com CNAME jellyfin.example.com')
    lab.proxmox.set(232, hostname='media')
    problem = lab.see('record_target_missing', words='jellyfin')
    problem.type('pipamctl record remove films.example.com. CNAME jellyfin.example.com.',
                 lab.follower)
    problem.ends()


@case('record_malformed', hosts=1, bare=True)
def a_malformed_record_of_an_earlier_version_is_removed(lab):
    lab.start()
    lab.set_up()
    lab.leader.run(ANEW)
    lab.await_health()
    lab.leader.run('pipamctl restore "$CHECKOUT/Tests/Released/malformed-896ec09e.backup"')
    problem = lab.see('record_malformed', words='64 digits')
    problem.type("pipamctl record remove web.example.com. SSHFP '4 2 0a1b'", lab.leader)
    problem.ends()
