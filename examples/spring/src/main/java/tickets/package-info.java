@Edition(2)
package tickets;

import pawl.Edition;
