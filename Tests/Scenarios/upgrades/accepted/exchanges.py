"""The answers of released_answers.py that differ on purpose from those of the release."""

# The start of the request, the recorded text, today's, and the reason.
# An empty recorded text stands for the whole answer.
EXCHANGES: list[tuple[str, str, str, str]] = [
    ("POST keys/", "pipam, nsupdate |", "pipam, nsupdate, proxmox |", "there is one more client"),
    (
        "POST cluster/join",
        'stop the agent, empty data_dir, set cluster.directory = "" and start it again',
        'set cluster.directory = "" and run pipam reset',
        "one command does that",
    ),
    (
        "POST cluster/leave",
        "stop the agent and empty its data_dir",
        "run pipam reset --alone",
        "one command does that",
    ),
    ("POST backup", "pipam backup 1", "pipam backup 2", "a backup holds the settings"),
    ("POST records/", "; records of guests go with their guests", "", "no guest has that name"),
    (
        'POST networks/set {"network":"lan","vlan":5}',
        "",
        "409 conflict | the bridge and VLAN of network lan belong to [network.lan] in "
        "#/pve1/config.toml | set vlan there",
        "the refusal names the key",
    ),
    (
        'POST networks/remove {"network":"lan"}',
        "",
        "409 conflict | 10.0.5.0/24 comes from [network.lan] in #/pve1/config.toml | "
        "remove it there",
        "no change of the section removes it",
    ),
    (
        "POST networks/add",
        "; [mapping] in the same file gives its guests names",
        "",
        "a command may have named them",
    ),
    (
        "POST networks/add",
        "the first and the last address in full",
        "the lowest and then the highest address",
        "the order matters, and the last one may be short",
    ),
    (
        'POST plan/apply {"force":true}',
        '{"done":1,"is_newly_approved":true,"left":0,"provider":"powerdns",',
        '{"awaits_approval":true,"done":0,"is_newly_approved":false,"left":1,'
        '"problem":"waits for its first approval","provider":"powerdns",'
        '"remedy":"see pipamctl plan show, then run pipamctl plan apply",',
        "force releases only the brake",
    ),
    (
        "GET plan",
        '"groups":[],"held":[],"is_approved":true,"provider":"powerdns","settled":1,'
        '"warnings":[],"zone":"5.0.10',
        '"groups":[{"steps":[{"action":"create","from":[],"name":"11.5.0.10.in-addr.arpa.",'
        '"to":["db.lab.example."],"type":"PTR"}]}],"held":[],"is_approved":false,'
        '"provider":"powerdns","settled":0,"warnings":[],"zone":"5.0.10',
        "force has not approved that zone",
    ),
    (
        "POST plan/apply",
        '{"done":0,"is_newly_approved":false,"left":0,"provider":"powerdns","zone":"5.0.10',
        '{"done":1,"is_newly_approved":true,"left":0,"provider":"powerdns","zone":"5.0.10',
        "so the next approval does",
    ),
    ("POST networks/", " was added |", " is known |", "a network need not be added to be edited"),
    (
        "POST networks/scan",
        "no host has an address in 10.0.5.0/24 and all of that network on its link",
        "no host can scan 10.0.5.0/24: none has an address in it with a netmask that covers all "
        "of it",
        "new users did not understand it",
    ),
    (
        "POST keys/add",
        "algorithm and secret.",
        r"algorithm and secret.\n# There, turn on \"Override client update\" and "
        r"\"Update on renew\".",
        "OPNsense has both off by default",
    ),
    (
        'POST addresses/claim {"subnet":"10.0.5.0/24","key":"b","strategy":"exact",'
        '"address":"10.0.5.11"}',
        "",
        "409 address_conflict | in use by guest 101 (db) | ask for another address, or give that "
        "guest another one; a claim for that guest needs its VMID or name, and VM.Config.Network "
        "on it",
        "a number alone does not get a guest's address, as in 0.3.0",
    ),
    (
        'POST addresses/add {"address":"10.0.5.45","mac":"00:00:5e:00:53:07"',
        '"warnings":[]',
        '"warnings":["00:00:5e:00:53:07 also has the entry for 10.0.5.44, which stays"]',
        "one device rarely has two addresses on purpose",
    ),
    (
        'POST records/add {"name":"i.s.test","type":"CNAME","data":["b.test."],"replace":true}',
        "get no address",
        "get no address; print their configuration again with pipamctl resolver, or b.test. itself "
        "may stop resolving",
        "dnsmasq then needs no-negcache",
    ),
    (
        'POST addresses/import?dry_run=true "IP;Hostname',
        "is only kept in the note, since web.lab.example. is a name of guest 102",
        "is not added to DNS, since web.lab.example. is a name of guest 102; it is only kept in "
        "the note",
        "the warning did not say that the name is missing in DNS",
    ),
    (
        'POST networks/add {"network":"held","prefix":"10.0.9.0/24"',
        "",
        '200 {"name":"held","named_guests":0,"outcome":"added","prefix":"10.0.9.0/24"}',
        "a second domain does not rename the hosts",
    ),
    (
        "",
        "not a text of 1 to 1004 visible ASCII characters",
        "empty, too long, or not a name",
        "that bound is of escaped names, and helps nobody",
    ),
    *(
        (
            start,
            "",
            f'400 invalid | "{given}" is not a legal host name; "{legal}" would be | use only '
            "letters, digits and hyphens in a name",
            "a name is proposed",
        )
        for start, given, legal in (
            ("GET guests?name=a%20b", "a b", "a-b"),
            ('POST guests/101/set {"name":"a b"}', "a b", "a-b"),
            ('POST guests/101/set {"name":"ü b"}', "ü b", "ue-b"),
            ('POST guests/101/set {"aliases":["ü b"]}', "ü b", "ue-b"),
            ('POST static-zones/add {"zone":"ü b"}', "ü b", "ue-b"),
        )
    ),
]
