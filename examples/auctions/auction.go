// Package auctions is a marketplace in which no cent is lost, however often the program dies.
//
// A bid takes its money out of the bidder's wallet at once. The auction keeps that money, and pays it back when a higher bid
// comes, or pays it to the seller when the auction closes. README.md shows how to run it.
package auctions

import (
	"context"
	"errors"
	"time"

	"github.com/pawl-go/pawl"
)

// The refusals that a user can get.
var (
	ErrBadListing = errors.New("a listing needs a new id, a seller and an end")
	ErrNotOpen    = errors.New("the auction is not open")
	ErrTooLow     = errors.New("the bid is not the highest")
)

func init() {
	pawl.RegisterError("bad_listing", ErrBadListing)
	pawl.RegisterError("not_open", ErrNotOpen)
	pawl.RegisterError("too_low", ErrTooLow)
}

// Listing describes an item for sale.
type Listing struct {
	Seller string    `json:"seller"`
	Title  string    `json:"title"`
	Ends   time.Time `json:"ends"`
}

// Bid is an offer to buy.
type Bid struct {
	Bidder string `json:"bidder"`
	Cents  int    `json:"cents"`
}

// News is an entry of an auction's feed: a new highest bid, or with Closed the winning one, if any.
type News struct {
	Bid
	Closed bool `json:"closed,omitempty"`
}

// Auction sells one item.
type Auction struct {
	seller, title pawl.Value[string]
	ends          pawl.Value[time.Time]
	open          pawl.Value[bool]
	highest       pawl.Value[Bid]
	feed          pawl.Log[News]
}

// RegisterAuction hosts the auctions, with the index that [OpenAuctions] needs.
func RegisterAuction(app *pawl.App) {
	pawl.Register[Auction](app, pawl.Index("seller", "ends").Where("open", true))
}

// Open begins the auction, and sets the timer that closes it.
func (a *Auction) Open(ctx context.Context, l Listing) (pawl.None, error) {
	if a.seller.Get(ctx) != "" || l.Seller == "" || l.Ends.IsZero() {
		return pawl.None{}, ErrBadListing
	}
	a.seller.Set(ctx, l.Seller)
	a.title.Set(ctx, l.Title)
	a.ends.Set(ctx, l.Ends)
	a.open.Set(ctx, true)
	return pawl.None{}, pawl.Tell(ctx, pawl.Self(ctx, a), (*Auction).Close, pawl.None{}, pawl.At(l.Ends))
}

// Bid accepts a bid or refuses it. A bid that arrived in time counts, even if it then had to wait for a restart.
func (a *Auction) Bid(ctx context.Context, b Bid) (pawl.None, error) {
	outbid := a.highest.Get(ctx)
	switch {
	case !a.open.Get(ctx) || !pawl.Arrived(ctx).Before(a.ends.Get(ctx)):
		return pawl.None{}, ErrNotOpen
	case b.Cents <= outbid.Cents || b.Bidder == "":
		return pawl.None{}, ErrTooLow
	}
	// This call is the point of no return, so all checks precede it. After a crash the retry gets its recorded result.
	if _, err := pawl.Call(ctx, WalletOf(b.Bidder), (*Wallet).Withdraw, b.Cents); err != nil {
		return pawl.None{}, err
	}
	a.highest.Set(ctx, b)
	a.feed.Append(ctx, News{Bid: b})
	return pawl.None{}, pay(ctx, outbid.Bidder, outbid.Cents)
}

// Close ends the auction, and pays the seller.
func (a *Auction) Close(ctx context.Context, _ pawl.None) (pawl.None, error) {
	if !a.open.Get(ctx) {
		return pawl.None{}, nil
	}
	won := a.highest.Get(ctx)
	a.open.Set(ctx, false)
	a.feed.Append(ctx, News{Bid: won, Closed: true})
	return pawl.None{}, pay(ctx, a.seller.Get(ctx), won.Cents)
}

// pay sends money with a tell, which Pawl records together with the method's writes.
func pay(ctx context.Context, to string, cents int) error {
	if cents == 0 {
		return nil
	}
	return pawl.Tell(ctx, WalletOf(to), (*Wallet).Deposit, cents)
}

// Summary is a row in the list of a seller's auctions.
type Summary struct {
	ID      string    `json:"id"`
	Title   string    `json:"title"`
	Ends    time.Time `json:"ends"`
	Highest Bid       `json:"highest"`
}

// OpenAuctions returns up to 50 of a seller's open auctions, the next to end first. It reads the index, and calls no actor.
func OpenAuctions(ctx context.Context, seller string) ([]Summary, error) {
	list := []Summary{}
	for found, err := range pawl.Find[*Auction](ctx, "ends", pawl.Range{},
		pawl.Where("seller", seller), pawl.Where("open", true), pawl.Fields("title", "ends", "highest")) {
		s := Summary{ID: found.Ref.ID}
		if err == nil {
			err = found.Scan(&s.Title, &s.Ends, &s.Highest)
		}
		if list = append(list, s); err != nil || len(list) == 50 {
			return list, err
		}
	}
	return list, nil
}
