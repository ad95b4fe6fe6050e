@Edition(2)
@DefaultPolicy(patient = true, timeout = "10s")
package tickets;

import pawl.DefaultPolicy;
import pawl.Edition;
