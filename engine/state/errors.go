package state

import "errors"

// Sentinel errors for errors.Is. Each is wrapped in a StateError whose message names the object.
var (
	// ErrUnavailable means that the store could not be reached. It is transient. A write whose response was lost may
	// still have committed.
	ErrUnavailable = errors.New("the state store is unavailable")
	// ErrUnwritable means that the disk or a quota is full, or that the store is read-only. Retrying does not help
	// until a person intervenes.
	ErrUnwritable = errors.New("the state store cannot be written")
	// ErrNewerSchema means that a newer release migrated the store, so this one must not write to it (ST-16). It is the
	// only state error that makes the operator not ready.
	ErrNewerSchema = errors.New("the state store has a newer schema")
	// ErrStalePlan means that a proposed plan was dropped because its head is older than the recorded plan's, or
	// because its planner had not seen the recorded plan (AP-6, O-2).
	ErrStalePlan = errors.New("a newer plan is recorded")
	// ErrPlanApplying means that a plan was proposed while a run is applying the current one (AP-6).
	ErrPlanApplying = errors.New("the current plan is being applied")
	// ErrNameTaken means that a stack name in a config belongs to another partition (ST-18).
	ErrNameTaken = errors.New("the stack name is taken")
	// ErrForeignInstallation means that a partition belongs to another installation (6.10).
	ErrForeignInstallation = errors.New("the partition belongs to another installation")
	// ErrPartitionDeleted means that a partition was ended, which is final for its owner. Any remaining rows describe
	// orphaned resources.
	ErrPartitionDeleted = errors.New("the partition was deleted")
)
