@Edition(3)
@DefaultPolicy(timeout = "10s")
package orders;

import pawl.DefaultPolicy;
import pawl.Edition;
