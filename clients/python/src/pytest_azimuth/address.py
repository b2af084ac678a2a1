"""Where a cluster is, and the environment variables that point AWS tools at it."""

from __future__ import annotations

import os
from collections.abc import Mapping
from dataclasses import dataclass, field
from urllib.parse import urlsplit

from .errors import AzimuthError

CONTROL_VARIABLE = "AZIMUTH_CONTROL_URL"
# `azimuth explore` sets this variable for the command that it tests.
SEARCH_VARIABLE = "AZIMUTH_FAULT_SEARCH"
GUARD_VARIABLE = "AZIMUTH_GUARD"
ALLOW_AWS_VARIABLE = "AZIMUTH_ALLOW_AWS"

# These variables would make an SDK sign with another identity.
_CONFLICTING = ("AWS_PROFILE", "AWS_DEFAULT_PROFILE", "AWS_SESSION_TOKEN", "AWS_SECURITY_TOKEN")


@dataclass(frozen=True)
class Address:
    endpoint: str
    control_url: str | None
    """None under fault search."""
    region: str
    access_key_id: str
    secret_access_key: str = field(repr=False)
    endpoint_by_region: Mapping[str, str] = field(default_factory=dict)
    """Each region's own endpoint; empty in a cluster of one region."""
    environment: Mapping[str, str | None] = field(default_factory=dict, repr=False)
    """The changes to the environment that `azimuth serve --guard` has printed."""
    warnings: tuple[str, ...] = ()
    """What `azimuth serve` has reported about the files of `--tables`."""


def address_in(environment: Mapping[str, str]) -> Address:
    """Returns the cluster that `azimuth run`, `azimuth explore` or the user has put into the environment."""
    endpoint = environment.get("AWS_ENDPOINT_URL_DYNAMODB") or environment.get("AWS_ENDPOINT_URL")
    if not endpoint:
        raise AzimuthError(f"To use the cluster of {CONTROL_VARIABLE}, also set AWS_ENDPOINT_URL_DYNAMODB.")
    regions = "" if environment.get(SEARCH_VARIABLE) else environment.get("AZIMUTH_REGIONS", "")
    return Address(
        endpoint=endpoint,
        control_url=None if environment.get(SEARCH_VARIABLE) else environment[CONTROL_VARIABLE],
        region=environment.get("AWS_REGION") or environment.get("AWS_DEFAULT_REGION") or "us-east-1",
        access_key_id=environment.get("AWS_ACCESS_KEY_ID") or "any",
        secret_access_key=environment.get("AWS_SECRET_ACCESS_KEY") or "any",
        endpoint_by_region={
            name: environment.get(f"AZIMUTH_ENDPOINT_{name.upper().replace('-', '_')}", endpoint)
            for name in filter(None, regions.split(","))
        },
    )


def guard_variables(address: Address, inherited: Mapping[str, str]) -> dict[str, str | None]:
    """Returns the changes that keep this process and its children away from AWS, without those of `variables_for`."""
    # A command that runs in a container names files that do not exist here.
    if not os.path.isdir(address.environment.get(GUARD_VARIABLE) or ""):
        return {}
    omitted = ["AWS_ENDPOINT_URL", "AWS_REGION", "AWS_DEFAULT_REGION", CONTROL_VARIABLE]
    # This variable sends the DynamoDB calls of moto to the cluster, which only `azimuth run` asks for.
    if "AZIMUTH_CLUSTER_ENDPOINT" not in inherited:
        omitted.append("AZIMUTH_CLUSTER_ENDPOINT")
    return {name: value for name, value in address.environment.items() if not name.startswith(tuple(omitted))}


def variables_for(address: Address, inherited: Mapping[str, str]) -> dict[str, str | None]:
    """Returns the changes to the environment, with None for a variable to remove.

    Other AWS services are sent to the cluster too, so that no call reaches AWS, unless the user has given them an
    endpoint. An endpoint of an enclosing cluster, such as that of the xdist controller or of `azimuth env`, is not
    the user's.
    """
    enclosing = inherited.get("AWS_ENDPOINT_URL_DYNAMODB") if inherited.get(CONTROL_VARIABLE) else None
    replaced = [name for name, value in inherited.items() if name.startswith("AWS_ENDPOINT_URL") and value == enclosing]
    # `azimuth env` sets both, and users rarely set the second.
    if inherited.get("AWS_ENDPOINT_URL") == inherited.get("AWS_ENDPOINT_URL_DYNAMODB_STREAMS"):
        replaced.append("AWS_ENDPOINT_URL")
    host = urlsplit(address.endpoint).hostname
    no_proxy = ",".join(filter(None, [host, inherited.get("no_proxy") or inherited.get("NO_PROXY")]))
    return {
        **dict.fromkeys(_CONFLICTING),
        "AWS_ENDPOINT_URL": inherited.get("AWS_ENDPOINT_URL") or address.endpoint,
        **dict.fromkeys(
            ["AWS_ENDPOINT_URL_DYNAMODB", "AWS_ENDPOINT_URL_DYNAMODB_STREAMS", *replaced], address.endpoint
        ),
        # These variables override the same settings in ~/.aws/config.
        "AWS_IGNORE_CONFIGURED_ENDPOINT_URLS": "false",
        "AWS_USE_FIPS_ENDPOINT": "false",
        "AWS_USE_DUALSTACK_ENDPOINT": "false",
        "AWS_ACCESS_KEY_ID": address.access_key_id,
        "AWS_SECRET_ACCESS_KEY": address.secret_access_key,
        "AWS_REGION": address.region,
        "AWS_DEFAULT_REGION": address.region,
        "AWS_EC2_METADATA_DISABLED": "true",
        CONTROL_VARIABLE: address.control_url,
        **dict.fromkeys(["NO_PROXY", "no_proxy"], "*" if no_proxy.endswith(",*") else no_proxy),
    }
