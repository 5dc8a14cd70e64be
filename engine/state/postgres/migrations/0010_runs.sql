-- +goose Up
create table runs (
    partition_id    uuid        not null references partitions (id),
    epoch           bigint      not null,
    holder          text        not null,
    started_at      timestamptz not null,
    operation       text        not null,
    plan_digest     text        not null,
    artifact_digest text        not null,
    revision        text        not null,
    cause           text        not null,
    summary         text        not null,
    finished_at     timestamptz,
    outcome         text        not null default '',
    error           text        not null default '',
    dropped_events  integer     not null default 0,
    primary key (partition_id, epoch)
);

create index runs_started on runs (started_at);

create table run_events (
    partition_id uuid        not null,
    epoch        bigint      not null,
    seq          integer     not null,
    at           timestamptz not null,
    phase        text        not null,
    node_id      text        not null,
    action       text        not null,
    detail       text        not null,
    primary key (partition_id, epoch, seq),
    foreign key (partition_id, epoch) references runs on delete cascade
);
