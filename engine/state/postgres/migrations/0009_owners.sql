-- +goose Up
-- The UID of the Stack that owns a partition. Until now it was the partition's id, and those ids
-- stay: sealed values, folders and Leases are bound to them. The command line's has no owner.
alter table partitions add column owner_uid text;
update partitions set owner_uid = id::text where name <> '';
create unique index partitions_owner on partitions (owner_uid);

-- A name is now looked up across installations.
drop index partitions_named;
create index partitions_named on partitions (namespace, name, installation);

create table heartbeats (
    installation text        primary key,
    seen_at      timestamptz not null
);
