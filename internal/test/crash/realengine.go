package crash

import _ "github.com/pawl-go/pawl/internal/test/kit/realengine" // the processes of a job reach the engines that the job has started
