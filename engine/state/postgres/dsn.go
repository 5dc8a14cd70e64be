package postgres

import (
	"strconv"
	"strings"

	"github.com/jackc/pgx/v5/pgconn"

	"github.com/atlantide-org/atlantide-operator/engine/model"
)

// untrustedDSNParameters returns the parameters allowed in an untrusted DSN. Others, such as passfile, service, servicefile,
// sslcert, sslkey and sslrootcert, make the driver open files. An allowlist also rejects parameters that future drivers
// add.
func untrustedDSNParameters() []string {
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

// checkUntrustedDSN rejects a DSN from a project file if it could make the driver open files. elsewhere tells the user where
// to put a trusted DSN. No file is opened for a rejected DSN, and the error never includes it.
func checkUntrustedDSN(dsn, file, elsewhere string) error {
	_, err := pgconn.ParseConfigWithOptions(dsn, pgconn.ParseConfigOptions{ConnStringAllowedKeys: untrustedDSNParameters()})
	if err == nil {
		return nil
	}
	if parameter := refusedFile(err.Error()); parameter != "" {
		return stateError(model.ClassUser, nil, "[state] dsn in "+file+" sets '"+parameter+"', which a project file may not set: give the DSN in "+elsewhere)
	}
	return stateError(model.ClassUser, nil, "[state] dsn in "+file+" cannot be read, or sets what a project file may not set: correct it, or give the DSN in "+elsewhere)
}

// refusedFile returns the parameter that the driver's error rejects, if it is a known file parameter. Any other name
// may be part of a password, and yields "".
func refusedFile(text string) string {
	const before = "connection string key " // use the last match, because the DSN precedes it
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
