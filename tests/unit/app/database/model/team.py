"""What a team does to its application, and the result that it expects from each action."""

from dataclasses import replace
from itertools import count

from .....memory_swarm.interruptions import ENDINGS
from .calls import Interruption
from .terminal import CONSENTS, allow, requested_consents

_MOST_WRITES = {
    "deploy": 7,
    "rollback": 4,
    "remove": 7,
    "stop": 2,
    "start": 2,
    "export": 2,
    "import": 13,
    "copy": 12,
    "restore": 9,
    "delete": 4,
}
_SETUP_SUFFIXES = ("-setup", "_efs-directories")


class Team:
    """Each public method is an action. Any release may also be broken, and any command interrupted."""

    def __init__(self, shop, rds, markers, terminal, random):
        self._shop = shop
        self._rds = rds
        self._markers = markers
        self._terminal = terminal
        self._random = random
        self._numbers = count(2)
        self._rollback_consents = set()

    def release(self):
        self._edit(version=next(self._numbers), broken="")
        self._deploy()

    def rotate_master_password(self):
        self._clean_up()
        self._terminal.note("RDS rotates the master password")
        self._rds.rotate(self._files.instance)
        earlier = len(self._shop.swarm.history)
        self.release()
        started = {task.name for task in self._shop.swarm.history[earlier:]}
        needless = {name for name in started if name.endswith((*_SETUP_SUFFIXES, self._files.relay))}
        assert not needless, f"{needless} started again without work"

    def change_password(self):
        self._change(**self._new_passwords())

    def fail_with_new_password(self):
        self._change(**self._new_passwords(), failure_rate=1)

    def forget_a_password(self):
        self._clean_up()
        before = self._files
        passwords = self._new_passwords()
        del passwords[self._random.choice(["server_password", "worker_password"])]
        self._edit(**passwords)
        self._expect_refusal("password")
        self._revert(before)

    def alter_role(self):
        """A container ignores POSTGRES_PASSWORD after its first start, so a team may update it only later."""
        self._clean_up()
        files = self._files
        passwords = self._new_passwords()
        password = passwords.pop("password")
        statement = f"ALTER ROLE {files.user} PASSWORD '{password}'"
        self._terminal.note(f"{statement}, and RDS rotates the master password")
        self._rds.psql(files.url(files.password), statement).check_returncode()
        self._rds.rotate(files.instance)
        self._edit(**passwords)
        self._check_release(self._terminal.run("deploy"))
        if self._chance(0.7):
            self._random.choice([self.switch, self.fail_with_new_password])()
        if self._files.password == files.password:
            self._edit(password=password)
            self._deploy()

    def add_decoy(self):
        self._change(decoy=self._name("example"))

    def rename_user(self):
        self._rollback_consents.add("database-password")
        self._change(user=self._name("user"))

    def rename_relay(self):
        self._change(relay=self._name("db"))

    def rename_server_and_volume(self):
        self._change(**self._new_volume())

    def rename_database(self):
        # An earlier revision's URLs name the earlier database.
        self._rollback_consents.add("database-change")
        self._change(database=self._name("shop"))

    def switch(self):
        self._clean_up()
        changes = {"instance": self._other_instance()}
        if self._chance(0.4):
            changes |= self._new_passwords()
        if self._chance(0.25):
            changes["relay"] = self._name("db")
        self._change(**changes)

    def roll_back(self):
        result = self._run("rollback")
        if result and (codes := requested_consents(result)):
            assert codes <= self._rollback_consents, f"the rollback has no reason to need {codes}"
            result = self._run("rollback", *allow(codes))
        assert not result or result.code == 0 or "no earlier" in result.stderr, "the rollback has failed"

    def abandon_release(self):
        """Interrupt a release with several changes, and roll back instead of finishing it."""
        self._clean_up()
        before = self._files
        if self._chance(0.7):
            self._edit(**self._new_passwords())
        if self._chance(0.6):
            self._edit(instance=self._other_instance())
        if self._chance(0.4):
            self._edit(relay=self._name("db"))
        self._edit(version=next(self._numbers))
        if self._interrupt("deploy", *allow(self._needed_consents())):
            self.roll_back()
        self._revert(before)

    def remove(self):
        self._clean_up()
        result = self._run("remove", "--yes")
        assert not result or result.code == 0, "the removal has failed"
        assert not self._markers.running(), "a task has survived the removal"
        if self._chance(0.5):
            self._edit(**self._new_passwords())
        if self._chance(0.5):
            self._edit(**self._new_volume())
        if self._chance(0.4):
            self._edit(relay=self._name("db"), instance=self._other_instance())
        self.release()

    @property
    def _files(self):
        return self._terminal.files

    def _change(self, failure_rate=0.3, **changes):
        """Release a change. If the release is broken or unfinished, the team may give the change up."""
        before = replace(self._files, broken="")
        broken = self._random.choice(["migration", "server"]) if self._chance(failure_rate) else ""
        self._edit(version=next(self._numbers), broken=broken, **changes)
        self._deploy(fallback=before)
        if broken and self._chance(0.5):
            self._revert(before)
        elif self._chance(0.3):
            self.roll_back()

    def _deploy(self, fallback=None):
        codes = self._needed_consents()
        left = [
            kind for kind, place in self._files.places.items() if place not in self._markers.allowed[kind]
        ]
        if left:
            refusal = self._expect_refusal("--allow")
            requested = requested_consents(refusal)
            assert requested <= codes, f"the release has no reason to need {requested}"
            codes = requested
        if self._chance(0.4):
            if not self._interrupt("deploy", *allow(codes)):
                return
            if fallback and self._chance(0.4):
                self._revert(fallback)
                codes = self._needed_consents()
        self._check_release(self._terminal.run("deploy", *allow(codes)))

    def _needed_consents(self):
        places = self._files.places
        kinds = (kind for kind in CONSENTS if self._markers.allowed[kind] != {places[kind]})
        return {code for kind in kinds for code in CONSENTS[kind]}

    def _check_release(self, result):
        assert result.code == (1 if self._files.broken else 0), "the release has the wrong exit code"
        servers = [task for task in self._markers.running() if "DATABASE_URL" in task.env]
        versions = {int(task.env["VERSION"]) for task in servers}
        assert versions, "no server is running"
        assert self._files.broken or versions == {self._files.version}, f"versions {versions} are running"

    def _expect_refusal(self, reason):
        before = self._markers.running()
        result = self._terminal.run("deploy")
        assert result.code == 1 and reason in result.output, f"expected a refusal for {reason}"
        assert self._markers.running() == before, "a refused release has replaced tasks"
        return result

    def _run(self, *arguments):
        """Return the result, or None if an attempt to interrupt the command has left nothing to finish."""
        if self._chance(0.4) and not self._interrupt(*arguments):
            return None
        return self._terminal.run(*arguments)

    def _interrupt(self, *arguments):
        return self._terminal.interrupt(self._interruption(arguments[0]), *arguments)

    def _interruption(self, command):
        # Most calls are polls and checks, so a uniform draw would rarely end a command between two writes.
        writes = self._random.randint(0, _MOST_WRITES[command])
        further_calls = self._random.choice([0, int(self._random.expovariate(1 / 20))])
        return Interruption(self._random.choice(ENDINGS), writes, further_calls)

    def _clean_up(self):
        while not self._terminal.is_clean:
            self.release()

    def _edit(self, **changes):
        changed = (f"{key}={value!r}" for key, value in changes.items() if value != getattr(self._files, key))
        self._terminal.note(f"edit {', '.join(changed)}")
        self._terminal.files = replace(self._files, **changes)

    def _revert(self, files):
        self._terminal.note(f"check out version {files.version} again")
        self._terminal.files = files
        self._terminal.is_clean = False

    def _new_passwords(self):
        self._rollback_consents.add("database-password")
        password = f"p@ss/{next(self._numbers)}-long-password"
        return dict.fromkeys(("password", "server_password", "worker_password"), password)

    def _new_volume(self):
        self._rollback_consents.update(CONSENTS["file"])
        server = self._name("web")
        return {"server": server, "volume": f"{server}-uploads"}

    def _other_instance(self):
        """Return an instance that was used before, a copy of the current one, or an empty one."""
        used = [
            name
            for name in self._rds.servers
            if f"{name}/{self._files.database}" in self._markers.known["row"]
        ]
        used.remove(self._files.instance)
        if used and self._chance(0.5):
            return self._random.choice(used)
        is_copy = self._chance(0.6)
        name = self._name("copy" if is_copy else "empty")
        if is_copy:
            self._rds.back_up(self._files.instance, name)
        self._rds.create(name)
        return name

    def _name(self, prefix):
        return f"{prefix}{next(self._numbers)}"

    def _chance(self, probability):
        return self._random.random() < probability
