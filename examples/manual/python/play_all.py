"""Runs the Python code that the guides show, and prints ../output.txt."""

import of_actions
import of_actor_recipes
import of_actors
import of_controls
import of_events
import of_failures
import of_jobs
import of_slow_bank
import of_tries
import of_workflows
import recipe_scenes

parts = (
    of_workflows,
    of_events,
    of_actions,
    of_tries,
    of_slow_bank,
    of_controls,
    recipe_scenes,
    of_actor_recipes,
    of_failures,
    of_actors,
    of_jobs,
)
for part in parts:
    part.main()
