// The entry point `pawl/vitest`, the fixture for Vitest: setupFiles: ['pawl/vitest']

// @ts-ignore The application has this package, and Pawl's build does not.
import { afterAll, beforeEach } from 'vitest'
import { beginTest, endTest, installFixture } from './app/fixture.js'

afterAll(installFixture()) // Vitest ends its workers without the event exit

beforeEach(({ onTestFinished }: { onTestFinished(hook: () => void): void }) => {
  beginTest()
  onTestFinished(endTest) // unlike afterEach, it also runs after another hook has thrown
})
