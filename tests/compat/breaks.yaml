# The items of surface.yaml that were removed or changed on purpose, under the title of their changelog step.
# An item is its group, a colon and its name. A group alone stands for all its items.
{}
