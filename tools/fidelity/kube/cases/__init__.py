"""The types of experiment. Each case adds its events to a random scenario, and changes the settings that it needs."""

FIRST_EVENT_S = 2
