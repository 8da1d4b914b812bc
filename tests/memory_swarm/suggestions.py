"""Find the suggested commands that would act on another environment than the command that printed them."""

import re

_COMMANDS = "data|deploy|exec|history|logs|ps|remove|restart|rollback|run|scale|start|status|stop|variables"
_SUGGESTION = re.compile(rf"(?<=[` \"])quorate (?:{_COMMANDS})\b[^`\"\n]*")


def without_environment(arguments, output):
    selected = re.search(r"--env[= ]([a-z0-9-]+)", " ".join(map(str, arguments)))
    if selected is None:
        return []
    accepted = re.compile(rf"--help|--env {selected[1]}(?![\w-])")
    suggestions = [found for found in _SUGGESTION.findall(output) if not accepted.search(found)]
    if tuple(arguments[:2]) in {("data", "copy"), ("data", "import")}:
        # These say how to dump the data that was left out of their source, which is another stack.
        return [found for found in suggestions if not found.startswith("quorate exec")]
    return suggestions
