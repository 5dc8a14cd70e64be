package legacy

import (
	"context"
	"time"

	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/state"
)

// wholeStateKey is the key of the row in table locks that locks the whole state; it is not a valid node id. Take also inserts a
// row per node, because legacy releases check only those.
const wholeStateKey = "*"

// Take locks the whole state for ttl. Any unexpired lock of another holder is a LockError. Epochs come from the same
// counter as the fences of legacy releases (ST-8a).
func (sc Schema) Take(ctx context.Context, c Conn, holder string, ttl time.Duration) (model.Fence, error) {
	// Increment the counter first: its row lock serializes all lockers.
	epoch, err := sc.mint(ctx, c)
	if err != nil {
		return model.Fence{}, err
	}
	holds, err := sc.rows(ctx, c)
	if err != nil {
		return model.Fence{}, err
	}
	for _, h := range holds {
		if h.Holder != holder && h.Remaining.Seconds() >= -sc.Margin {
			return model.Fence{}, h.Held()
		}
	}
	if _, err := c.Exec(ctx, "delete from locks"); err != nil {
		return model.Fence{}, err
	}
	_, err = c.Exec(ctx, "insert into locks (node_id, owner, expires_at, fence) select n.id, cast($1 as text), "+sc.Now()+" + cast($2 as double precision), cast($3 as bigint) from (select id from nodes union select '"+wholeStateKey+"') n",
		holder, ttl.Seconds(), epoch)
	return model.Fence{Epoch: epoch, Holder: holder}, err
}

func (sc Schema) mint(ctx context.Context, c Conn) (int64, error) {
	if _, err := c.Exec(ctx, "insert into meta (key, value) values ('fence', '0') on conflict (key) do nothing"); err != nil {
		return 0, err
	}
	if _, err := c.Exec(ctx, "update meta set value = cast(cast(value as bigint) + 1 as text) where key = 'fence'"); err != nil {
		return 0, err
	}
	text, err := sc.meta(ctx, c, "fence")
	if err != nil {
		return 0, err
	}
	return count(text)
}

// LastEpoch returns the value of the fence counter.
func (sc Schema) LastEpoch(ctx context.Context, c Conn) (int64, error) {
	text, err := sc.meta(ctx, c, "fence")
	if err != nil || text == "" {
		return 0, err
	}
	return count(text)
}

// Renew extends the lock. It returns false if fence no longer holds it.
func (sc Schema) Renew(ctx context.Context, c Conn, fence model.Fence, ttl time.Duration) (bool, error) {
	if held, err := sc.Holds(ctx, c, fence); err != nil || !held {
		return false, err
	}
	_, err := c.Exec(ctx, "update locks set expires_at = "+sc.Now()+" + cast($1 as double precision) where owner = $2 and fence = $3", ttl.Seconds(), fence.Holder, fence.Epoch)
	return err == nil, err
}

// Release drops the fence's hold, if it is still there.
func (sc Schema) Release(ctx context.Context, c Conn, fence model.Fence) error {
	_, err := c.Exec(ctx, "delete from locks where owner = $1 and fence = $2", fence.Holder, fence.Epoch)
	return err
}

// Holds reports whether the fence holds the whole state.
func (sc Schema) Holds(ctx context.Context, c Conn, fence model.Fence) (held bool, err error) {
	err = c.Query(ctx, "select 1 from locks where node_id = '"+wholeStateKey+"' and owner = $1 and fence = $2",
		func(func(...any) error) error { held = true; return nil }, fence.Holder, fence.Epoch)
	return held && fence.Holder != "", err
}

// ListLocks returns all locks. A lock on the whole state is listed once, without its per-node rows.
func (sc Schema) ListLocks(ctx context.Context, c Conn) ([]state.Hold, error) {
	holds, err := sc.rows(ctx, c)
	var listed []state.Hold
	owner := ""
	for _, h := range holds { // '*' comes before every node id
		if h.Node == "" {
			owner = h.Holder
		} else if h.Holder == owner {
			continue
		}
		listed = append(listed, h)
	}
	return listed, err
}

// Break removes all locks of holder and mints a newer fence.
func (sc Schema) Break(ctx context.Context, c Conn, holder string) (held bool, err error) {
	if _, err := sc.mint(ctx, c); err != nil {
		return false, err
	}
	broken, err := c.Exec(ctx, "delete from locks where owner = $1", holder)
	return broken > 0, err
}

// rows returns the rows of table locks. The lock on the whole state has an empty Node.
func (sc Schema) rows(ctx context.Context, c Conn) (holds []state.Hold, err error) {
	err = c.Query(ctx, "select node_id, owner, fence, expires_at - "+sc.Now()+" from locks order by case node_id when '"+wholeStateKey+"' then 0 else 1 end, node_id",
		func(scan func(...any) error) error {
			h := state.Hold{Expires: true}
			var seconds float64
			if err := scan(&h.Node, &h.Holder, &h.Epoch, &seconds); err != nil {
				return err
			}
			if h.Node == wholeStateKey {
				h.Node = ""
			}
			h.Remaining = time.Duration(min(max(seconds, -1e9), 1e9) * float64(time.Second))
			holds = append(holds, h)
			return nil
		})
	return holds, err
}
