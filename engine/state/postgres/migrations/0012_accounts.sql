-- +goose Up
-- The cloud account that the object was made in, and its region if that was the provider's default.
alter table nodes add column account text not null default '';
alter table nodes add column region text not null default '';
-- Whether a row with the status 'creating' has been 'created' before.
alter table nodes add column was_confirmed boolean not null default false;
