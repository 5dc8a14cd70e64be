package apply

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/state"
)

// sessions are the providers that one apply, refresh or import has opened.
type sessions struct {
	find    func(name string) (Provider, bool)
	access  Access
	owner   model.Owner
	schemas *model.Schemas
	secrets Secrets       // its redactor receives the credential values
	timeout time.Duration // of an Open or a read
	grace   time.Duration // how long a cancelled call may take to return

	mu     sync.Mutex
	opened map[string]func() (*model.Session, error)
}

// get returns a provider's session, opening it on first use. A failure is cached too.
func (s *sessions) get(ctx context.Context, name string) (*model.Session, error) {
	s.mu.Lock()
	if s.opened == nil {
		s.opened = map[string]func() (*model.Session, error){}
	}
	if s.opened[name] == nil {
		s.opened[name] = sync.OnceValues(func() (*model.Session, error) { return s.open(ctx, name) })
	}
	session := s.opened[name]
	s.mu.Unlock()
	return session()
}

func (s *sessions) open(ctx context.Context, name string) (*model.Session, error) {
	provider, ok := s.find(name)
	if !ok {
		return nil, model.Errorf(model.ProviderError, model.ClassUser, "no provider registered for '%s'", name)
	}
	if s.owner.Installation == "" || s.owner.Partition == "" {
		return nil, model.Errorf(model.AtlantideError, model.ClassUnknown, "provider '%s' was not opened: the run has no owner; report this as a bug", name)
	}
	ctx, cancel := context.WithTimeout(ctx, s.timeout)
	defer cancel()
	session, _, err := callWithGrace(ctx, s.grace, func(ctx context.Context) (*model.Session, error) {
		settings, credentials, err := s.accessTo(ctx, name)
		if err != nil {
			return nil, err
		}
		session, err := provider.Open(ctx, settings, credentials, s.owner)
		if err == nil && ctx.Err() != nil { // the caller may have given up
			closeSession(session)
			return nil, context.Cause(ctx)
		}
		return session, err
	})
	if err != nil {
		e := model.Errorf(model.ProviderError, model.ClassOf(err), "provider '%s' could not be opened: %w", name, err)
		e.Fault = model.FaultOf(err) // scrubbing hides a cause that quotes a secret
		return nil, e
	}
	return cmp.Or(session, &model.Session{}), nil
}

// occupied reports whether an object may already exist at the address of a create. It returns true
// if the check fails.
func (s *sessions) occupied(ctx context.Context, row *state.Row, inputs map[string]any) bool {
	session, err := s.get(ctx, row.Provider)
	if err != nil || session.Occupied == nil {
		return err != nil
	}
	occupied, _, err := callWithGrace(ctx, s.grace, func(context.Context) (bool, error) {
		return session.Occupied(&model.Request{Node: model.NodeOf(row.ID), Owner: s.owner, Inputs: inputs}), nil
	})
	return occupied || err != nil
}

// flush asks the row's provider to make its changes so far durable.
func (s *sessions) flush(ctx context.Context, row *state.Row) error {
	session, err := s.get(ctx, row.Provider)
	if err != nil || session.Flush == nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, s.timeout)
	defer cancel()
	if _, _, err := callWithGrace(ctx, s.grace, func(ctx context.Context) (any, error) { return nil, session.Flush(ctx) }); err != nil {
		return model.Errorf(model.ProviderError, model.ClassOf(err), "%s could not be made durable and is not confirmed: %w", row.ID, err)
	}
	return nil
}

// accessTo returns a provider's settings and credentials. Credential values are added to the
// redactor as they are retrieved (EX-41).
func (s *sessions) accessTo(ctx context.Context, name string) (model.Settings, model.Credentials, error) {
	if s.access == nil {
		return nil, model.Credentials{}, nil
	}
	settings, credentials, err := s.access(ctx, name)
	if retrieve := credentials.Retrieve; retrieve != nil {
		credentials.Retrieve = func(ctx context.Context, alias string) (map[string]string, error) {
			values, err := retrieve(ctx, alias)
			for _, value := range values {
				s.secrets.redactor.add(value)
			}
			return values, err
		}
	}
	return settings, credentials, err
}

// close ends every session, after the last call of the run.
func (s *sessions) close() {
	for _, opened := range s.opened {
		session, _ := opened()
		closeSession(session)
	}
}

// closeSession closes session and ignores a panic, so that the run's result is not lost.
func closeSession(session *model.Session) {
	defer func() { _ = recover() }()
	if session != nil && session.Close != nil {
		session.Close()
	}
}

// route returns the operations for the row's type, and sets the owner, account and region of request.
func (s *sessions) route(ctx context.Context, op string, row *state.Row, request *model.Request) (model.Operations, error) {
	session, err := s.get(ctx, row.Provider)
	if err != nil {
		return nil, err
	}
	operations := session.Types[row.Type]
	if operations == nil {
		e := model.Errorf(model.ProviderError, model.ClassUser, "%s provider cannot %s '%s'", row.Provider, op, row.Type)
		if schema := s.schemas.Type(row.Type); schema != nil {
			e.Hint = schema.PlanOnly
		}
		return nil, e
	}
	request.Owner = s.owner
	if session.Accounts == nil {
		return operations, nil
	}
	return operations, chooseAccount(session.Accounts, row, request)
}

// timeoutError is the cancellation cause of a call that exceeds its type's timeout.
type timeoutError struct{ after time.Duration }

func (e timeoutError) Error() string {
	return fmt.Sprintf("it did not finish within %s, the timeout of this operation", e.after)
}

// deadline returns the context of one call, which ends with the timeout that the type declares.
func (s *sessions) deadline(ctx context.Context, op string, row *state.Row) (context.Context, context.CancelFunc) {
	if schema := s.schemas.Type(row.Type); schema != nil {
		if timeout := schema.Timeouts.Of(op); timeout > 0 {
			return context.WithTimeoutCause(ctx, timeout, timeoutError{timeout})
		}
	}
	return context.WithCancel(ctx)
}

// failedCall is like failed, and adds the request's account and region and, if it cancelled ctx,
// the operation's timeout.
func failedCall(ctx context.Context, err error, op string, row *state.Row, request *model.Request) error {
	if timeout, ok := errors.AsType[timeoutError](context.Cause(ctx)); ok {
		e := model.Errorf(model.ProviderError, model.ClassTransient, "%s %s of '%s' failed: %v: %w", row.Provider, op, row.Type, timeout, err)
		e.Cause = errors.Join(timeout, err)
		err = e
	}
	e := asError(failed(err, op, row))
	if found := model.FaultOf(err); found != nil {
		fault := *found
		fault.Account, fault.Region = cmp.Or(fault.Account, request.Account), cmp.Or(fault.Region, request.Region)
		e.Fault = &fault
	}
	return e
}

// outcomeUnknown reports whether a call was cancelled or timed out, so that its effect is unknown.
// ctx is the node's context.
func outcomeUnknown(ctx context.Context, err error) bool {
	return ctx.Err() != nil || errors.As(err, new(timeoutError))
}
