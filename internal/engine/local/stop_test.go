package local

import "github.com/pawl-go/pawl/internal/contract/engine"

func (*probe) Interrupt(*engine.Request, engine.Mark) {}
