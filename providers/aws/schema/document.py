"""Policy documents."""

from atlantide.core.schema import ascii_json, fail, holds_handle


def policy_document(statements):
    return {"Version": "2012-10-17", "Statement": statements}


def policy_json(statements):
    return ascii_json(policy_document(statements))


def assume_role(services):
    if not services:
        fail("assume_role() makes a trust policy for nobody; name at least 1 service")
    if holds_handle(services):
        fail("assume_role() takes the names of services, texts that are known now; give IamRole(assumed_by=…) anything else")
    service = services[0] if len(services) == 1 else services
    return policy_json([{"Effect": "Allow", "Action": "sts:AssumeRole", "Principal": {"Service": service}}])
