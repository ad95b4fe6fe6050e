package local

import "github.com/pawl-go/pawl/engine"

func (*probe) Interrupt(*engine.Request, engine.Mark) {}
