"""Run a command and the remedy that it prints, and check the rules that hold for every command.

1. No service gets other data without consent, and no marker is lost.
2. Every running service can log in, or the command fails and prints one that repairs it.
3. A printed command works.
4. No password is printed or recorded.
"""

import re
import textwrap

from .checkout import Checkout

CONSENTS = {"row": ("database-change",), "file": ("volume-replaced", "files-on-efs")}
_PRINTED_COMMAND = re.compile(r"quorate ((?:deploy|rollback|remove|restart|scale)\b(?!:)[^`.,\n]*)")
_PASSWORD_ENDING = "long-password"
_SETTLING_SECONDS = 120


class Terminal:
    """`is_clean` means that the last release or rollback was a successful release of `files`."""

    def __init__(self, shop, markers, random):
        self.files = Checkout()
        self.is_clean = False
        self.was_interrupted = False
        self._used = {}
        self._shop = shop
        self._markers = markers
        self._random = random
        self._story = []
        self._locked_out = {}
        markers.allowed = {kind: {place} for kind, place in self.files.places.items()}

    def note(self, text):
        self._story.append((f"# {text}", ""))

    def story(self):
        """Return every step, and the output of the last ones."""
        lines = [line for line, _ in self._story[:-4]]
        lines += [f"{line}\n{textwrap.indent(output, '    ')}".rstrip() for line, output in self._story[-4:]]
        return "\n".join(lines)

    def run(self, *arguments):
        """Run a command to its end, and then each remedy that it prints."""
        result = self._execute(arguments)
        remedies = _remedies(result)
        if self._locked_out and not remedies and (codes := requested_consents(result)):
            # An earlier command was interrupted, and the option that this refusal names is the repair.
            return self._follow([*arguments, *allow(codes)])
        for remedy in remedies:
            self._follow(remedy)
        self.check_logins()
        return result

    def interrupt(self, interruption, *arguments):
        """Return whether the command must run again. The alternative is to follow its printed remedies."""
        result = self._execute(arguments, interruption)
        remedies = _remedies(result) if result else []
        if remedies and self._random.random() < 0.5:
            for remedy in remedies:
                self._follow(remedy)
        elif not result or result.code:
            return True
        self.check_logins()
        return False

    def attempt(self, arguments, interruption=None):
        """Run a command once, with the files as they are on disk. Return None if it was killed."""
        line = f"$ quorate {' '.join(arguments)}"
        self._story.append((line, ""))
        result = interruption.run(self._shop, arguments) if interruption else self._shop.run(*arguments)
        self.was_interrupted = bool(interruption and interruption.call)
        if self.was_interrupted:
            line += f"  [{interruption.ending} after {interruption.call}]"
        output = result.output if result else ""
        self._story[-1] = (f"{line}  -> {result.code if result else 'killed'}", output)
        parameters = self._shop.ssm.get_parameters_by_path(Path="/quorate", Recursive=True)
        assert _PASSWORD_ENDING not in f"{output} {parameters}", "a password is printed or recorded"

        if not result or result.code:
            self._shop.sleep(_SETTLING_SECONDS)
        self._used, self._locked_out = self._markers.read()
        return result

    def check_logins(self):
        assert not self._locked_out, f"locked out: {self._locked_out}"

    def _follow(self, arguments):
        self.note("follow the printed remedy")
        result = self._execute(arguments)
        must_fail = arguments[0] == "deploy" and self.files.broken
        assert result.code == 0 or must_fail, "the printed command has failed"
        self.check_logins()
        return result

    def _execute(self, arguments, interruption=None):
        self.files.write(self._shop)
        self._note_consent(arguments)
        result = self.attempt(arguments, interruption)
        has_succeeded = bool(result) and result.code == 0
        if has_succeeded and arguments[0] != "remove":
            assert self._used["file"], "no server is running"
        self.is_clean = has_succeeded and arguments[0] == "deploy"
        for kind, places in self._used.items():
            assert not has_succeeded or len(places) <= 1, f"the services are divided between {places}"
            assert self._locked_out or not self.is_clean or places == {self.files.places[kind]}, places
            # The consent of an interrupted command lasts until another has ended.
            if places and (has_succeeded or not self.was_interrupted):
                self._markers.allowed[kind] = places
        return result

    def _note_consent(self, arguments):
        for kind, codes in CONSENTS.items():
            if set(codes) & set(arguments):
                is_release = arguments[0] == "deploy"
                targets = {self.files.places[kind]} if is_release else self._markers.known[kind]
                self._markers.allowed[kind] |= targets


def requested_consents(result):
    return set(re.findall(r"--allow ([\w-]+)", result.stderr)) if result.code else set()


def allow(codes):
    return [word for code in sorted(codes) for word in ("--allow", code)]


def _remedies(result):
    """Return the arguments of each command that a failed one prints."""
    text = result.stderr if result.code else ""
    return [command.split() for command in dict.fromkeys(_PRINTED_COMMAND.findall(text))]
