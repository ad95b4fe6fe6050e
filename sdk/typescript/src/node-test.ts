// The entry point `pawl/node-test`, the fixture for Node's runner: node --import pawl/node-test --test

import { beforeEach, type TestContext } from 'node:test'
import { beginTest, endTest, installFixture } from './app/fixture.js'
import { engineOfTests } from './wire/transport.js'

// A process or a thread that a test starts inherits the flag, and runs no tests.
if (!engineOfTests()) {
  installFixture()
  beforeEach(test => {
    beginTest()
    ;(test as TestContext).after(endTest)
  })
}
