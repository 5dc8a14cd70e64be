-- The random id that owns the resources of a command-line state; '' until its first run.
alter table partitions add column installation_id text not null default '';
