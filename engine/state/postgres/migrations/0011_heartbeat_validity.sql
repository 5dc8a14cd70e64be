-- +goose Up
-- Only an installation itself knows the ttl of its Leases, and so after how long it is silent.
alter table heartbeats add column valid_for interval not null default '2 minutes';
