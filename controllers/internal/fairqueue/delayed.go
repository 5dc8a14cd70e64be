package fairqueue

import (
	"container/heap"
	"time"
)

// delayed is a min-heap of the entries that are not due yet.
type delayed[T comparable] []*entry[T]

func (d delayed[T]) Len() int           { return len(d) }
func (d delayed[T]) Less(i, j int) bool { return d[i].at.Before(d[j].at) }
func (d delayed[T]) Swap(i, j int) {
	d[i], d[j] = d[j], d[i]
	d[i].index, d[j].index = i, j
}

// Push implements heap.Interface.
func (d *delayed[T]) Push(x any) {
	e := x.(*entry[T])
	e.index = len(*d)
	*d = append(*d, e)
}

// Pop implements heap.Interface.
func (d *delayed[T]) Pop() any {
	last := len(*d) - 1
	e := (*d)[last]
	(*d)[last] = nil
	*d = (*d)[:last]
	return e
}

func (q *Queue[T]) delay(e *entry[T], at time.Time) {
	e.at = at
	heap.Push(&q.delayed, e)
}

func (q *Queue[T]) undelay(e *entry[T]) {
	heap.Remove(&q.delayed, e.index)
	e.at = time.Time{}
}

// expire moves the entries that are due to the ready lists.
func (q *Queue[T]) expire(now time.Time) {
	for len(q.delayed) > 0 && !q.delayed[0].at.After(now) {
		e := q.delayed[0]
		q.undelay(e)
		q.ready(e)
	}
}

// alarm is the timer for the end of the next delay.
type alarm struct {
	at   time.Time
	stop func() bool // nil if no timer is set
}

func (a *alarm) cancel() {
	if a.stop != nil {
		a.stop()
		a.stop = nil
	}
}

// arm sets the timer that wakes the workers when the next delay ends.
func (q *Queue[T]) arm() {
	if len(q.delayed) == 0 || q.down || q.alarm.stop != nil && !q.delayed[0].at.Before(q.alarm.at) {
		return // a timer that fires early just sets the next one
	}
	q.alarm.cancel()
	at := q.delayed[0].at
	q.alarm = alarm{at, q.options.AfterFunc(at.Sub(q.options.Now()), func() { q.ring(at) })}
}

func (q *Queue[T]) ring(at time.Time) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.alarm.at.Equal(at) {
		q.alarm.stop = nil
	}
	q.expire(q.options.Now())
	q.arm()
	q.changed.Broadcast()
}
