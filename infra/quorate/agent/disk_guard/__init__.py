"""The disk guard, which a timer runs every minute on every node.

local_images.py   lists and removes the engine's images and finished tasks
last_use.py       records when each image was last used, which Docker does not
free_space.py     removes the least recently used images until usage is below the limit
"""
