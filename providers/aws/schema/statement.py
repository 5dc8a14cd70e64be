"""Policy statements. Any argument may be or hold a handle, so none is looked into."""

from atlantide.core.schema import fail


def _maker(name, effect):
    def statement(actions, on, principal, sid, condition):
        if not actions:
            fail(f"{name}() makes a statement of effect {effect} without an action; name at least 1 action")
        made = {"Effect": effect, "Action": actions, "Resource": on}
        if principal is not None:
            made["Principal"] = principal
        if sid is not None:
            made["Sid"] = sid
        if condition is not None:
            made["Condition"] = condition
        return made

    return statement


allow = _maker("allow", "Allow")
deny = _maker("deny", "Deny")
