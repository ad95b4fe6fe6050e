@DefaultPolicy(timeout = "10s")
package tickets;

import pawl.DefaultPolicy;
