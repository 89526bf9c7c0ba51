"""The answers of released_answers.py that differ on purpose from those of the release."""

# The start of the request, the recorded text, today's, and the reason.
# An empty recorded text stands for the whole answer.
EXCHANGES: list[tuple[str, str, str, str]] = [
    ("POST backup", "pipam backup 1", "pipam backup 2", "a backup holds the settings"),
    ("POST records/", "; records of guests go with their guests", "", "no guest has that name"),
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
]
