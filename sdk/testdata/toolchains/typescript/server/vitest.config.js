export default { test: { setupFiles: ['pawl/vitest'], testTimeout: 120_000, hookTimeout: 120_000 } }
