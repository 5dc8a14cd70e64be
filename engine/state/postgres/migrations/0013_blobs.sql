-- +goose Up
create table blobs (
    installation text        not null,
    namespace    text        not null,
    digest       text        not null,
    data         bytea       not null,
    tree         bytea,
    tree_size    bigint      not null,
    size         bigint      not null, -- of data and tree
    put_at       timestamptz not null default now(),
    primary key (installation, namespace, digest)
);
