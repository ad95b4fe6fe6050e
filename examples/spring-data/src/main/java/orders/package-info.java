@Edition(2)
package orders;

import pawl.Edition;
