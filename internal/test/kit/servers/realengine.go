package servers

import _ "github.com/pawl-go/pawl/internal/test/kit/realengine" // a test may open the engine on a server that it has started
