package players

import (
	"context"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/test/ordinary/lives"
)

// This file has the steps whose types a release changes.

// money is a type with a sum, in one of the forms of lives.Form.
type money interface{ sum() int }

type (
	price struct {
		Cents int    `json:"cents"`
		Note  string `json:"note"`
	}
	renamedPrice struct {
		Amount int    `json:"amount"`
		Note   string `json:"note"`
	}
	widerPrice struct {
		price
		Currency string `json:"currency"`
	}
	narrowerPrice struct {
		Note string `json:"note"`
	}
)

func (p price) sum() int        { return p.Cents }
func (p renamedPrice) sum() int { return p.Amount }
func (narrowerPrice) sum() int  { return 0 }

// learn does a step Deposit or Quote, and returns the sum.
func learn(ctx context.Context, s lives.Step) (int, error) {
	switch s.Form {
	case lives.FieldRenamed:
		return learnAs(ctx, s, renamedPrice{Amount: lives.Price})
	case lives.FieldAdded:
		return learnAs(ctx, s, widerPrice{price: price{Cents: lives.Price}, Currency: "EUR"})
	case lives.FieldDropped:
		return learnAs(ctx, s, narrowerPrice{})
	}
	return learnAs(ctx, s, price{Cents: lives.Price})
}

func learnAs[T money](ctx context.Context, s lives.Step, quoted T) (int, error) {
	if s.Verb == lives.Deposit {
		got, err := pawl.Receive[T](ctx, s.Name)
		return got.sum(), err
	}
	got, err := pawl.ActOn(ctx, s.Name, func(ctx context.Context, o lives.Order) (T, error) {
		_, err := send(ctx, o)
		return quoted, err
	}, s.Order, declared[pawl.ActOption](s)...)
	return got.sum(), err
}

// goods is the input of a step Sell and of its undo.
type goods interface{ order() lives.Order }

type (
	sale struct {
		Order lives.Order `json:"order"`
	}
	discountedSale struct {
		sale
		Discount int `json:"discount"`
	}
)

func (s sale) order() lives.Order { return s.Order }

func (s discountedSale) order() lives.Order {
	s.Order.Sum -= s.Discount
	return s.Order
}

// refundOf returns the undo function of a life. Each life has its own, since the type depends on the life's build.
func refundOf[T goods](id string) pawl.UndoFunc[T, pawl.None] {
	return pawl.UndoFunc[T, pawl.None]("refund-" + lives.NameOf(id))
}

func sell(ctx context.Context, s lives.Step) error {
	if s.Form == lives.FieldAdded {
		return sellAs(ctx, s, discountedSale{sale{s.Order}, s.Order.Sum - lives.Price})
	}
	return sellAs(ctx, s, sale{s.Order})
}

func sellAs[T goods](ctx context.Context, s lives.Step, in T) error {
	_, err := pawl.ActOn(ctx, s.Name, func(ctx context.Context, in T) (pawl.None, error) {
		_, err := send(ctx, in.order())
		return pawl.None{}, err
	}, in, refundOf[T](s.Order.What).Undo())
	return err
}

// registerRefunds registers the undo function of each program with a step Sell.
func registerRefunds(app *pawl.App, programs map[string]lives.Code) {
	for id, code := range programs {
		switch s, sells := code.Find(func(s lives.Step) bool { return s.Verb == lives.Sell }); {
		case sells && s.Form == lives.FieldAdded:
			registerRefund[discountedSale](app, id)
		case sells:
			registerRefund[sale](app, id)
		}
	}
}

func registerRefund[T goods](app *pawl.App, id string) {
	pawl.RegisterUndo(app, refundOf[T](id), func(ctx context.Context, in T, key string, _ *pawl.None) error {
		o := in.order()
		o.Deed = lives.TakeBack
		_, err := request(ctx, o, key)
		return err
	})
}
