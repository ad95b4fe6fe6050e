import { withPawl } from 'pawl/next'

export default withPawl({ output: 'standalone' })
