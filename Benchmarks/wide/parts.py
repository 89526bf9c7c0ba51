"""All recipes, and the check that they leave no command or route out."""

import commands
import disasters
import fill
import members
import page
import provider
import routes
import signing
from versions import Version

# In the order in which they use a site. The last one ends its cluster.
RECIPES = {
    "fill": fill.RECIPES,
    "commands": commands.RECIPES,
    "routes": routes.RECIPES,
    "signing": signing.RECIPES,
    "page": page.RECIPES,
    "provider": provider.RECIPES,
    "members": members.RECIPES,
    "disasters": disasters.RECIPES,
}

SCAN = "it needs pipam-observer on a Proxmox host, with a bridge in the network"
NOT_TIMED = {
    "pipamctl network scan": SCAN,
    "POST /v1/networks/scan": SCAN,
    "pipam write-tags": "it needs qm and pct of a Proxmox host",
}


def without_recipe(version: Version) -> list[str]:
    steps = [step for part in RECIPES.values() for recipe in part for step in recipe.steps]
    timed = {version.operation(step.line) for step in steps if step.is_timed}
    return [one for one in version.commands + version.routes if one not in timed | set(NOT_TIMED)]
