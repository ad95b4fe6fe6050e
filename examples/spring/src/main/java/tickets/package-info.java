@Edition(3)
@DefaultPolicy(timeout = "10s")
package tickets;

import pawl.DefaultPolicy;
import pawl.Edition;
