-- +goose Up
create table blobs (
    installation text        not null,
    namespace    text        not null,
    digest       text        not null,
    data         bytea       not null,
    put_at       timestamptz not null default now(),
    primary key (installation, namespace, digest)
);
