package operators

import _ "github.com/pawl-go/pawl/internal/test/kit/realengine" // the tests open the URLs that an operator would write
