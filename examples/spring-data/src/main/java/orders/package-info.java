@DefaultPolicy(timeout = "10s")
package orders;

import pawl.DefaultPolicy;
