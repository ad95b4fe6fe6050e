@Edition(2)
@DefaultPolicy(patient = true, timeout = "10s")
package orders;

import pawl.DefaultPolicy;
import pawl.Edition;
