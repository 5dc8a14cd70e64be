package postgres

import (
	"strconv"
	"strings"

	"github.com/jackc/pgx/v5/pgconn"

	"github.com/atlantide-org/atlantide-operator/engine/model"
)

// foreignParameters are those that a DSN of somebody else may have. The driver opens files
// for others (passfile, service, servicefile, sslcert, sslkey, sslrootcert); what is not
// listed is refused, so that one that it learns does not come in unseen.
func foreignParameters() []string {
	return []string{
		"host", "port", "user", "password", "dbname",
		"ssl", "sslmode", "sslnegotiation", "sslsni", "sslcertmode", "channel_binding", "require_auth",
		"connect_timeout", "target_session_attrs", "min_protocol_version", "max_protocol_version",
		"application_name", "client_encoding", "options", "search_path", "timezone",
		"statement_timeout", "lock_timeout", "idle_in_transaction_session_timeout", "tcp_user_timeout",
		"keepalives", "keepalives_idle", "keepalives_interval", "keepalives_count",
		"pool_max_conns", "pool_min_conns", "pool_min_idle_conns", "pool_max_conn_lifetime", "pool_max_conn_lifetime_jitter",
		"pool_max_conn_idle_time", "pool_health_check_period", "pool_ping_timeout",
		"default_query_exec_mode", "statement_cache_capacity", "description_cache_capacity",
	}
}

// checkForeign refuses a DSN that somebody else wrote, in the file of a project, when it may
// open files. elsewhere says where one's own DSN goes. Nothing is opened for a DSN that is
// refused, and none is repeated.
func checkForeign(dsn, file, elsewhere string) error {
	_, err := pgconn.ParseConfigWithOptions(dsn, pgconn.ParseConfigOptions{ConnStringAllowedKeys: foreignParameters()})
	if err == nil {
		return nil
	}
	if parameter := refusedFile(err.Error()); parameter != "" {
		return stateError(model.ClassUser, nil, "[state] dsn in "+file+" sets '"+parameter+"', which a project file may not set: give the DSN in "+elsewhere)
	}
	return stateError(model.ClassUser, nil, "[state] dsn in "+file+" cannot be read, or sets what a project file may not set: correct it, or give the DSN in "+elsewhere)
}

// refusedFile is the parameter that the driver's error refuses, if it is known to be about
// files: any other may be a piece of a password.
func refusedFile(text string) string {
	const before = "connection string key " // the last of them; the DSN comes first
	at := strings.LastIndex(text, before)
	if at < 0 {
		return ""
	}
	quoted, _ := strconv.QuotedPrefix(text[at+len(before):])
	for _, name := range []string{"passfile", "service", "servicefile", "sslcert", "sslcrl", "sslcrldir", "sslkey", "sslpassword", "sslrootcert", "krbspn", "krbsrvname"} {
		if strings.EqualFold(quoted, strconv.Quote(name)) {
			return name
		}
	}
	return ""
}
