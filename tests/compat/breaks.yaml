# The items of surface.yaml that were removed or changed on purpose, under the title of their changelog step.
# An item is its group, a colon and its name. A group alone stands for all its items.
Upgrade through 0.8.0.:
  - "finding code: leader-outdated"
  - "finding code: readiness-unchecked"
  - "finding code: schedule-unsupported"
Name the patch workflow.:
  - 'default: github.patchWorkflow=""'
Check the new defaults before `pulumi up`.:
  - 'default: tlsPolicy="ELBSecurityPolicy-TLS13-1-2-2021-06"'
