"""Release an application, and restore the previous release after a failure.

command.py             the steps in order; start here
early_check.py         the checks before the build
candidate.py           the files or the earlier revision to release
running_release.py     compare it with the release that is serving
session.py             the options, and the steps that a release shares with its trial and its rollback
state.py               the progress and the result
automatic_rollback.py  restore what was serving, after a failure
rollback.py            `quorate rollback`, which releases an earlier revision
rollback_target.py     choose the release that a rollback restores, and find the data that it could damage
logins.py              keep a site's login through releases and rollbacks
removals.py            name what a release removes
without_build.py       the images and the migrations of --no-build
switch.py              move the running release to another RDS instance
switch_pause.py        stop the application during that move
switch_check.py        the checks of that move, before the instance exists
"""
