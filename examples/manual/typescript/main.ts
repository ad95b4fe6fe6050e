// Runs the TypeScript code that the guides show, and prints ../output.txt.

import * as workflows from './workflows.js'
import * as events from './events.js'
import * as actions from './actions.js'
import * as tries from './tries.js'
import * as slowBank from './slowbank.js'
import * as controls from './controls.js'
import * as recipes from './recipescenes.js'
import * as actorRecipes from './actorrecipes.js'
import * as failures from './failures.js'
import * as actors from './actors.js'
import * as jobs from './jobs.js'

for (const part of [workflows, events, actions, tries, slowBank, controls, recipes, actorRecipes, failures, actors, jobs]) await part.main()
