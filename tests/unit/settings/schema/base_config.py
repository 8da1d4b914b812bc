"""A valid stack configuration, as Pulumi passes it to the program."""

BASE = {
    "quorate:zones": '["use1-az1", "use1-az2", "use1-az4"]',
    "quorate:image": "ami-12345678",
    "quorate:managersSchedulable": "true",
}
