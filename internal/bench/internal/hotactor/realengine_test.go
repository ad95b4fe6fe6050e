package hotactor

import _ "github.com/pawl-go/pawl/internal/test/kit/realengine" // the benchmark serves its engine over TCP
